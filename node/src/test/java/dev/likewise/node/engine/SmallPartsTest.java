package dev.likewise.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.engine.Engine.Refusals;
import dev.likewise.node.engine.Writer.TickSchedule;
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
    void theGravestReasonIsToldAndTapsAreTakenWhenAllAreGone() {
        Refusals refusals = new Refusals();
        assertThat(refusals.forTaps()).isEmpty();
        refusals.add(Refusals.Reason.JOINING, "joining");
        refusals.add(Refusals.Reason.STORE_FAILED, "no room");
        assertThat(refusals.forTaps()).contains("no room");
        refusals.remove(Refusals.Reason.STORE_FAILED);
        assertThat(refusals.forTaps()).contains("joining");
        refusals.remove(Refusals.Reason.JOINING);
        assertThat(refusals.forTaps()).isEmpty();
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
