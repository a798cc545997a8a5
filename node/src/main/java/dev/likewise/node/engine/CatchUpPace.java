package dev.likewise.node.engine;

import java.util.concurrent.TimeUnit;

/**
 * Limits the time that a writer spends on peers' records while taps come. After a step with records, if more of them wait, the
 * writer takes none for a while, so that records get their share of the time and no more. Taps and count lane messages go on.
 * Without taps there is no limit. Only the writer's thread.
 */
final class CatchUpPace {
    private static final long TAPS_COUNT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int ALL = 100;

    private final int percent;
    private long now;
    private long restUntil;
    private long tappedAt;
    private boolean tapped;
    private boolean more;

    /**
     * @param percent the records' share of the time, 1 to 100
     */
    CatchUpPace(int percent) {
        this.percent = percent;
    }

    void turnBegins(long nanos) {
        now = nanos;
        more = false;
    }

    /** Whether this step may take records. */
    boolean mayTakeRecords() {
        return !isResting(now);
    }

    private boolean isResting(long nanos) {
        return restUntil != 0 && nanos - restUntil < 0;
    }

    /** The step has taken records, or there were none. */
    void tookRecords(boolean moreWait) {
        more = moreWait;
        restUntil = 0;
    }

    void tookTaps() {
        tapped = true;
        tappedAt = now;
    }

    /** Ends the step. Returns for how many nanoseconds to take no records; 0 or less for no pause. */
    long turnEnds(long nanos) {
        boolean tapsCome = tapped && nanos - tappedAt < TAPS_COUNT_NANOS;
        if (more && tapsCome) {
            restUntil = nanos + (nanos - now) * (ALL - percent) / percent;
        }
        return isResting(nanos) ? restUntil - nanos : 0;
    }
}
