package dev.likewise.node.http.server;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.work.Supervisor;

/** The threads that block on disk reads, so that event loops do not have to. Reads that overflow the queue are shed. */
public final class ReadPool implements AutoCloseable {
    private static final int RETRY_SECONDS = 1;

    private static final int BULK_THREADS = 2;
    private static final int BULK_QUEUE_MAX = 8;

    private final FairExecutor threads;
    private final FairExecutor bulk;

    /**
     * @param size how many threads, at least 1
     * @param queued counts the reads that wait for one
     */
    public ReadPool(int size, Budget queued, Supervisor supervisor) {
        threads = new FairExecutor(supervisor, "read", size, queued);
        bulk = new FairExecutor(supervisor, "bulk", BULK_THREADS, new Budget(Resource.QUEUED_READS, BULK_QUEUE_MAX, 0));
    }

    /**
     * Queues a read that responds to a client. An exception results in a problem response.
     *
     * @throws ServiceException 429 or 503 if the queue is full
     */
    public void run(Requester requester, Runnable task) {
        ServiceException.throwIfPresent(threads.offer(requester.chargedTo(), () -> requester.guard(task)));
    }

    /**
     * Queues a chunk of an import or export. Bulk work has two dedicated threads, so reads never wait behind it.
     *
     * @throws ServiceException 503 if eight chunks are already queued
     */
    public void runBulk(Requester requester, Runnable task) {
        if (bulk.offer(requester.chargedTo(), () -> requester.guard(task)).isPresent()) {
            throw new ServiceException(ErrorCode.OVERLOADED, "too many imports and exports are waiting")
                    .retryAfter(RETRY_SECONDS);
        }
    }

    /** Queues a background read, which handles its own errors. Returns {@code false} if the queue is full. */
    public boolean offer(Client client, Runnable reading) {
        return threads.offer(client, reading).isEmpty();
    }

    /** Stops accepting reads and waits for the running ones. */
    @Override
    public void close() {
        bulk.close();
        threads.close();
    }
}
