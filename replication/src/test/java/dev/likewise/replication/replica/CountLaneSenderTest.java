package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Which counter entries a replica sends ahead of its deltas, to whom, and when. */
class CountLaneSenderTest {
    private static final ReplicaId B = TestReplica.id("b");
    private static final Input UP = new Input.PeerUp(B, PeerView.NOTHING);

    private final List<StepOutcome.Send> sent = new ArrayList<>();
    private TestReplica a = replica(1, new CountLaneSettings(100, 100, 1_000, 1));
    private long millis;

    private static TestReplica replica(int windowBytes, CountLaneSettings lane) {
        ReplicaSettings standard = ReplicaSettings.STANDARD;
        ReplicaSettings settings = new ReplicaSettings(
                standard.maxClockDriftMicros(),
                windowBytes,
                windowBytes,
                standard.relayGraceMillis(),
                standard.resendMillis(),
                standard.deltaBytes(),
                standard.retention(),
                standard.purge(),
                standard.snapshots(),
                lane,
                standard.digestMillis());
        return new TestReplica(TestReplica.id("a"), settings, new Rules());
    }

    private StepOutcome step(Input... inputs) {
        return stepAfter(1, inputs);
    }

    private StepOutcome stepAfter(long pause, Input... inputs) {
        millis += pause;
        StepOutcome outcome = a.step(Steps.at(millis), inputs);
        sent.addAll(outcome.sends());
        return outcome;
    }

    /** Steps until there is no more to do. */
    private void finish(StepOutcome first) {
        for (StepOutcome last = first; last.unfinished(); ) {
            last = step(new Input.Proceed());
        }
    }

    private Input ack(long seq) {
        return new Input.Received(B, new Message.Ack(Steps.has(a.id, seq)));
    }

    private static List<Message.CountLane> lanes(List<StepOutcome.Send> sends) {
        return sends.stream()
                .map(StepOutcome.Send::message)
                .filter(Message.CountLane.class::isInstance)
                .map(Message.CountLane.class::cast)
                .toList();
    }

    private static boolean isDeltas(StepOutcome.Send send) {
        return send.message() instanceof Message.Deltas;
    }

    private static Subject post(String id) {
        return Subject.post(id);
    }

    @Test
    void laggingPeerReceivesEntriesBeforeTheirDeltas() {
        step(UP);
        step(Steps.like("p", "u"));
        StepOutcome behind = step(Steps.like("p", "v"), Steps.like("q", "v"));

        assertThat(behind.sends()).hasSize(1);
        assertThat(lanes(behind.sends()).get(0).counterEntries())
                .containsEntry(post("p"), PnVector.of(a.id, new CounterEntry(2, 0)))
                .containsEntry(post("q"), PnVector.of(a.id, new CounterEntry(1, 0)));
    }

    @Test
    void frameCarriesTheEntriesOfItsStep() {
        step(UP);
        step(Steps.like("p", "u"));
        StepOutcome behind = step(Steps.like("p", "v"), Steps.unlike("p", "u"));

        Message.CountLane frame = lanes(behind.sends()).get(0);
        assertThat(frame.end())
                .isEqualTo(behind.commit().orElseThrow().state().applied().of(a.id));
        assertThat(frame.counterEntries())
                .containsOnly(Map.entry(post("p"), PnVector.of(a.id, a.counterEntry("p", a.id))));
    }

    @Test
    void nothingIsSentIfAllDeltasAreInFlight() {
        a = replica(1 << 19, CountLaneSettings.STANDARD);
        step(Steps.like("p", "u"), UP);
        for (int i = 0; i < 10; i++) {
            stepAfter(200, Steps.like("p", "v" + i));
        }

        assertThat(lanes(sent)).isEmpty();
    }

    @Test
    void nothingIsSentAfterThePeerCatchesUp() {
        step(UP);
        step(Steps.like("p", "u"));
        step(Steps.like("p", "v"));
        step(Steps.like("p", "w"));
        sent.clear();
        stepAfter(200, ack(1));
        assertThat(lanes(sent)).as("delta 3 is still pending").hasSize(1);
        sent.clear();
        stepAfter(200, ack(2));
        stepAfter(200, ack(3));

        assertThat(lanes(sent)).isEmpty();
    }

    @Test
    void framesAreRateLimitedAndCarryTheLatestValues() {
        step(UP);
        step(Steps.like("p", "u0"));
        step(Steps.like("p", "u1"));
        sent.clear();
        for (int i = 2; i < 60; i++) {
            stepAfter(5, Steps.like("p", "u" + i), new Input.PeerReport(B, PeerView.NOTHING));
        }

        assertThat(lanes(sent)).hasSize(2);
        assertThat(lanes(sent).get(1).counterEntries())
                .containsEntry(post("p"), PnVector.of(a.id, new CounterEntry(42, 0)));
    }

    @Test
    void unresponsivePeerIsNotSentMore() {
        step(UP);
        step(Steps.like("p", "u0"));
        step(Steps.like("p", "u1"));
        sent.clear();
        for (int i = 2; i < 10; i++) {
            stepAfter(200, Steps.like("p", "u" + i));
        }
        assertThat(lanes(sent)).isEmpty();
        stepAfter(200, new Input.PeerReport(B, PeerView.NOTHING));

        assertThat(lanes(sent)).hasSize(1);
    }

    @Test
    void overflowGoesIntoTheNextFrame() {
        a = replica(1, new CountLaneSettings(100, 3, 1_000, 1));
        step(UP);
        step(Steps.like("p", "u"));
        step(likes(8));
        for (int i = 0; i < 5; i++) {
            stepAfter(100, new Input.PeerReport(B, PeerView.NOTHING));
        }

        assertThat(lanes(sent)).extracting(lane -> lane.counterEntries().size()).containsExactly(3, 3, 2);
    }

    private static Input[] likes(int posts) {
        Input[] likes = new Input[posts];
        for (int i = 0; i < posts; i++) {
            likes[i] = Steps.like("p" + i, "u");
        }
        return likes;
    }

    @Test
    void noMoreSubjectsAreRememberedThanTheLimit() {
        a = replica(1, new CountLaneSettings(100, 3, 5, 1));
        step(UP);
        step(Steps.like("p", "u"));
        step(likes(50));
        for (int i = 0; i < 5; i++) {
            stepAfter(100, new Input.PeerReport(B, PeerView.NOTHING));
        }

        assertThat(lanes(sent).stream()
                        .mapToInt(lane -> lane.counterEntries().size())
                        .sum())
                .isEqualTo(5);
    }

    @Test
    void afterConnectingEntriesPrecedeTheFirstDelta() {
        a = replica(1, new CountLaneSettings(100, 4, 1_000, 1));
        for (int i = 0; i < 30; i++) {
            step(Steps.like("p" + i % 10, "u" + i), Steps.like("hot", "u" + i));
        }
        finish(step(UP));

        int firstDelta = sent.indexOf(
                sent.stream().filter(CountLaneSenderTest::isDeltas).findFirst().orElseThrow());
        NavigableMap<Subject, PnVector> sentEntries = new TreeMap<>();
        lanes(sent.subList(0, firstDelta)).forEach(lane -> {
            assertThat(lane.counterEntries()).hasSizeLessThanOrEqualTo(4);
            lane.counterEntries()
                    .forEach((subject, entry) -> assertThat(sentEntries.put(subject, entry))
                            .as("%s is sent once", subject)
                            .isNull());
        });
        assertThat(sentEntries).hasSize(11).containsEntry(post("hot"), PnVector.of(a.id, new CounterEntry(30, 0)));
        sentEntries.forEach((subject, entry) ->
                assertThat(entry).as(subject.id()).isEqualTo(PnVector.of(a.id, a.counterEntry(subject.id(), a.id))));
    }

    @Test
    void scanReadsOneBatchPerStepWithoutBlockingTaps() {
        for (int i = 0; i < 20; i++) {
            step(Steps.like("p", "u" + i));
        }
        int steps = 0;
        for (StepOutcome last = step(UP); last.unfinished(); steps++) {
            assertThat(last.sends()).as("nothing is sent before the scan ends").isEmpty();
            last = step(Steps.like("p", "v" + steps), new Input.Proceed());
        }

        assertThat(steps).isEqualTo(20);
        assertThat(sent).hasSize(2);
        assertThat(lanes(sent.subList(0, 1)).get(0).counterEntries())
                .containsEntry(post("p"), PnVector.of(a.id, new CounterEntry(40, 0)));
        assertThat(isDeltas(sent.get(1))).isTrue();
    }

    @Test
    void scanSkipsAnUnreadableDelta() {
        for (String post : List.of("p", "q", "r")) {
            step(Steps.like(post, "u"));
        }
        a.logDamage = delta ->
                delta.seq() == 2 ? new StoredDelta(a.id, 2, Arrays.copyOf(delta.bytes(), Long.BYTES + 1)) : delta;
        finish(step(UP));

        assertThat(lanes(sent).get(0).counterEntries()).containsOnlyKeys(post("p"), post("r"));
        assertThat(sent).anyMatch(CountLaneSenderTest::isDeltas);
    }

    @Test
    void aBacklogThatFitsOneMessageGoesWithoutTheLane() {
        a = replica(1 << 19, CountLaneSettings.STANDARD);
        step(likes(50));
        step(likes(60));
        finish(step(UP));

        assertThat(sent).hasSize(1).allMatch(CountLaneSenderTest::isDeltas);
    }

    /** The log is trimmed here, so a scan could not find these subjects. */
    @Test
    void changesWhileDisconnectedNeedNoScan() {
        step(UP);
        step(new Input.PeerDown(B));
        for (int i = 0; i < 20; i++) {
            step(Steps.like("p" + i % 2, "u" + i));
        }
        a.draft().trim(a.id, 20).commit();
        StepOutcome up = step(UP, new Input.Proceed());

        assertThat(lanes(up.sends())).hasSize(1);
        assertThat(lanes(up.sends()).get(0).counterEntries())
                .containsOnly(
                        Map.entry(post("p0"), PnVector.of(a.id, new CounterEntry(10, 0))),
                        Map.entry(post("p1"), PnVector.of(a.id, new CounterEntry(10, 0))));
    }

    /** All but the first delta changed while it was in flight, and the lane's messages may be lost with the link. */
    @Test
    void unacknowledgedEntriesAreResentWithoutAScan() {
        step(UP);
        step(Steps.like("first", "u"));
        step(Steps.like("said", "u"));
        step(Steps.like("acknowledged", "u"));
        stepAfter(200, new Input.PeerReport(B, PeerView.NOTHING));
        stepAfter(200, ack(1));
        assertThat(lanes(sent)).isNotEmpty();
        sent.clear();
        step(new Input.PeerDown(B));
        step(Steps.like("moved", "u"));
        a.draft().trim(a.id, 4).commit();
        finish(step(UP));

        assertThat(lanes(sent)).hasSize(1);
        assertThat(lanes(sent).get(0).counterEntries())
                .containsOnlyKeys(post("said"), post("acknowledged"), post("moved"));
    }

    /** The first delta was on its way when the link went down. */
    @Test
    void deltasThatWereInFlightAreScanned() {
        step(UP);
        step(Steps.like("lost", "u"));
        step(new Input.PeerDown(B));
        step(Steps.like("p", "u"));
        finish(step(UP));

        assertThat(lanes(sent)).hasSize(1);
        assertThat(lanes(sent).get(0).counterEntries()).containsOnlyKeys(post("lost"), post("p"));
    }

    @Test
    void scanStartsAtThePeersPosition() {
        step(Steps.like("old", "u"));
        for (int i = 0; i < 5; i++) {
            step(Steps.like("p", "u" + i));
        }
        VersionVector has = Steps.has(a.id, 1);
        finish(step(new Input.PeerUp(B, Steps.view(has))));

        assertThat(lanes(sent)).hasSize(1);
        assertThat(lanes(sent).get(0).counterEntries()).containsOnlyKeys(post("p"));
    }

    @Test
    void scanSkipsTheTrimmedPrefix() {
        for (int i = 0; i < 8; i++) {
            step(Steps.like("p" + i, "u"));
        }
        a.draft().trim(a.id, 5).commit();
        finish(step(UP));

        assertThat(lanes(sent)).hasSize(1);
        assertThat(lanes(sent).get(0).counterEntries()).containsOnlyKeys(post("p5"), post("p6"), post("p7"));
    }

    @Test
    void linkFailureEndsTheScan() {
        for (int i = 0; i < 20; i++) {
            step(Steps.like("p", "u" + i));
        }
        StepOutcome passing = step(UP);
        StepOutcome down = step(new Input.PeerDown(B));

        assertThat(passing.unfinished()).isTrue();
        assertThat(down.unfinished()).isFalse();
        assertThat(sent).isEmpty();
    }

    @Test
    void scanEndsWhenThePeerCatchesUpElsewhere() {
        for (int i = 0; i < 20; i++) {
            step(Steps.like("p", "u" + i));
        }
        step(UP);
        StepOutcome acked = step(ack(20));

        assertThat(acked.unfinished()).isFalse();
        assertThat(sent).isEmpty();
    }

    @Test
    void nothingIsSentToAJoiningPeer() {
        for (int i = 0; i < 5; i++) {
            step(Steps.like("p", "u" + i));
        }
        PeerView newcomer =
                new PeerView(VersionVector.EMPTY, VersionVector.EMPTY, HybridTimestamp.ZERO, true, Set.of(), true);
        finish(step(new Input.PeerUp(B, newcomer)));
        stepAfter(200, Steps.like("p", "v"));

        assertThat(sent).isEmpty();
    }
}
