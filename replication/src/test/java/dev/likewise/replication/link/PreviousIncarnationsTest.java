package dev.likewise.replication.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.HelloFrame;
import dev.likewise.replication.proto.ReportFrame;
import dev.likewise.replication.proto.ShardReport;
import dev.likewise.replication.wire.Frames;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** How a node that started with an empty disk treats its previous incarnations. */
class PreviousIncarnationsTest {
    private static final ReplicaId PEER = TestNode.id("b");
    private static final ReplicaId PREVIOUS = ReplicaId.of("a", "n", "0");
    private static final ReplicaId SIBLING = ReplicaId.of("a", "m", "0");

    /** It has already joined, so it knows another member. */
    private TestNode node = nodeKnowing(PEER);

    private final Map<Long, ReportFrame.Builder> reports = new TreeMap<>();
    private long millis;
    private int done;

    private static TestNode nodeKnowing(ReplicaId member) {
        MemberTable members = MemberTable.EMPTY.with(member, ClusterMember.UNKNOWN);
        return new TestNode(TestNode.id("a"), "likes", TestNode.SHARDS, members, List.of());
    }

    /** Connects a peer that knows the old incarnation, a sibling and a third region. Returns its repeated report. */
    private ReportFrame.Builder link(ReplicaId peer, boolean empty) {
        ReportFrame.Builder report = ReportFrame.newBuilder()
                .setNumber(1)
                .addShards(ShardReport.newBuilder().setPending(empty));
        List.of(PREVIOUS, SIBLING, TestNode.id("c"))
                .forEach(member -> report.addMembers(Frames.entry(member, ClusterMember.UNKNOWN)));
        HelloFrame.Builder hello = HelloFrame.newBuilder()
                .setProtocol(1)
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
    void unresponsiveIncarnationIsRetiredUntilAPeerStoresIt() {
        node.gossip.retirePreviousIncarnations(() -> done++);
        ReportFrame.Builder report = link(PEER, false);
        assertThat(retiredAfterSeconds(5)).isEmpty();
        assertThat(retiredAfterSeconds(3)).containsExactly(PREVIOUS);
        assertThat(done).isZero();

        report.addMembers(Frames.entry(PREVIOUS, ClusterMember.UNKNOWN.asRetired()));
        assertThat(retiredAfterSeconds(3)).containsExactly(PREVIOUS);
        assertThat(done).isOne();
    }

    @Test
    void responsiveNodeWithTheSameNameIsKept() {
        node.gossip.retirePreviousIncarnations(() -> done++);
        link(PEER, false);
        assertThat(retiredAfterSeconds(3)).isEmpty();
        link(PREVIOUS, false);
        assertThat(retiredAfterSeconds(60)).isEmpty();
        assertThat(done).isOne();
    }

    @Test
    void rebootstrappedNodeIsNotRetiredAgain() {
        node.gossip.retirePreviousIncarnations(() -> done++);
        ReportFrame.Builder report = link(PEER, false);
        assertThat(retiredAfterSeconds(6)).containsExactly(PREVIOUS);
        report.addMembers(Frames.entry(ReplicaId.of("a", "n", "2"), ClusterMember.UNKNOWN));
        assertThat(retiredAfterSeconds(60)).containsExactly(PREVIOUS);
    }

    @Test
    void nothingIsDecidedBeforeAPeerHasData() {
        node.gossip.retirePreviousIncarnations(() -> done++);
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

    @Test
    void aNodeWithAnOldDiskRetiresNothing() {
        link(PEER, false);
        assertThat(retiredAfterSeconds(60)).isEmpty();
    }

    /** Otherwise two copies of a single node, which have never had a peer, would reject each other forever. */
    @Test
    void nodeWithDataReplacesNobody() {
        node.gossip.retirePreviousIncarnations(() -> done++);
        link(PEER, false);

        assertThat(node.driver.written.get(0).frame().getHello().getReplaces()).isFalse();
    }
}
