package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.JsonObject;
import dev.likewise.cli.TestStop;
import dev.likewise.cli.local.DemoCommand.DemoPlay;
import dev.likewise.cli.local.LocalCluster.Hosts;
import dev.likewise.cli.local.LocalCluster.Ports;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Time;
import dev.likewise.testkit.Slow;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@Slow
class DemoCommandTest {
    @Test
    void allRegionsAreExactWhereAPlainCounterIsNot() {
        CommandRun run = CommandRun.withNodes("demo");

        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.OK);
        assertThat(run.lines())
                .contains(
                        "156 acknowledged taps     70  distinct likers",
                        "region eu                 70  exact",
                        "a plain PN-counter        90  off by +20, permanently");
        assertThat(run.out()).contains("All regions converged to the exact count");
    }

    @Test
    void jsonIsTheVerdictAlone() {
        JsonObject json = CommandRun.withNodes("demo", "--json").json();

        assertThat(json.flag("correct")).isTrue();
        assertThat(json.object("regions").toString()).isEqualTo("{\"us\":70,\"eu\":70,\"ap\":70}");
        assertThat(json.number("plain_pn_counter")).isEqualTo(90);
    }

    @Test
    void equalCountsAreNotConvergence() {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        Shell shell = new Shell(nowhere, nowhere, Map.of(), false, false, Time.SYSTEM, new TestStop());
        try (LocalCluster cluster = new LocalCluster(null, Map.of())) {
            cluster.start(List.of("us", "eu", "ap"), 1, Hosts.LOOPBACK, Ports.of(0, 3), Time.SYSTEM);
            try (DemoPlay play = new DemoPlay(cluster.nodes(), new Output(shell, false, true, false), Time.SYSTEM, 0)) {
                play.setPartitioned(true);
                play.tap(0, "ann", true);
                play.tap(1, "ann", true);
                await().until(() -> List.copyOf(play.counts().values()).equals(List.of(1L, 1L, 1L)));

                assertThat(play.hasConverged()).isFalse();

                play.setPartitioned(false);
                await().until(play::hasConverged);
            }
        }
    }
}
