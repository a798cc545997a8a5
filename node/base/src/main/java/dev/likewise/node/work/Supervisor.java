package dev.likewise.node.work;

import dev.likewise.node.security.SafeLog;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the threads of one node or gateway, and records their failures under the name of their worker. Each node has
 * its own supervisor, because several nodes can share a JVM. Whoever creates a worker or a pool must close it.
 * Thread-safe.
 */
public final class Supervisor implements Monitored {
    /** How long a worker counts as failing after its last failure. Longer than any backoff, so health does not flap. */
    static final Duration FAILING_PERIOD = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);
    private static final String THREAD_PREFIX = "likewise-";

    /** The health of a worker. */
    public enum WorkerState {
        HEALTHY,
        /** A job has failed within the last five minutes. The worker still runs. */
        FAILING,
        /** The worker cannot be restarted safely, so the process must be restarted. */
        STOPPED
    }

    /**
     * A snapshot of one worker's health.
     *
     * @param failures the number of failures since startup
     * @param cause the cause of the last failure, without user data; empty if there was none
     */
    public record WorkerStatus(String worker, WorkerState state, long failures, String cause) {
        /** Describes an unhealthy worker in one line, for operators. */
        public String describe() {
            return "worker " + worker + (state == WorkerState.STOPPED ? " has stopped: " : " has failed: ") + cause;
        }
    }

    private final LongSupplier nanos;
    private final BiFunction<Integer, ThreadFactory, ScheduledExecutorService> schedulers;
    private final Map<String, FailureHistory> workers = new ConcurrentSkipListMap<>();
    private final UnreadableRows unreadableRows = new UnreadableRows();
    private volatile Optional<String> stopReason = Optional.empty();

    public Supervisor() {
        this(System::nanoTime, Supervisor::realTimeScheduler);
    }

    /**
     * Creates a supervisor whose workers run on another clock, such as virtual time.
     *
     * @param nanos a monotonic clock, in nanoseconds
     * @param schedulers creates each worker's executor from its number of threads and their factory. The worker uses
     *     the executor for all delays, and shuts it down when it is closed
     */
    public Supervisor(LongSupplier nanos, BiFunction<Integer, ThreadFactory, ScheduledExecutorService> schedulers) {
        this.nanos = nanos;
        this.schedulers = schedulers;
    }

    /** Creates a worker with one thread, so that its jobs never overlap. The thread starts with the first job. */
    public Worker worker(String name) {
        return worker(name, 1);
    }

    /** Creates a worker that runs up to {@code threads} jobs at once. */
    public Worker worker(String name, int threads) {
        return new Worker(history(name), schedulers.apply(threads, threads(name)));
    }

    private static ScheduledExecutorService realTimeScheduler(int threads, ThreadFactory factory) {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(threads, factory);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return executor;
    }

    /** Creates a fixed pool for request handling. The caller must bound the number of queued tasks. */
    public ExecutorService pool(String name, int threads) {
        return Executors.newFixedThreadPool(threads, threads(name));
    }

    /** Creates a pool that grows and shrinks with its tasks. The caller must bound their number. */
    public ExecutorService elasticPool(String name) {
        return Executors.newCachedThreadPool(threads(name));
    }

    /** A pool already replaces a thread whose task has thrown, so the handler only has to record the failure. */
    private ThreadFactory threads(String name) {
        FailureHistory history = history(name);
        ThreadFactory named = new DefaultThreadFactory(THREAD_PREFIX + name, true);
        return task -> {
            history.started = true;
            Thread thread = named.newThread(task);
            thread.setUncaughtExceptionHandler((dead, thrown) -> history.failed(thrown));
            return thread;
        };
    }

    /** Creates Netty event loops. A loop that dies loses its connections, and counts as {@link WorkerState#STOPPED}. */
    public EventLoopGroup eventLoops(String name, int threads, IoHandlerFactory io) {
        FailureHistory history = history(name);
        history.started = true;
        EventLoopGroup group =
                new MultiThreadIoEventLoopGroup(threads, new DefaultThreadFactory(THREAD_PREFIX + name), io);
        group.forEach(loop -> loop.terminationFuture().addListener(end -> {
            if (!end.isSuccess()) {
                history.stopped(end.cause());
            }
        }));
        return group;
    }

    /**
     * Repeats a short task on an event loop, with a fixed delay. A failure is recorded, and the task keeps its schedule.
     *
     * @return cancels the task
     */
    public Future<?> repeatOn(ScheduledExecutorService loop, String name, long millis, Runnable task) {
        return loop.scheduleWithFixedDelay(() -> runGuarded(name, task), millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Runs a task on this thread, usually an event loop, and records its failure instead of throwing. */
    public void runGuarded(String name, Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error thrown) {
            history(name).failed(thrown);
        }
    }

    /** Records a failure that its thread has caught, but after which the work must not continue. */
    public void stopped(String name, Throwable thrown) {
        history(name).stopped(thrown);
    }

    /** Returns a message for clients if any worker is {@link WorkerState#STOPPED}. Costs one volatile read. */
    public Optional<String> stopReason() {
        return stopReason;
    }

    /** Returns the status of all workers that have started a thread or have failed, sorted by name. */
    public List<WorkerStatus> statuses() {
        return workers.values().stream()
                .filter(history -> history.started)
                .map(FailureHistory::status)
                .toList();
    }

    /** Returns the record of rows that scans on this node have skipped. */
    public UnreadableRows unreadableRows() {
        return unreadableRows;
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        MetricWriter.Metric failures =
                out.counter("likewise_worker_failures_total", "Unexpected failures of background work.");
        MetricWriter.Metric failing =
                out.gauge("likewise_worker_failing", "1 if a worker has failed within the last five minutes, else 0.");
        MetricWriter.Metric stopped = out.gauge(
                "likewise_worker_stopped", "1 if a worker has stopped until the process is restarted, else 0.");
        for (WorkerStatus status : statuses()) {
            failures.is(status.failures(), "worker", status.worker());
            failing.is(status.state() == WorkerState.FAILING ? 1 : 0, "worker", status.worker());
            stopped.is(status.state() == WorkerState.STOPPED ? 1 : 0, "worker", status.worker());
        }
    }

    @Override
    public void checkHealth(HealthCheck check) {
        for (WorkerStatus status : statuses()) {
            if (status.state() != WorkerState.HEALTHY) {
                Alert alert = status.state() == WorkerState.STOPPED ? Alert.WORKER_STOPPED : Alert.WORKER_FAILING;
                check.raise(alert, status.cause(), List.of(), status.worker(), check.node());
            }
        }
    }

    private FailureHistory history(String name) {
        return workers.computeIfAbsent(name, FailureHistory::new);
    }

    private static String cause(Throwable thrown) {
        String type = thrown.getClass().getSimpleName();
        if (SafeLog.hasSafeMessage(thrown)) {
            return type + ": " + thrown.getMessage();
        }
        return Stream.of(thrown.getStackTrace())
                .filter(frame -> frame.getClassName().startsWith("dev.likewise."))
                .findFirst()
                .map(frame -> type + " at " + frame.getFileName() + ":" + frame.getLineNumber())
                .orElse(type);
    }

    /** The failures of all workers with one name. */
    final class FailureHistory {
        private final String name;
        private volatile boolean started;
        private long failures;
        private String cause = "";
        private long failedAt;
        private long loggedAt;
        private boolean stopped;

        private FailureHistory(String name) {
            this.name = name;
        }

        String name() {
            return name;
        }

        synchronized void failed(Throwable thrown) {
            started = true;
            boolean first = failures++ == 0;
            failedAt = nanos.getAsLong();
            if (!stopped) {
                cause = cause(thrown);
            }
            if (first || failedAt - loggedAt >= LOG_INTERVAL.toNanos()) {
                loggedAt = failedAt;
                LOG.error("Worker " + name + " has failed (failure " + failures + " since the start)", thrown);
            }
        }

        synchronized void stopped(Throwable thrown) {
            started = true;
            failures++;
            if (!stopped) {
                stopped = true;
                cause = cause(thrown);
                stopReason = Optional.of("worker " + name + " has stopped after an internal error");
                LOG.error(
                        "Worker " + name + " has stopped and cannot be restarted safely; restart the process", thrown);
            }
        }

        private synchronized WorkerStatus status() {
            boolean failing = failures > 0 && nanos.getAsLong() - failedAt < FAILING_PERIOD.toNanos();
            return new WorkerStatus(
                    name,
                    stopped ? WorkerState.STOPPED : failing ? WorkerState.FAILING : WorkerState.HEALTHY,
                    failures,
                    cause);
        }
    }
}
