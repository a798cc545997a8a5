package dev.likewise.replication.link;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.replication.proto.HelloFrame;
import dev.likewise.replication.proto.RefusalFrame;
import java.util.Map;
import java.util.Optional;

/** Checks the Hello of a peer. */
final class Handshake {
    /** The version of the protocol that this code speaks. */
    static final int PROTOCOL = 1;

    /** Why a Hello is refused: a code for the peer, and a message for the operators of both sides. */
    record Refused(RefusalFrame.Code code, String reason) {}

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
     * Returns the refusal, or empty if the Hello is accepted. Checks the protocol first, because another version may
     * encode the other fields differently.
     *
     * @throws IllegalArgumentException if the Hello cannot be read
     */
    Optional<Refused> check(HelloFrame hello) {
        if (hello.getProtocol() != PROTOCOL) {
            return refused(
                    RefusalFrame.Code.PROTOCOL,
                    "protocol " + hello.getProtocol() + " (expected: " + PROTOCOL + "); update the older node");
        }
        if (!hello.getCluster().equals(settings.cluster())) {
            return refused(
                    RefusalFrame.Code.CLUSTER,
                    "cluster '" + hello.getCluster() + "' (expected: '" + settings.cluster()
                            + "'); one of the two dials a node of another cluster");
        }
        ShardPlacement placement = settings.placement();
        if (hello.getShards() != placement.shards() || hello.getSpread() != placement.spread()) {
            return refused(
                    RefusalFrame.Code.PLACEMENT,
                    hello.getShards() + " shards, spread " + hello.getSpread() + " (expected: " + placement.shards()
                            + ", spread " + placement.spread() + "); these are fixed when a cluster is created");
        }
        ReplicaId peer = ReplicaId.parse(hello.getReplica());
        if (peer.equals(self) && hello.getRun() != run) {
            return refused(RefusalFrame.Code.COPY, copy(self));
        }
        if (peer.equals(self)) {
            return refused(RefusalFrame.Code.SELF, "this is the same replica, " + self);
        }
        for (Map.Entry<String, String> own : settings.declarations().entrySet()) {
            String other = hello.getDeclarationsOrDefault(own.getKey(), own.getValue());
            if (!other.equals(own.getValue())) {
                return refused(
                        RefusalFrame.Code.DECLARATION,
                        own.getKey() + " is " + other + " on " + peer.fullName() + " but " + own.getValue() + " on "
                                + self.fullName() + "; declare it identically on all nodes");
            }
        }
        return Optional.empty();
    }

    /** Refuses a node of another cluster with the same name. */
    static Refused stranger(Party own, Party peer) {
        return new Refused(
                RefusalFrame.Code.CLUSTER,
                own.id().fullName() + " is in cluster " + own.cluster() + " but "
                        + peer.id().fullName() + " is in cluster " + peer.cluster()
                        + (own.isInAnotherCellThan(peer)
                                ? ", and they are in different cells; correct --peer or --cell"
                                : "; correct --peer, or see 'likewise status' for how to merge them"));
    }

    static Refused diverged(Party own, Party peer) {
        return new Refused(
                RefusalFrame.Code.DIVERGED,
                own.id().fullName() + " and " + peer.id().fullName() + " of cluster " + own.cluster()
                        + " have each gone on without the other; see 'likewise status' for how to merge them");
    }

    /** Refuses an older copy, whose deltas could bring back what a purged tombstone has removed. */
    static Refused outdated(Party older, Party current) {
        return new Refused(
                RefusalFrame.Code.RETIRED,
                current.id() + " has purged tombstones that " + older.id()
                        + " does not have, so the latter re-bootstraps");
    }

    static Refused damaged(ReplicaId replica) {
        return new Refused(
                RefusalFrame.Code.RETIRED,
                "the store of " + replica.fullName() + " is damaged; see 'likewise status' on that node");
    }

    static Refused nameTaken(Party own, Party peer) {
        return new Refused(
                RefusalFrame.Code.NAME_TAKEN,
                peer.id().fullName() + " is still running in cluster " + own.cluster()
                        + "; to replace it, stop it and restart the new node; to add a node, use another name and an empty directory");
    }

    /** Returns the reason for refusing a node that runs on a copy of this disk. */
    static String copy(ReplicaId self) {
        return "another node runs as " + self + " too, on a copy of its disk; both re-bootstrap";
    }

    /** Refuses a retired replica. One whose cell has left is still active there and must not be told it is retired. */
    static Refused retired(ReplicaId peer, MemberTable members) {
        return members.hasLeft(peer)
                ? new Refused(RefusalFrame.Code.SPLIT, "replica " + peer + " is in another cell since a split")
                : new Refused(RefusalFrame.Code.RETIRED, "replica " + peer + " is retired");
    }

    private static Optional<Refused> refused(RefusalFrame.Code code, String reason) {
        return Optional.of(new Refused(code, reason));
    }
}
