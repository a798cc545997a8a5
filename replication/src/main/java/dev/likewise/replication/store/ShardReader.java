package dev.likewise.replication.store;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Reads one shard of a store. All methods may be called from any thread at any time, may block for a disk read, and see
 * every commit that returned before they were called, durable or not. All throw {@link StoreException} if the disk fails
 * and {@link IllegalStateException} after the store was closed; neither leaves anything half done.
 */
public interface ShardReader {
    /** The shard's small state; {@link ShardState#EMPTY} in a new store. */
    ShardState state();

    /** The registers of some keys, in the order of the keys; {@link StoredRegister#NONE} for those that have none. */
    List<StoredRegister> registers(List<RegisterKey> keys);

    /** One register, without waiting for a disk: {@code null} if it may be there only. */
    default StoredRegister registerInMemory(RegisterKey key) {
        return registers(List.of(key)).get(0);
    }

    /** All columns of one subject; {@link PnVector#EMPTY} if it has none. */
    PnVector columns(Subject subject);

    /**
     * Consecutive records of one origin.
     *
     * @param afterSeq the number before the first one wanted, at least 0
     * @param maxBytes where to stop; the first record is returned even if it is larger
     * @return in order, without gaps; empty if the record after {@code afterSeq} is not there
     */
    List<StoredRecord> records(ReplicaId origin, long afterSeq, int maxBytes);

    /**
     * Visits all registers in the order of their keys, at one moment: commits that return during the call are not seen.
     *
     * @param visitor called for each on the calling thread; an exception it throws ends the visit
     */
    void forEachRegister(BiConsumer<RegisterKey, StoredRegister> visitor);

    /** As {@link #forEachRegister}, of one subject only. */
    void forEachRegisterOf(Subject subject, BiConsumer<RegisterKey, StoredRegister> visitor);

    /**
     * The present members of a subject in the order of their ids, at one moment.
     *
     * @param after the id before the first one wanted, "" to begin
     * @param limit how many at most, at least 1; reads no further than that, but for tombstones on the way
     */
    List<PresentMember> presentMembers(Subject subject, String after, int limit);

    /** One member of a subject, and when it became one. */
    record PresentMember(String member, Register register) {}

    /** What there is of one origin's log. */
    LogExtent logExtent(ReplicaId origin);

    /**
     * Tombstones by where they came from, in the order of records and keys.
     *
     * @param origin whose log carried them
     * @param after the row before the first one wanted; empty to begin
     * @param lastSeq the last record to look at
     * @param limit how many at most, at least 1
     */
    List<Tombstone> tombstones(ReplicaId origin, Optional<Tombstone> after, long lastSeq, int limit);

    /** The snapshot that is on its way in; a shard has one at the most. */
    Optional<StagedSnapshot> staged();

    /** One chunk of it, {@code null} if it is not there. */
    byte[] stagedChunk(long id, int chunk);

    /** The shard as it is now, to be read later; whoever asks has to close it. */
    ShardMoment moment();

    /** Visits all subjects that have columns in the order of the subjects, at one moment. */
    void forEachColumns(BiConsumer<Subject, PnVector> visitor);

    /**
     * What a shard holds of one origin's log.
     *
     * @param firstSeq the number of the first record, 0 if there is none
     * @param bytes about how much all of it takes; may lag behind by what is not in table files yet
     */
    record LogExtent(long firstSeq, long bytes) {
        /** Nothing. */
        public static final LogExtent NONE = new LogExtent(0, 0);
    }

    /**
     * One row of the purge queue: where a tombstone stands.
     *
     * @param seq the number of the record that carried it, in the log of its stamp's replica
     * @param key where the tombstone stands
     */
    record Tombstone(long seq, RegisterKey key) {}

    /**
     * What a shard holds of a snapshot on its way in.
     *
     * @param id which snapshot
     * @param notes chunk 0
     * @param first the number of the first other chunk that is there, 0 if there is none
     * @param last the number of the last other chunk that is there, 0 if there is none
     */
    @SuppressWarnings("ArrayRecordComponent") // compared by nobody
    record StagedSnapshot(long id, byte[] notes, int first, int last) {}
}
