package dev.likewise.simulations.sim;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.DeltaReader.DecodedDelta;
import dev.likewise.replication.wire.SnapshotHeads;
import dev.likewise.replication.wire.SnapshotHeads.Head;
import dev.likewise.replication.wire.SnapshotHeads.StagingMetadata;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The state that one shard of one node must hold after its last commit. Normally this is {@link #appliedRows}, the result of
 * all deltas in the applied vector. During a snapshot merge, each row is either in that state or in the state
 * {@link #mergedRows}, which also includes everything up to the snapshot's head.
 */
final class ExpectedShard {
    private final History history;
    private final int shard;
    private final ReplicaId self;
    private ShardState state = ShardState.EMPTY;
    private Rows appliedRows = new Rows();
    private Rows mergedRows = appliedRows;
    private Head head;
    private Staged staged;
    private boolean merged;

    /**
     * A staged snapshot.
     *
     * @param first the first stored chunk, or 0 if there is none
     * @param last the last stored chunk, or 0 if there is none
     */
    record Staged(long id, StagingMetadata metadata, int first, int last) {}

    ExpectedShard(History history, int shard, ReplicaId self) {
        this.history = history;
        this.shard = shard;
        this.self = self;
    }

    /** Compares two registers, independently of the code under test. */
    static boolean beats(LwwRegister one, LwwRegister other) {
        int byRank = Long.compare(one.body().rank(), other.body().rank());
        return byRank > 0 || (byRank == 0 && one.stamp().isAfter(other.stamp()));
    }

    static LwwRegister newer(LwwRegister a, LwwRegister b) {
        return beats(b, a) ? b : a;
    }

    /** The shard's state before the commit under test. */
    ShardState state() {
        return state;
    }

    /** Returns the rows that result from all applied deltas, including those of the commit under test. */
    Rows appliedRows() {
        return appliedRows;
    }

    /** Returns the rows that also include the snapshot being merged. Equals {@link #appliedRows} outside a merge. */
    Rows mergedRows() {
        return mergedRows;
    }

    /** The snapshot that was staged before the commit under test. */
    Optional<Staged> staged() {
        return Optional.ofNullable(staged);
    }

    /**
     * Returns whether a snapshot is complete, so that its rows may be merged into the registers and counter entries.
     */
    boolean isMerging() {
        return head != null;
    }

    /** The head of the snapshot that is being merged. */
    Head head() {
        return head;
    }

    /** Whether no delta is applied. */
    boolean isEmpty() {
        return state.applied().equals(VersionVector.EMPTY);
    }

    /** Returns whether a snapshot has been merged since the replica was created. */
    boolean isMerged() {
        return merged;
    }

    void apply(History.Entry entry, Consumer<RegisterKey> keys, Consumer<Subject> subjects) {
        appliedRows.apply(entry, keys, subjects);
        if (isMerging() && entry.delta().seq() > mergedRows.seq(entry.delta().origin())) {
            mergedRows.apply(entry, key -> {}, subject -> {});
        }
    }

    /**
     * Returns the applied vector after the merge: the join of {@code from} and the snapshot's head, except for the
     * replica's own log.
     */
    VersionVector vectorAfterMerge(VersionVector from) {
        Map<ReplicaId, LogPosition> others = new TreeMap<>(head.applied().asMap());
        others.remove(self);
        return VersionVector.merge(from, VersionVector.of(others));
    }

    /** Completes the merge of the snapshot. */
    void finishMerge() {
        merged = true;
        appliedRows = mergedRows;
        head = null;
    }

    /** Advances to the state after a commit that has passed its checks. */
    void committed(ShardReader store, boolean stageChanged) {
        state = store.state();
        if (stageChanged) {
            readStage(store);
        }
    }

    /** Rebuilds the state after the store has been reopened. */
    void reloaded(ShardReader store) {
        merged = false;
        state = store.state();
        appliedRows = new Rows(history, shard, state.applied());
        mergedRows = appliedRows;
        head = null;
        readStage(store);
    }

    private void readStage(ShardReader store) {
        staged = store.staged()
                .map(found ->
                        new Staged(found.id(), StagingMetadata.read(found.metadata()), found.first(), found.last()))
                .orElse(null);
        if (staged != null && staged.metadata().isComplete() && head == null) {
            head = SnapshotHeads.read(staged.metadata().head());
            mergedRows = new Rows(history, shard, vectorAfterMerge(state.applied()));
        }
    }

    /**
     * Registers and counter entries, computed from deltas independently of the code under test. A register is the write
     * with the highest rank and stamp, and a counter entry is the last value that its origin wrote. Tombstones are
     * never purged.
     */
    static final class Rows {
        private final Map<Subject, NavigableMap<String, StoredRegister>> registers = new HashMap<>();
        private final Map<Subject, NavigableMap<ReplicaId, CounterEntry>> counterEntries = new HashMap<>();
        private final Map<ReplicaId, Long> applied = new HashMap<>();

        private Rows() {}

        private Rows(History history, int shard, VersionVector applied) {
            applied.asMap().forEach((origin, position) -> {
                for (long seq = 1; seq <= position.seq(); seq++) {
                    apply(history.log(shard, origin).entry(seq), key -> {}, subject -> {});
                }
            });
        }

        private long seq(ReplicaId origin) {
            return applied.getOrDefault(origin, 0L);
        }

        /** Applies the next delta of its origin, and reports the keys and subjects that it changes. */
        private void apply(History.Entry entry, Consumer<RegisterKey> keys, Consumer<Subject> subjects) {
            ReplicaId origin = entry.delta().origin();
            long seq = entry.delta().seq();
            applied.put(origin, seq);
            for (DecodedDelta.Register tap : entry.decoded().registers()) {
                if (beats(tap.register(), register(tap.key()).register())) {
                    registers
                            .computeIfAbsent(tap.key().subject(), first -> new TreeMap<>())
                            .put(tap.key().element(), StoredRegister.of(tap.register(), seq));
                    keys.accept(tap.key());
                }
            }
            entry.decoded().counterEntries().forEach((subject, owned) -> {
                counterEntries
                        .computeIfAbsent(subject, first -> new TreeMap<>())
                        .putAll(owned.asMap());
                subjects.accept(subject);
            });
        }

        StoredRegister register(RegisterKey key) {
            NavigableMap<String, StoredRegister> members = registers.get(key.subject());
            return members == null ? StoredRegister.NONE : members.getOrDefault(key.element(), StoredRegister.NONE);
        }

        NavigableMap<ReplicaId, CounterEntry> entriesOf(Subject subject) {
            return counterEntries.getOrDefault(subject, Collections.emptyNavigableMap());
        }

        CounterEntry counterEntry(Subject subject, ReplicaId replica) {
            return entriesOf(subject).getOrDefault(replica, CounterEntry.ZERO);
        }

        void forEachRegister(BiConsumer<RegisterKey, StoredRegister> visitor) {
            registers.forEach((subject, members) ->
                    members.forEach((member, stored) -> visitor.accept(new RegisterKey(subject, member), stored)));
        }

        void forEachEntries(BiConsumer<Subject, NavigableMap<ReplicaId, CounterEntry>> visitor) {
            counterEntries.forEach(visitor);
        }
    }
}
