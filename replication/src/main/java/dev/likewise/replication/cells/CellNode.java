package dev.likewise.replication.cells;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.UserRange;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a gateway knows about one node, and the conclusions that it draws from that (ADR 0050). Immutable.
 *
 * @param cell the node's {@code cell} setting
 * @param members the node's member table
 */
public record CellNode(String cell, ReplicaId replica, MemberTable members) {
    /**
     * Creates the first map of an installation. Gateways with the same settings create maps that merge.
     *
     * @param nodes one node of each cell, by name
     * @throws IllegalStateException if two of the cells are one cluster
     */
    public static CellMap firstMap(Map<String, List<String>> urlsByCell, Map<String, CellNode> nodes) {
        for (CellNode node : nodes.values()) {
            for (CellNode other : nodes.values()) {
                if (!node.cell.equals(other.cell) && node.members.isRelatedTo(other.members)) {
                    throw new IllegalStateException("cells " + node.cell + " and " + other.cell + " are one cluster."
                            + " Give the gateway only one of them and split it, or bootstrap them separately");
                }
            }
        }
        return CellMap.even(urlsByCell, cell -> nodes.get(cell).members.asMap().keySet());
    }

    /** Returns the node's own map, which is empty if its cluster is not a cell. */
    public CellMap map() {
        return members.cell().map();
    }

    /** Returns a gateway's map with that of the node merged in, unless the node belongs to another installation. */
    public CellMap mergeInto(CellMap known) {
        return known.equals(CellMap.EMPTY) || known.isAnchoredIn(members) ? CellMap.merge(known, map()) : known;
    }

    /** Returns whether a gateway should send its map. A node that refuses it can then tell its operator why. */
    public boolean lacks(CellMap known) {
        return (known.entry(cell).isPresent() || members.cell().isNone())
                && !CellMap.merge(map(), known).equals(map());
    }

    /**
     * Returns whether the node has the history and the users of its cell. The history alone is not enough, because both
     * halves of a split share it. A gateway sends no requests to any other node.
     */
    public boolean hasDataOfCell(CellMap known) {
        UserRange users = known.rangeOf(cell);
        return hasHistoryOfCell(known)
                && (users.isEmpty() || members.cell().held().contains(users.from()));
    }

    private boolean hasHistoryOfCell(CellMap known) {
        return known.ancestorOf(cell)
                .map(ancestor -> ancestor.isAnchoredIn(members))
                .orElseGet(() -> known.isAnchoredIn(members));
    }

    /** Returns whether another node serves the same cell as a separate cluster, so that each has only some likes. */
    public boolean competesWith(CellNode other) {
        return cell.equals(other.cell) && Collections.disjoint(members.active(), other.members.active());
    }

    /** Tells operators why the node cannot serve the users that a gateway's map gives its cell, if it cannot. */
    public Optional<String> mismatch(CellMap known) {
        CellState state = members.cell();
        UserRange expected = known.rangeOf(cell);
        if (!known.isComplete()) {
            return Optional.empty();
        }
        if (!hasHistoryOfCell(known)) {
            return Optional.of(
                    state.isNone()
                            ? CellIdentity.describeForeignData(cell)
                            : "the node belongs to another installation; correct cell-url, and restart the gateway");
        }
        if (state.isNone()) {
            return Optional.of("the node has not accepted the cell map; if that persists, see its status");
        }
        if (state.hasMissedCutover()) {
            return Optional.of(CellIdentity.describeMissedCutover(state));
        }
        return expected.isEmpty() || state.rangeOf(cell).equals(expected)
                ? Optional.empty()
                : Optional.of("the node serves " + state.rangeOf(cell) + " with the data of " + state + " (expected: "
                        + expected + "); if that persists, start it with an empty directory and a --peer of cell "
                        + cell);
    }
}
