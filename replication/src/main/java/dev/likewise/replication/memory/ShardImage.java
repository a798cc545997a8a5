package dev.likewise.replication.memory;

import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.MemberRowWrite;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.Commit.StageWrite;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.ShardReader.LogExtent;
import dev.likewise.replication.store.ShardReader.StagedSnapshot;
import dev.likewise.replication.store.ShardReader.Tombstone;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRecord;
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
    final NavigableMap<Subject, PnVector> columns;
    final Log log;
    final DerivedRows derived;
    final Stage stage;
    private ShardState state;
    private long bytes;

    ShardImage() {
        registers = new TreeMap<>();
        columns = new TreeMap<>();
        log = new Log();
        derived = new DerivedRows();
        stage = new Stage();
        state = ShardState.EMPTY;
    }

    private ShardImage(ShardImage other) {
        registers = new TreeMap<>(other.registers);
        columns = new TreeMap<>(other.columns);
        log = other.log.copy();
        derived = other.derived.copy();
        stage = other.stage.copy();
        state = other.state;
        bytes = other.bytes;
    }

    ShardImage copy() {
        return new ShardImage(this);
    }

    ShardState state() {
        return state;
    }

    long bytes() {
        return bytes;
    }

    StoredRegister register(RegisterKey key) {
        return registers.getOrDefault(key, StoredRegister.NONE);
    }

    PnVector columnsOf(Subject subject) {
        return columns.getOrDefault(subject, PnVector.EMPTY);
    }

    /** A view of one subject's registers. */
    NavigableMap<RegisterKey, StoredRegister> registersOf(Subject subject) {
        return of(subject, "", registers);
    }

    /** A view of one subject's registers after a member. The id with a NUL appended is the next possible id. */
    static NavigableMap<RegisterKey, StoredRegister> of(
            Subject subject, String after, NavigableMap<RegisterKey, StoredRegister> registers) {
        Subject next = new Subject(subject.relation(), subject.id() + '\0');
        return registers.subMap(new RegisterKey(subject, after), false, new RegisterKey(next, ""), false);
    }

    /**
     * Applies one commit whole, or nothing of it.
     *
     * @param retired the replicas whose columns may shrink, as they are derived from the registers
     * @throws IllegalStateException if it breaks the driver's contract
     */
    Change apply(Commit commit, Set<ReplicaId> retired) {
        ContractCheck.check(commit, this, retired);
        Map<Subject, PnVector> columnsBefore = new TreeMap<>();
        ShardState stateBefore = state;
        commit.registers().forEach(write -> put(write.key(), write.before(), write.after()));
        commit.columns().forEach((subject, written) -> columnsBefore.put(subject, write(subject, written)));
        commit.records().forEach(this::add);
        List<StoredRecord> trimmed = new ArrayList<>();
        commit.trims().forEach((origin, last) -> trimmed.addAll(trim(origin, last)));
        Deque<StageWrite> stageBefore = new ArrayDeque<>();
        commit.stage().forEach(write -> stage.apply(write).forEach(stageBefore::addFirst));
        // Explicit rows come last, so that they override the rows derived from the registers.
        Deque<MemberRowWrite> memberRowsBefore = new ArrayDeque<>();
        commit.memberRows().forEach(write -> memberRowsBefore.addFirst(derived.write(write)));
        state = commit.state();
        return new Change(
                commit.shard(),
                List.copyOf(commit.registers()),
                columnsBefore,
                List.copyOf(commit.records()),
                trimmed,
                List.copyOf(stageBefore),
                List.copyOf(memberRowsBefore),
                stateBefore);
    }

    /** Takes back the change that was applied last. */
    void undo(Change change) {
        change.memberRowsBefore().forEach(derived::write);
        for (RegisterWrite write : change.registers()) {
            put(write.key(), write.after(), write.before());
        }
        change.columnsBefore().forEach(this::put);
        change.stageBefore().forEach(stage::apply);
        change.trimmed().forEach(this::add);
        change.records().forEach(this::remove);
        state = change.stateBefore();
    }

    private void put(RegisterKey key, StoredRegister before, StoredRegister after) {
        if (after.isNone()) {
            registers.remove(key);
        } else {
            registers.put(key, after);
        }
        derived.replace(key, before, after);
        bytes += RowSizes.of(key, after) - RowSizes.of(key, before);
    }

    private PnVector write(Subject subject, Map<ReplicaId, PnCounter> written) {
        PnVector before = columnsOf(subject);
        PnVector after = before;
        for (Map.Entry<ReplicaId, PnCounter> column : written.entrySet()) {
            after = after.with(column.getKey(), column.getValue());
        }
        put(subject, after);
        return before;
    }

    private void put(Subject subject, PnVector after) {
        PnVector before = after.isEmpty() ? columns.remove(subject) : columns.put(subject, after);
        bytes += RowSizes.of(subject, after) - RowSizes.of(subject, before == null ? PnVector.EMPTY : before);
    }

    private void add(StoredRecord record) {
        log.add(record);
        bytes += RowSizes.of(record);
    }

    private List<StoredRecord> trim(ReplicaId origin, long last) {
        List<StoredRecord> trimmed = log.trim(origin, last);
        trimmed.forEach(record -> bytes -= RowSizes.of(record));
        return trimmed;
    }

    private void remove(StoredRecord record) {
        log.remove(record);
        bytes -= RowSizes.of(record);
    }

    /**
     * The undo information of one commit.
     *
     * @param shard the shard's number
     * @param registers the replaced registers
     * @param columnsBefore the old columns of the written subjects
     * @param records the records added to the log
     * @param trimmed the records erased from the log
     * @param stageBefore the writes that restore the staged snapshot, in order
     * @param memberRowsBefore the writes that restore explicitly written rows, in order
     * @param stateBefore the shard's old state
     */
    record Change(
            int shard,
            List<RegisterWrite> registers,
            Map<Subject, PnVector> columnsBefore,
            List<StoredRecord> records,
            List<StoredRecord> trimmed,
            List<StageWrite> stageBefore,
            List<MemberRowWrite> memberRowsBefore,
            ShardState stateBefore) {}

    /** The log records of one shard, by origin and number. A snapshot can leave gaps. */
    static final class Log {
        private final Map<ReplicaId, NavigableMap<Long, StoredRecord>> origins = new HashMap<>();

        Log copy() {
            Log copy = new Log();
            origins.forEach((origin, records) -> copy.origins.put(origin, new TreeMap<>(records)));
            return copy;
        }

        void add(StoredRecord record) {
            origins.computeIfAbsent(record.origin(), origin -> new TreeMap<>()).put(record.seq(), record);
        }

        void remove(StoredRecord record) {
            origins.get(record.origin()).remove(record.seq());
        }

        /** Erases the beginning of one origin's log, and returns the erased records. */
        List<StoredRecord> trim(ReplicaId origin, long last) {
            NavigableMap<Long, StoredRecord> records = origins.getOrDefault(origin, new TreeMap<>());
            NavigableMap<Long, StoredRecord> front = records.headMap(last, true);
            List<StoredRecord> trimmed = List.copyOf(front.values());
            front.clear();
            return trimmed;
        }

        /** See {@link dev.likewise.replication.store.ShardReader#logExtent}. */
        LogExtent extent(ReplicaId origin) {
            NavigableMap<Long, StoredRecord> records = origins.get(origin);
            return records == null || records.isEmpty()
                    ? LogExtent.NONE
                    : new LogExtent(
                            records.firstKey(),
                            records.values().stream().mapToLong(RowSizes::of).sum());
        }

        /** See {@link dev.likewise.replication.store.ShardReader#records}. */
        List<StoredRecord> read(ReplicaId origin, long afterSeq, int maxBytes) {
            List<StoredRecord> found = new ArrayList<>();
            long bytes = 0;
            for (StoredRecord record : after(origin, afterSeq)) {
                bytes += record.bytes().length;
                boolean gap = record.seq() != afterSeq + 1 + found.size();
                if (gap || (bytes > maxBytes && !found.isEmpty())) {
                    break;
                }
                found.add(record);
            }
            return found;
        }

        private Iterable<StoredRecord> after(ReplicaId origin, long seq) {
            NavigableMap<Long, StoredRecord> records = origins.get(origin);
            return records == null ? List.of() : records.tailMap(seq, false).values();
        }
    }

    /** The snapshot that one shard has staged. */
    static final class Stage {
        /** By snapshot and chunk; a shard has one snapshot at the most. */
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

        int snapshots() {
            return snapshots.size();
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

    /** Estimates the size of rows on a disk: one byte for each character, and a fixed size for each number. */
    private static final class RowSizes {
        private static final int NUMBER = 8;
        private static final int CREDIT = 4;

        private RowSizes() {}

        static long of(RegisterKey key, StoredRegister stored) {
            if (stored.isNone()) {
                return 0;
            }
            int ids = key.subject().id().length() + key.member().length();
            return ids
                    + stored.register().body().size()
                    + 2L * NUMBER
                    + (long) CREDIT * stored.register().credits().size();
        }

        static long of(Subject subject, PnVector columns) {
            long[] size = {0};
            columns.forEach((replica, column) -> size[0] += subject.id().length() + 3L * NUMBER);
            return size[0];
        }

        static long of(StoredRecord record) {
            return 2L * NUMBER + record.bytes().length;
        }
    }

    /** The indexes of the registers: the members' lists of present registers, and the purge queue of tombstones. */
    static final class DerivedRows {
        private static final RegisterKey FIRST_KEY = RegisterKey.like("\1", "\1");

        private final NavigableSet<MemberRow> members;
        private final NavigableSet<TombstoneRow> tombstones;

        DerivedRows() {
            members = new TreeSet<>();
            tombstones = new TreeSet<>();
        }

        private DerivedRows(DerivedRows other) {
            members = new TreeSet<>(other.members);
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
                members.remove(MemberRow.of(key, stored.register().since()));
            } else if (stored.register().isTombstone()) {
                tombstones.remove(tombstone(key, stored));
            }
        }

        private void add(RegisterKey key, StoredRegister stored) {
            if (stored.register().present()) {
                members.add(MemberRow.of(key, stored.register().since()));
            } else if (stored.register().isTombstone()) {
                tombstones.add(tombstone(key, stored));
            }
        }

        private static TombstoneRow tombstone(RegisterKey key, StoredRegister stored) {
            Register register = stored.register();
            return new TombstoneRow(register.stamp().replica(), stored.tombstoneSeq(), key);
        }

        /** A view of the tombstones from one origin's log, up to a record. */
        SortedSet<TombstoneRow> tombstonesOf(ReplicaId origin, Optional<Tombstone> after, long lastSeq) {
            TombstoneRow from = after.map(row -> new TombstoneRow(origin, row.seq(), row.key()))
                    .orElse(new TombstoneRow(origin, 0, FIRST_KEY));
            TombstoneRow to = new TombstoneRow(origin, lastSeq + 1, FIRST_KEY);
            return from.compareTo(to) < 0 ? tombstones.subSet(from, after.isEmpty(), to, false) : new TreeSet<>();
        }

        /** Writes one row without regard to the registers. Returns the write that undoes it. */
        MemberRowWrite write(MemberRowWrite write) {
            boolean changed = write.there() ? members.add(write.row()) : members.remove(write.row());
            return new MemberRowWrite(write.row(), changed != write.there());
        }

        /** A view of the rows after the given one. */
        SortedSet<MemberRow> membersAfter(Optional<MemberRow> after) {
            return after.<SortedSet<MemberRow>>map(row -> members.tailSet(row, false))
                    .orElse(members);
        }

        NavigableSet<MemberRow> members() {
            return new TreeSet<>(members);
        }

        NavigableSet<TombstoneRow> tombstones() {
            return new TreeSet<>(tombstones);
        }

        /**
         * A row of the purge queue.
         *
         * @param origin the replica that wrote the tombstone
         * @param seq the number of its record in that replica's log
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
