package dev.likewise.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.FakeNode;
import dev.likewise.cli.FakeNode.Reply;
import dev.likewise.cli.client.Connector;
import dev.likewise.cli.client.Trust;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.client.NodeClient;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TapCommandTest {
    private final FakeNode us = new FakeNode("us");
    private final FakeNode eu = new FakeNode("eu", us.likes());

    @AfterEach
    void stop() {
        us.close();
        eu.close();
    }

    @Test
    void likeSaysThatItChangedSomethingAndTheCount() {
        CommandRun run = CommandRun.of("like", "p1", "--user", "u1", "--url", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).isEqualTo("p1 is now liked by u1: 1 like (us/us-1, on one disk)\n");
        assertThat(run.err()).isEmpty();
        assertThat(us.onlyRequest().method()).isEqualTo("POST");
        assertThat(us.onlyRequest().path()).isEqualTo("/v1/posts/p1/likes");
        assertThat(us.onlyRequest().header("X-user-id")).isEqualTo("u1");
    }

    @Test
    void repeatedLikeSaysThatNothingChanged() {
        CommandRun.of("like", "p1", "--user", "u1", "--url", us.url());

        assertThat(CommandRun.of("like", "p1", "--user", "u1", "--url", us.url())
                        .out())
                .isEqualTo("p1 was already liked by u1: 1 like (us/us-1, on one disk)\n");
    }

    @Test
    void unlikeRemovesTheLike() {
        CommandRun.of("like", "p1", "--user", "u1", "--url", us.url());

        assertThat(CommandRun.of("unlike", "p1", "--user", "u1", "--url", us.url())
                        .out())
                .isEqualTo("p1 is no longer liked by u1: 0 likes (us/us-1, on one disk)\n");
        assertThat(CommandRun.of("unlike", "p1", "--user", "u1", "--url", us.url())
                        .out())
                .isEqualTo("p1 was not liked by u1: 0 likes (us/us-1, on one disk)\n");
    }

    @Test
    void jsonIsTheNodesResponseAndWhereItCameFrom() {
        CommandRun run = CommandRun.of("like", "p1", "--user", "u1", "--url", us.url(), "--json");

        assertThat(run.json().members().keySet())
                .containsExactly(
                        "post",
                        "user",
                        "liked",
                        "changed",
                        "count",
                        "display",
                        "approx",
                        "version",
                        "durability",
                        "region",
                        "node");
        assertThat(run.json().flag("changed")).isTrue();
        assertThat(run.json().text("region")).isEqualTo("us");
    }

    @Test
    void hiddenCountIsNotPrinted() {
        us.respondOnceWith(Reply.json(
                "{\"liked\":true,\"changed\":true,\"hidden\":true,\"version\":\"v\",\"durability\":\"region\"}"));

        assertThat(CommandRun.of("like", "p1", "--user", "u1", "--url", us.url())
                        .out())
                .isEqualTo("p1 is now liked by u1: count hidden (us/us-1, on two disks)\n");
    }

    @Test
    void missingCountIsReportedAsUnknown() {
        us.respondOnceWith(Reply.json("{\"liked\":true,\"changed\":true,\"version\":\"v\",\"durability\":\"node\"}"));

        assertThat(CommandRun.of("like", "p1", "--user", "u1", "--url", us.url())
                        .out())
                .isEqualTo("p1 is now liked by u1: count unknown (us/us-1, on one disk)\n");
    }

    @Test
    void supersededTapIsReported() {
        us.respondOnceWith(
                Reply.json("{\"liked\":false,\"changed\":false,\"superseded\":true,\"count\":0,\"display\":\"0\","
                        + "\"durability\":\"node\","
                        + "\"approx\":false,\"version\":\"v\"}"));

        assertThat(CommandRun.of("like", "p1", "--user", "u1", "--url", us.url())
                        .out())
                .isEqualTo("a newer tap takes precedence, p1 is not liked by u1: 0 likes (us/us-1, on one disk)\n");
    }

    @Test
    void missingUserSendsNothing() {
        CommandRun run = CommandRun.of("like", "p1", "--url", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).isEqualTo("likewise: no user is specified: use --user or --token-file\n");
        assertThat(us.requests()).isEmpty();
    }

    @Test
    void invalidIdIsNotSent() {
        CommandRun run = CommandRun.of("like", "x".repeat(129), "--user", "u1", "--url", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).isEqualTo("likewise: post: 129 bytes of UTF-8 (expected: 1 to 128)\n");
        assertThat(us.requests()).isEmpty();
    }

    @Test
    void unreachableNodeIsNamed() throws IOException {
        String url = "http://127.0.0.1:" + FreePorts.next();

        CommandRun run = CommandRun.of("like", "p1", "--user", "u1", "--url", url);

        assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(run.out()).isEmpty();
        assertThat(run.err())
                .isEqualTo("likewise: could not reach " + url
                        + " (connection refused): check that a node is running there, or specify another with --url\n");
    }

    @Test
    void aTapWithoutAResponseMayHaveBeenApplied() {
        us.responding(request -> {
            throw new IllegalStateException("closes the connection");
        });

        assertThat(CommandRun.of("like", "p1", "--user", "u1", "--url", us.url())
                        .err())
                .contains("may have been applied");
        assertThat(CommandRun.of("count", "p1", "--url", us.url()).err())
                .contains("could not reach")
                .doesNotContain("applied");
    }

    @Test
    void aPasswordInAnAddressIsNotPrinted() {
        assertThat(CommandRun.of("like", "p1", "--user", "u1", "--url", "http://ann:s3cret@127.0.0.1:1")
                        .err())
                .contains("'http://***@127.0.0.1:1'");
    }

    @Test
    void startHintAppearsOnlyForTheDefaultAddress() throws IOException {
        URI url = URI.create("http://127.0.0.1:" + FreePorts.next());
        CommandRun several = CommandRun.with(
                Map.of("LIKEWISE_URL", url + ",127.0.0.1:" + FreePorts.next()), "like", "p1", "--user", "u1");

        assertThat(several.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(several.err()).doesNotContain("likewise dev").contains("), could not reach http://");
        try (NodeClient assumed = new Connector("--url", true, Trust.DEFAULT, Waits.TIMEOUT, call -> {})
                .node(url.toString())
                .build()) {
            assertThatThrownBy(assumed::ping)
                    .hasMessage("could not reach " + url
                            + " (connection refused): start a node with 'likewise dev', or specify another with --url");
        }
    }

    @Test
    void rejectionNamesTheReasonAndTheRemedy() {
        us.respondOnceWith(new Reply(
                403,
                "application/problem+json",
                "{\"type\":\"/problems/insufficient-scope\",\"detail\":\"lacks the scope likes:write\"}",
                Map.of()));

        CommandRun run = CommandRun.of("like", "p1", "--user", "u1", "--url", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.REJECTED);
        assertThat(run.err())
                .isEqualTo(
                        "likewise: " + us.url() + " does not allow this (403: lacks the scope likes:write): use a token"
                                + " with the required scope\n");
    }

    @Test
    void clearTextOfSomeOtherPortIsShown() {
        us.respondOnceWith(new Reply(400, "text/plain", "This is the gossip port of a node.\n\u001B[2J", Map.of()));

        CommandRun run = CommandRun.of("count", "p1", "--url", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.REJECTED);
        assertThat(run.err())
                .isEqualTo(
                        "likewise: " + us.url() + " rejected (400: This is the gossip port of a node): check that this"
                                + " is the right port\n");
    }

    @Test
    void missingFileIsNamedOnce(@TempDir Path directory) {
        Path file = directory.resolve("token");

        assertThat(CommandRun.of("like", "p1", "--token-file", file.toString()).err())
                .isEqualTo("likewise: --token-file: cannot read " + file + " (no such file): check its name\n");
    }

    @Test
    void controlCharactersInAResponseDoNotReachTheTerminal() {
        us.respondOnceWith(Reply.problem(400, "\u001B[2Jgone"));

        assertThat(CommandRun.of("like", "p1", "--user", "u1", "--url", us.url())
                        .err())
                .doesNotContain("\u001B");
    }

    @Test
    void strictUnlikeOfWhatIsNotLikedIsRejected() {
        us.respondOnceWith(Reply.problem(409, "u1 does not like p1"));

        CommandRun run = CommandRun.of("unlike", "p1", "--user", "u1", "--strict", "--url", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.REJECTED);
        assertThat(us.onlyRequest().header("Prefer")).isEqualTo("handling=strict");
    }

    @Test
    void failsOverFromAnUnreachableNode() throws IOException {
        CommandRun run = CommandRun.of(
                "like", "p1", "--user", "u1", "--url", "http://127.0.0.1:" + FreePorts.next(), "--url", eu.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).isEqualTo("p1 is now liked by u1: 1 like (eu/eu-1, on one disk)\n");
    }

    @Test
    void failsOverFromAnOverloadedNode() {
        us.responding(request -> request.method().equals("POST") ? Reply.problem(503, "full") : null);
        eu.responding(request -> request.path().equals("/v1/ping") ? Reply.problem(503, "far away") : null);

        CommandRun run = CommandRun.of("like", "p1", "--user", "u1", "--url", us.url(), "--url", eu.url());

        assertThat(run.out()).isEqualTo("p1 is now liked by u1: 1 like (eu/eu-1, on one disk)\n");
    }

    @Test
    void permanentRejectionDoesNotFailOver() {
        us.responding(request -> request.method().equals("POST") ? Reply.problem(400, "bad") : null);
        eu.responding(request -> Reply.problem(400, "bad"));

        assertThat(CommandRun.of("like", "p1", "--user", "u1", "--url", us.url(), "--url", eu.url())
                        .exitCode())
                .isEqualTo(ExitCode.REJECTED);
        assertThat(eu.requests()).isEmpty();
    }

    @Test
    void aUserThatNoHeaderCanCarryGoesIntoTheQuery() {
        CommandRun.of("like", "p 1,é", "--user", "ü 1", "--url", us.url());

        assertThat(us.onlyRequest().path()).isEqualTo("/v1/posts/p%201%2C%C3%A9/likes");
        assertThat(us.onlyRequest().query()).isEqualTo("user=%C3%BC%201");
        assertThat(us.likes().isLiked("ü 1", "p 1,é")).isTrue();

        // A node treats a question mark as a character that the client could not send.
        CommandRun.of("like", "p", "--user", "u?", "--url", us.url());
        assertThat(us.requests().get(1).query()).isEqualTo("user=u%3F");
    }

    @Test
    void theAddressComesFromTheEnvironmentUnlessGiven() {
        CommandRun run = CommandRun.with(Map.of("LIKEWISE_URL", us.url()), "like", "p1", "--user", "u1");

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(us.requests()).hasSize(1);
    }

    @Test
    void aTokenComesFromAFileOrTheEnvironment(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "aaa.bbb.ccc\n");
        us.responding(request -> Reply.problem(401, "expired"));

        CommandRun.of("like", "p1", "--token-file", file.toString(), "--url", us.url());
        CommandRun.with(Map.of("LIKEWISE_TOKEN", "ddd.eee.fff"), "like", "p1", "--url", us.url());
        CommandRun.with(Map.of("LIKEWISE_TOKEN", file.toString()), "like", "p1", "--url", us.url());

        assertThat(us.requests())
                .extracting(request -> request.header("Authorization"))
                .containsExactly("Bearer aaa.bbb.ccc", "Bearer ddd.eee.fff", "Bearer aaa.bbb.ccc");
    }

    @Test
    void malformedAddressIsRejected() {
        CommandRun run = CommandRun.of("like", "p1", "--user", "u1", "--url", "ftp://x");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err())
                .isEqualTo("likewise: --url: 'ftp://x' (expected: http://HOST:PORT or https://HOST:PORT)\n");
    }

    @Test
    void otherHttpServerIsNotMistakenForANode() {
        us.respondOnceWith(new Reply(200, "text/html", "<html>", Map.of()));

        CommandRun run = CommandRun.of("like", "p1", "--user", "u1", "--url", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(run.err()).contains("does not respond like a Likewise node").contains("check --url");
    }

    @Test
    void verboseShowsEachCallOnStandardError() {
        CommandRun run = CommandRun.of("like", "p1", "--user", "u1", "--url", us.url(), "-v", "--json");

        assertThat(run.err()).isEqualTo("POST /v1/posts/p1/likes at " + us.url() + ": 201\n");
        assertThat(run.json().flag("liked")).isTrue();
    }
}
