package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.wire.Message;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The origin is in ap. The region eu has several nodes, and its first node is the bridgehead of the only shard. */
class BridgeheadsTest {
    private static final ReplicaId AP = ReplicaId.parse("ap/n1/1");
    private static final ReplicaId AP2 = ReplicaId.parse("ap/n2/1");
    private static final ReplicaId EU1 = ReplicaId.parse("eu/n1/1");
    private static final ReplicaId EU2 = ReplicaId.parse("eu/n2/1");
    private static final ReplicaId EU3 = ReplicaId.parse("eu/n3/1");

    /** One delta at a time is in flight. */
    private static final ReplicaSettings NARROW = new ReplicaSettings(500_000, 1, 1, 2_000, 3_000, 1 << 18);

    private EagerGcCluster all = new EagerGcCluster(RetentionSettings.STANDARD, SnapshotSettings.STANDARD, 0);
    private TestCluster cluster = all.cluster;
    private int likes;

    @AfterEach
    void allAgreeInTheEnd() {
        all.settle();
        cluster.assertAgreement();
        assertThat(all.faults).isEmpty();
    }

    @Test
    void deltaCrossesRegionsOnceAndReachesAllNodes() {
        start(AP, AP2, EU1, EU2, EU3);
        like();
        assertThat(ways(Frame::hasDeltas)).containsExactly("ap1>ap2", "ap1>eu1", "eu1>eu2", "eu1>eu3");
        assertThat(ways(Frame::hasAck)).containsExactly("ap2>ap1", "eu1>ap1", "eu2>eu1", "eu3>eu1");
        cluster.assertAgreement();
    }

    @Test
    void steadyLoadCausesNoPullNoCountLaneAndNoSecondCopy() {
        start(AP, AP2, EU1, EU2);
        for (int round = 0; round < 10; round++) {
            // Each report of ap names a delta that eu lacks, also after the delta before has arrived.
            tap();
            cluster.take(AP, AP2).ifPresent(cluster::deliver);
            TestCluster.Message late = cluster.take(AP, EU1).orElseThrow();
            cluster.pass(500);
            cluster.deliverAll();
            cluster.deliver(late);
        }
        assertThat(ways(frame -> frame.hasPull() || frame.hasLane())).isEmpty();
        assertThat(ways(Frame::hasDeltas)).hasSize(30).doesNotContain("ap1>eu2");
    }

    @Test
    void originLearnsFromTheNextReportWhatANodeBehindTheBridgeheadHas() {
        start(AP, EU1, EU2);
        like();
        assertThat(cluster.get(AP).view().unsentDeltas()).isZero();
        pass(1);
        assertThat(cluster.get(AP).view().peers().get(EU2).ackedSeq()).isOne();
    }

    @Test
    void anotherNodeIsTheBridgeheadAsSoonAsTheLinkIsDown() {
        start(AP, EU1, EU2);
        cluster.partition(AP, EU1);
        like();
        assertThat(ways(Frame::hasDeltas)).containsExactly("ap1>eu2", "eu2>eu1");
    }

    @Test
    void stuckBridgeheadIsReplacedUntilItWorksAgain() {
        start(AP, EU1, EU2);
        cluster.freeze(EU1);
        like();
        pass(2);
        assertThat(cluster.get(EU2).applied(AP)).isOne();
        like();
        assertThat(cluster.get(EU2).applied(AP)).isEqualTo(2);
        pass(2);
        assertThat(cluster.get(EU2).view().forwardsTo()).isEmpty();
        cluster.thaw(EU1);
        converge();
        like();
        assertThat(ways(Frame::hasDeltas)).containsExactly("ap1>eu1", "eu1>eu2");
    }

    @Test
    void originSendsWhatTheBridgeheadAcknowledgedButNeverPassedOn() {
        start(AP, EU1, EU2);
        tap();
        cluster.deliverSome(1);
        assertThat(cluster.take(EU1, EU2)).isPresent();
        cluster.freeze(EU1);
        pass(2);
        assertThat(cluster.get(EU2).applied(AP)).isOne();
    }

    @Test
    void nodeWithABacklogIsNoBridgeheadAndGetsTheBacklogFromItsSibling() {
        start(AP, EU1, EU2);
        cluster.partition(AP, EU1);
        tap();
        cluster.deliverSome(2);
        cluster.link(AP, EU1);
        like();
        assertThat(ways(Frame::hasDeltas)).containsOnly("ap1>eu2", "eu2>eu1");
    }

    @Test
    void pendingNodeIsNoBridgehead() {
        start(AP, EU1, EU2);
        cluster.step(EU1, new Input.Received(AP, new Message.Trimmed(AP, 9)));
        cluster.pass(1);
        tap();
        assertThat(ways(Frame::hasDeltas)).containsExactly("ap1>eu2");
    }

    @Test
    void bothSidesOfARegionalPartitionGetDeltasDirectly() {
        start(AP, EU1, EU2);
        cluster.partition(EU1, EU2);
        pass(1);
        like();
        assertThat(ways(Frame::hasDeltas)).containsExactly("ap1>eu1", "ap1>eu2");
    }

    @Test
    void bridgeheadKeepsToTheWindowAndSendsAgain() {
        cluster.add(new TestReplica(EU1, NARROW, new Rules()));
        start(AP, EU2);
        cluster.freeze(EU2);
        like();
        like();
        assertThat(ways(Frame::hasDeltas)).containsOnlyOnce("eu1>eu2");
        pass(3);
        assertThat(ways(Frame::hasDeltas)).filteredOn("eu1>eu2"::equals).hasSize(2);
        cluster.thaw(EU2);
    }

    @Test
    void afterPartitionCountsArriveFirstAndDeltasCrossOnce() {
        cluster.add(new TestReplica(AP, NARROW, new Rules()));
        start(EU1, EU2);
        cluster.restart(AP, () -> List.of(1, 2, 3).forEach(each -> tap()));
        cluster.deliver(cluster.take(AP, EU2).orElseThrow());
        assertThat(cluster.get(EU2).shown("p").count()).isEqualTo(3);
        assertThat(cluster.get(EU2).applied(AP)).isZero();
        cluster.deliverAll();
        assertThat(ways(Frame::hasDeltas)).hasSize(6).containsOnly("ap1>eu1", "eu1>eu2");
    }

    @Test
    void pullAsksASiblingBeforeAPeerThatHasMore() {
        start(AP, AP2, EU1, EU2);
        cluster.partition(AP, EU2);
        cluster.partition(EU1, EU2);
        like();
        cluster.partition(AP, EU1);
        like();
        // After a restart the bridgehead does not know which deltas it should pass on.
        cluster.restart(EU1, cluster.get(EU1)::restart);
        cluster.link(EU1, EU2);
        pass(2);
        assertThat(ways(Frame::hasPull))
                .filteredOn(way -> way.startsWith("eu2"))
                .startsWith("eu2>eu1");
    }

    @Test
    void newcomerWaitsForTheLinkToItsSibling() {
        joinThroughAp();
        cluster.link(EU1, EU2);
        cluster.deliverAll();
        assertThat(ways(Frame::hasSnapshotPart)).containsOnly("eu1>eu2");
    }

    @Test
    void newcomerAsksAnotherRegionIfItsSiblingDoesNotConnect() {
        joinThroughAp();
        pass(2);
        assertThat(ways(Frame::hasSnapshotPart)).containsOnly("ap1>eu2");
    }

    @Test
    void newcomerAsksAnotherRegionIfItsSiblingDoesNotRespond() {
        joinThroughAp();
        cluster.link(EU1, EU2);
        cluster.freeze(EU1);
        pass(31);
        assertThat(ways(Frame::hasSnapshotPart)).containsOnly("ap1>eu2");
    }

    @Test
    void snapshotForTrimmedDeltasComesFromASibling() {
        all = new EagerGcCluster(SnapshotSettings.STANDARD, 0);
        cluster = all.cluster;
        start(AP, EU1, EU2);
        cluster.restart(EU2, () -> {
            like();
            converge();
        });
        cluster.deliverAll();
        assertThat(ways(Frame::hasTrimmed)).containsOnly("ap1>eu2");
        assertThat(ways(Frame::hasSnapshotPart)).containsOnly("eu1>eu2");
    }

    @Test
    void nodesBehindABridgeheadDoNotHoldUpTrimmingAndPurging() {
        RetentionSettings forPeersOnly = new RetentionSettings(1 << 20, 3_600_000, 0, 0, 1);
        all = new EagerGcCluster(forPeersOnly, SnapshotSettings.STANDARD, 0);
        cluster = all.cluster;
        start(AP, EU1, EU2);
        all.bareTombstone(AP, "p", "u");
        all.settle();
        for (TestReplica replica : cluster.all()) {
            assertThat(replica.view().tombstones().purged()).isOne();
            assertThat(replica.reader().logExtent(AP).firstSeq()).isZero();
        }
    }

    private void joinThroughAp() {
        start(AP, EU1);
        like();
        all.addNewcomer(EU2);
        cluster.link(AP, EU2);
    }

    /** Adds these replicas, and links all replicas. */
    private void start(ReplicaId... ids) {
        List.of(ids).forEach(all::add);
        for (TestReplica a : cluster.all()) {
            cluster.all().stream().filter(b -> a.id.compareTo(b.id) < 0).forEach(b -> cluster.link(a.id, b.id));
        }
        converge();
    }

    private void converge() {
        all.settle();
        all.sent.clear();
    }

    private void tap() {
        all.like(AP, "p", "u" + likes++);
    }

    private void like() {
        tap();
        cluster.deliverAll();
    }

    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            cluster.pass(1_000);
            cluster.deliverAll();
        }
    }

    /** Sender and receiver of each frame of one kind, such as {@code ap1>eu2}. */
    private List<String> ways(Predicate<Frame> kind) {
        return all.sent.stream()
                .filter(sent -> kind.test(sent.frame()))
                .map(sent -> name(sent.from()) + ">" + name(sent.to()))
                .toList();
    }

    private static String name(ReplicaId id) {
        return id.region() + id.node().substring(1);
    }
}
