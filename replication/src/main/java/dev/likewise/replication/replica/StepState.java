package dev.likewise.replication.replica;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.Commit.CounterWrite;
import dev.likewise.replication.store.Commit.ElementRowWrite;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.Commit.StageWrite;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.Message;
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
 * step's own changes.
 */
final class StepState {
    final Now now;

    /** The shard's state before this step. */
    final ShardState state;

    private final ShardReader store;

    /** All known replicas. */
    MemberTable members;

    /** How much of each origin's log is applied. The local component advances when the step ends. */
    VersionVector applied;

    private final Map<RegisterKey, Slot> loaded = new HashMap<>();

    /** In the order of their first change. */
    private final List<Slot> replaced = new ArrayList<>();

    private final Map<Subject, PnVector> storedCounters = new HashMap<>();
    /** In the order of their first change. */
    private final Map<Subject, CounterWrite> counterWrites = new LinkedHashMap<>();

    private final List<StoredDelta> deltas = new ArrayList<>();
    private final Set<ElementRow> rowsToRebuild = new LinkedHashSet<>();
    private VersionVector purged = VersionVector.EMPTY;
    private HybridTimestamp horizon = HybridTimestamp.ZERO;

    final List<IdempotencyRecord> idempotencyRecords = new ArrayList<>();
    final List<StepOutcome.WriteReply> replies = new ArrayList<>();
    final List<StepOutcome.Send> sends = new ArrayList<>();
    final List<StepOutcome.ReplicaFault> faults = new ArrayList<>();
    final NavigableMap<ReplicaId, Long> trims = new TreeMap<>();
    final List<StageWrite> stage = new ArrayList<>();

    /** Counter entries that the count lane has delivered ahead of their deltas; see {@link StepOutcome#ahead}. */
    final Map<Subject, PnVector> laneEntries = new TreeMap<>();

    /** Subjects in which a delta carried a smaller counter entry than the stored one, so that one of them is wrong. */
    final List<Subject> regressed = new ArrayList<>();

    /** Retired replicas whose counter entries are completely derived as of this step. */
    final Set<ReplicaId> derived = new TreeSet<>();

    /** See {@link ShardState#held}. */
    UserRange held;

    // Statistics for metrics; see StepOutcome.Counts.
    int corrections;
    int served;
    int abortedServing;
    int merged;
    int abortedFetching;

    /** The registers that anti-entropy has hashed. */
    int hashed;

    /** Whether the tips of forked logs have changed, so that the shard's state must be written. */
    boolean forked;

    /** Whether a row was repaired. A read snapshot opened in this step would show the damage, to be repaired twice. */
    boolean repaired;

    /** Whether the inputs include an {@link Input.Tick}. */
    boolean ticked;

    /** Whether the inputs include an {@link Input.Proceed}. */
    boolean proceeds;

    /** Whether background work remains. */
    boolean unfinished;

    /** Whether watchers must read all counts again. */
    boolean recount;

    StepState(Now now, ShardState state, MemberTable members, ShardReader store) {
        this.now = now;
        this.state = state;
        this.members = members;
        this.applied = state.applied();
        this.held = state.held();
        this.store = store;
    }

    void advance(ReplicaId origin, LogPosition position) {
        applied = applied.with(origin, position);
    }

    void send(ReplicaId to, Message message) {
        sends.add(new StepOutcome.Send(to, message));
    }

    void fault(StepOutcome.ReplicaFault.Kind kind, ReplicaId from, ReplicaId origin, String detail) {
        faults.add(new StepOutcome.ReplicaFault(kind, from, origin, detail));
    }

    StepOutcome.Counts tally() {
        boolean nothing = corrections == 0 && served == 0 && abortedServing == 0 && merged == 0 && abortedFetching == 0;
        return nothing && hashed == 0
                ? StepOutcome.Counts.NONE
                : new StepOutcome.Counts(corrections, served, abortedServing, merged, abortedFetching, hashed);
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

    /** Reads the counters of some subjects in one call, which is faster than {@link #counterEntries} if they are on disk. */
    void loadCounters(Collection<Subject> subjects) {
        List<Subject> missing = new ArrayList<>(subjects.size());
        for (Subject subject : subjects) {
            if (storedCounters.putIfAbsent(subject, PnVector.EMPTY) == null) {
                missing.add(subject);
            }
        }
        if (!missing.isEmpty()) {
            List<PnVector> read = store.counters(missing);
            for (int i = 0; i < missing.size(); i++) {
                storedCounters.put(missing.get(i), read.get(i));
            }
        }
    }

    /** Loads a register that the caller has read from the store during this step. */
    void load(KeyedRegister row) {
        loaded.computeIfAbsent(row.key(), Slot::new).before = row.stored();
    }

    /** Returns the register of a loaded key. */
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

    /** Advances the purged vector and the horizon to cover a purged tombstone. Both are monotonic. */
    void markPurged(VersionVector origins, HybridTimestamp time) {
        purged = VersionVector.merge(purged, origins);
        horizon = HybridTimestamp.max(horizon, time);
    }

    /** Rebuilds these rows of the element index from their registers when the step ends. Their keys must be loaded. */
    void rebuildRows(Collection<ElementRow> rows) {
        rowsToRebuild.addAll(rows);
    }

    /** Whether the step has nothing to write. */
    boolean isEmpty() {
        return deltas.isEmpty()
                && replaced.isEmpty()
                && counterWrites.isEmpty()
                && trims.isEmpty()
                && stage.isEmpty()
                && rowsToRebuild.isEmpty()
                && derived.isEmpty()
                && !forked
                && held.equals(state.held())
                && purged.asMap().isEmpty()
                && horizon.equals(HybridTimestamp.ZERO);
    }

    PnVector counterEntries(Subject subject) {
        CounterWrite write = counterWrites.get(subject);
        return write != null ? write.after() : storedCounter(subject);
    }

    private PnVector storedCounter(Subject subject) {
        return storedCounters.computeIfAbsent(subject, store::counterEntries);
    }

    CounterEntry counterEntry(Subject subject, ReplicaId replica) {
        return counterEntries(subject).counterEntry(replica);
    }

    /** Returns the subjects for which the step has changed a counter entry of a replica. */
    List<Subject> changedSubjects(ReplicaId replica) {
        List<Subject> subjects = new ArrayList<>();
        counterWrites.forEach((subject, write) -> {
            if (!write.after().ownedBy(replica).equals(write.before().ownedBy(replica))) {
                subjects.add(subject);
            }
        });
        return subjects;
    }

    void setEntry(Subject subject, ReplicaId replica, CounterEntry entry) {
        counterWrites.compute(subject, (changed, earlier) -> {
            PnVector before = earlier != null ? earlier.before() : storedCounter(subject);
            return new CounterWrite(before, (earlier != null ? earlier.after() : before).with(replica, entry));
        });
    }

    void add(StoredDelta logDelta) {
        deltas.add(logDelta);
    }

    /** Drops an origin's deltas that this step has applied, because a snapshot replaces them. */
    void dropDeltas(ReplicaId origin) {
        deltas.removeIf(added -> added.origin().equals(origin));
    }

    List<StoredDelta> deltas() {
        return deltas;
    }

    List<StoredDelta> deltasOf(ReplicaId origin) {
        List<StoredDelta> found = new ArrayList<>(deltas);
        found.removeIf(added -> !added.origin().equals(origin));
        return found;
    }

    List<RegisterWrite> registerWrites() {
        List<RegisterWrite> writes = new ArrayList<>(replaced.size());
        replaced.forEach(slot -> writes.add(new RegisterWrite(slot.key, slot.before, slot.after)));
        return writes;
    }

    List<ElementRowWrite> elementRowWrites() {
        return rowsToRebuild.isEmpty()
                ? List.of()
                : rowsToRebuild.stream()
                        .map(row -> new ElementRowWrite(row, row.matches(register(row.key()))))
                        .toList();
    }

    Map<Subject, CounterWrite> counterWrites() {
        return counterWrites;
    }

    /** Returns the shard's new state, including everything that the step has purged and derived. */
    ShardState nextState(HybridTimestamp clock, Map<ReplicaId, HybridTimestamp> receivedUntil) {
        Set<ReplicaId> allDerived = new TreeSet<>(state.derived());
        allDerived.addAll(derived);
        return new ShardState(
                applied,
                VersionVector.merge(state.purged(), purged),
                HybridTimestamp.max(state.horizon(), horizon),
                clock,
                allDerived,
                state.forks(),
                state.unproven(),
                held,
                state.pass(),
                receivedUntil);
    }

    /** Returns the PN-counter of each changed subject. */
    Map<Subject, PnVector> counts() {
        Map<Subject, PnVector> counts = new HashMap<>();
        counterWrites.forEach((subject, write) -> counts.put(subject, write.after()));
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
}
