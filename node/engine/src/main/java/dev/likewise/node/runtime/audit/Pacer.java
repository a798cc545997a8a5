package dev.likewise.node.runtime.audit;

import dev.likewise.node.work.TimeShare;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Limits an audit to a share of one core and of the disk, in short slices. One thread. */
final class Pacer {
    /** Rows per read. Each may need a random lookup. */
    static final int PAGE_ROWS = 100;

    /** Shorter pauses cost more than they save. */
    private static final long PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final TimeShare share;
    private final LongSupplier nanos;
    private final Cancellation cancellation;
    private final LongConsumer progress;
    private long workingSince;

    /**
     * @param nanos a monotonic clock
     * @param progress receives the number of rows of each read
     */
    Pacer(TimeShare share, LongSupplier nanos, Cancellation cancellation, LongConsumer progress) {
        this.share = share;
        this.nanos = nanos;
        this.cancellation = cancellation;
        this.progress = progress;
        this.workingSince = nanos.getAsLong();
    }

    /**
     * Counts rows that were read, and pauses in proportion to the time since the last pause.
     *
     * @throws CanceledException if the audit was canceled
     */
    void read(int rows) {
        progress.accept(rows);
        if (share.pauseAfter(nanos.getAsLong() - workingSince) >= PAUSE_MIN_NANOS) {
            pause(0);
        }
    }

    /** Waits for at least this long, unless the audit is canceled. */
    void pause(long millis) {
        cancellation.pause(
                Math.max(TimeUnit.MILLISECONDS.toNanos(millis), share.pauseAfter(nanos.getAsLong() - workingSince)));
        workingSince = nanos.getAsLong();
    }

    /** The time on the clock of this audit, for deadlines. */
    long nanos() {
        return nanos.getAsLong();
    }

    /** Cancels an audit, also while it waits. Thread-safe. */
    static final class Cancellation {
        private final CountDownLatch canceled = new CountDownLatch(1);
        private volatile String reason = "";

        /** Ends the audit at its current or next pause. The first reason counts. */
        void cancel(String why) {
            if (reason.isEmpty()) {
                reason = why;
            }
            canceled.countDown();
        }

        /**
         * Waits.
         *
         * @throws CanceledException as soon as the audit is canceled
         */
        void pause(long nanos) {
            try {
                if (canceled.await(nanos, TimeUnit.NANOSECONDS)) {
                    throw new CanceledException(reason);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                // A shutdown cancels and then interrupts.
                throw new CanceledException(canceled.getCount() == 0 ? reason : "interrupted");
            }
        }
    }

    /** Thrown when the audit is canceled. This is not an error, so it has no stack trace. */
    static final class CanceledException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        CanceledException(String reason) {
            super(reason, null, false, false);
        }
    }
}
