package dev.likewise.replication.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.HelloFrame;
import dev.likewise.replication.proto.ReportFrame;
import dev.likewise.replication.proto.ShardReport;
import dev.likewise.replication.wire.Build;
import dev.likewise.replication.wire.Frames;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** How a node treats the other members with its name. */
class NameConflictsTest {
    private static final ReplicaId PEER = TestNode.id("b");
    private static final ReplicaId PREVIOUS = ReplicaId.of("a", "n", "0");
    private static final ReplicaId SIBLING = ReplicaId.of("a", "m", "0");

    /** It has already joined, so it knows another member. */
    private TestNode node = nodeKnowing(PEER);

    private final Map<Long, ReportFrame.Builder> reports = new TreeMap<>();
    private long millis;

    private static TestNode nodeKnowing(ReplicaId member) {
        MemberTable members = TestNode.FOUNDED.with(member, ClusterMember.UNKNOWN);
        return new TestNode(TestNode.id("a"), "likes", TestNode.SHARDS, members, List.of());
    }

    /** Connects a peer that knows the old incarnation, a sibling and a third region. Returns its repeated report. */
    private ReportFrame.Builder link(ReplicaId peer, boolean empty) {
        ReportFrame.Builder report = ReportFrame.newBuilder()
                .setNumber(1)
                .setClusterId(TestNode.FOUNDED.cluster().value())
                .addShards(ShardReport.newBuilder().setPending(empty));
        List.of(PREVIOUS, SIBLING, TestNode.id("c"))
                .forEach(member -> report.addMembers(Frames.entry(member, ClusterMember.UNKNOWN)));
        HelloFrame.Builder hello = HelloFrame.newBuilder()
                .setProtocol(Build.current("test").maxProtocol())
                .setCluster("likes")
                .setShards(TestNode.SHARDS)
                .setSpread(1)
                .setReplica(peer.toString())
                .setReport(report);
        long link = node.gossip.nextLinkId();
        node.gossip.connected(TestNode.at(millis), link, "there:1", false);
        node.gossip.received(
                TestNode.at(millis), link, Frame.newBuilder().setHello(hello).build());
        reports.put(link, report);
        return report;
    }

    private Set<ReplicaId> retiredAfterSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            millis += 1_000;
            reports.forEach((link, report) -> node.gossip.received(
                    TestNode.at(millis),
                    link,
                    Frame.newBuilder().setReport(report.setNumber(millis)).build()));
            node.gossip.tick(TestNode.at(millis));
        }
        return node.driver.members.get(node.driver.members.size() - 1).retired();
    }

    @Test
    void unresponsiveIncarnationIsRetired() {
        link(PEER, false);
        assertThat(retiredAfterSeconds(5)).isEmpty();
        assertThat(retiredAfterSeconds(3)).containsExactly(PREVIOUS);
    }

    @Test
    void responsiveNodeWithTheSameNameIsKept() {
        link(PEER, false);
        assertThat(retiredAfterSeconds(3)).isEmpty();
        link(PREVIOUS, false);
        assertThat(retiredAfterSeconds(60)).isEmpty();
    }

    @Test
    void laterIncarnationIsRetiredTooOnceItIsSilent() {
        ReplicaId later = ReplicaId.of("a", "n", "2");
        ReportFrame.Builder report = link(PEER, false);
        assertThat(retiredAfterSeconds(6)).containsExactly(PREVIOUS);

        report.addMembers(Frames.entry(later, ClusterMember.UNKNOWN));
        assertThat(retiredAfterSeconds(6)).containsExactly(PREVIOUS, later);
    }

    @Test
    void nothingIsDecidedBeforeAPeerHasData() {
        link(SIBLING, true);
        assertThat(retiredAfterSeconds(60)).isEmpty();
        link(PEER, false);
        assertThat(retiredAfterSeconds(6)).containsExactly(PREVIOUS);
    }

    @Test
    void nodeThatIsAloneAcceptsAnEmptyPeerThatKnowsItsPreviousIncarnation() {
        node = nodeKnowing(PREVIOUS);
        link(PEER, true);

        assertThat(retiredAfterSeconds(1)).isEmpty();
        assertThat(node.gossip.status()).anyMatch(LinkStatus::up);
    }
}
