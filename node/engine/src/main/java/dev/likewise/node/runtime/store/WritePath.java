package dev.likewise.node.runtime.store;

import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and syncs the WAL, and decides what is allowed after a failure. Thread-safe.
 *
 * <ul>
 *   <li>If a write fails because the disk is full, nothing was written. Writes are rejected until there is enough free
 *       space to make progress, so that the store does not alternate between the two states.
 *   <li>Any other write failure, and any sync failure, is permanent: the state of the page cache is unknown, so a retry
 *       could report lost data as durable. Writes are rejected until the log is discarded or replayed.
 * </ul>
 */
final class WritePath {
    private static final Logger LOG = LoggerFactory.getLogger(WritePath.class);

    /** Compared by identity, so that a successful write clears only a failure from before that write. */
    private static final class Failure {
        private final StoreHealth health;
        private final String message;
        private final IOException cause;

        private Failure(StoreHealth health, String message, IOException cause) {
            this.health = health;
            this.message = message;
            this.cause = cause;
        }
    }

    private final Path dir;
    private final Wal wal;
    private final BooleanSupplier hasSpace;
    private final AtomicReference<Failure> failure = new AtomicReference<>();

    /**
     * @param dir used only in messages
     * @param hasSpace whether the disk has enough free space to resume writing
     */
    WritePath(Path dir, Wal wal, BooleanSupplier hasSpace) {
        this.dir = dir;
        this.wal = wal;
        this.hasSpace = hasSpace;
    }

    StoreHealth health() {
        Failure last = failure.get();
        return last == null ? StoreHealth.WRITABLE : last.health;
    }

    /**
     * Writes a batch.
     *
     * @throws StoreException if nothing was written
     */
    void write(Batch batch) {
        Failure before = failure.get();
        if (before != null && (before.health == StoreHealth.NEEDS_REOPEN || !hasSpace.getAsBoolean())) {
            throw new StoreException(before.message, before.cause, before.health == StoreHealth.OUT_OF_SPACE);
        }
        try {
            wal.write(batch);
        } catch (IOException e) {
            throw failed(e);
        }
        if (before != null && failure.compareAndSet(before, null)) {
            LOG.info("{} accepts writes again", dir);
        }
    }

    /**
     * Makes earlier writes durable.
     *
     * @throws StoreException if they may not be durable
     */
    void sync() {
        Failure before = failure.get();
        if (before != null && before.health == StoreHealth.NEEDS_REOPEN) {
            throw new StoreException(before.message, before.cause);
        }
        try {
            wal.sync();
        } catch (IOException e) {
            throw failed(permanent("cannot sync ", e));
        }
    }

    /** Accepts writes again, because the failed log has been discarded. */
    void resume() {
        failure.set(null);
    }

    /** Records a failed write. */
    StoreException failed(IOException e) {
        return failed(e instanceof DiskFullException ? outOfSpace(e) : permanent("cannot write to ", e));
    }

    private Failure outOfSpace(IOException e) {
        return new Failure(
                StoreHealth.OUT_OF_SPACE,
                "no space left in " + dir + ": free some space, and writes resume automatically within seconds",
                e);
    }

    private Failure permanent(String what, IOException e) {
        return new Failure(
                StoreHealth.NEEDS_REOPEN,
                what + dir + " (" + e.getMessage() + "): writes are suspended until it works again;"
                        + " check the disk",
                e);
    }

    private StoreException failed(Failure now) {
        Failure before =
                failure.getAndUpdate(last -> last != null && last.health == StoreHealth.NEEDS_REOPEN ? last : now);
        if (before == null || before.health != now.health) {
            LOG.error("{}", now.message, now.cause);
        }
        return new StoreException(now.message, now.cause, now.health == StoreHealth.OUT_OF_SPACE);
    }

    /** The writing side of a {@link Database}. Tests and {@link DiskFaults} replace it to inject failures. */
    interface Wal {
        /** Writes a batch atomically: visible on return, not durable. */
        void write(Batch batch) throws IOException;

        /** Makes earlier writes durable. Does not block {@link #write} on other threads. */
        void sync() throws IOException;
    }

    /** Whether a store accepts writes. It serves reads in every state. */
    enum StoreHealth {
        /** The store accepts writes. */
        WRITABLE,
        /**
         * The disk is full. Writes resume a few seconds after space is freed. Keep the store open until then, because
         * opening fails on a full disk, which would stop reads too.
         */
        OUT_OF_SPACE,
        /** The store rejects writes until it is closed and reopened. */
        NEEDS_REOPEN
    }
}
