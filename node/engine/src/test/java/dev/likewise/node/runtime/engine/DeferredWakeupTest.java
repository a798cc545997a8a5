package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.testkit.Waits;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeferredWakeupTest {
    private final EventExecutor loop = new DefaultEventExecutor();
    private final Wakeup wakeup = new Wakeup();
    private final AtomicBoolean hasWork = new AtomicBoolean();
    private final Thread consumer = new Thread(() -> {
        while (!hasWork.get()) {
            wakeup.await(TimeUnit.HOURS.toNanos(1), () -> !hasWork.get());
        }
    });

    @BeforeEach
    void startSleepingConsumer() {
        consumer.start();
        while (consumer.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        hasWork.set(true);
    }

    @AfterEach
    void stop() {
        wakeup.signal();
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void signalOnTheLoopWaitsForTheEndOfItsTurn() throws Exception {
        boolean sleptDuringTurn = loop.submit(() -> {
                    wakeup.signalAfterTurnOf(loop);
                    consumer.join(100);
                    return consumer.isAlive();
                })
                .get();
        consumer.join(Waits.TIMEOUT.toMillis());

        assertThat(sleptDuringTurn).isTrue();
        assertThat(consumer.isAlive()).isFalse();
    }

    @Test
    void signalOnAnotherThreadDoesNotDependOnTheLoop() throws Exception {
        var wokeWhileLoopWasBusy = loop.submit(() -> {
            consumer.join(Waits.TIMEOUT.toMillis());
            return !consumer.isAlive();
        });
        wakeup.signalAfterTurnOf(loop);

        assertThat(wokeWhileLoopWasBusy.get()).isTrue();
    }
}
