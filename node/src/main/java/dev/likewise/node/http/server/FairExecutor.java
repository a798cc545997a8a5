package dev.likewise.node.http.server;

import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.work.Supervisor;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Threads for work that would block an event loop. Clients take turns, so a task waits for at most one task of each
 * other client, however many those have queued. A budget bounds the queue. Thread-safe.
 */
public final class FairExecutor implements AutoCloseable {
    private static final long STOP_SECONDS = 10;

    private final Budget queued;
    private final ExecutorService threads;

    // Guarded by this. Only clients with waiting tasks have a lane.
    private final Map<Client, Lane> lanes = new HashMap<>();
    private final Queue<Lane> turns = new ArrayDeque<>();

    private record Lane(Client client, Budget.Lease lease, Queue<Runnable> tasks) {}

    /**
     * @param name of the worker in logs and metrics
     * @param size the number of threads, at least 1
     * @param queued counts the tasks that wait for a thread
     */
    public FairExecutor(Supervisor supervisor, String name, int size, Budget queued) {
        this.queued = queued;
        this.threads = supervisor.pool(name, size);
    }

    /** Queues a task unless the budget rejects it. Never blocks. After {@link #close}, the task is dropped. */
    public synchronized Optional<Rejection> offer(Client client, Runnable task) {
        if (threads.isShutdown()) {
            return Optional.empty();
        }
        Lane known = lanes.get(client);
        Lane lane = known != null ? known : new Lane(client, queued.lease(client), new ArrayDeque<>());
        Optional<Rejection> rejection = lane.lease().grow(1);
        if (rejection.isEmpty()) {
            if (known == null) {
                lanes.put(client, lane);
                turns.add(lane);
            }
            lane.tasks().add(task);
            threads.execute(() -> next().run());
        }
        return rejection;
    }

    private synchronized Runnable next() {
        Lane lane = turns.remove();
        Runnable task = lane.tasks().remove();
        lane.lease().grow(-1);
        if (lane.tasks().isEmpty()) {
            lanes.remove(lane.client());
        } else {
            turns.add(lane);
        }
        return task;
    }

    /** Accepts no more tasks, and waits up to 10 s for the queued ones. */
    @Override
    public void close() {
        synchronized (this) {
            threads.shutdown();
        }
        try {
            if (!threads.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
