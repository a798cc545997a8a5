package dev.likewise.node.engine;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.DatedTaps.NotWrittenException;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Outcome.TapResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;

/**
 * Keeps the taps of other cells out. Safe for all threads.
 *
 * <p>There are two checks. The engine checks the {@link #range} before it takes a tap. But a thread may stand still
 * between that check and the mailbox. So writers check the {@link #sealed} range, and fail such a tap.
 */
final class CellFence {
    private volatile UserRange range = UserRange.ALL;
    private volatile UserRange sealed = UserRange.ALL;
    private volatile boolean dividing;

    UserRange range() {
        return range;
    }

    UserRange sealed() {
        return sealed;
    }

    boolean isDividing() {
        return dividing;
    }

    synchronized void moveTo(UserRange next, boolean divides) {
        dividing = divides;
        if (!next.equals(range)) {
            sealed = UserRange.ALL;
            range = next;
        }
    }

    /** @throws NotWrittenException if the fence has moved since the caller read the range */
    synchronized void seal(UserRange expected) {
        if (!expected.equals(range)) {
            throw new NotWrittenException("the cell's range has changed meanwhile");
        }
        sealed = range;
    }

    /** Writes nothing. It ends when all that its writer took before is durable. */
    static final class Barrier extends PendingTap {
        private static final RegisterKey KEY = new RegisterKey(new Subject(Relation.CELLS, "fence"), Relation.FLAG);

        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        Barrier() {
            super(new Input.Dated(KEY, 0, HybridTimestamp.ZERO));
        }

        @Override
        public boolean writes() {
            return false;
        }

        @Override
        public Executor executor() {
            return Runnable::run;
        }

        @Override
        public void complete(TapResult result, Durability durability) {
            ended.complete(null);
        }

        @Override
        public void fail(String reason) {
            ended.completeExceptionally(new NotWrittenException(reason));
        }

        void await() throws InterruptedException {
            try {
                ended.get();
            } catch (ExecutionException e) {
                throw (NotWrittenException) e.getCause();
            }
        }
    }
}
