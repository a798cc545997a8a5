package dev.likewise.node.runtime.disk;

import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.Lifecycle.Fault;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the data directory and the files of the store were not deleted, replaced or truncated. A process can keep
 * reading and writing deleted files, so the store does not notice until its next start, when the data is lost.
 * It also checkpoints on a timer, so that few writes depend on the write-ahead log alone.
 */
public final class DataWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataWatch.class);
    private static final Duration DIRECTORY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration FILES_INTERVAL = Duration.ofSeconds(5);
    private static final Duration CHECKPOINT_INTERVAL = Duration.ofMinutes(1);

    private final Map<Path, Object> identities = new LinkedHashMap<>();
    private final Engine engine;
    private final ActiveStore store;
    private final Worker worker;
    private final Path data;

    public DataWatch(Engine engine, ActiveStore store, Supervisor supervisor) {
        this.engine = engine;
        this.store = store;
        this.worker = supervisor.worker("data-watch");
        this.data = store.home().files().dir().toAbsolutePath();
    }

    /** Records the identities of the files, and begins the checks. */
    public void start() throws IOException {
        // RocksDB creates LOCK once; its other files come and go.
        for (Path path :
                new Path[] {data, data.resolve("db"), data.resolve("db").resolve("LOCK")}) {
            identities.put(path, identity(path));
        }
        repeat(DIRECTORY_INTERVAL, () -> store.current().files().persistSyncMark());
        repeat(FILES_INTERVAL, () -> store.current().files().checkSizes());
        repeat(CHECKPOINT_INTERVAL, () -> store.current().flush());
    }

    /** Takes the node out of service until it is rebuilt (ADR 0056). Runs on the thread that has found the damage. */
    public void onDamage(String found) {
        LOG.error(
                "The store is damaged; rejecting writes, and looking for an intact member to rebuild from: {}", found);
        // Clients see this reason, so it names no files.
        engine.halt("the store is damaged");
        worker.execute(() -> store.home().markDamaged(found));
    }

    private void repeat(Duration interval, Worker.Job job) {
        worker.repeat(interval, () -> {
            try {
                if (checkDirectory()) {
                    job.run();
                }
            } catch (IllegalStateException closed) {
                LOG.debug("The store is being reopened, which checks its files too", closed);
            }
        });
    }

    /** Returns whether the directory is still in place. */
    private boolean checkDirectory() {
        for (Map.Entry<Path, Object> known : identities.entrySet()) {
            if (isReplaced(known.getKey(), known.getValue())) {
                worker.cancel();
                String what = known.getKey()
                        + " was deleted or replaced while the node was running: its writes will be lost when it stops";
                LOG.error("Rejecting writes: {}", what);
                engine.lifecycle().raise(Fault.DISK_GONE, what);
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether a path was deleted or now refers to a different file. Returns false if the disk is unreadable.
     */
    private static boolean isReplaced(Path path, Object before) {
        try {
            return !Objects.equals(identity(path), before);
        } catch (NoSuchFileException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** The file's identity; {@code null} if the file system has none. */
    private static Object identity(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    }

    @Override
    public void close() {
        worker.shutdownAndAwait(STOP_TIMEOUT);
    }
}
