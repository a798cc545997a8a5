package dev.likewise.node.runtime.store;

import dev.likewise.node.api.Faults.DiskFault;
import dev.likewise.node.runtime.store.WritePath.Wal;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * The fault currently injected into a disk. It outlives closing and reopening the store, so every store of a node
 * shares one instance. Thread-safe.
 */
public final class DiskFaults {
    private static final String MESSAGE = "injected disk fault, see /v1/admin/disk";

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
    Wal on(Wal delegate) {
        return new Wal() {
            @Override
            public void write(Batch batch) throws IOException {
                failIfInjected();
                delegate.write(batch);
            }

            @Override
            public void sync() throws IOException {
                failIfInjected();
                delegate.sync();
                delay();
                // A failure that was injected during the delay also fails this sync.
                failIfInjected();
            }
        };
    }

    /**
     * @throws StoreException if a failure is injected, because a broken disk could not reopen a store either
     */
    void requireReopenable() {
        if (fault().fail()) {
            throw new StoreException("disk failure: " + MESSAGE, null);
        }
    }

    private void failIfInjected() throws IOException {
        if (fault().fail()) {
            throw new IOException(MESSAGE);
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
