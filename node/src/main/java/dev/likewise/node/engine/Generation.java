package dev.likewise.node.engine;

import java.util.concurrent.atomic.AtomicReference;

/**
 * The time between two failures of the store. All replicas of a generation start from the same state of the store.
 *
 * <p>A failed commit or sync ends the generation for all shards: the effects of that step and of later ones never happen, and all
 * replicas are dropped. {@link StoreRecovery} begins the next generation when the store works again. Safe for all threads.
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

    /** Called once, on the thread of the failure. */
    interface Listener {
        void failed(Generation generation, Failure failure, Throwable thrown);
    }

    private final int number;
    private volatile LedgerStore store;
    private volatile boolean readable = true;
    private final Listener listener;
    private final AtomicReference<Failure> failure = new AtomicReference<>();

    /**
     * @param number counts the generations of this process
     * @param store open, with durable content
     */
    Generation(int number, LedgerStore store, Listener listener) {
        this.number = number;
        this.store = store;
        this.listener = listener;
    }

    int number() {
        return number;
    }

    /** The store; read-only after the end of the generation. */
    LedgerStore store() {
        return store;
    }

    /** Closes the failed store. There are no reads until {@link #readFrom}. */
    void closeStore() {
        readable = false;
        store.close();
    }

    /** Reads from a newly opened store until the next generation begins. */
    void readFrom(LedgerStore opened) {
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
        Failure first = new Failure(cause, reason(cause, thrown));
        if (failure.compareAndSet(null, first)) {
            listener.failed(this, first, thrown);
        }
    }

    private static String reason(Cause cause, Throwable thrown) {
        String what = thrown.getMessage() == null ? thrown.toString() : thrown.getMessage();
        return switch (cause) {
            case WRITE -> "the store cannot write: " + what;
            case SYNC -> "the store cannot make writes durable: " + what;
            case BROKEN -> "stopped taking writes rather than go on wrong: " + what;
        };
    }
}
