package dev.likewise.node.engine;

import dev.likewise.crdt.MemberTable;
import dev.likewise.node.engine.Engine.Refusals;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.store.StoreException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the current {@link Generation}, and replaces it after the store has failed. Also saves the member table,
 * because a table that arrives during a failure must wait for the recovery. Safe for all threads.
 *
 * <p>After a failure the node refuses taps; after a broken invariant it does so permanently. Then a recovery thread
 * tries again and again to bring the store back. The state of the store decides how:
 *
 * <ul>
 *   <li>A store that can heal stays open. A write that changes nothing shows whether it works.
 *   <li>A store that must be opened again, because the content of the disk is unknown, is closed and opened. What it
 *       then holds is the truth. It serves no reads in between, so it is closed only after a test has shown that it can
 *       be opened: a full or read-only disk stops taps, not reads.
 * </ul>
 *
 * <p>A new generation begins only after a successful sync, and only when no writer and no step of the failed generation
 * is left.
 */
final class StoreRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRecovery.class);
    private static final long QUIET_POLL_MILLIS = 10;

    /** The engine's part in a recovery. Called on the recovery thread, except for {@link #broken}. */
    interface Hooks {
        /** Whether no writer and no step of a failed generation is left. */
        boolean isQuiet(Generation failed);

        /** An internal error has ended all writes until the next start. Called on the thread that failed. */
        void broken(Throwable thrown);

        /** Members that could not be saved before are durable now; taps are still refused. */
        void membersSaved();

        /** A new generation has begun. */
        void resumed();
    }

    private final Supplier<EngineStore> reopen;
    private final Refusals refusals;
    private final long retryMillis;
    private final Hooks hooks;
    private final Worker worker;
    private final CountDownLatch cancelled = new CountDownLatch(1);
    private volatile Generation current;

    /** Guards {@link #knownMembers}. It is a separate lock, because its holder waits for the disk. */
    private final Object membersLock = new Object();

    /** Newer than {@link #durableMembers} while the store cannot write. */
    private MemberTable knownMembers;

    private volatile MemberTable durableMembers;

    /**
     * @param store the store of the first generation, open
     * @param reopen opens the closed store again; throws {@link StoreException}
     * @param retryMillis the pause before each attempt
     */
    StoreRecovery(
            EngineStore store,
            Supplier<EngineStore> reopen,
            Refusals refusals,
            long retryMillis,
            Hooks hooks,
            Worker worker) {
        this.worker = worker;

        this.reopen = reopen;
        this.knownMembers = store.members();
        this.durableMembers = knownMembers;
        this.refusals = refusals;
        this.retryMillis = retryMillis;
        this.hooks = hooks;
        this.current = new Generation(1, store);
    }

    Generation current() {
        return current;
    }

    /** The durable member table. */
    MemberTable members() {
        return durableMembers;
    }

    /**
     * Merges a table into the known one and makes the result durable. Blocks for the disk.
     *
     * @return false if the store cannot write; the recovery then saves the table
     */
    boolean saveMembers(MemberTable table) {
        synchronized (membersLock) {
            knownMembers = MemberTable.merge(knownMembers, table);
            Generation generation = current;
            if (generation.failed()) {
                return false;
            }
            try {
                saveKnownMembers(generation.store());
                return true;
            } catch (StoreException | IllegalStateException e) {
                generation.fail(Generation.Cause.WRITE, e);
                return false;
            }
        }
    }

    private void saveKnownMembers(EngineStore store) {
        synchronized (membersLock) {
            if (!knownMembers.equals(durableMembers)) {
                store.saveMembers(knownMembers);
                durableMembers = knownMembers;
            }
        }
    }

    private synchronized void beginRecovery(Generation ended, Generation.Failure failure, Throwable thrown) {
        if (ended.failed()) {
            return;
        }
        boolean broken = failure.cause() == Generation.Cause.BROKEN;
        refusals.add(broken ? Refusals.Reason.BROKEN : Refusals.Reason.STORE_FAILED, failure.reason());
        // After the refusal: whoever sees a tap fail must also see that the node takes none.
        ended.failure.set(failure);
        LOG.error("No more taps: {}", failure.reason(), thrown);
        if (broken) {
            hooks.broken(thrown);
        } else {
            worker.retry(new Attempts(ended));
        }
    }

    private void resume(EngineStore store) {
        saveKnownMembers(store);
        hooks.membersSaved();
        // beginRecovery takes this lock too. So an immediate new failure adds its refusal after this removal.
        synchronized (this) {
            current = new Generation(current.number() + 1, store);
            refusals.remove(Refusals.Reason.STORE_FAILED);
        }
        LOG.info("The store works again, and taps are taken if nothing else is in the way");
        hooks.resumed();
    }

    /** Ends all attempts, and waits for the one under way at most this long. */
    void stop(Duration timeout) {
        cancelled.countDown();
        worker.finish(timeout);
    }

    /** The recovery from one failure. */
    private final class Attempts implements Worker.Job {
        private final Generation failed;

        /** The failed generation reads from a store that was opened here. */
        private boolean reopened;

        private String lastReason = "";

        private Attempts(Generation failed) {
            this.failed = failed;
        }

        @Override
        public void run() {
            while (current == failed && pause(retryMillis) && awaitQuiet()) {
                try {
                    EngineStore store = revived();
                    store.sync();
                    resume(store);

                } catch (StoreException e) {
                    warn(e.getMessage());
                }
            }
            if (current == failed && reopened) {
                // The engine's stop may have closed only the earlier store.
                failed.store().close();
            }
        }

        /** A store that takes writes, or has just been opened. */
        private EngineStore revived() {
            EngineStore store = failed.store();
            if (failed.isReadable() && !store.needsReopen()) {
                store.probe();
                return store;
            }
            if (failed.isReadable()) {
                store.requireReopenable();
                failed.closeStore();
            }
            EngineStore opened = reopen.get();
            failed.readFrom(opened);
            reopened = true;
            return opened;
        }

        /**
         * Logs a reason once. Refused clients always get the newest reason: the first failure may have been a
         * consequence.
         */
        private void warn(String reason) {
            if (!reason.equals(lastReason)) {
                LOG.warn("The store still fails; tried again every {} ms: {}", retryMillis, reason);
                lastReason = reason;
                refusals.add(Refusals.Reason.STORE_FAILED, reason);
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

    /**
     * The time between two failures of the store. All replicas of a generation start from the same state of the store.
     *
     * <p>A failed commit or sync ends the generation for all shards: the effects of that step and of later ones never
     * happen, and all replicas are dropped. {@link StoreRecovery} begins the next generation when the store works
     * again. Safe for all threads.
     */
    final class Generation {
        /** The failure that ended a generation. */
        enum Cause {
            /** A commit, or a read in a step, failed: nothing was written. */
            WRITE,
            /** A sync failed: earlier commits may be lost. */
            SYNC,
            /** A bug: going on could damage the data. */
            BROKEN
        }

        /**
         * How a generation ended.
         *
         * @param cause what failed
         * @param reason a sentence for users and operators
         */
        record Failure(Cause cause, String reason) {}

        private final int number;
        private volatile EngineStore store;
        private volatile boolean readable = true;
        private final AtomicReference<Failure> failure = new AtomicReference<>();

        /**
         * @param number counts the generations of this process
         * @param store open, with durable content
         */
        Generation(int number, EngineStore store) {
            this.number = number;
            this.store = store;
        }

        int number() {
            return number;
        }

        /** The store; read-only after the end of the generation. */
        EngineStore store() {
            return store;
        }

        /** Reads the store. A closed store causes a {@link StoreException}, so that the client tries again. */
        <T> T read(Function<EngineStore, T> reading) {
            try {
                return reading.apply(store);
            } catch (IllegalStateException e) {
                // The store is closed: the node stops, or the recovery opens the store again.
                throw new StoreException("the store is closed for the moment; try again", e);
            }
        }

        /** Throws a {@link StoreException} if this generation has failed. */
        void requireWorking() {
            if (failed()) {
                throw new StoreException(failure().reason(), null);
            }
        }

        /** Closes the failed store. There are no reads until {@link #readFrom}. */
        void closeStore() {
            readable = false;
            store.close();
        }

        /** Reads from a newly opened store until the next generation begins. */
        void readFrom(EngineStore opened) {
            store = opened;
            readable = true;
        }

        boolean isReadable() {
            return readable;
        }

        boolean failed() {
            return failure.get() != null;
        }

        /** The failure that ended it; null while it lasts. */
        Failure failure() {
            return failure.get();
        }

        /** Ends this generation; only the first failure counts. */
        void fail(Cause cause, Throwable thrown) {
            beginRecovery(this, new Failure(cause, reason(cause, thrown)), thrown);
        }

        private static String reason(Cause cause, Throwable thrown) {
            String what = thrown.getMessage() == null ? thrown.toString() : thrown.getMessage();
            return switch (cause) {
                case WRITE -> "the store cannot write: " + what;
                case SYNC -> "the store cannot make writes durable: " + what;
                case BROKEN -> "the node stopped taking writes after an internal error: " + what;
            };
        }
    }
}
