package dev.likewise.replication.store;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A frozen view of one shard. It includes commits that are not durable yet, and no later ones. Any thread may use it,
 * but only one at a time. It holds resources of the store, so the caller must close it. All methods throw like those of
 * {@link ShardReader}.
 */
public interface ShardMoment extends AutoCloseable {
    /** The shard's state. */
    ShardState state();

    /** All columns of one subject; {@link PnVector#EMPTY} if it has none. */
    PnVector columns(Subject subject);

    /**
     * Some subjects with their columns, in the order of the subjects.
     *
     * @param after the subject before the first one wanted; empty to begin
     * @param limit how many at most, at least 1
     * @return empty at the end
     */
    List<SubjectColumns> columns(Optional<Subject> after, int limit);

    /**
     * Some registers, in the order of their keys.
     *
     * @param after the key before the first one wanted; empty to begin
     * @param limit how many at most, at least 1
     * @return empty at the end
     */
    List<KeyedRegister> registers(Optional<RegisterKey> after, int limit);

    /**
     * Some registers of one subject, in the order of the members.
     *
     * @param after the member before the first one wanted; "" to begin
     * @param limit how many at most, at least 1
     * @return empty at the end
     */
    List<KeyedRegister> registers(Subject subject, String after, int limit);

    /** The registers of some keys, in the order of the keys; {@link StoredRegister#NONE} for those that have none. */
    List<StoredRegister> registers(List<RegisterKey> keys);

    /** Returns those of the given rows that exist. */
    Set<MemberRow> memberRows(Collection<MemberRow> rows);

    /** Frees the view. Closing twice does nothing. Closing the store also closes the view. */
    @Override
    void close();

    /** All columns of one subject. */
    record SubjectColumns(Subject subject, PnVector columns) {}

    /** A register and its key. */
    record KeyedRegister(RegisterKey key, StoredRegister stored) {}
}
