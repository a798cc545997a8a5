package dev.likewise.node.runtime.disk;

import dev.likewise.common.PrivateFiles;
import dev.likewise.common.Trees;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Backups;
import dev.likewise.node.api.Backups.BackupName;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.Formats;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.telemetry.Threshold;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates online backups of a store and the generated visitor key, one at a time. Thread-safe.
 *
 * <p>The store first writes a checkpoint inside the data directory, which consists mostly of hard links. The checkpoint
 * is then copied, even within one file system, because a bad block in a shared file would destroy the store and all its
 * backups. Once the copy is verified, the {@link BackupManifest} marks the backup as complete.
 */
public final class StoreBackups implements Backups, Monitored, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreBackups.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    private static final int RETRY_SECONDS = 30;
    private static final String DB = BackupFiles.DB;
    /** Room for the log and a flush. A compaction also needs as much as the store occupies. */
    private static final long HEADROOM_BYTES = 128L << 20;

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

    @Override
    public void writeMetrics(MetricWriter out) {
        out.gauge("likewise_backup_failed", "1 if the last backup failed, was rejected or was interrupted, else 0.")
                .is(failure().isPresent() ? 1 : 0);
        newest.ifPresent(at -> out.gauge(
                        "likewise_backup_age_seconds", "Age of this node's newest backup; absent before the first.")
                .is(out.secondsSince(at)));
    }

    @Override
    public void checkHealth(HealthCheck check) {
        Step backUp = check.machine().likewise("create a backup:", "backup \"$(date -u +%Y%m%dT%H%M%SZ)\" --yes");
        Optional<Step> inspect = backupDir.map(dir -> check.machine()
                .shell("check the directory:", "ls -ld " + Formats.path(dir) + "; df -h " + Formats.path(dir)));
        failure()
                .ifPresent(why -> check.raise(
                        Alert.BACKUP_FAILED,
                        why,
                        Stream.concat(inspect.stream(), Stream.of(backUp)).toList(),
                        check.node()));
        double age = check.metrics().value("likewise_backup_age_seconds").orElse(0);
        if (age > Threshold.BACKUP_AGE_SECONDS.value()) {
            check.raise(Alert.BACKUP_OLD, "", List.of(backUp), check.node(), Formats.duration(age));
        }
    }

    /** Returns why the last backup failed, was rejected or was interrupted, even before a restart. */
    Optional<String> failure() {
        return failure.reason();
    }

    @Override
    public CompletableFuture<Backup> backUp(BackupName name) {
        if (!running.compareAndSet(false, true)) {
            return CompletableFuture.failedFuture(new ServiceException(
                    ErrorCode.BACKUP_RUNNING, "another backup is in progress: wait for it to finish"));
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
                        thrown instanceof ServiceException ? thrown : failed(thrown.getMessage()));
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
        } catch (ServiceException e) {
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

    private Backup make(BackupName name) {
        Path dir = directory(name);
        requirePossible(dir);
        boolean wasThere = Files.exists(dir);
        Path above = existing(dir);
        try {
            prepare(dir);
        } catch (IOException e) {
            throw rejected("'" + dir + "' cannot be written (" + Trees.reason(e) + ")");
        }
        boolean made = false;
        try {
            Backup backup = write(name, dir);
            syncAbove(dir, above);
            made = true;
            return backup;
        } catch (IOException e) {
            throw failed(dir, Trees.reason(e));
        } catch (UncheckedIOException e) {
            throw failed(dir, Trees.reason(e.getCause()));
        } catch (StoreException | IllegalStateException e) {
            // A closed store and a canceled copy throw IllegalStateException.
            throw failed(dir, e.getMessage());
        } finally {
            cleanUp(dir, wasThere, made);
        }
    }

    private static ServiceException failed(Path dir, String reason) {
        return failed("the backup in '" + dir + "' failed (" + reason + ")");
    }

    private static ServiceException failed(String message) {
        return new ServiceException(ErrorCode.BACKUP_FAILED, message).retryAfter(RETRY_SECONDS);
    }

    private Path directory(BackupName name) {
        return backupDir
                .orElseThrow(() -> rejected("this node has no directory for backups: start it with backup-dir"))
                .toAbsolutePath()
                .normalize()
                .resolve(name.text());
    }

    private void requirePossible(Path dir) {
        if (joining.getAsBoolean()) {
            throw rejected(
                    "this node has not completed its initial sync or rebuild: use another node, or see 'likewise status'");
        }
        if (Files.exists(dir) && !Files.isDirectory(dir)) {
            throw rejected("'" + dir + "' is not a directory");
        }
    }

    private static ServiceException rejected(String reason) {
        return new ServiceException(ErrorCode.BACKUP_REJECTED, reason);
    }

    /** Creates the directory, or checks that it is empty and writable. */
    private void prepare(Path dir) throws IOException {
        PrivateFiles.createDirectories(dir);
        List<String> others = Trees.unknownEntries(dir, Set.of("lost+found"));
        if (!others.isEmpty()) {
            throw rejected("'" + dir + "' is not empty, it holds '" + others.get(0) + "': choose another name");
        }
        PrivateFiles.restrict(dir);
        // From here on, no node starts in this directory.
        PrivateFiles.open(dir.resolve(BackupFiles.SUMS), StandardOpenOption.CREATE_NEW)
                .close();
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
        try {
            source.checkpoint(checkpointDir.resolve(DB));
            long bytes = Trees.bytes(checkpointDir);
            BackupFiles copy = new BackupFiles(dir, new Pace(requireSpace(dir, bytes)));
            copy.copyStore(checkpointDir);
            files.removeUnfinishedBackup();
            copy.copyVisitorKey(files.dir());
            requireNone(copy.damage());
            ReplicaId replica = source.identity().replica();
            requireNone(copy.complete(new BackupManifest(
                    source.identity().cluster(), source.members().cluster(), replica, at)));
            return new Backup(replica, at, bytes, name.text(), dir);
        } catch (IOException | StoreException e) {
            // Either disk may be at fault.
            source.suspect();
            throw e;
        }
    }

    private static void requireNone(List<String> damage) throws IOException {
        if (!damage.isEmpty()) {
            throw new IOException(
                    "the copy is damaged: " + String.join("; ", damage) + ". The node now verifies its own files:"
                            + " if 'likewise status' reports no damage, check the backup's disk and try again");
        }
    }

    /** Returns the free space of the node's disk at which the backup must give up. */
    private long requireSpace(Path dir, long bytes) throws IOException {
        long free = files.dir().toFile().getUsableSpace();
        long reserve = bytes + HEADROOM_BYTES;
        // Two mounts of one file system are different FileStores.
        if (free < bytes + reserve
                && Files.getAttribute(dir, "unix:dev").equals(Files.getAttribute(files.dir(), "unix:dev"))) {
            throw rejected("'" + dir + "' is on the store's disk, which has " + (free >> 20)
                    + " MiB free, but the copy and the node need " + (((bytes + reserve) >> 20) + 1)
                    + " MiB: delete old backups, or put backup-dir on another disk");
        }
        // A node that is already short of space can still be backed up to another disk.
        return Math.min(reserve, free / 2);
    }

    /** Rests as long as each chunk took, so that a backup uses a disk and a core for at most half of the time. */
    private final class Pace implements Runnable {
        private final long freeBytesMin;
        private long resumedNanos = System.nanoTime();

        Pace(long freeBytesMin) {
            this.freeBytesMin = freeBytesMin;
        }

        @Override
        public void run() {
            check();
            // The checkpoint keeps compacted files on the node's disk, wherever the copy goes.
            if (files.dir().toFile().getUsableSpace() < freeBytesMin) {
                throw new IllegalStateException("the node's own disk is filling up: free some space there");
            }
            LockSupport.parkNanos(Math.min(System.nanoTime() - resumedNanos, TimeUnit.SECONDS.toNanos(1)));
            resumedNanos = System.nanoTime();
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

    private void check() {
        if (stopping) {
            throw new IllegalStateException("the node is shutting down");
        }
    }

    /** Removes what a failed backup left. */
    private void cleanUp(Path dir, boolean wasThere, boolean made) {
        try {
            files.removeUnfinishedBackup();
            if (!made) {
                for (String entry : List.of(BackupManifest.FILE, DB, DataFiles.VISITOR_KEY, BackupFiles.SUMS)) {
                    Trees.remove(dir.resolve(entry));
                    Trees.remove(dir.resolve(entry + ".new"));
                }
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
        private static final String TITLE = "likewise backup 1";

        List<String> lines() {
            return List.of(TITLE, "cluster " + cluster, "cluster-id " + clusterId, "replica " + replica, "at " + at);
        }

        /**
         * Reads the manifest, or returns empty if it is missing or damaged.
         *
         * @throws DiskException if another version wrote it
         */
        static Optional<BackupManifest> read(Path dir) {
            return new DataFiles(dir)
                    .read(FILE)
                    .filter(lines -> !lines.isEmpty())
                    .map(lines -> {
                        if (!lines.get(0).equals(TITLE)) {
                            throw DiskException.rejected("'" + dir + "' is a '" + lines.get(0) + "', not a '" + TITLE
                                    + "', so another version wrote it: use that version");
                        }
                        List<String> values = lines.stream()
                                .map(line -> line.substring(line.indexOf(' ') + 1))
                                .toList();
                        return new BackupManifest(
                                values.get(1),
                                ClusterId.parse(values.get(2)),
                                ReplicaId.parse(values.get(3)),
                                Instant.parse(values.get(4)));
                    });
        }
    }
}
