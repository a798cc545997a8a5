package dev.likewise.replication.store;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reads one shard of a store. Thread-safe. Each method may block on disk I/O, and sees all commits that returned before
 * the call, durable or not.
 *
 * <p>Methods throw {@link StoreException} if the disk fails, and {@link IllegalStateException} if the store is closed.
 * A failed call changes nothing.
 *
 * <p>A register that cannot be decoded is treated as lost: the store reports it to the operator and continues as if it
 * were missing, so that anti-entropy can restore it from a peer. Only {@link #register} and {@link #registerInMemory}
 * throw {@link UnreadableRowException} for it. Reading an undecodable delta throws, and so does reading an undecodable
 * counter, except through {@link #skipping}.
 */
public interface ShardReader {
    /** The shard's state; {@link ShardState#EMPTY} in a new store. */
    ShardState state();

    /** Returns the registers of these keys in the same order, with {@link StoredRegister#NONE} for missing ones. */
    List<StoredRegister> registers(List<RegisterKey> keys);

    /**
     * Returns one register for a client, which must not mistake an unreadable register for a missing one.
     *
     * @throws UnreadableRowException if the register cannot be decoded
     */
    default StoredRegister register(RegisterKey key) {
        return registers(List.of(key)).get(0);
    }

    /** Like {@link #register}, but does not block. Returns {@code null} if the lookup needs the disk. */
    default StoredRegister registerInMemory(RegisterKey key) {
        return register(key);
    }

    /**
     * Returns a view for scans that must account for skipped rows. It also skips undecodable counter entries.
     *
     * @param skipped called on the reading thread whenever this view, or a read snapshot of it, skips a row
     */
    default ShardReader skipping(Consumer<UnreadableRow> skipped) {
        return this;
    }

    /** Returns the PN-counter of one subject, or {@link PnVector#EMPTY} if it has no entries. */
    PnVector counterEntries(Subject subject);

    /** Returns the PN-counters of these subjects in the same order. A store may read them concurrently. */
    default List<PnVector> counters(List<Subject> subjects) {
        return subjects.stream().map(this::counterEntries).toList();
    }

    /** Like {@link #counterEntries}, but does not block. Returns {@code null} if the lookup may need the disk. */
    default PnVector counterEntriesInMemory(Subject subject) {
        return counterEntries(subject);
    }

    /** Returns whether {@link #counterEntries} would not need the disk at present. Does not block. */
    default boolean isCounterInMemory(Subject subject) {
        return true;
    }

    /**
     * Returns consecutive deltas of one origin.
     *
     * @param afterSeq the sequence number before the first one wanted, at least 0
     * @param maxBytes the size limit; the first delta is returned even if it is larger
     * @return in order and without gaps; empty if the delta after {@code afterSeq} is not stored
     */
    List<StoredDelta> deltas(ReplicaId origin, long afterSeq, int maxBytes);

    /**
     * Visits all registers in key order, from one read snapshot, so commits that return during the call are not seen.
     *
     * @param visitor called for each on the calling thread; an exception that it throws ends the iteration
     */
    void forEachRegister(BiConsumer<RegisterKey, StoredRegister> visitor);

    /** Like {@link #forEachRegister}, for one subject. */
    void forEachRegisterOf(Subject subject, BiConsumer<RegisterKey, StoredRegister> visitor);

    /**
     * Returns the present elements of a subject in id order, from one read snapshot.
     *
     * @param after the last id of the previous call; "" to begin
     * @param limit the maximum number of elements, at least 1; the store reads only these and the tombstones between
     *     them
     */
    List<PresentElement> presentElements(Subject subject, String after, int limit);

    /**
     * Like {@link #presentElements}, in reverse order.
     *
     * @param before the last id of the previous call; "" to begin at the end
     */
    List<PresentElement> presentElementsBefore(Subject subject, String before, int limit);

    /** Returns the named relations that have a register, which may be absent or unreadable. Needs one seek for each. */
    default SortedSet<Relation> namedRelations() {
        SortedSet<Relation> found = new TreeSet<>();
        ShardReader reader = skipping(
                row -> row.key().ifPresent(key -> found.add(key.subject().relation())));
        try (ShardReadSnapshot snapshot = reader.readSnapshot()) {
            Relation last = Relation.of(Relation.NAMED_OF_POSTS);
            while (Relation.hasNames(last.id())) {
                List<ShardReadSnapshot.KeyedRegister> next =
                        snapshot.registers(Optional.of(new RegisterKey(new Subject(last, Ids.LAST), Ids.LAST)), 1);
                if (next.isEmpty()) {
                    break;
                }
                last = next.get(0).key().subject().relation();
                found.add(last);
            }
        }
        found.removeIf(relation -> !relation.isNamed());
        return found;
    }

    /** A present element and its register. */
    record PresentElement(String element, LwwRegister register) {}

    /** The start and size of one origin's stored log. */
    LogExtent logExtent(ReplicaId origin);

    /**
     * Reads the purge queue of one origin, ordered by sequence number and key.
     *
     * @param origin the writer of the tombstones
     * @param after the last row of the previous call; empty to begin
     * @param firstSeq the sequence number at which to begin if {@code after} is empty; at most {@code lastSeq}
     * @param lastSeq the last sequence number to include
     * @param limit the maximum number of rows, at least 1
     */
    List<Tombstone> tombstones(ReplicaId origin, Optional<Tombstone> after, long firstSeq, long lastSeq, int limit);

    /** The staged snapshot. A shard has at most one. */
    Optional<StagedSnapshot> staged();

    /** One chunk of the staged snapshot; {@code null} if it is missing. */
    byte[] stagedChunk(long id, int chunk);

    /** Opens a point-in-time view of the shard. The caller must close it. */
    ShardReadSnapshot readSnapshot();

    /** Visits all subjects that have counter entries, in subject order, from one read snapshot. */
    void forEachCounter(BiConsumer<Subject, PnVector> visitor);

    /**
     * The stored part of one origin's log.
     *
     * @param firstSeq the sequence number of the first delta; 0 if there is none
     * @param bytes the estimated size, which may omit deltas that are not in table files yet
     */
    record LogExtent(long firstSeq, long bytes) {
        /** An empty log. */
        public static final LogExtent NONE = new LogExtent(0, 0);
    }

    /**
     * One row of the purge queue.
     *
     * @param seq the sequence number of the tombstone's delta, in the log of its writer
     * @param key the key of the tombstone
     */
    record Tombstone(long seq, RegisterKey key) {}

    /**
     * The stored part of a snapshot that the shard is fetching or merging.
     *
     * @param id the id of the snapshot
     * @param metadata the staging metadata, which is chunk 0
     * @param first the number of the first stored chunk after the metadata; 0 if there is none
     * @param last the number of the last stored chunk; 0 if there is only metadata
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record StagedSnapshot(long id, byte[] metadata, int first, int last) {}
}
