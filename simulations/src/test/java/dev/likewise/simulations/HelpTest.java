package dev.likewise.simulations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class HelpTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        CommandRun run = CommandRun.of(arguments);
        out.append(run.out());
        err.append(run.err());
        return run.exitCode();
    }

    @Test
    void topLevelHelpListsTheTestTools() {
        assertThat(CommandRun.of("--help").lines()).anyMatch(line -> line.matches("Test +sim +Simulate .*"));
    }

    @Test
    void simHelpHasExamples() {
        assertThat(run("sim", "--help")).isZero();

        assertThat(out.toString())
                .startsWith("Usage: likewise sim ")
                .contains("Show this help and exit.")
                .contains("Examples:\n  likewise sim --seeds 500\n");
    }

    @Test
    void chaosHelpHasExamples() {
        assertThat(run("chaos", "--help")).isZero();

        assertThat(out.toString())
                .startsWith("Usage: likewise chaos ")
                .contains("Examples:\n  likewise chaos --duration 60s\n");
    }

    @Test
    void usageErrorIsOneLineWithARemedy() {
        assertThat(run("sim", "--seed", "x")).isEqualTo(2);
        assertThat(run("sim", "--sedes", "3")).isEqualTo(2);
        assertThat(run("sim", "--seeds", "0")).isEqualTo(2);
        assertThat(run("chaos", "--faults", "quake")).isEqualTo(2);

        assertThat(err).hasToString("""
                likewise: --seed: 'x' (expected: a whole number): see 'likewise sim --help'
                likewise: sim has no option '--sedes': did you mean '--seed'? See 'likewise sim --help'
                likewise: --seeds: 0 (expected: 1 or more)
                likewise: --faults: quake (expected: all, or one of partition,one-way,ring,isolate,loss,delay,kill,pause,restart,skew,jump,disk-full,fsync,slow-disk,power-loss,corrupt,lost-disk)
                """);
    }
}
