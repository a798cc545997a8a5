package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import dev.likewise.replication.wire.Message;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** How a replica handles counter entries that arrive before their deltas. */
class CountLaneValuesTest {
    private static final ReplicaId B = TestReplica.id("b");
    private static final ReplicaId C = TestReplica.id("c");
    private static final Subject POST = Subject.post("p");
    private static final long LATE = CountLaneValues.CONFIRM_MILLIS;

    private final TestReplica a = TestReplica.of("a");
    private final TestReplica b = TestReplica.of("b");

    private static Input lane(ReplicaId from, long seq, long likes) {
        return lane(from, seq, new CounterEntry(likes, 0));
    }

    private static Input lane(ReplicaId from, long seq, CounterEntry entry) {
        return new Input.Received(
                from,
                new Message.CountLane(new LogPosition(seq, 1), new TreeMap<>(Map.of(POST, PnVector.of(from, entry)))));
    }

    private static Input.PeerReport report(ReplicaId from, VersionVector applied) {
        return new Input.PeerReport(from, Steps.view(applied));
    }

    private long count() {
        return a.shown("p").count();
    }

    @Test
    void valuesAreServedButNotPersisted() {
        a.step(Steps.at(1), Steps.like("p", "u"));
        StepOutcome outcome = a.step(Steps.at(2), lane(B, 5, 3));

        assertThat(outcome.laneEntries()).containsOnlyKeys(POST);
        assertThat(outcome.commit()).isEmpty();
        assertThat(outcome.counts()).isEmpty();
        assertThat(outcome.view().applied().seq(B)).isZero();
        assertThat(a.counterEntries("p").count()).isEqualTo(1);
        assertThat(count()).isEqualTo(4);
        a.restart();
        assertThat(count()).isEqualTo(1);
    }

    @Test
    void tapResponsesIncludeLaneValues() {
        a.step(Steps.at(1), lane(B, 5, 3));
        StepOutcome outcome = a.step(Steps.at(2), Steps.like("p", "u"));

        assertThat(outcome.replies().get(0).result().counterEntries().count()).isEqualTo(4);
    }

    @Test
    void valuesAreDroppedWhenTheirDeltaIsApplied() {
        b.step(Steps.at(1), Steps.like("p", "u"));
        b.step(Steps.at(2), Steps.like("p", "v"));
        a.step(Steps.at(3), lane(B, 2, 2));
        a.step(Steps.at(4), Steps.deltas(B, Steps.log(b, B).subList(0, 1)));
        assertThat(count()).isEqualTo(2);
        assertThat(a.laneEntries()).isNotEmpty();
        StepOutcome reached = a.step(Steps.at(5), Steps.deltas(B, Steps.log(b, B)));

        assertThat(reached.laneEntries()).containsOnly(Map.entry(POST, PnVector.EMPTY));
        assertThat(count()).isEqualTo(2);
        assertThat(a.counterEntries("p").count()).isEqualTo(2);
    }

    @Test
    void valuesOfAppliedDeltasAreIgnored() {
        b.step(Steps.at(1), Steps.like("p", "u"));
        a.step(Steps.at(2), Steps.deltas(B, Steps.log(b, B)));
        StepOutcome outcome = a.step(Steps.at(3), lane(B, 1, 7));

        assertThat(outcome.laneEntries()).isEmpty();
        assertThat(count()).isEqualTo(1);
    }

    @Test
    void onlyNewerValuesReplaceOlderOnes() {
        a.step(Steps.at(1), lane(B, 5, 3), lane(B, 9, new CounterEntry(6, 2)), lane(B, 7, 5));

        assertThat(count()).isEqualTo(4);
    }

    @Test
    void valuesOfSeveralOriginsAreSummedAndDroppedIndependently() {
        b.step(Steps.at(1), Steps.like("p", "u"));
        a.step(Steps.at(2), lane(B, 1, 1), lane(C, 4, 5));
        assertThat(count()).isEqualTo(6);
        StepOutcome outcome = a.step(Steps.at(3), Steps.deltas(B, Steps.log(b, B)));

        assertThat(outcome.laneEntries().get(POST)).isEqualTo(PnVector.EMPTY.with(C, new CounterEntry(5, 0)));
        assertThat(count()).isEqualTo(6);
    }

    @Test
    void valuesAreDroppedWhenTheOriginsLogShrinks() {
        a.step(Steps.at(1), lane(B, 5, 3));
        a.step(Steps.at(1 + LATE), report(B, Steps.has(B, 4)));

        assertThat(count()).isZero();
    }

    @Test
    void valuesAreDroppedAfterTheOriginsDiskRollsBack() {
        a.step(Steps.at(1), lane(B, 5, 3));
        a.step(Steps.at(1 + LATE), new Input.PeerUp(B, PeerView.NOTHING));
        assertThat(count()).isZero();
        a.step(Steps.at(2 + LATE), lane(B, 2, 1));

        assertThat(count()).as("entries from the new log are counted").isEqualTo(1);
    }

    @Test
    void delayedReportDropsNothing() {
        a.step(Steps.at(1), lane(B, 5, 3));
        a.step(Steps.at(LATE), report(B, Steps.has(B, 4)));
        a.step(Steps.at(2 * LATE), report(B, Steps.has(B, 5)));

        assertThat(count()).isEqualTo(3);
    }

    @Test
    void valuesOutliveALinkThatBreaks() {
        a.step(Steps.at(1), new Input.PeerUp(B, PeerView.NOTHING), lane(B, 5, 3));
        a.step(Steps.at(60_000), new Input.PeerDown(B), new Input.Tick());

        assertThat(count()).as("counts must not regress on a network partition").isEqualTo(3);
    }

    @Test
    void valuesOfARetiredOriginAreDroppedAndNewOnesIgnored() {
        a.step(Steps.at(1), lane(B, 5, 3));
        StepOutcome outcome = a.step(Steps.at(2), Steps.retired(B));
        assertThat(outcome.laneEntries()).containsOnly(Map.entry(POST, PnVector.EMPTY));
        a.step(Steps.at(3), lane(B, 6, 4));

        assertThat(count()).isZero();
    }

    @Test
    void valuesForTheLocalEntryAreIgnored() {
        a.step(Steps.at(1), lane(a.id, 5, 3));

        assertThat(count()).isZero();
    }

    @Test
    void joiningReplicaIgnoresValues() {
        TestReplica newcomer = TestReplica.newcomer(TestReplica.id("n"), ReplicaSettings.STANDARD);
        StepOutcome outcome = newcomer.step(Steps.at(1), lane(B, 5, 3));

        assertThat(outcome.laneEntries()).isEmpty();
    }

    @Test
    void noMoreSubjectsAreKeptThanTheLimit() {
        ReplicaSettings standard = ReplicaSettings.STANDARD;
        ReplicaSettings small = new ReplicaSettings(
                standard.maxClockDriftMicros(),
                standard.windowBytes(),
                standard.pullBytes(),
                standard.relayGraceMillis(),
                standard.resendMillis(),
                standard.deltaBytes(),
                standard.retention(),
                standard.purge(),
                standard.snapshots(),
                new CountLaneSettings(100, 2_000, 3, 1),
                standard.digestMillis());
        TestReplica few = new TestReplica(TestReplica.id("a"), small, new Rules());
        NavigableMap<Subject, PnVector> many = new TreeMap<>();
        for (int i = 0; i < 10; i++) {
            many.put(Subject.post("p" + i), PnVector.of(B, new CounterEntry(1, 0)));
        }
        few.step(Steps.at(1), new Input.Received(B, new Message.CountLane(new LogPosition(5, 1), many)));
        assertThat(few.laneEntries()).hasSize(3);
        many.replaceAll((subject, entry) -> PnVector.of(C, new CounterEntry(1, 0)));
        few.step(Steps.at(2), new Input.Received(C, new Message.CountLane(new LogPosition(5, 1), many)));
        assertThat(few.laneEntries().get(Subject.post("p0")).size()).isEqualTo(2);
        many.replaceAll((subject, entry) -> PnVector.of(B, new CounterEntry(2, 0)));
        few.step(Steps.at(3), new Input.Received(B, new Message.CountLane(new LogPosition(6, 1), many)));

        assertThat(few.laneEntries()).hasSize(3);
        assertThat(few.shown("p0").count())
                .as("retained entries are still updated")
                .isEqualTo(3);
    }

    @Test
    void unreachableSequenceNumberIsEventuallyDropped() {
        a.step(Steps.at(1), lane(B, Long.MAX_VALUE, 4));
        a.step(Steps.at(1 + LATE), report(B, Steps.has(B, 5)));

        assertThat(count()).isZero();
    }
}
