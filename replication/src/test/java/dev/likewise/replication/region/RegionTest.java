package dev.likewise.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.proto.ForwardFrame;
import dev.likewise.replication.proto.ForwardResponseFrame;
import dev.likewise.replication.proto.ForwardedTapResponse;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.HeartbeatFrame;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** One node, whose siblings the test plays. Times are in milliseconds. */
class RegionTest {
    private static final ReplicaId A = ReplicaId.parse("eu/a/1");
    private static final ReplicaId B = ReplicaId.parse("eu/b/1");
    private static final ReplicaId C = ReplicaId.parse("eu/c/1");
    private static final ReplicaId FAR = ReplicaId.parse("us/far/1");
    private static final long START_MICROS = 1_800_000_000_000_000L;

    private long end;
    private VersionVector others = VersionVector.EMPTY;
    private Durability acks = Durability.REGION;
    private long heartbeatNumber;
    private final FakeHost host = new FakeHost(() -> List.of(view()));
    private Region region = new Region(Region.Settings.STANDARD, A, 1, host);
    private final Map<ReplicaId, List<Frame>> sent = new HashMap<>();

    private static final class Outgoing implements Region.OutgoingForward {
        final String user;
        final List<Object> ends = new ArrayList<>();

        Outgoing(String user) {
            this.user = user;
        }

        @Override
        public String user() {
            return user;
        }

        @Override
        public void describe(ForwardFrame.Builder forward) {}

        @Override
        public void responded(ForwardResponseFrame response) {
            ends.add("responded");
        }

        @Override
        public void handleLocally(Fence fence) {
            ends.add(fence);
        }
    }

    private static Now at(long millis) {
        return new Now(START_MICROS + 1_000 * millis, millis);
    }

    private static HybridTimestamp time(long millis) {
        return HybridTimestamp.ofMicros(at(millis).wallMicros());
    }

    private static VersionVector has(long seq) {
        return seq == 0 ? VersionVector.EMPTY : VersionVector.EMPTY.with(A, new LogPosition(seq, 7 * seq));
    }

    private ShardView view() {
        return new ShardView(
                0,
                VersionVector.merge(has(end), others),
                VersionVector.EMPTY,
                HybridTimestamp.ZERO,
                HybridTimestamp.ZERO,
                Map.of(),
                0);
    }

    private List<PeerView> upToDate() {
        return List.of(new PeerView(has(end), VersionVector.EMPTY, HybridTimestamp.ZERO));
    }

    private void link(ReplicaId... peers) {
        for (ReplicaId peer : peers) {
            region.up(at(0), peer, true, sent.computeIfAbsent(peer, first -> new ArrayList<>())::add, upToDate());
            says(peer, true, false);
        }
    }

    private void says(ReplicaId peer, boolean serving, boolean receiverLags) {
        HeartbeatFrame.Builder heartbeatFrame = HeartbeatFrame.newBuilder()
                .setNumber(++heartbeatNumber)
                .setServing(serving)
                .setAcks(acks.toWire())
                .setReceiverLags(receiverLags);
        region.received(
                at(0), peer, Frame.newBuilder().setHeartbeat(heartbeatFrame).build());
    }

    private void tap(long millis, String user) {
        end++;
        complete(millis, user, WriteResult.Kind.CHANGED, A);
    }

    /** Passes on a durable step with one write, which has left a register of this origin. */
    private void complete(long millis, String user, WriteResult.Kind kind, ReplicaId origin) {
        LwwRegister register = CountingRule.tap(LwwRegister.NEVER, true, new Stamp(time(millis), origin));
        WriteResult result = new WriteResult(kind, register, LwwRegister.NEVER, PnVector.EMPTY);
        Input.LocalWrite tap = new Input.LocalWrite(RegisterKey.like("p", user), true, HybridTimestamp.ZERO, 0);
        region.durable(
                at(millis),
                new StepOutcome(
                        Optional.empty(),
                        List.of(),
                        List.of(new StepOutcome.WriteReply(tap, result)),
                        List.of(),
                        Map.of(),
                        false,
                        Map.of(),
                        view(),
                        List.of(),
                        StepOutcome.Counts.NONE,
                        false));
    }

    private Frame last(ReplicaId peer) {
        return sent.get(peer).get(sent.get(peer).size() - 1);
    }

    /** Forwards a request of a user with the given ranking of nodes. */
    private Outgoing forward(ReplicaId first, ReplicaId second) {
        Homes all = new Homes(List.of(A, B, C));
        Outgoing outgoing =
                new Outgoing(users().filter(user -> all.of(user, List.of()).equals(Optional.of(first)))
                        .filter(user -> all.of(user, List.of(first)).equals(Optional.of(second)))
                        .findFirst()
                        .orElseThrow());
        region.forward(at(0), outgoing);
        return outgoing;
    }

    private static Stream<String> users() {
        return IntStream.range(0, 9_000).mapToObj(i -> "u" + i);
    }

    private void responses(ReplicaId peer, long id, boolean declines) {
        ForwardResponseFrame.Builder response =
                ForwardResponseFrame.newBuilder().setId(id);
        region.received(
                at(1),
                peer,
                Frame.newBuilder()
                        .setForwardResponse(
                                declines ? response : response.setTap(ForwardedTapResponse.getDefaultInstance()))
                        .build());
    }

    private void receiveForward(long millis, long id) {
        region.received(
                at(millis),
                B,
                Frame.newBuilder()
                        .setForward(ForwardFrame.newBuilder()
                                .setId(id)
                                .setUntil(time(150).packed()))
                        .build());
    }

    @Test
    void usersAreSplitEvenlyAndOnlyThoseOfAMissingNodeMove() {
        Homes three = new Homes(List.of(A, B, C));
        Homes two = new Homes(List.of(B, A));
        assertThat(users().collect(Collectors.groupingBy(user -> three.of(user, List.of()), Collectors.counting()))
                        .values())
                .hasSize(3)
                .allMatch(share -> share > 2_800);
        assertThat(users()).allMatch(user -> two.of(user, List.of()).equals(three.of(user, List.of(C))));
    }

    @Test
    void responseWaitsForAllInSyncSiblings() {
        link(B, C);
        tap(0, "u");
        region.acknowledged(at(1), B, 0, has(1));
        assertThat(host.responses).isEmpty();
        region.acknowledged(at(2), C, 0, has(1));
        assertThat(host.responses).containsExactly("u region");
    }

    @Test
    void aNodeOfAnotherCellIsNoHomeAndItsDiskDoesNotCount() {
        region.up(at(0), B, false, sent.computeIfAbsent(B, first -> new ArrayList<>())::add, upToDate());
        says(B, true, false);
        assertThat(last(B).getHeartbeat().getReceiverLags()).isFalse();

        forward(B, C);
        tap(0, "u");

        assertThat(sent.get(B)).noneMatch(Frame::hasForward);
        assertThat(host.responses).containsExactly("u node");
    }

    @Test
    void slowThirdNodeDelaysAResponseOnlyBriefly() {
        link(B, C);
        tap(0, "u");
        region.acknowledged(at(1), B, 0, has(1));
        region.tick(at(50));
        assertThat(host.responses).containsExactly("u region");
    }

    @Test
    void aSiblingThatHangsDelaysResponsesOnceAndIsAwaitedAgainWhenItHasCaughtUp() {
        link(B);
        tap(0, "u");
        region.tick(at(249));
        assertThat(host.responses).isEmpty();
        region.tick(at(250));
        tap(251, "v");
        assertThat(host.responses).containsExactly("u node", "v node");
        assertThat(host.homes.nodes()).containsExactly(A);
        assertThat(last(B).getHeartbeat().getReceiverLags()).isTrue();

        region.acknowledged(at(300), B, 0, has(2));
        region.tick(at(300));
        tap(301, "w");
        region.acknowledged(at(302), B, 0, has(3));
        region.tick(at(303));
        assertThat(host.responses).endsWith("w region");
        assertThat(host.homes.nodes()).containsExactly(A, B);
    }

    @Test
    void otherChainOrRegionDoesNotCountTowardDurability() {
        ReplicaId far = ReplicaId.parse("eu-west/b/1");
        link(B, far);
        tap(0, "u");
        region.acknowledged(at(1), B, 0, VersionVector.EMPTY.with(A, new LogPosition(1, 99)));
        region.acknowledged(at(1), B, 0, has(5));
        region.acknowledged(at(1), far, 0, has(1));
        region.down(at(2), B);
        assertThat(host.responses).containsExactly("u node");
        assertThat(sent.get(far)).isEmpty();
    }

    @Test
    void acksNodeDoesNotWait() {
        region = new Region(new Region.Settings(Durability.NODE, 250, 150, 1_000), A, 1, host);
        link(B);
        tap(0, "u");
        assertThat(host.responses).containsExactly("u node");
    }

    @Test
    void onlyTheRequestedHomeCanRespondAndOnlyOnce() {
        link(B, C);
        Outgoing outgoing = forward(B, C);
        responses(C, 1, false);
        assertThat(outgoing.ends).isEmpty();
        responses(B, 1, false);
        responses(B, 1, false);
        region.tick(at(200));
        assertThat(outgoing.ends).containsExactly("responded");
    }

    @Test
    void eachSilentHomeRaisesTheFenceByItsOwnClock() {
        link(B, C);
        region.reported(at(0), B, upToDate(), 40_000);
        Outgoing outgoing = forward(B, C);
        assertThat(last(B).getForward().getUntil()).isEqualTo(time(190).packed());
        region.tick(at(150));
        assertThat(last(C).getForward().getAfter()).isEqualTo(time(190).packed());
        region.tick(at(300));
        responses(B, 1, false);
        assertThat(outgoing.ends).containsExactly(Fence.above(time(300)));

        assertThat(host.homes.nodes()).containsExactly(A);
        says(B, true, false);
        assertThat(host.homes.nodes()).containsExactly(A, B);
    }

    @Test
    void nonServingNodeWaitsLongerForTheHomeNode() {
        link(B);
        Outgoing outgoing = forward(B, A);
        host.serving = false;
        region.tick(at(399));
        assertThat(outgoing.ends).isEmpty();
        region.tick(at(400));
        assertThat(outgoing.ends).containsExactly(Fence.above(time(150)));
    }

    @Test
    void activeHomeGetsAnExtendedTimeout() {
        link(B);
        Outgoing outgoing = forward(B, A);
        region.wrote(B);
        region.tick(at(399));
        assertThat(outgoing.ends).isEmpty();
        region.tick(at(400));
        assertThat(outgoing.ends).containsExactly(Fence.above(time(150)));
    }

    @Test
    void earlierDeltasOrAClosedLinkDoNotExtendTheTimeout() {
        link(B, C);
        region.wrote(B);
        Outgoing atB = forward(B, A);
        Outgoing atC = forward(C, A);
        region.wrote(C);
        region.down(at(1), C);
        region.tick(at(150));
        assertThat(atB.ends).hasSize(1);
        assertThat(atC.ends).hasSize(1);
    }

    @Test
    void aNodeThatLagsKeepsAskingAHomeThatWasLateOnce() {
        link(B);
        says(B, true, true);
        forward(B, A);
        region.tick(at(150));
        assertThat(host.homes.nodes()).containsExactly(B);
    }

    @Test
    void aSiblingThatLagsInOneShardIsAwaitedInNone() {
        region = new Region(Region.Settings.STANDARD, A, 2, host);
        link(B);
        tap(0, "u");
        assertThat(host.responses).containsExactly("u node");
    }

    /** Makes the region strict with a timeout of one second, and links it to peers with the same setting. */
    private void require(Durability level, ReplicaId... peers) {
        acks = level;
        region = new Region(new Region.Settings(level, 1_000, 150, 1_000), A, 1, host);
        link(peers);
        host.responses.clear();
    }

    @Test
    void twoRegionsWaitsForAnotherRegionAndForTheSiblings() {
        require(Durability.TWO_REGIONS, B, FAR);
        tap(0, "u");
        region.acknowledged(at(1), B, 0, has(1));
        tap(2, "v");
        assertThat(host.responses).isEmpty();
        region.acknowledged(at(80), FAR, 0, has(2));
        assertThat(host.responses).containsExactly("u two-regions");
        region.tick(at(202));
        assertThat(host.responses).containsExactly("u two-regions", "v two-regions");
    }

    @Test
    void twoNodesDoesNotWaitForAnotherRegionOnceASiblingHasTheWrite() {
        require(Durability.TWO_NODES, B, FAR);
        tap(0, "u");
        region.acknowledged(at(1), B, 0, has(1));
        assertThat(host.responses).containsExactly("u two-nodes");
    }

    @Test
    void unconfirmedWriteStopsTheNodeBeforeItFailsAndUntilItIsCopied() {
        require(Durability.TWO_REGIONS, FAR);
        tap(0, "u");
        region.tick(at(999));
        assertThat(host.responses).isEmpty();
        region.tick(at(1_000));
        assertThat(host.responses).containsExactly("shortage PEERS_BEHIND", "u unconfirmed");
        assertThat(region.isServing()).isFalse();
        region.acknowledged(at(1_500), FAR, 0, has(1));
        assertThat(region.isServing()).isTrue();
    }

    @Test
    void siblingOtherCellAndJoiningNodeHoldNoCopyForTwoRegions() {
        require(Durability.TWO_REGIONS, B);
        region.up(at(0), ReplicaId.parse("ap/other-cell/1"), false, frame -> {}, upToDate());
        assertThat(region.shortage()).contains(Region.CopyShortage.NO_PEER);
        PeerView joining =
                new PeerView(VersionVector.EMPTY, VersionVector.EMPTY, HybridTimestamp.ZERO, true, Set.of(), true);
        region.up(at(0), FAR, true, frame -> {}, List.of(joining));
        assertThat(region.shortage()).contains(Region.CopyShortage.PEERS_BEHIND);
        region.reported(at(1), FAR, upToDate(), 0);
        assertThat(region.shortage()).isEmpty();
    }

    @Test
    void heldWriteSurvivesAReconnectButFailsWhenTheNodeStops() {
        require(Durability.TWO_REGIONS, FAR);
        tap(0, "u");
        region.down(at(1), FAR);
        link(FAR);
        tap(2, "v");
        region.stop(at(3));
        tap(4, "w");
        assertThat(host.responses)
                .containsExactly(
                        "shortage NO_PEER", "u two-regions", "shortage over", "v unconfirmed", "w unconfirmed");
    }

    @Test
    void replayOfASiblingsWriteAsksForItsCopyAndDelaysNoOtherWrite() {
        require(Durability.TWO_REGIONS, FAR);
        others = VersionVector.EMPTY.with(B, new LogPosition(5, 1));
        complete(0, "replay", WriteResult.Kind.SUPERSEDED, B);
        assertThat(last(FAR).getDeltas().getOrigin()).isEqualTo(B.toString());
        tap(1, "u");
        region.acknowledged(at(80), FAR, 0, has(1).with(B, new LogPosition(4, 1)));
        assertThat(host.responses).containsExactly("u two-regions");
        region.acknowledged(at(90), FAR, 0, others);
        assertThat(host.responses).containsExactly("u two-regions", "replay two-regions");
    }

    @Test
    void strictNodeDoesNotForwardToASiblingWithAWeakerSetting() {
        require(Durability.TWO_NODES, B);
        assertThat(host.homes.nodes()).containsExactly(A, B);
        acks = Durability.REGION;
        says(B, true, false);
        assertThat(host.homes.nodes()).containsExactly(A);
    }

    @Test
    void aHomeThatDeclinesCostsNoWaitAndNoFence() {
        link(B);
        Outgoing outgoing = forward(B, A);
        responses(B, 1, true);
        assertThat(outgoing.ends).containsExactly(Fence.NONE);
    }

    @Test
    void laggingOrNonServingNodeIsNotAHomeNode() {
        link(B);
        says(B, true, true);
        assertThat(host.homes.nodes()).containsExactly(B);
        receiveForward(0, 1);
        assertThat(host.incomingForwards).isEmpty();
        says(B, false, true);
        assertThat(host.homes.nodes()).containsExactly(A);
        says(B, true, false);
        host.serving = false;
        assertThat(forward(A, B).ends).isEmpty();
        assertThat(last(B).hasForward()).isTrue();
    }

    @Test
    void siblingIsDurableButNotAHomeBeforeItsFirstHeartbeat() {
        region.up(at(0), B, true, frame -> {}, upToDate());
        tap(0, "u");
        region.acknowledged(at(1), B, 0, has(1));
        assertThat(host.responses).containsExactly("u region");
        assertThat(forward(B, A).ends).containsExactly(Fence.NONE);
    }

    @Test
    void duplicateOrExpiredRequestIsNotServed() {
        link(B);
        receiveForward(1, 1);
        receiveForward(2, 1);
        receiveForward(151, 2);
        assertThat(host.incomingForwards).hasSize(1);
        assertThat(last(B).getForwardResponse())
                .isEqualTo(ForwardResponseFrame.newBuilder().setId(2).build());
    }

    @Test
    void responseIsNeverSentOnALaterLink() {
        link(B);
        receiveForward(1, 1);
        region.down(at(2), B);
        link(B);
        host.incomingForwards.get(0).reply().accept(ForwardResponseFrame.newBuilder());
        assertThat(sent.get(B)).noneMatch(Frame::hasForwardResponse);
    }

    @Test
    void excessRequestsAreHandledLocallyAndStopFailsOverTheRest() {
        link(B);
        Outgoing first = forward(B, A);
        for (int i = 1; i < Region.FORWARDS_MAX; i++) {
            region.forward(at(0), new Outgoing(first.user));
        }
        assertThat(forward(B, A).ends).containsExactly(Fence.NONE);
        assertThat(host.counted).containsExactly(Region.Forwarded.FULL);
        region.down(at(1), B);
        region.stop(at(1));
        assertThat(first.ends).containsExactly(Fence.above(time(150)));
        assertThat(region.isWaiting()).isFalse();
    }
}
