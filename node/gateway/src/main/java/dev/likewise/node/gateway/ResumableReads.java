package dev.likewise.node.gateway;

import dev.likewise.node.api.ReadRunner;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Budgets;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.ReadPool;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the reads of a gateway's clients without holding a thread while they wait for the cells. A read is a function
 * of {@link FetchedValues}. It is abandoned when it lacks a value, and runs again from the start when that value has
 * arrived. A budget bounds the memory of the waiting reads.
 */
public final class ResumableReads implements ReadRunner {
    /**
     * A feed page needs one fetch, and one with samples of likers two. A read that needs more continues on the read
     * threads, because repeating it many times would delay the other connections of its event loop.
     */
    private static final int FETCHES_ON_LOOP_MAX = 2;

    private final RemoteReads reads;
    private final ReadPool pool;
    private final Budget waiting;
    private final Budgets budgets;

    public ResumableReads(CellClient client, Services services) {
        this.reads = client.reads();
        this.pool = services.pool();
        this.waiting = services.budgets().of(Resource.WAITING_READ_BYTES);
        this.budgets = services.budgets();
    }

    @Override
    public void run(Requester requester, Consumer<Reads> read) {
        new Read(requester, read).attempt();
    }

    /** The first run cannot be skipped, because it determines what to fetch. */
    @Override
    public void runCold(Requester requester, Consumer<Reads> read) {
        run(requester, read);
    }

    @Override
    public boolean offer(Requester requester, Consumer<Reads> read) {
        try {
            run(requester, read);
            return true;
        } catch (ServiceException overBudget) {
            return false;
        }
    }

    @Override
    public <T> T runBlocking(Function<Reads, T> read) {
        return reads.blocking(read);
    }

    /** One read, from its start to its result. Its runs and fetches alternate. */
    private final class Read {
        private final Requester requester;
        private final Consumer<Reads> read;
        private final FetchedValues values = reads.newValues(false);
        private int fetches;

        Read(Requester requester, Consumer<Reads> read) {
            this.requester = requester;
            this.read = read;
        }

        void attempt() {
            try {
                read.accept(values);
            } catch (FetchedValues.Missing e) {
                suspend();
            }
        }

        private void suspend() {
            Client client = requester.chargedTo();
            Budget.Lease lease = waiting.lease(client);
            // As with responses, only a back end may overdraw the budget with one large read.
            ServiceException.throwIfPresent(
                    client.isTrusted() ? lease.growIfNotExhausted(values.bytes()) : lease.grow(values.bytes()));
            fetches++;
            // Composed, so that the lease is also released if the fetch throws.
            CompletableFuture<?> fetched =
                    CompletableFuture.completedFuture(values).thenCompose(FetchedValues::fetch);
            fetched.whenCompleteAsync(
                    (done, failure) -> {
                        lease.release();
                        requester.guard(() -> resume(fetched));
                    },
                    requester.executor());
        }

        private void resume(CompletableFuture<?> fetched) {
            values.resume(fetched);
            if (fetches <= FETCHES_ON_LOOP_MAX) {
                Client client = requester.chargedTo();
                budgets.cpu(client, requester.executor())
                        .ifPresentOrElse(cpu -> cpu.run(client, this::attempt), this::attempt);
            } else {
                pool.run(requester, this::attempt);
            }
        }
    }
}
