package dev.likewise.node.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks once a second that the data directory was not deleted or replaced. A process can write to deleted files and
 * sync them, and loses that data when it ends. The store does not notice, so this thread does.
 */
public final class DataWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataWatch.class);
    private static final long PERIOD_MILLIS = 1_000;

    private final Map<Path, Object> identities = new LinkedHashMap<>();
    private final Consumer<String> gone;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread watch = new Thread(task, "likewise-data-watch");
        watch.setDaemon(true);
        return watch;
    });

    /**
     * Remembers the files; {@link #start} begins the checks.
     *
     * @param data the data directory, with an open store
     * @param gone receives a sentence, once, when the directory is gone or another one
     */
    public DataWatch(Path data, Consumer<String> gone) {
        this.gone = gone;
        // RocksDB creates LOCK once; its other files come and go.
        for (Path path :
                new Path[] {data, data.resolve("db"), data.resolve("db").resolve("LOCK")}) {
            try {
                identities.put(path, identity(path));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    public void start() {
        thread.scheduleWithFixedDelay(this::look, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void look() {
        for (Map.Entry<Path, Object> known : identities.entrySet()) {
            if (isAnother(known.getKey(), known.getValue())) {
                thread.shutdown();
                String what = known.getKey()
                        + " was deleted or replaced under this node: what it writes is lost when it stops";
                LOG.error("No more taps: {}", what);
                gone.accept(what);
                return;
            }
        }
    }

    /** Whether a path is now another file. If the disk is unreadable, the answer is no. */
    private static boolean isAnother(Path path, Object before) {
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
        thread.shutdownNow();
    }
}
