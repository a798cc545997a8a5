package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WakeupTest {
    private static final int ROUNDS = 100_000;
    private static final long FOREVER_NANOS = TimeUnit.DAYS.toNanos(1);

    /** Two threads wake each other in turn. A lost signal would leave both asleep. */
    @Test
    void noSignalIsLost() throws Exception {
        Wakeup ping = new Wakeup();
        Wakeup pong = new Wakeup();
        AtomicInteger balls = new AtomicInteger();
        Thread one = new Thread(() -> play(balls, 0, ping, pong));
        Thread other = new Thread(() -> play(balls, 1, pong, ping));
        one.start();
        other.start();
        one.join();
        other.join();

        assertThat(balls).hasValue(ROUNDS);
    }

    private static void play(AtomicInteger balls, int parity, Wakeup own, Wakeup others) {
        while (balls.get() < ROUNDS) {
            if (balls.get() % 2 == parity) {
                balls.incrementAndGet();
                others.signal();
            } else {
                own.await(FOREVER_NANOS, () -> balls.get() % 2 != parity && balls.get() < ROUNDS);
            }
        }
        others.signal();
    }

    @Test
    void consumerWithWorkDoesNotSleep() {
        new Wakeup().await(FOREVER_NANOS, () -> false);
    }
}
