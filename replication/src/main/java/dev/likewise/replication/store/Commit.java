package dev.likewise.replication.store;

import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/**
 * Everything that one step changes in one shard: all of it is written, or none.
 *
 * @param shard the shard's number
 * @param registers registers replaced, each key once
 * @param columns columns to be written, absolute
 * @param records log records to be kept, own and applied, in order
 * @param trims for some origins the number of the last record to be erased, with all before it
 * @param stage changes of the snapshot that is on its way in, in order
 * @param memberRows rows of members' lists made anew, each once, after those that follow from {@code registers}
 * @param state the shard's small state after the step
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

    /** A commit that makes no rows anew. */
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
     * One register replaced. A store finds in {@code before} which derived rows (a member's list, the tombstone queue) it has
     * to drop.
     *
     * @param key the register's key
     * @param before what the store holds now
     * @param after what it is to hold; {@link StoredRegister#NONE} erases
     */
    public record RegisterWrite(RegisterKey key, StoredRegister before, StoredRegister after) {}

    /** One change of the snapshot that a shard stages; its chunks are numbered from 0, where the receiver keeps its notes. */
    public sealed interface StageWrite {
        /** Which snapshot. */
        long id();

        /**
         * Writes one chunk, or overwrites it.
         *
         * @param content shared, never to be changed
         */
        @SuppressWarnings("ArrayRecordComponent") // compared by nobody
        record Put(long id, int chunk, byte[] content) implements StageWrite {}

        /** Erases the chunks {@code first} to {@code last}, those that are there. */
        record Erase(long id, int first, int last) implements StageWrite {}
    }

    /**
     * One derived row made anew, whatever the store holds there: for rows that an audit found wrong. All other rows are
     * derived from {@link RegisterWrite} by the store itself.
     *
     * @param row which
     * @param there whether it is to be there
     */
    public record MemberRowWrite(MemberRow row, boolean there) {}
}
