package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.wire.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaTest {
    private static final ReplicaId B = TestReplica.id("b");
    private static final ReplicaId C = TestReplica.id("c");

    private final TestReplica a = TestReplica.of("a");

    private static List<Class<?>> kinds(StepOutcome outcome) {
        List<Class<?>> kinds = new ArrayList<>();
        outcome.sends().forEach(send -> kinds.add(send.message().getClass()));
        return kinds;
    }

    private static List<StepOutcome.ReplicaFault.Kind> faults(StepOutcome outcome) {
        return outcome.faults().stream().map(StepOutcome.ReplicaFault::kind).toList();
    }

    @Test
    void stepWithoutInputsChangesNothing() {
        StepOutcome outcome = a.step(Steps.at(1));
        assertThat(outcome.commit()).isEmpty();
        assertThat(outcome.sends()).isEmpty();
        assertThat(outcome.counts()).isEmpty();
    }

    @Test
    void peerThatComesUpTwiceIsSentEverythingAgain() {
        a.step(Steps.at(1), Steps.like("p", "u"));
        Input up = new Input.PeerUp(B, PeerView.NOTHING);
        assertThat(kinds(a.step(Steps.at(2), up))).containsExactly(Message.Deltas.class);
        assertThat(kinds(a.step(Steps.at(3), new Input.Tick()))).isEmpty();
        assertThat(kinds(a.step(Steps.at(4), up))).containsExactly(Message.Deltas.class);
    }

    @Test
    void acknowledgmentBeyondTheEndIsALostLogAndNoFailure() {
        a.step(Steps.at(1), Steps.like("p", "u"), new Input.PeerUp(B, PeerView.NOTHING));
        StepOutcome outcome =
                a.step(Steps.at(2), new Input.Received(B, new Message.Ack(Steps.has(a.id, Long.MAX_VALUE))));
        assertThat(faults(outcome)).containsExactly(StepOutcome.ReplicaFault.Kind.LOG_LOST);
        assertThat(outcome.view().unsentDeltas()).isZero();
        assertThat(a.step(Steps.at(3), Steps.like("p", "v")).commit()).isPresent();
    }

    @Test
    void echoedLocalDeltasAreNotApplied() {
        a.step(Steps.at(1), Steps.like("p", "u"));
        StepOutcome known = a.step(Steps.at(2), Steps.deltas(B, Steps.log(a, a.id)));
        assertThat(known.commit()).isEmpty();
        assertThat(faults(known)).isEmpty();
        byte[] bytes = Steps.log(a, a.id).get(0).bytes();
        StepOutcome unknown = a.step(Steps.at(3), new Input.Received(B, new Message.Deltas(a.id, 2, List.of(bytes))));
        assertThat(unknown.commit()).isEmpty();
        assertThat(faults(unknown)).containsExactly(StepOutcome.ReplicaFault.Kind.LOG_LOST);
    }

    @Test
    void conflictingDeltaInTheLocalLogIsReportedAsALostLog() {
        a.step(Steps.at(1), Steps.like("p", "u"));
        a.step(Steps.at(2), Steps.like("p", "v"));
        VersionVector right =
                VersionVector.EMPTY.with(a.id, Steps.log(a, a.id).get(0).position());
        VersionVector wrong = VersionVector.EMPTY.with(a.id, new LogPosition(1, 99));
        assertThat(faults(a.step(Steps.at(3), new Input.PeerUp(B, Steps.view(right)))))
                .isEmpty();
        assertThat(faults(a.step(Steps.at(4), new Input.PeerUp(C, Steps.view(wrong)))))
                .containsExactly(StepOutcome.ReplicaFault.Kind.LOG_LOST);
    }

    @Test
    void onePullPerOriginIsServedPerStep() {
        a.step(Steps.at(1), Steps.like("p", "u"));
        List<Input> pulls =
                new ArrayList<>(Collections.nCopies(1_000, new Input.Received(B, new Message.Pull(a.id, 0))));
        pulls.add(new Input.Received(C, new Message.Pull(a.id, 0)));
        assertThat(kinds(a.step(Steps.at(2), pulls.toArray(Input[]::new)))).hasSize(2);
        assertThat(kinds(a.step(Steps.at(3), pulls.get(0)))).hasSize(1);
    }

    @Test
    void pullsBeyondTheLogAreIgnored() {
        a.step(Steps.at(1), Steps.like("p", "u"));
        assertThat(kinds(a.step(
                        Steps.at(2),
                        new Input.Received(B, new Message.Pull(a.id, 1)),
                        new Input.Received(B, new Message.Pull(a.id, Long.MAX_VALUE)),
                        new Input.Received(B, new Message.Pull(C, 0)))))
                .isEmpty();
    }

    @Test
    void messagesFromARetiredPeerAreIgnored() {
        a.step(Steps.at(1), new Input.PeerUp(B, PeerView.NOTHING), Steps.like("p", "u"));
        PeerView reported = new PeerView(Steps.has(a.id, 1), VersionVector.EMPTY, HybridTimestamp.ofMicros(5));
        StepOutcome outcome = a.step(
                Steps.at(2),
                Steps.retired(B),
                new Input.Received(B, new Message.Ack(Steps.has(a.id, 1))),
                new Input.PeerReport(B, reported),
                new Input.PeerUp(B, reported),
                Steps.like("p", "v"));
        assertThat(outcome.sends()).isEmpty();
        assertThat(outcome.view().receivedUntil()).containsEntry(B, HybridTimestamp.ZERO);
        assertThat(outcome.view().unsentDeltas()).isEqualTo(2);
    }

    @Test
    void deltasAndAcknowledgmentsOfOneStepAreSentTogether() {
        TestReplica b = TestReplica.of("b");
        b.step(Steps.at(1), Steps.like("p", "u"));
        b.step(Steps.at(2), Steps.like("p", "v"));
        a.step(Steps.at(3), new Input.PeerUp(B, PeerView.NOTHING));
        StepOutcome outcome = a.step(
                Steps.at(4),
                Steps.deltas(B, Steps.log(b, B).subList(0, 1)),
                Steps.deltas(B, Steps.log(b, B).subList(1, 2)),
                Steps.like("q", "u"));
        assertThat(kinds(outcome)).containsExactly(Message.Ack.class, Message.Deltas.class);
    }

    @Test
    void unsentDeltasAreThoseThatNoPeerHas() {
        a.step(Steps.at(1), Steps.like("p", "u"));
        StepOutcome outcome = a.step(Steps.at(2), Steps.like("p", "v"));
        assertThat(outcome.view().unsentDeltas()).isEqualTo(2);
        StepOutcome acked = a.step(Steps.at(3), new Input.Received(B, new Message.Ack(Steps.has(a.id, 1))));
        assertThat(acked.view().unsentDeltas()).isEqualTo(1);
    }

    @Test
    void peerDownOfAnUnknownPeerIsIgnored() {
        assertThat(a.step(Steps.at(1), new Input.PeerDown(C)).faults()).isEmpty();
    }
}
