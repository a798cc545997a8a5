package dev.likewise.replication.replica;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReadSnapshot.SubjectCounter;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Repairs the counter entries in the range of one {@link AntiEntropySession} (ADR 0057).
 *
 * <p>The scan measures how far each local or derived entry is from the sum of its credits. That <em>drift</em> stays
 * valid while writes continue, because the counting rule changes both by the same amount. It does not tell whether the
 * entry or a register is wrong, so the entry is adjusted only after the registers have been compared.
 *
 * <p>Copies of an entry merge by maximum. A copy that is too low therefore merges its owner's value, whereas one that
 * is too high makes the owner raise both of its totals above it.
 */
final class CountRepair {
    /** Further subjects are left to a later session. */
    private static final int SUBJECTS_MAX = 100_000;

    /** Counting on from a larger copy could overflow. The audit of its holder keeps reporting it. */
    private static final CounterEntry COPY_MAX = new CounterEntry(3L << 61, 3L << 61);

    private final ReplicaId self;
    private final Set<ReplicaId> derived;
    private final Rules rules;
    private final Counting counting;

    /** The credits minus the net value, for each entry where that is not 0. */
    private final NavigableMap<Subject, Map<ReplicaId, Long>> drift = new TreeMap<>();

    /** The peer's copies of local entries, where they exceed the local values. */
    private final NavigableMap<Subject, PnVector> copies = new TreeMap<>();

    CountRepair(ReplicaId self, Set<ReplicaId> derived, Rules rules, Counting counting) {
        this.self = self;
        this.derived = derived;
        this.rules = rules;
        this.counting = counting;
    }

    void add(KeyedRegister row) {
        row.stored().register().credits().forEach((id, credit) -> add(row.key().subject(), id, credit));
    }

    void add(SubjectCounter row) {
        row.counterEntries().forEach((id, entry) -> add(row.subject(), id, -entry.net()));
    }

    private void add(Subject subject, ReplicaId id, long amount) {
        if (amount != 0 && (id.owner().equals(self) || derived.contains(id.owner()))) {
            Map<ReplicaId, Long> entries = drift.computeIfAbsent(subject, first -> new TreeMap<>());
            entries.merge(id, amount, (a, b) -> a + b == 0 ? null : a + b);
            if (entries.isEmpty()) {
                drift.remove(subject);
            }
        }
    }

    /** Bounds the memory by forgetting subjects that the scan has long passed. */
    void trim() {
        while (drift.size() > SUBJECTS_MAX) {
            drift.pollFirstEntry();
        }
    }

    /** Forgets the subjects beyond the range, of which the scan has read only a part. */
    void endAt(Subject end) {
        drift.tailMap(end).clear();
    }

    /** Whether an entry has drifted, so that the peer must not merge it. */
    boolean isWrong(Subject subject, ReplicaId owner) {
        return owner.equals(self) && drift.containsKey(subject);
    }

    /** Whether any entry still differs from its credits. */
    boolean hasDrift() {
        return !drift.isEmpty();
    }

    /**
     * Merges a peer's register into a loaded key. Entries that have drifted keep their net values, because they may
     * still count the register that was lost.
     *
     * @return whether the register has replaced the local one
     */
    boolean restore(StepState step, RegisterKey key, LwwRegister register, VersionVector cut) {
        Subject subject = key.subject();
        PnVector before = step.counterEntries(subject);
        if (!counting.merge(step, key, register, cut)) {
            return false;
        }
        step.repaired = true;
        for (ReplicaId id : List.copyOf(drift.getOrDefault(subject, Map.of()).keySet())) {
            long change = step.counterEntry(subject, id).net()
                    - before.counterEntry(id).net();
            if (rules.keepsCountOnRestore() && counting.adjust(step, subject, id, -change, CounterEntry.ZERO)) {
                add(subject, id, change);
            }
        }
        return true;
    }

    /** Handles an entry of either side as the peer has it, and returns whether that has repaired the local copy. */
    boolean receive(StepState step, Subject subject, ReplicaId id, CounterEntry theirs) {
        CounterEntry held = step.counterEntry(subject, id);
        boolean mayBePurged = held.equals(CounterEntry.ZERO) && theirs.net() == 0;
        if (held.covers(theirs) || mayBePurged || step.members.isRetired(id.owner())) {
            return false;
        }
        if (!id.owner().equals(self)) {
            step.repaired = true;
            step.setEntry(subject, id, CounterEntry.merge(held, theirs));
            return true;
        }
        if (copies.size() < SUBJECTS_MAX && COPY_MAX.covers(theirs)) {
            copies.merge(subject, PnVector.of(id, theirs), PnVector::merge);
        }
        return false;
    }

    /**
     * Adjusts the entries, once this shard has all of the peer's registers.
     *
     * @param confirmedByAll whether it has those of all other members too
     * @param repaired receives the subject of each repaired entry
     */
    void finish(StepState step, boolean confirmedByAll, Consumer<Subject> repaired) {
        Set<Subject> subjects = new TreeSet<>(drift.keySet());
        subjects.addAll(copies.keySet());
        for (Subject subject : subjects) {
            Map<ReplicaId, Long> missing = new TreeMap<>(drift.getOrDefault(subject, Map.of()));
            if (rules.mayRepair(
                    missing.values().stream().mapToLong(Long::longValue).sum(), confirmedByAll)) {
                PnVector copy = copies.getOrDefault(subject, PnVector.EMPTY);
                copy.forEach((id, entry) -> missing.putIfAbsent(id, 0L));
                missing.forEach((id, amount) -> {
                    if (counting.adjust(step, subject, id, amount, copy.counterEntry(id))) {
                        repaired.accept(subject);
                    }
                });
                drift.remove(subject);
            }
        }
    }
}
