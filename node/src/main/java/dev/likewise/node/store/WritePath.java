package dev.likewise.node.store;

import dev.likewise.replication.store.StoreException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and syncs the WAL, and decides what is allowed after a failure. Safe for all threads.
 *
 * <ul>
 *   <li>A write finds the disk full. RocksDB heals itself when there is room again, but a sync meanwhile makes the
 *       error permanent. So syncs are refused until a write has succeeded.
 *   <li>Any other write fails, or a sync fails. This is permanent: the state of the kernel's pages is unknown, so a
 *       retry could report lost data as durable. Writes are refused until the store is opened again.
 * </ul>
 *
 * <p>A sync that is running when a write fails cannot be cancelled. It fails too, and the error is permanent.
 */
final class WritePath {
    private static final Logger LOG = LoggerFactory.getLogger(WritePath.class);

    /** Compared by identity, so that a successful write clears only a failure from before that write. */
    private static final class Failure {
        private final StoreHealth health;
        private final String message;
        private final RocksDBException cause;

        private Failure(StoreHealth health, String message, RocksDBException cause) {
            this.health = health;
            this.message = message;
            this.cause = cause;
        }
    }

    private final Path dir;
    private final Wal wal;
    private final AtomicReference<Failure> failure = new AtomicReference<>();

    /** @param dir named in messages */
    WritePath(Path dir, Wal wal) {
        this.dir = dir;
        this.wal = wal;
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
    void write(byte[] batch) {
        Failure before = failure.get();
        if (before != null && before.health == StoreHealth.NEEDS_REOPEN) {
            throw new StoreException(before.message, before.cause);
        }
        try {
            wal.write(batch);
        } catch (RocksDBException e) {
            throw failed(isNoSpace(e) ? outOfSpace(e) : permanent("cannot write to ", e));
        }
        if (before != null && failure.compareAndSet(before, null)) {
            LOG.info("{} takes writes again", dir);
        }
    }

    /**
     * Makes earlier writes durable.
     *
     * @throws StoreException if they may not be durable
     */
    void sync() {
        Failure before = failure.get();
        if (before != null) {
            throw new StoreException(before.message, before.cause);
        }
        try {
            wal.sync();
        } catch (RocksDBException e) {
            throw failed(permanent("cannot sync ", e));
        }
    }

    private Failure outOfSpace(RocksDBException e) {
        return new Failure(
                StoreHealth.OUT_OF_SPACE,
                "no space left in " + dir + ": free some, and writes go on by themselves within seconds",
                e);
    }

    private Failure permanent(String what, RocksDBException e) {
        return new Failure(
                StoreHealth.NEEDS_REOPEN,
                what + dir + " (" + e.getMessage() + "): nothing more is written until the store is opened again;"
                        + " check the disk",
                e);
    }

    private StoreException failed(Failure now) {
        Failure before =
                failure.getAndUpdate(last -> last != null && last.health == StoreHealth.NEEDS_REOPEN ? last : now);
        if (before == null || before.health != now.health) {
            LOG.error("{}", now.message, now.cause);
        }
        return new StoreException(now.message, now.cause);
    }

    /** Whether the cause is a full disk. */
    static boolean isNoSpace(RocksDBException e) {
        Status status = e.getStatus();
        return status != null
                && status.getCode() == Status.Code.IOError
                && status.getSubCode() == Status.SubCode.NoSpace;
    }

    /** The write-ahead log of a {@link Database}. Tests and {@link DiskFaults} replace it to inject failures. */
    interface Wal {
        /** Writes a batch, see {@link BatchWriter}, atomically: visible on return, not durable. */
        void write(byte[] batch) throws RocksDBException;

        /** Makes earlier writes durable. Does not block {@link #write} on other threads. */
        void sync() throws RocksDBException;
    }

    /** Whether a store takes writes. It serves reads in every state. */
    enum StoreHealth {
        /** The store takes writes. */
        WRITABLE,
        /**
         * The disk is full. Writes succeed again some seconds after there is room. Keep the store open meanwhile:
         * opening fails on a full disk, and then reads stop too.
         */
        OUT_OF_SPACE,
        /** The store takes no writes until it is closed and opened again. */
        NEEDS_REOPEN
    }
}
