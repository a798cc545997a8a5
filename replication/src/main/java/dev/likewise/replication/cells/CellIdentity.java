package dev.likewise.replication.cells;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.CellAssignment;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.UserRange;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.stability.Stability;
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
            if (isOfAnotherInstallation(map)) {
                throw new IllegalStateException(describeOtherInstallation(map));
            }
            return members.withMap(map, self);
        }
        String cell = setting();
        if (map.rangeOf(cell).isEmpty()) {
            throw new IllegalStateException("a gateway's map gives no users to cell " + cell
                    + "; correct this node's cell setting, or join it to the cell that it is to split from");
        }
        CellMap.Cell first = map.original().cellOf(map.rangeOf(cell).from());
        if (map.entry(first.name())
                        .orElseThrow()
                        .clusters()
                        .lastIndexOf(members.cluster().toString())
                != 0) {
            throw new IllegalStateException(describeOtherCluster(map));
        }
        UserRange initial = first.range();
        if (hasData && !initial.isAll()) {
            throw new IllegalStateException("cell " + cell + " has data already, although it is to own only " + initial
                    + "; export that data, run 'likewise cells recover' on this node, and import it again");
        }
        return members.with(new CellState(map, first.name(), initial, initial, initial));
    }

    /**
     * A map that a gateway has sent.
     *
     * @param isCellServed whether the gateway reaches a node that has the current data of the receiver's cell
     */
    public record Offer(CellMap map, boolean isCellServed, OtherCells otherCells) {
        /** Returns whether a node that has both offers bases a recovery on this one. */
        public boolean supersedes(Offer earlier) {
            return otherCells.compareTo(earlier.otherCells) >= 0;
        }
    }

    /** What a gateway finds of its installation, from the weakest evidence to the strongest. */
    public enum OtherCells {
        /** It reaches no node with current data, and some cell not at all. */
        UNKNOWN,
        /** It reaches a node of every cell, and none has current data. */
        LOST,
        /** It serves the installation, and reaches a node with current data. */
        RUNNING
    }

    /**
     * Returns the table after an operator has declared that this cluster replaces its lost cell. The map then names this
     * cluster, which keeps only the users of that cell.
     *
     * <p>The cluster enters an installation only while a running cell of it is in reach. Without one, a disaster looks
     * like a rehearsal behind a firewall, so the recovery founds a new installation, which the old one ignores.
     *
     * @param offer what gateways have recently sent. The map in a backup may be outdated, and only a gateway can tell
     *     whether the cell is lost.
     * @throws IllegalStateException if the cluster needs no recovery or lacks users of the cell, or the cell is not lost
     */
    public MemberTable recover(Optional<Offer> offer) {
        CellState state = members.cell();
        String cell = setting();
        if (isCurrent()) {
            throw new IllegalStateException("this node has the data of " + state + " and needs no recovery. To replace"
                    + " that data, start it with an empty directory");
        }
        Offer latest = offer.filter(any -> mayRecoverInto(any.map()))
                .orElseThrow(
                        () -> new IllegalStateException(
                                "no gateway has sent this node a cell map; give a gateway --cell-url " + cell
                                        + "=URL with this node's admin port, and if it has that, see 'likewise status' on the gateway"));
        CellMap map = CellMap.merge(state.map(), latest.map());
        String name = map.nameOf(cell, state.held());
        UserRange range = map.committed().rangeOf(name);
        if (!state.held().encloses(range)) {
            throw new IllegalStateException("cell " + cell + " has no users of its own among " + state.held()
                    + "; correct this node's cell setting, or if the cell is receiving users in a split, join this"
                    + " node to the old cell instead");
        }
        if (latest.isCellServed()) {
            throw new IllegalStateException("cell " + name + " is not lost, because a gateway reaches it in cluster "
                    + map.clusterOf(name) + ". To replace its data with that of this node's cluster "
                    + members.cluster() + ", stop all its nodes first");
        }
        CellMap recovered = latest.otherCells() == OtherCells.RUNNING
                ? map.withCluster(name, members.cluster())
                : refound(map, name, latest.otherCells());
        return members.with(new CellState(recovered, cell, state.initial(), state.counted(), range));
    }

    private CellMap refound(CellMap map, String name, OtherCells otherCells) {
        if (otherCells == OtherCells.UNKNOWN && map.committed().cells().size() > 1) {
            throw new IllegalStateException("no gateway that reaches this node uses another cell. List every cell in"
                    + " a gateway's cell-url, and start or restore a node of each. A backup can be tested without"
                    + " this command");
        }
        if (!map.cellOf(0).name().equals(name)) {
            throw new IllegalStateException(
                    "all cells are lost, so recover cell " + map.cellOf(0).name() + " first");
        }
        return map.refoundedBy(members.cluster());
    }

    /** Returns whether the node is of a map's installation, or has outdated data of one that it descends from. */
    public boolean mayRecoverInto(CellMap map) {
        return !isOfAnotherInstallation(map)
                || (!isCurrent() && map.descendsFrom(members.cell().map()));
    }

    /**
     * Checks that this node can save what a recovery makes the connected members delete. Any other member quarantines its
     * store when it returns.
     *
     * @throws IllegalStateException if such a member has writes that this node lacks
     */
    public static void requireWritesOfPeers(Stability now) {
        now.reports().forEach((member, report) -> {
            for (int shard = 0; shard < report.shards().size(); shard++) {
                VersionVector own = now.views().get(shard).applied();
                if (report.shards().get(shard).applied().asMap().entrySet().stream()
                        .anyMatch(log -> log.getValue().seq() > own.seq(log.getKey()))) {
                    throw new IllegalStateException(member + " has writes that " + now.self()
                            + " has yet to receive; run this again when 'likewise cluster peers' shows no lag");
                }
            }
        });
    }

    /**
     * Returns whether a write for a user of another cell may never have reached that cell. A cutover hands over what its
     * voters, and the replicas that were retired before it, had written by then.
     *
     * @param map the map of the {@linkplain #recover recovered} table, because this one may not know of the cutover yet
     */
    public boolean mayBeOnlyHere(Stamp write, CellMap map) {
        CellState state = members.cell();
        if (state.isNone()) {
            return true;
        }
        CellAssignment missed =
                map.entry(map.cellOf(state.held().middle()).name()).orElseThrow();
        return write.time().micros() > missed.cutoverMicros()
                || (members.isActive(write.replica())
                        && !missed.voters().contains(write.replica().toString()));
    }

    /** Returns whether this cluster is a cell, and is neither a copy of it, nor replaced, nor from before a split. */
    public boolean isCurrent() {
        return members.ownsCell() && !members.cell().hasMissedCutover();
    }

    /** Explains why a cluster with the data of a cell is not {@linkplain #isCurrent current}, if it is not. */
    public Optional<String> whyOutdated() {
        CellState state = members.cell();
        if (state.isNone() || isCurrent()) {
            return Optional.empty();
        }
        return Optional.of(
                members.ownsCell()
                        ? "the node has the data of " + state
                                + " from before a split. If its cell has other nodes, give it one"
                                + " as a --peer; otherwise run 'likewise cells recover'"
                        : describeOtherCluster(state.map()));
    }

    /** Keeps an outdated cluster from changing the map. */
    void requireCurrent() {
        whyOutdated().ifPresent(reason -> {
            throw new IllegalStateException(reason);
        });
    }

    private String setting() {
        return members.get(self).cell();
    }

    public boolean isOfAnotherInstallation(CellMap map) {
        return map.installation().conflictsWith(members.cell().map().installation());
    }

    String describeOtherInstallation(CellMap map) {
        if (mayRecoverInto(map)) {
            return describeOtherCluster(map);
        }
        return "the gateway belongs to another installation (" + map.installation() + ") than the node ("
                + members.cell().map().installation() + "), which has the data of " + members.cell()
                + (map.descendsFrom(members.cell().map())
                        ? "; the gateway serves recovered cells, and does not use this node. If they are a test, stop"
                                + " that gateway. If their nodes have since joined this cluster, restart it"
                        : "; correct that gateway's cell-url, and restart it");
    }

    /** Returns the committed cell whose data the node should have, which for a node of a new cell is its host. */
    String expectedCell(CellMap map) {
        CellState state = members.cell();
        UserRange users = map.rangeOf(map.nameOf(setting(), state.held()));
        return map.committed()
                .cellOf(users.isEmpty() ? state.held().from() : users.from())
                .name();
    }

    String describeOtherCluster(CellMap map) {
        String cell = expectedCell(map);
        ClusterId owner = map.clusterOf(cell);
        String origin;
        if (members.cell().isNone()) {
            origin = "was founded separately";
        } else if (map.entry(cell)
                .orElseThrow()
                .clusters()
                .contains(members.cluster().toString())) {
            origin = "was replaced";
        } else {
            origin = "was restored from a backup"
                    + (members.cell().hasMissedCutover() ? " from before a split" : " or a damaged store");
        }
        return "the node does not have the data of cell " + cell + " (cluster " + owner + "), because its cluster "
                + members.cluster() + " " + origin
                + ". If this is a test, do nothing. To add its writes to the running cell, give it a --peer there, and"
                + " run 'likewise cluster join " + owner + "'. If every node of the cell is lost, "
                + (members.cell().isNone() ? "restore a backup or import the archive, and " : "")
                + "run 'likewise cells recover'";
    }
}
