package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.CommitBuilder;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.wire.DeltaBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalTapsTest {
    private static final ReplicaId B = TestReplica.id("b");
    private static final RegisterKey KEY = RegisterKey.like("p", "u");
    private static final long DAY_MICROS = 86_400_000_000L;

    private final TestReplica a = TestReplica.of("a");

    private WriteResult takeWaited(long millis, Input.LocalWrite tap, long waitedMicros) {
        tap.setWaited(waitedMicros);
        return take(millis, tap);
    }

    private WriteResult take(long millis, Input.LocalWrite tap) {
        return a.step(Steps.at(millis), tap).replies().get(0).result();
    }

    /** A register that arrives in the first delta of another replica. */
    private void receive(LwwRegister register) {
        a.step(Steps.at(0), Steps.deltas(B, List.of(Steps.first(B, KEY, register, CounterEntry.ZERO))));
    }

    private static LwwRegister register(HybridTimestamp time, boolean present, Credits credits) {
        return new LwwRegister(new Stamp(time, B), present, credits);
    }

    @Test
    void likeChangesOnceAndRefreshesAfterThat() {
        assertThat(take(1, Steps.like("p", "u")).kind()).isEqualTo(WriteResult.Kind.CHANGED);
        LwwRegister first = a.register(KEY);
        assertThat(take(1, Steps.like("p", "u")).kind()).isEqualTo(WriteResult.Kind.UNCHANGED);
        assertThat(a.register(KEY).stamp().isAfter(first.stamp())).isTrue();
        assertThat(a.counterEntry("p", a.id)).isEqualTo(new CounterEntry(1, 0));
    }

    @Test
    void unlikeOfAnUnknownKeyLeavesATombstone() {
        WriteResult result = take(1, Steps.unlike("p", "u"));
        assertThat(result.kind()).isEqualTo(WriteResult.Kind.UNCHANGED);
        assertThat(result.register().isTombstone()).isTrue();
        assertThat(result.counterEntries().isEmpty()).isTrue();
    }

    @Test
    void tapsOfOneStepSeeEachOther() {
        StepOutcome outcome = a.step(Steps.at(1), Steps.like("p", "u"), Steps.unlike("p", "u"), Steps.like("p", "u"));
        assertThat(outcome.replies()).extracting(reply -> reply.result().kind()).containsOnly(WriteResult.Kind.CHANGED);
        assertThat(a.counterEntry("p", a.id)).isEqualTo(new CounterEntry(2, 1));
    }

    @Test
    void stampsRiseThoughTheWallClockGoesBack() {
        take(1_000, Steps.like("p", "u"));
        LwwRegister before = a.register(KEY);
        assertThat(take(0, Steps.unlike("p", "u")).register().stamp().isAfter(before.stamp()))
                .isTrue();
        a.restart();
        LwwRegister last = a.register(KEY);
        assertThat(take(0, Steps.like("q", "u")).register().stamp().time())
                .isGreaterThan(last.stamp().time());
    }

    @Test
    void sessionTimeIsClampedToTheDriftLimit() {
        HybridTimestamp near = HybridTimestamp.ofMicros(TestCluster.START_MICROS + 400_000);
        HybridTimestamp far = HybridTimestamp.ofMicros(TestCluster.START_MICROS + DAY_MICROS);
        Input.LocalWrite tap = new Input.LocalWrite(KEY, true, near, 0);
        assertThat(take(0, tap).register().stamp().time()).isEqualTo(near.next());
        Input.LocalWrite forged = new Input.LocalWrite(KEY, false, far, 0);
        assertThat(take(0, forged).register().stamp().time())
                .isEqualTo(HybridTimestamp.ofMicros(TestCluster.START_MICROS + 500_000)
                        .next());
        assertThat(take(1, Steps.like("q", "u")).register().stamp().time())
                .as("neither moves the clock")
                .isEqualTo(HybridTimestamp.ofMicros(TestCluster.START_MICROS + 1_000));
    }

    @Test
    void lateTapLosesToANewerTapInItsSession() {
        HybridTimestamp unliked = HybridTimestamp.ofMicros(TestCluster.START_MICROS + 5_000);
        WriteResult retried = take(10, new Input.LocalWrite(KEY, true, unliked, 6_000));
        assertThat(retried.kind()).isEqualTo(WriteResult.Kind.SUPERSEDED);
        assertThat(a.register(KEY).isNever()).isTrue();
        WriteResult newer = take(10, new Input.LocalWrite(KEY, true, unliked, 4_000));
        assertThat(newer.kind()).isEqualTo(WriteResult.Kind.CHANGED);
        assertThat(newer.register().stamp().time().micros()).isEqualTo(TestCluster.START_MICROS + 6_000);
    }

    /** Its stamps are half a day in the future, so they do not show which tap was the last. */
    @Test
    void lastLateTapWinsOverAFutureStamp() {
        Now ahead = new Now(TestCluster.START_MICROS + DAY_MICROS / 2, 0);
        a.step(ahead, Steps.like("p", "u"));
        take(1_000, Steps.like("p", "u"));
        HybridTimestamp known =
                take(2_000, Steps.unlike("p", "u")).register().stamp().time();

        WriteResult older = take(3_000, Steps.tap(KEY, true, 1_500_000));
        assertThat(older.kind()).as("made before the unlike").isEqualTo(WriteResult.Kind.SUPERSEDED);
        WriteResult last = take(3_000, new Input.LocalWrite(KEY, true, known, 400_000));
        assertThat(last.kind()).isEqualTo(WriteResult.Kind.CHANGED);
        WriteResult between = take(4_000, Steps.tap(KEY, false, 1_500_000));
        assertThat(between.kind()).as("made before the late like").isEqualTo(WriteResult.Kind.SUPERSEDED);

        a.restart();
        assertThat(take(5_000, Steps.tap(KEY, false, 400_000)).kind()).isEqualTo(WriteResult.Kind.CHANGED);
    }

    @Test
    void fastClockDoesNotMakeALateTapNewer() {
        a.step(new Now(TestCluster.START_MICROS + DAY_MICROS / 2, 0), Steps.like("q", "u"));
        receive(register(HybridTimestamp.ofMicros(TestCluster.START_MICROS + 5_000_000), false, Credits.NONE));
        assertThat(take(10_000, Steps.tap(KEY, true, 8_000_000)).kind()).isEqualTo(WriteResult.Kind.SUPERSEDED);
        assertThat(take(10_000, Steps.tap(KEY, true, 1_000_000)).kind()).isEqualTo(WriteResult.Kind.CHANGED);
    }

    @Test
    void anyTapAgeIsAccepted() {
        for (long age : new long[] {1, DAY_MICROS, Long.MAX_VALUE}) {
            WriteResult result = take(5, Steps.tap(RegisterKey.like("p", "u" + age), true, age));
            assertThat(result.kind()).isEqualTo(WriteResult.Kind.CHANGED);
        }
        assertThat(take(5, Steps.tap(KEY, true, Long.MIN_VALUE)).kind()).isEqualTo(WriteResult.Kind.CHANGED);
    }

    @Test
    void noTapIsStampedAtOrBelowTheHorizon() {
        HybridTimestamp horizon = HybridTimestamp.ofMicros(TestCluster.START_MICROS);
        MemoryNodeStore store = a.copy();
        CommitBuilder.of(store, 0)
                .state(state ->
                        new ShardState(state.applied(), state.purged(), horizon, state.clock(), state.derived()))
                .commit();
        store.sync();
        a.restore(store);
        assertThat(take(10, stated(true, -1)).kind()).isEqualTo(WriteResult.Kind.EXPIRED);
        WriteResult late = take(10, Steps.tap(KEY, true, DAY_MICROS));
        assertThat(late.register().stamp().time()).isEqualTo(horizon.next());
    }

    @Test
    void tapAfterTheMaximumTimestampIsRejected() {
        receive(register(new HybridTimestamp(Long.MAX_VALUE), true, Credits.of(B, 1)));
        WriteResult result = take(1, Steps.unlike("p", "u"));
        assertThat(result.kind()).isEqualTo(WriteResult.Kind.REGISTER_FULL);
        assertThat(result.register().present()).isTrue();
        assertThat(take(1, Steps.like("q", "u")).kind()).isEqualTo(WriteResult.Kind.CHANGED);
    }

    @Test
    void implausibleWallClockRejectsTaps() {
        for (long micros :
                new long[] {Long.MIN_VALUE, -1, 0, 1_577_836_799_999_999L, 4_102_444_800_000_000L, Long.MAX_VALUE}) {
            StepOutcome outcome = a.step(new Now(micros, 0), Steps.like("p", "u"));
            assertThat(outcome.replies().get(0).result().kind()).isEqualTo(WriteResult.Kind.CLOCK_REJECTED);
            assertThat(outcome.commit()).isEmpty();
        }
        assertThat(take(1, Steps.like("p", "u")).kind()).isEqualTo(WriteResult.Kind.CHANGED);
    }

    @Test
    void registerWithTheLargestCreditsRejectsTheTapInsteadOfFailing() {
        Credits largest = Credits.of(a.id, Credits.MAX_AMOUNT).plus(B, -Credits.MAX_AMOUNT);
        receive(register(HybridTimestamp.ofMicros(1), false, largest));
        assertThat(take(1, Steps.like("p", "u")).kind()).isEqualTo(WriteResult.Kind.REGISTER_FULL);
        assertThat(a.register(KEY).present()).isFalse();
        a.audit();
    }

    @Test
    void registerWithTheMostCreditsRejectsAnother() {
        Credits many = Credits.NONE;
        for (int i = 0; i < DeltaBuilder.CREDITS_MAX; i++) {
            many = many.plus(ReplicaId.of("r", "n", Integer.toString(i)), i % 2 == 0 ? 1 : -1);
        }
        receive(register(HybridTimestamp.ofMicros(1), false, many));
        assertThat(take(1, Steps.unlike("p", "u")).kind()).isEqualTo(WriteResult.Kind.UNCHANGED);
        assertThat(take(1, Steps.like("p", "u")).kind()).isEqualTo(WriteResult.Kind.REGISTER_FULL);
    }

    @Test
    void queuedTapLosesToANewerRemoteTap() {
        HybridTimestamp elsewhere = HybridTimestamp.ofMicros(Steps.at(5_000).wallMicros());
        receive(register(elsewhere, false, Credits.NONE));

        assertThat(takeWaited(9_000, Steps.like("p", "u"), 6_000_000).kind()).isEqualTo(WriteResult.Kind.SUPERSEDED);
        assertThat(takeWaited(9_000, Steps.like("p", "u"), 2_000_000).kind()).isEqualTo(WriteResult.Kind.CHANGED);
    }

    /** The first tap has a late stamp, because it waited in transit or behind others at a gateway. */
    @Test
    void lastQueuedTapWins() {
        take(5_000, Steps.like("p", "u"));

        assertThat(takeWaited(9_000, Steps.unlike("p", "u"), 6_000_000).kind()).isEqualTo(WriteResult.Kind.CHANGED);
        assertThat(takeWaited(9_000, Steps.like("p", "u"), 5_000_000).kind()).isEqualTo(WriteResult.Kind.CHANGED);
        assertThat(a.register(KEY).present()).isTrue();
    }

    @Test
    void queuedTapWinsOverAnEarlierOneThatItsSessionHasRaised() {
        HybridTimestamp ahead = HybridTimestamp.ofMicros(Steps.at(3_450).wallMicros());
        take(3_000, new Input.LocalWrite(KEY, true, ahead, 0));

        assertThat(takeWaited(9_000, Steps.unlike("p", "u"), 6_000_000).kind()).isEqualTo(WriteResult.Kind.CHANGED);
    }

    @Test
    void heldTapLosesToALocalTapThatArrivedLater() {
        Input.LocalWrite held = new Input.LocalWrite(KEY, true, HybridTimestamp.ZERO, 0) {
            @Override
            public boolean wasHeld() {
                return true;
            }
        };
        take(3_101, Steps.unlike("p", "u"));

        assertThat(takeWaited(9_000, held, 6_000_000).kind()).isEqualTo(WriteResult.Kind.SUPERSEDED);
        assertThat(takeWaited(9_000, held, 5_999_000).kind()).isEqualTo(WriteResult.Kind.CHANGED);
    }

    private static Input.LocalWrite stated(boolean present, long millis) {
        return new Input.LocalWrite(KEY, present, HybridTimestamp.ZERO, 0) {
            @Override
            public long statedMicros() {
                return Steps.at(millis).wallMicros();
            }
        };
    }

    @Test
    void unlikeWinsAmongEqualStatedTimes() {
        take(10, stated(true, 5));
        assertThat(take(11, stated(false, 5)).kind()).isEqualTo(WriteResult.Kind.CHANGED);
        assertThat(take(12, stated(true, 5)).kind()).isEqualTo(WriteResult.Kind.SUPERSEDED);
    }

    @Test
    void statedTimesKeepTheirOrderAheadOfTheClock() {
        take(0, stated(false, 4_000));
        assertThat(take(1, stated(true, 3_999)).kind()).isEqualTo(WriteResult.Kind.SUPERSEDED);
        assertThat(take(2, stated(true, 4_001)).kind()).isEqualTo(WriteResult.Kind.CHANGED);
    }

    @ParameterizedTest
    @ValueSource(longs = {300, 4_500})
    void tapWithAnAgeIsComparedWithTheArrivalOfATimeThatIsAhead(long ahead) {
        take(1_000, stated(true, 1_000 + ahead));

        assertThat(take(1_100, Steps.tap(KEY, false, 200_000)).kind()).isEqualTo(WriteResult.Kind.SUPERSEDED);
        assertThat(take(1_100, Steps.tap(KEY, false, 30_000)).kind()).isEqualTo(WriteResult.Kind.CHANGED);
    }

    @Test
    void statedTimeFromAPeerWinsAtANodeWhoseClockIsSlow() {
        receive(register(HybridTimestamp.ofMicros(Steps.at(9_900).wallMicros()), false, Credits.NONE));

        assertThat(take(10, stated(true, -60_000)).kind()).isEqualTo(WriteResult.Kind.SUPERSEDED);
    }

    @Test
    void statedTimeWinsOverAStampFromAWrongClock() {
        a.step(new Now(TestCluster.START_MICROS + DAY_MICROS, 0), Steps.like("p", "u"));

        assertThat(take(3_000, stated(false, 2_000)).kind()).isEqualTo(WriteResult.Kind.CHANGED);
        assertThat(take(4_000, stated(true, 1_000)).kind()).isEqualTo(WriteResult.Kind.SUPERSEDED);
    }
}
