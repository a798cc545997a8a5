package dev.likewise.replication.replica;

import dev.likewise.crdt.CellState;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.UserRange;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a shard within the users of its cell. It rejects local writes for other users, and after the cutover of a split
 * deletes the registers that have moved (ADR 0038).
 *
 * <p>Each replica deletes its own copies and writes no tombstones, so no message can remove a like from the cell that
 * owns it. The counting rule withdraws the replica's credits as usual. A pass is due while the held users in the member
 * table differ from those in the {@link ShardState}. Both are durable, so an interrupted pass restarts.
 */
final class CellRange {
    /** A write may have to wait for one batch, and this many rows take about a millisecond. */
    private static final int BATCH_ROWS_MAX = 200;

    private final ReplicaId self;
    private final Rules rules;
    private final ShardReader store;
    private final Counting counting;

    private CellState cell = CellState.NONE;
    private UserRange served = UserRange.ALL;

    /** The last key that the pass has examined. */
    private Optional<RegisterKey> after = Optional.empty();

    private long scanned;

    CellRange(ReplicaId self, Rules rules, ShardReader store, Counting counting) {
        this.self = self;
        this.rules = rules;
        this.store = store;
        this.counting = counting;
    }

    /** Handles a new member table. */
    void members(MemberTable table) {
        if (!table.cell().held().equals(cell.held())) {
            after = Optional.empty();
            scanned = 0;
        }
        cell = table.cell();
        served = cell.rangeOf(table.get(self).cell());
    }

    /** A recovered write may be for the other half until the cutover, which waits for the end of the recovery. */
    boolean accepts(Input.LocalWrite write) {
        return rules.acceptsWrite(
                write.recovered().isPresent() ? !cell.hasMoved(write.key()) : served.contains(write.key()));
    }

    /** Whether the shard may have moved registers, given the held users of its state. */
    boolean mustDrop(UserRange held) {
        return !cell.held().equals(cell.initial()) && !cell.held().equals(held);
    }

    /** Deletes the moved registers among the next rows. */
    void drop(StepState step, int rows) {
        int limit = Math.min(rows, BATCH_ROWS_MAX);
        List<KeyedRegister> page;
        try (ShardReadSnapshot snapshot = store.readSnapshot()) {
            page = snapshot.registers(after, limit);
        }
        for (KeyedRegister row : page) {
            if (cell.hasMoved(row.key())) {
                step.load(row);
                counting.drop(step, row.key());
            }
            after = Optional.of(row.key());
        }
        scanned += page.size();
        if (page.size() < limit) {
            step.held = cell.held();
        }
    }

    /** Adds to the progress that operators see. */
    void countScanned(int rows) {
        scanned += rows;
    }

    /**
     * @param deriving whether the counter entries of any retired replica have yet to be derived
     */
    ShardView.CellProgress progress(ShardState state, boolean deriving) {
        return cell.isNone()
                ? ShardView.CellProgress.NONE
                : new ShardView.CellProgress(
                        cell,
                        mustDrop(state.held()) || (deriving && cell.isDropping()),
                        cell.isDropping() ? scanned : 0);
    }
}
