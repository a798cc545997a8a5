package dev.likewise.replication.replica;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.DeltaLog.CounterEntryKey;
import dev.likewise.replication.replica.StepOutcome.ReplicaFault;
import dev.likewise.replication.store.StoredRegister;
import java.util.HashMap;
import java.util.Map;

/**
 * Applies the {@link CountingRule}: replaces LWW registers and adjusts PN-counter entries, always together (see
 * {@code docs/internals/counting.md}). Every register write goes through {@link #replace}, whether it comes from a
 * local write, a delta, a snapshot, a repair, settling or a split.
 *
 * <p>Invariant: the net value of the local counter entry is the sum of the local credits over the subject's registers.
 * The same holds for the entry of each retired replica once it has been derived. Anti-entropy and the audit check this
 * invariant, and {@link #adjust} restores it.
 */
final class Counting {
    private static final int REPAIRS_MAX = 10_000;

    private final ReplicaId self;
    private final Rules rules;
    private final RetiredCounterEntries retired;
    private final CounterEntryPurging entryPurging;
    private final DeltaLog log;

    /** For each repaired counter entry, the sequence number of the local delta that contains the repair. */
    private final Map<CounterEntryKey, Long> repairs = new HashMap<>();

    /** Repairs up to this sequence number have been evicted from {@link #repairs}. */
    private long evictedUpTo;

    Counting(
            ReplicaId self,
            Rules rules,
            RetiredCounterEntries retired,
            CounterEntryPurging entryPurging,
            DeltaLog log) {
        this.self = self;
        this.rules = rules;
        this.retired = retired;
        this.entryPurging = entryPurging;
        this.log = log;
        evictedUpTo = log.end().seq();
    }

    /**
     * Replaces the register of a loaded key, and adjusts the local counter entries by {@link
     * CountingRule#creditChange}.
     *
     * @return the total change of the local entries; 0 if only the kind has changed
     */
    int replace(StepState step, RegisterKey key, StoredRegister replacement) {
        LwwRegister old = step.register(key).register();
        step.setRegister(key, replacement);
        int own = 0;
        for (ReplicaId entry : CountingRule.counterEntries(old, replacement.register(), self)) {
            int by = rules.creditChange(old, replacement.register(), entry);
            if (by != 0) {
                step.setEntry(
                        key.subject(),
                        entry,
                        entryPurging.ownEntry(step, key.subject(), entry).plus(by));
                log.markEntryChanged(key.subject(), entry);
                own += by;
            }
        }
        retired.replaced(step, key, old, replacement.register());
        return own;
    }

    /** Rewrites the tombstone of a loaded key without its credits. Peers merge it like any other write. */
    void settle(StepState step, RegisterKey key) {
        LwwRegister settled = rules.settled(step.register(key).register(), self, step.state.clock());
        replace(step, key, StoredRegister.of(settled, log.openSeq()));
        log.addRegister(key, settled);
        log.sealIfFull(step);
    }

    /** Deletes the register of a loaded key that has moved to another cell. Peers receive only the counter entries. */
    void drop(StepState step, RegisterKey key) {
        replace(step, key, StoredRegister.NONE);
        log.sealIfFull(step);
    }

    /**
     * Merges another replica's register into a loaded key, unless it has moved to another cell. A resulting change of
     * the local counter entry is called a correction.
     *
     * @param seq the sequence number of the delta that carried the register, in the log of its writer
     * @return whether the register has replaced the local one
     */
    boolean merge(StepState step, RegisterKey key, LwwRegister remote, long seq) {
        if (rules.ignores(step.members.cell().hasMoved(key))
                || !rules.replaces(remote, step.register(key).register())) {
            return false;
        }
        if (replace(step, key, StoredRegister.of(remote, seq)) != 0) {
            step.corrections++;
        }
        log.sealIfFull(step);
        return true;
    }

    /**
     * Merges a register from a snapshot or from anti-entropy. The delta that carried it is unknown, so a tombstone is
     * attributed to the last delta of its writer that the peer has applied.
     *
     * @param applied the peer's applied vector
     */
    boolean merge(StepState step, RegisterKey key, LwwRegister remote, VersionVector applied) {
        long seq = applied.seq(remote.stamp().replica());
        return merge(step, key, remote, rules.tombstonePosition(seq));
    }

    /**
     * Adjusts a local or derived counter entry by the discrepancy that an audit found.
     *
     * <p>The measurement may be old, because each step changes the entry and the credits by the same amount, so that
     * only a repair changes the discrepancy. A measurement from before the subject's last repair is ignored, since two
     * audits may find the same discrepancy.
     */
    void repair(StepState step, Input.Repair repair) {
        Subject subject = repair.subject();
        ReplicaId id = repair.entry();
        if (repair.missing() == 0) {
            step.setEntry(subject, id, step.counterEntry(subject, id));
        } else if (repair.measuredAt() >= repairs.getOrDefault(new CounterEntryKey(subject, id), evictedUpTo)
                && adjust(step, subject, id, repair.missing(), CounterEntry.ZERO)) {
            step.fault(
                    ReplicaFault.Kind.COUNT_REPAIRED,
                    self,
                    id.owner(),
                    "an audit has changed a count by " + repair.missing());
        }
    }

    /**
     * Changes the net value of a local or derived counter entry without changing a register.
     *
     * @param copy a peer's copy of a local entry, which the new value must cover in order to replace it
     * @return whether the entry has changed
     */
    boolean adjust(StepState step, Subject subject, ReplicaId id, long missing, CounterEntry copy) {
        boolean own = id.owner().equals(self);
        CounterEntry held = own ? entryPurging.ownEntry(step, subject, id) : step.counterEntry(subject, id);
        CounterEntry base = own ? rules.repairsFrom(held, copy) : CounterEntry.ZERO;
        CounterEntry repaired;
        try {
            repaired = base.plus(Math.subtractExact(Math.addExact(held.net(), missing), base.net()));
        } catch (ArithmeticException outOfRange) {
            // No counter entry can represent this discrepancy. The next audit reports it again.
            return false;
        }
        if (repaired.equals(held)) {
            return false;
        }
        step.setEntry(subject, id, repaired);
        step.repaired = true;
        if (repairs.size() >= REPAIRS_MAX) {
            repairs.clear();
            evictedUpTo = log.openSeq();
        }
        repairs.put(new CounterEntryKey(subject, id), log.openSeq());
        if (own) {
            log.markEntryChanged(subject, id);
            log.sealIfFull(step);
        }
        return true;
    }
}
