package dev.likewise.replication.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.RunHistory;
import dev.likewise.crdt.VersionVector;
import dev.likewise.crdt.invariants.Corruptions;
import dev.likewise.crdt.invariants.Property;
import dev.likewise.replication.proto.AckFrame;
import dev.likewise.replication.proto.DeltasFrame;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.HelloFrame;
import dev.likewise.replication.proto.MemberEntry;
import dev.likewise.replication.proto.RejectionFrame;
import dev.likewise.replication.proto.ReportFrame;
import dev.likewise.replication.proto.ShardReport;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.wire.Build;
import dev.likewise.replication.wire.Frames;
import dev.likewise.replication.wire.Message;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** How one node handles frames that are invalid or arrive in the wrong state. */
class GossipTest {
    private static final ReplicaId B = TestNode.id("b");
    private static final ReplicaId C = TestNode.id("c");

    private final TestNode a = TestNode.of("a");
    private long link = a.gossip.nextLinkId();

    private void connect() {
        a.gossip.connected(TestNode.at(0), link, "there:1", false);
    }

    private void receive(Frame frame) {
        a.gossip.received(TestNode.at(1), link, frame);
    }

    private void establish(ReplicaId peer) {
        connect();
        receive(hello(peer, report(1)));
        assertThat(peersUp()).contains(peer.toString());
    }

    @Test
    void lostLinkIsNotBlamedOnAnEarlierDuplicateConnection() {
        TestNode b = TestNode.of("b", "there:1");
        b.gossip.tick(TestNode.at(0));
        long accepted = b.gossip.nextLinkId();
        for (long each : List.of(accepted, b.driver.dials.firstKey())) {
            b.gossip.connected(TestNode.at(0), each, "there:1", each != accepted);
            b.gossip.received(TestNode.at(1), each, hello(a.id, report(1)));
        }
        assertThat(b.driver.closed).containsExactly(b.driver.dials.firstKey());

        b.gossip.closed(TestNode.at(2), accepted, "connection reset");

        assertThat(b.gossip.status()).singleElement().satisfies(status -> {
            assertThat(status.reason()).isEqualTo("connection reset");
            assertThat(status.rejected()).isFalse();
        });
    }

    @Test
    void nodeIsNotIdleWhileItDialsOrShakesHands() {
        assertThat(TestNode.of("b", "there:1").gossip.idleMillis(TestNode.at(0)))
                .isZero();

        assertThat(a.gossip.idleMillis(TestNode.at(0))).isEqualTo(Long.MAX_VALUE);
        connect();
        assertThat(a.gossip.idleMillis(TestNode.at(0))).isZero();
    }

    @Test
    void idleTimeEndsWithTheNextHeartbeat() {
        establish(B);
        a.gossip.tick(TestNode.at(1));
        long due = 1 + a.gossip.idleMillis(TestNode.at(1));
        assertThat(due).isGreaterThan(2);
        a.driver.clear();

        a.gossip.tick(TestNode.at(due - 1));
        assertThat(a.driver.written).isEmpty();
        a.gossip.tick(TestNode.at(due));
        assertThat(a.driver.written).hasSize(1);
    }

    /** Otherwise the receiver could purge on the word of a node that does not know it yet. */
    @Test
    void allPeersContactedIsReportedOnlyToAKnownMember() {
        connect();
        assertThat(a.driver.lastWritten().getHello().getReport().getAllPeersContacted())
                .isFalse();

        receive(hello(B, report(1)));
        a.gossip.tick(TestNode.at(1));
        a.gossip.tick(TestNode.at(1 + a.gossip.idleMillis(TestNode.at(1))));

        assertThat(a.driver.lastWritten().getReport().getAllPeersContacted()).isTrue();
    }

    @Test
    void peerOnACopyOfThisStoreIsRejected() {
        MemberTable copy = MemberTable.EMPTY.withRuns(a.id, RunHistory.NONE.then(99, HybridTimestamp.ZERO));
        MemberTable before = a.gossip.members();
        connect();
        receive(hello(a.id, report(1).addMembers(Frames.entry(a.id, copy.get(a.id)))));

        assertThat(rejected()).isEqualTo(RejectionFrame.Code.COPY);
        assertThat(a.gossip.members()).isEqualTo(before);
        assertThat(a.gossip.membershipStatus().obstacle()).isEqualTo(MembershipStatus.Obstacle.NONE);
    }

    @Test
    void delayedHelloFromBeforeAPurgeIsNotReportedAsAFault() {
        establish(B);
        VersionVector purged = VersionVector.EMPTY.with(a.id, new LogPosition(1, 1));
        a.views.set(0, new ShardView(0, purged, purged, HybridTimestamp.ZERO, HybridTimestamp.ZERO, Map.of(), 0));
        a.driver.clear();
        link = a.gossip.nextLinkId();

        connect();
        receive(hello(B, report(1)));

        assertThat(a.driver.closed).containsExactly(link);
        assertThat(a.driver.lastWritten().hasRejection()).isFalse();
        assertThat(a.driver.notes).isEmpty();
        assertThat(peersUp()).containsExactly(B.toString());
    }

    @Test
    void delayedReportOfAnEndedProcessIsNotTakenForACopy() {
        RunHistory first = RunHistory.NONE.then(1, new HybridTimestamp(10));
        MemberTable before = MemberTable.EMPTY.withRuns(B, first);
        connect();
        receive(hello(B, report(1).addMembers(Frames.entry(B, before.get(B)))));
        a.gossip.merge(TestNode.at(1), before.withRuns(B, first.then(2, new HybridTimestamp(20))));
        a.driver.clear();

        receive(framed(report(2).addMembers(Frames.entry(C, ClusterMember.UNKNOWN))));

        assertThat(a.driver.closed).containsExactly(link);
        assertThat(a.driver.written).isEmpty();
    }

    @Test
    void retiredNodeTriesItsPeersBeforeItContinuesAsTheLastCopy() {
        TestNode alone = TestNode.of("b", "there:1");
        alone.gossip.retire(TestNode.at(0), alone.id);

        alone.gossip.tick(TestNode.at(1));
        assertThat(alone.driver.successors).isEmpty();

        LongStream.range(1, alone.gossip.nextLinkId())
                .forEach(dialed -> alone.gossip.closed(TestNode.at(2), dialed, "connection refused"));
        alone.gossip.tick(TestNode.at(3));
        assertThat(alone.driver.successors).hasSize(1);
    }

    @Test
    void strangerCannotTakeTheNameOfANode() {
        connect();
        receive(Frames.rejection(RejectionFrame.Code.NAME_TAKEN, "another node is running"));

        assertThat(a.gossip.membershipStatus()).isEqualTo(MembershipStatus.GOOD);
    }

    @Test
    void rejectionAloneRetiresNobody() {
        connect();
        receive(Frame.newBuilder()
                .setRejection(RejectionFrame.newBuilder().setCode(RejectionFrame.Code.COPY))
                .build());

        assertThat(a.gossip.members().retired()).isEmpty();
    }

    /** It has dialed itself. */
    @Test
    void sameRunIdIsDetectedAsSelf() {
        connect();
        receive(a.driver.lastWritten());

        assertThat(a.gossip.members().retired()).isEmpty();
        assertThat(a.driver.lastWritten().getRejection().getCode()).isEqualTo(RejectionFrame.Code.SELF);
    }

    private List<String> peersUp() {
        return a.gossip.status().stream()
                .filter(LinkStatus::up)
                .map(LinkStatus::peer)
                .toList();
    }

    private static Frame hello(ReplicaId peer, ReportFrame.Builder report) {
        return Frame.newBuilder().setHello(helloOf(peer).setReport(report)).build();
    }

    private static HelloFrame.Builder helloOf(ReplicaId peer) {
        return HelloFrame.newBuilder()
                .setProtocol(Build.current("test").maxProtocol())
                .setCluster("likes")
                .setShards(TestNode.SHARDS)
                .setSpread(1)
                .setReplica(peer.toString());
    }

    private static ReportFrame.Builder report(long number) {
        return ReportFrame.newBuilder()
                .setNumber(number)
                .setClusterId(TestNode.FOUNDED.cluster().value());
    }

    private static Frame framed(ReportFrame.Builder report) {
        return Frame.newBuilder().setReport(report).build();
    }

    private RejectionFrame.Code rejected() {
        assertThat(a.driver.closed).contains(link);
        assertThat(a.driver.lastWritten().hasRejection()).isTrue();
        return a.driver.lastWritten().getRejection().getCode();
    }

    @Test
    void secondHelloOfTheSameReplicaChangesNothing() {
        establish(B);
        a.driver.clear();
        receive(hello(B, report(2)));
        assertThat(a.driver.delivered).isEmpty();
        assertThat(a.driver.notes).isEmpty();
        assertThat(peersUp()).containsExactly(B.toString());
    }

    @Test
    void secondHelloOfAnotherReplicaClosesTheLink() {
        establish(B);
        receive(hello(C, report(2)));
        assertThat(rejected()).isEqualTo(RejectionFrame.Code.MALFORMED);
        assertThat(a.gossip.status()).isEmpty();
        assertThat(a.driver.delivered).extracting(FakeDriver.Delivered::input).contains(new Input.PeerDown(B));
    }

    @Test
    void malformedHelloDoesNotAffectTheExistingLink() {
        establish(B);
        a.driver.clear();
        long good = link;
        link = a.gossip.nextLinkId();
        connect();
        MemberEntry member = Frames.entry(C, ClusterMember.UNKNOWN);
        receive(hello(
                B,
                report(1).addMembers(member).addShards(ShardReport.newBuilder().setShard(99))));
        assertThat(rejected()).isEqualTo(RejectionFrame.Code.MALFORMED);
        assertThat(a.driver.closed).doesNotContain(good);
        assertThat(a.driver.members).isEmpty();
        assertThat(peersUp()).containsExactly(B.toString());
    }

    @Test
    void protocolMismatchIsReportedFirst() {
        connect();
        receive(Frame.newBuilder()
                .setHello(helloOf(B)
                        .setMinProtocol(98)
                        .setProtocol(99)
                        .setVersion("9.0")
                        .setReplica("a later form of id"))
                .build());
        assertThat(rejected()).isEqualTo(RejectionFrame.Code.PROTOCOL);
        assertThat(a.driver.notes)
                .extracting(LinkDriver.LinkEvent::detail)
                .containsExactly(
                        "no common protocol between " + Build.current("test") + " and version 9.0 (protocol 98 to"
                                + " 99); upgrade test one minor release at a time, or roll back 9.0");
    }

    @Test
    void linkToANewerPeerUsesTheNewestVersionOfThisNode() {
        connect();
        receive(Frame.newBuilder()
                .setHello(helloOf(B)
                        .setMinProtocol(1)
                        .setProtocol(99)
                        .setVersion("9.0\n")
                        .setReport(report(1)))
                .build());

        assertThat(a.gossip.status()).singleElement().satisfies(link -> {
            assertThat(link.protocol()).isEqualTo(Build.current("").maxProtocol());
            assertThat(link.version()).isEqualTo("9.0 ");
        });
    }

    @Test
    void rejectionBeforeHelloEndsTheLink() {
        connect();
        receive(Frames.rejection(RejectionFrame.Code.CLUSTER, "no"));
        assertThat(a.driver.closed).containsExactly(link);
        assertThat(a.driver.notes).extracting(LinkDriver.LinkEvent::peer).containsExactly("there:1");
        assertThat(a.driver.delivered).isEmpty();
    }

    @Test
    void framesBeforeHelloAreIgnored() {
        connect();
        receive(framed(report(1)));
        receive(Frame.newBuilder().setAck(AckFrame.getDefaultInstance()).build());
        receive(Frame.getDefaultInstance());
        assertThat(a.driver.delivered).isEmpty();
        assertThat(a.driver.closed).isEmpty();
    }

    @Test
    void connectionWithoutHelloTimesOut() {
        connect();
        for (long millis = 1_000; millis < 5_000; millis += 1_000) {
            a.gossip.received(TestNode.at(millis), link, framed(report(millis)));
        }
        a.gossip.tick(TestNode.at(4_999));
        assertThat(a.driver.closed).isEmpty();
        a.gossip.tick(TestNode.at(5_000));
        assertThat(a.driver.closed).containsExactly(link);
    }

    @Test
    void reportOfAnUnknownShardEndsTheLink() {
        establish(B);
        receive(framed(report(2).addShards(ShardReport.newBuilder().setShard(TestNode.SHARDS))));
        assertThat(rejected()).isEqualTo(RejectionFrame.Code.MALFORMED);
    }

    @Test
    void messageForAnUnknownShardEndsTheLink() {
        establish(B);
        a.driver.clear();
        receive(Frame.newBuilder()
                .setDeltas(DeltasFrame.newBuilder()
                        .setShard(-1)
                        .setOrigin(B.toString())
                        .setFirstSeq(1))
                .build());
        assertThat(rejected()).isEqualTo(RejectionFrame.Code.MALFORMED);
        assertThat(a.driver.delivered).extracting(FakeDriver.Delivered::input).containsOnly(new Input.PeerDown(B));
    }

    @Test
    void negativeAgeIsRejected() {
        establish(B);
        receive(framed(report(2).setSeen(1).setSeenAgeMicros(-1)));
        assertThat(rejected()).isEqualTo(RejectionFrame.Code.MALFORMED);
    }

    @Test
    void unknownFrameTypeEndsTheLink() {
        establish(B);
        a.driver.clear();
        receive(Frame.getDefaultInstance());
        assertThat(rejected()).isEqualTo(RejectionFrame.Code.MALFORMED);
        assertThat(a.driver.lastWritten().getRejection().getReason()).contains("not part of protocol 2");
    }

    @Test
    void retiredPeerIsDisconnectedAndRejected() {
        establish(B);
        a.driver.clear();
        long ofB = link;
        link = a.gossip.nextLinkId();
        connect();
        MemberEntry retired = Frames.entry(B, ClusterMember.UNKNOWN.asRetired());
        receive(hello(C, report(1).addMembers(retired)));
        assertThat(a.driver.closed).containsExactly(ofB);
        assertThat(peersUp()).containsExactly(C.toString());
        link = a.gossip.nextLinkId();
        connect();
        receive(hello(B, report(1)));
        assertThat(rejected()).isEqualTo(RejectionFrame.Code.RETIRED);
    }

    @Test
    void peerReportingItselfRetiredIsRejected() {
        connect();
        receive(hello(B, report(1).addMembers(Frames.entry(B, ClusterMember.UNKNOWN.asRetired()))));
        assertThat(rejected()).isEqualTo(RejectionFrame.Code.RETIRED);
        assertThat(a.driver.delivered).isEmpty();
    }

    @Test
    void rejectionReasonIsTruncatedToOneLine() {
        connect();
        receive(Frames.rejection(RejectionFrame.Code.CLUSTER, "one\ntwo" + "x".repeat(1_000_000)));
        assertThat(a.driver.notes)
                .allSatisfy(
                        note -> assertThat(note.detail()).hasSizeLessThan(400).doesNotContain("\n"));
    }

    @Test
    void malformedFramesNeverThrow(TestInfo info) {
        byte[] hello = hello(
                        B,
                        report(1)
                                .addMembers(Frames.entry(C, ClusterMember.UNKNOWN))
                                .addShards(ShardReport.newBuilder().setShard(1)))
                .toByteArray();
        byte[] report = framed(
                        report(2).setSeen(1).addShards(ShardReport.newBuilder().setShard(0)))
                .toByteArray();
        Property.of(info).check(3_000, random -> {
            TestNode node = TestNode.of("a");
            long id = node.gossip.nextLinkId();
            node.gossip.connected(TestNode.at(0), id, "there:1", false);
            for (byte[] valid : List.of(hello, report)) {
                Frame frame = parsed(Corruptions.once(valid, random));
                node.gossip.received(TestNode.at(1), id, frame);
            }
            node.gossip.tick(TestNode.at(1_500));
            node.gossip.closed(TestNode.at(2_000), id, "over");
            assertThat(node.gossip.status()).noneMatch(LinkStatus::up);
        });
    }

    /** The handling of undecodable frames is tested by {@code garbled}. */
    private static Frame parsed(byte[] bytes) {
        try {
            return Frame.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            return Frame.getDefaultInstance();
        }
    }

    @Test
    void undecodableBytesCloseTheLink() {
        establish(B);
        a.gossip.malformedFrame(TestNode.at(2), link, "a frame of 2000000 bytes");
        assertThat(rejected()).isEqualTo(RejectionFrame.Code.MALFORMED);
    }

    @Test
    void ownRetirementInAReportIsToldToTheDriver() {
        establish(B);
        a.driver.clear();
        receive(framed(report(2).addMembers(Frames.entry(a.id, ClusterMember.UNKNOWN.asRetired()))));
        MemberTable reported = a.driver.members.get(0);
        assertThat(reported.isRetired(a.id)).isTrue();
        assertThat(reported.get(a.id).gossip()).containsExactly("a:7");
    }

    /** As with three nodes that have one list of peers, while a name cannot be resolved. */
    @Test
    void ownAddressIsNotReportedAsDown() {
        TestNode node = TestNode.of("a", "a:7", "b:7");
        node.gossip.tick(TestNode.at(0));

        assertThat(node.gossip.status()).extracting(LinkStatus::address).containsExactly("b:7");
    }

    @Test
    void messagesGoToPeersThatAreUpOnly() {
        establish(B);
        a.driver.clear();
        a.gossip.send(TestNode.at(2), C, 0, new Message.Pull(B, 0));
        assertThat(a.driver.written).isEmpty();
        a.gossip.send(TestNode.at(2), B, 1, new Message.Pull(C, 4));
        assertThat(a.driver.lastWritten().getPull().getShard()).isEqualTo(1);
    }

    @Test
    void nothingHappensAfterAStop() {
        establish(B);
        a.gossip.stop(TestNode.at(2));
        assertThat(a.driver.lastWritten().getRejection().getCode()).isEqualTo(RejectionFrame.Code.STOPPING);
        a.driver.clear();
        receive(hello(B, report(2)));
        a.gossip.tick(TestNode.at(10_000));
        a.gossip.redialNow(TestNode.at(10_000));
        a.gossip.closed(TestNode.at(10_000), link, "over");
        a.gossip.connected(TestNode.at(10_000), 99, "there:1", false);
        assertThat(a.driver.written).isEmpty();
        assertThat(a.driver.dials).isEmpty();
        assertThat(a.driver.closed).containsExactly(99L);
    }
}
