package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.JsonObject;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.testkit.Slow;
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
}
