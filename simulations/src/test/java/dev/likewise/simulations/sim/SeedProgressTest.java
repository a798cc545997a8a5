package dev.likewise.simulations.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.SkippingTime;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Time;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SeedProgressTest {
    private final StringWriter err = new StringWriter();
    private final Time time = new SkippingTime();

    /** Runs seeds of one second each, and returns how many were run. */
    private long run(boolean terminal, long seeds, Optional<Duration> limit) {
        Shell shell = new Shell(
                new PrintWriter(new StringWriter()),
                new PrintWriter(err, true),
                Map.of(),
                terminal,
                terminal,
                time,
                Shell.ofProcess().stop());
        SeedProgress progress = new SeedProgress(new Output(shell, false, false, false), time, seeds, limit);
        long passed = 0;
        do {
            time.pause(Duration.ofSeconds(1));
            passed++;
        } while (progress.advance(passed));
        progress.close();
        return passed;
    }

    @Test
    void terminalShowsOneBarThatIsErasedAtTheEnd() {
        assertThat(run(true, 4, Optional.empty())).isEqualTo(4);

        assertThat(err.toString())
                .contains("\r\u001B[K[############............]  50 %  2 seeds passed, about 2 s left")
                .doesNotContain("\n")
                .endsWith("\r\u001B[K");
    }

    @Test
    void logGetsAPlainLineEveryTenSeconds() {
        run(false, 25, Optional.empty());

        assertThat(err.toString().lines())
                .containsExactly(
                        "[#########...............]  40 %  10 seeds passed, about 15 s left",
                        "[###################.....]  80 %  20 seeds passed, about 5 s left");
    }

    @Test
    void timeLimitEndsTheRun() {
        assertThat(run(false, Long.MAX_VALUE, Optional.of(Duration.ofSeconds(20))))
                .isEqualTo(20);

        assertThat(err.toString().lines())
                .containsExactly("[############............]  50 %  10 seeds passed, about 10 s left");
    }
}
