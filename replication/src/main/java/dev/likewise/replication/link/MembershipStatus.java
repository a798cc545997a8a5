package dev.likewise.replication.link;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ReplicaId;
import java.util.List;

/**
 * The problems with a node's place in its cluster that may not end without an operator. Immutable.
 *
 * @param obstacle what keeps the node itself from being a full member
 * @param awaited the unreachable members that could remove the obstacle by providing a snapshot
 * @param conflicts the nodes that it has met recently, and with which only an operator can merge it
 * @param donors if the node is retired or damaged, the reachable members that it can copy once they offer a snapshot
 * @param damaged the reachable nodes with a damaged store of this cluster, or of one that it has replaced
 */
public record MembershipStatus(
        Obstacle obstacle,
        List<ReplicaId> awaited,
        List<Conflict> conflicts,
        List<ReplicaId> donors,
        List<ReplicaId> damaged) {
    /** No problem. */
    public static final MembershipStatus GOOD =
            new MembershipStatus(Obstacle.NONE, List.of(), List.of(), List.of(), List.of());

    public enum Obstacle {
        NONE,
        /** The node is joining, and no connected member has the data. */
        NO_DONOR,
        /** The node is retired, and keeps its store until it knows whether that is the last copy. */
        RETIRED,
        /** The node's store is damaged, and it keeps it until an intact member offers a snapshot. */
        DAMAGED,
        /** Another node with its name is running, so it has stopped trying to connect. */
        NAME_TAKEN,
        /** It runs on a copy of a member's store. */
        COPY,
        /** It has founded a cluster, but its {@code peer} setting leads to another, which it should join. */
        OTHER_CLUSTER
    }

    /**
     * A node with which this one exchanges no data until one of the two joins the other.
     *
     * @param address the dialed address, or the remote address of an accepted connection
     * @param cluster the peer's cluster
     * @param dialed whether this node expects a member of its own cluster at the address
     * @param mergeable false if the two are in different cells
     * @param shouldJoin whether this node is evidently the one that should give up its store
     * @param undoesRemovals whether doing so can bring back likes that only this side has removed
     */
    public record Conflict(
            Kind kind,
            ReplicaId peer,
            String address,
            ClusterId cluster,
            boolean dialed,
            boolean mergeable,
            boolean shouldJoin,
            boolean undoesRemovals) {
        /** What separates the two nodes. */
        public enum Kind {
            OTHER_CLUSTER,
            /** The peer runs on an older copy of a member's store, or has accepted a node that does. */
            PEER_IS_COPY,
            /** The same is true of this node. */
            OWN_IS_COPY,
            /** Each has changes that the other can no longer receive. */
            DIVERGED
        }

        /** Whether this node may be missing writes, instead of merely being dialed by mistake. */
        public boolean isSerious() {
            return dialed || shouldJoin || kind == Kind.DIVERGED;
        }
    }

    public MembershipStatus {
        awaited = List.copyOf(awaited);
        conflicts = List.copyOf(conflicts);
        donors = List.copyOf(donors);
        damaged = List.copyOf(damaged);
    }
}
