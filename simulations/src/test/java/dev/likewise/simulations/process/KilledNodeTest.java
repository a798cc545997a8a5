package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An acknowledged like is durable: it is present after a SIGKILL at a random time and a restart. */
@Slow
class KilledNodeTest {
    private static final int KILLS = Integer.getInteger("kills", 8);
    private static final long SEED = Long.getLong("seed", 1);

    @TempDir
    Path home;

    @Test
    void acknowledgedLikesSurviveSigkillAtRandomTimes() throws Exception {
        SplittableRandom random = new SplittableRandom(SEED);
        try (NodeProcess node = new NodeProcess(home, "us").with(LenientSettings.forNode());
                AcknowledgedLikes likes = new AcknowledgedLikes("p1")) {
            node.start(List.of());
            node.awaitReady();
            for (int kill = 1; kill <= KILLS; kill++) {
                int killAt = likes.size() + 1 + random.nextInt(200);
                List<Future<?>> running = likes.likeUntilItDies(node.url());
                await().pollInterval(Duration.ofMillis(1)).until(() -> likes.size() >= killAt);
                node.kill();
                AcknowledgedLikes.join(running);
                node.start(List.of());
                node.awaitReady();
                likes.verify(node.url());
            }
            assertThat(likes.size()).isGreaterThanOrEqualTo(KILLS);
        }
    }
}
