package dev.likewise.replication.cells;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.CellAssignment;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.UserRange;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a node has the data of the cell that its settings name (ADR 0050). A conflict is an
 * {@link IllegalStateException}, whose message includes the remedy.
 *
 * @param members the node's member table
 */
public record CellIdentity(ReplicaId self, MemberTable members) {
    /**
     * Checks the {@code cell} setting at startup, before it replaces the one in the table.
     *
     * @throws IllegalStateException if the data belongs to another cell, or the node would change halves in a split
     */
    public void checkSetting(String cell) {
        CellState state = members.cell();
        ClusterMember known = members.get(self);
        // No gateway would use the node. A restored backup may still take the name of a cell that has split off.
        boolean isRenamed = known.addressVersion() > 0
                && known.cell().equals(state.name())
                && state.map().rangeOf(cell).isEmpty();
        if (state.isElsewhere(cell) || isRenamed) {
            throw new IllegalStateException("cell: " + cell + " (expected: " + state.name() + "); this directory holds"
                    + " the data of " + state + ". To start a node of cell " + cell + ", use an empty directory and a"
                    + " --peer of that cell, or restore a backup that has its users");
        }
        if (known.addressVersion() > 0
                && !known.cell().equals(cell)
                && state.receiver().isPresent()) {
            throw new IllegalStateException("cell: " + cell + " (expected: " + known.cell()
                    + "); a node cannot move to the other half during a split");
        }
    }

    /**
     * Returns the table with a gateway's map merged in. The first map makes the cluster a cell.
     *
     * @param hasData whether the node has any register
     * @throws IllegalStateException if the map does not describe this cluster
     */
    public MemberTable accept(CellMap map, boolean hasData) {
        if (!members.cell().isNone()) {
            if (!map.isAnchoredIn(members)) {
                throw new IllegalStateException("a gateway of another installation connects to this node, which has the"
                        + " data of " + members.cell() + "; correct that gateway's cell-url, and restart it");
            }
            return members.withMap(map, self);
        }
        String cell = members.get(self).cell();
        CellAssignment ancestor = map.ancestorOf(cell)
                .orElseThrow(() -> new IllegalStateException("a gateway's map gives no users to cell " + cell
                        + "; correct this node's cell setting, or join it to the cell that it is to split from"));
        if (!ancestor.isAnchoredIn(members)) {
            throw new IllegalStateException(describeForeignData(cell));
        }
        UserRange initial = map.original().rangeOf(ancestor.name());
        if (hasData && !initial.isAll()) {
            throw new IllegalStateException("cell " + cell + " has data already, although it is to own only " + initial
                    + "; export that data, run 'likewise cells recover' on this node, and import it again");
        }
        return members.with(new CellState(map, ancestor.name(), initial, initial, initial));
    }

    /**
     * Returns the table after an operator has declared that this cluster replaces its lost cell. The cluster keeps only
     * the users of that cell, and becomes a descendant of its anchor.
     *
     * @param offered the latest map that a gateway has sent and this node has refused, if any
     * @throws IllegalStateException if the cluster needs no recovery, lacks users of the cell, or was bootstrapped
     *     separately and has other members
     */
    public MemberTable recover(Optional<CellMap> offered) {
        CellState state = members.cell();
        String cell = members.get(self).cell();
        if (!state.isNone() && !state.hasMissedCutover()) {
            throw new IllegalStateException("this node has the data of " + state + " and needs no recovery. To replace"
                    + " that data, start it with an empty directory");
        }
        CellMap map = state.isNone()
                ? offered.orElseThrow(() -> new IllegalStateException("no gateway has sent this node a cell map; give"
                        + " a gateway --cell-url " + cell + "=URL with this node's admin port"))
                : state.map();
        UserRange range = map.committed().rangeOf(cell);
        if (!state.held().encloses(range)) {
            throw new IllegalStateException("cell " + cell + " has no users of its own among " + state.held()
                    + "; correct this node's cell setting, or if the cell is receiving users in a split, join this"
                    + " node to the old cell instead");
        }
        CellState recovered = new CellState(map, cell, state.initial(), state.counted(), range);
        CellAssignment ancestor = map.ancestorOf(cell).orElseThrow();
        if (ancestor.isAnchoredIn(members)) {
            return members.with(recovered);
        }
        requireOnlyMember();
        return members.with(recovered)
                .with(ReplicaId.parse(ancestor.anchors().get(0)), ClusterMember.UNKNOWN.asRetired());
    }

    /** Other members lack the anchor, so they would refuse this node, and the recovery would wait for them forever. */
    private void requireOnlyMember() {
        List<ReplicaId> others =
                members.active().stream().filter(member -> !member.equals(self)).toList();
        if (!others.isEmpty()) {
            throw new IllegalStateException(
                    "this node must be the only member of its cluster; stop and retire " + others
                            + ", and after the recovery start them with empty directories and this node as their --peer");
        }
    }

    static String describeForeignData(String cell) {
        return "the node does not have the data of cell " + cell + ", because it was bootstrapped separately. Start it"
                + " with an empty directory and a --peer of that cell. If the cell is lost, restore a backup or import"
                + " the archive, and run 'likewise cells recover'";
    }

    /** Explains why a cluster that {@linkplain CellState#hasMissedCutover has missed a cutover} serves nobody. */
    public static String describeMissedCutover(CellState state) {
        return "the node has the data of " + state + " from before a split. If its cell has other nodes, give it one"
                + " as a --peer; otherwise run 'likewise cells recover'";
    }
}
