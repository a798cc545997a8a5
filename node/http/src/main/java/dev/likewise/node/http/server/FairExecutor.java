package dev.likewise.node.http.server;

import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.work.Supervisor;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A thread pool for work that would block an event loop. Clients are served round-robin, so a task waits for at most
 * one task of each other client, however many they have queued. An address that is subject to a share also occupies at
 * most a quarter of the threads, so that its slow tasks do not delay everyone else. A budget bounds the queue.
 * Thread-safe.
 *
 * <p>There are more threads than processors, because most tasks wait for the disk. If all of them computed, they would
 * starve the event loops. Addresses whose tasks are CPU-bound therefore move to a second pool, which has no more
 * threads than one address may occupy, and at most one per processor.
 */
final class FairExecutor implements AutoCloseable {
    private static final long STOP_SECONDS = 10;

    /** The CPU time that an address's tasks may use on average without being CPU-bound. */
    private static final long ALLOWANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** How far an address may exceed its allowance, which covers the few expensive reads of a page load. */
    private static final long EXCESS_NANOS_MAX = 20 * ALLOWANCE_NANOS;

    private final Budget queued;
    private final ExecutorService threads;
    private final ExecutorService cpuBoundThreads;
    private final LongSupplier cpuNanos;
    private final int threadsPerAddress;

    /** Guarded by this. Only clients with waiting or running tasks have a lane. */
    private final Map<Client, Lane> lanes = new HashMap<>();

    /**
     * @param name of the worker in logs and metrics
     * @param size the number of threads, at least 1
     * @param queued counts the tasks that wait for a thread
     * @param cpuNanos the CPU time of the calling thread
     */
    FairExecutor(Supervisor supervisor, String name, int size, Budget queued, LongSupplier cpuNanos) {
        this.queued = queued;
        this.cpuNanos = cpuNanos;
        this.threadsPerAddress = Math.max(1, size / 4);
        this.threads = supervisor.pool(name, size);
        int processors = Runtime.getRuntime().availableProcessors();
        this.cpuBoundThreads = supervisor.pool(name, Math.min(threadsPerAddress, processors));
    }

    /** Queues a task unless the budget rejects it. Never blocks. After {@link #close}, the task is dropped. */
    synchronized Optional<Rejection> offer(Client client, Runnable task) {
        if (threads.isShutdown()) {
            return Optional.empty();
        }
        Lane lane = lanes.computeIfAbsent(client, Lane::new);
        Optional<Rejection> rejection = lane.lease.grow(1);
        if (rejection.isEmpty()) {
            lane.tasks.add(task);
        }
        lane.advance();
        return rejection;
    }

    /** Whether a client has a share, and a new task would wait behind earlier ones of its own. */
    synchronized boolean hasBacklog(Client client) {
        Lane lane = lanes.get(client);
        return lane != null && !lane.tasks.isEmpty() && queued.hasShare(client);
    }

    /** One client's tasks. A lane has at most one place in the threads' queue, which makes that queue a round robin. */
    private final class Lane {
        private final Client client;
        private final Budget.Lease lease;
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private boolean waitsForTurn;
        private int running;
        private long excessNanos;

        Lane(Client client) {
            this.client = client;
            this.lease = queued.lease(client);
        }

        /** Call with the executor's lock. */
        void advance() {
            boolean mayRun = running < threadsPerAddress || !queued.hasShare(client);
            if (tasks.isEmpty() && running == 0) {
                lanes.remove(client);
            } else if (!tasks.isEmpty() && !waitsForTurn && mayRun && !threads.isShutdown()) {
                waitsForTurn = true;
                (excessNanos > EXCESS_NANOS_MAX ? cpuBoundThreads : threads).execute(this::runNext);
            }
        }

        private void runNext() {
            Runnable task;
            synchronized (FairExecutor.this) {
                task = tasks.remove();
                lease.grow(-1);
                waitsForTurn = false;
                running++;
                advance();
            }
            long start = cpuTime();
            try {
                task.run();
            } finally {
                long usedNanos = cpuTime() - start;
                synchronized (FairExecutor.this) {
                    excessNanos = Math.max(0, excessNanos + usedNanos - ALLOWANCE_NANOS);
                    running--;
                    advance();
                }
            }
        }

        /** The time of a client without a share is not counted. */
        private long cpuTime() {
            return queued.hasShare(client) ? cpuNanos.getAsLong() : 0;
        }
    }

    /** Accepts no more tasks, drops most of the waiting ones, and waits up to 10 s for the rest. */
    @Override
    public void close() {
        List<ExecutorService> pools = List.of(threads, cpuBoundThreads);
        synchronized (this) {
            pools.forEach(ExecutorService::shutdown);
        }
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(STOP_SECONDS);
        try {
            for (ExecutorService pool : pools) {
                pool.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        pools.forEach(ExecutorService::shutdownNow);
    }
}
