package dev.likewise.node.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.security.CapturedLog;
import dev.likewise.node.work.Supervisor.WorkerState;
import dev.likewise.node.work.Supervisor.WorkerStatus;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoRegistration;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class WorkerTest {
    private final AtomicLong nanos = new AtomicLong();

    /** Its event loop runs on virtual time. */
    private final EmbeddedChannel time = new EmbeddedChannel();

    private final List<Long> runs = new ArrayList<>();
    private Supervisor supervisor = new Supervisor(nanos::get, (threads, factory) -> time.eventLoop());

    WorkerTest() {
        time.freezeTime();
    }

    private void advanceMillis(long millis) {
        time.runPendingTasks();
        for (long passed = 0; passed < millis; passed += 50) {
            nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(50));
            time.advanceTimeBy(50, TimeUnit.MILLISECONDS);
            time.runPendingTasks();
        }
    }

    private Runnable failingTimes(int failures) {
        return () -> {
            runs.add(TimeUnit.NANOSECONDS.toMillis(nanos.get()));
            if (runs.size() <= failures) {
                throw new StackOverflowError("deep");
            }
        };
    }

    private WorkerStatus status() {
        assertThat(supervisor.statuses()).hasSize(1);
        return supervisor.statuses().get(0);
    }

    @Test
    void periodicJobRestartsWithBackoffAndIsReportedUntilItStaysHealthy() {
        supervisor.worker("job").repeat(Duration.ofMillis(50), failingTimes(3)::run);

        advanceMillis(850);
        assertThat(runs).containsExactly(50L, 150L, 350L, 750L, 800L, 850L);
        assertThat(status()).isEqualTo(new WorkerStatus("job", WorkerState.FAILING, 3, "StackOverflowError: deep"));

        nanos.addAndGet(Supervisor.FAILING_PERIOD.toNanos());
        assertThat(status().state()).isEqualTo(WorkerState.HEALTHY);
    }

    @Test
    void retriedJobBacksOffAtMostTenSecondsAndEndsWithItsFirstSuccess() {
        supervisor.worker("job").retry(failingTimes(9)::run);

        advanceMillis(60_000);
        assertThat(runs).hasSize(10).endsWith(12_700L, 22_700L, 32_700L);
    }

    /** Returns the trigger of a poll that records its runs. */
    private Runnable onDemand(Worker.Poll poll) {
        return supervisor.worker("job").repeatOnDemand(Duration.ofMillis(50), () -> {
            runs.add(TimeUnit.NANOSECONDS.toMillis(nanos.get()));
            return poll.run();
        });
    }

    @Test
    void pollRunsOnlyFromATriggerUntilItIsDone() {
        Runnable trigger = onDemand(() -> runs.size() < 2);
        advanceMillis(1_000);
        trigger.run();
        trigger.run();
        advanceMillis(1_000);
        assertThat(runs).containsExactly(1_050L, 1_100L);
        assertThat(time.runScheduledPendingTasks()).as("next timer").isEqualTo(-1);

        trigger.run();
        advanceMillis(1_000);
        assertThat(runs).containsExactly(1_050L, 1_100L, 2_050L);
    }

    @Test
    void triggerDuringTheLastRunOfAPollIsNotLost() {
        AtomicReference<Runnable> trigger = new AtomicReference<>();
        trigger.set(onDemand(() -> {
            if (runs.size() == 1) {
                trigger.get().run();
            }
            return false;
        }));
        trigger.get().run();

        advanceMillis(1_000);
        assertThat(runs).containsExactly(50L, 100L);
    }

    @Test
    void failedPollIsRepeatedWithoutAnotherTrigger() {
        Runnable trigger = onDemand(() -> {
            if (runs.size() == 1) {
                throw new IllegalStateException("once");
            }
            return false;
        });
        trigger.run();

        advanceMillis(1_000);
        assertThat(runs).containsExactly(50L, 150L);
    }

    @Test
    void taskOnAnEventLoopKeepsItsScheduleAfterAFailure() {
        supervisor.repeatOn(time.eventLoop(), "job", 50, failingTimes(1));

        advanceMillis(150);
        assertThat(runs).containsExactly(50L, 100L, 150L);
        assertThat(status().failures()).isOne();
    }

    @Test
    void criticalJobIsNeverRestartedAndStaysReported() {
        supervisor.worker("job").runCritical(failingTimes(1)::run);

        advanceMillis(1_000);
        nanos.addAndGet(Supervisor.FAILING_PERIOD.toNanos());
        assertThat(runs).hasSize(1);
        assertThat(status().state()).isEqualTo(WorkerState.STOPPED);
        assertThat(supervisor.stopReason().orElseThrow()).contains("worker job has stopped");
    }

    @Test
    void failedCallFailsItsCallerAndRevealsNoUserData() {
        try (CapturedLog log = new CapturedLog()) {
            CompletableFuture<Integer> call = supervisor
                    .worker("job")
                    .submit(Duration.ZERO, result -> result.complete(Integer.parseInt("ann@example.org")));
            advanceMillis(0);

            assertThatThrownBy(() -> call.getNow(0))
                    .hasCauseInstanceOf(IllegalStateException.class)
                    .hasMessageNotContaining("ann@");
            assertThat(status().cause()).matches("NumberFormatException at WorkerTest.java:[0-9]+");
            assertThat(log.holds("Worker job has failed")).isTrue();
            log.assertContainsNoneOf("ann@example.org");
        }
    }

    @Test
    void closeFailsWaitingCallsWithoutRecordingAFailure() throws InterruptedException {
        supervisor = new Supervisor();
        Worker worker = supervisor.worker("job");
        CountDownLatch running = new CountDownLatch(1);
        worker.execute(() -> {
            running.countDown();
            new CountDownLatch(1).await();
        });
        CompletableFuture<Integer> waiting = worker.submit(Duration.ZERO, result -> result.complete(1));
        running.await();

        worker.close();

        assertThat(waiting).isCompletedExceptionally();
        assertThat(worker.submit(Duration.ZERO, result -> result.complete(1))).isCompletedExceptionally();
        assertThat(status().failures()).isZero();
    }

    @Test
    void poolReportsAFailedTaskAndRunsTheNextOne() throws Exception {
        ExecutorService pool = supervisor.pool("job", 1);
        try {
            pool.execute(failingTimes(1));
            assertThat(pool.submit(() -> 1).get()).isOne();
            await().until(() -> status().state() == WorkerState.FAILING);
        } finally {
            pool.shutdownNow();
        }
    }

    @Test
    void eventLoopThatDiesIsReportedAsStopped() {
        EventLoopGroup loops = supervisor.eventLoops("job", 1, loop -> new DyingIo());

        loops.execute(() -> {});

        await().until(() -> status().state() == WorkerState.STOPPED);
        assertThat(status().cause()).isEqualTo("InternalError: selector");
    }

    private static final class DyingIo implements IoHandler {
        @Override
        public int run(IoHandlerContext context) {
            throw new InternalError("selector");
        }

        @Override
        public IoRegistration register(IoHandle handle) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void wakeup() {}

        @Override
        public boolean isCompatible(Class<? extends IoHandle> type) {
            return false;
        }
    }
}
