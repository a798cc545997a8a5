package dev.likewise.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class LwwRegisterTest {
    private static final ReplicaId EU = ReplicaId.parse("eu/n1/a");
    private static final ReplicaId US = ReplicaId.parse("us/n1/a");
    private static final Stamp FIRST = new Stamp(HybridTimestamp.ofMicros(1), EU);
    private static final Stamp SECOND = new Stamp(HybridTimestamp.ofMicros(1), US);

    @Test
    void creditsThatDoNotAddUpAreRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new LwwRegister(FIRST, true, Credits.NONE))
                .withMessage("credits of a present register add up to 0");
        assertThatIllegalArgumentException().isThrownBy(() -> new LwwRegister(FIRST, false, Credits.of(EU, 1)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new LwwRegister(FIRST, true, Credits.of(EU, LwwRegister.WEIGHT_MAX + 1)));
    }

    @Test
    void creditsThatWouldAddUpIfTheyWrappedAreRejected() {
        // Four times the largest and 5 are 2^32 + 1.
        Credits credits = Credits.of(EU, 5);
        for (int i = 0; i < 4; i++) {
            credits = credits.plus(ReplicaId.of("r" + i, "n1", "a"), Credits.MAX_AMOUNT);
        }
        Credits wrapping = credits;

        assertThat((int) wrapping.sum()).isEqualTo(1);
        assertThatIllegalArgumentException().isThrownBy(() -> new LwwRegister(FIRST, true, wrapping));
    }

    @Test
    void anUnlikeOfAnothersLikeKeepsBothCredits() {
        LwwRegister like = CountingRule.tap(LwwRegister.NEVER, true, FIRST);
        LwwRegister unlike = CountingRule.tap(like, false, SECOND);

        assertThat(unlike.isTombstone()).isTrue();
        assertThat(unlike.credits()).hasToString("{eu/n1/a:+1, us/n1/a:-1}");
    }

    @Test
    void repeatedLikeKeepsItsOriginalSince() {
        Stamp later = new Stamp(FIRST.time().next(), FIRST.replica());
        LwwRegister like = CountingRule.tap(LwwRegister.NEVER, true, FIRST);
        LwwRegister again = CountingRule.tap(like, true, later);
        LwwRegister unlike =
                CountingRule.tap(again, false, new Stamp(later.time().next(), FIRST.replica()));

        assertThat(again.stamp()).isEqualTo(later);
        assertThat(again.since()).isEqualTo(FIRST.time());
        assertThat(unlike.since()).isEqualTo(unlike.stamp().time());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new LwwRegister(FIRST, true, like.credits(), later.time()));
    }

    @Test
    void unwrittenRegisterIsNotATombstone() {
        assertThat(LwwRegister.NEVER.isNever()).isTrue();
        assertThat(LwwRegister.NEVER.isTombstone()).isFalse();
        assertThat(LwwRegister.merge(LwwRegister.NEVER, LwwRegister.NEVER)).isEqualTo(LwwRegister.NEVER);
    }

    @Test
    void atTheSameTimeTheLargerReplicaWins() {
        LwwRegister eu = CountingRule.tap(LwwRegister.NEVER, true, FIRST);
        LwwRegister us = CountingRule.tap(LwwRegister.NEVER, false, SECOND);

        assertThat(LwwRegister.merge(eu, us)).isEqualTo(us);
        assertThat(LwwRegister.merge(us, eu)).isEqualTo(us);
    }

    /** Otherwise the result would depend on whether a replica has already purged the tombstone. */
    @Test
    void withTheSameStampAPurgeableTombstoneLoses() {
        LwwRegister purgeable = new LwwRegister(FIRST, false, Credits.NONE);
        LwwRegister unsettled = new LwwRegister(FIRST, false, Credits.of(EU, -1).plus(US, 1));
        LwwRegister like = CountingRule.tap(LwwRegister.NEVER, true, FIRST);

        for (LwwRegister winner : List.of(unsettled, like)) {
            assertThat(LwwRegister.merge(purgeable, winner)).isEqualTo(winner);
            assertThat(LwwRegister.merge(winner, purgeable)).isEqualTo(winner);
        }
    }

    @Test
    void aTapThatIsNotAfterTheRegisterIsRejected() {
        LwwRegister written = CountingRule.tap(LwwRegister.NEVER, true, FIRST);

        assertThatIllegalArgumentException().isThrownBy(() -> CountingRule.tap(written, false, FIRST));
    }

    @Test
    void creditsThatCountTwoKindsAreRejected() {
        Credits both = Credits.of(EU.forKind(1), 1).plus(EU.forKind(2), 1).plus(US, -1);
        Credits owed = Credits.of(EU.forKind(1), 1).plus(US, -1);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new LwwRegister(FIRST, true, both))
                .withMessageContaining("one kind");
        assertThatIllegalArgumentException().isThrownBy(() -> new LwwRegister(FIRST, false, owed));
    }

    @Test
    void aPlainLikeKeepsTheReactionAndAnUnlikeTakesItBack() {
        LwwRegister heart =
                CountingRule.put(3, Body.NONE).apply(LwwRegister.NEVER, FIRST).orElseThrow();

        assertThat(CountingRule.tap(heart, true, SECOND).kind()).isEqualTo(3);
        assertThat(CountingRule.tap(heart, false, SECOND).credits()).hasToString("{eu/n1/a#3:+1, us/n1/a#3:-1}");
    }

    @Test
    void aTombstoneHasNoBytesAndNoRankButTheFinalOne() {
        for (Body body : List.of(Body.of(0, new byte[1]), Body.of(1, new byte[0]), Body.of(Body.FINAL, new byte[1]))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> new LwwRegister(FIRST, false, Credits.NONE, FIRST.time(), body));
        }
    }

    @Test
    void aBodyIsBounded() {
        assertThat(Body.of(0, new byte[Body.BYTES_MAX]).size()).isEqualTo(Body.BYTES_MAX);
        assertThatIllegalArgumentException().isThrownBy(() -> Body.of(0, new byte[Body.BYTES_MAX + 1]));
        assertThatIllegalArgumentException().isThrownBy(() -> Body.of(-1, new byte[0]));
    }
}
