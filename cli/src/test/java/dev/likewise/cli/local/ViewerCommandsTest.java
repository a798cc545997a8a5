package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.config.NodeConfig;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The viewers in {@code count} and the import of sketches, against a real node. */
@Slow
class ViewerCommandsTest {

    @Test
    void viewersShowInCount(@TempDir Path dir) {
        try (Forum forum = forum("test", dir)) {
            assertThat(forum.ok("count", "p1").out()).doesNotContain("VIEWERS");

            forum.ok("like", "p1", "--user", "ann");
            view(forum, "ann", 1);
            view(forum, "bob", 2);

            assertThat(forum.ok("count", "p1").out()).containsPattern("~VIEWERS\np1 +1 +1 +2\n");
        }
    }

    @ParameterizedTest
    @CsvSource({"likes, SHOWN", "comments, SHOWN +COMMENTS", "viewers, SHOWN +~VIEWERS"})
    void countOmitsWhatTheNodeHasDisabled(String feature, String lastColumns, @TempDir Path dir) {
        try (Forum forum = new Forum(config("test", dir).with("features", feature))) {
            forum.ok("like", "p1", "--user", "ann");
            if (feature.equals("comments")) {
                forum.call("ann", "POST /v1/posts/p1/comments", "{\"text\":\"Hello\"}");
            } else if (feature.equals("viewers")) {
                view(forum, "ann", 1);
            }

            assertThat(forum.ok("count", "p1").out()).containsPattern(lastColumns + "\np1 +1 ");
            assertThat(forum.run("count", "p1", "--likers").err()).contains("the feature sample is disabled");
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
        return new Forum(config(cluster, dir));
    }

    private static NodeConfig config(String cluster, Path dir) {
        return Forum.config(cluster, "us", dir.resolve(cluster))
                .with("reactions", "👍")
                .with("views-interval", "20ms");
    }

    private static void view(Forum forum, String user, int viewersAfter) {
        forum.call(user, "POST /v1/views", "{\"post\":\"p1\"}\n");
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
