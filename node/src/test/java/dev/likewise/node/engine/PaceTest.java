package dev.likewise.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.engine.Writer.Pace;
import org.junit.jupiter.api.Test;

class PaceTest {
    private static final long MILLI = 1_000_000;

    private final Pace pace = new Pace(25);

    /** A step from one moment to another, in milliseconds; how many it rests then. */
    private long step(long from, long to, boolean tap, boolean moreRecords) {
        pace.stepBegins(from * MILLI);
        if (tap) {
            pace.tookTaps();
        }
        if (pace.mayWork()) {
            pace.worked(moreRecords);
        }
        return pace.stepEnds(to * MILLI) / MILLI;
    }

    @Test
    void recordsGetTheirShareWhileTapsCome() {
        assertThat(step(1_000, 1_008, true, true)).isEqualTo(24);
        assertThat(pace.mayWork()).isFalse();
    }

    @Test
    void aTurnWithTapsOnlyDoesNotProlongTheRest() {
        step(1_000, 1_008, true, true);
        assertThat(step(1_010, 1_012, true, true)).isEqualTo(20);
        assertThat(step(1_032, 1_040, true, true))
                .as("rested, took records again")
                .isEqualTo(24);
    }

    @Test
    void whatFitsInATurnIsNotPaced() {
        assertThat(step(1_000, 1_008, true, false)).isZero();
    }

    @Test
    void withoutTapsNothingIsPaced() {
        assertThat(step(1_000, 1_008, false, true)).isZero();
        step(1_010, 1_018, true, true);
        assertThat(step(2_050, 2_058, false, true)).isZero();
    }

    @Test
    void allOfTheTimeIsNoRest() {
        Pace whole = new Pace(100);
        whole.stepBegins(MILLI);
        whole.tookTaps();
        whole.worked(true);

        assertThat(whole.stepEnds(9 * MILLI)).isZero();
    }
}
