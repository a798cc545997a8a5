package dev.likewise.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.FakeNode;
import dev.likewise.cli.FakeNode.Reply;
import dev.likewise.cli.FakeNode.Request;
import dev.likewise.cli.JsonObject;
import dev.likewise.cli.shell.ExitCode;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code status} and {@code peers}. */
public class StatusCommandTest {
    private static final String STATUS = """
            {"cluster":"c","region":"us","node":"us-1","replica":"us/us-1/0c","version":"0.1","started_at":"2026-11-30T20:00:00.000Z",
            "uptime_ms":192000,"ready":%s,"reasons":[%s],"shards":16,"spread":1,"as_of":"2026-11-30T20:03:11.000Z","behind":["ap"],
            "staleness_ms":{"ap":6000,"eu":40},"peers":{"up":1,"down":1,"rejected":0},"members":{"active":3,"retired":1},
            "acks":"region","durability":"node","siblings":[],
            "unsent_deltas":2,"pending_shards":0,"tombstones":{"live":12,"credited":3,"purged":1200},
            "audit":{"drift_posts":%d,"checked_at":"2026-11-30T20:01:00.000Z","running":false,"last":null}}
            """;
    private static final String PEERS = """
            {"peers":[
              {"replica":"eu/eu-1/0b","region":"eu","address":"h1:9080","state":"up","reason":"","dialed":true,"lag_deltas":0,
               "lag_seconds":0.0,"round_trip_us":812,"clock_offset_us":-1500,"bytes_in":2048,"bytes_out":512,
               "version":"1.1.0","protocol":2,"a_field_of_a_newer_version":{}},
              {"replica":"h3:9080","region":"","address":"h3:9080","state":"down","reason":"connection refused","dialed":true,
               "version":"","protocol":0,"lag_deltas":7,"lag_seconds":6.25,"round_trip_us":-1,"clock_offset_us":0,"bytes_in":0,"bytes_out":0}]}
            """;
    private static final String MEMBERS = """
            {"members":[
              {"replica":"ap/ap-1/0d","region":"ap","node":"ap-1","gossip":["h3:9080"],"http":[],"retired":false},
              {"replica":"eu/eu-1/0a","region":"eu","node":"eu-1","gossip":["h1:9080"],"http":[],"retired":true},
              {"replica":"eu/eu-1/0b","region":"eu","node":"eu-1","gossip":["h1:9080"],"http":[],"retired":false},
              {"replica":"us/us-1/0c","region":"us","node":"us-1","gossip":["h2:9080"],"http":[],"retired":false}]}
            """;
    private static final String HEALTH = """
            {"seen_by":"us/us-1","level":"critical","headline":"ap is gone","danger":"at_risk","data":"Data is at risk.",
             "issues":[{"alert":"LikewiseRegionDown","level":"critical","nodes":["ap/ap-1"],"summary":"what is \\u001b wrong",
               "detail":"","danger":"at_risk","data":"what it means","advice":"what to do","runbook":"likewiseregiondown",
               "steps":[{"what":"If it is lost:","command":"likewise cluster retire ap/ap-1/0d"}]}],
             "nodes":[{"node":"us/us-1","replica":"us/us-1/0c","level":"healthy","state":"","reporting":true,"admin":"http://h2:7080"}],
             "start":{"what":"","command":""}}
            """;
    private static final String HEALTHY = """
            {"seen_by":"us/us-1","level":"healthy","headline":"Healthy","danger":"safe","data":"Data is safe.","issues":[],
             "nodes":[{"node":"us/us-1","replica":"us/us-1/0c","level":"healthy","state":"","reporting":true,"admin":"http://h2:7080"}],
             "start":{"what":"","command":""}}
            """;
    private static final String METRICS = """
            {"commit_seconds":0.00025,"sync_seconds":0.0025,"log_bytes":2048,"disk_free_bytes":null,"live_sockets":3}
            """;

    private final FakeNode us = new FakeNode("us");
    private volatile Reply status = Reply.json(STATUS.formatted("true", "", 0));
    private volatile Reply health = Reply.json(HEALTHY);
    private volatile String members = MEMBERS;
    private volatile Reply metrics = Reply.problem(404, "no such path");

    @BeforeEach
    void respond() {
        us.responding(this::respond);
    }

    /** The status of a node that is ready and has these warnings. */
    public static String status(String... warnings) {
        return STATUS.formatted("true", "", 0)
                .replace("\"acks\":\"region\"", "\"acks\":\"node\"")
                .replace("\"shards\"", "\"warnings\":[\"" + String.join("\",\"", warnings) + "\"],\"shards\"");
    }

    private Reply respond(Request request) {
        return switch (request.path()) {
            case "/v1/admin/status" -> status;
            case "/v1/admin/health" -> health;
            case "/v1/admin/peers" -> Reply.json(PEERS);
            case "/v1/admin/members" -> Reply.json(members);
            case "/v1/admin/stats" -> metrics;
            default -> Reply.problem(404, "no such path");
        };
    }

    @AfterEach
    void stop() {
        us.close();
    }

    private CommandRun run(String... arguments) {
        return CommandRun.with(Map.of("LIKEWISE_ADMIN", us.url()), arguments);
    }

    @Test
    void statusIsOneScreen() {
        CommandRun run = run("status");

        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.OK);
        assertThat(run.lines())
                .containsExactly(
                        "Healthy",
                        "Data is safe. (1 node, seen from us/us-1)",
                        "",
                        "us/us-1/0c of cluster c, 0.1",
                        "ready",
                        "up          3 min 12 s, since 2026-11-30T20:00:00.000Z",
                        "region      us: 1 of 1 node serving; taps are on one disk",
                        "counts      as of 2026-11-30T20:03:11.000Z (staleness: ap 6,000 ms, eu 40 ms); nothing"
                                + " received from ap; 1 peer never"
                                + " contacted, whose likes are not included",
                        "members     2 active, 1 unreachable, 1 retired",
                        "link        eu/eu-1/0b up, caught up",
                        "link        h3:9080 down: connection refused, never contacted",
                        "deltas      2 unsent",
                        "tombstones  12 live, 3 of them credited, 1,200 purged",
                        "audit       no drift, checked 2026-11-30T20:01:00.000Z");
    }

    /** The status of us-1, which has a link to us-2. */
    private static Reply withSibling(String acks, String durability, boolean serving, boolean inSync) {
        String region = """
                "acks":"%s","durability":"%s","siblings":[{"replica":"us/us-2/0e","serving":%b,"in_sync":%b}],
                """.formatted(acks, durability, serving, inSync);
        return Reply.json(STATUS.formatted("true", "", 0).replaceFirst("\"acks\".*\n", region));
    }

    @Test
    void aLinkThatIsDownIsNeverCaughtUp() {
        us.responding(request -> request.path().equals("/v1/admin/peers")
                ? Reply.json(PEERS.replace("\"up\"", "\"down\""))
                : respond(request));

        assertThat(run("status").lines()).contains("link        eu/eu-1/0b down, nothing to send");
    }

    @Test
    void oneNodeShowsItsWholeRegion() {
        members = MEMBERS.replace("ap-1", "us-3").replace("\"ap", "\"us");
        status = withSibling("region", "region", true, true);
        assertThat(run("status").lines())
                .containsSequence(
                        "region      us: 2 of 3 nodes serving, 1 sibling in sync; taps are on two disks",
                        "sibling     us/us-2/0e serving, in sync",
                        "sibling     us/us-3/0d unreachable");

        status = withSibling("region", "node", false, false);
        assertThat(run("status").lines())
                .containsSequence(
                        "region      us: 1 of 3 nodes serving, 0 siblings in sync; taps are on one disk",
                        "sibling     us/us-2/0e not serving, not in sync");
    }

    @Test
    void leastDurableNodeRepresentsItsRegion() {
        us.respondOnceWith(withSibling("region", "region", true, true));
        status = withSibling("node", "node", true, true);

        assertThat(run("status", "--admin", us.url(), "--admin", us.url()).lines())
                .hasSize(7)
                .endsWith("region us: 2 of 2 nodes serving, 1 sibling in sync; taps are on one disk, because acks is"
                        + " set to node (reported by us-1)");
    }

    @Test
    void linkedRegionIsNotReportedAsSilent() {
        status = Reply.json(STATUS.formatted("true", "", 0).replace("[\"ap\"]", "[\"ap\",\"eu\"]"));

        assertThat(run("status").out()).contains("nothing received from ap, a node of eu;");
    }

    @Test
    void runbookLinkIgnoresAPreviousIncarnationOfTheNode() {
        String previous = """
                [{"node":"us/us-1","replica":"us/us-1/0b","level":"critical","state":"","reporting":false,"admin":""},
                 {"node":""";
        health = Reply.json(HEALTH.replace("[{\"node\":", previous));

        assertThat(run("status").lines()).contains("  Runbook: http://h2:7080/console/runbooks#likewiseregiondown");
    }

    @Test
    void healthReportComesFirstAndEachCommandHasItsOwnLine() {
        health = Reply.json(HEALTH);

        assertThat(run("status").lines())
                .startsWith(
                        "ap is gone",
                        "Data is at risk. (1 node, seen from us/us-1)",
                        "",
                        "CRITICAL  what is \uFFFD wrong",
                        "  what it means",
                        "  what to do",
                        "  If it is lost:",
                        "      likewise cluster retire ap/ap-1/0d",
                        "  Runbook: http://h2:7080/console/runbooks#likewiseregiondown",
                        "",
                        "us/us-1/0c of cluster c, 0.1");
        assertThat(run("status", "--json").json().object("health").text("level"))
                .isEqualTo("critical");
    }

    @Test
    void eachSideOfAPartitionIsReportedOnceAndReachableNodesAreNotRetired() {
        health = Reply.json(HEALTH);
        try (FakeNode ap = new FakeNode("ap")) {
            ap.responding(request -> switch (request.path()) {
                case "/v1/admin/status" ->
                    Reply.json(STATUS.formatted("true", "", 0).replace("us/us-1/0c", "ap/ap-1/0d"));
                case "/v1/admin/health" ->
                    Reply.json(HEALTH.replace("us/us-1", "ap/ap-1").replace("ap is", "us is"));
                default -> respond(request);
            });

            assertThat(CommandRun.of("status", "--admin", us.url(), "--admin", us.url(), "--admin", ap.url())
                            .out())
                    .containsOnlyOnce("ap is gone")
                    .containsOnlyOnce("us is gone")
                    .doesNotContain("retire");
        }
    }

    @Test
    void nodeThatRespondsOnlyToTheCommandIsReportedAsRunning() {
        health = Reply.json(HEALTH.replace("[{\"node\":", """
                [{"node":"ap/ap-1","replica":"ap/ap-1/0d","level":"critical","state":"","reporting":false,"admin":""},
                 {"node":"""));
        try (FakeNode ap = new FakeNode("ap")) {
            ap.responding(request -> request.path().equals("/v1/admin/status")
                    ? Reply.json(STATUS.formatted("true", "", 0).replace("us/us-1/0c", "ap/ap-1/0d"))
                    : respond(request));

            assertThat(CommandRun.of("status", "--admin", us.url(), "--admin", ap.url())
                            .out())
                    .containsOnlyOnce("Running, but without contact to us/us-1: ap/ap-1.")
                    .contains("network partition");
        }
        assertThat(CommandRun.of("status", "--admin", us.url(), "--admin", us.url())
                        .out())
                .doesNotContain("Running");
    }

    @Test
    void metricsAreShown() {
        metrics = Reply.json(METRICS.replace("null", "4096"));

        assertThat(run("status").lines())
                .contains("writes      commit 0.3 ms, sync 2.5 ms on average")
                .contains("live        3 sockets")
                .anySatisfy(line -> assertThat(line).startsWith("disk        log 2.0 KiB, "));
    }

    @Test
    void malformedMetricsAreAProtocolError() {
        metrics = new Reply(200, "text/plain", "<html>\n", Map.of());

        CommandRun run = run("status");

        assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(run.err()).contains("does not respond like a Likewise node");
    }

    @Test
    void unreadyNodeShowsItsReasonsAndExitsWithStatusOne() {
        status = Reply.json(STATUS.formatted("false", "\"joining\",\"the disk is full\"", 2));

        CommandRun run = run("status");

        assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(run.lines())
                .contains("not ready: joining; the disk is full")
                .contains("audit       drift in 2 posts: see likewise cluster audit, checked 2026-11-30T20:01:00.000Z");
    }

    @Test
    void criticalIssueExitsWithStatusOneButAWarningDoesNot() {
        String several = "status --admin " + us.url() + " --admin " + us.url();
        for (String command : new String[] {"status", "status --json", several, several + " --json"}) {
            health = Reply.json(HEALTH);
            assertThat(run(command.split(" ")).exitCode()).as(command).isEqualTo(ExitCode.NO);

            health = Reply.json(HEALTH.replace("critical", "warning"));
            assertThat(run(command.split(" ")).exitCode()).as(command).isEqualTo(ExitCode.OK);
        }
    }

    @Test
    void statusAsJsonIsTheNodesResponseWithItsLinks() {
        metrics = Reply.json(METRICS);

        JsonObject json = run("status", "--json").json();

        assertThat(json.members().keySet()).containsExactly("url", "status", "health", "peers", "metrics");
        assertThat(json.object("status").text("replica")).isEqualTo("us/us-1/0c");
        assertThat(json.list("peers")).hasSize(2);
        assertThat(json.object("metrics").decimal("sync_seconds")).isEqualTo(0.0025);
        assertThat(json.object("metrics").number("log_bytes")).isEqualTo(2048);
        assertThat(json.object("metrics").has("disk_free_bytes")).isFalse();
    }

    @Test
    void unreachableNodeExitsWithStatusThree() {
        us.close();

        for (String command : new String[] {"status", "cluster peers", "cluster members"}) {
            CommandRun run = run(command.split(" "));
            assertThat(run.exitCode()).as(command).isEqualTo(ExitCode.UNREACHABLE);
            assertThat(run.out()).as(command).isEmpty();
            assertThat(run.err()).as(command).startsWith("likewise: could not reach " + us.url());
        }
    }

    @Test
    void severalNodesHaveALineEach() {
        String gone = "http://127.0.0.1:1";

        CommandRun run = CommandRun.of("status", "--admin", us.url(), "--admin", gone);

        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.NO);
        assertThat(run.lines()).hasSize(7).startsWith("Healthy");
        assertThat(run.lines().get(4))
                .containsPattern("^us/us-1/0c +ready +2026-11-30T20:03:11.000Z +1 of 2 up +none$");
        assertThat(run.lines().get(5)).containsPattern("^" + gone + " +unreachable: .*refused");
        JsonObject json = CommandRun.of("status", "--json", "--admin", us.url(), "--admin", gone)
                .json();
        assertThat(json.list("nodes").get(0).object("status").text("replica")).isEqualTo("us/us-1/0c");
        assertThat(json.list("nodes").get(1).text("url")).isEqualTo(gone);
        assertThat(CommandRun.of("status", "--admin", us.url(), "--admin", us.url())
                        .exitCode())
                .isEqualTo(ExitCode.OK);
        assertThat(CommandRun.of("status", "--admin", gone, "--admin", gone).exitCode())
                .isEqualTo(ExitCode.UNREACHABLE);
    }

    @Test
    void addressThatRespondsWithAnErrorDoesNotHideTheOtherNodes() {
        try (FakeNode proxy = new FakeNode("eu").responding(request -> Reply.problem(502, "no backend"))) {
            CommandRun run = CommandRun.of("status", "--admin", proxy.url(), "--admin", us.url());

            assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.NO);
            assertThat(run.out())
                    .containsPattern(proxy.url() + " +error: status 502")
                    .containsPattern("us/us-1/0c +ready");
            assertThat(run.err()).contains("502: no backend", "check its backends");
            assertThat(CommandRun.of("status", "--admin", proxy.url(), "--admin", proxy.url())
                            .exitCode())
                    .isEqualTo(ExitCode.REJECTED);
        }
    }

    @Test
    void singleNodeCommandsRejectSeveralAddresses() {
        for (String command : new String[] {"cluster peers", "cluster members"}) {
            CommandRun run = CommandRun.of((command + " --admin http://a:1 --admin http://b:1").split(" "));
            assertThat(run.exitCode()).as(command).isEqualTo(ExitCode.USAGE);
            assertThat(run.err()).isEqualTo("likewise: " + command + " queries one node: specify --admin once\n");
        }
    }

    @Test
    void peersHaveTheirLagInDeltasAndSeconds() {
        CommandRun run = run("cluster", "peers");

        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.OK);
        assertThat(run.lines())
                .containsExactly(
                        "PEER        STATE                          DELTAS BEHIND  SECONDS  ROUND TRIP  CLOCK    IN       OUT",
                        "eu/eu-1/0b  up, version 1.1.0, protocol 2  0              0.0      0.8 ms      -1.5 ms  2.0 KiB  512 bytes",
                        "h3:9080     down: connection refused       ?              ?        ?           ?        0 bytes  0 bytes");
    }

    @Test
    void peersAsJsonAreTheNodesResponse() {
        JsonObject json = run("cluster", "peers", "--json").json();

        assertThat(json.list("peers").get(1).decimal("lag_seconds")).isEqualTo(6.25);
        assertThat(json.list("peers").get(0).members().keySet()).contains("clock_offset_us", "bytes_in", "address");
    }

    @Test
    void tablesFitTheTerminalAndAreWholeElsewhere() {
        Map<String, String> narrow = Map.of("LIKEWISE_ADMIN", us.url(), "COLUMNS", "90", "NO_COLOR", "1");

        assertThat(CommandRun.onTerminal(narrow, "cluster", "peers").lines())
                .allSatisfy(line -> assertThat(line.length()).isLessThanOrEqualTo(90))
                .anySatisfy(line -> assertThat(line).contains("…"));
        assertThat(CommandRun.with(narrow, "cluster", "peers").out())
                .isEqualTo(run("cluster", "peers").out());
    }
}
