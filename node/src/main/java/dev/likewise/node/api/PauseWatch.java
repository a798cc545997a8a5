package dev.likewise.node.api;

import dev.likewise.node.work.Worker;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects pauses of the process (ADR 0015). A stopped process, a moved machine or a long garbage collection leaves
 * taps in sockets for an unknown time. Writers cannot detect this alone, because they also wait for the disk. So a
 * thread reads the clock every 100 ms, and a gap in its readings is a pause. Writers read the clock too before they
 * take taps, so that they never miss a pause that has just ended. Safe for all threads.
 */
public final class PauseWatch {
    /**
     * A tap that may have waited longer in its socket is refused, because its age is unknown. Event loops know the
     * earliest arrival to the second, so this also finds several short pauses in a row.
     */
    private static final long UNREAD_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Shorter pauses look like a busy machine. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Duration BEAT = Duration.ofMillis(100);
    private static final Logger LOG = LoggerFactory.getLogger(PauseWatch.class);

    private final LongSupplier nanos;

    private volatile long seen;
    /** A moment within the last pause; at first a moment before all taps. */
    private volatile long pause;

    /** @param nanos as {@link System#nanoTime} */
    public PauseWatch(LongSupplier nanos) {
        this.nanos = nanos;
        this.seen = nanos.getAsLong();
        this.pause = seen - TimeUnit.DAYS.toNanos(1);
    }

    /** Begins to read the clock on a worker, which must have no other jobs. */
    public void start(Worker worker) {
        seen = nanos.getAsLong();
        worker.repeat(BEAT, this::look);
    }

    /** Reads the clock, and notes a pause if there was one. */
    public void look() {
        long now = nanos.getAsLong();
        if (now - seen > PAUSE_NANOS) {
            notePause(now);
        }
        seen = now;
    }

    private synchronized void notePause(long now) {
        long gap = now - seen;
        if (gap > PAUSE_NANOS) {
            // Keep this order: other threads must not see the new clock without the pause.
            pause = seen + PAUSE_NANOS / 2;
            seen = now;
            LOG.warn(
                    "this process stood still for {} ms: taps that may have waited meanwhile are refused",
                    TimeUnit.NANOSECONDS.toMillis(gap));
        }
    }

    /** Whether it is known how long a tap has waited. Call {@link #look} first. */
    public boolean knowsAge(TapRequest.Age age) {
        return !pausedAfter(age.arrivedAfter()) && age.readAt() - age.arrivedAfter() <= UNREAD_NANOS;
    }

    /** Whether the process paused after a moment. Call {@link #look} first. */
    public boolean pausedAfter(long momentNanos) {
        return pause - momentNanos > 0;
    }
}
