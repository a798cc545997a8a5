package dev.likewise.node.api;

import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import java.util.Optional;

/**
 * Looks up the idempotency records of this region, each of which is kept for at least {@link #KEPT_DAYS}.
 * Thread-safe.
 */
public interface IdempotencyRecords {
    /** The number of whole days for which a record is kept after the day of its tap. */
    int KEPT_DAYS = 1;

    /**
     * Finds a record, and may block on the disk. The record is durable on some node, unless a tap with this key is
     * still in flight.
     *
     * @throws dev.likewise.replication.store.StoreException if the store cannot determine whether the record exists
     */
    Optional<IdempotencyRecord> find(String user, IdempotencyKey key);

    /** Finds the record of a tap that has an idempotency key. */
    default Optional<IdempotencyRecord> find(TapRequest tap) {
        return find(tap.user(), tap.idempotencyKey().orElseThrow());
    }

    /** Returns true if memory alone proves that there is no such record. Never blocks or throws. */
    default boolean isKnownAbsent(String user, IdempotencyKey key) {
        return false;
    }
}
