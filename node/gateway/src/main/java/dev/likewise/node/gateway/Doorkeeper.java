package dev.likewise.node.gateway;

import dev.likewise.crdt.Subject;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Decides whether a subject that has missed the cache is worth caching. Storing a part, and collecting it as garbage
 * later, costs more than fetching it, and most posts of a feed's long tail expire before they are read again. Beyond a
 * fixed number of misses per second, a subject is therefore admitted only on its second miss in one cache period.
 *
 * <p>Thread-safe. Races and hash collisions only admit a subject earlier or later.
 *
 * <p>Source: Einziger, Friedman and Manes, "TinyLFU: A Highly Efficient Cache Admission Policy", 2017.
 */
final class Doorkeeper {
    /** Below this rate every subject is admitted, so that its last known part is available during an outage. */
    static final int FIRST_MISSES_PER_SECOND = 4_000;

    private static final int SLOT_BITS = 14;
    private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

    private final long periodNanos;

    /** Each slot has the hash of the subject that last missed there, and the period in which it did. */
    private final AtomicLongArray recentMisses = new AtomicLongArray(1 << SLOT_BITS);

    private final AtomicInteger admittedThisSecond = new AtomicInteger();
    private volatile long secondBeganNanos;

    /**
     * @param periodNanos how long a part stays fresh; 0 if it never is
     */
    Doorkeeper(long periodNanos, long nowNanos) {
        this.periodNanos = periodNanos;
        this.secondBeganNanos = nowNanos;
    }

    /** Records a miss, and returns whether to cache the subject. */
    boolean admits(Subject subject, long nowNanos) {
        return isRepeated(subject, nowNanos) || isBelowRate(nowNanos);
    }

    private boolean isRepeated(Subject subject, long nowNanos) {
        if (periodNanos == 0) {
            return false;
        }
        long hash = subject.hashCode() * GOLDEN_RATIO;
        int slot = (int) (hash >>> (Long.SIZE - SLOT_BITS));
        long miss = hash ^ (nowNanos / periodNanos);
        boolean isRepeated = recentMisses.getOpaque(slot) == miss;
        recentMisses.setOpaque(slot, miss);
        return isRepeated;
    }

    private boolean isBelowRate(long nowNanos) {
        if (nowNanos - secondBeganNanos >= TimeUnit.SECONDS.toNanos(1)) {
            secondBeganNanos = nowNanos;
            admittedThisSecond.set(0);
        }
        return admittedThisSecond.get() < FIRST_MISSES_PER_SECOND
                && admittedThisSecond.incrementAndGet() <= FIRST_MISSES_PER_SECOND;
    }
}
