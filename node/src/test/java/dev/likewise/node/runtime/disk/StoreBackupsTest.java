package dev.likewise.node.runtime.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.api.Backups.Backup;
import dev.likewise.node.api.Backups.BackupName;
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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups that are blocked partway through. */
class StoreBackupsTest {
    private static final StoreIdentity IDENTITY =
            new StoreIdentity("test", new ShardPlacement(4, 1), ReplicaId.parse("us/us-1/0a"));

    @TempDir
    Path dir;

    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);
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
                Optional.of(dir),
                this::whenReleased,
                () -> false,
                Clock.systemUTC(),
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

    private static ServiceException failure(CompletableFuture<Backup> response) {
        try {
            throw new AssertionError("the backup unexpectedly succeeded: " + response.get());
        } catch (ExecutionException e) {
            return (ServiceException) e.getCause();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void onlyOneBackupRunsAtATime() throws Exception {
        CompletableFuture<Backup> first = backups.backUp(new BackupName("first"));
        begun.await();
        assertThat(failure(backups.backUp(new BackupName("second"))).code()).isEqualTo(ErrorCode.BACKUP_RUNNING);
        assertThat(dir.resolve("second")).doesNotExist();
        released.countDown();

        assertThat(first.get().path()).isEqualTo(dir.resolve("first"));
        backups.backUp(new BackupName("second")).get();
        assertThat(dir.resolve("second/backup")).exists();
    }

    @Test
    void shutdownAbortsABackupAndCleansUp() throws Exception {
        CompletableFuture<Backup> response = backups.backUp(new BackupName("new"));
        Path empty = Files.createDirectories(dir.resolve("empty"));
        begun.await();
        Thread closing = new Thread(backups::close);
        closing.start();
        Awaitility.await().until(() -> closing.getState() == Thread.State.TIMED_WAITING);
        released.countDown();
        closing.join();

        assertThat(failure(response).code()).isEqualTo(ErrorCode.BACKUP_FAILED);
        assertThat(failure(response)).hasMessageContaining("failed (the node is shutting down)");
        assertThat(dir.resolve("new")).doesNotExist();
        assertThat(dir.resolve("data/backup.new")).doesNotExist();
        assertThat(failure(backups.backUp(new BackupName("empty"))).code()).isEqualTo(ErrorCode.BACKUP_FAILED);
        assertThat(empty).isEmptyDirectory();
    }

    @Test
    void aStoreThatIsClosedIsNotCopied() {
        store.close();
        released.countDown();

        ServiceException failure = failure(backups.backUp(new BackupName("backup")));
        assertThat(failure.code()).isEqualTo(ErrorCode.BACKUP_FAILED);
        assertThat(failure).hasMessageContaining("the store is closed");
        assertThat(dir.resolve("backup")).doesNotExist();
        assertThatThrownBy(() -> new Restore(dir.resolve("backup"), dir.resolve("again"), Optional.empty()).run())
                .isInstanceOf(DiskException.class);
    }

    @Test
    void failureSurvivesRestartsUntilABackupSucceeds() throws Exception {
        released.countDown();
        Files.createFile(dir.resolve("taken"));
        String reason = failure(backups.backUp(new BackupName("taken"))).getMessage();
        backups.close();

        backups = start();
        assertThat(backups.failure()).contains(reason);
        backups.backUp(new BackupName("free")).get();
        assertThat(backups.failure()).isEmpty();
        assertThat(failureAfterRestart()).isEmpty();
    }

    @Test
    void backupHasFailedIfTheProcessIsKilledDuringIt() throws Exception {
        backups.backUp(new BackupName("killed"));
        begun.await();

        assertThat(backups.failure()).isEmpty();
        assertThat(failureAfterRestart().orElseThrow()).contains("interrupted");
    }

    @Test
    void failureSurvivesARestartEvenIfItsReasonCannotBeSaved() throws Exception {
        CompletableFuture<Backup> response = backups.backUp(new BackupName("full"));
        begun.await();
        Files.createDirectory(dir.resolve("data/backup-failed.new"));
        store.close();
        released.countDown();

        String reason = failure(response).getMessage();
        assertThat(backups.failure()).contains(reason);
        assertThat(failureAfterRestart().orElseThrow()).contains("disk");
    }
}
