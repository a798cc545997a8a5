package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.wire.RecordReader;
import dev.likewise.replication.wire.RecordReader.DecodedRecord;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What an audit found, put right by the replica itself. */
class AuditRepairsTest {
    private static final Subject POST = Subject.post("p");
    private static final RegisterKey KEY = RegisterKey.like("p", "u");

    private final TestReplica a = TestReplica.of("a");

    /** A column that says two more than the two likes of {@code p}; and the end of the own log then. */
    private long drifted() {
        a.step(Steps.at(1), Steps.like("p", "u"), Steps.like("p", "v"));
        a.draft().column(POST, a.id, new PnCounter(4, 0)).commit();
        a.restart();
        return a.applied(a.id);
    }

    private DecodedRecord lastRecord() {
        return RecordReader.read(Steps.log(a, a.id).get((int) a.applied(a.id) - 1));
    }

    @Test
    void ownColumnMovesByWhatIsMissingInARecordWithoutTaps() {
        long end = drifted();
        Outcome outcome = a.step(Steps.at(2), new Input.Repair(POST, -2, end));

        a.audit();
        assertThat(a.column("p", a.id)).isEqualTo(new PnCounter(4, 2));
        assertThat(outcome.counts()).containsOnlyKeys(POST);
        assertThat(a.applied(a.id)).isEqualTo(end + 1);
        assertThat(lastRecord().columns()).isEqualTo(Map.of(POST, PnVector.of(a.id, new PnCounter(4, 2))));
        assertThat(lastRecord().taps()).isEmpty();
    }

    @Test
    void repairTravelsToThePeersLikeEveryMove() {
        long end = drifted();
        TestReplica b = TestReplica.of("b");
        b.step(Steps.at(2), Steps.records(a.id, Steps.log(a, a.id)));
        a.step(Steps.at(3), new Input.Repair(POST, -2, end));
        b.step(Steps.at(4), Steps.records(a.id, Steps.log(a, a.id)));

        assertThat(b.columns("p")).isEqualTo(a.columns("p"));
        assertThat(b.columns("p").count()).isEqualTo(2);
    }

    @Test
    void whatWasMissingStillIsAfterMoreTaps() {
        long measured = drifted();
        a.step(Steps.at(2), Steps.like("p", "w"), Steps.unlike("p", "u"));
        a.step(Steps.at(3), Steps.unlike("p", "v"), new Input.Repair(POST, -2, measured), Steps.like("p", "x"));

        a.audit();
    }

    @Test
    void ofTwoAuditsThatFoundTheSameOneRepairs() {
        long measured = drifted();
        a.step(Steps.at(2), Steps.like("p", "w"));
        a.step(Steps.at(3), new Input.Repair(POST, -2, measured), new Input.Repair(POST, -2, measured + 1));
        a.audit();
        a.step(Steps.at(4), new Input.Repair(POST, -2, measured + 1));
        a.audit();
    }

    @Test
    void whatAnEarlierLifeMeasuredIsNotBelievedIfThereWereRecordsSince() {
        long measured = drifted();
        a.step(Steps.at(2), new Input.Repair(POST, -2, measured));
        a.restart();
        Outcome outcome = a.step(Steps.at(3), new Input.Repair(POST, -2, measured));

        assertThat(outcome.commit()).isEmpty();
        a.audit();
    }

    @Test
    void repairsOfManySubjectsAreEachDoneOnce() {
        long measured = drifted();
        a.step(
                Steps.at(2),
                IntStream.range(0, 10_000)
                        .mapToObj(i -> new Input.Repair(Subject.post("q" + i), 1, measured))
                        .toArray(Input[]::new));
        a.step(Steps.at(3), new Input.Repair(Subject.post("last"), 1, a.applied(a.id)));
        a.step(Steps.at(4), new Input.Repair(Subject.post("q0"), 1, measured));

        assertThat(a.column("q0", a.id)).isEqualTo(new PnCounter(1, 0));
        assertThat(a.column("q9999", a.id)).isEqualTo(new PnCounter(1, 0));
        assertThat(a.column("last", a.id)).isEqualTo(new PnCounter(1, 0));
    }

    @Test
    void differenceBeyondAllColumnsIsLeftAndHarmsNothing() {
        a.step(Steps.at(1), Steps.like("p", "u"));
        a.draft().column(POST, a.id, new PnCounter(Long.MAX_VALUE, 0)).commit();
        a.restart();
        Outcome outcome = a.step(Steps.at(2), new Input.Repair(POST, 5, 1));

        assertThat(outcome.commit()).isEmpty();
        assertThat(a.step(Steps.at(3), Steps.like("q", "u")).commit()).isPresent();
    }

    @Test
    void doubtedRowsAreMadeAnewFromTheRegisters() {
        a.step(Steps.at(1), Steps.like("p", "u"));
        MemberRow right = MemberRow.of(KEY, a.register(KEY).stamp().time());
        MemberRow stray = MemberRow.of(KEY, HybridTimestamp.ofMicros(7));
        MemberRow ofNobody = MemberRow.of(RegisterKey.like("p", "nobody"), HybridTimestamp.ofMicros(8));
        a.draft()
                .memberRow(right, false)
                .memberRow(stray, true)
                .memberRow(ofNobody, true)
                .commit();
        Outcome outcome = a.step(Steps.at(2), new Input.DeriveRows(List.of(right, stray, ofNobody)));

        assertThat(a.memberRows()).containsExactly(right);
        assertThat(outcome.commit().orElseThrow().records()).isEmpty();
    }

    @Test
    void doubtedRowFollowsTheRegisterAsTheStepLeavesIt() {
        a.step(Steps.at(1), Steps.like("p", "u"));
        MemberRow first = MemberRow.of(KEY, a.register(KEY).stamp().time());
        a.step(Steps.at(2), new Input.DeriveRows(List.of(first)), Steps.unlike("p", "u"), Steps.like("p", "u"));
        MemberRow second = MemberRow.of(KEY, a.register(KEY).stamp().time());
        assertThat(a.memberRows()).containsExactly(second);

        a.step(Steps.at(3), Steps.unlike("p", "u"), new Input.DeriveRows(List.of(first, second)));
        assertThat(a.memberRows()).isEmpty();
    }

    @Test
    void registersStayAsTheyAre() {
        drifted();
        var before = a.storedRegisters();
        a.step(
                Steps.at(2),
                new Input.Repair(POST, -2, a.applied(a.id)),
                new Input.DeriveRows(List.of(MemberRow.of(KEY, HybridTimestamp.ofMicros(7)))));

        assertThat(a.storedRegisters()).isEqualTo(before);
    }

    @Test
    void eachKindIsRepairedAloneAndOnce() {
        a.step(Steps.at(1), Steps.react("p", "u", 1), Steps.react("p", "v", 2));
        a.draft()
                .column(POST, a.id.forKind(1), new PnCounter(4, 0))
                .column(POST, a.id.forKind(2), new PnCounter(1, 1))
                .commit();
        a.restart();

        a.step(
                Steps.at(2),
                new Input.Repair(POST, -3, 1, 1),
                new Input.Repair(POST, 1, 1, 2),
                new Input.Repair(POST, 1, 1, 2));

        a.audit();
        assertThat(lastRecord().columns().get(POST).size()).isEqualTo(2);
    }

    @Test
    void manyRepairsInOneStepDoNotOverflowARecord() {
        a.step(
                Steps.at(1),
                IntStream.range(0, 9_000)
                        .mapToObj(i -> new Input.Repair(Subject.post("x".repeat(120) + i), 1, 0, 31))
                        .toArray(Input[]::new));

        assertThat(Steps.log(a, a.id))
                .hasSizeGreaterThan(1)
                .allMatch(stored -> stored.bytes().length <= a.settings.recordBytes() + 200);
    }
}
