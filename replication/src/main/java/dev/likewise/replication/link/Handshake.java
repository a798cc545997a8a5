package dev.likewise.replication.link;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.replication.proto.HelloFrame;
import dev.likewise.replication.proto.RejectionFrame;
import dev.likewise.replication.wire.Build;
import java.util.Map;
import java.util.Optional;

/** Checks the Hello of a peer. */
final class Handshake {
    /** Why a Hello is rejected: a code for the peer, and a message for the operators of both sides. */
    record Rejected(RejectionFrame.Code code, String reason) {}

    private final GossipSettings settings;
    private final ReplicaId self;
    private final long run;

    /**
     * @param run the random id of this run
     */
    Handshake(GossipSettings settings, ReplicaId self, long run) {
        this.settings = settings;
        this.self = self;
        this.run = run;
    }

    /**
     * Returns the rejection, or empty if the Hello is accepted. Checks the protocol first, because another version may
     * encode the other fields differently.
     *
     * @throws IllegalArgumentException if the Hello cannot be read
     */
    Optional<Rejected> check(HelloFrame hello) {
        if (settings.build().negotiate(buildOf(hello)).isEmpty()) {
            return rejected(RejectionFrame.Code.PROTOCOL, settings.build().mismatch(buildOf(hello)));
        }
        if (!hello.getCluster().equals(settings.cluster())) {
            return rejected(
                    RejectionFrame.Code.CLUSTER,
                    "cluster '" + hello.getCluster() + "' (expected: '" + settings.cluster()
                            + "'); one of the two dials a node of another cluster");
        }
        ShardPlacement placement = settings.placement();
        if (hello.getShards() != placement.shards() || hello.getSpread() != placement.spread()) {
            return rejected(
                    RejectionFrame.Code.PLACEMENT,
                    hello.getShards() + " shards, spread " + hello.getSpread() + " (expected: " + placement.shards()
                            + ", spread " + placement.spread() + "); these are fixed when a cluster is created");
        }
        ReplicaId peer = ReplicaId.parse(hello.getReplica());
        if (peer.equals(self) && hello.getRun() != run) {
            return rejected(RejectionFrame.Code.COPY, copy(self));
        }
        if (peer.equals(self)) {
            return rejected(RejectionFrame.Code.SELF, "this is the same replica, " + self);
        }
        for (Map.Entry<String, String> own : settings.declarations().entrySet()) {
            String other = hello.getDeclarationsOrDefault(own.getKey(), own.getValue());
            if (!other.equals(own.getValue())) {
                return rejected(
                        RejectionFrame.Code.DECLARATION,
                        own.getKey() + " is " + other + " on " + peer.fullName() + " but " + own.getValue() + " on "
                                + self.fullName() + "; declare it identically on all nodes");
            }
        }
        return Optional.empty();
    }

    static Build buildOf(HelloFrame hello) {
        return new Build(Gossip.oneLine(hello.getVersion()), hello.getMinProtocol(), hello.getProtocol());
    }

    /** Rejects a node of another cluster with the same name. */
    static Rejected stranger(Party own, Party peer) {
        return new Rejected(
                RejectionFrame.Code.CLUSTER,
                own.id().fullName() + " is in cluster " + own.cluster() + " but "
                        + peer.id().fullName() + " is in cluster " + peer.cluster()
                        + (own.isInAnotherCellThan(peer)
                                ? ", and they are in different cells; correct --peer or --cell"
                                : "; correct --peer, or see 'likewise status' for how to merge them"));
    }

    static Rejected diverged(Party own, Party peer) {
        return new Rejected(
                RejectionFrame.Code.DIVERGED,
                own.id().fullName() + " and " + peer.id().fullName() + " of cluster " + own.cluster()
                        + " have each gone on without the other; see 'likewise status' for how to merge them");
    }

    /** Rejects an older copy, whose deltas could bring back what a purged tombstone has removed. */
    static Rejected outdated(Party older, Party current) {
        return new Rejected(
                RejectionFrame.Code.RETIRED,
                current.id() + " has purged tombstones that " + older.id()
                        + " does not have, so the latter re-bootstraps");
    }

    static Rejected damaged(ReplicaId replica) {
        return new Rejected(
                RejectionFrame.Code.RETIRED,
                "the store of " + replica.fullName() + " is damaged; see 'likewise status' on that node");
    }

    static Rejected nameTaken(Party own, Party peer) {
        return new Rejected(
                RejectionFrame.Code.NAME_TAKEN,
                peer.id().fullName() + " is still running in cluster " + own.cluster()
                        + "; to replace it, stop it and restart the new node; to add a node, use another name and an empty directory");
    }

    /** Returns the reason for rejecting a node that runs on a copy of this disk. */
    static String copy(ReplicaId self) {
        return "another node runs as " + self + " too, on a copy of its disk; both re-bootstrap";
    }

    /** Rejects a retired replica. One whose cell has left is still active there and must not be told it is retired. */
    static Rejected retired(ReplicaId peer, MemberTable members) {
        return members.hasLeft(peer)
                ? new Rejected(RejectionFrame.Code.SPLIT, "replica " + peer + " is in another cell since a split")
                : new Rejected(RejectionFrame.Code.RETIRED, "replica " + peer + " is retired");
    }

    private static Optional<Rejected> rejected(RejectionFrame.Code code, String reason) {
        return Optional.of(new Rejected(code, reason));
    }
}
