package dev.likewise.replication.store;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reads one shard of a store. Thread-safe. Each method may block on the disk, and sees all commits that returned before
 * the call, durable or not.
 *
 * <p>Methods throw {@link StoreException} if the disk fails, and {@link IllegalStateException} if the store is closed.
 * A failed call changes nothing.
 *
 * <p>A register whose bytes cannot be decoded is treated like one that the disk has lost: the store reports it to the
 * operator and reads on as if it were missing, so that anti-entropy can restore it from a peer. Only {@link #register}
 * and {@link #registerInMemory} throw {@link UnreadableRowException} for it. Nothing restores a column or a log record,
 * so reading an undecodable one throws.
 */
public interface ShardReader {
    /** The shard's state; {@link ShardState#EMPTY} in a new store. */
    ShardState state();

    /** The registers of some keys, in the order of the keys; {@link StoredRegister#NONE} for those that have none. */
    List<StoredRegister> registers(List<RegisterKey> keys);

    /**
     * One register for a client, who must not mistake an unreadable register for a missing one.
     *
     * @throws UnreadableRowException if the register cannot be decoded
     */
    default StoredRegister register(RegisterKey key) {
        return registers(List.of(key)).get(0);
    }

    /** As {@link #register}, without blocking. Returns {@code null} if the answer needs the disk. */
    default StoredRegister registerInMemory(RegisterKey key) {
        return register(key);
    }

    /**
     * A view for a scan that must account for what it skips. It also skips subjects with undecodable columns.
     *
     * @param skipped called on the reading thread each time that this view, or a moment of it, skips a row
     */
    default ShardReader skipping(Consumer<UnreadableRow> skipped) {
        return this;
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

    /** Like {@link #forEachRegister}, for one subject. */
    void forEachRegisterOf(Subject subject, BiConsumer<RegisterKey, StoredRegister> visitor);

    /**
     * The present members of a subject in the order of their ids, at one moment.
     *
     * @param after the last id of the previous call; "" to begin
     * @param limit the most members to return, at least 1; the store reads only these and the tombstones between them
     */
    List<PresentMember> presentMembers(Subject subject, String after, int limit);

    /**
     * As {@link #presentMembers}, in the reverse order.
     *
     * @param before the last id of the previous call; "" to begin at the end
     */
    List<PresentMember> presentMembersBefore(Subject subject, String before, int limit);

    /** A present member and its register. */
    record PresentMember(String member, Register register) {}

    /** The start and size of one origin's stored log. */
    LogExtent logExtent(ReplicaId origin);

    /**
     * Reads the purge queue of one origin, in the order of records and keys.
     *
     * @param origin the writer of the tombstones
     * @param after the last row of the previous call; empty to begin
     * @param lastSeq the last record to include
     * @param limit the most rows to return, at least 1
     */
    List<Tombstone> tombstones(ReplicaId origin, Optional<Tombstone> after, long lastSeq, int limit);

    /** The staged snapshot. A shard has at most one. */
    Optional<StagedSnapshot> staged();

    /** One chunk of the staged snapshot; {@code null} if it is missing. */
    byte[] stagedChunk(long id, int chunk);

    /** Opens a frozen view of the shard. The caller must close it. */
    ShardMoment moment();

    /** Visits all subjects that have columns in the order of the subjects, at one moment. */
    void forEachColumns(BiConsumer<Subject, PnVector> visitor);

    /**
     * The stored part of one origin's log.
     *
     * @param firstSeq the number of the first record; 0 if there is none
     * @param bytes the estimated size; it may omit records that are not in table files yet
     */
    record LogExtent(long firstSeq, long bytes) {
        /** No records. */
        public static final LogExtent NONE = new LogExtent(0, 0);
    }

    /**
     * One row of the purge queue.
     *
     * @param seq the number of the tombstone's record, in the log of its writer
     * @param key the key of the tombstone
     */
    record Tombstone(long seq, RegisterKey key) {}

    /**
     * The stored part of a snapshot that the shard is fetching or merging.
     *
     * @param id the id of the snapshot
     * @param notes chunk 0
     * @param first the number of the first stored chunk after the notes; 0 if there is none
     * @param last the number of the last stored chunk; 0 if there are only notes
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record StagedSnapshot(long id, byte[] notes, int first, int last) {}
}
