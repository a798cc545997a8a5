package dev.likewise.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.FakeNode;
import dev.likewise.cli.FakeNode.Reply;
import dev.likewise.cli.shell.ExitCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AuditCommandTest {
    private static final String OWN = finding("own_entry", ",\"replica\":\"us/us-1/a\"", 3, 5, false, "audit again");
    private static final String COUNT = finding("count", "", 3, 5, false, "caused by this node's counter entry");

    private final FakeNode us = new FakeNode("us");
    private final FakeNode eu = new FakeNode("eu");

    @AfterEach
    void stop() {
        us.close();
        eu.close();
    }

    private static String finding(
            String kind, String more, long expected, long found, boolean repaired, String detail) {
        return "{\"kind\":\"" + kind + "\",\"shard\":2,\"post\":\"p1\"" + more + ",\"expected\":" + expected
                + ",\"found\":" + found + ",\"repaired\":" + repaired + ",\"detail\":\"" + detail
                + "\",\"vector\":{}}";
    }

    private static String audit(String state, long repaired, String drift, String inFlight) {
        long findings = drift.isEmpty() ? 0 : drift.split("\\},\\{").length;
        long flying = inFlight.isEmpty() ? 0 : 1;
        return "{\"id\":\"k3-1\",\"state\":\"" + state + "\",\"detail\":\"" + (state.equals("failed") ? "no disk" : "")
                + "\",\"background\":false,\"accept_loss\":false,\"posts\":[],\"started_at\":\"2026-01-31T09:30:00.000Z\",\"finished_at\":null,"
                + "\"progress\":{\"phase\":\"registers\",\"shards_done\":1,\"shards\":4,\"rows\":1234},"
                + "\"totals\":{\"drift_posts\":" + Math.min(findings, 1) + ",\"drift\":" + findings + ",\"repaired\":"
                + repaired + ",\"in_flight\":" + flying + ",\"element_rows\":0,\"kinds\":{}},"
                + "\"shards\":[{\"shard\":0,\"vector\":{},\"subjects\":1,\"registers\":7}],\"drift\":[" + drift
                + "],\"in_flight\":[" + inFlight + "]}";
    }

    /** Reports a running audit for this many polls, and then the given result. */
    private static void respond(FakeNode node, int looks, String result) {
        AtomicInteger seen = new AtomicInteger();
        node.responding(request -> request.method().equals("POST")
                ? new Reply(
                        202,
                        "application/json",
                        audit("running", 0, "", ""),
                        Map.of("Location", "/v1/admin/audits/k3-1"))
                : Reply.json(seen.incrementAndGet() < looks ? audit("running", 0, "", "") : result));
    }

    @Test
    void pollsUntilACleanAuditEnds() {
        respond(us, 5, audit("done", 0, "", ""));
        CommandRun run = CommandRun.of("cluster", "audit", "--admin", us.url());

        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).isEqualTo("us/us-1 is clean: 7 registers in 1 shard\n");
        assertThat(run.err()).isEmpty();
        assertThat(us.requests()).hasSize(6);
        assertThat(us.requests().get(0).path()).isEqualTo("/v1/admin/audit");
        assertThat(us.requests().get(0).body()).isEqualTo("{\"accept_loss\":false}");
        assertThat(us.requests().get(0).header("Content-type")).isEqualTo("application/json");
        assertThat(us.requests().get(5).path()).isEqualTo("/v1/admin/audits/k3-1");
    }

    @Test
    void driftIsShownWithTheReasonItWasNotRepaired() {
        respond(us, 1, audit("done", 0, OWN + "," + COUNT, ""));
        CommandRun run = CommandRun.of("cluster", "audit", "--admin", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(run.lines())
                .containsExactly(
                        "POST  CHECK                       EXPECTED  FOUND  REPAIRED",
                        "p1    counter entry of us/us-1/a         3      5  no",
                        "p1    count                              3      5  no",
                        "  own counter entry: audit again",
                        "  count: caused by this node's counter entry",
                        "us/us-1 has drift: 2 findings in 1 post, none repaired (7 registers in 1 shard)");
    }

    @Test
    void repairedDriftStillExitsWithStatusOne() {
        respond(
                us,
                1,
                audit(
                        "done",
                        2,
                        finding("element_row_missing", ",\"user\":\"u1\"", 1, 0, true, "") + ","
                                + finding("element_row_stray", ",\"user\":\"u2\"", 0, 1, true, ""),
                        ""));
        us.respondOnceWith(Reply.json(StatusCommandTest.status()));
        CommandRun run = CommandRun.of("cluster", "audit", "p1", "p2", "p1", "--accept-loss", "--admin", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(us.requests().get(1).body())
                .contains("\"posts\":[\"p1\",\"p2\"]")
                .contains("\"accept_loss\":true");
        assertThat(run.lines())
                .containsExactly(
                        "POST  CHECK                          EXPECTED  FOUND  REPAIRED",
                        "p1    missing from the list of u1           1      0  yes",
                        "p1    stale entry in the list of u2         0      1  yes",
                        "us/us-1 has drift: 2 findings in 1 post, all repaired (7 registers in 1 shard)");
    }

    @Test
    void inFlightDifferencesAreNotDrift() {
        respond(us, 1, audit("done", 0, "", finding("count", "", 3, 4, false, "not decidable yet")));
        CommandRun run = CommandRun.of("cluster", "audit", "--admin", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.lines())
                .containsExactly(
                        "POST  CHECK  EXPECTED  FOUND  REPAIRED",
                        "p1    count         3      4  in flight",
                        "  count: not decidable yet",
                        "us/us-1 is clean: 7 registers in 1 shard, 1 in flight");
    }

    @Test
    void severalNodesAreAuditedAtOnceAndOneWithDriftDecides() {
        respond(us, 3, audit("done", 0, "", ""));
        respond(eu, 1, audit("done", 0, COUNT, ""));
        CommandRun run = CommandRun.of("cluster", "audit", "--admin", us.url(), "--admin", eu.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(run.lines())
                .containsExactly(
                        "NODE     POST  CHECK  EXPECTED  FOUND  REPAIRED",
                        "eu/eu-1  p1    count         3      5  no",
                        "  count: caused by this node's counter entry",
                        "us/us-1 is clean: 7 registers in 1 shard",
                        "eu/eu-1 has drift: 1 finding in 1 post, none repaired (7 registers in 1 shard)");
        assertThat(eu.requests()).hasSize(2);
    }

    @Test
    void jsonHasEachNodesReportAndName() {
        respond(us, 1, audit("done", 0, OWN, ""));
        CommandRun run = CommandRun.of("cluster", "audit", "--json", "--admin", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(run.json().flag("clean")).isFalse();
        assertThat(run.json().list("audits")).singleElement().satisfies(one -> {
            assertThat(one.text("region")).isEqualTo("us");
            assertThat(one.text("node")).isEqualTo("us-1");
            assertThat(one.text("state")).isEqualTo("done");
            assertThat(one.list("drift").get(0).text("kind")).isEqualTo("own_entry");
        });
    }

    @Test
    void progressIsShownOnATerminal() {
        respond(us, 2, audit("done", 0, "", ""));
        CommandRun run = CommandRun.onTerminal(Map.of(), "cluster", "audit", "--admin", us.url());

        assertThat(run.err()).contains("us/us-1: registers, 1 of 4 shards, 1,234 rows");
        assertThat(CommandRun.onTerminal(Map.of(), "cluster", "audit", "-q", "--admin", us.url())
                        .err())
                .isEmpty();
    }

    @Test
    void auditContinuesAfterTheCommandTimesOut() {
        respond(us, Integer.MAX_VALUE, "");
        CommandRun run = CommandRun.of("cluster", "audit", "--timeout", "30s", "--admin", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.REJECTED);
        assertThat(run.err())
                .isEqualTo("likewise: the audit is still running: see " + us.url()
                        + "/v1/admin/audits/k3-1, or specify a longer --timeout\n");
        assertThat(us.requests()).hasSizeBetween(20, 60);
    }

    @Test
    void nodeThatStopsRespondingEndsTheWait() {
        AtomicInteger seen = new AtomicInteger();
        us.responding(request -> seen.incrementAndGet() <= 2
                ? Reply.json(audit("running", 0, "", ""))
                : Reply.problem(503, "the node is shutting down"));
        CommandRun run = CommandRun.of("cluster", "audit", "--timeout", "10m", "--admin", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.REJECTED);
        assertThat(run.err()).contains("the node is shutting down");
        assertThat(us.requests()).hasSizeBetween(50, 80);
    }

    @Test
    void auditThatFailedIsNeitherCleanNorDrift() {
        respond(us, 1, audit("failed", 0, "", ""));
        CommandRun run = CommandRun.of("cluster", "audit", "--admin", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.REJECTED);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).contains("the audit at us/us-1 failed (no disk)");
    }

    @Test
    void anotherAuditUnderWayIsNamed() {
        us.responding(request -> Reply.problem(409, "another audit is running: see /v1/admin/audits/k3-7"));
        CommandRun run = CommandRun.of("cluster", "audit", "--admin", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.REJECTED);
        assertThat(run.err()).contains("another audit is running: see /v1/admin/audits/k3-7");
    }

    @Test
    void unreachableNodeIsReported() {
        us.close();
        CommandRun run = CommandRun.of("cluster", "audit", "--admin", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(run.err()).contains("could not reach").contains("--admin");
    }

    @Test
    void invalidOrTooManyPostsAreUsageErrors() {
        assertThat(CommandRun.of("cluster", "audit", "", "--admin", us.url()).exitCode())
                .isEqualTo(ExitCode.USAGE);
        String[] many = new String[1_005];
        List.of("cluster", "audit", "--admin", us.url()).toArray(many);
        for (int i = 4; i < many.length; i++) {
            many[i] = "p" + i;
        }
        CommandRun run = CommandRun.of(many);
        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("1001 posts (expected: at most 1000)");
        assertThat(us.requests()).isEmpty();
    }
}
