package dev.likewise.node.api;

import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import java.util.Optional;

/**
 * Looks up the idempotency records of this region, each of which is kept for at least {@code idempotency-ttl}.
 * Thread-safe.
 */
public interface IdempotencyRecords {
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
