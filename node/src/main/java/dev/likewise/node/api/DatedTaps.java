package dev.likewise.node.api;

import dev.likewise.crdt.CountingRule.Change;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Input.Dated;
import dev.likewise.replication.replica.Outcome.TapResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;

/** Writes many taps that bring their own dates: those of an import, or of an erasure. */
public final class DatedTaps {
    /** The most taps of one call that wait for their answers. Taps of users find room between two such groups. */
    private static final int WINDOW = 2_048;

    private DatedTaps() {}

    /**
     * Writes the taps in their order, and blocks until all are durable. Never call this on an event loop.
     *
     * @return the result of each tap, in the same order
     * @throws NotWrittenException if the node is full or takes no taps. Some taps may be written; writing them again
     *     changes nothing.
     */
    public static List<TapResult> write(Taps taps, List<Dated> all) throws InterruptedException {
        return submit(taps, all.stream().map(tap -> new Pending(tap, false)).toList());
    }

    /** As {@link #write}, for removals of registers that belong to another cell now. They are no user's unlikes. */
    public static void drop(Taps taps, List<Dated> all) throws InterruptedException {
        submit(taps, all.stream().map(tap -> new Pending(tap, true)).toList());
    }

    /** As {@link #write}, for changes that depend on their registers. They get the time of day. */
    public static List<TapResult> change(Taps taps, Map<RegisterKey, Change> all) throws InterruptedException {
        return submit(
                taps,
                all.entrySet().stream()
                        .map(one -> new Pending(one.getKey(), one.getValue()))
                        .toList());
    }

    private static List<TapResult> submit(Taps taps, List<Pending> all) throws InterruptedException {
        List<TapResult> results = new ArrayList<>(all.size());
        while (results.size() < all.size()) {
            List<Pending> group = all.subList(results.size(), Math.min(all.size(), results.size() + WINDOW));
            int taken = taps.submit(group);
            if (taken == 0 && !taps.range().has(group.get(0).key())) {
                throw new NotWrittenException("a register belongs to another cell");
            }
            if (taken == 0) {
                throw new NotWrittenException(taps.refusal().orElse("the node has too many taps to take"));
            }
            for (Pending pending : group.subList(0, taken)) {
                results.add(pending.await());
            }
        }
        return results;
    }

    /** The node has not written all taps. The message says why. */
    public static final class NotWrittenException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public NotWrittenException(String why) {
            super(why, null, false, false);
        }
    }

    private static final class Pending extends PendingTap {
        private static final Executor AT_ONCE = Runnable::run;

        private final CompletableFuture<TapResult> result = new CompletableFuture<>();
        private final boolean drops;

        Pending(RegisterKey key, Change change) {
            super(TapRequest.plain(key, true, TapRequest.Age.now()), Optional.of(change));
            this.drops = false;
        }

        Pending(Dated tap, boolean drops) {
            super(tap);
            this.drops = drops;
        }

        @Override
        public boolean drops() {
            return drops;
        }

        @Override
        public Executor executor() {
            return AT_ONCE;
        }

        @Override
        public void complete(TapResult done, Durability durability) {
            if (done.kind() == TapResult.Kind.CLOCK_REFUSED) {
                fail("a register has no later stamp, or no room for more credits");
            } else {
                result.complete(done);
            }
        }

        @Override
        public void fail(String reason) {
            result.completeExceptionally(new NotWrittenException(reason));
        }

        TapResult await() throws InterruptedException {
            try {
                return result.get();
            } catch (ExecutionException e) {
                throw (NotWrittenException) e.getCause();
            }
        }
    }
}
