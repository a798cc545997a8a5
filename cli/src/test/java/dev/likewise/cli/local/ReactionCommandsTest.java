package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reactions, likers and comment counts in {@code like} and {@code count}, against a real node. */
@Slow
class ReactionCommandsTest {
    private static Forum forum;

    @BeforeAll
    static void start(@TempDir Path dir) {
        forum = new Forum(Forum.config("test", "us", dir.resolve("data")).with("reactions", "👍,❤️,😂"));
    }

    @AfterAll
    static void stop() {
        forum.close();
    }

    private static CommandRun run(String user, String... arguments) {
        return CommandRun.with(Map.of("LIKEWISE_URL", forum.url(), "LIKEWISE_USER", user), arguments);
    }

    /** Runs a command that must succeed. */
    private static CommandRun as(String user, String... arguments) {
        CommandRun run = run(user, arguments);
        assertThat(run.exitCode()).as(run.toString()).isZero();
        return run;
    }

    @Test
    void countShowsLikersOnRequest() {
        as("ann", "like", "sampled", "--reaction", "❤️");
        List.of("bob", "cy", "di", "ed").forEach(user -> as(user, "like", "sampled"));

        assertThat(as("me", "count", "sampled", "--likers").out()).contains("LIKED BY", "ed, di, cy and 2 others");
        assertThat(as("me", "count", "sampled", "--follows", "x,ann").out())
                .contains("ann ❤️ (followed), ed, di and 2 others");
        assertThat(as("me", "count", "sampled", "--follows", "ann", "--json").out())
                .contains("\"sample\":[{\"user\":\"ann\",\"reaction\":\"❤️\",\"followed\":true},");
    }

    @Test
    void countShowsReactionsAndCommentsOnlyWhereThereAreAny() {
        as("ann", "like", "plain");
        as("ann", "like", "loved");
        as("bob", "like", "loved");
        forum.comment("cy", "loved", "Hi", "");

        assertThat(as("bob", "like", "loved", "--reaction", "❤️").out())
                .isEqualTo("loved has ❤️ from bob: 👍 1, ❤️ 1 (us/us-1, on one disk)\n");
        assertThat(as("bob", "count", "plain").lines())
                .containsExactly("POST   COUNT  SHOWN  LIKED", "plain      1      1  no");
        assertThat(as("bob", "count", "loved", "plain").lines())
                .containsExactly(
                        "POST   COUNT  SHOWN  LIKED  COMMENTS  REACTIONS",
                        "loved      2      2  yes           1  👍 1, ❤️ 1",
                        "plain      1      1  no            0  👍 1");
        assertThat(as("bob", "count", "loved", "--json").out())
                .contains("\"reactions\":{\"👍\":1,\"❤️\":1},\"mine\":[\"❤️\"],\"comment_count\":1");
        List<String> many = new ArrayList<>(List.of("count"));
        IntStream.range(0, 60).forEach(i -> many.add("p" + i));
        assertThat(as("bob", many.toArray(String[]::new)).lines()).hasSize(61);
    }

    @Test
    void anUnknownReactionIsRejected() {
        CommandRun run = run("bob", "like", "p", "--reaction", "nope");

        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.REJECTED);
        assertThat(run.err()).hasLineCount(1).doesNotContain("use a token", "right port");
    }
}
