package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disk is synced before the response, so every acknowledged like survives a shutdown of the file system. */
@Tag("privileged")
@Slow
class PowerLossTest {
    private static final int ROUNDS = 3;

    /** With the smallest buffers, each round includes several segments of the log, write-backs and checkpoints. */
    private static final int LIKES_PER_ROUND = 5_000;

    @TempDir
    Path home;

    @Test
    void acknowledgedLikesSurviveTheLossOfPower() throws Exception {
        try (LoopDisk disk = LoopDisk.create(home.resolve("disk.img"), home.resolve("mount"), 512);
                NodeProcess node = new NodeProcess(home, disk.mountPoint().resolve("data"), "us")
                        .with(LenientSettings.forNode())
                        .with("--memory-budget=2MiB");
                AcknowledgedLikes likes = new AcknowledgedLikes("p1")) {
            node.start(List.of());
            node.awaitReady();
            for (int round = 1; round <= ROUNDS; round++) {
                int powerLossAt = likes.size() + LIKES_PER_ROUND;
                List<Future<?>> running = likes.likeUntilItDies(node.url());
                await().until(() -> likes.size() >= powerLossAt);
                // Freeze the node first, because a sync that is in progress during the shutdown may report success.
                node.freeze();
                disk.losePower();
                node.kill();
                AcknowledgedLikes.join(running);
                disk.restorePower();
                node.start(List.of());
                node.awaitReady();
                likes.verify(node.url());
            }
            assertThat(likes.size()).isGreaterThanOrEqualTo(LIKES_PER_ROUND * ROUNDS);
        }
    }
}
