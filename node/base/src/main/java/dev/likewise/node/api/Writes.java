package dev.likewise.node.api;

import dev.likewise.crdt.UserRange;
import java.util.List;
import java.util.Optional;

/** The port through which all writes enter a node or a gateway. Thread-safe, and never blocks. */
public interface Writes {
    /**
     * Submits a single write, for which a user is waiting. It is rejected rather than delayed under overload.
     *
     * @return {@link SubmitResult#ACCEPTED} if one of the write's handlers will be called. Otherwise the write has no effect,
     *     and neither handler is called.
     */
    SubmitResult submit(PendingWrite write);

    /**
     * Like {@link #submit(PendingWrite)}, for a caller that limits its writes in flight. Under overload, such a write
     * is delayed rather than rejected, until the queue is full. Writes of both kinds that have the same
     * element, such as a user, keep their order within a shard. Others may overtake one that waits for the disk.
     */
    default SubmitResult submitBulk(PendingWrite write) {
        return submit(write);
    }

    /**
     * Submits bulk writes in order, and stops at the first one that is rejected. Does not retain the list.
     *
     * @return the number of writes that were accepted
     */
    default int submit(List<? extends PendingWrite> writes) {
        int accepted = 0;
        while (accepted < writes.size() && submitBulk(writes.get(accepted)) == SubmitResult.ACCEPTED) {
            accepted++;
        }
        return accepted;
    }

    /** Returns whether any write queue is more than half full, in which case bulk writers should back off. */
    boolean isBusy();

    /**
     * Returns false if the process was paused while the write may have been waiting. Such a write is rejected (ADR
     * 0015).
     */
    boolean isAgeKnown(TapRequest.Age age);

    /** Returns why writes are currently rejected, or empty if they are accepted. */
    Optional<String> rejection();

    /** Returns the users whose writes are accepted. A write for any other user is {@link SubmitResult#MISDIRECTED}. */
    default UserRange range() {
        return UserRange.ALL;
    }

    /** The result of submitting a write. */
    enum SubmitResult {
        /** The write was accepted, and will complete. */
        ACCEPTED,
        /** The write queue is full or too slow: 503 with {@code Retry-After}. */
        OVERLOADED,
        /** Writes are rejected for the reason that {@link #rejection} returns: 503. */
        NOT_WRITABLE,
        /** The register belongs to another cell: 421. */
        MISDIRECTED
    }
}
