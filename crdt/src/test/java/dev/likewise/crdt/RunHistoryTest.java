package dev.likewise.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RunHistoryTest {
    private static final RunHistory FIRST = RunHistory.NONE.then(1, at(10));

    private static HybridTimestamp at(long time) {
        return new HybridTimestamp(time);
    }

    @Test
    void restartContinuesARunOnlyIfItsStoreHasEverythingThatWasHeard() {
        assertThat(FIRST.then(2, at(50)).continues(FIRST, at(50))).isTrue();
        assertThat(FIRST.then(2, at(49)).continues(FIRST, at(50))).isFalse();
    }

    @Test
    void laterRestartsDoNotMakeACopyCurrent() {
        assertThat(FIRST.then(2, at(20)).then(3, at(900)).continues(FIRST, at(50)))
                .isFalse();
    }

    @Test
    void branchFromTheOlderStoreIsTheCopy() {
        RunHistory copy = FIRST.then(2, at(20)).then(4, at(900));
        RunHistory member = FIRST.then(3, at(60));

        assertThat(copy.continues(member, at(70))).isFalse();
        assertThat(copy.branchesOff(member)).isTrue();
        assertThat(member.branchesOff(copy)).isFalse();
    }

    @Test
    void neitherBranchIsOlderIfBothBeganOnOneStateOrHaveNoCommonRun() {
        RunHistory member = FIRST.then(3, at(60));
        for (RunHistory other : List.of(FIRST.then(2, at(60)), FIRST.supersededBy(2, at(900)))) {
            assertThat(member.branchesOff(other)).isFalse();
            assertThat(other.branchesOff(member)).isFalse();
        }
    }

    @Test
    void historyContinuesARunThatItNoLongerRetains() {
        RunHistory history = FIRST;
        for (int run = 2; run < 2 * RunHistory.RUNS_MAX; run++) {
            history = history.then(run, at(100L * run));
        }

        assertThat(history.runs()).hasSize(RunHistory.RUNS_MAX);
        assertThat(history.continues(FIRST, at(50))).isTrue();
    }

    @Test
    void claimContinuesEveryBranchThatHasEnded() {
        RunHistory claimed = FIRST.supersededBy(2, at(100));

        assertThat(claimed.continues(FIRST, at(100))).isTrue();
        assertThat(claimed.continues(FIRST.then(3, at(60)), at(70))).isTrue();
        assertThat(claimed.continues(FIRST.then(3, at(60)), at(101))).isFalse();
    }

    @Test
    void detachedHistoryContinuesNothingEvenAfterARestart() {
        RunHistory restarted = FIRST.then(2, at(50)).detached().then(3, at(900));

        assertThat(restarted.isDetached()).isTrue();
        assertThat(restarted.continues(FIRST, at(10))).isFalse();
        assertThat(FIRST.continues(FIRST.then(2, at(50)).detached(), HybridTimestamp.ZERO))
                .isFalse();
        assertThat(RunHistory.NONE.then(1, HybridTimestamp.ZERO).isDetached()).isFalse();
    }
}
