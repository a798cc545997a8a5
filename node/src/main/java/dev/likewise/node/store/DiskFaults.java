package dev.likewise.node.store;

import dev.likewise.node.api.Faults.DiskFault;
import dev.likewise.node.store.WritePath.Wal;
import dev.likewise.replication.store.StoreException;
import java.util.concurrent.TimeUnit;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * The fault that is injected into a disk. It lasts while stores are closed and opened, so each store gets the same
 * instance. Safe for all threads.
 */
public final class DiskFaults {
    private static final String WHY = "a fault put on this disk on purpose, see /v1/admin/disk";

    private DiskFault fault = DiskFault.NONE;

    /** Replaces the fault. The new fault also applies to syncs that are being delayed. */
    public synchronized void put(DiskFault now) {
        fault = now;
        notifyAll();
    }

    public synchronized DiskFault fault() {
        return fault;
    }

    /** Wraps a write-ahead log, so that the fault applies to it. */
    Wal on(Wal sound) {
        return new Wal() {
            @Override
            public void write(byte[] batch) throws RocksDBException {
                requireSound();
                sound.write(batch);
            }

            @Override
            public void sync() throws RocksDBException {
                requireSound();
                sound.sync();
                delay();
                // A failure that was injected during the delay also fails this sync.
                requireSound();
            }
        };
    }

    /** @throws StoreException if a failure is injected, because a broken disk could not open a store either */
    void requireReopenable() {
        if (fault().fail()) {
            throw new StoreException("the disk fails: " + WHY, null);
        }
    }

    private void requireSound() throws RocksDBException {
        if (fault().fail()) {
            throw new RocksDBException(WHY, new Status(Status.Code.IOError, Status.SubCode.None, "on purpose"));
        }
    }

    /** Waits for the fault's delay. A new fault with a shorter delay ends the wait sooner. */
    private synchronized void delay() {
        long begun = System.nanoTime();
        boolean interrupted = false;
        long left = leftMillis(begun);
        while (left > 0) {
            try {
                wait(left);
            } catch (InterruptedException e) {
                // The data is already synced, so an early return is safe.
                interrupted = true;
                break;
            }
            left = leftMillis(begun);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private long leftMillis(long begunNanos) {
        return fault.fsyncDelayMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
    }
}
