package dev.likewise.node.engine;

import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.Taps.PendingTap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out how long taps have waited, and refuses those that may be too old (ADR 0015). A stopped process, a moved machine or a long
 * garbage collection leaves taps in sockets, and their length of wait is unknown. So a thread reads the clock every 100 ms, and a gap
 * in its readings is a pause. Writers read the clock too before they take taps, so that they never miss a pause that has just
 * ended. Safe for all threads.
 */
final class PauseWatch {
    /** Shorter pauses look like a busy machine. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A tap that may have waited so long in its socket is refused, because the length of the wait is not known. Event loops know
     * that moment to the second, so this also finds several short pauses in a row.
     */
    private static final long UNREAD_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** A tap that waited longer in the node gets an age, because its user may have tapped in another region meanwhile. */
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long BEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Logger LOG = LoggerFactory.getLogger(PauseWatch.class);

    private final LongSupplier nanos;
    private final Thread thread = new Thread(this::run, "likewise-pauses");
    private volatile boolean stopping;
    private volatile long seen;
    /** A moment within the last pause; at first a moment before all taps. */
    private volatile long pause;

    /** @param nanos as {@link System#nanoTime} */
    PauseWatch(LongSupplier nanos) {
        this.nanos = nanos;
        this.seen = nanos.getAsLong();
        this.pause = seen - TimeUnit.DAYS.toNanos(1);
    }

    void start() {
        thread.setDaemon(true);
        seen = nanos.getAsLong();
        thread.start();
    }

    void stop() {
        stopping = true;
        LockSupport.unpark(thread);
    }

    private void run() {
        while (!stopping) {
            look();
            LockSupport.parkNanos(BEAT_NANOS);
        }
    }

    /** Reads the clock, and notes a pause if there was one. */
    void look() {
        long now = nanos.getAsLong();
        if (now - seen > PAUSE_NANOS) {
            notePause(now);
        }
        seen = now;
    }

    private synchronized void notePause(long now) {
        long gap = now - seen;
        if (gap > PAUSE_NANOS) {
            // In this order, because other threads must not see the new clock without the pause.
            pause = seen + PAUSE_NANOS / 2;
            seen = now;
            LOG.warn(
                    "this process stood still for {} ms: taps that may have waited meanwhile are refused",
                    TimeUnit.NANOSECONDS.toMillis(gap));
        }
    }

    /**
     * Whether the node knows how old a tap is. If so, notes on the tap how long it has waited since the node read it.
     *
     * <p>Call {@link #look} first.
     */
    boolean isAgeKnown(PendingTap tap) {
        TapRequest.Age age = tap.request().age();
        if (tap.again().isPresent()) {
            return true;
        }
        if (pause - age.arrivedAfter() > 0 || age.readAt() - age.arrivedAfter() > UNREAD_NANOS) {
            return false;
        }
        long waited = System.nanoTime() - age.readAt();
        if (waited > WAIT_NANOS) {
            tap.setWaited(TimeUnit.NANOSECONDS.toMicros(waited));
        }
        return true;
    }
}
