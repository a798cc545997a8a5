package dev.likewise.node.engine;

import dev.likewise.replication.store.StoreException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the current {@link Generation}, and replaces it after the store has failed. Safe for all threads.
 *
 * <p>A failure first closes the gate for taps; a broken invariant closes it for good. Then a recovery thread tries again and
 * again to bring the store back. The store itself knows what it needs, whatever failed first:
 *
 * <ul>
 *   <li>A store that can heal stays open. A write that changes nothing shows whether it works.
 *   <li>A store that must be opened again, because the content of the disk is unknown, is closed and opened. What it then holds
 *       is the truth. It serves no reads in between, so it is closed only after a test has shown that it can be opened: a full or
 *       read-only disk stops taps, not reads.
 * </ul>
 *
 * A new generation begins only after a successful sync, and only when no writer and no step of the failed generation is left.
 */
final class StoreRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRecovery.class);
    private static final long QUIET_POLL_MILLIS = 10;

    /** The engine's part in a recovery. Called on the recovery thread. */
    interface Hooks {
        /** Whether no writer and no step of a failed generation is left. */
        boolean isQuiet(Generation failed);

        /** Members that could not be saved before are durable now; taps are still refused. */
        void membersSaved();

        /** A new generation has begun. */
        void resumed();
    }

    private final Supplier<LedgerStore> reopen;
    private final MemberBook members;
    private final TapGate gate;
    private final long retryMillis;
    private final Hooks hooks;
    private final CountDownLatch cancelled = new CountDownLatch(1);
    private volatile Generation current;
    private Thread thread;

    /**
     * @param store the store of the first generation, open
     * @param reopen opens the closed store again; throws {@link StoreException}
     * @param retryMillis the pause before each attempt
     */
    StoreRecovery(
            LedgerStore store,
            Supplier<LedgerStore> reopen,
            MemberBook members,
            TapGate gate,
            long retryMillis,
            Hooks hooks) {
        this.reopen = reopen;
        this.members = members;
        this.gate = gate;
        this.retryMillis = retryMillis;
        this.hooks = hooks;
        this.current = new Generation(1, store, this::failed);
    }

    Generation current() {
        return current;
    }

    private synchronized void failed(Generation ended, Generation.Failure failure, Throwable thrown) {
        boolean broken = failure.cause() == Generation.Cause.BROKEN;
        gate.close(broken ? TapGate.Reason.BROKEN : TapGate.Reason.STORE_FAILED, failure.reason());
        LOG.error("No more taps: {}", failure.reason(), thrown);
        if (!broken && cancelled.getCount() > 0) {
            thread = new Thread(new Attempts(ended), "likewise-recovery");
            thread.start();
        }
    }

    private void resume(LedgerStore store) {
        members.save(store);
        hooks.membersSaved();
        // The lock is shared with failed(): if the new generation fails at once, the gate closes after it was opened here.
        synchronized (this) {
            current = new Generation(current.number() + 1, store, this::failed);
            gate.open(TapGate.Reason.STORE_FAILED);
        }
        LOG.info("The store works again, and taps are taken if nothing else is in the way");
        hooks.resumed();
    }

    /** Ends all attempts, and waits for the one under way at most this long. */
    void stop(long timeoutMillis) {
        Thread running;
        synchronized (this) {
            cancelled.countDown();
            running = thread;
        }
        if (running != null) {
            Engine.join(running, timeoutMillis);
        }
    }

    /** The recovery from one failure. */
    private final class Attempts implements Runnable {
        private final Generation failed;
        /** The failed store is closed, and no other one is open yet. */
        private boolean closed;
        /** The failed generation reads from a store that was opened here. */
        private boolean reopened;

        private String lastReason = "";

        private Attempts(Generation failed) {
            this.failed = failed;
        }

        @Override
        public void run() {
            boolean resumed = false;
            while (!resumed && pause(retryMillis) && awaitQuiet()) {
                try {
                    LedgerStore store = revived();
                    store.sync();
                    resume(store);
                    resumed = true;
                } catch (StoreException e) {
                    warn(e.getMessage());
                }
            }
            if (!resumed && reopened) {
                // The engine's stop may have closed only the earlier store.
                failed.store().close();
            }
        }

        /** A store that takes writes, or has just been opened. */
        private LedgerStore revived() {
            LedgerStore store = failed.store();
            if (!closed && !store.needsReopen()) {
                store.probe();
                return store;
            }
            if (!closed) {
                store.requireReopenable();
                failed.closeStore();
                closed = true;
            }
            LedgerStore opened = reopen.get();
            failed.readFrom(opened);
            closed = false;
            reopened = true;
            return opened;
        }

        /** Logs a reason once. Refused clients always get the newest reason: the first failure may have been a consequence. */
        private void warn(String reason) {
            if (!reason.equals(lastReason)) {
                LOG.warn("The store still fails; tried again every {} ms: {}", retryMillis, reason);
                lastReason = reason;
                gate.close(TapGate.Reason.STORE_FAILED, reason);
            }
        }

        private boolean awaitQuiet() {
            while (!hooks.isQuiet(failed)) {
                if (!pause(QUIET_POLL_MILLIS)) {
                    return false;
                }
            }
            return true;
        }

        /** Waits; false if the attempts are cancelled. */
        private boolean pause(long millis) {
            try {
                return !cancelled.await(millis, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
    }
}
