package dev.likewise.node.runtime.store;

import dev.likewise.crdt.Subject;
import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.node.work.UnreadableRows;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.UnreadableRowException;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Supplier;

/** Reports the undecodable rows of one store, and limits how many of them reads may skip. Thread-safe. */
final class RowDamage {
    private volatile UnreadableRows rows = new UnreadableRows();

    void reportTo(UnreadableRows target) {
        rows = target;
    }

    /**
     * Records an unreadable row.
     *
     * @throws StoreException if the column family has so many that skipping them would spread the corruption
     */
    void record(Family family, byte[] key, UnreadableRowException cause) {
        if (!rows.add(family.label(), Arrays.hashCode(key), cause.getMessage())) {
            throw new StoreException(
                    "more than " + UnreadableRows.ROWS_MAX + " rows of " + family.label()
                            + " cannot be read: rebuild this node from a peer or a backup",
                    cause);
        }
    }

    void announceCounter(Subject subject, int shard) {
        rows.announceCounter(subject, shard);
    }

    /** Decodes a row, or records it and returns empty. */
    <T> Optional<T> decodeOrSkip(Family family, byte[] key, Supplier<T> decoding) {
        try {
            return Optional.of(family.decode(key, decoding));
        } catch (UnreadableRowException e) {
            record(family, key, e);
            return Optional.empty();
        }
    }
}
