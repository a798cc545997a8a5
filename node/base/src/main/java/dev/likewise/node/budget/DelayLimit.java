package dev.likewise.node.budget;

import java.util.concurrent.TimeUnit;

/**
 * Limits the length of a queue so that its delay stays near a target, but only while the queue is overloaded (ADR
 * 0040). The queue is served in rounds, which its consumer reports to {@link #observe}.
 *
 * <p>As in CoDel, overload is a <em>standing</em> queue: one whose delay exceeds the target for a whole interval. Two
 * further conditions keep a slow machine from looking overloaded. A {@linkplain #SHORT_QUEUE short queue} never counts,
 * however late it is. And the queue must fail to shrink in several rounds, whereas the backlog after a single stall
 * shrinks in each.
 *
 * <p>CoDel drops a few packets and relies on TCP to slow down. Users do not slow down, so this class instead admits as
 * many entries as the last round could have served within the target.
 *
 * <p>Source: Nichols and Jacobson, "Controlling Queue Delay", ACM Queue, 2012; RFC 8289.
 */
public final class DelayLimit {
    /** The result of {@link #limit} while the queue is not overloaded. */
    public static final int NONE = Integer.MAX_VALUE;

    /** Clients that have at most this many entries in flight cannot overload a queue. */
    public static final int SHORT_QUEUE = 1_024;

    /** A write waits for about five rounds of different queues, and should take at most 100 ms. */
    private static final long TARGET_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * Under overload, requests pass through the client, the event loop and the writer in waves. A standing queue may
     * therefore be empty for this many times its delay.
     */
    private static final int LULL_FACTOR = 5;

    /** The limit is lifted when it has not been needed for this long. */
    private static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** One stall can explain two such rounds: the one that it delays, and the next, which has its backlog. */
    private static final int GROWING_ROUNDS = 3;

    private final int minLimit;
    private volatile int limit = NONE;

    // Confined to the consumer's thread.
    private long lateSinceNanos;
    private long lastLateNanos;
    private long lastLateDelayNanos;
    private int lastLateLength;
    private int growingRounds;
    private long lastNeededNanos;

    /** @param minLimit the length below which a shorter queue would only lose throughput */
    public DelayLimit(int minLimit) {
        this.minLimit = minLimit;
    }

    /** Returns the length at which the queue must reject entries, or {@link #NONE}. May be called on any thread. */
    public int limit() {
        return limit;
    }

    /**
     * Records a round. Called only by the consumer, and also for rounds in which the queue is empty.
     *
     * @param length the number of entries in the queue
     * @param delayNanos how long the oldest of them has waited
     */
    public void observe(long nowNanos, int length, long delayNanos) {
        if (limit == NONE ? isStanding(nowNanos, length, delayNanos) : needsLimit(length, delayNanos)) {
            lastNeededNanos = nowNanos;
            // At most doubles, because a very short round says little about a long one.
            limit = (int) Math.max(minLimit, length * TARGET_NANOS / Math.max(delayNanos, TARGET_NANOS / 2));
        } else if (limit != NONE && nowNanos - lastNeededNanos > RECOVERY_NANOS) {
            limit = NONE;
            growingRounds = 0;
        }
    }

    private boolean needsLimit(int length, long delayNanos) {
        return length >= limit || (length > minLimit && delayNanos > TARGET_NANOS);
    }

    private boolean isStanding(long nowNanos, int length, long delayNanos) {
        if (length <= SHORT_QUEUE || delayNanos <= TARGET_NANOS) {
            return false;
        }
        long lullNanos = nowNanos - delayNanos - lastLateNanos;
        if (growingRounds == 0 || lullNanos > LULL_FACTOR * Math.min(delayNanos, lastLateDelayNanos)) {
            lateSinceNanos = nowNanos;
            growingRounds = 1;
        } else if (length >= lastLateLength) {
            growingRounds++;
        }
        lastLateNanos = nowNanos;
        lastLateDelayNanos = delayNanos;
        lastLateLength = length;
        return growingRounds >= GROWING_ROUNDS && nowNanos - lateSinceNanos >= INTERVAL_NANOS;
    }
}
