package dev.likewise.replication.replica;

import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.StoredRegister;
import java.util.HashMap;
import java.util.Map;

/**
 * Replaces registers and moves columns, always both together: the rule of {@code docs/counting.md}. All writes of
 * registers come through {@link #replace}: local taps, records, snapshots, repairs and settling.
 *
 * <p>Invariant: the net of the own column is the sum of the own credits over the subject's registers. The same holds
 * for the column of each retired replica, once it is derived. An audit checks this invariant, and {@link #repair}
 * restores it.
 */
final class Counting {
    private static final int REPAIRS_MAX = 10_000;

    private record Column(Subject subject, ReplicaId id) {}

    private final ReplicaId self;
    private final Rules rules;
    private final RetiredColumns retired;
    private final ColumnPurging purgedColumns;
    private final OwnLog log;

    /** For each repaired column, the number of the own record that holds the repair. */
    private final Map<Column, Long> repairs = new HashMap<>();

    /** Repairs up to this own record are forgotten. */
    private long forgottenUpTo;

    Counting(ReplicaId self, Rules rules, RetiredColumns retired, ColumnPurging purgedColumns, OwnLog log) {
        this.self = self;
        this.rules = rules;
        this.retired = retired;
        this.purgedColumns = purgedColumns;
        this.log = log;
        forgottenUpTo = log.end().seq();
    }

    /**
     * Replaces the register of a loaded key, and moves the own columns by {@code CountingRule.correction}.
     *
     * @return by how much the own columns have moved together; 0 if only the kind has changed
     */
    int replace(StepState step, RegisterKey key, StoredRegister replacement) {
        Register old = step.register(key).register();
        step.setRegister(key, replacement);
        int own = 0;
        for (ReplicaId column : CountingRule.columns(old, replacement.register(), self)) {
            int by = rules.correction(old, replacement.register(), column);
            if (by != 0) {
                step.setColumn(
                        key.subject(),
                        column,
                        purgedColumns.ownColumn(step, key.subject(), column).plus(by));
                log.column(key.subject(), column);
                own += by;
            }
        }
        retired.replaced(step, key, old, replacement.register());
        return own;
    }

    /** Writes the tombstone of a loaded key again, without its credits. Peers merge it like a tap. */
    void settle(StepState step, RegisterKey key) {
        Register settled = rules.settled(step.register(key).register(), self, step.state.clock());
        replace(step, key, StoredRegister.of(settled, log.openSeq()));
        log.tap(key, settled);
        log.sealIfFull(step);
    }

    /**
     * Merges another replica's register into a loaded key. A resulting change of the own column is a correction.
     *
     * @param seq the number of the record that carried the register, in the log of its writer
     * @return whether the register has replaced the local one
     */
    boolean merge(StepState step, RegisterKey key, Register heard, long seq) {
        if (!rules.replaces(heard, step.register(key).register())) {
            return false;
        }
        if (replace(step, key, StoredRegister.of(heard, seq)) != 0) {
            step.corrections++;
        }
        log.sealIfFull(step);
        return true;
    }

    /**
     * Merges a register from a peer's snapshot or digest. The record that carried it is unknown, so a tombstone gets
     * the last record that the peer has applied of the writer's log.
     *
     * @param applied the peer's applied vector
     */
    boolean merge(StepState step, RegisterKey key, Register heard, VersionVector applied) {
        long seq = applied.seq(heard.stamp().replica());
        return merge(step, key, heard, rules.tombstonePosition(seq));
    }

    /**
     * Moves the own column by what an audit found missing.
     *
     * <p>The difference may be old: each step moves column and credits by the same amount, so only a repair changes it.
     * A difference that was measured before the subject's last repair is ignored, because two audits may find the same
     * one.
     */
    void repair(StepState step, Input.Repair repair) {
        Subject subject = repair.subject();
        Column column = new Column(subject, self.forKind(repair.kind()));
        if (repair.measuredAt() < repairs.getOrDefault(column, forgottenUpTo)) {
            return;
        }
        PnCounter repaired;
        try {
            repaired = purgedColumns.ownColumn(step, subject, column.id()).plus(repair.missing());
        } catch (ArithmeticException outOfRange) {
            // No column can hold this difference. The next audit reports it again.
            return;
        }
        step.setColumn(subject, column.id(), repaired);
        if (repairs.size() >= REPAIRS_MAX) {
            repairs.clear();
            forgottenUpTo = log.openSeq();
        }
        repairs.put(column, log.openSeq());
        log.column(subject, column.id());
        log.sealIfFull(step);
    }
}
