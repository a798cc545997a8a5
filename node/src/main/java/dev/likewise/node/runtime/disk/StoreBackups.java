package dev.likewise.node.runtime.disk;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Backups;
import dev.likewise.node.api.Backups.BackupException;
import dev.likewise.node.api.Backups.BackupException.Reason;
import dev.likewise.node.api.Backups.BackupName;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.security.PrivateFiles;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates online backups of a store and the generated visitor key, one at a time. Thread-safe.
 *
 * <p>The store first writes a checkpoint inside the data directory, which consists mostly of hard links. The checkpoint
 * is then moved to the backup directory, or copied if that is on another file system, so a slow backup disk does not
 * slow down the store. The {@link BackupManifest} is written last and marks the backup as complete.
 */
public final class StoreBackups implements Backups, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreBackups.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    private static final String DB = "db";
    private static final String UNFINISHED = "db.new";

    private final DataFiles files;
    private final Optional<Path> backupDir;
    private final Supplier<NodeStore> store;
    private final BooleanSupplier joining;
    private final Clock clock;
    private final Worker worker;
    private final LastFailure failure;
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile boolean stopping;
    private volatile Optional<Instant> newest;

    /**
     * @param backupDir the parent directory of all backups; empty if none is configured
     * @param store supplies the current store
     * @param joining whether the node's initial sync is still in progress
     * @param clock timestamps the backups
     */
    public StoreBackups(
            DataFiles files,
            Optional<Path> backupDir,
            Supplier<NodeStore> store,
            BooleanSupplier joining,
            Clock clock,
            Supervisor supervisor) {
        this.worker = supervisor.worker("backup");
        this.files = files;
        this.backupDir = backupDir;
        this.store = store;
        this.joining = joining;
        this.clock = clock;
        this.newest = files.backedUp();
        this.failure = new LastFailure(files, "backup");
    }

    /** The time of the newest backup of this data directory; empty if there is none. */
    public Optional<Instant> newest() {
        return newest;
    }

    /** Returns why the last backup failed, was refused or was interrupted, even before a restart. */
    public Optional<String> failure() {
        return failure.reason();
    }

    @Override
    public CompletableFuture<Backup> backUp(BackupName name) {
        if (!running.compareAndSet(false, true)) {
            return CompletableFuture.failedFuture(
                    new BackupException(Reason.RUNNING, "another backup is in progress: wait for it to finish"));
        }
        CompletableFuture<Backup> response = new CompletableFuture<>();
        worker.<Backup>submit(Duration.ZERO, result -> run(name, result)).whenComplete((made, thrown) -> {
            if (thrown != null) {
                LOG.warn("backup {} failed: {}", name, thrown.getMessage());
                failure.fail(String.valueOf(thrown.getMessage()));
            }
            // Reset before responding, because the caller may immediately start the next backup.
            running.set(false);
            if (thrown == null) {
                response.complete(made);
            } else {
                response.completeExceptionally(
                        thrown instanceof BackupException
                                ? thrown
                                : new BackupException(Reason.FAILED, thrown.getMessage(), thrown));
            }
        });
        return response;
    }

    private void run(BackupName name, CompletableFuture<Backup> result) {
        failure.begin();
        try {
            Backup made = make(name);
            recordSuccess(made.at());
            LOG.info("backup of {} as of {} in {}: {} bytes", made.replica(), made.at(), made.path(), made.bytes());
            result.complete(made);
        } catch (BackupException e) {
            result.completeExceptionally(e);
        }
    }

    private void recordSuccess(Instant at) {
        newest = Optional.of(at);
        failure.succeed();
        try {
            files.markBackedUp(at);
        } catch (UncheckedIOException e) {
            LOG.warn("cannot save the time of the last backup: {}", Trees.reason(e.getCause()));
        }
    }

    private Backup make(BackupName name) throws BackupException {
        Path dir = directory(name);
        requirePossible(dir);
        boolean wasThere = Files.exists(dir);
        Path above = existing(dir);
        try {
            prepare(dir);
        } catch (IOException e) {
            throw new BackupException(Reason.REFUSED, "'" + dir + "' cannot be written (" + Trees.reason(e) + ")", e);
        }
        boolean made = false;
        try {
            Backup backup = write(name, dir);
            syncAbove(dir, above);
            made = true;
            return backup;
        } catch (IOException e) {
            throw failed(dir, Trees.reason(e), e);
        } catch (UncheckedIOException e) {
            throw failed(dir, Trees.reason(e.getCause()), e);
        } catch (StoreException | IllegalStateException e) {
            // A closed store throws IllegalStateException.
            throw failed(dir, e.getMessage(), e);
        } finally {
            cleanUp(dir, wasThere, made);
        }
    }

    private static BackupException failed(Path dir, String reason, Exception e) {
        return new BackupException(Reason.FAILED, "the backup in '" + dir + "' failed (" + reason + ")", e);
    }

    private Path directory(BackupName name) throws BackupException {
        return backupDir
                .orElseThrow(() -> refused("this node has no directory for backups: start it with backup-dir"))
                .toAbsolutePath()
                .normalize()
                .resolve(name.text());
    }

    private void requirePossible(Path dir) throws BackupException {
        if (joining.getAsBoolean()) {
            throw refused("this node has not completed its initial sync: use another node, or wait");
        }
        if (Files.exists(dir) && !Files.isDirectory(dir)) {
            throw refused("'" + dir + "' is not a directory");
        }
    }

    private static BackupException refused(String reason) {
        return new BackupException(Reason.REFUSED, reason);
    }

    /** Creates the directory, or checks that it is empty and writable. */
    private void prepare(Path dir) throws IOException, BackupException {
        PrivateFiles.createDirectories(dir);
        List<String> others = Trees.unknownEntries(dir, Set.of("lost+found"));
        if (!others.isEmpty()) {
            throw refused("'" + dir + "' is not empty, it holds '" + others.get(0) + "': choose another name");
        }
        PrivateFiles.restrict(dir);
        Files.delete(Files.createFile(dir.resolve(UNFINISHED)));
    }

    private Backup write(BackupName name, Path dir) throws IOException {
        check();
        Instant at = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        if (!(store.get() instanceof RocksNodeStore source)) {
            throw new IllegalStateException("this kind of store cannot be copied");
        }
        files.removeUnfinishedBackup();
        Path checkpointDir = files.unfinishedBackup();
        PrivateFiles.createDirectories(checkpointDir);
        source.checkpoint(checkpointDir.resolve(DB));
        PrivateFiles.restrict(checkpointDir.resolve(DB));
        check();
        move(checkpointDir.resolve(DB), dir.resolve(UNFINISHED));
        Trees.sync(dir.resolve(UNFINISHED), this::check);
        long bytes = Trees.bytes(dir.resolve(UNFINISHED));
        Files.move(dir.resolve(UNFINISHED), dir.resolve(DB), StandardCopyOption.ATOMIC_MOVE);
        files.copyVisitorKeyTo(new DataFiles(dir));
        new BackupManifest(
                        source.identity().cluster(),
                        source.members().cluster(),
                        source.identity().replica(),
                        at)
                .write(dir);
        return new Backup(source.identity().replica(), at, bytes, name.text(), dir);
    }

    private void move(Path from, Path to) throws IOException {
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        } catch (AtomicMoveNotSupportedException e) {
            Trees.copy(from, to, this::check);
        }
    }

    /** The nearest parent directory that exists. */
    private static Path existing(Path dir) {
        Path above = dir.getParent();
        while (above != null && !Files.isDirectory(above)) {
            above = above.getParent();
        }
        return above;
    }

    /** Syncs the entries of the newly created directories, up to the one that already existed. */
    private static void syncAbove(Path dir, Path last) {
        for (Path above = dir.getParent(); above != null && above.startsWith(last); above = above.getParent()) {
            if (Files.isReadable(above)) {
                new DataFiles(above).sync();
            }
        }
    }

    private void check() throws IOException {
        if (stopping) {
            throw new IOException("the node is shutting down");
        }
    }

    /** Removes what a failed backup left. */
    private void cleanUp(Path dir, boolean wasThere, boolean made) {
        try {
            files.removeUnfinishedBackup();
            if (!made) {
                Trees.remove(dir.resolve(UNFINISHED));
                Trees.remove(dir.resolve(DB));
                new DataFiles(dir).removeVisitorKey();
                if (!wasThere) {
                    Files.deleteIfExists(dir);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("not all of an unfinished backup could be removed from {}: {}", dir, e.toString());
        }
    }

    /** Aborts a running backup. Waits at most ten seconds, because a broken disk may hang. */
    @Override
    public void close() {
        stopping = true;
        worker.shutdownAndAwait(STOP_TIMEOUT);
    }

    /**
     * The manifest file {@code backup}. It is written last and marks a directory with a store in {@code db} as a
     * complete backup. It is plain text, with one name and value per line.
     *
     * @param cluster the cluster's name
     * @param replica the replica that owned the store
     * @param at when the backup started, by that node's clock
     */
    record BackupManifest(String cluster, ClusterId clusterId, ReplicaId replica, Instant at) {
        static final String FILE = "backup";
        private static final String CLUSTER_ID = "cluster-id";
        private static final String TITLE = "likewise backup 1";
        private static final String CLUSTER = "cluster";
        private static final String REPLICA = "replica";
        private static final String AT = "at";

        /** Writes the manifest durably; throws {@link java.io.UncheckedIOException}. */
        void write(Path dir) {
            new DataFiles(dir)
                    .write(
                            FILE,
                            List.of(
                                    TITLE,
                                    CLUSTER + " " + cluster,
                                    CLUSTER_ID + " " + clusterId,
                                    REPLICA + " " + replica,
                                    AT + " " + at));
        }

        /**
         * Reads the manifest, or returns empty if the file does not exist.
         *
         * @throws IllegalArgumentException if it is corrupt or was written by another version
         */
        static Optional<BackupManifest> read(Path dir) {
            return new DataFiles(dir).read(FILE).map(BackupManifest::of);
        }

        private static BackupManifest of(List<String> lines) {
            if (lines.isEmpty() || !lines.get(0).equals(TITLE)) {
                throw new IllegalArgumentException(
                        "its file '" + FILE + "' does not begin with '" + TITLE + "', so another version wrote it");
            }
            Map<String, String> values = new HashMap<>();
            for (String line : lines.subList(1, lines.size())) {
                int blank = line.indexOf(' ');
                if (blank > 0) {
                    values.put(line.substring(0, blank), line.substring(blank + 1));
                }
            }
            if (!values.keySet().containsAll(List.of(CLUSTER, CLUSTER_ID, REPLICA, AT))) {
                throw new IllegalArgumentException("its file '" + FILE + "' is incomplete");
            }
            try {
                return new BackupManifest(
                        values.get(CLUSTER),
                        ClusterId.parse(values.get(CLUSTER_ID)),
                        ReplicaId.parse(values.get(REPLICA)),
                        Instant.parse(values.get(AT)));
            } catch (DateTimeParseException e) {
                throw new IllegalArgumentException("its file '" + FILE + "' has an invalid timestamp", e);
            }
        }
    }
}
