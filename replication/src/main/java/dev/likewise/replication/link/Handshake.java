package dev.likewise.replication.link;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.replication.proto.Hello;
import dev.likewise.replication.proto.Refusal;
import java.util.Optional;

/** Checks the Hello of a peer. */
final class Handshake {
    /** The version of the protocol that this code speaks. */
    static final int PROTOCOL = 1;

    /** Why a Hello is refused: a code for the peer, and a sentence for the operators of both sides. */
    record Refused(Refusal.Code code, String reason) {}

    private final GossipSettings settings;
    private final ReplicaId self;
    private final long run;

    /** @param run this run's number */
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
    Optional<Refused> check(Hello hello, MemberTable members) {
        if (hello.getProtocol() != PROTOCOL) {
            return refused(
                    Refusal.Code.PROTOCOL,
                    "protocol " + hello.getProtocol() + " (expected: " + PROTOCOL + "); update the older node");
        }
        if (!hello.getCluster().equals(settings.cluster())) {
            return refused(
                    Refusal.Code.CLUSTER,
                    "cluster '" + hello.getCluster() + "' (expected: '" + settings.cluster()
                            + "'); one of the two dials a node of another cluster");
        }
        ShardPlacement placement = settings.placement();
        if (hello.getShards() != placement.shards() || hello.getSpread() != placement.spread()) {
            return refused(
                    Refusal.Code.PLACEMENT,
                    hello.getShards() + " shards, spread " + hello.getSpread() + " (expected: " + placement.shards()
                            + ", spread " + placement.spread() + "); these are fixed when a cluster is created");
        }
        ReplicaId peer = ReplicaId.parse(hello.getReplica());
        if (peer.equals(self) && hello.getRun() != run) {
            return refused(Refusal.Code.COPY, copy(self));
        }
        if (peer.equals(self)) {
            return refused(Refusal.Code.SELF, "this is the same replica, " + self);
        }
        if (members.isRetired(peer)) {
            return Optional.of(retired(peer, members));
        }
        return Optional.empty();
    }

    /** The reason for refusing a node that runs on a copy of this disk. */
    static String copy(ReplicaId self) {
        return "another node runs as " + self + " too, on a copy of its disk; both start over";
    }

    /** Refuses a retired replica. One whose cell has left lives on, so it must not hear that it is retired. */
    static Refused retired(ReplicaId peer, MemberTable members) {
        return members.get(peer).left()
                ? apart(peer)
                : new Refused(Refusal.Code.RETIRED, "replica " + peer + " is retired");
    }

    static Refused apart(ReplicaId peer) {
        return new Refused(Refusal.Code.APART, "replica " + peer + " is in another cell since a division");
    }

    private static Optional<Refused> refused(Refusal.Code code, String reason) {
        return Optional.of(new Refused(code, reason));
    }
}
