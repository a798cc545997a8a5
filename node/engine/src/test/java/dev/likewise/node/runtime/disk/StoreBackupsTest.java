package dev.likewise.node.runtime.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.api.Backups.Backup;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.runtime.store.StoreIdentity;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.store.NodeStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups that overlap, or that end partway through. */
class StoreBackupsTest {
    private static final StoreIdentity IDENTITY =
            new StoreIdentity("test", new ShardPlacement(4, 1), ReplicaId.parse("us/us-1/0a"));

    @TempDir
    Path dir;

    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);
    private final AtomicLong ticks = new AtomicLong();
    private RocksNodeStore store;
    private StoreBackups backups;

    @BeforeEach
    void create() {
        store = RocksNodeStore.create(dir.resolve("data"), IDENTITY, StoreSettings.DEFAULT);
        backups = start();
    }

    /** Reads the data directory as a node does when it starts. */
    private StoreBackups start() {
        return new StoreBackups(
                new DataFiles(dir.resolve("data")),
                Duration.ofHours(36).toMillis(),
                this::whenReleased,
                () -> false,
                Clock.systemUTC(),
                ticks::get,
                new Supervisor());
    }

    private Optional<String> failureAfterRestart() {
        try (StoreBackups restarted = start()) {
            return restarted.failure();
        }
    }

    private NodeStore whenReleased() {
        begun.countDown();
        try {
            released.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        return store;
    }

    @AfterEach
    void close() {
        released.countDown();
        backups.close();
        store.close();
    }

    private static ServiceException failure(CompletableFuture<?> response) {
        try {
            throw new AssertionError("the backup unexpectedly succeeded: " + response.get());
        } catch (ExecutionException e) {
            return (ServiceException) e.getCause();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private Backup offered() {
        released.countDown();
        return backups.begin().join();
    }

    private void finish(Backup backup, String... failure) {
        backups.finish(
                        backup.id(),
                        backup.clusterId(),
                        backup.at(),
                        Stream.of(failure).findAny())
                .join();
    }

    private Instant ageCountsFrom() {
        return new DataFiles(dir.resolve("data")).backedUp().orElseThrow();
    }

    @Test
    void onlyOneBackupRunsAtATime() throws Exception {
        CompletableFuture<Backup> first = backups.begin();
        begun.await();
        assertThat(failure(backups.begin()).code()).isEqualTo(ErrorCode.BACKUP_RUNNING);
        released.countDown();

        // A slow client keeps its backup for as long as it reads.
        for (int i = 0; i < 3; i++) {
            assertThat(backups.read(first.get().id(), "backup", 0).get()).isNotEmpty();
            ticks.addAndGet(StoreBackups.IDLE_BEFORE_TAKEOVER.toMillis() - 1);
            assertThat(failure(backups.begin()).code()).isEqualTo(ErrorCode.BACKUP_RUNNING);
        }
        assertThat(backups.failure()).isEmpty();
        finish(first.get());
        assertThat(dir.resolve("data/backup.new")).doesNotExist();
        finish(offered());
    }

    @Test
    void nextBackupTakesOverFromAKilledClient() {
        Backup killed = offered();
        ticks.addAndGet(StoreBackups.IDLE_BEFORE_TAKEOVER.toMillis());
        Backup next = offered();

        assertThat(backups.failure().orElseThrow()).contains("interrupted");
        assertThat(failure(backups.read(killed.id(), "backup", 0)).code()).isEqualTo(ErrorCode.NOT_FOUND);
        finish(killed, "too late");
        assertThat(backups.read(next.id(), "backup", 0).join()).isNotEmpty();
        finish(next);
        assertThat(backups.failure()).isEmpty();
    }

    @Test
    void abandonedBackupIsReleasedAndHasFailed() {
        offered();
        ticks.addAndGet(StoreBackups.IDLE_MAX.toMillis());

        Awaitility.await().until(() -> backups.failure().isPresent());
        assertThat(dir.resolve("data/backup.new")).doesNotExist();
    }

    @Test
    void onlyListedFilesCanBeRead() {
        Backup backup = offered();

        for (String file : List.of("../db/CURRENT", "db/../backup", "/etc/passwd", "db")) {
            assertThat(failure(backups.read(backup.id(), file, 0)).code()).isEqualTo(ErrorCode.NOT_FOUND);
        }
        assertThat(backups.read(backup.id(), "db/CURRENT", 1 << 30).join()).isEmpty();
    }

    @Test
    void ageCountsFromTheFirstStartUntilABackupReachesItsDestination() {
        Instant firstStart = ageCountsFrom();
        finish(offered(), "the bucket is gone");
        backups.close();
        backups = start();
        Backup backup = offered();
        assertThat(ageCountsFrom()).isEqualTo(firstStart);

        finish(backup);
        assertThat(ageCountsFrom()).isEqualTo(backup.at());
    }

    @Test
    void backupOfAnotherClusterOrFromTheFutureDoesNotSilenceTheAlert() {
        Backup backup = offered();
        Instant before = ageCountsFrom();

        assertThat(failure(backups.finish(
                                "other", ClusterId.parse("5f0c2a9e41d7b863"), Instant.now(), Optional.empty()))
                        .code())
                .isEqualTo(ErrorCode.BACKUP_REJECTED);
        assertThat(ageCountsFrom()).isEqualTo(before);
        backups.finish("sibling's", backup.clusterId(), Instant.now().plusSeconds(86_400), Optional.empty())
                .join();
        assertThat(ageCountsFrom()).isBetween(before, Instant.now());
    }

    @Test
    void shutdownAbortsABackupAndCleansUp() throws Exception {
        CompletableFuture<Backup> response = backups.begin();
        begun.await();
        Thread closing = new Thread(backups::close);
        closing.start();
        Awaitility.await().until(() -> closing.getState() == Thread.State.TIMED_WAITING);
        released.countDown();
        closing.join();

        assertThat(failure(response).code()).isEqualTo(ErrorCode.BACKUP_FAILED);
        assertThat(failure(response)).hasMessageContaining("failed (the node is shutting down)");
        assertThat(dir.resolve("data/backup.new")).doesNotExist();
        assertThatThrownBy(backups.begin()::get).hasMessageContaining("shutting down");
    }

    @Test
    void aStoreThatIsClosedIsNotCopied() {
        store.close();
        released.countDown();

        ServiceException failure = failure(backups.begin());
        assertThat(failure.code()).isEqualTo(ErrorCode.BACKUP_FAILED);
        assertThat(failure).hasMessageContaining("the store is closed");
        assertThat(dir.resolve("data/backup.new")).doesNotExist();
    }

    @Test
    void failureSurvivesRestartsUntilABackupSucceeds() {
        finish(offered(), "no space left");
        backups.close();

        backups = start();
        assertThat(backups.failure()).contains("no space left");
        finish(offered());
        assertThat(backups.failure()).isEmpty();
        assertThat(failureAfterRestart()).isEmpty();
    }

    @Test
    void backupHasFailedIfTheProcessIsKilledDuringIt() throws Exception {
        backups.begin();
        begun.await();

        assertThat(backups.failure()).isEmpty();
        assertThat(failureAfterRestart().orElseThrow()).contains("interrupted");
    }

    @Test
    void failureSurvivesARestartEvenIfItsReasonCannotBeSaved() throws Exception {
        CompletableFuture<Backup> response = backups.begin();
        begun.await();
        Files.createDirectory(dir.resolve("data/backup-failed.new"));
        store.close();
        released.countDown();

        String reason = failure(response).getMessage();
        assertThat(backups.failure()).contains(reason);
        assertThat(failureAfterRestart().orElseThrow()).contains("disk");
    }
}
