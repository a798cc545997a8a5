package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.ForkTips;
import dev.likewise.replication.store.ShardState;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WatermarksTest {
    private static final ReplicaId SELF = ReplicaId.parse("us/a/1");
    private static final ReplicaId ORIGIN = ReplicaId.parse("eu/b/1");
    private static final ReplicaId RELAY = ReplicaId.parse("ap/c/1");

    private final Watermarks watermarks = new Watermarks(SELF, new Rules(), Map.of());

    private static HybridTimestamp time(long micros) {
        return HybridTimestamp.ofMicros(micros);
    }

    private static StepState having(long appliedSeq) {
        ShardState state = ShardState.EMPTY.with(Steps.has(ORIGIN, appliedSeq), HybridTimestamp.ZERO);
        return new StepState(new Now(1_000, 0), state, MemberTable.EMPTY, null);
    }

    /** The origin reports that all its taps up to a time are in its log up to a delta. */
    private void report(long seq, long untilMicros, long appliedSeq) {
        watermarks.report(
                having(appliedSeq),
                ORIGIN,
                new PeerView(Steps.has(ORIGIN, seq), VersionVector.EMPTY, time(untilMicros)));
    }

    private HybridTimestamp after(long appliedSeq) {
        watermarks.applied(having(appliedSeq), ORIGIN);
        return watermarks.reached().get(ORIGIN);
    }

    @Test
    void watermarkOfAppliedDeltasTakesEffectImmediately() {
        report(3, 50, 3);
        assertThat(watermarks.reached()).containsEntry(ORIGIN, time(50));
    }

    @Test
    void watermarkWaitsUntilItsDeltasAreApplied() {
        report(3, 50, 2);
        assertThat(watermarks.reached()).isEmpty();
        assertThat(after(2)).isNull();
        assertThat(after(3)).isEqualTo(time(50));
    }

    @Test
    void oldestPendingWatermarkIsKept() {
        report(3, 50, 2);
        report(4, 60, 2);
        assertThat(after(3)).isEqualTo(time(50));
        report(5, 70, 3);
        assertThat(after(5)).isEqualTo(time(70));
    }

    @Test
    void watermarkIsMonotonic() {
        report(3, 50, 3);
        report(3, 40, 3);
        assertThat(watermarks.reached()).containsEntry(ORIGIN, time(50));
    }

    @Test
    void deltasAloneDoNotAdvanceTheWatermark() {
        assertThat(after(9)).isNull();
    }

    /** A relay that has three deltas of the origin passes on its watermarks. */
    private void relay(long untilMicros, long appliedSeq) {
        PeerView relayed = new PeerView(
                Steps.has(ORIGIN, 3),
                VersionVector.EMPTY,
                time(90),
                false,
                VersionVector.EMPTY,
                ForkTips.NONE,
                Set.of(),
                true,
                Set.of(),
                Map.of(ORIGIN, time(untilMicros), SELF, time(80)));
        watermarks.report(having(appliedSeq), RELAY, relayed);
    }

    @Test
    void relayedWatermarkWaitsForTheDeltasThatTheRelayHas() {
        relay(50, 2);

        assertThat(watermarks.reached()).containsOnlyKeys(RELAY);
        assertThat(after(3)).isEqualTo(time(50));
    }

    @Test
    void watermarkFromAFastClockEndsWithItsCorrectionOrItsLink() {
        report(1, 9_000, 1);
        report(1, 900, 1);
        assertThat(watermarks.reached()).containsEntry(ORIGIN, time(900));

        report(1, 9_000, 1);
        report(2, 9_001, 1);
        watermarks.limit(ORIGIN, time(1_000));
        assertThat(after(2)).isEqualTo(time(1_000));
    }

    @Test
    void relayDoesNotRestoreAWatermarkFromAFastClock() {
        report(3, 9_000, 3);
        report(3, 900, 3);
        relay(9_000, 3);
        assertThat(watermarks.reached()).containsEntry(ORIGIN, time(900));
    }

    @Test
    void clockResetDiscardsOnlyFutureWatermarksOfUnreachableOrigins() {
        relay(50, 3);
        report(3, 9_000, 3);
        report(4, 9_001, 3);

        watermarks.discardAfter(time(1_000), ORIGIN::equals);
        assertThat(watermarks.reached()).containsEntry(ORIGIN, time(9_000));

        watermarks.discardAfter(time(1_000), origin -> false);
        assertThat(after(4)).isEqualTo(HybridTimestamp.ZERO);
        assertThat(watermarks.reached()).containsEntry(RELAY, time(90));
    }

    @Test
    void storesNoTimeInTheFuture() {
        report(3, 50, 3);

        assertThat(watermarks.toStore(time(60))).containsEntry(ORIGIN, time(50));
        assertThat(watermarks.toStore(time(40))).containsEntry(ORIGIN, time(40));
    }
}
