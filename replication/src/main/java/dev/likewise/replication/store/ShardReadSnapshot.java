package dev.likewise.replication.store;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A point-in-time view of one shard, which includes commits that are not durable yet. Any thread may use it, but only
 * one at a time. It holds resources of the store, so the caller must close it. All methods throw like those of
 * {@link ShardReader}.
 */
public interface ShardReadSnapshot extends AutoCloseable {
    /** The shard's state. */
    ShardState state();

    /** Returns the PN-counter of one subject, or {@link PnVector#EMPTY} if it has no entries. */
    PnVector counterEntries(Subject subject);

    /**
     * Returns a page of subjects with their counter entries, in subject order.
     *
     * @param after the last subject of the previous page; empty to begin
     * @param limit the maximum number of subjects, at least 1
     * @return empty at the end
     */
    List<SubjectCounter> counterEntries(Optional<Subject> after, int limit);

    /**
     * Returns a page of registers, in key order.
     *
     * @param after the last key of the previous page; empty to begin, or with the element "" to begin at a subject
     * @param limit the maximum number of registers, at least 1
     * @return empty at the end
     */
    List<KeyedRegister> registers(Optional<RegisterKey> after, int limit);

    /**
     * Returns a page of one subject's registers, in element order.
     *
     * @param after the last element of the previous page; "" to begin
     * @param limit the maximum number of registers, at least 1
     * @return empty at the end
     */
    List<KeyedRegister> registers(Subject subject, String after, int limit);

    /** Returns the registers of these keys in the same order, with {@link StoredRegister#NONE} for missing ones. */
    List<StoredRegister> registers(List<RegisterKey> keys);

    /** Returns those of the given rows that exist. */
    Set<ElementRow> elementRows(Collection<ElementRow> rows);

    /** Releases the snapshot. Idempotent. Closing the store also closes the snapshot. */
    @Override
    void close();

    /** A subject and its PN-counter. */
    record SubjectCounter(Subject subject, PnVector counterEntries) {}

    /** A register and its key. */
    record KeyedRegister(RegisterKey key, StoredRegister stored) {}
}
