package dev.likewise.node.work;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs background jobs on its own thread. Whatever a job throws is recorded by the {@link Supervisor}, and the method
 * that started the job decides what happens next:
 *
 * <ul>
 *   <li>{@link #repeat}, {@link #repeatOnDemand} and {@link #retry} run the job again, after a backoff from 100 ms to
 *       10 s.
 *   <li>{@link #execute} and {@link #submit} give up on this job.
 *   <li>{@link #runCritical} reports the worker as stopped.
 * </ul>
 *
 * <p>Thread-safe. A worker that is shut down drops new jobs, and ignores the failures of running ones, because they are
 * usually caused by the shutdown.
 */
@SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
public final class Worker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Worker.class);
    private static final long BACKOFF_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long BACKOFF_MAX_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    /** Background work. It may block, and should handle only the failures that it expects. */
    @FunctionalInterface
    public interface Job {
        void run() throws Exception;
    }

    /** Periodic work that is needed only some of the time. */
    @FunctionalInterface
    public interface Poll {
        /** Returns whether it needs to run again. */
        boolean run() throws Exception;
    }

    /** Background work for which a caller waits. */
    @FunctionalInterface
    public interface Task<T> {
        /** @param result to be completed with the value, or with an expected failure */
        void run(CompletableFuture<T> result) throws Exception;
    }

    private final Supervisor.FailureHistory history;
    private final ScheduledExecutorService executor;
    private final Set<CompletableFuture<?>> waitingCalls = ConcurrentHashMap.newKeySet();

    Worker(Supervisor.FailureHistory history, ScheduledExecutorService executor) {
        this.history = history;
        this.executor = executor;
    }

    /** Runs a job periodically, with this delay before each run. */
    public void repeat(Duration delay, Job job) {
        repeat(delay, delay, job);
    }

    /** Like {@link #repeat(Duration, Job)}, but with a separate initial delay. */
    public void repeat(Duration first, Duration delay, Job job) {
        schedule(first.toNanos(), new Attempts(delay, () -> {
            job.run();
            return true;
        }));
    }

    /**
     * Like {@link #repeat(Duration, Job)}, but the job runs only from a trigger until it returns false, so that an idle
     * process does not wake up for it.
     *
     * @return the trigger, which guarantees that a run begins after it; may be called on any thread, and never blocks
     */
    public Runnable repeatOnDemand(Duration delay, Poll poll) {
        AtomicLong triggers = new AtomicLong();
        Attempts attempts = new Attempts(delay, () -> {
            long seen = triggers.get();
            return poll.run() || !triggers.compareAndSet(seen, 0);
        });
        return () -> {
            if (triggers.getAndIncrement() == 0) {
                schedule(delay.toNanos(), attempts);
            }
        };
    }

    /** Runs a job now, and again until it returns normally. The job must be safe to repeat after a failure. */
    public void retry(Job job) {
        schedule(0, new Attempts(Duration.ZERO, () -> {
            job.run();
            return false;
        }));
    }

    /** Runs a job once. */
    public void execute(Job job) {
        schedule(0, () -> run(job, history::failed));
    }

    /**
     * Runs a call once, after a delay.
     *
     * @return fails with an {@link IllegalStateException} if the call throws, or if the worker is shut down first
     */
    public <T> CompletableFuture<T> submit(Duration delay, Task<T> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        waitingCalls.add(result);
        schedule(delay.toNanos(), () -> {
            if (waitingCalls.remove(result) && !run(() -> call.run(result), history::failed)) {
                result.completeExceptionally(
                        executor.isShutdown()
                                ? shuttingDown()
                                : new IllegalStateException("an internal error; the node's log has the details"));
            }
        });
        if (executor.isShutdown()) {
            failWaitingCalls();
        }
        return result;
    }

    /** Runs a job that is essential to the process, and whose state is unknown after a failure. It is never retried. */
    public void runCritical(Job job) {
        schedule(0, () -> run(job, history::stopped));
    }

    private void schedule(long delayNanos, Runnable task) {
        try {
            executor.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException shutDown) {
            LOG.trace("Dropped a job of a worker that is shut down", shutDown);
        }
    }

    private boolean run(Job job, Consumer<Throwable> failed) {
        try {
            job.run();
            return true;
        } catch (Throwable thrown) {
            if (executor.isShutdown()) {
                LOG.debug("A job failed during shutdown", thrown);
            } else {
                failed.accept(thrown);
            }
            return false;
        }
    }

    private void failWaitingCalls() {
        for (CompletableFuture<?> result : List.copyOf(waitingCalls)) {
            if (waitingCalls.remove(result)) {
                result.completeExceptionally(shuttingDown());
            }
        }
    }

    private static IllegalStateException shuttingDown() {
        return new IllegalStateException("the node is shutting down");
    }

    /**
     * Shuts down without interrupting, and waits for the jobs that are running or due. An interrupt of the caller does
     * not shorten the wait, because the store must not close under a running job; it is restored afterward.
     *
     * @return whether all jobs have ended within the timeout
     */
    public boolean shutdownAndAwait(Duration timeout) {
        executor.shutdown();
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean interrupted = false;
        while (!executor.isTerminated() && deadline - System.nanoTime() > 0) {
            try {
                executor.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        failWaitingCalls();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return executor.isTerminated();
    }

    /** Shuts down, drops the waiting jobs and interrupts the running ones. Never blocks. */
    public void cancel() {
        executor.shutdownNow();
        failWaitingCalls();
    }

    /** Like {@link #cancel}, but waits up to 10 s for the running jobs. */
    @Override
    public void close() {
        cancel();
        if (!shutdownAndAwait(CLOSE_TIMEOUT)) {
            LOG.warn("Worker {} did not end within {} s", history.name(), CLOSE_TIMEOUT.toSeconds());
        }
    }

    /** A job that schedules its own next run. */
    private final class Attempts implements Runnable {
        private final long delayNanos;
        private final Poll poll;
        private long backoffNanos = BACKOFF_MIN_NANOS;

        /**
         * @param delay the delay after a successful run
         */
        Attempts(Duration delay, Poll poll) {
            this.delayNanos = delay.toNanos();
            this.poll = poll;
        }

        @Override
        public void run() {
            if (!Worker.this.run(this::attempt, history::failed)) {
                long pause = Math.max(delayNanos, backoffNanos);
                backoffNanos = Math.min(2 * backoffNanos, BACKOFF_MAX_NANOS);
                schedule(pause, this);
            }
        }

        private void attempt() throws Exception {
            boolean again = poll.run();
            backoffNanos = BACKOFF_MIN_NANOS;
            if (again) {
                schedule(delayNanos, this);
            }
        }
    }
}
