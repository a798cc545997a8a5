package dev.likewise.node.http.server;

import dev.likewise.node.work.Supervisor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Threads for work that would block an event loop, with a bounded queue. Safe for all threads. */
public final class BoundedThreads implements AutoCloseable {
    private static final long STOP_SECONDS = 10;

    private final ExecutorService threads;

    /**
     * @param name of the worker in logs and metrics
     * @param size how many threads, at least 1
     * @param queueMax how many tasks may wait for one, at least 1
     */
    public BoundedThreads(Supervisor supervisor, String name, int size, int queueMax) {
        threads = supervisor.boundedPool(name, size, queueMax);
    }

    /** Queues a task; returns {@code false} if the queue is full. Never blocks. */
    public boolean offer(Runnable task) {
        try {
            threads.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /** Takes no more tasks, and waits up to 10 s for the queued ones. */
    @Override
    public void close() {
        threads.shutdown();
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
