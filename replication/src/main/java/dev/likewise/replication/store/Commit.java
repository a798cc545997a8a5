package dev.likewise.replication.store;

import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/**
 * All changes of one step in one shard. The store writes them atomically.
 *
 * @param shard the shard's number
 * @param registers the replaced registers, each key once
 * @param columns the changed columns, as absolute values
 * @param records new log records of all origins, in order
 * @param trims for some origins, the number of the record up to which the log is erased
 * @param stage changes of the staged snapshot, in order
 * @param memberRows repaired rows of members' lists, each once; written after the rows derived from {@code registers}
 * @param state the shard's state after the step
 */
public record Commit(
        int shard,
        List<RegisterWrite> registers,
        NavigableMap<Subject, NavigableMap<ReplicaId, PnCounter>> columns,
        List<StoredRecord> records,
        Map<ReplicaId, Long> trims,
        List<StageWrite> stage,
        List<MemberRowWrite> memberRows,
        ShardState state) {

    /** A commit without repaired rows. */
    public Commit(
            int shard,
            List<RegisterWrite> registers,
            NavigableMap<Subject, NavigableMap<ReplicaId, PnCounter>> columns,
            List<StoredRecord> records,
            Map<ReplicaId, Long> trims,
            List<StageWrite> stage,
            ShardState state) {
        this(shard, registers, columns, records, trims, stage, List.of(), state);
    }

    /** A commit that neither trims nor stages. */
    public Commit(
            int shard,
            List<RegisterWrite> registers,
            NavigableMap<Subject, NavigableMap<ReplicaId, PnCounter>> columns,
            List<StoredRecord> records,
            ShardState state) {
        this(shard, registers, columns, records, Map.of(), List.of(), state);
    }

    /**
     * Replaces one register.
     *
     * @param key the register's key
     * @param before the stored register; it tells the store which row of a member's list or of the purge queue to erase
     * @param after the new register; {@link StoredRegister#NONE} erases the key
     */
    public record RegisterWrite(RegisterKey key, StoredRegister before, StoredRegister after) {}

    /** One change of a staged snapshot. Chunk 0 holds the receiver's notes. */
    public sealed interface StageWrite {
        /** The id of the snapshot. */
        long id();

        /**
         * Writes one chunk, or overwrites it.
         *
         * @param content shared, never to be changed
         */
        @SuppressWarnings("ArrayRecordComponent") // never compared
        record Put(long id, int chunk, byte[] content) implements StageWrite {}

        /** Erases the chunks {@code first} to {@code last}, inclusive. Some may be missing. */
        record Erase(long id, int first, int last) implements StageWrite {}
    }

    /**
     * Repairs a row of a member's list after an audit. The store derives all other rows from {@link RegisterWrite}.
     *
     * @param row the row
     * @param there true to write the row, false to erase it
     */
    public record MemberRowWrite(MemberRow row, boolean there) {}
}
