package dev.likewise.node.api;

import dev.likewise.node.work.Worker;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects pauses of the process (ADR 0015). Thread-safe.
 *
 * <p>A suspended process, a migrated virtual machine or a long garbage collection leaves requests in their sockets for
 * an unknown time. Writers cannot detect this on their own, because they also block on the disk. A dedicated thread
 * therefore samples the clock every 250 ms, and treats a gap between two samples as a pause. Writers also take a sample
 * before they drain their mailbox, so that they cannot miss a pause that has just ended.
 */
public final class PauseWatch {
    /**
     * A write that may have waited in its socket for more than this many thresholds is rejected, because its age is
     * unknown. Event loops know the earliest possible arrival to within a second, so this also catches a series of
     * short pauses.
     */
    private static final int UNREAD_THRESHOLDS_MAX = 3;

    /** Must be less than half of a pause, because {@link #recordPause} assumes that the pause has begun by then. */
    private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(250);

    private static final Logger LOG = LoggerFactory.getLogger(PauseWatch.class);

    private final LongSupplier nanos;
    private final long thresholdNanos;

    private volatile long lastSampleNanos;
    /** A time within the last pause; initially a time before any write. */
    private volatile long lastPauseNanos;

    /**
     * @param nanos a clock like {@link System#nanoTime}
     * @param thresholdMillis the longest gap that is attributed to a busy machine; at least 1,000
     */
    public PauseWatch(LongSupplier nanos, long thresholdMillis) {
        this.nanos = nanos;
        this.thresholdNanos = TimeUnit.MILLISECONDS.toNanos(thresholdMillis);
        this.lastSampleNanos = nanos.getAsLong();
        this.lastPauseNanos = lastSampleNanos - TimeUnit.DAYS.toNanos(1);
    }

    /** Starts to sample the clock on a worker, which must have no other jobs. */
    public void start(Worker worker) {
        lastSampleNanos = nanos.getAsLong();
        worker.repeat(SAMPLE_INTERVAL, this::sample);
    }

    /** Samples the clock, and records a pause if the previous sample is too old. */
    public void sample() {
        long now = nanos.getAsLong();
        if (now - lastSampleNanos > thresholdNanos) {
            recordPause(now);
        }
        lastSampleNanos = now;
    }

    private synchronized void recordPause(long now) {
        long gap = now - lastSampleNanos;
        if (gap > thresholdNanos) {
            // The order matters: other threads must not see the new sample without also seeing the pause.
            lastPauseNanos = lastSampleNanos + thresholdNanos / 2;
            lastSampleNanos = now;
            LOG.warn(
                    "This process was paused for {} ms; rejecting writes that may have been waiting during the pause",
                    TimeUnit.NANOSECONDS.toMillis(gap));
        }
    }

    /** Returns whether it is known how long a write has waited. Call {@link #sample} first. */
    public boolean isAgeKnown(TapRequest.Age age) {
        return !pausedAfter(age.arrivedAfter())
                && age.readAt() - age.arrivedAfter() <= UNREAD_THRESHOLDS_MAX * thresholdNanos;
    }

    /** Returns whether the process was paused after the given time. Call {@link #sample} first. */
    public boolean pausedAfter(long timeNanos) {
        return lastPauseNanos - timeNanos > 0;
    }
}
