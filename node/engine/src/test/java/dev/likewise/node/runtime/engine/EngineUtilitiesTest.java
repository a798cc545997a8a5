package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.runtime.engine.Writer.TickSchedule;
import org.junit.jupiter.api.Test;

class EngineUtilitiesTest {
    @Test
    void ticksAreAlignedAndMissedTicksAreSkipped() {
        TickSchedule one = new TickSchedule(1_000, 5_000);
        TickSchedule other = new TickSchedule(1_000, 5_900);
        assertThat(one.pollDue(5_999)).isFalse();
        assertThat(one.millisUntilDue(5_999)).isEqualTo(1);
        assertThat(one.pollDue(6_000)).isTrue();
        assertThat(other.pollDue(6_000)).isTrue();
        assertThat(one.pollDue(6_000)).isFalse();
        assertThat(one.pollDue(60_300)).isTrue();
        assertThat(one.pollDue(60_900)).isFalse();
        assertThat(one.millisUntilDue(60_900)).isEqualTo(100);
    }

    @Test
    void clockOffsetAffectsOnlyTheWallClock() {
        SystemClock clock = new SystemClock();
        long before = clock.wallMicros();
        long ticks = clock.ticks();
        clock.setOffsetMillis(-3_600_000);

        assertThat(clock.now().wallMicros()).isLessThan(before - 3_000_000_000L);
        assertThat(clock.now().ticks()).isBetween(ticks, ticks + 60_000);
    }
}
