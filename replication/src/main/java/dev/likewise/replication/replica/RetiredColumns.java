package dev.likewise.replication.replica;

import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.ShardMoment;
import dev.likewise.replication.store.ShardMoment.KeyedRegister;
import dev.likewise.replication.store.ShardMoment.SubjectColumns;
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
 * Derives the columns of retired replicas from the registers, because these replicas cannot correct them any more.
 *
 * <p>After a retirement, a pass adds up the replica's credits in one moment of the store, some rows in each step.
 * Registers may change meanwhile. If the pass has finished their subject, the change goes to the column at once;
 * otherwise the pass collects it. So the pass changes each count only once. Afterwards the counting rule maintains the
 * column like the own one.
 *
 * <p>A pass is due for each replica that is retired in the member table and missing in {@code ShardState.derived}. Both
 * are durable, so an interrupted pass begins again after a restart. It overwrites its earlier results.
 */
final class RetiredColumns {
    /** A tap can wait for one piece. So many rows take about a millisecond. */
    private static final int PIECE_ROWS_MAX = 200;

    private final ReplicaId self;
    private final Rules rules;
    private final ShardReader store;
    private final Set<ReplicaId> derived;

    /** The retired replicas whose pass has not ended. */
    private final Set<ReplicaId> underived = new TreeSet<>();

    private Pass pass;

    /** @param derived the replicas whose pass has ended, from the store */
    RetiredColumns(ReplicaId self, Rules rules, ShardReader store, Collection<ReplicaId> derived) {
        this.self = self;
        this.rules = rules;
        this.store = store;
        this.derived = new TreeSet<>(derived);
    }

    /** Takes a new member table. */
    void members(MemberTable table) {
        underived.addAll(table.retired());
        underived.remove(self);
        underived.removeAll(derived);
    }

    /** Whether the column of any retired replica is not derived yet. */
    boolean isPending() {
        return !underived.isEmpty();
    }

    /** Begins a pass if one is due. Must run first in a step, because the moment lacks the step's changes. */
    void begin() {
        if (pass == null && isPending()) {
            pass = new Pass(rules, new TreeSet<>(underived), store.moment());
        }
    }

    boolean hasWork() {
        return pass != null;
    }

    /** Does a piece of the pass. */
    void work(StepState step, int rows) {
        if (pass != null && pass.step(step, Math.min(rows, PIECE_ROWS_MAX))) {
            derived.addAll(pass.targets);
            underived.removeAll(pass.targets);
            step.derived.addAll(pass.targets);
            close();
        }
    }

    /** Applies the counting rule for all retired replicas when a register is replaced. */
    void replaced(StepState step, RegisterKey key, Register old, Register replacement) {
        for (ReplicaId retired : derived) {
            for (ReplicaId column : CountingRule.columns(old, replacement, retired)) {
                move(step, key.subject(), column, rules.derivedCorrection(old, replacement, column));
            }
        }
        for (ReplicaId retired : pass == null ? Set.<ReplicaId>of() : pass.targets) {
            for (ReplicaId column : CountingRule.columns(old, replacement, retired)) {
                int d = rules.derivedCorrection(old, replacement, column);
                if (pass.isThrough(key.subject())) {
                    move(step, key.subject(), column, d);
                } else if (d != 0) {
                    pass.collect(key.subject(), column, d);
                }
            }
        }
    }

    private static void move(StepState step, Subject subject, ReplicaId retired, long d) {
        if (d != 0) {
            step.setColumn(
                    subject,
                    retired,
                    PnCounter.ofNet(step.column(subject, retired).net() + d));
        }
    }

    /** Frees the store's moment. */
    void close() {
        if (pass != null) {
            pass.moment.close();
            pass = null;
        }
    }

    /** Reads registers and columns side by side, in the order of the subjects. */
    private static final class Pass {
        private final Rules rules;
        private final Set<ReplicaId> targets;
        private final ShardMoment moment;

        /** Changes of credits since the moment, for subjects that the pass has not finished. */
        private final NavigableMap<Subject, Map<ReplicaId, Long>> collected = new TreeMap<>();

        private final ArrayDeque<KeyedRegister> registers = new ArrayDeque<>();
        private final ArrayDeque<SubjectColumns> columns = new ArrayDeque<>();
        private Optional<RegisterKey> lastRegister = Optional.empty();
        private Optional<Subject> lastColumns = Optional.empty();
        private boolean registersRead;
        private boolean columnsRead;

        /** The subject whose registers are being added up; {@code null} before the first one. */
        private Subject at;

        private Map<ReplicaId, Long> sums = new HashMap<>();
        private Subject through;
        private boolean over;

        private Pass(Rules rules, Set<ReplicaId> targets, ShardMoment moment) {
            this.rules = rules;
            this.targets = targets;
            this.moment = moment;
        }

        private boolean isThrough(Subject subject) {
            return over || (through != null && subject.compareTo(through) <= 0);
        }

        private void collect(Subject subject, ReplicaId retired, int d) {
            collected.computeIfAbsent(subject, first -> new HashMap<>()).merge(retired, (long) d, Long::sum);
        }

        /** Reads up to this many rows. Returns whether the pass has ended. */
        private boolean step(StepState step, int rows) {
            for (int i = 0; i < rows && !over; i++) {
                fill(rows);
                lookAtNext(step);
            }
            return over;
        }

        private void fill(int rows) {
            if (registers.isEmpty() && !registersRead) {
                List<KeyedRegister> read = moment.registers(lastRegister, rows);
                registersRead = read.size() < rows;
                registers.addAll(read);
            }
            if (columns.isEmpty() && !columnsRead) {
                List<SubjectColumns> read = moment.columns(lastColumns, rows);
                columnsRead = read.size() < rows;
                columns.addAll(read);
            }
        }

        private void lookAtNext(StepState step) {
            KeyedRegister stored = registers.peekFirst();
            SubjectColumns row = columns.peekFirst();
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
                columns.removeFirst();
                lastColumns = Optional.of(next);
                begin(row.columns());
            } else {
                registers.removeFirst();
                lastRegister = Optional.of(stored.key());
                stored.stored().register().credits().forEach(this::addUp);
            }
        }

        private static Subject least(KeyedRegister stored, SubjectColumns row) {
            if (stored == null || row == null) {
                return stored != null ? stored.key().subject() : row != null ? row.subject() : null;
            }
            Subject subject = stored.key().subject();
            return subject.compareTo(row.subject()) < 0 ? subject : row.subject();
        }

        /** An existing column must be overwritten, even if no register has a credit. */
        private void begin(PnVector held) {
            held.forEach((column, value) -> addUp(column, 0));
        }

        private void addUp(ReplicaId column, int credit) {
            if (targets.contains(column.owner())) {
                sums.merge(column, (long) credit, Long::sum);
            }
        }

        private void finish(StepState step) {
            sums.forEach((retired, sum) -> set(step, at, retired, sum));
            sums = new HashMap<>();
            through = at;
            // Adds the collected changes, also for subjects that did not exist in the moment.
            NavigableMap<Subject, Map<ReplicaId, Long>> before = collected.headMap(through, true);
            before.forEach((subject, moved) -> moved.forEach((retired, d) -> move(step, subject, retired, d)));
            before.clear();
        }

        private void set(StepState step, Subject subject, ReplicaId retired, long sum) {
            PnCounter held = step.peek(subject).column(retired);
            PnCounter column = PnCounter.ofNet(rules.derivedNet(sum, held.net()));
            if (!held.equals(column)) {
                step.setColumn(subject, retired, column);
            }
        }

        private void end(StepState step) {
            collected.forEach((subject, moved) -> moved.forEach((retired, d) -> move(step, subject, retired, d)));
            collected.clear();
            over = true;
        }
    }
}
