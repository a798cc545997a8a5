package dev.likewise.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.proto.AckFrame;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.HeartbeatFrame;
import dev.likewise.replication.proto.IdempotencyPageFrame;
import dev.likewise.replication.proto.IdempotencyPullFrame;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.wire.Frames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that starts beside a sibling: what it fetches, and when it may serve. The test plays sibling and disk. */
class CatchUpTest {
    private static final ReplicaId SELF = ReplicaId.parse("eu/a/2");
    private static final ReplicaId FORMER = ReplicaId.parse("eu/a/1");
    private static final ReplicaId SIBLING = ReplicaId.parse("eu/b/1");
    private static final VersionVector NOTHING = VersionVector.EMPTY;

    private final FakeEnvironment node = new FakeEnvironment();
    private final Region region = new Region(Region.Settings.STANDARD, SELF, 1, node, Optional.of(node));
    private final List<Frame> sent = new ArrayList<>();
    private long millis;
    private long heartbeatNumber;

    /** The siblings for which the wait timed out; null while the node waits. */
    private List<ReplicaId> over;

    @BeforeEach
    void start() {
        region.startCatchUp(
                now(), () -> MemberTable.EMPTY.with(SIBLING, ClusterMember.UNKNOWN), inVain -> over = inVain);
    }

    private Now now() {
        return new Now(1_800_000_000_000_000L + 1_000 * millis, millis);
    }

    private void pass(long time) {
        millis += time;
        region.tick(now());
    }

    private static VersionVector upTo(ReplicaId origin, long seq) {
        return NOTHING.with(origin, new LogPosition(seq, seq));
    }

    private static List<PeerView> report(VersionVector applied) {
        return List.of(new PeerView(applied, NOTHING, HybridTimestamp.ZERO));
    }

    private void link(VersionVector applied, boolean receiverLags) {
        region.up(now(), SIBLING, true, sent::add, report(applied));
        heartbeat(receiverLags);
    }

    /** The sibling does not serve, as when both start together. */
    private void heartbeat(boolean receiverLags) {
        region.received(
                now(),
                SIBLING,
                Frame.newBuilder()
                        .setHeartbeat(HeartbeatFrame.newBuilder()
                                .setNumber(++heartbeatNumber)
                                .setReceiverLags(receiverLags))
                        .build());
        pass(1);
    }

    private List<IdempotencyPullFrame> pulls() {
        return sent.stream()
                .filter(Frame::hasIdempotencyPull)
                .map(Frame::getIdempotencyPull)
                .toList();
    }

    private List<String> asked() {
        return pulls().stream().map(pull -> pull.getFrom().toStringUtf8()).toList();
    }

    private void respond(int pull, String next, VersionVector applied) {
        IdempotencyPageFrame.Builder page = IdempotencyPageFrame.newBuilder()
                .setId(pulls().get(pull).getId())
                .setNext(ByteString.copyFromUtf8(next))
                .addApplied(AckFrame.newBuilder().addAllApplied(Frames.positions(applied)));
        region.received(
                now(), SIBLING, Frame.newBuilder().setIdempotencyPage(page).build());
        pass(1);
    }

    @Test
    void waitsForTheLastPageAndRetriesALostOne() {
        link(NOTHING, false);
        respond(0, "second", NOTHING);
        pass(IdempotencyExchange.RETRY_MILLIS);
        assertThat(asked()).containsExactly("", "second", "second");
        assertThat(over).isNull();
        respond(1, "", NOTHING);
        assertThat(over).isEmpty();
    }

    @Test
    void waitsForDeltasOfItsPreviousIncarnation() {
        node.complete = true;
        link(upTo(FORMER, 5), false);
        assertThat(over).isNull();
        node.applied = upTo(FORMER, 5);
        pass(1);
        assertThat(over).isEmpty();
        assertThat(asked()).isEmpty();
    }

    @Test
    void waitsWhileTheSiblingReportsLag() {
        node.complete = true;
        link(NOTHING, true);
        assertThat(over).isNull();
        heartbeat(false);
        assertThat(over).isEmpty();
    }

    @Test
    void idempotencyRecordIsNotStoredBeforeItsTap() {
        link(NOTHING, false);
        respond(0, "", upTo(SIBLING, 3));
        assertThat(node.complete).isFalse();
        node.applied = upTo(SIBLING, 3);
        pass(1);
        assertThat(node.complete).isTrue();
    }

    @Test
    void theSiblingIsAskedWhenItHasTheDeltasThatASnapshotSkipped() {
        node.applied = upTo(FORMER, 5);
        link(upTo(FORMER, 4), false);
        assertThat(asked()).isEmpty();
        region.reported(now(), SIBLING, report(upTo(FORMER, 5)), 0);
        pass(1);
        assertThat(asked()).containsExactly("");
    }

    @Test
    void aSnapshotMakesTheFetchBeginAgain() {
        link(NOTHING, false);
        respond(0, "second", NOTHING);
        node.round++;
        pass(1);
        respond(1, "", NOTHING);
        assertThat(asked()).containsExactly("", "second", "");
        assertThat(node.complete).isFalse();
    }

    @Test
    void servesIdempotencyRecordsWhileWaiting() {
        link(NOTHING, true);
        region.received(
                now(),
                SIBLING,
                Frame.newBuilder()
                        .setIdempotencyPull(IdempotencyPullFrame.newBuilder().setId(7))
                        .build());
        assertThat(sent).anyMatch(frame -> frame.getIdempotencyPage().getId() == 7);
    }

    @Test
    void deadSiblingDelaysStartupBriefly() {
        pass(CatchUp.LINK_WAIT_MILLIS - 1);
        assertThat(over).isNull();
        pass(1);
        assertThat(over).isEmpty();
    }

    @Test
    void waitsForTheSiblingsFirstHeartbeat() {
        node.complete = true;
        region.up(now(), SIBLING, true, sent::add, report(NOTHING));
        region.reported(now(), SIBLING, report(NOTHING), 0);
        pass(1);
        assertThat(over).isNull();
        heartbeat(false);
        assertThat(over).isEmpty();
    }

    @Test
    void aSiblingThatJoinsIsNotAwaited() {
        region.up(
                now(),
                SIBLING,
                true,
                sent::add,
                List.of(new PeerView(NOTHING, NOTHING, HybridTimestamp.ZERO, true, Set.of(), true)));
        heartbeat(true);
        assertThat(over).isEmpty();
    }

    @Test
    void timesOutOnlyWithoutProgress() {
        link(NOTHING, false);
        pass(CatchUp.TIMEOUT_MILLIS - 10);
        respond(0, "second", NOTHING);
        pass(CatchUp.TIMEOUT_MILLIS - 1);
        assertThat(over).isNull();
        pass(1);
        assertThat(over).containsExactly(SIBLING);
    }

    private static final class FakeEnvironment implements Region.Host, IdempotencyExchange.Disk {
        VersionVector applied = NOTHING;
        long round;
        boolean complete;

        @Override
        public long round() {
            return round;
        }

        @Override
        public boolean hasAllOf(ReplicaId sibling) {
            return complete;
        }

        @Override
        public void read(ByteString from, Consumer<Optional<IdempotencyPageFrame>> done) {
            done.accept(Optional.of(IdempotencyPageFrame.getDefaultInstance()));
        }

        @Override
        public void write(ReplicaId sibling, long ofRound, IdempotencyPageFrame page, Consumer<Boolean> done) {
            complete = ofRound == round && page.getNext().isEmpty();
            done.accept(true);
        }

        @Override
        public boolean isOperational() {
            return false;
        }

        @Override
        public List<ShardView> views() {
            return List.of(new ShardView(0, applied, NOTHING, HybridTimestamp.ZERO, HybridTimestamp.ZERO, Map.of(), 0));
        }

        @Override
        public void respond(List<StepOutcome.WriteReply> replies, Durability durability) {}

        @Override
        public void fail(List<StepOutcome.WriteReply> replies) {}

        @Override
        public void shortageChanged(Optional<Region.CopyShortage> shortage) {}

        @Override
        public void serve(Region.IncomingForward incoming) {}

        @Override
        public void changed(Homes homes, List<Region.SiblingStatus> siblings) {}

        @Override
        public void siblingServes(boolean any) {}

        @Override
        public void count(Region.Forwarded outcome) {}
    }
}
