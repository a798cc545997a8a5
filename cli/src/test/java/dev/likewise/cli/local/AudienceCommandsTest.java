package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.Node;
import dev.likewise.node.api.DatedTaps;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.replication.replica.Input.Dated;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code view}, the viewers in {@code count}, and {@code trending}, against a real node. */
@Slow
class AudienceCommandsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static CommandRun run(Node node, String line) {
        String url = "http://127.0.0.1:" + node.httpAddress().getPort();
        CommandRun run = CommandRun.with(Map.of("LIKEWISE_URL", url), line.split(" "));
        assertThat(run.exitCode()).as(run.toString()).isZero();
        return run;
    }

    @Test
    void viewsAndLikesShowInCountAndTrending(@TempDir Path dir) throws InterruptedException {
        NodeConfig config = NodeConfig.of("test", "us", "us-1", dir.resolve("data"))
                .with("found", "true")
                .with("http", "127.0.0.1:0")
                .with("admin", "127.0.0.1:0")
                .with("gossip", "127.0.0.1:0")
                .with("shards", "1")
                .with("views-interval", "20ms");
        try (Node node = Node.start(config)) {
            await().atMost(PATIENCE).until(() -> node.view().notReady().isEmpty());
            assertThat(run(node, "trending").out()).isEqualTo("no likes in the last minute\n");
            assertThat(run(node, "count p1").out()).doesNotContain("VIEWERS");

            run(node, "like p1 --user ann");
            assertThat(run(node, "view p1 p2 --user ann").out()).endsWith(" has taken 2 views\n");
            run(node, "view p1 --user bob");

            await().atMost(PATIENCE).untilAsserted(() -> {
                assertThat(run(node, "count p1").out()).containsPattern("~VIEWERS\np1 +1 +1 +2\n");
                assertThat(run(node, "count p2 --json").out()).contains("\"viewers_approx\":1");
                assertThat(run(node, "trending").out()).containsPattern("CHANGE\np1 +1 +\\+1\n");
            });
            assertThat(run(node, "trending -q").out()).isEqualTo("p1\n");
            assertThat(run(node, "trending").err()).contains("started less than two minutes ago");

            // Only the admin port shows a post with a hidden count, and a post that has only unlikes.
            DatedTaps.write(
                    node.taps(), List.of(new Dated(RegisterKey.hideCount("p1"), 1, HybridTimestamp.ofMicros(1))));
            String admin = "trending --admin 127.0.0.1:" + node.adminAddress().getPort();
            await().atMost(PATIENCE).untilAsserted(() -> {
                run(node, "unlike p3 --user ann");
                assertThat(run(node, admin).out())
                        .containsPattern("CHANGE\np3 +(?!0\\.0)[0-9.]+ +0 +\\+0\np1 +[0-9.]+ +1 +\\+1\n");
            });
            assertThat(run(node, "trending").out()).isEqualTo("no likes in the last minute\n");
        }
    }
}
