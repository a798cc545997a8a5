package dev.likewise.replication.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.crdt.invariants.Corruptions;
import dev.likewise.crdt.invariants.Property;
import dev.likewise.crdt.invariants.Seeded;
import dev.likewise.crdt.invariants.Values;
import dev.likewise.replication.proto.DeltasFrame;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.MemberEntry;
import dev.likewise.replication.proto.Position;
import dev.likewise.replication.proto.PullFrame;
import dev.likewise.replication.store.StoredDelta;
import java.util.Collections;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

class FramesTest {
    private static final ReplicaId A = ReplicaId.of("a", "n", "1");

    @Test
    void deltasRoundTrip(TestInfo info) {
        Property.of(info).check(300, random -> {
            StoredDelta stored = RandomDeltas.draw(random).stored();

            Frame frame = sent(Message.Deltas.of(List.of(stored)));
            Message.Deltas input = Frames.message(frame.getDeltas());

            assertThat(input.origin()).isEqualTo(stored.origin());
            assertThat(input.firstSeq()).isEqualTo(stored.seq());
            assertThat(input.deltas()).containsExactly(stored.bytes());
        });
    }

    @Test
    void acknowledgmentsAndPullsArriveAsTheyWereSent(TestInfo info) {
        Property.of(info).check(300, random -> {
            VersionVector vector = Values.VERSION_VECTOR.draw(random);
            long seq = Values.NATURAL.draw(random);

            Frame ack = sent(new Message.Ack(vector));
            Frame pull = sent(new Message.Pull(A, seq));

            assertThat(Frames.message(ack.getAck())).isEqualTo(new Message.Ack(vector));
            assertThat(Frames.message(pull.getPull())).isEqualTo(new Message.Pull(A, seq));
        });
    }

    private static Frame sent(Message message) {
        try {
            return Frame.parseFrom(Frames.of(3, message).toByteArray());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void garbledFramesAreReadOrRejected(TestInfo info) {
        Property.of(info).check(1_000, random -> {
            byte[] valid = anyFrame(random).toByteArray();
            for (int i = 0; i < 20; i++) {
                byte[] garbled = Corruptions.once(Corruptions.once(valid, random), random);
                readOrReject(garbled);
            }
        });
    }

    private static Frame anyFrame(Seeded random) {
        return switch (random.below(3)) {
            case 0 -> sent(Message.Deltas.of(List.of(RandomDeltas.draw(random).stored())));
            case 1 -> sent(new Message.Ack(Values.VERSION_VECTOR.draw(random)));
            default -> sent(new Message.Pull(A, random.below(9)));
        };
    }

    private static void readOrReject(byte[] bytes) {
        try {
            Frame frame = Frame.parseFrom(bytes);
            Frames.message(frame.getDeltas());
            Frames.message(frame.getAck());
            Frames.message(frame.getPull());
            Frames.merge(MemberTable.EMPTY, frame.getReport().getMembersList());
        } catch (IllegalArgumentException | InvalidProtocolBufferException rejected) {
            assertThat(rejected).isNotNull();
        }
    }

    @Test
    void numbersOutOfRangeAreRejected() {
        DeltasFrame.Builder deltas = DeltasFrame.newBuilder().setOrigin(A.toString());
        rejected(() -> Frames.message(deltas.setFirstSeq(0).build()));
        rejected(() -> Frames.message(deltas.setFirstSeq(-1).build()));
        rejected(() -> Frames.message(
                PullFrame.newBuilder().setOrigin(A.toString()).setAfterSeq(-1).build()));
        Position.Builder position = Position.newBuilder().setOrigin(A.toString());
        rejected(() -> Frames.vector(List.of(position.setSeq(-1).build())));
        rejected(() -> Frames.vector(List.of(position.setSeq(0).setChain(5).build())));
    }

    @Test
    void undersizedAndOversizedDeltasAreRejected() {
        DeltasFrame.Builder deltas =
                DeltasFrame.newBuilder().setOrigin(A.toString()).setFirstSeq(1);
        deltas.addDeltas(ByteString.copyFrom(new byte[Long.BYTES]));
        assertThat(Frames.message(deltas.build()).deltas()).hasSize(1);
        rejected(() -> Frames.message(
                deltas.clone().addDeltas(ByteString.copyFrom(new byte[7])).build()));
        rejected(() -> Frames.message(deltas.clone()
                .addDeltas(ByteString.copyFrom(new byte[StoredDelta.MAX_BYTES + 1]))
                .build()));
    }

    @Test
    void frameWithoutDeltasIsNoFault() {
        DeltasFrame none =
                DeltasFrame.newBuilder().setOrigin(A.toString()).setFirstSeq(1).build();

        assertThat(Frames.message(none).deltas()).isEmpty();
    }

    @Test
    void positionsAtTheStartAreLeftOut() {
        Position start = Position.newBuilder().setOrigin(A.toString()).build();

        assertThat(Frames.vector(List.of(start))).isEqualTo(VersionVector.EMPTY);
        assertThat(Frames.positions(VersionVector.EMPTY.with(A, LogPosition.START)))
                .isEmpty();
    }

    @Test
    void membersRoundTrip() {
        ClusterMember member = new ClusterMember(7, List.of("a:1", "b:2"), List.of("http://a:8080"), true);

        MemberTable merged = Frames.merge(MemberTable.EMPTY, List.of(Frames.entry(A, member)));

        assertThat(merged.get(A)).isEqualTo(member);
    }

    @Test
    void invalidMembersAreRejected() {
        MemberEntry.Builder valid = Frames.entry(A, ClusterMember.UNKNOWN).toBuilder();
        rejectedMember(valid.clone().setReplica(""));
        rejectedMember(valid.clone().setReplica("a/n/1\n"));
        rejectedMember(valid.clone().setAddressVersion(-1));
        rejectedMember(valid.clone().addGossip(""));
        rejectedMember(valid.clone().addGossip("two words:1"));
        rejectedMember(valid.clone().addGossip("a:1\r\n"));
        rejectedMember(valid.clone().addHttp("x".repeat(301)));
        rejectedMember(valid.clone().addAllGossip(Collections.nCopies(65, "a:1")));
    }

    private static void rejectedMember(MemberEntry.Builder entry) {
        rejected(() -> Frames.merge(MemberTable.EMPTY, List.of(entry.build())));
    }

    private static void rejected(ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(IllegalArgumentException.class);
    }
}
