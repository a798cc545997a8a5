package dev.likewise.replication.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Member;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.Hello;
import dev.likewise.replication.proto.Report;
import dev.likewise.replication.proto.ShardReport;
import dev.likewise.replication.wire.Frames;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A node that began with an empty disk, and members with its name. */
class FormerLivesTest {
    private static final ReplicaId PEER = TestNode.id("b");
    private static final ReplicaId NAMESAKE = ReplicaId.of("a", "n", "0");
    private static final ReplicaId SIBLING = ReplicaId.of("a", "m", "0");

    private final TestNode node = TestNode.of("a");
    private final Map<Long, Report.Builder> reports = new TreeMap<>();
    private long millis;
    private int done;

    /** Links a peer that knows the namesake, a sibling and a third region. Returns the report that it repeats. */
    private Report.Builder link(ReplicaId peer, boolean empty) {
        Report.Builder report = Report.newBuilder()
                .setNumber(1)
                .addShards(ShardReport.newBuilder().setPending(empty));
        List.of(NAMESAKE, SIBLING, TestNode.id("c"))
                .forEach(member -> report.addMembers(Frames.entry(member, Member.UNKNOWN)));
        Hello.Builder hello = Hello.newBuilder()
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
    void aSilentNamesakeIsRetiredAndTheTaskEndsWhenAPeerHasStoredThat() {
        node.gossip.retireFormerLives(() -> done++);
        Report.Builder report = link(PEER, false);
        assertThat(retiredAfterSeconds(5)).isEmpty();
        assertThat(retiredAfterSeconds(3)).containsExactly(NAMESAKE);
        assertThat(done).isZero();

        report.addMembers(Frames.entry(NAMESAKE, Member.UNKNOWN.asRetired()));
        assertThat(retiredAfterSeconds(3)).containsExactly(NAMESAKE);
        assertThat(done).isOne();
    }

    @Test
    void aNamesakeThatAnswersStays() {
        node.gossip.retireFormerLives(() -> done++);
        link(PEER, false);
        assertThat(retiredAfterSeconds(3)).isEmpty();
        link(NAMESAKE, false);
        assertThat(retiredAfterSeconds(60)).isEmpty();
        assertThat(done).isOne();
    }

    @Test
    void aNamesakeThatStartsOverIsNotRetiredAgain() {
        node.gossip.retireFormerLives(() -> done++);
        Report.Builder report = link(PEER, false);
        assertThat(retiredAfterSeconds(6)).containsExactly(NAMESAKE);
        report.addMembers(Frames.entry(ReplicaId.of("a", "n", "2"), Member.UNKNOWN));
        assertThat(retiredAfterSeconds(60)).containsExactly(NAMESAKE);
    }

    @Test
    void nothingIsDecidedBeforeAPeerHasData() {
        node.gossip.retireFormerLives(() -> done++);
        link(SIBLING, true);
        assertThat(retiredAfterSeconds(60)).isEmpty();
        link(PEER, false);
        assertThat(retiredAfterSeconds(6)).containsExactly(NAMESAKE);
    }

    @Test
    void aNodeWithAnOldDiskRetiresNothing() {
        link(PEER, false);
        assertThat(retiredAfterSeconds(60)).isEmpty();
    }
}
