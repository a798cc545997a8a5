package dev.likewise.node.api;

import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;

/** Blocking bulk writes for background work such as imports and erasures, whose writes carry their own timestamps. */
public final class BackdatedWrites {
    /** The maximum number of writes that one call has in flight, so that clients' writes can be interleaved. */
    private static final int WINDOW = 2_048;

    private static final Executor CALLER = Runnable::run;

    private BackdatedWrites() {}

    /**
     * Submits the writes in order, and blocks until all are durable. Must not be called on an event loop.
     *
     * @return the result of each write, in the same order
     * @throws NotWrittenException if the node is overloaded or is not accepting writes. Some writes may have been
     *     applied, but repeating them is harmless.
     */
    public static List<WriteResult> write(Writes writes, List<BackdatedWrite> all) throws InterruptedException {
        return submit(writes, all.stream().map(PendingWrite::of).toList());
    }

    /** Like {@link #write}, for changes that are computed from the old register. They get the current time. */
    public static List<WriteResult> change(Writes writes, Map<RegisterKey, RegisterMutator> all)
            throws InterruptedException {
        return submit(
                writes,
                all.entrySet().stream()
                        .map(entry -> PendingWrite.of(entry.getKey(), entry.getValue(), TapRequest.Age.now()))
                        .toList());
    }

    /** Like {@link #write}, for any writes that have no completion handlers yet. */
    public static List<WriteResult> submit(Writes writes, List<PendingWrite> all) throws InterruptedException {
        List<CompletableFuture<WriteResult>> futures =
                all.stream().map(BackdatedWrites::futureOf).toList();
        List<WriteResult> results = new ArrayList<>(all.size());
        while (results.size() < all.size()) {
            int from = results.size();
            int accepted = writes.submit(all.subList(from, Math.min(all.size(), from + WINDOW)));
            if (accepted == 0 && !all.get(from).fits(writes.range())) {
                throw new NotWrittenException("a register belongs to another cell");
            }
            if (accepted == 0) {
                throw new NotWrittenException(writes.rejection().orElse("too many writes are waiting"));
            }
            for (CompletableFuture<WriteResult> future : futures.subList(from, from + accepted)) {
                results.add(await(future));
            }
        }
        return results;
    }

    /** Returns a future that the write completes. It fails with a {@link NotWrittenException}. */
    public static CompletableFuture<WriteResult> futureOf(PendingWrite write) {
        CompletableFuture<WriteResult> future = new CompletableFuture<>();
        write.onCompletion(
                CALLER,
                (result, durability) -> future.complete(result),
                problem -> future.completeExceptionally(new NotWrittenException(problem.getMessage())));
        return future;
    }

    /** Waits for a future from {@link #futureOf}. */
    private static WriteResult await(CompletableFuture<WriteResult> future) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw (NotWrittenException) e.getCause();
        }
    }

    /** Thrown when not all writes are known to have been applied. The message gives the reason. */
    public static final class NotWrittenException extends ServiceException {
        private static final long serialVersionUID = 1L;

        public NotWrittenException(String reason) {
            super(ErrorCode.NOT_WRITABLE, reason);
        }
    }
}
