package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.invariants.Corruptions;
import dev.likewise.crdt.invariants.Property;
import dev.likewise.replication.proto.Delta;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.Chain;
import dev.likewise.replication.wire.Message;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

class RemoteDeltasTest {
    private static final RegisterKey KEY = RegisterKey.like("p", "u");

    private final TestReplica a = TestReplica.of("a");
    private final TestReplica b = TestReplica.of("b");
    private final List<StoredDelta> log = new ArrayList<>();

    RemoteDeltasTest() {
        a.step(Steps.at(1), Steps.like("p", "u"));
        a.step(Steps.at(2), Steps.unlike("p", "u"), Steps.like("q", "u"));
        a.step(Steps.at(3), Steps.like("p", "u"));
        a.step(Steps.at(4), Steps.like("p", "v"));
        log.addAll(Steps.log(a, a.id));
    }

    private StepOutcome receive(List<StoredDelta> deltas) {
        return b.step(Steps.at(10), Steps.deltas(a.id, deltas));
    }

    @Test
    void resultIsIndependentOfBatchBoundaries() {
        for (int boundary = 1; boundary < log.size(); boundary++) {
            TestReplica c = TestReplica.of("c");
            c.step(Steps.at(9), Steps.deltas(a.id, log.subList(0, boundary)));
            assertThat(c.applied(a.id)).isEqualTo(boundary);
            c.step(Steps.at(9), Steps.deltas(a.id, log.subList(boundary, log.size())));
            assertThat(c.storedRegisters()).isEqualTo(a.storedRegisters());
            assertThat(c.counterEntries("p")).isEqualTo(a.counterEntries("p"));
        }
    }

    @Test
    void duplicateDeltasAreSkipped() {
        receive(log);
        StepOutcome again = receive(log);
        assertThat(again.commit()).isEmpty();
        assertThat(again.sends()).isEqualTo(receive(log.subList(1, 2)).sends());
        assertThat(b.counterEntries("p").raw()).isEqualTo(2);
    }

    @Test
    void overlappingBatchIsAppliedFromItsFirstNewDelta() {
        receive(log.subList(0, 2));
        receive(log.subList(1, 4));
        assertThat(b.applied(a.id)).isEqualTo(4);
        b.audit();
    }

    @Test
    void deltasAfterAGapAreDropped() {
        receive(log.subList(0, 1));
        StepOutcome outcome = receive(log.subList(2, 4));
        assertThat(outcome.commit()).isEmpty();
        assertThat(outcome.faults()).isEmpty();
        assertThat(b.applied(a.id)).isEqualTo(1);
    }

    @Test
    void everyMessageIsAcknowledgedWithTheAppliedPosition() {
        StepOutcome outcome = receive(log.subList(2, 4));
        assertThat(outcome.sends()).hasSize(1);
        assertThat(outcome.sends().get(0).message()).isInstanceOf(Message.Ack.class);
    }

    @Test
    void validDeltasBeforeAnInvalidOneAreApplied() {
        StoredDelta bad = garbled(log.get(2));
        StepOutcome outcome = receive(List.of(log.get(0), log.get(1), bad, log.get(3)));
        assertThat(b.applied(a.id)).isEqualTo(2);
        assertThat(outcome.faults())
                .extracting(StepOutcome.ReplicaFault::kind)
                .containsExactly(StepOutcome.ReplicaFault.Kind.CHAIN_BROKEN);
        receive(log);
        assertThat(b.storedRegisters()).isEqualTo(a.storedRegisters());
    }

    private static StoredDelta garbled(StoredDelta valid) {
        byte[] bytes = valid.bytes().clone();
        bytes[bytes.length - 1] ^= 1;
        return new StoredDelta(valid.origin(), valid.seq(), bytes);
    }

    @Test
    void deltasOfOneReplicaDoNotExtendAnothersLog() {
        TestReplica c = TestReplica.of("c");
        StoredDelta claimed = new StoredDelta(c.id, 2, log.get(1).bytes());
        c.step(Steps.at(7), Steps.like("p", "u"));
        b.step(Steps.at(9), Steps.deltas(c.id, Steps.log(c, c.id)));
        StepOutcome outcome = b.step(Steps.at(9), Steps.deltas(c.id, List.of(claimed)));
        assertThat(outcome.faults())
                .extracting(StepOutcome.ReplicaFault::kind)
                .containsExactly(StepOutcome.ReplicaFault.Kind.CHAIN_BROKEN);
    }

    @Test
    void invalidDeltaIsRejectedAtomicallyWithAReason() {
        byte[] body = Delta.newBuilder()
                .setVersion(1)
                .addSubjectIds("p")
                .addRegisterElements("sound")
                .addRegisterMicros(1)
                .addRegisterElements("unsound")
                .addRegisterMicros(1)
                .addRegisterFlags(0)
                .addRegisterFlags(3)
                .addCreditRegisters(1)
                .addCreditReplicas(0)
                .addCreditAmounts(7)
                .addEntryPositives(9)
                .addEntryNegatives(0)
                .build()
                .toByteArray();
        StepOutcome outcome = receive(List.of(chained(body)));
        assertThat(outcome.commit()).isEmpty();
        assertThat(outcome.faults()).hasSize(1);
        assertThat(outcome.faults().get(0).kind()).isEqualTo(StepOutcome.ReplicaFault.Kind.DELTA_UNREADABLE);
        assertThat(outcome.faults().get(0).detail()).contains("a user who counts more than once");
        assertThat(b.counterEntries("p").isEmpty()).isTrue();
    }

    private StoredDelta chained(byte[] body) {
        byte[] bytes = ByteBuffer.allocate(Long.BYTES + body.length)
                .putLong(Chain.next(0, body, 0))
                .put(body)
                .array();
        return new StoredDelta(a.id, 1, bytes);
    }

    @Test
    void hostileDeltasNeverFailAStepOrBreakAnInvariant(TestInfo info) {
        byte[] valid = log.get(1).bytes();
        Property.of(info).check(3_000, random -> {
            byte[] body = Corruptions.once(Arrays.copyOfRange(valid, Long.BYTES, valid.length), random);
            TestReplica c = TestReplica.of("c");
            c.step(Steps.at(1), Steps.like("p", "u"), Steps.like("q", "u"));
            c.step(Steps.at(2), Steps.deltas(a.id, List.of(chained(body))), Steps.unlike("q", "u"));
            c.step(Steps.at(3), Steps.like("p", "u"), Steps.unlike("p", "u"));
            c.audit();
        });
    }

    @Test
    void numbersAtTheEndOfTheirRangeAreNoGap() {
        byte[] bytes = log.get(0).bytes();
        Input far = new Input.Received(a.id, new Message.Deltas(a.id, Long.MAX_VALUE, List.of(bytes, bytes, bytes)));
        assertThat(b.step(Steps.at(1), far).commit()).isEmpty();
        assertThat(b.step(Steps.at(1), new Input.Received(a.id, new Message.Deltas(a.id, 1, List.of())))
                        .commit())
                .isEmpty();
    }

    @Test
    void registersOfARetiredOriginAreMergedButNotItsEntry() {
        b.step(Steps.at(5), Steps.retired(a.id));
        TestReplica c = TestReplica.of("c");
        b.step(Steps.at(6), Steps.deltas(c.id, log));
        assertThat(b.applied(a.id)).isEqualTo(4);
        assertThat(b.register(KEY).present()).isTrue();
        assertThat(b.counterEntries("p").counterEntry(a.id)).isEqualTo(CounterEntry.ZERO);
    }

    @Test
    void correctionIsLoggedWithTheUpdatedEntry() {
        b.step(Steps.at(0), Steps.like("p", "u"));
        StepOutcome outcome = receive(log.subList(0, 1));
        assertThat(outcome.commit().orElseThrow().deltas())
                .extracting(StoredDelta::origin)
                .containsExactly(a.id, b.id);
        assertThat(b.counterEntry("p", b.id)).isEqualTo(new CounterEntry(1, 1));
        assertThat(b.applied(b.id)).isEqualTo(2);
        b.audit();
    }

    @Test
    void clockFollowsPeersUpToTheDriftLimitAndReportsOthers() {
        StepOutcome near = b.step(Steps.at(-499), Steps.deltas(a.id, log.subList(0, 1)));
        assertThat(near.faults()).isEmpty();
        StepOutcome far = b.step(Steps.at(-600), Steps.deltas(a.id, log.subList(1, 2)));
        assertThat(far.faults())
                .extracting(StepOutcome.ReplicaFault::kind)
                .containsExactly(StepOutcome.ReplicaFault.Kind.CLOCK_AHEAD);
        assertThat(b.reader().state().clock()).isLessThan(HybridTimestamp.ofMicros(TestCluster.START_MICROS + 2_000));
    }

    @Test
    void implausibleWallClockFollowsNoPeer() {
        ReplicaId origin = TestReplica.id("z");
        LwwRegister last = new LwwRegister(
                new Stamp(HybridTimestamp.ofMicros(HybridTimestamp.MAX_MICROS), origin), true, Credits.of(origin, 1));
        StoredDelta delta = Steps.first(origin, KEY, last, new CounterEntry(1, 0));
        StepOutcome outcome = b.step(new Now(Long.MAX_VALUE, 0), Steps.deltas(origin, List.of(delta)));
        assertThat(outcome.commit()).isPresent();
        assertThat(b.step(Steps.at(1), Steps.like("q", "u"))
                        .replies()
                        .get(0)
                        .result()
                        .kind())
                .isEqualTo(WriteResult.Kind.CHANGED);
        assertThat(b.reader().state().clock().millis()).isEqualTo(TestCluster.START_MICROS / 1_000 + 1);
    }
}
