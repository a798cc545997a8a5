package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.Commit.MemberRowWrite;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.Commit.StageWrite;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The working memory of one step: what the step has read from the store, and what it has changed so far. Reads see the
 * step's own changes. Only the {@link ColumnCache} outlives the step.
 */
final class StepState {
    final Now now;

    /** The shard's state before this step. */
    final ShardState state;

    private final ShardReader store;
    private final ColumnCache cache;

    /** All known replicas. */
    MemberTable members;

    /** How much of each origin's log is applied. The own entry moves when the step ends. */
    VersionVector applied;

    private final Map<RegisterKey, Slot> loaded = new HashMap<>();

    /** In the order of their first change. */
    private final List<Slot> replaced = new ArrayList<>();

    private final Map<Subject, PnVector> columns = new HashMap<>();
    private final NavigableMap<Subject, NavigableMap<ReplicaId, PnCounter>> changedColumns = new TreeMap<>();
    private final List<StoredRecord> records = new ArrayList<>();
    private final Set<MemberRow> doubtedRows = new LinkedHashSet<>();
    private VersionVector purged = VersionVector.EMPTY;
    private HybridTimestamp horizon = HybridTimestamp.ZERO;

    final List<Receipt> receipts = new ArrayList<>();
    final List<Outcome.Reply> replies = new ArrayList<>();
    final List<Outcome.Send> sends = new ArrayList<>();
    final List<Outcome.Fault> faults = new ArrayList<>();
    final NavigableMap<ReplicaId, Long> trims = new TreeMap<>();
    final List<StageWrite> stage = new ArrayList<>();

    /** Columns that the count lane has brought ahead of their records, see {@link Outcome#ahead}. */
    final Map<Subject, PnVector> ahead = new TreeMap<>();

    /** Retired replicas whose columns are completely derived with this step. */
    final Set<ReplicaId> derived = new TreeSet<>();

    // Counts for metrics, see Outcome.Tally.
    int corrections;
    int served;
    int leftServing;
    int merged;
    int leftFetching;

    /** Whether the tips of forked logs have changed, so that the shard's state must be written. */
    boolean forked;

    /** Whether the inputs hold a {@link Input.Tick}. */
    boolean ticked;

    /** Whether the inputs hold a {@link Input.Proceed}. */
    boolean proceeds;

    /** Whether there is long work left. */
    boolean unfinished;

    /** Whether all published counts must be read again. */
    boolean recount;

    StepState(Now now, ShardState state, MemberTable members, ShardReader store, ColumnCache cache) {
        this.now = now;
        this.state = state;
        this.members = members;
        this.applied = state.applied();
        this.store = store;
        this.cache = cache;
    }

    void advance(ReplicaId origin, LogPosition position) {
        applied = applied.with(origin, position);
    }

    void send(ReplicaId to, Message message) {
        sends.add(new Outcome.Send(to, message));
    }

    void fault(Outcome.Fault.Kind kind, ReplicaId from, ReplicaId origin, String detail) {
        faults.add(new Outcome.Fault(kind, from, origin, detail));
    }

    Outcome.Tally tally() {
        boolean nothing = corrections == 0 && served == 0 && leftServing == 0 && merged == 0 && leftFetching == 0;
        return nothing ? Outcome.Tally.NONE : new Outcome.Tally(corrections, served, leftServing, merged, leftFetching);
    }

    /** Reads the registers of some keys in one call, except those that are loaded already. */
    void load(Collection<RegisterKey> keys) {
        List<RegisterKey> missing = new ArrayList<>(keys.size());
        List<Slot> slots = new ArrayList<>(keys.size());
        for (RegisterKey key : keys) {
            Slot slot = new Slot(key);
            if (loaded.putIfAbsent(key, slot) == null) {
                missing.add(key);
                slots.add(slot);
            }
        }
        if (missing.isEmpty()) {
            return;
        }
        List<StoredRegister> read = store.registers(missing);
        for (int i = 0; i < missing.size(); i++) {
            slots.get(i).before = read.get(i);
        }
    }

    /** The register of a loaded key. */
    StoredRegister register(RegisterKey key) {
        Slot slot = loaded.get(key);
        return slot.after != null ? slot.after : slot.before;
    }

    void setRegister(RegisterKey key, StoredRegister stored) {
        Slot slot = loaded.get(key);
        if (slot.after == null) {
            replaced.add(slot);
        }
        slot.after = stored;
    }

    /** Moves the purged vector and the horizon up to a purged tombstone; neither goes back. */
    void markPurged(VersionVector origins, HybridTimestamp time) {
        purged = VersionVector.merge(purged, origins);
        horizon = HybridTimestamp.max(horizon, time);
    }

    /** Writes some rows of members' lists again when the step ends, as the registers say. Their keys are loaded. */
    void deriveAnew(Collection<MemberRow> rows) {
        doubtedRows.addAll(rows);
    }

    /** Whether the step has nothing to write. */
    boolean isEmpty() {
        return records.isEmpty()
                && replaced.isEmpty()
                && changedColumns.isEmpty()
                && trims.isEmpty()
                && stage.isEmpty()
                && doubtedRows.isEmpty()
                && derived.isEmpty()
                && !forked
                && purged.asMap().isEmpty()
                && horizon.equals(HybridTimestamp.ZERO);
    }

    PnVector columns(Subject subject) {
        return columns.computeIfAbsent(subject, missing -> cache.get(missing, store));
    }

    PnCounter column(Subject subject, ReplicaId replica) {
        return columns(subject).column(replica);
    }

    /** Like {@link #columns}, but does not fill the cache. For subjects that are probably not read again. */
    PnVector peek(Subject subject) {
        PnVector known = columns.get(subject);
        return known != null ? known : cache.peek(subject, store);
    }

    /** The subjects for which the step has changed a column of a replica. */
    List<Subject> moved(ReplicaId replica) {
        return changedColumns.entrySet().stream()
                .filter(entry -> entry.getValue().keySet().stream()
                        .anyMatch(column -> column.owner().equals(replica)))
                .map(Map.Entry::getKey)
                .toList();
    }

    void setColumn(Subject subject, ReplicaId replica, PnCounter column) {
        columns.put(subject, columns(subject).with(replica, column));
        changedColumns.computeIfAbsent(subject, added -> new TreeMap<>()).put(replica, column);
    }

    void add(StoredRecord logRecord) {
        records.add(logRecord);
    }

    /** Drops the records of an origin that this step has applied, because a snapshot replaces them. */
    void dropRecords(ReplicaId origin) {
        records.removeIf(added -> added.origin().equals(origin));
    }

    List<StoredRecord> records() {
        return records;
    }

    List<StoredRecord> recordsOf(ReplicaId origin) {
        List<StoredRecord> found = new ArrayList<>(records);
        found.removeIf(added -> !added.origin().equals(origin));
        return found;
    }

    List<RegisterWrite> registerWrites() {
        List<RegisterWrite> writes = new ArrayList<>(replaced.size());
        replaced.forEach(slot -> writes.add(new RegisterWrite(slot.key, slot.before, slot.after)));
        return writes;
    }

    List<MemberRowWrite> memberRowWrites() {
        return doubtedRows.isEmpty()
                ? List.of()
                : doubtedRows.stream()
                        .map(row -> new MemberRowWrite(row, row.follows(register(row.key()))))
                        .toList();
    }

    NavigableMap<Subject, NavigableMap<ReplicaId, PnCounter>> columnWrites() {
        return changedColumns;
    }

    /** The shard's state before this step with all that the step has purged and derived. */
    ShardState nextState(HybridTimestamp clock) {
        return state.with(applied, clock).withPurged(purged, horizon).withDerived(derived);
    }

    /** All columns of each changed subject. They stay in the cache for the next step. */
    Map<Subject, PnVector> counts() {
        Map<Subject, PnVector> counts = new HashMap<>();
        changedColumns.keySet().forEach(subject -> counts.put(subject, columns.get(subject)));
        cache.putAll(counts);
        return counts;
    }

    /** One key's register in the store, and its replacement; {@code after} is null while there is none. */
    private static final class Slot {
        private final RegisterKey key;
        private StoredRegister before;
        private StoredRegister after;

        private Slot(RegisterKey key) {
            this.key = key;
        }
    }

    /**
     * The columns of recently counted subjects. They equal those in the store, because each step's commit comes before
     * the next step. If a commit fails, the driver throws the replica away, and the cache with it.
     */
    static final class ColumnCache {
        private static final int SUBJECTS_MAX = 4_096;

        private final Map<Subject, PnVector> columns = new LinkedHashMap<>(16, 0.75f, true) {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<Subject, PnVector> eldest) {
                return size() > SUBJECTS_MAX;
            }
        };

        private PnVector get(Subject subject, ShardReader store) {
            return columns.computeIfAbsent(subject, store::columns);
        }

        private PnVector peek(Subject subject, ShardReader store) {
            PnVector known = columns.get(subject);
            return known != null ? known : store.columns(subject);
        }

        private void putAll(Map<Subject, PnVector> changed) {
            columns.putAll(changed);
        }
    }
}
