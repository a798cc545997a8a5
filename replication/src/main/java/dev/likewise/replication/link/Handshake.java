package dev.likewise.replication.link;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.replication.link.DecisionTable.Decision;
import dev.likewise.replication.link.DecisionTable.Fact;
import dev.likewise.replication.proto.HelloFrame;
import dev.likewise.replication.proto.RejectionFrame;
import dev.likewise.replication.wire.Build;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Checks the settings in the Hello of a peer, and explains each rejection in the logs of both sides. */
final class Handshake {
    /** Why a Hello is rejected: a code for the peer, and a message for the operators of both sides. */
    record Rejected(RejectionFrame.Code code, String reason) {}

    private final GossipSettings settings;
    private final ReplicaId self;

    Handshake(GossipSettings settings, ReplicaId self) {
        this.settings = settings;
        this.self = self;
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
        for (Map.Entry<String, String> own : settings.declarations().entrySet()) {
            String other = hello.getDeclarationsOrDefault(own.getKey(), own.getValue());
            if (Collections.disjoint(alternatives(other), alternatives(own.getValue()))) {
                return rejected(
                        RejectionFrame.Code.DECLARATION,
                        own.getKey() + " is " + other + " on " + peer.fullName() + " but " + own.getValue() + " on "
                                + self.fullName() + "; declare it identically on all nodes");
            }
        }
        return Optional.empty();
    }

    private static List<String> alternatives(String declaration) {
        return List.of(declaration.split(" or "));
    }

    static Build buildOf(HelloFrame hello) {
        return new Build(Gossip.oneLine(hello.getVersion()), hello.getMinProtocol(), hello.getProtocol());
    }

    /** Explains a decision that ends the connection with a rejection. */
    static Rejected explain(Decision decision, NodeSummary own, NodeSummary peer) {
        return switch (decision) {
            case CONFLICT -> conflict(own, peer);
            case NAME_TAKEN ->
                new Rejected(
                        RejectionFrame.Code.NAME_TAKEN,
                        "another node called " + peer.id().fullName() + " is running in cluster " + own.cluster());
            default -> CellHandshake.between(own, peer).checkCells().orElseGet(() -> behind(own, peer));
        };
    }

    static Rejected conflict(NodeSummary own, NodeSummary peer) {
        String both = own.id().fullName() + " and " + peer.id().fullName();
        if (own.hasOtherClusterId(peer)) {
            return new Rejected(
                    RejectionFrame.Code.CLUSTER,
                    own.id().fullName() + " is in cluster " + own.cluster() + " but "
                            + peer.id().fullName()
                            + " is in cluster " + peer.cluster()
                            + (own.isInAnotherCellThan(peer) ? ", and they are in different cells" : ""));
        }
        return own.forks(peer).stream()
                .findFirst()
                .map(member -> new Rejected(
                        RejectionFrame.Code.COPY,
                        "a node has started on an older copy of the store of " + member.fullName() + ", so " + both
                                + " exchange no data"))
                .orElseGet(() -> new Rejected(
                        RejectionFrame.Code.DIVERGED,
                        both + " of cluster " + own.cluster()
                                + " each have changes that the other can no longer receive"));
    }

    private static Rejected behind(NodeSummary own, NodeSummary peer) {
        if (own.isDamaged() || peer.isDamaged()) {
            return damaged(peer.isDamaged() ? peer.id() : own.id());
        }
        return CellHandshake.between(own, peer)
                .checkHello()
                .or(() -> Stream.of(own.id(), peer.id())
                        .filter(node ->
                                own.members().isRetired(node) || peer.members().isRetired(node))
                        .findFirst()
                        .map(node -> retired(node, own.members())))
                .orElseGet(() -> new Rejected(
                        RejectionFrame.Code.RETIRED,
                        peer.id() + " has purged tombstones that " + own.id()
                                + " does not have, so the latter re-bootstraps"));
    }

    /** Explains a decision to wait, for the status of the link. */
    static String waiting(NodeSummary own, NodeSummary peer, Set<Fact> facts) {
        if (own.cluster().isNone() || peer.cluster().isNone()) {
            return (peer.cluster().isNone() ? peer : own).id().fullName()
                    + " is empty, and joins only a member that it reaches through its own --peer";
        }
        if (facts.contains(Fact.NAME_IN_USE)) {
            return "another node called " + peer.id().fullName() + " is connected";
        }
        return facts.contains(Fact.PEER_OLDER)
                ? "this node has purged tombstones that " + peer.id() + " does not have"
                : "this node has yet to verify the process that runs as " + peer.id();
    }

    static Rejected damaged(ReplicaId replica) {
        return new Rejected(
                RejectionFrame.Code.RETIRED,
                "the store of " + replica.fullName() + " is damaged; see 'likewise status' on that node");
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
