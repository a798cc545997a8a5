package dev.likewise.simulations.sim;

import dev.likewise.crdt.CellState;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.MemberEntry;
import dev.likewise.replication.proto.ReportFrame;
import dev.likewise.replication.replica.LostWrites;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.wire.Frames;
import java.util.List;

/** Mutations of how a node with an empty or quarantined store returns to its cluster. */
enum BootstrapMutation implements Mutation {
    /** The handshake does not recognize a node that has bootstrapped alone, so its cluster admits it. */
    LONE_NODE_ADMITTED(Detector.scenario("peerless-node-restarts-empty")) {
        @Override
        public Frame received(Frame frame, ReplicaId self) {
            if (!frame.hasHello()) {
                return frame;
            }
            Frame.Builder broken = frame.toBuilder();
            ReportFrame.Builder report = broken.getHelloBuilder().getReportBuilder();
            List<MemberEntry> otherNames = report.getMembersList().stream()
                    .filter(member -> !member.getReplica().startsWith(self.fullName()))
                    .toList();
            report.clearMembers().addAllMembers(otherNames).addMembers(Frames.entry(self, ClusterMember.UNKNOWN));
            return broken.build();
        }
    },
    /** A node tells a stranger that it has met all its peers, so the stranger may start a cluster without being known. */
    HELLO_CLAIMS_ALL_MET(Detector.scenario("handshake-interrupted-during-bootstrap")) {
        @Override
        public Frame sent(Frame frame, Gossip gossip) {
            if (!frame.hasHello()) {
                return frame;
            }
            Frame.Builder broken = frame.toBuilder();
            broken.getHelloBuilder()
                    .getReportBuilder()
                    .setAllPeersContacted(gossip.stability().unmetPeers().isEmpty());
            return broken.build();
        }
    },
    /** The taps in a quarantined store are not recovered. */
    NO_TAP_RECOVERY(Detector.disasters()) {
        @Override
        public LostWrites lostWrites(ShardReader old, ShardReader fresh, CellState cell) {
            return new LostWrites(old, old, cell::hasMoved);
        }
    };

    private final Detector detector;

    BootstrapMutation(Detector detector) {
        this.detector = detector;
    }

    @Override
    public Detector detector() {
        return detector;
    }
}
