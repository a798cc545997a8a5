package dev.likewise.replication.replica;

import dev.likewise.crdt.CellState;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.UserRange;
import dev.likewise.replication.store.ShardState;

/**
 * Keeps a shard within the users of its cell. It rejects local writes for other users, and after the cutover of a split
 * requires a {@link RegisterScan} to delete the registers that have moved (ADR 0038).
 *
 * <p>Each replica deletes its own copies and writes no tombstones, so no message can remove a like from the cell that
 * owns it. The counting rule withdraws the replica's credits as usual. A scan is due while the held users in the member
 * table differ from those in the {@link ShardState}. Both are durable, so an interrupted scan restarts.
 */
final class CellRange {
    private final ReplicaId self;
    private final Rules rules;

    private CellState cell = CellState.NONE;
    private UserRange served = UserRange.ALL;
    private boolean handingOver;
    private long scanned;

    CellRange(ReplicaId self, Rules rules) {
        this.self = self;
        this.rules = rules;
    }

    /** Handles a new member table. */
    void members(MemberTable table) {
        if (!table.cell().held().equals(cell.held()) || table.cell().isHandingOver() != handingOver) {
            scanned = 0;
        }
        cell = table.cell();
        handingOver = cell.isHandingOver();
        served = cell.rangeOf(table.get(self).cell());
    }

    boolean isHandingOver() {
        return handingOver;
    }

    /** A recovered write may be for the other half until the cutover, which waits for the end of the recovery. */
    boolean accepts(Input.LocalWrite write) {
        return rules.acceptsWrite(
                write.recovered().isPresent() ? cell.held().contains(write.key()) : served.contains(write.key()));
    }

    /** Whether the shard may have moved registers, given the held users of its state. */
    boolean mustDrop(UserRange held) {
        return !cell.held().equals(cell.initial()) && !cell.held().equals(held);
    }

    /** Adds to the progress that operators see. */
    void countScanned(int rows) {
        scanned += rows;
    }

    /**
     * @param deriving whether the counter entries of any retired replica have yet to be derived
     * @param comparing whether the hand-over is waiting for anti-entropy
     */
    ShardView.CellProgress progress(ShardState state, boolean deriving, boolean comparing) {
        return cell.isNone()
                ? ShardView.CellProgress.NONE
                : new ShardView.CellProgress(
                        cell,
                        comparing || mustDrop(state.held()) || (deriving && cell.isDropping()),
                        handingOver || cell.isDropping() ? scanned : 0);
    }
}
