package dev.likewise.node.runtime.store;

import static dev.likewise.node.runtime.store.StoreFiles.A;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.store.WritePath.StoreHealth;
import dev.likewise.replication.store.CommitBuilder;
import dev.likewise.replication.store.StoreException;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests against a disk that is really full. Mounts one, so it needs root. */
@Tag("privileged")
@Slow
class FullDiskTest {
    private static final int DISK_MIB = 48;

    @TempDir
    private Path disk;

    @BeforeEach
    void mount() throws IOException, InterruptedException {
        run("mount", "-t", "tmpfs", "-o", "size=" + DISK_MIB + "m", "tmpfs", disk.toString());
    }

    @AfterEach
    void unmount() throws IOException, InterruptedException {
        run("umount", disk.toString());
    }

    static void run(String... command) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
    }

    /** With a small buffer the flush finds the disk full, with a large one the WAL does. */
    @Test
    void storeRecoversWhenSpaceIsFreed() throws IOException {
        for (long bufferMib : new long[] {4, 16}) {
            StoreSettings options = new StoreSettings(4 << 20, 1 << 20, 1 << 20, 1 << 20, bufferMib << 20, 512 << 20);
            fillAndFree(disk.resolve("data-" + bufferMib), options);
        }
    }

    @Test
    void storeReportsWhetherItCanBeReopened() throws IOException, InterruptedException {
        Path dir = disk.resolve("data");
        StoreSettings options = new StoreSettings(4 << 20, 1 << 20, 1 << 20, 1 << 20, 8 << 20, 512 << 20);
        try (RocksNodeStore store = RocksNodeStore.create(dir, StoreFiles.IDENTITY, options)) {
            store.requireReopenable();
            Path filler = Files.write(disk.resolve("filler"), new byte[(DISK_MIB - 6) << 20]);
            assertThatThrownBy(store::requireReopenable)
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("no space left")
                    .hasMessageContaining("8 MiB may be needed");
            Files.delete(filler);
            store.requireReopenable();
            assertThat(dir.resolve("trial")).doesNotExist();
        }
        fill();
        assertThatThrownBy(() -> RocksNodeStore.open(dir, options))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("no space left in " + dir)
                .hasMessageContaining("nothing is lost");
        Files.delete(disk.resolve("filler"));
        run("mount", "-o", "remount,ro", disk.toString());
        assertThatThrownBy(() -> RocksNodeStore.open(dir, options))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("Read-only file system")
                .isNotInstanceOf(StoreDamagedException.class);
        assertThatThrownBy(() -> RocksNodeStore.requireFreeSpace(dir, options))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("Read-only file system");
    }

    private void fill() {
        try (OutputStream filler = Files.newOutputStream(disk.resolve("filler"))) {
            while (true) {
                filler.write(new byte[4 << 10]);
            }
        } catch (IOException full) {
            // The target that was to be reached.
        }
    }

    private void fillAndFree(Path dir, StoreSettings options) throws IOException {
        Path filler = Files.write(disk.resolve("filler"), new byte[(DISK_MIB - 14) << 20]);
        long held;
        try (RocksNodeStore store = RocksNodeStore.create(dir, StoreFiles.IDENTITY, options)) {
            // A failed flush or compaction deletes its output, which may free enough space for writes to resume.
            // The log then fills that space too.
            Awaitility.await().pollInSameThread().until(() -> {
                commitUntilFull(store);
                return catchThrowable(store::probe) instanceof StoreException;
            });
            held = store.shard(0).state().applied().seq(A);
            assertThat(count(store)).isEqualTo(held);
            Files.delete(filler);
            Awaitility.await().ignoreExceptions().untilAsserted(store::probe);
            assertThat(store.health()).isEqualTo(StoreHealth.WRITABLE);
            CommitBuilder.of(store, 0).delta(A, 1_000).commit();
            store.sync();
            assertThat(count(store)).isEqualTo(held + 1);
        }
        try (RocksNodeStore store = RocksNodeStore.open(dir, options)) {
            assertThat(count(store))
                    .isEqualTo(store.shard(0).state().applied().seq(A))
                    .isEqualTo(held + 1);
        }
        run("rm", dir);
    }

    static void run(String command, Path dir) {
        try {
            run(command, "-r", dir.toString());
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static void commitUntilFull(RocksNodeStore store) {
        assertThatThrownBy(() -> commitForever(store))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("no space left");
        assertThat(store.health()).isEqualTo(StoreHealth.OUT_OF_SPACE);
        // The failed write has left the log intact, so the earlier ones can still be made durable.
        store.sync();
    }

    private static void commitForever(RocksNodeStore store) {
        while (true) {
            CommitBuilder.of(store, 0).delta(A, 100_000).commit();
            store.sync();
        }
    }

    private static long count(RocksNodeStore store) {
        long last = 0;
        while (!store.shard(0).deltas(A, last, 1 << 20).isEmpty()) {
            last += store.shard(0).deltas(A, last, 1 << 20).size();
        }
        return last;
    }
}
