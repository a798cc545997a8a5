package dev.likewise.replication.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.RunHistory;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.HelloFrame;
import dev.likewise.replication.proto.ReportFrame;
import dev.likewise.replication.proto.ShardReport;
import dev.likewise.replication.wire.Build;
import dev.likewise.replication.wire.Frames;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which processes of another cluster a node remembers. An operator can choose any of them as a donor. */
class EncountersTest {
    private static final ReplicaId STRANGER = TestNode.id("b");
    private static final RunHistory FIRST_RUN = RunHistory.NONE.then(1, new HybridTimestamp(10));

    private final TestNode node = new TestNode(TestNode.id("a"), "likes", TestNode.SHARDS, TestNode.FOUNDED, List.of());

    @Test
    void runIsForgottenWhenTheNextOneConnects() {
        connect("before", FIRST_RUN, 50);
        connect("after", FIRST_RUN.then(2, new HybridTimestamp(50)), 60);

        assertThat(conflictingHosts()).containsExactly("after");
    }

    @Test
    void runIsRememberedWhenAnOlderCopyOfItsStoreConnects() {
        connect("member", FIRST_RUN, 50);
        connect("copy", FIRST_RUN.then(2, new HybridTimestamp(49)), 60);

        assertThat(conflictingHosts()).containsExactly("member", "copy");
    }

    private void connect(String host, RunHistory runs, long clock) {
        ClusterMember member = new ClusterMember(0, List.of(), List.of(), false, ClusterMember.MAIN_CELL, false, runs);
        HelloFrame.Builder hello = HelloFrame.newBuilder()
                .setProtocol(Build.current("test").maxProtocol())
                .setCluster("likes")
                .setShards(TestNode.SHARDS)
                .setSpread(1)
                .setReplica(STRANGER.toString())
                .setReport(ReportFrame.newBuilder()
                        .setNumber(1)
                        .setClusterId(TestNode.FOUNDED.cluster().value() + 1)
                        .addMembers(Frames.entry(STRANGER, member))
                        .addShards(ShardReport.newBuilder().setIncludedUntil(clock)));
        long link = node.gossip.nextLinkId();
        node.gossip.connected(TestNode.at(0), link, host + ":1", false);
        node.gossip.received(
                TestNode.at(0), link, Frame.newBuilder().setHello(hello).build());
    }

    private List<String> conflictingHosts() {
        return node.gossip.membershipStatus().conflicts().stream()
                .map(MembershipStatus.Conflict::address)
                .toList();
    }
}
