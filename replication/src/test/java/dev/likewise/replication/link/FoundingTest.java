package dev.likewise.replication.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.HelloFrame;
import dev.likewise.replication.proto.ReportFrame;
import dev.likewise.replication.wire.Frames;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When an empty bootstrap node gives its cluster an identity. */
class FoundingTest {
    private static final long GRACE = 2_000;
    private static final ReplicaId FIRST = TestNode.id("a");
    private static final ReplicaId LAST = TestNode.id("c");

    private TestNode node = TestNode.of("b");

    private void link(ReplicaId peer, boolean hasMetAll, ReplicaId... known) {
        long link = node.gossip.nextLinkId();
        node.gossip.allowFounding(GRACE);
        node.gossip.connected(TestNode.at(0), link, "there:1", false);
        HelloFrame.Builder hello = HelloFrame.newBuilder()
                .setProtocol(1)
                .setCluster("likes")
                .setShards(TestNode.SHARDS)
                .setSpread(1)
                .setReplica(peer.toString());
        node.gossip.received(
                TestNode.at(0), link, Frame.newBuilder().setHello(hello).build());
        ReportFrame.Builder report = ReportFrame.newBuilder().setNumber(2).setAllPeersContacted(hasMetAll);
        List.of(known).forEach(member -> report.addMembers(Frames.entry(member, ClusterMember.UNKNOWN)));
        node.gossip.received(
                TestNode.at(0), link, Frame.newBuilder().setReport(report).build());
    }

    private ClusterId clusterAt(long millis) {
        node.gossip.tick(TestNode.at(millis));
        return node.gossip.members().cluster();
    }

    @Test
    void waitsUntilAllMembersKnowTheSameFirstMember() {
        link(FIRST, true, FIRST, node.id, LAST);
        assertThat(clusterAt(1)).isEqualTo(ClusterId.NONE);
        link(LAST, true, node.id, LAST);
        assertThat(clusterAt(2)).isEqualTo(ClusterId.NONE);
        link(LAST, true, FIRST, node.id, LAST);
        assertThat(clusterAt(3)).isEqualTo(ClusterId.foundedBy(FIRST));
    }

    @Test
    void waitsForItsOwnPeersAndThoseOfOtherMembers() {
        link(FIRST, false, FIRST, node.id);
        assertThat(clusterAt(1)).isEqualTo(ClusterId.NONE);

        node = TestNode.of("b", "unreachable:7");
        link(FIRST, true, FIRST, node.id);
        assertThat(clusterAt(1)).isEqualTo(ClusterId.NONE);
    }

    @Test
    void siblingsWaitForOtherRegionsForTheGracePeriod() {
        ReplicaId sibling = ReplicaId.of("b", "other", "1");
        link(sibling, true, node.id, sibling);
        assertThat(clusterAt(1)).isEqualTo(ClusterId.NONE);
        assertThat(clusterAt(GRACE)).isEqualTo(ClusterId.NONE);
        assertThat(clusterAt(GRACE + 1)).isEqualTo(ClusterId.foundedBy(node.id));
    }
}
