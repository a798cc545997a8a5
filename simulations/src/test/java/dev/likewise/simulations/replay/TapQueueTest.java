package dev.likewise.simulations.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.simulations.replay.Player.TapQueue;
import org.junit.jupiter.api.Test;

class TapQueueTest {
    private final TapQueue queue =
            new TapQueue(OutcomeTest.trace("u1 p1 +", "u1 p2 +", "u2 p1 +", "u1 p1 -", "u3 p1 +", "u2 p1 -"));

    @Test
    void aUsersNextTapWaitsForTheOneBefore() {
        assertThat(queue.take()).isZero();
        assertThat(queue.take()).as("skips the second tap of u1").isEqualTo(2);
        assertThat(queue.takeAfter(0)).isEqualTo(1);
        assertThat(queue.takeAfter(1)).as("u1 is free again").isEqualTo(3);
        assertThat(queue.take()).isEqualTo(4);
    }

    @Test
    void allTapsAreHandedOutOnce() {
        assertThat(queue.take()).isZero();
        assertThat(queue.take()).isEqualTo(2);
        assertThat(queue.take()).isEqualTo(4);
        assertThat(queue.take()).isEqualTo(TapQueue.NONE);
        assertThat(queue.takeAfter(4)).isEqualTo(TapQueue.NONE);
        assertThat(queue.takeAfter(2)).isEqualTo(5);
        assertThat(queue.takeAfter(0)).isEqualTo(1);
        assertThat(queue.takeAfter(1)).isEqualTo(3);
        assertThat(queue.takeAfter(3)).isEqualTo(TapQueue.NONE);
        assertThat(queue.takeAfter(5)).isEqualTo(TapQueue.NONE);
    }
}
