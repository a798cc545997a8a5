package dev.likewise.simulations.sim;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.RecordReader.DecodedRecord;
import dev.likewise.replication.wire.SnapshotHeads;
import dev.likewise.replication.wire.SnapshotHeads.Head;
import dev.likewise.replication.wire.SnapshotHeads.StageNotes;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * What one shard of one node must hold after its last commit. Normally that is {@link #stands}: the state of all
 * records in the applied vector. While a snapshot is merged, each row is either in that state or {@link #ahead}: in the
 * state of the applied vector and the snapshot's head together.
 */
final class Expected {
    private final History history;
    private final int shard;
    private final ReplicaId self;
    private ShardState state = ShardState.EMPTY;
    private Rows stands = new Rows();
    private Rows ahead = stands;
    private Head head;
    private Staged staged;
    private boolean merged;

    /**
     * A staged snapshot.
     *
     * @param first the first chunk that is there, 0 if none is
     * @param last the last chunk that is there, 0 if none is
     */
    record Staged(long id, StageNotes notes, int first, int last) {}

    Expected(History history, int shard, ReplicaId self) {
        this.history = history;
        this.shard = shard;
        this.self = self;
    }

    /** The order of registers, said a second time and apart from the code under test. */
    static boolean beats(Register one, Register other) {
        int byRank = Long.compare(one.body().rank(), other.body().rank());
        return byRank > 0 || (byRank == 0 && one.stamp().isAfter(other.stamp()));
    }

    /** The shard's state before the commit under test. */
    ShardState state() {
        return state;
    }

    /** The rows of all applied records, those of the commit under test too. */
    Rows stands() {
        return stands;
    }

    /** The rows of all applied records and of the snapshot that is being merged; else the same as {@link #stands}. */
    Rows ahead() {
        return ahead;
    }

    /** The snapshot that was staged before the commit under test. */
    Optional<Staged> staged() {
        return Optional.ofNullable(staged);
    }

    /** Whether a snapshot is complete, so that its rows may go into registers and columns. */
    boolean isMerging() {
        return head != null;
    }

    /** The head of the snapshot that is being merged. */
    Head head() {
        return head;
    }

    /** Whether no record is applied. */
    boolean isEmpty() {
        return state.applied().equals(VersionVector.EMPTY);
    }

    /** Whether a snapshot was merged since the replica was made. */
    boolean isMerged() {
        return merged;
    }

    void apply(History.Entry entry, Consumer<RegisterKey> keys, Consumer<Subject> subjects) {
        stands.apply(entry, keys, subjects);
        if (isMerging() && entry.record().seq() > ahead.seq(entry.record().origin())) {
            ahead.apply(entry, key -> {}, subject -> {});
        }
    }

    /** The applied vector after the merge: the larger of {@code from} and the snapshot's head, but for the own log. */
    VersionVector raised(VersionVector from) {
        Map<ReplicaId, LogPosition> others = new TreeMap<>(head.applied().asMap());
        others.remove(self);
        return VersionVector.merge(from, VersionVector.of(others));
    }

    /** The merge of the snapshot has ended. */
    void raise() {
        merged = true;
        stands = ahead;
        head = null;
    }

    /** The commit has been checked. */
    void committed(ShardReader store, boolean stageChanged) {
        state = store.state();
        if (stageChanged) {
            readStage(store);
        }
    }

    /** The store was opened again. */
    void reloaded(ShardReader store) {
        merged = false;
        state = store.state();
        stands = new Rows(history, shard, state.applied());
        ahead = stands;
        head = null;
        readStage(store);
    }

    private void readStage(ShardReader store) {
        staged = store.staged()
                .map(found -> new Staged(found.id(), StageNotes.read(found.notes()), found.first(), found.last()))
                .orElse(null);
        if (staged != null && staged.notes().isComplete() && head == null) {
            head = SnapshotHeads.read(staged.notes().head());
            ahead = new Rows(history, shard, raised(state.applied()));
        }
    }

    /**
     * Registers and columns, computed from records without the code under test. A register is the tap with the highest
     * rank and stamp; a column is what its origin wrote last. Tombstones stay for ever.
     */
    static final class Rows {
        private final Map<Subject, NavigableMap<String, StoredRegister>> registers = new HashMap<>();
        private final Map<Subject, NavigableMap<ReplicaId, PnCounter>> columns = new HashMap<>();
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

        /** Applies the next record of its origin, and names what it changes. */
        private void apply(History.Entry entry, Consumer<RegisterKey> keys, Consumer<Subject> subjects) {
            ReplicaId origin = entry.record().origin();
            long seq = entry.record().seq();
            applied.put(origin, seq);
            for (DecodedRecord.Tap tap : entry.decoded().taps()) {
                if (beats(tap.register(), register(tap.key()).register())) {
                    registers
                            .computeIfAbsent(tap.key().subject(), first -> new TreeMap<>())
                            .put(tap.key().member(), StoredRegister.of(tap.register(), seq));
                    keys.accept(tap.key());
                }
            }
            entry.decoded().columns().forEach((subject, owned) -> {
                columns.computeIfAbsent(subject, first -> new TreeMap<>()).putAll(owned.asMap());
                subjects.accept(subject);
            });
        }

        StoredRegister register(RegisterKey key) {
            NavigableMap<String, StoredRegister> members = registers.get(key.subject());
            return members == null ? StoredRegister.NONE : members.getOrDefault(key.member(), StoredRegister.NONE);
        }

        NavigableMap<ReplicaId, PnCounter> columnsOf(Subject subject) {
            return columns.getOrDefault(subject, Collections.emptyNavigableMap());
        }

        PnCounter column(Subject subject, ReplicaId replica) {
            return columnsOf(subject).getOrDefault(replica, PnCounter.ZERO);
        }

        void forEachRegister(BiConsumer<RegisterKey, StoredRegister> visitor) {
            registers.forEach((subject, members) ->
                    members.forEach((member, stored) -> visitor.accept(new RegisterKey(subject, member), stored)));
        }

        void forEachColumns(BiConsumer<Subject, NavigableMap<ReplicaId, PnCounter>> visitor) {
            columns.forEach(visitor);
        }
    }
}
