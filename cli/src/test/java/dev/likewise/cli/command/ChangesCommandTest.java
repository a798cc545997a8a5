package dev.likewise.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.FakeNode;
import dev.likewise.cli.FakeNode.Reply;
import dev.likewise.cli.shell.ExitCode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The command against a node with prepared pages. */
class ChangesCommandTest {
    private final FakeNode us = new FakeNode("us");

    @AfterEach
    void stop() {
        us.close();
    }

    private static Reply page(String body, String next, boolean more) {
        return new Reply(
                200,
                "application/x-ndjson",
                body,
                Map.of("Likewise-Cursor", next, "Likewise-More", Boolean.toString(more)));
    }

    private CommandRun changes(String... arguments) {
        String[] all = new String[arguments.length + 3];
        all[0] = "changes";
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        all[all.length - 2] = "--url";
        all[all.length - 1] = us.url();
        return CommandRun.of(all);
    }

    private List<String> queries() {
        return us.requests().stream().map(FakeNode.Request::query).toList();
    }

    @Test
    void allThereIsComesLineByLine() {
        us.answeringOnce(page("{\"e\":1}\n{\"e\":\"ü\"}\n", "c2", true));
        us.answeringOnce(page("", "c5", true));
        us.answeringOnce(page("{\"e\":6}\n", "c6", false));
        CommandRun run = changes();
        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.lines())
                .containsExactly("{\"e\":1}", "{\"e\":\"ü\"}", cursor("c2"), cursor("c5"), "{\"e\":6}", cursor("c6"));
        assertThat(queries()).containsExactly("of=likes", "of=likes&after=c2", "of=likes&after=c5");
        assertThat(run.err()).isEmpty();
    }

    private static String cursor(String cursor) {
        return "{\"cursor\":\"" + cursor + "\"}";
    }

    @Test
    void followingGoesOnWhereItWasWhenTheNodeIsBack() {
        us.answeringOnce(page("{\"e\":1}\n", "c1", false));
        us.answeringOnce(Reply.problem(503, "the store could not be read"));
        us.answeringOnce(Reply.problem(503, "the store could not be read"));
        us.answeringOnce(page("", "c1", false));
        us.answeringOnce(page("{\"e\":2}\n", "c2", false));
        us.answeringOnce(Reply.problem(410, "this ends the test"));
        CommandRun run = changes("--follow", "--of", "counts");
        assertThat(run.lines()).containsExactly("{\"e\":1}", cursor("c1"), "{\"e\":2}", cursor("c2"));
        assertThat(queries().subList(1, 5)).containsOnly("of=counts&after=c1");
        assertThat(run.err().lines()).hasSize(3);
        assertThat(run.err()).contains("trying again", "is there again");
    }

    @Test
    void withoutFollowingAnOutageEndsIt() {
        us.answeringOnce(page("{\"e\":1}\n", "c1", true));
        us.answeringOnce(Reply.problem(503, "the store could not be read"));
        CommandRun run = changes();
        assertThat(run.exitCode()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.lines()).hasSize(2);
    }

    @Test
    void aNodeThatWasNeverThereIsSaidSo() {
        us.close();
        assertThat(changes("--follow").exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    }

    @Test
    void whatIsGoneIsExplained() {
        us.answeringOnce(page("{\"e\":1}\n", "c1", false));
        us.answeringOnce(Reply.problem(410, "after: record 7 of shard 2 is not kept any more"));
        CommandRun run = changes("--follow");
        assertThat(run.exitCode()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.lines()).hasSize(2);
        assertThat(run.err())
                .isEqualTo("likewise: " + us.url()
                        + " has that no more (410: after: record 7 of shard 2 is not kept any more):"
                        + " give another --url, or start again with an export\n");
    }

    @Test
    void whatCannotBeIsWrongUse() {
        CommandRun two = changes("--url", "http://127.0.0.1:1");
        assertThat(two.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(two.err()).contains("expected: one");
    }

    @Test
    void somethingElseThatAnswersIsNoNode() {
        us.answeringOnce(Reply.json("{}"));
        assertThat(changes().exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    }
}
