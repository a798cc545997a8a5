package dev.likewise.node.http.server;

import dev.likewise.node.http.server.HttpCounters.ShedReason;
import dev.likewise.node.work.Supervisor;

/** The threads that wait for the disk, so that event loops need not. Reads beyond the queue are shed. */
public final class ReadPool implements AutoCloseable {
    private static final int RETRY_SECONDS = 1;

    private static final int BULK_THREADS = 2;
    private static final int BULK_QUEUE_MAX = 8;

    private final BoundedThreads threads;
    private final BoundedThreads bulk;

    /**
     * @param size how many threads, at least 1
     * @param queueMax how many reads may wait for one, at least 1
     */
    public ReadPool(int size, int queueMax, Supervisor supervisor) {
        threads = new BoundedThreads(supervisor, "read", size, queueMax);
        bulk = new BoundedThreads(supervisor, "bulk", BULK_THREADS, BULK_QUEUE_MAX);
    }

    /**
     * Queues a read that answers a client. An exception becomes a problem.
     *
     * @throws ProblemException 503 if too many wait
     */
    public void run(Awaiting asker, Runnable answering) {
        if (!threads.offer(() -> asker.guard(answering))) {
            throw new ProblemException(ProblemType.OVERLOADED, "too many reads are waiting")
                    .retryAfter(RETRY_SECONDS)
                    .shed(ShedReason.READS);
        }
    }

    /**
     * Queues a piece of an import or an export. Such work has two threads of its own, so no read waits behind it.
     *
     * @throws ProblemException 503 if eight pieces wait
     */
    public void runBulk(Awaiting asker, Runnable answering) {
        if (!bulk.offer(() -> asker.guard(answering))) {
            throw new ProblemException(ProblemType.OVERLOADED, "too many imports and exports are waiting")
                    .retryAfter(RETRY_SECONDS);
        }
    }

    /** Queues a background read, which handles its own errors. Returns {@code false} if the queue is full. */
    public boolean offer(Runnable reading) {
        return threads.offer(reading);
    }

    /** Takes no more reads, and waits for the queued ones. */
    @Override
    public void close() {
        bulk.close();
        threads.close();
    }
}
