package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.JsonObject;
import dev.likewise.cli.local.LocalCluster.Hosts;
import dev.likewise.cli.local.LocalCluster.LocalNode;
import dev.likewise.cli.local.LocalCluster.Ports;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Time;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operator commands against real nodes. */
@Slow
class OperatorCommandsTest {
    @TempDir
    Path dir;

    @Test
    void commandsParseTheResponsesOfRealNodes() {
        try (LocalCluster cluster = new LocalCluster(dir, LenientSettings.NODE)) {
            cluster.start(List.of("us", "eu"), 1, Hosts.LOOPBACK, Ports.of(0, 2), Time.SYSTEM);
            LocalNode us = cluster.nodes().get(0);
            String replica = us.server().view().self().toString();

            CommandRun status = await().until(
                            () -> CommandRun.of("status", "--admin", us.admin()),
                            run -> run.out().startsWith("Healthy\nNo data is at risk."));
            assertThat(status.exitCode()).as(status.toString()).isEqualTo(ExitCode.OK);
            assertThat(status.lines().get(3)).startsWith(replica + " of cluster dev (id ");
            assertThat(status.lines()).contains("ready").contains("members     2 active, 0 retired");
            assertThat(status.out()).containsPattern("link +eu/eu-1/\\S+ up, ");

            JsonObject json =
                    CommandRun.of("status", "--json", "--admin", us.admin()).json();
            assertThat(json.object("status").text("replica")).isEqualTo(replica);

            CommandRun peers = CommandRun.of("cluster", "peers", "--admin", us.admin());
            assertThat(peers.exitCode()).as(peers.toString()).isEqualTo(ExitCode.OK);
            assertThat(peers.lines()).hasSize(2);
            assertThat(peers.lines().get(1))
                    .matches(
                            "eu/eu-1/\\S+ +up, version \\S+, protocol 2 +[0-9]+ +[0-9.]+ +(\\S+ ms|\\?) +([+-]\\S+ ms|\\?) +[0-9.]+ (KiB|bytes) +[0-9.]+ (KiB|bytes)");

            CommandRun.of("like", "p1", "--user", "u1", "--url", us.http());
            CommandRun explained = CommandRun.of("explain", "p1", "u1", "--url", us.http());
            assertThat(explained.exitCode()).as(explained.toString()).isEqualTo(ExitCode.OK);
            assertThat(explained.lines().get(1))
                    .matches("us +liked +\\S+Z +\\+\\d+ µs #\\d+ +" + replica + " +" + replica + " \\+1");
            assertThat(explained.out()).contains("u1 likes p1: the like at us/us-1 of ");

            CommandRun members = CommandRun.of("cluster", "members", "--admin", us.admin());
            assertThat(members.out()).containsPattern(replica + " +active +this node");
        }
    }

    @Test
    void explainShowsTheWinnerDuringAPartitionAndAgreementAfterIt() {
        try (LocalCluster cluster = new LocalCluster(dir, LenientSettings.NODE)) {
            cluster.start(List.of("us", "eu"), 1, Hosts.LOOPBACK, Ports.of(0, 2), Time.SYSTEM);
            LocalNode us = cluster.nodes().get(0);
            LocalNode eu = cluster.nodes().get(1);
            String[] explain = {"explain", "p1", "u1", "--url", us.http(), "--url", eu.http()};
            assertThat(CommandRun.of("fault", "eu", "--partition", "--admin", us.admin())
                            .exitCode())
                    .isZero();
            CommandRun.of("like", "p1", "--user", "u1", "--url", us.http());
            CommandRun.of("like", "p1", "--user", "u1", "--url", eu.http());

            CommandRun partitioned = CommandRun.of(explain);
            assertThat(partitioned.exitCode()).as(partitioned.toString()).isEqualTo(ExitCode.NO);
            assertThat(partitioned.out())
                    .containsPattern("us +liked .* loses\n")
                    .containsPattern("eu +liked .* wins\n")
                    .containsPattern(
                            "u1 likes p1: the like at eu/eu-1 of \\S+ wins, because it is [0-9.]+ (µs|ms|s) later than"
                                    + " the like at us/us-1; us adopts it once it is replicated\n")
                    .endsWith("the nodes differ\n");

            assertThat(CommandRun.of("fault", "eu", "--heal", "--admin", us.admin())
                            .exitCode())
                    .isZero();
            await().untilAsserted(() -> {
                CommandRun healed = CommandRun.of(explain);
                assertThat(healed.exitCode()).as(healed.toString()).isEqualTo(ExitCode.OK);
                assertThat(healed.lines()).endsWith("all 2 nodes agree");
            });
        }
    }
}
