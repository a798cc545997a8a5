package dev.likewise.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SmallPartsTest {
    @Test
    void ticksComeAtTheSameMomentsForAllAndAreNotMadeUpFor() {
        TickSchedule one = new TickSchedule(1_000, 5_000);
        TickSchedule other = new TickSchedule(1_000, 5_900);
        assertThat(one.takeDue(5_999)).isFalse();
        assertThat(one.millisUntilDue(5_999)).isEqualTo(1);
        assertThat(one.takeDue(6_000)).isTrue();
        assertThat(other.takeDue(6_000)).isTrue();
        assertThat(one.takeDue(6_000)).isFalse();
        assertThat(one.takeDue(60_300)).isTrue();
        assertThat(one.takeDue(60_900)).isFalse();
        assertThat(one.millisUntilDue(60_900)).isEqualTo(100);
    }

    @Test
    void theGateTellsTheGravestReasonAndOpensWhenAllAreGone() {
        TapGate gate = new TapGate();
        assertThat(gate.refusal()).isEmpty();
        gate.close(TapGate.Reason.JOINING, "joining");
        gate.close(TapGate.Reason.STORE_FAILED, "no room");
        assertThat(gate.refusal()).contains("no room");
        gate.open(TapGate.Reason.STORE_FAILED);
        assertThat(gate.refusal()).contains("joining");
        gate.open(TapGate.Reason.JOINING);
        assertThat(gate.refusal()).isEmpty();
    }

    @Test
    void theWallClockCanBeShiftedAndTicksCannot() {
        SystemClock clock = new SystemClock();
        long before = clock.wallMicros();
        long ticks = clock.ticks();
        clock.setOffsetMillis(-3_600_000);

        assertThat(clock.now().wallMicros()).isLessThan(before - 3_000_000_000L);
        assertThat(clock.now().ticks()).isBetween(ticks, ticks + 60_000);
    }
}
