package dev.likewise.cli.shell;

import java.util.Locale;

/** One line that shows how much is done, how fast, and how long the rest will take. */
public final class ProgressBar {
    private static final int CELLS = 24;
    /** The weight of the newest rate in the moving average. */
    private static final double WEIGHT = 0.2;

    private final long all;
    private final String noun;
    private long lastDone;
    private long lastNanos;
    private double rate = -1;

    /** @param nanos the current time of a monotonic clock */
    public ProgressBar(long all, String noun, long nanos) {
        this.all = all;
        this.noun = noun;
        this.lastNanos = nanos;
    }

    /** Updates the rate and returns the line. */
    public String at(long done, long nanos) {
        double seconds = (nanos - lastNanos) / 1e9;
        if (seconds > 0) {
            double now = (done - lastDone) / seconds;
            rate = rate < 0 ? now : rate + WEIGHT * (now - rate);
            lastDone = done;
            lastNanos = nanos;
        }
        String left = rate < 1 ? "" : ", " + left((long) Math.ceil((all - done) / rate));
        return String.format(
                Locale.ROOT,
                "%s  %,d of %,d %s, %,d/s%s",
                draw(done, all),
                done,
                all,
                noun,
                Math.round(Math.max(rate, 0)),
                left);
    }

    /** Returns only the bar and the percentage. */
    public static String draw(long done, long all) {
        int full = (int) (CELLS * done / Math.max(all, 1));
        return String.format(
                Locale.ROOT,
                "[%s%s] %3d %%",
                "#".repeat(full),
                ".".repeat(CELLS - full),
                100 * done / Math.max(all, 1));
    }

    private static String left(long seconds) {
        return seconds < 60 ? seconds + " s left" : String.format("%d min %02d s left", seconds / 60, seconds % 60);
    }
}
