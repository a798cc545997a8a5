package dev.likewise.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.FakeNode;
import dev.likewise.cli.FakeNode.Reply;
import dev.likewise.cli.FakeNode.Request;
import dev.likewise.cli.shell.ExitCode;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FaultCommandTest {
    private final FakeNode us = new FakeNode("us");

    @BeforeEach
    void acceptFaults() {
        respondWith(new Reply(204, "application/json", "", Map.of()));
    }

    private void respondWith(Reply reply) {
        us.responding(request -> request.method().equals("GET") ? Reply.json(StatusCommandTest.status()) : reply);
    }

    /** The request after the one that identifies the node. */
    private Request change() {
        assertThat(us.requests()).hasSize(2);
        return us.requests().get(1);
    }

    @AfterEach
    void stop() {
        us.close();
    }

    @Test
    void partitionAffectsBothDirections() {
        CommandRun run = CommandRun.of("fault", "eu", "--partition", "--admin", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).isEqualTo("the link to eu is partitioned\n");
        assertThat(change().method()).isEqualTo("PUT");
        assertThat(change().path()).isEqualTo("/v1/admin/links/eu");
        assertThat(change().header("Content-type")).isEqualTo("application/json");
        assertThat(change().body()).isEqualTo("{\"direction\":\"both\",\"state\":\"partitioned\"}");
    }

    @Test
    void faultsCanBeOneWayAndForAWhile() {
        CommandRun.of(
                "fault",
                "eu/eu-1",
                "--delay",
                "80ms",
                "--loss",
                "0.05",
                "--one-way",
                "out",
                "--for",
                "10s",
                "--admin",
                us.url());

        assertThat(change().path()).isEqualTo("/v1/admin/links/eu%2Feu-1");
        assertThat(change().body())
                .isEqualTo("{\"direction\":\"out\",\"state\":\"open\",\"delay_ms\":80,\"loss\":0.05,\"for_ms\":10000}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--partition --one-way out --for 10s | drops all outgoing frames; it heals in 10 s",
                "--delay 80ms --loss 0.07 | delays frames by 80 ms and drops 7% of frames",
                "--loss 1 --one-way in | drops 100% of incoming frames",
                "--heal | is healed"
            })
    void faultIsDescribedInASentence(String options, String sentence) {
        CommandRun run = CommandRun.of(("fault eu " + options + " --admin " + us.url()).split(" "));

        assertThat(run.lines()).containsExactly("the link to eu " + sentence);
    }

    @ParameterizedTest
    @CsvSource({"80ms, 80", "2s, 2000", "2m, 120000", "2min, 120000"})
    void aDelayHasTheSyntaxOfAllDurations(String delay, long millis) {
        CommandRun.of("fault", "eu", "--delay", delay, "--admin", us.url());

        assertThat(change().body())
                .isEqualTo("{\"direction\":\"both\",\"state\":\"open\",\"delay_ms\":" + millis + "}");
    }

    @Test
    void unknownLinkErrorIsPassedOn() {
        respondWith(Reply.problem(404, "this node runs without chaos: start it with --chaos true"));

        CommandRun run = CommandRun.of("fault", "eu", "--partition", "--admin", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.REJECTED);
        assertThat(run.err())
                .endsWith("likewise: " + us.url() + ": this node runs without chaos: start it with --chaos true\n");
    }

    @Test
    void aPortWithoutSuchAPathMayBeTheWrongOne() {
        respondWith(Reply.problem(404, "no such path"));

        assertThat(CommandRun.of("fault", "eu", "--partition", "--admin", us.url())
                        .err())
                .contains("has no such resource (404: no such path)")
                .contains("right port: --admin takes a node's admin address");
    }

    @Test
    void healRemovesAllFaults() {
        CommandRun run = CommandRun.of("fault", "eu", "--heal", "--json", "--admin", us.url());

        assertThat(change().method()).isEqualTo("DELETE");
        assertThat(run.out()).isEqualTo("{\"peer\":\"eu\",\"link\":null}\n");
    }

    @Test
    void invalidOptionsSendNothing() {
        assertThat(CommandRun.of("fault", "eu", "--admin", us.url()).exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(CommandRun.of("fault", "eu", "--partition", "--heal", "--admin", us.url())
                        .exitCode())
                .isEqualTo(ExitCode.USAGE);
        assertThat(CommandRun.of("fault", "eu", "--loss", "2", "--admin", us.url())
                        .err())
                .isEqualTo("likewise: --loss: 2.0 (expected: 0 to 1)\n");
        assertThat(CommandRun.of("fault", "eu", "--partition", "--one-way", "up", "--admin", us.url())
                        .err())
                .isEqualTo("likewise: --one-way: 'up' (expected: in or out)\n");
        assertThat(us.requests()).isEmpty();
    }
}
