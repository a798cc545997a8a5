package dev.likewise.node.budget;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DelayLimitTest {
    private static final int MIN_LIMIT = 100;

    private final DelayLimit delay = new DelayLimit(MIN_LIMIT);
    private long nanos;

    /** Serves a queue in one round that takes this long, and returns the limit. */
    private int round(int length, long millis) {
        nanos += TimeUnit.MILLISECONDS.toNanos(millis);
        delay.observe(nanos, length, TimeUnit.MILLISECONDS.toNanos(millis));
        return delay.limit();
    }

    private void overload() {
        round(2_000, 50);
        round(2_000, 50);
        assertThat(round(2_000, 50)).isEqualTo(400);
    }

    @Test
    void standingQueueIsLimitedAfterOneIntervalToWhatFitsIntoTheTarget() {
        for (int i = 0; i < 5; i++) {
            assertThat(round(2_000, 20)).isEqualTo(DelayLimit.NONE);
        }
        assertThat(round(2_000, 20)).isEqualTo(1_000);
    }

    @Test
    void shortQueueIsNotLimitedOnASlowMachine() {
        for (int i = 0; i < 100; i++) {
            assertThat(round(DelayLimit.SHORT_QUEUE, 5_000)).isEqualTo(DelayLimit.NONE);
        }
    }

    @Test
    void longQueueIsNotLimitedWhileItIsFast() {
        for (int i = 0; i < 100; i++) {
            assertThat(round(10_000, 10)).isEqualTo(DelayLimit.NONE);
        }
    }

    @Test
    void backlogsAfterSeparateStallsAreNotLimited() {
        for (int stall = 0; stall < 5; stall++) {
            round(2_000, 900);
            for (int length = 15_000; length > 0; length -= 500) {
                assertThat(round(length, 30)).isEqualTo(DelayLimit.NONE);
            }
            round(0, 1_000);
        }
    }

    @Test
    void lullsBetweenWavesDoNotHideAStandingQueue() {
        for (int i = 0; i < 3; i++) {
            round(3_000, 30);
            round(10, 120);
        }
        assertThat(delay.limit()).isEqualTo(1_000);
    }

    @Test
    void limitFollowsTheSpeedOfTheConsumer() {
        overload();

        assertThat(round(400, 1)).as("at most doubles").isEqualTo(800);
        assertThat(round(300, 1)).as("grows only when it is reached").isEqualTo(800);
        assertThat(round(600, 20)).isEqualTo(300);
        assertThat(round(300, 500)).isEqualTo(MIN_LIMIT);
    }

    @Test
    void limitIsLiftedOneSecondAfterItWasLastNeeded() {
        overload();
        for (int i = 0; i < 200; i++) {
            assertThat(round(400, 10)).isEqualTo(400);
        }

        assertThat(round(50, 1_000)).isEqualTo(400);
        assertThat(round(50, 1)).isEqualTo(DelayLimit.NONE);
        assertThat(round(2_000, 50)).as("one late round").isEqualTo(DelayLimit.NONE);
    }
}
