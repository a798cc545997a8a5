package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills the disk of a node that is accepting likes, fails its syncs, or makes it read-only. Likes must be rejected with
 * the reason, reads must continue, and every acknowledged like must be present afterward.
 */
@Tag("privileged")
@Slow
class DiskFailureTest {
    private static final Duration A_WHILE = Duration.ofSeconds(3);
    private static final int DISK_MIB = 128;

    @TempDir
    Path home;

    private LoopDisk disk() throws IOException {
        return LoopDisk.create(home.resolve("disk.img"), home.resolve("mount"), DISK_MIB);
    }

    /** Uses small buffers, so that the disk is needed soon and little free space is enough to recover. */
    private NodeProcess node(LoopDisk disk) {
        return new NodeProcess(home, disk.mountPoint().resolve("data"), "us")
                .with(LenientSettings.forNode())
                .with("--memory-budget=8MiB");
    }

    private static void awaitMore(AcknowledgedLikes likes) {
        int before = likes.size();
        await().until(() -> likes.size() > before + 200);
    }

    /**
     * Asserts that for a while no like is acknowledged and reads succeed.
     *
     * @param again keeps the disk in its current state
     */
    private static void verifyOnlyReads(AcknowledgedLikes likes, CheckingReader reader, Runnable again) {
        int responded = reader.responded();
        int rejected = reader.rejections();
        AtomicInteger acknowledged = new AtomicInteger(-1);
        await().during(A_WHILE).until(() -> {
            again.run();
            int now = likes.size();
            return acknowledged.getAndSet(now) == now;
        });
        await().until(() -> reader.responded() > responded);
        assertThat(reader.rejections()).isEqualTo(rejected);
    }

    /** Filling once is not enough, because the store may delete some of its files before it next needs space. */
    private static void fillUntilRejected(LoopDisk disk, AcknowledgedLikes likes) {
        await().until(() -> {
            disk.fill();
            return likes.lastRejection().contains("no space left");
        });
        awaitRejection(likes, "no space left");
    }

    private static void awaitRejection(AcknowledgedLikes likes, String reason) {
        await().untilAsserted(() -> assertThat(likes.lastRejection())
                .contains("\"status\":503")
                .contains("not-writable")
                .contains(reason)
                .doesNotContain("/mount"));
    }

    private static void end(AcknowledgedLikes likes, CheckingReader reader) throws Exception {
        reader.verify();
        likes.stop();
        assertThat(likes.statuses()).isSubsetOf(200, 201, 503);
    }

    private static void startAndTap(NodeProcess node, AcknowledgedLikes likes) throws Exception {
        node.start(List.of());
        node.awaitReady();
        likes.likeUntilStopped(node.url());
        awaitMore(likes);
    }

    private static void startAndVerify(NodeProcess node, AcknowledgedLikes likes) throws Exception {
        node.start(List.of());
        node.awaitReady();
        likes.verify(node.url());
        assertThat(likes.size()).isGreaterThan(200);
    }

    @Test
    void fullDiskRejectsOnlyWritesAndRecoversWhenSpaceIsFreed() throws Exception {
        try (LoopDisk disk = disk();
                NodeProcess node = node(disk);
                AcknowledgedLikes likes = new AcknowledgedLikes("p1")) {
            startAndTap(node, likes);
            try (CheckingReader reader = CheckingReader.of(node.url(), "p1", likes)) {
                fillUntilRejected(disk, likes);
                // Free space fluctuates, because RocksDB deletes its own files.
                verifyOnlyReads(likes, reader, disk::fill);
                disk.freeSpace();
                awaitMore(likes);
                end(likes, reader);
            }
            node.kill();
            startAndVerify(node, likes);
        }
    }

    /**
     * Loses power while the disk is full, so that the durability of acknowledged likes cannot depend on a later sync.
     */
    @Test
    void likesAcknowledgedBeforeTheDiskFilledAreDurable() throws Exception {
        try (LoopDisk disk = disk();
                NodeProcess node = node(disk);
                AcknowledgedLikes likes = new AcknowledgedLikes("p1")) {
            startAndTap(node, likes);
            fillUntilRejected(disk, likes);
            node.freeze();
            disk.losePower();
            node.kill();
            likes.stop();
            disk.restorePower();
            disk.freeSpace();
            startAndVerify(node, likes);
        }
    }

    @Test
    void nothingIsAcknowledgedWhileSyncsFailAndTheStoreReopensAfterward() throws Exception {
        try (LoopDisk disk = disk();
                NodeProcess node = node(disk);
                AcknowledgedLikes likes = new AcknowledgedLikes("p1")) {
            startAndTap(node, likes);
            try (CheckingReader reader = CheckingReader.of(node.url(), "p1", likes)) {
                try (ChildProcess strace = node.failSyncs(1)) {
                    awaitRejection(likes, "Input/output error");
                    verifyOnlyReads(likes, reader, strace::requireAlive);
                }
                awaitMore(likes);
                try (ChildProcess strace = node.failSyncs(20)) {
                    awaitMore(likes);
                    end(likes, reader);
                    strace.requireAlive();
                }
            }
            node.freeze();
            disk.losePower();
            node.kill();
            disk.restorePower();
            startAndVerify(node, likes);
        }
    }

    /** Small files can still be written, so the store must not be closed until it is clear that it can be reopened. */
    @Test
    void readsContinueAtTheFileSizeLimit() throws Exception {
        try (LoopDisk disk = disk();
                NodeProcess node = node(disk);
                AcknowledgedLikes likes = new AcknowledgedLikes("p1")) {
            startAndTap(node, likes);
            try (CheckingReader reader = CheckingReader.of(node.url(), "p1", likes)) {
                limitFiles(node, "1000");
                awaitRejection(likes, "File too large");
                verifyOnlyReads(likes, reader, () -> {});
                limitFiles(node, "unlimited");
                awaitMore(likes);
                end(likes, reader);
            }
            node.kill();
            // The limit has also cut off the node's log in the middle of a line.
            Files.writeString(home.resolve("us-1.log"), "\n", StandardOpenOption.APPEND);
            startAndVerify(node, likes);
        }
    }

    private static void limitFiles(NodeProcess node, String bytes) throws IOException {
        Process process = new ProcessBuilder("prlimit", "--pid", Long.toString(node.pid()), "--fsize=" + bytes + ":")
                .inheritIO()
                .start();
        assertThat(process.onExit().join().exitValue()).isZero();
    }

    @Test
    void readOnlyFileSystemServesReadsAndLosesNothing() throws Exception {
        try (LoopDisk disk = disk();
                NodeProcess node = node(disk);
                AcknowledgedLikes likes = new AcknowledgedLikes("p1")) {
            startAndTap(node, likes);
            try (CheckingReader reader = CheckingReader.of(node.url(), "p1", likes)) {
                // As with a power loss, a sync that is in progress while ext4 aborts may report success.
                node.freeze();
                disk.failToReadOnly();
                node.thaw();
                awaitRejection(likes, "Read-only file system");
                verifyOnlyReads(likes, reader, () -> {});
                end(likes, reader);
            }
            node.stop();
            assertThat(node.output()).doesNotContain("left open");
            disk.repair();
            startAndVerify(node, likes);
        }
    }
}
