package dev.likewise.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.FakeNode;
import dev.likewise.cli.FakeNode.Reply;
import dev.likewise.cli.JsonObject;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.crdt.Ids;
import dev.likewise.testkit.Slow;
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

    private List<String> parameters() {
        return us.requests().stream()
                .map(request -> request.query() + "&after="
                        + JsonObject.read(Ids.utf8(request.body())).text("after"))
                .toList();
    }

    @Test
    void printsAllChangesLineByLine() {
        us.respondOnceWith(page("{\"post\":\"p\",\"count\":1}\n{\"post\":\"ü\",\"count\":2}\n", "c2", true));
        us.respondOnceWith(page("", "c5", true));
        us.respondOnceWith(page("{\"post\":\"p\",\"count\":6}\n", "c6", false));
        CommandRun run = changes();
        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.lines())
                .containsExactly(
                        "{\"post\":\"p\",\"count\":1}",
                        "{\"post\":\"ü\",\"count\":2}",
                        cursor("c2"),
                        cursor("c5"),
                        "{\"post\":\"p\",\"count\":6}",
                        cursor("c6"));
        assertThat(parameters()).containsExactly("of=likes&after=0", "of=likes&after=c2", "of=likes&after=c5");
        assertThat(run.err()).isEmpty();
    }

    private static String cursor(String cursor) {
        return "{\"cursor\":\"" + cursor + "\"}";
    }

    @Test
    void followResumesAtItsCursorAfterAnOutage() {
        us.respondOnceWith(page("{\"post\":\"p\",\"count\":1}\n", "c1", false));
        us.respondOnceWith(Reply.problem(503, "the store could not be read"));
        us.respondOnceWith(Reply.problem(503, "the store could not be read"));
        String foreign = "{\"type\":\"/problems/wrong-cluster\",\"detail\":\"another cluster\"}";
        us.respondOnceWith(new Reply(409, "application/problem+json", foreign, Map.of()));
        us.respondOnceWith(page("", "c1", false));
        us.respondOnceWith(page("{\"post\":\"p\",\"count\":2}\n", "c2", false));
        us.respondOnceWith(Reply.problem(410, "this ends the test"));
        CommandRun run = changes("--follow", "--of", "counts");
        assertThat(run.lines())
                .containsExactly(
                        "{\"post\":\"p\",\"count\":1}", cursor("c1"), "{\"post\":\"p\",\"count\":2}", cursor("c2"));
        assertThat(parameters().subList(1, 6)).containsOnly("of=counts&after=c1");
        assertThat(run.err().lines()).hasSize(4);
        assertThat(run.err()).contains("another cluster; trying again", "is reachable again");
    }

    @Test
    void withoutFollowingAnOutageEndsIt() {
        us.respondOnceWith(page("{\"post\":\"p\",\"count\":1}\n", "c1", true));
        us.respondOnceWith(Reply.problem(503, "the store could not be read"));
        CommandRun run = changes();
        assertThat(run.exitCode()).isEqualTo(ExitCode.REJECTED);
        assertThat(run.lines()).hasSize(2);
    }

    @Test
    void errorNamesTheRequestId() {
        us.respondOnceWith(new Reply(500, "application/problem+json", "{}", Map.of("X-Request-Id", "5f0c2a9e")));
        assertThat(changes().err()).endsWith(" (request id 5f0c2a9e)\n");
    }

    @Test
    void initiallyUnreachableNodeFailsTheCommand() {
        us.close();
        assertThat(changes("--follow").exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    }

    @Test
    void expiredCursorIsExplained() {
        us.respondOnceWith(page("{\"post\":\"p\",\"count\":1}\n", "c1", false));
        us.respondOnceWith(Reply.problem(410, "after: record 7 of shard 2 is not kept any more"));
        CommandRun run = changes("--follow");
        assertThat(run.exitCode()).isEqualTo(ExitCode.REJECTED);
        assertThat(run.lines()).hasSize(2);
        assertThat(run.err())
                .isEqualTo("likewise: " + us.url()
                        + " no longer has this data (410: after: record 7 of shard 2 is not kept any more):"
                        + " specify another --url, or start again with an export\n");
    }

    @Test
    void invalidOptionsAreUsageErrors() {
        CommandRun two = changes("--url", "http://127.0.0.1:1");
        assertThat(two.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(two.err()).contains("expected: one");
    }

    @Test
    void otherServerIsNotMistakenForANode() {
        us.respondOnceWith(Reply.json("{}"));
        assertThat(changes().exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    }

    @Test
    @Slow
    void oversizedResponseIsNotBuffered() {
        us.respondOnceWith(page("{\"post\":\"p\",\"count\":1}" + " ".repeat(64 << 20), "c1", false));

        CommandRun run = changes();

        assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(run.err()).contains("does not respond like a Likewise node");
    }
}
