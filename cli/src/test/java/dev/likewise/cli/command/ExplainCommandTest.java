package dev.likewise.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.FakeNode;
import dev.likewise.cli.FakeNode.Reply;
import dev.likewise.cli.JsonObject;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.crdt.HybridTimestamp;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ExplainCommandTest {
    /** 2026-11-30T20:00:00.000123Z. */
    private static final long MICROS = 1_796_068_800_000_123L;

    private static final String US = "us/us-1/0a";
    private static final String EU = "eu/eu-1/0b";

    private final FakeNode us = new FakeNode("us");
    private final FakeNode eu = new FakeNode("eu");

    @AfterEach
    void stop() {
        us.close();
        eu.close();
    }

    private static Reply register(boolean present, long micros, int counter, String replica, String credits) {
        String version = HybridTimestamp.of(micros, counter) + "@" + replica;
        return Reply.json("{\"post\":\"p1\",\"user\":\"u1\",\"present\":" + present + ",\"version\":\"" + version
                + "\",\"at\":\"2026-11-30T20:00:00.000Z\",\"counter\":" + counter + ",\"region\":\"x\",\"replica\":\""
                + replica + "\",\"credits\":{" + credits + "}}");
    }

    private static Reply never() {
        return Reply.json("{\"post\":\"p1\",\"user\":\"u1\",\"present\":false,\"version\":null,\"credits\":{}}");
    }

    private CommandRun run(Reply usSays, Reply euSays, String... more) {
        us.responding(request -> request.path().equals("/v1/posts/p1/likers/u1") ? usSays : null);
        eu.responding(request -> request.path().equals("/v1/posts/p1/likers/u1") ? euSays : null);
        String[] arguments = new String[more.length + 7];
        String[] fixed = {"explain", "p1", "u1", "--url", us.url(), "--url", eu.url()};
        System.arraycopy(fixed, 0, arguments, 0, fixed.length);
        System.arraycopy(more, 0, arguments, fixed.length, more.length);
        return CommandRun.of(arguments);
    }

    @Test
    void agreementExitsWithStatusZero() {
        Reply same = register(true, MICROS, 0, US, "\"" + US + "\":1");

        CommandRun run = run(same, same);

        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.OK);
        assertThat(run.lines())
                .containsExactly(
                        "NODE  STATE  TAPPED                                BY          COUNTED BY",
                        "us    liked  2026-11-30T20:00:00.000Z  +123 µs #0  us/us-1/0a  us/us-1/0a +1",
                        "eu    liked  2026-11-30T20:00:00.000Z  +123 µs #0  us/us-1/0a  us/us-1/0a +1",
                        "u1 likes p1: the like at us/us-1 of 2026-11-30T20:00:00.000Z is the last tap",
                        "all 2 nodes agree");
    }

    @Test
    void explainsWhyTheLaterTapWins() {
        CommandRun run = run(
                register(true, MICROS, 0, US, "\"" + US + "\":1"),
                register(false, MICROS + 2500, 0, EU, "\"" + US + "\":1,\"" + EU + "\":-1"));

        assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(run.lines().get(1)).endsWith(" us/us-1/0a +1                 loses");
        assertThat(run.lines().get(2)).endsWith(" eu/eu-1/0b −1, us/us-1/0a +1  wins");
        assertThat(run.lines())
                .contains(
                        "u1 does not like p1: the unlike at eu/eu-1 of 2026-11-30T20:00:00.000Z wins, because it is 2 ms"
                                + " later than the like at us/us-1; us adopts it once it is replicated")
                .endsWith("the nodes differ");
    }

    @Test
    void withinAMicrosecondTheCounterDecidesAndThenTheReplica() {
        Reply first = register(true, MICROS, 0, US, "\"" + US + "\":1");

        assertThat(run(first, register(true, MICROS, 1, EU, "\"" + EU + "\":1")).out())
                .contains(
                        "the like at eu/eu-1 of 2026-11-30T20:00:00.000Z wins, because it has the higher logical counter, 1, within the"
                                + " same microsecond than the like at us/us-1; us adopts it");
        assertThat(run(first, register(true, MICROS, 0, EU, "\"" + EU + "\":1")).out())
                .contains("the like at us/us-1 of 2026-11-30T20:00:00.000Z wins, because the timestamps are equal and"
                        + " us/us-1/0a sorts after eu/eu-1/0b; eu adopts it");
    }

    @Test
    void nodeWithoutTheRegisterLoses() {
        CommandRun run = run(never(), register(true, MICROS, 0, EU, "\"" + EU + "\":1"));

        assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(run.lines().get(1)).startsWith("us    never tapped ").endsWith(" nobody         loses");
        assertThat(run.out()).contains("wins, because no other tap is known; us adopts it once it is replicated");
    }

    @Test
    void nodesAgreeOnAnAbsentRegister() {
        CommandRun run = run(never(), never());

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.lines()).contains("no node has a tap by u1 on p1").endsWith("all 2 nodes agree");
    }

    @Test
    void equalStampsWithDifferentValuesDisagree() {
        CommandRun run = run(
                register(true, MICROS, 0, US, "\"" + US + "\":1"), register(true, MICROS, 0, US, "\"" + EU + "\":1"));

        assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(run.out())
                .contains("the nodes store different values for its timestamp")
                .contains("see likewise cluster audit");
    }

    @Test
    void jsonHasTheRegistersAsTheNodesGaveThem() {
        Reply late = register(false, MICROS + 1, 0, EU, "");

        JsonObject json = run(register(true, MICROS, 0, US, "\"" + US + "\":1"), late, "--json")
                .json();

        assertThat(json.members().keySet())
                .containsExactly("post", "user", "agree", "present", "version", "why", "nodes", "unreachable");
        assertThat(json.flag("agree")).isFalse();
        assertThat(json.flag("present")).isFalse();
        assertThat(json.text("version")).endsWith("@" + EU);
        assertThat(json.list("nodes")).extracting(node -> node.flag("wins")).containsExactly(false, true);
        assertThat(json.list("nodes")
                        .get(0)
                        .object("register")
                        .object("credits")
                        .number(US))
                .isEqualTo(1);
    }

    @Test
    void unreachableNodeIsReportedAndTheOthersAreShown() {
        String url = eu.url();
        eu.close();

        CommandRun run = run(register(true, MICROS, 0, US, "\"" + US + "\":1"), never());

        assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(run.lines()).contains(url + " unreachable (connection refused)");
        assertThat(run.out()).contains("u1 likes p1");
    }

    @Test
    void malformedVersionIsAProtocolError() {
        CommandRun run = run(Reply.json("{\"present\":true,\"version\":\"yesterday\",\"credits\":{}}"), never());

        assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(run.err()).contains("does not respond like a Likewise node");
    }
}
