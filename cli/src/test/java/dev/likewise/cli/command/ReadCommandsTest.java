package dev.likewise.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.FakeNode;
import dev.likewise.cli.FakeNode.Reply;
import dev.likewise.cli.shell.CommandJson;
import dev.likewise.cli.shell.ExitCode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReadCommandsTest {
    private final FakeNode us = new FakeNode("us");

    @AfterEach
    void stop() {
        us.close();
    }

    @Test
    void countShowsATable() {
        us.likes().count("us", "p1", 12_345, 0);

        CommandRun run = CommandRun.of("count", "p1", "post-2", "--url", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.lines())
                .containsExactly(
                        "POST     COUNT  SHOWN", //
                        "p1      12,345  12345",
                        "post-2       0      0");
    }

    @Test
    void countOfAKnownUserShowsWhatTheyLike() {
        us.likes().tap("us", "u1", "p1", true);

        assertThat(CommandRun.of("count", "p1", "p2", "--user", "u1", "--url", us.url())
                        .lines())
                .containsExactly(
                        "POST  COUNT  SHOWN  LIKED", //
                        "p1        1      1  yes",
                        "p2        0      0  no");
    }

    @Test
    void unavailableValuesAreNeitherZeroNorHiddenNorNo() {
        us.responding(request -> Reply.json("""
                {"posts":{"p1":{"count":4,"display":"4","approx":false,"unavailable":["liked"]},
                          "p2":{"unavailable":["count","liked"]}},
                 "as_of":"2027-01-01T00:00:00.000Z","behind":[]}"""));

        CommandRun table = CommandRun.of("count", "p1", "p2", "--user", "u1", "--url", us.url());
        CommandRun json = CommandRun.of("count", "p1", "p2", "--user", "u1", "--json", "--url", us.url());
        CommandRun liked = CommandRun.of("liked", "p1", "p2", "--user", "u1", "--url", us.url());

        assertThat(table.out().replaceAll(" +", " ").lines())
                .containsExactly("POST COUNT SHOWN LIKED", "p1 4 4 unavailable", "p2 unavailable unavailable");
        assertThat(table.err()).contains("some counts are unavailable").hasLineCount(1);
        assertThat(json.out())
                .contains("\"p2\":{\"unavailable\":[\"count\",\"liked\"]}")
                .hasLineCount(1);
        assertThat(liked.out()).isEmpty();
        assertThat(List.of(table, json, liked)).allMatch(run -> run.exitCode() == ExitCode.UNREACHABLE);
    }

    @Test
    void countFromAJoiningNodeHasAWarning() {
        us.responding(request -> fresh(null, "[]"));

        CommandRun run = CommandRun.of("count", "p1", "-q", "--url", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).isEqualTo("0\n");
        assertThat(run.err())
                .startsWith("likewise: this node is joining or partitioned: ")
                .hasLineCount(1);
    }

    @Test
    void warningNamesTheMissingMemberAndTheRetireCommand() {
        us.responding(request -> request.path().equals("/v1/regions")
                ? Reply.json(
                        "{\"self\":\"us\",\"regions\":[{\"region\":\"us\",\"http\":[],\"never_seen\":[\"us/us-1/0a\"]}]}")
                : fresh(null, "[]"));

        assertThat(CommandRun.of("count", "p1", "-q", "--url", us.url()).err())
                .startsWith("likewise: this node has never been in contact with us/us-1/0a, ")
                .endsWith("'likewise cluster retire us/us-1/0a --admin URL' with the admin port of any node\n")
                .hasLineCount(1);
    }

    @Test
    void countHasAWarningIfAllOtherRegionsAreBehind() {
        us.responding(request -> request.path().equals("/v1/regions")
                ? Reply.json("{\"self\":\"us\",\"regions\":[{\"region\":\"ap\",\"http\":[]},"
                        + "{\"region\":\"eu\",\"http\":[]},{\"region\":\"us\",\"http\":[]}]}")
                : fresh(
                        "2026-01-31T09:30:00.120Z",
                        "cut".equals(request.header("X-user-id")) ? "[\"ap\",\"eu\"]" : "[\"eu\"]"));

        assertThat(CommandRun.of("count", "p1", "--user", "cut", "--url", us.url())
                        .err())
                .isEqualTo(
                        "likewise: this node is joining or partitioned: it receives nothing from ap, eu, so the counts may be"
                                + " stale\n");
        assertThat(CommandRun.of("count", "p1", "--url", us.url()).err()).isEmpty();
    }

    @Test
    void oneLaggingNodeIsNotReportedAsAPartition() {
        us.responding(request -> request.path().equals("/v1/regions")
                ? Reply.json("{\"regions\":[{\"region\":\"eu\",\"http\":[],\"state\":\"up\"}]}")
                : fresh("2026-01-31T09:30:00.120Z", "[\"eu\"]"));

        assertThat(CommandRun.of("count", "p1", "--url", us.url()).err())
                .isEqualTo(
                        "likewise: this node is missing recent taps from a node in eu, so the counts may be stale\n");
    }

    @Test
    void failedStalenessCheckPrintsNoWarning() {
        us.responding(
                request -> request.path().equals("/v1/regions") ? null : fresh("2026-01-31T09:30:00.120Z", "[\"eu\"]"));

        CommandRun run = CommandRun.of("count", "p1", "-q", "--url", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.err()).isEmpty();
    }

    private static Reply fresh(String asOf, String behind) {
        return Reply.json(
                "{\"posts\":{\"p1\":{\"liked\":false,\"count\":0,\"display\":\"0\",\"approx\":false}},\"as_of\":"
                        + (asOf == null ? "null" : "\"" + asOf + "\"") + ",\"behind\":" + behind + "}");
    }

    @Test
    void countAsJsonIsByPost() {
        us.likes().tap("us", "u1", "p1", true);

        assertThat(CommandRun.of("count", "p1", "--url", us.url(), "--json").out())
                .startsWith("{\"posts\":{\"p1\":{\"count\":1,\"display\":\"1\",\"approx\":false}},\"as_of\":");
    }

    @Test
    void quietCountIsTheNumberAlone() {
        us.likes().count("us", "p1", 12_345, 0);

        assertThat(CommandRun.of("count", "p1", "-q", "--url", us.url()).out()).isEqualTo("12345\n");
    }

    @Test
    void aHiddenCountIsShownAsHidden() {
        us.respondOnceWith(
                Reply.json("{\"posts\":{\"p1\":{\"hidden\":true}},\"as_of\":\"2026-01-31T09:30:00Z\",\"behind\":[]}"));
        us.respondOnceWith(
                Reply.json("{\"posts\":{\"p1\":{\"hidden\":true}},\"as_of\":\"2026-01-31T09:30:00Z\",\"behind\":[]}"));

        assertThat(CommandRun.of("count", "p1", "-q", "--url", us.url()).out()).isEqualTo("hidden\n");
        assertThat(CommandRun.of("count", "p1", "--json", "--url", us.url()).out())
                .isEqualTo(
                        "{\"posts\":{\"p1\":{\"hidden\":true}},\"as_of\":\"2026-01-31T09:30:00.000Z\",\"behind\":[]}\n");
    }

    @Test
    void manyPostsAreAskedForInSeveralCalls() {
        List<String> arguments = new ArrayList<>(List.of("count", "--url", us.url(), "-q"));
        IntStream.range(0, 450).forEach(i -> arguments.add("p" + i));

        CommandRun run = CommandRun.of(arguments.toArray(String[]::new));

        assertThat(run.lines()).hasSize(450);
        assertThat(us.requests()).hasSize(3);
    }

    /** In a query a comma would stand between two posts. */
    @Test
    void anIdMayHaveAComma() {
        us.likes().tap("us", "u1", "a,b", true);

        assertThat(CommandRun.of("count", "a,b", "-q", "--url", us.url()).out()).isEqualTo("1\n");
        assertThat(CommandRun.of("liked", "a,b", "--user", "u1", "--url", us.url())
                        .exitCode())
                .isEqualTo(ExitCode.OK);
    }

    @Test
    void likedIsYesOrNoByExitCode() {
        us.likes().tap("us", "u1", "p1", true);

        assertThat(CommandRun.of("liked", "p1", "--user", "u1", "--url", us.url())
                        .exitCode())
                .isEqualTo(ExitCode.OK);
        CommandRun both = CommandRun.of("liked", "p1", "p2", "--user", "u1", "--url", us.url());
        assertThat(both.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(both.lines()).containsExactly("POST  LIKED", "p1    yes", "p2    no");
    }

    @Test
    void anIgnoredUserIsReportedInsteadOfAMissingLike() {
        us.responding(request -> Reply.json(CommandJson.text(
                Map.of("posts", Map.of("p1", us.likes().counted("p1")), "as_of", Instant.now(), "behind", List.of()))));

        CommandRun liked = CommandRun.of("liked", "p1", "--user", "u1", "--url", us.url());
        CommandRun count = CommandRun.of("count", "p1", "--json", "--user", "u1", "--url", us.url());

        assertThat(liked.exitCode()).isEqualTo(ExitCode.REJECTED);
        assertThat(liked.out()).isEmpty();
        assertThat(liked.err()).contains("use --token-file");
        assertThat(count.out()).contains("\"count\":0").doesNotContain("liked");
        assertThat(count.err()).contains("use --token-file");
    }

    @Test
    void likedAsJsonIsByPost() {
        us.likes().tap("us", "u1", "p1", true);

        assertThat(CommandRun.of("--json", "liked", "p1", "p2", "--user", "u1", "--url", us.url())
                        .out())
                .isEqualTo("{\"liked\":{\"p1\":true,\"p2\":false}}\n");
    }

    private static Reply page(String list, String entries, String next) {
        return Reply.json("{\"" + list + "\":[" + entries + "],\"next_cursor\":" + next + "}");
    }

    @Test
    void likersPrintsAPageAndTheNextCursor() {
        us.respondOnceWith(
                page("likers", "{\"user\":\"u1\",\"reaction\":\"wow\",\"at\":\"2026-01-31T09:29:58.004Z\"}", "\"AX\""));

        CommandRun run =
                CommandRun.of("likers", "p/1", "--user", "me", "--reaction", "wow", "--limit", "1", "--url", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.lines())
                .containsExactly("USER  AT                        REACTION", "u1    2026-01-31T09:29:58.004Z  wow");
        assertThat(run.err()).contains("more results: use --cursor AX, or --all");
        assertThat(us.requests().get(0).path()).isEqualTo("/v1/posts/p%2F1/likers");
        assertThat(us.requests().get(0).query()).isEqualTo("reaction=wow&limit=1");
    }

    @Test
    void allOfAListIsReadPageByPage() {
        us.respondOnceWith(page("likes", "{\"post\":\"p2\",\"at\":\"2026-01-02T00:00:00.000Z\"}", "\"A+X\""));
        us.respondOnceWith(page("likes", "{\"post\":\"p1\",\"at\":\"2026-01-01T00:00:00.000Z\"}", "null"));

        CommandRun run = CommandRun.of("likes", "--user", "me", "--all", "-q", "--url", us.url());

        assertThat(run.out()).isEqualTo("p2\np1\n");
        assertThat(us.requests())
                .extracting(FakeNode.Request::query)
                .containsExactly("limit=50", "limit=50&cursor=A%2BX");
    }

    @Test
    void aListAsJsonIsThePage() {
        us.respondOnceWith(page("likes", "{\"post\":\"p2\",\"at\":\"2026-01-02T00:00:00.000Z\"}", "null"));

        CommandRun run = CommandRun.of("likes", "--user", "me", "--cursor", "AX", "--json", "--url", us.url());

        assertThat(run.out().replace(" ", "")).contains("\"next_cursor\":null").contains("\"post\":\"p2\"");
        assertThat(us.requests().get(0).query()).endsWith("&cursor=AX");
    }

    @Test
    void pageLimitIsValidated() {
        CommandRun run = CommandRun.of("likes", "--user", "me", "--limit", "1001", "--url", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("--limit: 1001 (expected: 1 to 1000)");
    }
}
