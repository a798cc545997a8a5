package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.client.Attempt;
import dev.likewise.client.Likewise;
import dev.likewise.client.RejectedException;
import dev.likewise.client.Subscription;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands and the Java client against a real node that has only likes enabled. */
@Slow
class OnlyLikesCommandsTest {
    @TempDir
    Path dir;

    private Forum onlyLikes() {
        return new Forum(Forum.config("test", "us", dir.resolve("data")).with("features", "likes"));
    }

    private static void assertNamesTheSetting(CommandRun run, String feature) {
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.REJECTED);
        assertThat(run.err())
                .contains("add " + feature + " to the setting features")
                .doesNotContain("token", "scope");
    }

    @Test
    void countWithLikersNamesTheSetting() {
        try (Forum forum = onlyLikes()) {
            assertNamesTheSetting(forum.run("count", "p1", "--likers"), "sample");
        }
    }

    @Test
    void importWithACommentAfterManyLikesWritesNothing() throws IOException {
        String likes = IntStream.range(0, 20_000)
                .mapToObj(i -> "{\"post\":\"p\",\"user\":\"u" + i + "\",\"date\":\"2020-09-13T12:26:40Z\"}\n")
                .collect(Collectors.joining());
        Path file = Files.writeString(dir.resolve("dump.ndjson"), likes + """
                {"post":"p","user":"ann","date":"2020-09-13T12:26:40Z","record_type":"comment",\
                "record_key":"0174876e-8000-7000-8000-000000000000",\
                "record_value":"{\\"status\\":\\"visible\\",\\"text\\":\\"Hello\\"}"}
                """);
        try (Forum forum = onlyLikes()) {
            assertNamesTheSetting(forum.run("import", file.toString()), "comments");
            assertThat(forum.lines()).isEmpty();
        }
    }

    @Test
    void importNamesAllDisabledFeaturesAndAFilterThatKeepsEverythingElse() throws IOException {
        Path file = Files.writeString(dir.resolve("dump.ndjson"), """
                {"post":"p","user":"ann","date":"2020-09-13T12:26:40Z"}
                {"post":"p","date":"2020-09-13T12:26:40Z","record_type":"hide_count"}
                {"post":"p","user":"ann","date":"2020-09-13T12:26:40Z","record_type":"relation:votes"}
                {"post":"p","user":"ann","date":"2020-09-13T12:26:40Z","record_type":"comment",\
                "record_key":"0174876e-8000-7000-8000-000000000000",\
                "record_value":"{\\"status\\":\\"visible\\",\\"text\\":\\"Hello\\"}"}
                {"post":"p","user":"bob","date":"2020-09-13T12:26:41Z","record_type":"comment_like",\
                "record_key":"0174876e-8000-7000-8000-000000000000"}
                """);
        try (Forum forum = onlyLikes()) {
            CommandRun rejected = forum.run("import", file.toString());
            assertNamesTheSetting(rejected, "comments,relations");

            String advice = rejected.err()
                    .substring(rejected.err().indexOf("--where"))
                    .strip()
                    .replace("'", "");
            CommandRun rest = forum.run("import", (file + " " + advice).split(" "));
            assertThat(rest.exitCode()).as(rest.toString()).isZero();
            assertThat(forum.lines())
                    .hasSize(2)
                    .anyMatch(line -> line.toString().contains("hide_count"));
        }
    }

    @Test
    void javaClientReportsTheFeatureWithoutRetrying() {
        List<Attempt> attempts = new CopyOnWriteArrayList<>();
        try (Forum forum = onlyLikes();
                Likewise client = Likewise.builder()
                        .seed(forum.url())
                        .discovery(false)
                        .listener(attempts::add)
                        .build();
                Subscription shares = client.watch("shares", List.of("p1"), count -> {})) {
            assertThatThrownBy(() -> client.as("ann").comments("p1").add("Hello"))
                    .hasMessageContaining("add comments to the setting features")
                    .isInstanceOfSatisfying(
                            RejectedException.class,
                            e -> assertThat(e.problem().feature()).isEqualTo("comments"));
            assertThatThrownBy(shares.done()::join)
                    .cause()
                    .hasMessageContainingAll("the subscription", "add relations to the setting features")
                    .isInstanceOfSatisfying(
                            RejectedException.class,
                            e -> assertThat(e.problem().feature()).isEqualTo("relations"));
            assertThat(attempts).hasSize(1);
        }
    }
}
