package dev.likewise.node.http.server;

import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.CpuBudget;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.work.Supervisor;
import java.util.concurrent.TimeUnit;

/** The threads that wait for the disk, so that event loops need not. Reads beyond the queue are shed. */
public final class ReadPool implements AutoCloseable {
    private static final int RETRY_SECONDS = 1;

    /** An address that is delayed for its CPU time could otherwise have minutes of work queued. */
    private static final int WAIT_SECONDS_MAX = 5;

    private static final int BULK_THREADS = 2;
    private static final int BULK_QUEUE_MAX = 8;

    private final FairExecutor threads;
    private final FairExecutor bulk;
    private final CpuBudget cpu;

    /**
     * @param size how many threads, at least 1
     * @param queued counts the reads that wait for one
     */
    public ReadPool(int size, Budget queued, CpuBudget cpu, Supervisor supervisor) {
        this.cpu = cpu;
        threads = new FairExecutor(supervisor, "read", size, queued, cpu);
        bulk = new FairExecutor(
                supervisor,
                "bulk",
                BULK_THREADS,
                new Budget(Resource.QUEUED_READS, BULK_QUEUE_MAX, 0),
                CpuBudget.UNLIMITED);
    }

    /**
     * Queues a read that answers a client. An exception becomes a problem, and so does too long a wait.
     *
     * @throws ProblemException 429 or 503 if too many wait
     */
    public void run(Awaiting asker, Runnable answering) {
        Client client = asker.chargedTo();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX);
        ProblemException.throwIfPresent(threads.offer(client, () -> {
            if (cpu.appliesTo(client) && System.nanoTime() - deadline > 0) {
                asker.refuse(new ProblemException(
                                ProblemType.OVERLOADED,
                                "this address's reads have waited for " + WAIT_SECONDS_MAX + " s; send fewer of them")
                        .retryAfter(RETRY_SECONDS));
            } else {
                asker.guard(answering);
            }
        }));
    }

    /**
     * Queues a piece of an import or an export. Such work has two threads of its own, so no read waits behind it.
     *
     * @throws ProblemException 503 if eight pieces wait
     */
    public void runBulk(Awaiting asker, Runnable answering) {
        if (bulk.offer(asker.chargedTo(), () -> asker.guard(answering)).isPresent()) {
            throw new ProblemException(ProblemType.OVERLOADED, "too many imports and exports are waiting")
                    .retryAfter(RETRY_SECONDS);
        }
    }

    /** Queues a background read, which handles its own errors. Returns {@code false} if the queue is full. */
    public boolean offer(Client client, Runnable reading) {
        return threads.offer(client, reading).isEmpty();
    }

    /** Takes no more reads, and waits for the running ones. */
    @Override
    public void close() {
        bulk.close();
        threads.close();
    }
}
