package dev.likewise.replication.replica;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReadSnapshot.SubjectCounter;
import dev.likewise.replication.store.ShardReader;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Derives the counter entries of retired replicas from the registers, because those replicas can no longer correct
 * their entries themselves.
 *
 * <p>After a retirement, a pass sums the replica's credits in a read snapshot, a few rows per step. Registers may
 * change in the meantime. If the pass has finished their subject, the change is applied to the entry immediately, and
 * otherwise the pass buffers it, so that the pass changes each count only once. Afterwards the counting rule maintains
 * the entry like a local one.
 *
 * <p>A pass is due for each replica that is retired in the member table and missing from {@code ShardState.derived}.
 * Both are durable, so an interrupted pass runs again after a restart and overwrites its earlier results.
 */
final class RetiredCounterEntries {
    /** A write may have to wait for one batch, and this many rows take about a millisecond. */
    private static final int BATCH_ROWS_MAX = 200;

    private final ReplicaId self;
    private final Rules rules;
    private final ShardReader store;
    private final Set<ReplicaId> derived;

    /** The retired replicas whose pass has not ended. */
    private final Set<ReplicaId> underived = new TreeSet<>();

    private int count;
    private Pass pass;

    /** @param derived the replicas whose pass has ended, from the store */
    RetiredCounterEntries(ReplicaId self, Rules rules, ShardReader store, Collection<ReplicaId> derived) {
        this.self = self;
        this.rules = rules;
        this.store = store;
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

    /** Starts a pass if one is due. Must run first in a step, because the read snapshot lacks the step's changes. */
    void begin() {
        if (pass == null && isPending()) {
            pass = new Pass(rules, new TreeSet<>(underived), store.readSnapshot());
        }
    }

    boolean hasWork() {
        return pass != null;
    }

    /** Performs one increment of the pass, which must have begun, and returns the most rows that it has read. */
    int work(StepState step, int rows) {
        int limit = Math.min(rows, BATCH_ROWS_MAX);
        if (pass.step(step, limit)) {
            derived.addAll(pass.targets);
            underived.removeAll(pass.targets);
            step.derived.addAll(pass.targets);
            close();
        }
        return limit;
    }

    /** Applies the counting rule for all retired replicas when a register is replaced. */
    void replaced(StepState step, RegisterKey key, LwwRegister old, LwwRegister replacement) {
        for (ReplicaId retired : derived) {
            for (ReplicaId entry : CountingRule.counterEntries(old, replacement, retired)) {
                adjust(step, key.subject(), entry, rules.derivedCorrection(old, replacement, entry));
            }
        }
        for (ReplicaId retired : pass == null ? Set.<ReplicaId>of() : pass.targets) {
            for (ReplicaId entry : CountingRule.counterEntries(old, replacement, retired)) {
                int d = rules.derivedCorrection(old, replacement, entry);
                if (pass.hasFinished(key.subject())) {
                    adjust(step, key.subject(), entry, d);
                } else if (d != 0) {
                    pass.collect(key.subject(), entry, d);
                }
            }
        }
    }

    private static void adjust(StepState step, Subject subject, ReplicaId retired, long d) {
        if (d != 0) {
            step.setEntry(
                    subject,
                    retired,
                    CounterEntry.ofNet(step.counterEntry(subject, retired).net() + d));
        }
    }

    /** Releases the read snapshot. */
    void close() {
        if (pass != null) {
            pass.readSnapshot.close();
            pass = null;
        }
    }

    /** Scans registers and counter entries in parallel, in subject order. */
    private static final class Pass {
        private final Rules rules;
        private final Set<ReplicaId> targets;
        private final ShardReadSnapshot readSnapshot;

        /** Changes of credits since the read snapshot was taken, for subjects that the pass has not finished. */
        private final NavigableMap<Subject, Map<ReplicaId, Long>> collected = new TreeMap<>();

        private final ArrayDeque<KeyedRegister> registers = new ArrayDeque<>();
        private final ArrayDeque<SubjectCounter> counterEntries = new ArrayDeque<>();
        private Optional<RegisterKey> lastRegister = Optional.empty();
        private Optional<Subject> lastEntries = Optional.empty();
        private boolean registersRead;
        private boolean entriesRead;

        /** The subject whose credits are being summed; {@code null} before the first one. */
        private Subject at;

        private Map<ReplicaId, Long> sums = new HashMap<>();
        private Subject finishedUpTo;
        private boolean complete;

        private Pass(Rules rules, Set<ReplicaId> targets, ShardReadSnapshot readSnapshot) {
            this.rules = rules;
            this.targets = targets;
            this.readSnapshot = readSnapshot;
        }

        private boolean hasFinished(Subject subject) {
            return complete || (finishedUpTo != null && subject.compareTo(finishedUpTo) <= 0);
        }

        private void collect(Subject subject, ReplicaId retired, int d) {
            collected.computeIfAbsent(subject, first -> new HashMap<>()).merge(retired, (long) d, Long::sum);
        }

        /** Reads up to this many rows. Returns whether the pass has ended. */
        private boolean step(StepState step, int rows) {
            for (int i = 0; i < rows && !complete; i++) {
                fill(rows);
                processNext(step);
            }
            return complete;
        }

        private void fill(int rows) {
            if (registers.isEmpty() && !registersRead) {
                List<KeyedRegister> read = readSnapshot.registers(lastRegister, rows);
                registersRead = read.size() < rows;
                registers.addAll(read);
            }
            if (counterEntries.isEmpty() && !entriesRead) {
                List<SubjectCounter> read = readSnapshot.counterEntries(lastEntries, rows);
                entriesRead = read.size() < rows;
                counterEntries.addAll(read);
            }
        }

        private void processNext(StepState step) {
            KeyedRegister stored = registers.peekFirst();
            SubjectCounter row = counterEntries.peekFirst();
            Subject next = least(stored, row);
            if (at != null && !at.equals(next)) {
                finish(step);
            }
            if (next == null) {
                end(step);
                return;
            }
            at = next;
            if (row != null && row.subject().equals(next)) {
                counterEntries.removeFirst();
                lastEntries = Optional.of(next);
                begin(row.counterEntries());
            } else {
                registers.removeFirst();
                lastRegister = Optional.of(stored.key());
                stored.stored().register().credits().forEach(this::addCredit);
            }
        }

        private static Subject least(KeyedRegister stored, SubjectCounter row) {
            if (stored == null || row == null) {
                return stored != null ? stored.key().subject() : row != null ? row.subject() : null;
            }
            Subject subject = stored.key().subject();
            return subject.compareTo(row.subject()) < 0 ? subject : row.subject();
        }

        /** An existing entry must be overwritten even if no register has a credit. */
        private void begin(PnVector current) {
            current.forEach((entry, value) -> addCredit(entry, 0));
        }

        private void addCredit(ReplicaId entry, int credit) {
            if (targets.contains(entry.owner())) {
                sums.merge(entry, (long) credit, Long::sum);
            }
        }

        private void finish(StepState step) {
            sums.forEach((retired, sum) -> set(step, at, retired, sum));
            sums = new HashMap<>();
            finishedUpTo = at;
            // Applies the buffered changes, including those of subjects that are not in the read snapshot.
            NavigableMap<Subject, Map<ReplicaId, Long>> before = collected.headMap(finishedUpTo, true);
            before.forEach((subject, changes) -> changes.forEach((retired, d) -> adjust(step, subject, retired, d)));
            before.clear();
        }

        private void set(StepState step, Subject subject, ReplicaId retired, long sum) {
            CounterEntry current = step.counterEntries(subject).counterEntry(retired);
            CounterEntry entry = CounterEntry.ofNet(rules.derivedNet(sum, current.net()));
            if (!current.equals(entry)) {
                step.setEntry(subject, retired, entry);
            }
        }

        private void end(StepState step) {
            collected.forEach((subject, changes) -> changes.forEach((retired, d) -> adjust(step, subject, retired, d)));
            collected.clear();
            complete = true;
        }
    }
}
