package dev.likewise.replication.replica;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.ShardReadSnapshot.SubjectCounter;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Derives the counter entries of retired replicas from the registers, because those replicas can no longer correct
 * their entries themselves.
 *
 * <p>After a retirement, a {@link RegisterScan} sums the replica's credits, and overwrites each subject's entry when it
 * leaves that subject. Registers may change in the meantime. A change ahead of the scan needs no action, because the
 * scan will read it. Behind the scan, and after its end, the counting rule maintains the entry like a local one.
 *
 * <p>A scan is due for each replica that is retired in the member table and missing from {@code ShardState.derived}.
 * Both are durable, so an interrupted scan runs again after a restart and overwrites its earlier results.
 */
final class RetiredCounterEntries {
    private final ReplicaId self;
    private final Rules rules;
    private final Set<ReplicaId> derived;

    /** The retired replicas whose scan has not ended. */
    private final Set<ReplicaId> underived = new TreeSet<>();

    /** Those of {@link #underived} that the running scan derives. */
    private final Set<ReplicaId> deriving = new TreeSet<>();

    private int count;

    /** The subject whose credits are being summed; {@code null} before the first one. */
    private Subject current;

    /** The last register that {@link #sums} includes; {@code null} before the first one of the current subject. */
    private RegisterKey summedUpTo;

    private final Map<ReplicaId, Long> sums = new LinkedHashMap<>();

    /** @param derived the replicas whose scan has ended, from the store */
    RetiredCounterEntries(ReplicaId self, Rules rules, Collection<ReplicaId> derived) {
        this.self = self;
        this.rules = rules;
        this.derived = new TreeSet<>(derived);
    }

    /** Handles a new member table. */
    void members(MemberTable table) {
        count = table.retired().size();
        underived.addAll(table.retired());
        underived.remove(self);
        underived.removeAll(derived);
    }

    /** The number of retired replicas in the last member table. */
    int count() {
        return count;
    }

    /** Whether the entries of any retired replica have yet to be derived. */
    boolean isPending() {
        return !underived.isEmpty();
    }

    /** Begins a scan. Replicas that are retired later must wait for the next one. */
    void begin() {
        deriving.addAll(underived);
    }

    /** Notes a subject's existing entries, which must be overwritten even if no register has a credit. */
    void visit(StepState step, SubjectCounter row) {
        if (moveTo(step, row.subject())) {
            row.counterEntries().forEach((entry, value) -> addCredit(entry, 0));
        }
    }

    /** Adds the credits of the next register. */
    void visit(StepState step, RegisterKey key, Credits credits) {
        if (moveTo(step, key.subject())) {
            credits.forEach(this::addCredit);
            summedUpTo = key;
        }
    }

    void end(StepState step) {
        finishSubject(step);
        derived.addAll(deriving);
        underived.removeAll(deriving);
        step.derived.addAll(deriving);
        deriving.clear();
    }

    /** Returns false for a row that was written behind the scan, which {@link #replaced} has already counted. */
    private boolean moveTo(StepState step, Subject subject) {
        if (!subject.equals(current)) {
            if (isFinished(subject)) {
                return false;
            }
            finishSubject(step);
            current = subject;
        }
        return true;
    }

    private boolean isFinished(Subject subject) {
        return current != null && subject.compareTo(current) < 0;
    }

    private void addCredit(ReplicaId entry, int credit) {
        if (deriving.contains(entry.owner())) {
            sums.merge(entry, (long) credit, Long::sum);
        }
    }

    private void finishSubject(StepState step) {
        sums.forEach((retired, sum) -> {
            CounterEntry stored = step.counterEntry(current, retired);
            CounterEntry entry = CounterEntry.ofNet(rules.derivedNet(sum, stored.net()));
            if (!stored.equals(entry)) {
                step.setEntry(current, retired, entry);
            }
        });
        sums.clear();
        current = null;
        summedUpTo = null;
    }

    /** Applies the counting rule for all retired replicas when a register is replaced. */
    void replaced(StepState step, RegisterKey key, LwwRegister old, LwwRegister replacement) {
        for (ReplicaId retired : derived) {
            adjust(step, key.subject(), old, replacement, retired);
        }
        for (ReplicaId retired : deriving) {
            if (isFinished(key.subject())) {
                adjust(step, key.subject(), old, replacement, retired);
            } else if (summedUpTo != null && key.compareTo(summedUpTo) <= 0) {
                for (ReplicaId entry : CountingRule.counterEntries(old, replacement, retired)) {
                    addCredit(entry, rules.derivedCorrection(old, replacement, entry));
                }
            }
        }
    }

    private void adjust(StepState step, Subject subject, LwwRegister old, LwwRegister replacement, ReplicaId retired) {
        for (ReplicaId entry : CountingRule.counterEntries(old, replacement, retired)) {
            int by = rules.derivedCorrection(old, replacement, entry);
            if (by != 0) {
                step.setEntry(
                        subject,
                        entry,
                        CounterEntry.ofNet(step.counterEntry(subject, entry).net() + by));
            }
        }
    }
}
