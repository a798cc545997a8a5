package dev.likewise.node.work;

import java.util.concurrent.TimeUnit;

/** Limits work to a share of one thread's time, which includes waiting for the disk (ADR 0057). */
public record TimeShare(int percent) {
    /** The share of anti-entropy on each writer, and of the background audit on its thread. */
    public static final TimeShare UPKEEP = new TimeShare(5);

    /** Work that seems to have taken very long was interrupted, for example by a pause of the process. */
    private static final long PAUSE_MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Returns the nanoseconds to pause after working for so many. */
    public long pauseAfter(long workedNanos) {
        return Math.min(PAUSE_MAX_NANOS, workedNanos * (100 - percent) / percent);
    }
}
