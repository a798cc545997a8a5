package dev.likewise.node.runtime.disk;

import dev.likewise.common.PrivateFiles;
import dev.likewise.common.Trees;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Backups;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.Formats;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Offers online backups of a store and the generated visitor key, and reports how old the newest one is. Thread-safe.
 *
 * <p>A backup is a checkpoint inside the data directory, which consists mostly of hard links. It is verified before a
 * client may read it, so that a damaged store cannot replace good backups, and counts only once the client reports that
 * it has a copy.
 */
public final class StoreBackups implements Backups, Monitored, AutoCloseable {
    /** After this time without a read, the next backup takes the place of one whose client may have been killed. */
    static final Duration IDLE_BEFORE_TAKEOVER = Duration.ofSeconds(30);
    /** After this time without a read, a backup is released, because it keeps compacted files on the disk. */
    static final Duration IDLE_MAX = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(StoreBackups.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    private static final int RETRY_SECONDS = 30;
    private static final int PART_BYTES = 4 << 20;
    /** Room for the log and a flush. A compaction also needs as much as the store occupies. */
    private static final long HEADROOM_BYTES = 128L << 20;

    private final DataFiles files;
    private final long ageLimitMillis;
    private final Supplier<NodeStore> store;
    private final BooleanSupplier joining;
    private final Clock clock;
    private final LongSupplier ticks;
    private final Worker worker;
    private final LastFailure failure;
    private final Runnable watchClient;
    private final AtomicBoolean preparing = new AtomicBoolean();
    private volatile boolean stopping;
    /** The time of the newest backup, or before the first, the time since which one is expected. */
    private volatile Optional<Instant> newest;

    private volatile boolean hasBackup;

    // Only the worker uses these.
    private Optional<Backup> offered = Optional.empty();
    private long lastReadTicks;
    private long freeBytesMin;

    /**
     * @param ageLimitMillis the age from which a backup counts as missed; 0 if none are expected
     * @param store supplies the current store
     * @param joining whether the node's initial sync is still in progress
     * @param clock timestamps the backups
     */
    public StoreBackups(
            DataFiles files,
            long ageLimitMillis,
            Supplier<NodeStore> store,
            BooleanSupplier joining,
            Clock clock,
            LongSupplier ticks,
            Supervisor supervisor) {
        this.worker = supervisor.worker("backup");
        this.files = files;
        this.ageLimitMillis = ageLimitMillis;
        this.store = store;
        this.joining = joining;
        this.clock = clock;
        this.ticks = ticks;
        this.newest = files.backedUp();
        this.hasBackup = files.hasBackup();
        this.failure = new LastFailure(files, "backup");
        this.watchClient = worker.repeatOnDemand(Duration.ofSeconds(1), () -> isOfferedUnlessIdle(IDLE_MAX));
        if (ageLimitMillis > 0 && newest.isEmpty()) {
            countAgeFrom(clock.instant().truncatedTo(ChronoUnit.MILLIS), false);
        }
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        out.gauge("likewise_backup_failed", "1 if the last backup failed, was rejected or was interrupted, else 0.")
                .is(failure().isPresent() ? 1 : 0);
        out.gauge("likewise_backup_succeeded", "1 if any backup has reached its destination, else 0.")
                .is(hasBackup ? 1 : 0);
        newest.ifPresent(at -> out.gauge(
                        "likewise_backup_age_seconds",
                        "Age of the newest backup that has reached its destination. Before the first, the time since"
                                + " backup-age-limit was set. Infinite if its record is damaged.")
                .is(at.equals(Instant.EPOCH) ? Double.POSITIVE_INFINITY : out.secondsSince(at)));
        if (ageLimitMillis > 0) {
            out.gauge("likewise_backup_age_limit_seconds", "The setting backup-age-limit; absent if it is 0ms.")
                    .is(ageLimitMillis / 1_000.0);
        }
    }

    @Override
    public void checkHealth(HealthCheck check) {
        List<Step> backUp = List.of(check.machine()
                .likewise(
                        "run your backup job, or back up to a directory (role backup) and move it off this machine:",
                        "backup --to backups --yes"));
        failure().ifPresent(why -> check.raise(Alert.BACKUP_FAILED, why, backUp, check.node()));
        double age = check.metrics().value("likewise_backup_age_seconds").orElse(0);
        if (age > check.metrics().value("likewise_backup_age_limit_seconds").orElse(Double.MAX_VALUE)) {
            check.raise(Alert.BACKUP_OLD, "", backUp, check.node(), Formats.duration(age));
        }
    }

    /** Returns why the last backup failed, was rejected or was interrupted, even before a restart. */
    Optional<String> failure() {
        return failure.reason();
    }

    @Override
    public CompletableFuture<Backup> begin() {
        if (!preparing.compareAndSet(false, true)) {
            return CompletableFuture.failedFuture(running());
        }
        return onWorker(() -> {
                    if (isOfferedUnlessIdle(IDLE_BEFORE_TAKEOVER)) {
                        throw running();
                    }
                    failure.begin();
                    Backup backup = orFail(this::prepare);
                    offered = Optional.of(backup);
                    lastReadTicks = ticks.getAsLong();
                    watchClient.run();
                    return backup;
                })
                .whenComplete((backup, thrown) -> preparing.set(false));
    }

    private static ServiceException running() {
        return new ServiceException(
                ErrorCode.BACKUP_RUNNING,
                "another backup is in progress: wait for it to finish, or for " + IDLE_BEFORE_TAKEOVER.toSeconds()
                        + " s if it was interrupted");
    }

    private Backup prepare() throws IOException {
        if (joining.getAsBoolean()) {
            throw new ServiceException(
                    ErrorCode.BACKUP_REJECTED,
                    "this node has not completed its initial sync or rebuild: use another node, or see 'likewise status'");
        }
        Instant at = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        if (!(store.get() instanceof RocksNodeStore source)) {
            throw new IllegalStateException("this kind of store cannot be copied");
        }
        files.removeUnfinishedBackup();
        Path dir = PrivateFiles.createDirectories(files.unfinishedBackup());
        try {
            source.checkpoint(dir.resolve(BackupFiles.DB));
            // A node that is already short of space can still be backed up to another disk.
            freeBytesMin = Math.min(
                    Trees.bytes(dir) + HEADROOM_BYTES, files.dir().toFile().getUsableSpace() / 2);
            BackupFiles backup = new BackupFiles(dir, new Pace());
            backup.copyVisitorKey(files.dir());
            BackupManifest manifest = new BackupManifest(
                    source.identity().cluster(),
                    source.members().cluster(),
                    source.identity().replica(),
                    at);
            return new Backup(
                    UUID.randomUUID().toString(), manifest.clusterId(), manifest.replica(), at, backup.seal(manifest));
        } catch (IOException | StoreException e) {
            source.suspect();
            throw e;
        }
    }

    @Override
    public CompletableFuture<byte[]> read(String id, String file, long offset) {
        return onWorker(() -> {
            BackupFile listed = offered.filter(backup -> backup.id().equals(id)).stream()
                    .flatMap(backup -> backup.files().stream())
                    .filter(one -> one.name().equals(file))
                    .findFirst()
                    .orElseThrow(() -> new ServiceException(
                            ErrorCode.NOT_FOUND,
                            "this node offers no such backup or file: start again, with the address of one node and not"
                                    + " that of a load balancer"));
            lastReadTicks = ticks.getAsLong();
            return orFail(() -> {
                requireAbleToContinue();
                byte[] part = new byte[(int) Math.max(0, Math.min(PART_BYTES, listed.bytes() - offset))];
                try (RandomAccessFile in = new RandomAccessFile(
                        files.unfinishedBackup().resolve(file).toFile(), "r")) {
                    in.seek(Math.min(offset, listed.bytes()));
                    in.readFully(part);
                }
                return part;
            });
        });
    }

    @Override
    public CompletableFuture<Void> finish(String id, ClusterId cluster, Instant at, Optional<String> reason) {
        return onWorker(() -> {
            if (offered.filter(backup -> backup.id().equals(id)).isPresent()) {
                release();
            }
            if (!cluster.equals(store.get().members().cluster())) {
                throw new ServiceException(
                        ErrorCode.BACKUP_REJECTED,
                        "the backup is of another cluster or cell: back up each one with a command of its own");
            }
            record(at, reason);
            return null;
        });
    }

    private void record(Instant at, Optional<String> reason) {
        Instant now = clock.instant();
        boolean superseded =
                newest.filter(time -> time.isAfter(at) && !time.isAfter(now)).isPresent();
        if (reason.isEmpty()) {
            LOG.info("the backup as of {} has reached its destination", at);
            failure.succeed();
            if (!superseded) {
                // The clock of another node may be ahead.
                countAgeFrom(at.isAfter(now) ? now : at, true);
            }
        } else if (!superseded) {
            fail(reason.get());
        }
    }

    private void countAgeFrom(Instant at, boolean isBackup) {
        hasBackup = isBackup;
        newest = Optional.of(at);
        try {
            files.markBackedUp(at, isBackup);
        } catch (UncheckedIOException e) {
            LOG.warn("cannot save the time of the last backup: {}", Trees.reason(e.getCause()));
        }
    }

    private void fail(String reason) {
        LOG.warn("backup failed: {}", reason);
        failure.fail(reason);
    }

    /** Gives up a backup that has not been read for this long, and returns whether one is still offered. */
    private boolean isOfferedUnlessIdle(Duration idle) {
        if (offered.isPresent() && ticks.getAsLong() - lastReadTicks >= idle.toMillis()) {
            Instant at = offered.get().at();
            release();
            record(at, Optional.of("the backup command was interrupted, or has lost its connection"));
        }
        return offered.isPresent();
    }

    private void release() {
        offered = Optional.empty();
        try {
            files.removeUnfinishedBackup();
        } catch (UncheckedIOException e) {
            LOG.warn("cannot remove {}: {}", files.unfinishedBackup(), Trees.reason(e.getCause()));
        }
    }

    private <T> CompletableFuture<T> onWorker(Callable<T> call) {
        return worker.submit(Duration.ZERO, result -> {
            try {
                result.complete(call.call());
            } catch (ServiceException e) {
                result.completeExceptionally(e);
            }
        });
    }

    /** Runs a step of the backup, which has failed if the step does. */
    private <T> T orFail(Callable<T> step) throws Exception {
        ServiceException failed;
        try {
            return step.call();
        } catch (ServiceException e) {
            failed = e;
        } catch (IOException e) {
            failed = failed(Trees.reason(e));
        } catch (UncheckedIOException e) {
            failed = failed(Trees.reason(e.getCause()));
        } catch (StoreException | IllegalStateException e) {
            // A closed store and a canceled backup throw IllegalStateException.
            failed = failed(e.getMessage());
        }
        release();
        fail(failed.getMessage());
        throw failed;
    }

    private static ServiceException failed(String reason) {
        return new ServiceException(ErrorCode.BACKUP_FAILED, "the backup failed (" + reason + ")")
                .retryAfter(RETRY_SECONDS);
    }

    private void requireAbleToContinue() {
        if (stopping) {
            throw new IllegalStateException("the node is shutting down");
        }
        // The checkpoint keeps compacted files, and the copy may be going to the same disk.
        if (files.dir().toFile().getUsableSpace() < freeBytesMin) {
            throw new IllegalStateException(
                    "the node's own disk is filling up: free some space there, or back up to another disk");
        }
    }

    /** Rests as long as each chunk took, so that a backup uses a disk and a core for at most half of the time. */
    private final class Pace implements Runnable {
        private long resumedNanos = System.nanoTime();

        @Override
        public void run() {
            requireAbleToContinue();
            LockSupport.parkNanos(Math.min(System.nanoTime() - resumedNanos, TimeUnit.SECONDS.toNanos(1)));
            resumedNanos = System.nanoTime();
        }
    }

    /** Aborts a running backup. Waits at most ten seconds, because a broken disk may hang. */
    @Override
    public void close() {
        stopping = true;
        if (worker.shutdownAndAwait(STOP_TIMEOUT) && offered.isPresent()) {
            release();
        }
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
