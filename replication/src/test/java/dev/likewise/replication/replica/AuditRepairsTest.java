package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.wire.DeltaReader;
import dev.likewise.replication.wire.DeltaReader.DecodedDelta;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The replica repairs the discrepancies that an audit has found. */
class AuditRepairsTest {
    private static final Subject POST = Subject.post("p");
    private static final RegisterKey KEY = RegisterKey.like("p", "u");

    private final TestReplica a = TestReplica.of("a");

    /** Makes the entry of {@code p} two higher than its two likes, and returns the end of the local log. */
    private long drifted() {
        a.step(Steps.at(1), Steps.like("p", "u"), Steps.like("p", "v"));
        a.draft().counterEntry(POST, a.id, new CounterEntry(4, 0)).commit();
        a.restart();
        return a.applied(a.id);
    }

    private Input repair(Subject subject, long missing, long measuredAt) {
        return new Input.Repair(subject, missing, measuredAt, a.id);
    }

    private DecodedDelta lastDelta() {
        return DeltaReader.read(Steps.log(a, a.id).get((int) a.applied(a.id) - 1));
    }

    @Test
    void repairAdjustsTheEntryInADeltaWithoutRegisters() {
        long end = drifted();
        StepOutcome outcome = a.step(Steps.at(2), repair(POST, -2, end));

        a.audit();
        assertThat(a.counterEntry("p", a.id)).isEqualTo(new CounterEntry(4, 2));
        assertThat(outcome.counts()).containsOnlyKeys(POST);
        assertThat(a.applied(a.id)).isEqualTo(end + 1);
        assertThat(lastDelta().counterEntries()).isEqualTo(Map.of(POST, PnVector.of(a.id, new CounterEntry(4, 2))));
        assertThat(lastDelta().registers()).isEmpty();
    }

    @Test
    void repairReplicatesToPeers() {
        long end = drifted();
        TestReplica b = TestReplica.of("b");
        b.step(Steps.at(2), Steps.deltas(a.id, Steps.log(a, a.id)));
        a.step(Steps.at(3), repair(POST, -2, end));
        b.step(Steps.at(4), Steps.deltas(a.id, Steps.log(a, a.id)));

        assertThat(b.counterEntries("p")).isEqualTo(a.counterEntries("p"));
        assertThat(b.counterEntries("p").count()).isEqualTo(2);
    }

    @Test
    void repairStaysValidAfterFurtherTaps() {
        long measured = drifted();
        a.step(Steps.at(2), Steps.like("p", "w"), Steps.unlike("p", "u"));
        a.step(Steps.at(3), Steps.unlike("p", "v"), repair(POST, -2, measured), Steps.like("p", "x"));

        a.audit();
    }

    @Test
    void duplicateAuditFindingIsRepairedOnce() {
        long measured = drifted();
        a.step(Steps.at(2), Steps.like("p", "w"));
        a.step(Steps.at(3), repair(POST, -2, measured), repair(POST, -2, measured + 1));
        a.audit();
        a.step(Steps.at(4), repair(POST, -2, measured + 1));
        a.audit();
    }

    @Test
    void measurementFromBeforeRestartIsIgnoredAfterNewDeltas() {
        long measured = drifted();
        a.step(Steps.at(2), repair(POST, -2, measured));
        a.restart();
        StepOutcome outcome = a.step(Steps.at(3), repair(POST, -2, measured));

        assertThat(outcome.commit()).isEmpty();
        a.audit();
    }

    @Test
    void repairsOfManySubjectsAreEachDoneOnce() {
        long measured = drifted();
        a.step(
                Steps.at(2),
                IntStream.range(0, 10_000)
                        .mapToObj(i -> repair(Subject.post("q" + i), 1, measured))
                        .toArray(Input[]::new));
        a.step(Steps.at(3), repair(Subject.post("last"), 1, a.applied(a.id)));
        a.step(Steps.at(4), repair(Subject.post("q0"), 1, measured));

        assertThat(a.counterEntry("q0", a.id)).isEqualTo(new CounterEntry(1, 0));
        assertThat(a.counterEntry("q9999", a.id)).isEqualTo(new CounterEntry(1, 0));
        assertThat(a.counterEntry("last", a.id)).isEqualTo(new CounterEntry(1, 0));
    }

    @Test
    void overflowingRepairIsIgnored() {
        a.step(Steps.at(1), Steps.like("p", "u"));
        a.draft().counterEntry(POST, a.id, new CounterEntry(Long.MAX_VALUE, 0)).commit();
        a.restart();
        StepOutcome outcome = a.step(Steps.at(2), repair(POST, 5, 1));

        assertThat(outcome.commit()).isEmpty();
        assertThat(a.step(Steps.at(3), Steps.like("q", "u")).commit()).isPresent();
    }

    @Test
    void suspectRowsAreRebuiltFromTheRegisters() {
        a.step(Steps.at(1), Steps.like("p", "u"));
        ElementRow right = ElementRow.of(KEY, a.register(KEY).stamp().time());
        ElementRow stray = ElementRow.of(KEY, HybridTimestamp.ofMicros(7));
        ElementRow ofNobody = ElementRow.of(RegisterKey.like("p", "nobody"), HybridTimestamp.ofMicros(8));
        a.draft()
                .memberRow(right, false)
                .memberRow(stray, true)
                .memberRow(ofNobody, true)
                .commit();
        StepOutcome outcome = a.step(Steps.at(2), new Input.DeriveRows(List.of(right, stray, ofNobody)));

        assertThat(a.elementRows()).containsExactly(right);
        assertThat(outcome.commit().orElseThrow().deltas()).isEmpty();
    }

    @Test
    void rebuiltRowMatchesTheRegisterAtTheEndOfTheStep() {
        a.step(Steps.at(1), Steps.like("p", "u"));
        ElementRow first = ElementRow.of(KEY, a.register(KEY).stamp().time());
        a.step(Steps.at(2), new Input.DeriveRows(List.of(first)), Steps.unlike("p", "u"), Steps.like("p", "u"));
        ElementRow second = ElementRow.of(KEY, a.register(KEY).stamp().time());
        assertThat(a.elementRows()).containsExactly(second);

        a.step(Steps.at(3), Steps.unlike("p", "u"), new Input.DeriveRows(List.of(first, second)));
        assertThat(a.elementRows()).isEmpty();
    }

    @Test
    void registersStayAsTheyAre() {
        drifted();
        var before = a.storedRegisters();
        a.step(
                Steps.at(2),
                repair(POST, -2, a.applied(a.id)),
                new Input.DeriveRows(List.of(ElementRow.of(KEY, HybridTimestamp.ofMicros(7)))));

        assertThat(a.storedRegisters()).isEqualTo(before);
    }

    @Test
    void eachKindIsRepairedAloneAndOnce() {
        a.step(Steps.at(1), Steps.react("p", "u", 1), Steps.react("p", "v", 2));
        a.draft()
                .counterEntry(POST, a.id.forKind(1), new CounterEntry(4, 0))
                .counterEntry(POST, a.id.forKind(2), new CounterEntry(1, 1))
                .commit();
        a.restart();

        a.step(
                Steps.at(2),
                new Input.Repair(POST, -3, 1, a.id.forKind(1)),
                new Input.Repair(POST, 1, 1, a.id.forKind(2)),
                new Input.Repair(POST, 1, 1, a.id.forKind(2)));

        a.audit();
        assertThat(lastDelta().counterEntries().get(POST).size()).isEqualTo(2);
    }

    @Test
    void manyRepairsInOneStepDoNotOverflowADelta() {
        a.step(
                Steps.at(1),
                IntStream.range(0, 9_000)
                        .mapToObj(i -> new Input.Repair(Subject.post("x".repeat(120) + i), 1, 0, a.id.forKind(31)))
                        .toArray(Input[]::new));

        assertThat(Steps.log(a, a.id))
                .hasSizeGreaterThan(1)
                .allMatch(stored -> stored.bytes().length <= a.settings.deltaBytes() + 200);
    }
}
