package dev.likewise.replication.cells;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.UserRange;
import java.util.Optional;

/**
 * What a gateway knows about one node, and the conclusions that it draws from that (ADR 0050). Immutable.
 *
 * @param cell the node's {@code cell} setting
 * @param members the node's member table
 * @param ready whether the node serves reads
 */
public record CellNode(String cell, ReplicaId replica, MemberTable members, boolean ready) {
    /** Returns the node's own map, which is empty if its cluster is not a cell. */
    public CellMap map() {
        return members.cell().map();
    }

    /** Returns the name under which a map lists the node's cell. */
    public String cellIn(CellMap known) {
        return known.nameOf(cell, members.cell().held());
    }

    /** Returns a gateway's map with that of the node merged in, unless the node belongs to another installation. */
    CellMap mergeInto(CellMap known) {
        if (map().equals(known) || identity().isOfAnotherInstallation(known)) {
            return known;
        }
        CellMap merged = CellMap.merge(known, map());
        // A copy or a replaced cluster cannot complete a split, but what it knows to be committed remains true.
        return isInClusterOfCell(merged) ? merged : CellMap.merge(known, map().committed());
    }

    /** Returns whether a gateway should send its map. A node that cannot serve then tells its operator why. */
    boolean needs(CellMap known) {
        return (known.entry(cell).isPresent() || members.cell().isNone())
                && !(CellMap.merge(map(), known).equals(map()) && identity().isCurrent());
    }

    /**
     * Returns whether the node has the cluster id and the users of its cell. The id alone is not enough, because both
     * halves of a split share it. A gateway sends no requests to any other node.
     */
    public boolean hasDataOfCell(CellMap known) {
        UserRange users = known.rangeOf(cellIn(known));
        return isInClusterOfCell(known)
                && (users.isEmpty() || members.cell().held().contains(users.from()));
    }

    public boolean isInClusterOfCell(CellMap known) {
        return known.isComplete()
                && !identity().isOfAnotherInstallation(known)
                && known.clusterOf(identity().expectedCell(known)).equals(members.cluster());
    }

    CellIdentity identity() {
        return new CellIdentity(replica, members);
    }

    /** Tells operators why the node cannot serve the users that a gateway's map gives its cell, if it cannot. */
    public Optional<String> mismatch(CellMap known) {
        CellState state = members.cell();
        UserRange expected = known.rangeOf(cellIn(known));
        if (!known.isComplete()) {
            return identity().whyOutdated();
        }
        if (identity().isOfAnotherInstallation(known)) {
            return Optional.of(identity().describeOtherInstallation(known));
        }
        if (!isInClusterOfCell(known)) {
            return Optional.of(identity().describeOtherCluster(known));
        }
        if (state.isNone()) {
            return Optional.of("the node has not accepted the cell map; if that persists, see its status");
        }
        return identity()
                .whyOutdated()
                .or(() -> expected.isEmpty() || state.rangeOf(cell).equals(expected)
                        ? Optional.empty()
                        : Optional.of("the node serves " + state.rangeOf(cell) + " with the data of " + state
                                + " (expected: " + expected
                                + "); if that persists, start it with an empty directory and a --peer of cell "
                                + cell));
    }
}
