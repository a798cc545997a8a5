package dev.likewise.node.runtime.disk;

import static dev.likewise.node.TestCluster.count;
import static dev.likewise.node.TestCluster.tap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.common.Trees;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Backups.Backup;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups on a different file system from the store's. Mounts one, so it needs root. */
@Tag("privileged")
@Slow
class CrossFileSystemBackupTest {
    private static final int DISK_KIB = 512;

    @TempDir
    Path dir;

    private Path disk;

    @BeforeEach
    void mount() throws Exception {
        disk = Files.createDirectories(dir.resolve("disk"));
        run("mount", "-t", "tmpfs", "-o", "size=" + DISK_KIB + "k", "tmpfs", disk.toString());
    }

    @AfterEach
    void unmount() throws Exception {
        run("umount", disk.toString());
    }

    private static void run(String... command) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
    }

    @Test
    void backupIsCopiedAndRestored() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            TestCluster.await(List.of(tap(us, "p", "u1", true), tap(us, "p", "u2", true)));
            TestCluster.backUp(us, dir.resolve("disk"));
            assertThat(dir.resolve("us/backup.new")).doesNotExist();
            cluster.stop("us");
            Trees.remove(dir.resolve("us"));
            run("mount", "-o", "remount,ro", disk.toString());
            assertThat(BackupFiles.verify(disk)).isEmpty();
            run("env", "--chdir=" + disk, "sha256sum", "--check", "--strict", "--quiet", "SHA256SUMS");
            new Restore(disk, dir.resolve("us")).run();

            assertThat(count(cluster.start(cluster.config("us")), "p")).isEqualTo(2);
        }
    }

    @Test
    void restoreOntoAFullDiskCanBeRetried() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            TestCluster.await(List.of(tap(us, "p", "u1", true)));
            TestCluster.backUp(us, dir.resolve("backup"));
            Path filler = Files.write(disk.resolve("filler"), new byte[(DISK_KIB - 40) << 10]);
            Path data = disk.resolve("data");
            assertThatThrownBy(() -> new Restore(dir.resolve("backup"), data).run())
                    .isInstanceOf(DiskException.class)
                    .hasMessage("'" + data
                            + "' cannot be written (no space left on device): check the disk, then restore again");
            Files.delete(filler);
            // The files fit now, but the write-ahead log that records the new cluster does not.
            assertThatThrownBy(() -> new Restore(dir.resolve("backup"), data).run())
                    .hasMessageEndingWith("(no space left on device): check the disk, then restore again");
            run("mount", "-o", "remount,size=128m", disk.toString());
            new Restore(dir.resolve("backup"), data).run();

            assertThat(data.resolve("db/CURRENT")).exists();
            assertThat(data.resolve("restoring")).doesNotExist();
        }
    }

    @Test
    void backupLeavesTheNodeItsSpace() throws Exception {
        run("mount", "-o", "remount,size=100m", disk.toString());
        try (TestCluster cluster = new TestCluster(disk)) {
            Node us = cluster.bootstrap("us");
            Backup backup = us.backups().begin().toCompletableFuture().get();
            // As if the copy went to the store's own disk.
            Path copy = Files.write(
                    disk.resolve("copy"), new byte[(int) (disk.toFile().getUsableSpace() * 3 / 4)]);

            assertThatThrownBy(() -> us.backups()
                            .read(backup.id(), "backup", 0)
                            .toCompletableFuture()
                            .get())
                    .hasMessageContaining("the node's own disk is filling up");
            assertThat(disk.resolve("us/backup.new")).doesNotExist();
            Files.delete(copy);
            TestCluster.backUp(us, dir.resolve("elsewhere"));
        }
    }
}
