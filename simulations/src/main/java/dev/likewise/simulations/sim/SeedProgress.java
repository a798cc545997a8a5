package dev.likewise.simulations.sim;

import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.ProgressBar;
import dev.likewise.cli.shell.Text;
import dev.likewise.cli.shell.Time;
import java.time.Duration;
import java.util.Optional;

/**
 * Tracks how much of a run's seeds and time is used, and shows it on standard error: as a bar that is redrawn on a
 * terminal, and otherwise as a line every ten seconds.
 */
final class SeedProgress implements AutoCloseable {
    private static final Duration LINE_INTERVAL = Duration.ofSeconds(10);

    private final Output output;
    private final Time time;
    private final long seeds;
    private final Optional<Duration> limit;
    private final long began;
    private long lastLine;

    /** The run ends after this many seeds or at the time limit, whichever comes first. */
    SeedProgress(Output output, Time time, long seeds, Optional<Duration> limit) {
        this.output = output;
        this.time = time;
        this.seeds = seeds;
        this.limit = limit;
        this.began = time.nanos();
        this.lastLine = began;
    }

    /** Records that this many seeds have passed, and returns whether the run continues. */
    boolean advance(long passed) {
        long now = time.nanos();
        double elapsed = (double) (now - began);
        double share = Math.max(
                (double) passed / (double) seeds,
                limit.map(most -> elapsed / (double) Math.max(1, most.toNanos()))
                        .orElse(0.0));
        if (share >= 1) {
            return false;
        }
        // Seeds differ so much in length that the rate of the last few would predict little.
        long millisLeft = Math.round(elapsed / 1e6 * (1 - share) / share);
        String line = ProgressBar.draw((long) (1000 * share), 1000) + "  " + Text.count(passed, "seed")
                + " passed, about " + Text.span(millisLeft) + " left";
        if (output.progressWanted()) {
            output.progress(line);
        } else if (now - lastLine >= LINE_INTERVAL.toNanos()) {
            lastLine = now;
            output.note(line);
        }
        return true;
    }

    /** Erases the bar, so that the result takes its place. */
    @Override
    public void close() {
        output.progress("");
    }
}
