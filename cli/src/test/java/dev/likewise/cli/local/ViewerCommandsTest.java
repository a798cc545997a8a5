package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.Node;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code view}, the viewers in {@code count}, {@code trending} and the import of sketches, against a real node. */
@Slow
class ViewerCommandsTest {
    private static CommandRun run(Node node, String line) {
        String url = "http://127.0.0.1:" + node.httpAddress().getPort();
        CommandRun run = CommandRun.with(Map.of("LIKEWISE_URL", url), line.split(" "));
        assertThat(run.exitCode()).as(run.toString()).isZero();
        return run;
    }

    @Test
    void viewsAndLikesShowInCountAndTrending(@TempDir Path dir) throws InterruptedException {
        NodeConfig config = NodeConfig.of("test", "us", "us-1", dir.resolve("data"))
                .with(LenientSettings.NODE)
                .with("bootstrap", "true")
                .with("http", "127.0.0.1:0")
                .with("admin", "127.0.0.1:0")
                .with("gossip", "127.0.0.1:0")
                .with("shards", "1")
                .with("views-interval", "20ms");
        try (Node node = Node.start(config)) {
            await().until(() -> node.view().notReady().isEmpty());
            assertThat(run(node, "trending").out()).isEqualTo("no likes in the last minute\n");
            assertThat(run(node, "count p1").out()).doesNotContain("VIEWERS");

            run(node, "like p1 --user ann");
            assertThat(run(node, "view p1 p2 --user ann").out()).endsWith(" accepted 2 views\n");
            run(node, "view p1 --user bob");

            await().untilAsserted(() -> {
                assertThat(run(node, "count p1").out()).containsPattern("~VIEWERS\np1 +1 +1 +2\n");
                assertThat(run(node, "count p2 --json").out()).contains("\"viewers_approx\":1");
                assertThat(run(node, "trending").out()).containsPattern("CHANGE\np1 +1 +\\+1\n");
            });
            assertThat(run(node, "trending -q").out()).isEqualTo("p1\n");
            assertThat(run(node, "trending").err()).contains("started less than two minutes ago");

            // Only the admin port shows a post with a hidden count, and a post that has only unlikes.
            BackdatedWrites.write(
                    node.writes(),
                    List.of(new BackdatedWrite(RegisterKey.hideCount("p1"), 1, HybridTimestamp.ofMicros(1))));
            String admin = "trending --admin 127.0.0.1:" + node.adminAddress().getPort();
            await().untilAsserted(() -> {
                run(node, "unlike p3 --user ann");
                assertThat(run(node, admin).out())
                        .containsPattern("CHANGE\np3 +(?!0\\.0)[0-9.]+ +0 +\\+0\np1 +[0-9.]+ +1 +\\+1\n");
            });
            assertThat(run(node, "trending").out()).isEqualTo("no likes in the last minute\n");
        }
    }

    @Test
    void importSkipsASketchThatAddsNoViewer(@TempDir Path dir) throws IOException {
        try (Forum source = forum("source", dir);
                Forum target = forum("target", dir)) {
            view(source, "ann", 1);
            String older = export(source, dir.resolve("older.csv"));
            view(source, "bob", 2);
            String newer = export(source, dir.resolve("newer.csv"));

            for (String file : List.of(older, newer)) {
                assertThat(source.ok("import", file, "--dry-run", "--json").out())
                        .contains("\"unchanged\":1", "\"missing\":0");
                source.ok("import", file, "--check");
                source.ok("import", file);
            }
            assertThat(source.lines()).hasSize(1);

            view(target, "ann", 1);
            assertThat(target.run("import", newer, "--check", "--json").out()).contains("\"missing\":1");
            target.ok("import", newer);
            awaitViewers(target, 2);
        }
    }

    private static Forum forum(String cluster, Path dir) {
        return new Forum(Forum.config(cluster, "us", dir.resolve(cluster)).with("views-interval", "20ms"));
    }

    private static void view(Forum forum, String user, int viewersAfter) {
        forum.ok("view", "p1", "--user", user);
        awaitViewers(forum, viewersAfter);
    }

    private static void awaitViewers(Forum forum, int viewers) {
        await().untilAsserted(() ->
                assertThat(forum.ok("count", "p1", "--json").out()).contains("\"viewers_approx\":" + viewers));
    }

    private static String export(Forum forum, Path file) throws IOException {
        return Files.writeString(file, forum.ok("export").out()).toString();
    }
}
