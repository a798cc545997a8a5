package dev.likewise.replication.memory;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.ElementRowWrite;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.Commit.StageWrite;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReader.LogExtent;
import dev.likewise.replication.store.ShardReader.StagedSnapshot;
import dev.likewise.replication.store.ShardReader.Tombstone;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The current content of one shard, durable or not. Each commit returns a {@link Change} that can undo it. */
final class ShardImage {
    final NavigableMap<RegisterKey, StoredRegister> registers;
    final NavigableMap<Subject, PnVector> counterEntries;
    final Log log;
    final DerivedRows derived;
    final Stage stage;
    private ShardState state;

    ShardImage() {
        registers = new TreeMap<>();
        counterEntries = new TreeMap<>();
        log = new Log();
        derived = new DerivedRows();
        stage = new Stage();
        state = ShardState.EMPTY;
    }

    private ShardImage(ShardImage other) {
        registers = new TreeMap<>(other.registers);
        counterEntries = new TreeMap<>(other.counterEntries);
        log = other.log.copy();
        derived = other.derived.copy();
        stage = other.stage.copy();
        state = other.state;
    }

    ShardImage copy() {
        return new ShardImage(this);
    }

    ShardState state() {
        return state;
    }

    StoredRegister register(RegisterKey key) {
        return registers.getOrDefault(key, StoredRegister.NONE);
    }

    PnVector entriesOf(Subject subject) {
        return counterEntries.getOrDefault(subject, PnVector.EMPTY);
    }

    /** A view of one subject's registers. */
    NavigableMap<RegisterKey, StoredRegister> registersOf(Subject subject) {
        return of(subject, "", registers);
    }

    /** A view of one subject's registers after an element. An id with a NUL appended is its immediate successor. */
    static NavigableMap<RegisterKey, StoredRegister> of(
            Subject subject, String after, NavigableMap<RegisterKey, StoredRegister> registers) {
        Subject next = new Subject(subject.relation(), subject.id() + '\0');
        return registers.subMap(new RegisterKey(subject, after), false, new RegisterKey(next, ""), false);
    }

    /**
     * Applies one commit atomically.
     *
     * @param retired the replicas whose counter entries may shrink, because they are derived from the registers
     * @throws IllegalStateException if it violates the driver's contract
     */
    Change apply(Commit commit, Set<ReplicaId> retired) {
        ContractCheck.check(commit, this, retired);
        Map<Subject, PnVector> entriesBefore = new TreeMap<>();
        ShardState stateBefore = state;
        commit.registers().forEach(write -> put(write.key(), write.before(), write.after()));
        commit.counters().forEach((subject, write) -> {
            entriesBefore.put(subject, write.before());
            put(subject, write.after());
        });
        commit.deltas().forEach(log::add);
        List<StoredDelta> trimmed = new ArrayList<>();
        commit.trims().forEach((origin, last) -> trimmed.addAll(log.trim(origin, last)));
        Deque<StageWrite> stageBefore = new ArrayDeque<>();
        commit.stage().forEach(write -> stage.apply(write).forEach(stageBefore::addFirst));
        // Explicit rows come last, so that they override the rows derived from the registers.
        Deque<ElementRowWrite> elementRowsBefore = new ArrayDeque<>();
        commit.elementRows().forEach(write -> elementRowsBefore.addFirst(derived.write(write)));
        state = commit.state();
        return new Change(
                commit.shard(),
                List.copyOf(commit.registers()),
                entriesBefore,
                List.copyOf(commit.deltas()),
                trimmed,
                List.copyOf(stageBefore),
                List.copyOf(elementRowsBefore),
                stateBefore);
    }

    /** Reverts the most recently applied change. */
    void undo(Change change) {
        change.elementRowsBefore().forEach(derived::write);
        for (RegisterWrite write : change.registers()) {
            put(write.key(), write.after(), write.before());
        }
        change.entriesBefore().forEach(this::put);
        change.stageBefore().forEach(stage::apply);
        change.trimmed().forEach(log::add);
        change.deltas().forEach(log::remove);
        state = change.stateBefore();
    }

    private void put(RegisterKey key, StoredRegister before, StoredRegister after) {
        if (after.isNone()) {
            registers.remove(key);
        } else {
            registers.put(key, after);
        }
        derived.replace(key, before, after);
    }

    private void put(Subject subject, PnVector after) {
        if (after.isEmpty()) {
            counterEntries.remove(subject);
        } else {
            counterEntries.put(subject, after);
        }
    }

    /**
     * The undo information of one commit.
     *
     * @param shard the shard's number
     * @param registers the replaced registers
     * @param entriesBefore the old counter entries of the written subjects
     * @param deltas the deltas appended to the log
     * @param trimmed the deltas trimmed from the log
     * @param stageBefore the writes that restore the staged snapshot, in order
     * @param elementRowsBefore the writes that restore explicitly written rows, in order
     * @param stateBefore the shard's old state
     */
    record Change(
            int shard,
            List<RegisterWrite> registers,
            Map<Subject, PnVector> entriesBefore,
            List<StoredDelta> deltas,
            List<StoredDelta> trimmed,
            List<StageWrite> stageBefore,
            List<ElementRowWrite> elementRowsBefore,
            ShardState stateBefore) {}

    /** The delta logs of one shard, by origin and sequence number. A snapshot can leave gaps. */
    static final class Log {
        private final Map<ReplicaId, NavigableMap<Long, StoredDelta>> origins = new HashMap<>();

        Log copy() {
            Log copy = new Log();
            origins.forEach((origin, deltas) -> copy.origins.put(origin, new TreeMap<>(deltas)));
            return copy;
        }

        void add(StoredDelta delta) {
            origins.computeIfAbsent(delta.origin(), origin -> new TreeMap<>()).put(delta.seq(), delta);
        }

        void remove(StoredDelta delta) {
            origins.get(delta.origin()).remove(delta.seq());
        }

        /** Removes a prefix of one origin's log, and returns the removed deltas. */
        List<StoredDelta> trim(ReplicaId origin, long last) {
            NavigableMap<Long, StoredDelta> deltas = origins.getOrDefault(origin, new TreeMap<>());
            NavigableMap<Long, StoredDelta> front = deltas.headMap(last, true);
            List<StoredDelta> trimmed = List.copyOf(front.values());
            front.clear();
            return trimmed;
        }

        /** See {@link dev.likewise.replication.store.ShardReader#logExtent}. */
        LogExtent extent(ReplicaId origin) {
            NavigableMap<Long, StoredDelta> deltas = origins.get(origin);
            return deltas == null || deltas.isEmpty()
                    ? LogExtent.NONE
                    : new LogExtent(
                            deltas.firstKey(),
                            deltas.values().stream()
                                    .mapToLong(delta -> 2L * Long.BYTES + delta.bytes().length)
                                    .sum());
        }

        /** See {@link dev.likewise.replication.store.ShardReader#deltas}. */
        List<StoredDelta> read(ReplicaId origin, long afterSeq, int maxBytes) {
            List<StoredDelta> found = new ArrayList<>();
            long bytes = 0;
            for (StoredDelta delta : after(origin, afterSeq)) {
                bytes += delta.bytes().length;
                boolean gap = delta.seq() != afterSeq + 1 + found.size();
                if (gap || (bytes > maxBytes && !found.isEmpty())) {
                    break;
                }
                found.add(delta);
            }
            return found;
        }

        private Iterable<StoredDelta> after(ReplicaId origin, long seq) {
            NavigableMap<Long, StoredDelta> deltas = origins.get(origin);
            return deltas == null ? List.of() : deltas.tailMap(seq, false).values();
        }
    }

    /** The snapshot that one shard has staged. */
    static final class Stage {
        /** By snapshot id and chunk number. A shard has at most one snapshot. */
        private final NavigableMap<Long, NavigableMap<Integer, byte[]>> snapshots;

        Stage() {
            snapshots = new TreeMap<>();
        }

        private Stage(Stage other) {
            snapshots = new TreeMap<>();
            other.snapshots.forEach((id, chunks) -> snapshots.put(id, new TreeMap<>(chunks)));
        }

        Stage copy() {
            return new Stage(this);
        }

        /** Applies a write. Returns the writes that undo it, in order. */
        List<StageWrite> apply(StageWrite write) {
            if (write instanceof StageWrite.Put put) {
                byte[] before = chunks(put.id()).put(put.chunk(), put.content());
                return List.of(
                        before == null
                                ? new StageWrite.Erase(put.id(), put.chunk(), put.chunk())
                                : new StageWrite.Put(put.id(), put.chunk(), before));
            }
            StageWrite.Erase erase = (StageWrite.Erase) write;
            NavigableMap<Integer, byte[]> erased = chunks(erase.id()).subMap(erase.first(), true, erase.last(), true);
            List<StageWrite> undo = new ArrayList<>();
            erased.forEach((chunk, content) -> undo.add(new StageWrite.Put(erase.id(), chunk, content)));
            erased.clear();
            if (chunks(erase.id()).isEmpty()) {
                snapshots.remove(erase.id());
            }
            return undo;
        }

        private NavigableMap<Integer, byte[]> chunks(long id) {
            return snapshots.computeIfAbsent(id, first -> new TreeMap<>());
        }

        Optional<StagedSnapshot> staged() {
            return snapshots.entrySet().stream().findFirst().map(found -> {
                NavigableMap<Integer, byte[]> chunks = found.getValue();
                NavigableMap<Integer, byte[]> others = chunks.tailMap(0, false);
                return new StagedSnapshot(
                        found.getKey(),
                        chunks.get(0),
                        others.isEmpty() ? 0 : others.firstKey(),
                        others.isEmpty() ? 0 : others.lastKey());
            });
        }

        byte[] chunk(long id, int chunk) {
            NavigableMap<Integer, byte[]> chunks = snapshots.get(id);
            return chunks == null ? null : chunks.get(chunk);
        }
    }

    /** The secondary indexes: the element index of present registers, and the purge queue of tombstones. */
    static final class DerivedRows {
        private static final RegisterKey FIRST_KEY = RegisterKey.like("\1", "\1");

        private final NavigableSet<ElementRow> elementRows;
        private final NavigableSet<TombstoneRow> tombstones;

        DerivedRows() {
            elementRows = new TreeSet<>();
            tombstones = new TreeSet<>();
        }

        private DerivedRows(DerivedRows other) {
            elementRows = new TreeSet<>(other.elementRows);
            tombstones = new TreeSet<>(other.tombstones);
        }

        DerivedRows copy() {
            return new DerivedRows(this);
        }

        void replace(RegisterKey key, StoredRegister before, StoredRegister after) {
            drop(key, before);
            add(key, after);
        }

        private void drop(RegisterKey key, StoredRegister stored) {
            if (stored.register().present()) {
                elementRows.remove(ElementRow.of(key, stored.register().since()));
                ElementRow.derivedFrom(key, stored.register()).forEach(elementRows::remove);
            } else if (stored.register().isTombstone()) {
                tombstones.remove(tombstone(key, stored));
            }
        }

        private void add(RegisterKey key, StoredRegister stored) {
            if (stored.register().present()) {
                elementRows.add(ElementRow.of(key, stored.register().since()));
                elementRows.addAll(ElementRow.derivedFrom(key, stored.register()));
            } else if (stored.register().isTombstone()) {
                tombstones.add(tombstone(key, stored));
            }
        }

        private static TombstoneRow tombstone(RegisterKey key, StoredRegister stored) {
            LwwRegister register = stored.register();
            return new TombstoneRow(register.stamp().replica(), stored.tombstoneSeq(), key);
        }

        /** A view of the tombstones from one origin's log, up to a sequence number. */
        SortedSet<TombstoneRow> tombstonesOf(ReplicaId origin, Optional<Tombstone> after, long firstSeq, long lastSeq) {
            TombstoneRow from = after.map(row -> new TombstoneRow(origin, row.seq(), row.key()))
                    .orElse(new TombstoneRow(origin, firstSeq, FIRST_KEY));
            TombstoneRow to = new TombstoneRow(origin, lastSeq + 1, FIRST_KEY);
            return from.compareTo(to) < 0 ? tombstones.subSet(from, after.isEmpty(), to, false) : new TreeSet<>();
        }

        /** Writes one row without regard to the registers. Returns the write that undoes it. */
        ElementRowWrite write(ElementRowWrite write) {
            boolean changed = write.present() ? elementRows.add(write.row()) : elementRows.remove(write.row());
            return new ElementRowWrite(write.row(), changed != write.present());
        }

        /** A view of the rows after the given one. */
        SortedSet<ElementRow> elementsAfter(Optional<ElementRow> after) {
            return after.<SortedSet<ElementRow>>map(row -> elementRows.tailSet(row, false))
                    .orElse(elementRows);
        }

        NavigableSet<ElementRow> elementRows() {
            return new TreeSet<>(elementRows);
        }

        NavigableSet<TombstoneRow> tombstones() {
            return new TreeSet<>(tombstones);
        }

        /**
         * A row of the purge queue.
         *
         * @param origin the replica that wrote the tombstone
         * @param seq the sequence number of its delta in that replica's log
         * @param key the key of the tombstone
         */
        record TombstoneRow(ReplicaId origin, long seq, RegisterKey key) implements Comparable<TombstoneRow> {
            private static final Comparator<TombstoneRow> ORDER = Comparator.comparing(TombstoneRow::origin)
                    .thenComparingLong(TombstoneRow::seq)
                    .thenComparing(TombstoneRow::key);

            @Override
            public int compareTo(TombstoneRow other) {
                return ORDER.compare(this, other);
            }
        }
    }
}
