package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.MemberTable;
import dev.likewise.node.runtime.engine.Lifecycle.Fault;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.store.StoreException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the current {@link Generation}, and replaces it after the store has failed. It also saves the member table,
 * because a table that arrives during a failure must wait for the recovery. Thread-safe.
 *
 * <p>After a failure, the node rejects writes. After a violated invariant or with a damaged store, that is final.
 * Otherwise a background thread keeps trying to recover the store, in one of two ways:
 *
 * <ul>
 *   <li>A store that can resume by itself stays open, and is probed with a write that changes nothing.
 *   <li>If the content of the disk is unknown, the store is closed and reopened, and whatever it then contains is
 *       authoritative. Because a closed store cannot serve reads, it is closed only after a check has shown that it can
 *       be reopened. A full or read-only disk therefore stops writes, but not reads.
 * </ul>
 *
 * <p>A new generation begins only after a successful sync, and only once all writers and all steps have left the failed
 * generation.
 */
final class StoreRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRecovery.class);
    private static final long QUIESCENCE_POLL_MILLIS = 10;

    /** Callbacks into the engine. All but {@link #broken} run on the recovery thread. */
    interface Hooks {
        /** Returns whether all writers and all steps have left a failed generation. */
        boolean isQuiescent(Generation failed);

        /** An internal error has stopped all writes until the node is restarted. Runs on the thread that failed. */
        void broken(Throwable thrown);

        /** Any pending change to the member table is now durable. Writes are still rejected. */
        void membersSaved();

        /** A new generation has begun. */
        void resumed();
    }

    private final EngineStore.Source stores;
    private final Lifecycle lifecycle;
    private final long retryMillis;

    private final Worker worker;
    private final CountDownLatch canceled = new CountDownLatch(1);
    private volatile Hooks hooks;
    private volatile Generation current;

    /** Guards {@link #knownMembers}. It is a separate lock because it is held during disk I/O. */
    private final Object membersLock = new Object();

    /** May be newer than {@link #durableMembers} while the store cannot write. */
    private MemberTable knownMembers;

    private volatile MemberTable durableMembers;

    /** @param retryMillis the delay before each attempt */
    StoreRecovery(EngineStore.Source stores, Lifecycle lifecycle, long retryMillis, Worker worker) {
        EngineStore store = stores.current();
        this.worker = worker;

        this.stores = stores;
        this.knownMembers = store.members();
        this.durableMembers = knownMembers;
        this.lifecycle = lifecycle;
        this.retryMillis = retryMillis;

        this.current = new Generation(1, store);
    }

    /** Must be called before the store is used. */
    void start(Hooks engine) {
        hooks = engine;
    }

    Generation current() {
        return current;
    }

    /** Returns the durable member table. */
    MemberTable members() {
        return durableMembers;
    }

    /**
     * Merges a table into the known one and makes the result durable. Blocks on the disk.
     *
     * @return false if the store cannot write, in which case the recovery saves the table later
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
        if (broken) {
            lifecycle.raise(Fault.BROKEN, failure.reason());
        } else {
            reportStoreFailure(thrown, failure.reason());
        }
        // Set this last, so that a client whose write has failed also sees that the node is rejecting writes.
        ended.failure.set(failure);
        LOG.error("Rejecting writes: {}", failure.reason(), thrown);
        if (broken) {
            hooks.broken(thrown);
        } else {
            worker.retry(new RecoveryJob(ended));
        }
    }

    /** Rejects writes, replacing the cause of any earlier store failure. */
    private void reportStoreFailure(Throwable thrown, String reason) {
        boolean diskFull = thrown instanceof StoreException failure && failure.isDiskFull();
        lifecycle.raise(diskFull ? Fault.DISK_FULL : Fault.STORE_FAILED, reason);
        lifecycle.clear(diskFull ? Fault.STORE_FAILED : Fault.DISK_FULL);
    }

    private void resume(EngineStore store) {
        saveKnownMembers(store);
        hooks.membersSaved();
        // beginRecovery holds the same lock, so the rejection of an immediate new failure is not removed here.
        synchronized (this) {
            if (isHalted()) {
                return;
            }
            current = new Generation(current.number() + 1, store);
            lifecycle.clear(Fault.DISK_FULL);
            lifecycle.clear(Fault.STORE_FAILED);
        }
        LOG.info("The store has recovered; accepting writes unless another issue prevents it");
        hooks.resumed();
    }

    /** Ends the current generation for good, because its store is damaged. Reads continue. */
    synchronized void halt(String reason) {
        lifecycle.raise(Fault.DAMAGED, reason);
        canceled.countDown();
        current.failure.compareAndSet(null, new Generation.Failure(Generation.Cause.WRITE, reason));
    }

    private boolean isHalted() {
        return lifecycle.has(Fault.DAMAGED);
    }

    /** Cancels the recovery, and waits up to the timeout for the current attempt. */
    void stop(Duration timeout) {
        canceled.countDown();
        worker.shutdownAndAwait(timeout);
    }

    /** Retries the recovery from one failure until it succeeds or is canceled. */
    private final class RecoveryJob implements Worker.Job {
        private final Generation failed;

        /** Whether the failed generation now reads from a store that this job has opened. */
        private boolean reopened;

        private String lastReason = "";

        private RecoveryJob(Generation failed) {
            this.failed = failed;
        }

        @Override
        public void run() {
            while (current == failed && sleep(retryMillis) && awaitQuiescence()) {
                try {
                    EngineStore store = probeOrReopen();
                    store.sync();
                    resume(store);

                } catch (StoreException e) {
                    warn(e);
                }
            }
            if (current == failed && reopened && !isHalted()) {
                // The engine's shutdown may have closed only the previous store.
                failed.store().close();
            }
        }

        /** Returns a store that has either passed a write probe or just been reopened. */
        private EngineStore probeOrReopen() {
            EngineStore store = failed.store();
            if (failed.isReadable() && (!store.needsReopen() || store.resumeInPlace())) {
                store.probe();
                return store;
            }
            if (failed.isReadable()) {
                store.requireReopenable();
                failed.closeStore();
            }
            EngineStore opened = stores.reopen();
            failed.readFrom(opened);
            reopened = true;
            return opened;
        }

        /**
         * Logs a reason if it has changed, and reports it to rejected clients. The latest reason is the most useful,
         * because the first failure may have been only a symptom.
         */
        private void warn(StoreException failure) {
            String reason = failure.getMessage();
            if (!reason.equals(lastReason)) {
                LOG.warn("The store is still failing; retrying every {} ms: {}", retryMillis, reason);
                lastReason = reason;
                reportStoreFailure(failure, reason);
            }
        }

        private boolean awaitQuiescence() {
            while (!hooks.isQuiescent(failed)) {
                if (!sleep(QUIESCENCE_POLL_MILLIS)) {
                    return false;
                }
            }
            return true;
        }

        /** Sleeps, and returns false if the recovery was canceled. */
        private boolean sleep(long millis) {
            try {
                return !canceled.await(millis, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
    }

    /**
     * The period between two failures of the store. All replicas of a generation are loaded from the same state of the
     * store. Thread-safe.
     *
     * <p>A failed commit or sync ends the generation for all shards: the effects of that step and of all later steps
     * are discarded, as are all replicas. {@link StoreRecovery} begins the next generation once the store works again.
     */
    final class Generation {
        /** The kind of failure that ended a generation. */
        enum Cause {
            /** A commit or a read within a step failed, so nothing was written. */
            WRITE,
            /** A sync failed, so earlier commits may be lost. */
            SYNC,
            /** An internal error occurred, so continuing could corrupt the data. */
            BROKEN
        }

        /**
         * Describes how a generation ended.
         *
         * @param reason a message for operators
         */
        record Failure(Cause cause, String reason) {
            String forClients() {
                return Lifecycle.withoutPaths(reason);
            }
        }

        private final int number;
        private volatile EngineStore store;
        private final PublishedCounts counts;
        private volatile boolean readable = true;
        private final AtomicReference<Failure> failure = new AtomicReference<>();

        /**
         * @param number the sequence number of the generation within this process
         * @param store an open store whose content is durable
         */
        Generation(int number, EngineStore store) {
            this.number = number;
            this.store = store;
            this.counts = new PublishedCounts(store.shards());
        }

        PublishedCounts counts() {
            return counts;
        }

        int number() {
            return number;
        }

        /** Returns the store, which must not be written once the generation has failed. */
        EngineStore store() {
            return store;
        }

        /** Reads from the store. If it is closed, throws a {@link StoreException} so that the client retries. */
        <T> T read(Function<EngineStore, T> reader) {
            try {
                return reader.apply(store);
            } catch (IllegalStateException e) {
                // Either the node is shutting down or the recovery is reopening the store.
                throw new StoreException("the store is closed temporarily; try again", e);
            }
        }

        /** Throws a {@link StoreException} if this generation has failed. */
        void throwIfFailed() {
            if (failed()) {
                throw new StoreException(failure().reason(), null);
            }
        }

        /** Closes the failed store. Reads fail until {@link #readFrom} is called. */
        void closeStore() {
            readable = false;
            store.close();
        }

        /** Serves reads from a reopened store until the next generation begins. */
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

        /** Returns the failure that ended this generation, or null if it has not failed. */
        Failure failure() {
            return failure.get();
        }

        /** Ends this generation. Only the first call has an effect. */
        void fail(Cause cause, Throwable thrown) {
            beginRecovery(this, new Failure(cause, reason(cause, thrown)), thrown);
        }

        private static String reason(Cause cause, Throwable thrown) {
            String detail = thrown.getMessage() == null ? thrown.toString() : thrown.getMessage();
            return switch (cause) {
                case WRITE -> "the store cannot write: " + detail;
                case SYNC -> "the store cannot make writes durable: " + detail;
                case BROKEN -> "the node stopped accepting writes after an internal error: " + detail;
            };
        }
    }
}
