package dev.likewise.node.http.server;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.work.Supervisor;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The threads that block on disk reads, so that event loops do not have to. Reads that overflow the queue are shed. */
public final class ReadPool implements AutoCloseable {

    /** An address could otherwise queue minutes of work, and a gateway would take the silence for a broken node. */
    private static final int WAIT_SECONDS_MAX = 5;

    private static final int BULK_THREADS = 2;
    private static final int BULK_QUEUE_MAX = 8;
    private static final int MONITORING_QUEUE_MAX = 64;

    private final FairExecutor threads;
    private final FairExecutor bulk;
    private final FairExecutor monitoring;
    private final LongSupplier nanos;

    /**
     * @param size how many threads, at least 1
     * @param queued counts the reads that wait for one
     * @param nanos a monotonic clock
     */
    public ReadPool(int size, Budget queued, LongSupplier nanos, Supervisor supervisor) {
        this.nanos = nanos;
        LongSupplier cpuNanos = ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime;
        threads = new FairExecutor(supervisor, "read", size, queued, cpuNanos);
        bulk = new FairExecutor(
                supervisor, "bulk", BULK_THREADS, new Budget(Resource.QUEUED_READS, BULK_QUEUE_MAX, 0), cpuNanos);
        monitoring = new FairExecutor(
                supervisor, "monitoring", 1, new Budget(Resource.QUEUED_READS, MONITORING_QUEUE_MAX, 0), cpuNanos);
    }

    /**
     * Queues a read that responds to a client. An exception or an excessive wait results in a problem response.
     *
     * @throws ServiceException 429 or 503 if the queue is full
     */
    public void run(Requester requester, Runnable task) {
        Client client = requester.chargedTo();
        boolean waitsForItself = threads.hasBacklog(client);
        long deadline = nanos.getAsLong() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX);
        ServiceException.throwIfPresent(threads.offer(client, () -> {
            if (waitsForItself && nanos.getAsLong() - deadline > 0) {
                requester.reject(ServiceException.of(new Rejection(Resource.QUEUED_READS, Rejection.Cause.SHARE)));
            } else {
                requester.guard(task);
            }
        }));
    }

    /**
     * Queues a chunk of an import or export. Bulk work has two dedicated threads, so reads never wait behind it.
     *
     * @throws ServiceException 503 if eight chunks are already queued
     */
    public void runBulk(Requester requester, Runnable task) {
        if (bulk.offer(requester.chargedTo(), () -> requester.guard(task)).isPresent()) {
            throw new ServiceException(ErrorCode.OVERLOADED, "too many imports and exports are waiting");
        }
    }

    /**
     * Queues a read of the metrics. It has a dedicated thread, because operators need it most when the others are busy.
     *
     * @throws ServiceException 503 if 64 such reads are already queued
     */
    public void runMonitoring(Requester requester, Runnable task) {
        ServiceException.throwIfPresent(monitoring.offer(requester.chargedTo(), () -> requester.guard(task)));
    }

    /** Queues a background read, which handles its own errors. Returns {@code false} if the queue is full. */
    public boolean offer(Client client, Runnable reading) {
        return threads.offer(client, reading).isEmpty();
    }

    /** Stops accepting reads and waits for the running ones. */
    @Override
    public void close() {
        monitoring.close();
        bulk.close();
        threads.close();
    }
}
