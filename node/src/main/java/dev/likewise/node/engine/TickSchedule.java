package dev.likewise.node.engine;

/**
 * When a writer ticks its shards. All writers of a node tick at the same moments, so that idle shards cause one write a writer
 * and one sync a node. Only the writer's thread.
 */
final class TickSchedule {
    private final long periodMillis;
    private long dueTicks;

    /**
     * @param periodMillis the period, 1 or more
     * @param nowTicks the current time, see {@link SystemClock#ticks}
     */
    TickSchedule(long periodMillis, long nowTicks) {
        this.periodMillis = periodMillis;
        this.dueTicks = after(nowTicks);
    }

    private long after(long ticks) {
        return (Math.floorDiv(ticks, periodMillis) + 1) * periodMillis;
    }

    /** Whether a tick is due; true once a tick. Missed ticks are skipped. */
    boolean takeDue(long nowTicks) {
        boolean due = nowTicks >= dueTicks;
        if (due) {
            dueTicks = after(nowTicks);
        }
        return due;
    }

    /** The time until the next tick; at least 0. */
    long millisUntilDue(long nowTicks) {
        return Math.max(0, dueTicks - nowTicks);
    }
}
