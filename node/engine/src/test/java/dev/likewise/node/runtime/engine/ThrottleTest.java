package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.runtime.engine.Writer.Throttle;
import org.junit.jupiter.api.Test;

class ThrottleTest {
    private static final long MILLI = 1_000_000;

    private Throttle pace = new Throttle(25, 1);

    /** Runs a step between two times and returns the pause that follows, all in milliseconds. */
    private long step(long from, long to, boolean tap, boolean moreDeltas) {
        pace.beginStep(from * MILLI);
        if (tap) {
            pace.recordWrites();
        }
        if (pace.mayWork()) {
            pace.recordWork(moreDeltas);
        }
        return pace.endStep(to * MILLI) / MILLI;
    }

    @Test
    void deltasAreLimitedToTheirShareWhileWritesArrive() {
        assertThat(step(1_000, 1_008, true, true)).isEqualTo(24);
        assertThat(pace.mayWork()).isFalse();
    }

    @Test
    void stepWithOnlyWritesDoesNotExtendThePause() {
        step(1_000, 1_008, true, true);
        assertThat(step(1_010, 1_012, true, true)).isEqualTo(20);
        assertThat(step(1_032, 1_040, true, true))
                .as("deltas resume after the pause")
                .isEqualTo(24);
    }

    @Test
    void workThatFitsInOneStepIsNotThrottled() {
        assertThat(step(1_000, 1_008, true, false)).isZero();
    }

    @Test
    void nothingIsThrottledWithoutWrites() {
        assertThat(step(1_000, 1_008, false, true)).isZero();
        step(1_010, 1_018, true, true);
        assertThat(step(2_050, 2_058, false, true)).isZero();
    }

    @Test
    void pauseElapsesFasterWhileTheWriterIsIdle() {
        pace = new Throttle(25, 3);
        assertThat(step(1_000, 1_008, true, true)).isEqualTo(8);
        pace.recordIdle(5 * MILLI);
        assertThat(step(1_013, 1_016, true, true)).isEqualTo(2);
        pace.recordIdle(2 * MILLI);

        pace.beginStep(1_018 * MILLI);
        assertThat(pace.mayWork()).isTrue();
    }

    @Test
    void writerWithoutIdleTimeLimitsTheWorkToItsShare() {
        pace = new Throttle(25, 3);
        step(1_000, 1_008, true, true);
        step(1_008, 1_031, true, true);

        pace.beginStep(1_031 * MILLI);
        assertThat(pace.mayWork()).isFalse();
        pace.beginStep(1_032 * MILLI);
        assertThat(pace.mayWork()).isTrue();
    }

    @Test
    void fullShareNeverPauses() {
        Throttle whole = new Throttle(100, 1);
        whole.beginStep(MILLI);
        whole.recordWrites();
        whole.recordWork(true);

        assertThat(whole.endStep(9 * MILLI)).isZero();
    }
}
