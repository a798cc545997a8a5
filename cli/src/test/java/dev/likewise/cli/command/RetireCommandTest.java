package dev.likewise.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.FakeNode;
import dev.likewise.cli.FakeNode.Reply;
import dev.likewise.cli.FakeNode.Request;
import dev.likewise.cli.shell.ExitCode;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code members} and {@code retire}. */
class RetireCommandTest {
    private static final String MEMBERS = """
            {"members":[
              {"replica":"eu/eu-1/0a","region":"eu","node":"eu-1","gossip":["h1:9080"],"http":[],"retired":true},
              {"replica":"eu/eu-1/0b","region":"eu","node":"eu-1","gossip":["h1:9080"],"http":["http://h1"],"retired":false},
              {"replica":"us/us-1/0c","region":"us","node":"us-1","gossip":["h2:9080"],"http":[],"retired":false}]}
            """;
    private static final String PEERS = """
            {"peers":[{"replica":"eu/eu-1/0b","region":"eu","address":"h1:9080",
              "state":"down","reason":"nothing received for 5000 ms",
              "version":"","protocol":0,"lag_deltas":7,"lag_seconds":1.5,"round_trip_us":-1,"clock_offset_us":0,"bytes_in":0,"bytes_out":0}]}
            """;

    private final FakeNode us = new FakeNode("us");
    private volatile String members = MEMBERS;
    private volatile String acks = "node";
    private volatile Reply retired =
            Reply.json("{\"replica\":\"eu/eu-1/0b\",\"known_by\":[\"ap/ap-1/0d\"],\"safe\":true}");

    @BeforeEach
    void respond() {
        us.responding(this::respond);
    }

    private Reply respond(Request request) {
        return switch (request.path()) {
            case "/v1/admin/members" -> Reply.json(members);
            case "/v1/admin/peers" -> Reply.json(PEERS);
            case "/v1/admin/status" ->
                Reply.json(StatusCommandTest.status().replace("\"acks\":\"node", "\"acks\":\"" + acks));
            case "/v1/admin/retire" -> retired;
            default -> Reply.problem(404, "nothing");
        };
    }

    @AfterEach
    void stop() {
        us.close();
    }

    private CommandRun run(String... arguments) {
        String[] all = Arrays.copyOf(arguments, arguments.length + 2);
        all[arguments.length] = "--admin";
        all[arguments.length + 1] = us.url();
        return CommandRun.of(all);
    }

    private List<Request> retirements() {
        return us.requests().stream()
                .filter(request -> request.path().equals("/v1/admin/retire"))
                .toList();
    }

    @Test
    void membersAreShownWithTheirLinks() {
        assertThat(run("cluster", "members").lines())
                .containsExactly(
                        "REPLICA     STATE    LINK                                GOSSIP",
                        "eu/eu-1/0a  retired  none                                h1:9080",
                        "eu/eu-1/0b  away     down: nothing received for 5000 ms  h1:9080",
                        "us/us-1/0c  active   this node                           h2:9080");
    }

    @Test
    void membersAsJson() {
        assertThat(run("cluster", "members", "--json").out())
                .contains("\"replica\":\"eu/eu-1/0b\"")
                .contains("\"link\":\"down: nothing received for 5000 ms\"");
    }

    @Test
    void retiresWithYes() {
        CommandRun run = run("cluster", "retire", "eu/eu-1/0b", "--yes");

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).isEqualTo("eu/eu-1/0b is retired; acknowledged by ap/ap-1/0d\n");
        assertThat(retirements()).hasSize(1);
        assertThat(retirements().get(0).body()).isEqualTo("{\"replica\":\"eu/eu-1/0b\"}");
    }

    @Test
    void reportsThatNoOtherMemberHasTheRetirement() {
        retired = Reply.json("{\"replica\":\"eu/eu-1/0b\",\"known_by\":[],\"safe\":false}");
        CommandRun run = run("cluster", "retire", "eu/eu-1/0b", "--yes");

        assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(run.out()).contains("no other member has received it yet: run this again");
    }

    @Test
    void dryRunSaysWhatWouldHappen() {
        CommandRun run = run("cluster", "retire", "eu/eu-1/0b", "--dry-run");

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.out())
                .isEqualTo("would retire eu/eu-1/0b (its link is down: nothing received for 5000 ms), permanently;"
                        + " 1 active member remains.\n");
        assertThat(retirements()).isEmpty();
    }

    /** Retires eu-1, which leaves us-1 and the further member. */
    @ParameterizedTest
    @CsvSource({
        "two-nodes, , 'acks is two-nodes, so all writes will be rejected until you add a node.'",
        "two-nodes, us/us-2, ",
        "two-nodes, eu/eu-2, ",
        "two-regions, us/us-2, 'acks is two-regions, so all writes will be rejected until you add a region.'",
        "two-regions, eu/eu-1, ",
        "two-regions, ap/ap-1, ",
        "region, eu/eu-2, 'Region eu will have one node, so its writes will be stored on only one disk.'"
    })
    void warnsIfTheSecondCopyBecomesImpossible(String value, String further, String warning) {
        acks = value;
        if (further != null) {
            members = MEMBERS.replace("]}\n", """
                    ,{"replica":"%s/0e","region":"%s","node":"%s","gossip":[],"http":[],"retired":false}]}
                    """.formatted(further, further.split("/")[0], further.split("/")[1]));
        }

        assertThat(run("cluster", "retire", "eu/eu-1/0b", "--dry-run").out())
                .endsWith(warning == null ? "members remain.\n" : ". " + warning + "\n");
    }

    @Test
    void requiresATerminalOrYes() {
        CommandRun run = run("cluster", "retire", "eu/eu-1/0b");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err())
                .contains("nothing was retired: confirm by typing 'eu/eu-1/0b' on a terminal, or use --yes");
        assertThat(retirements()).isEmpty();
    }

    @Test
    void theAskedNodeDoesNotRetireItself() {
        CommandRun run = run("cluster", "retire", "us/us-1/0c", "--dry-run");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("a node cannot retire itself: specify another node with --admin");
    }

    @Test
    void partialIdIsRejectedWithTheListOfReplicas() {
        CommandRun run = run("cluster", "retire", "eu", "--yes");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("unknown replica 'eu'; the replicas are eu/eu-1/0a, eu/eu-1/0b, us/us-1/0c");
        assertThat(retirements()).isEmpty();
    }
}
