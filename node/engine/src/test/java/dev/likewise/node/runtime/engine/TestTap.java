package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.TapRequest.Age;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A tap whose response can be awaited. */
final class TestTap {
    final CompletableFuture<WriteResult> response = new CompletableFuture<>();
    private final Executor executor;
    /** See {@link Age#arrivedAfter}. */
    long arrivedAfter = Long.MIN_VALUE;

    TestTap(Executor executor) {
        this.executor = executor;
    }

    TestTap() {
        this(Runnable::run);
    }

    PendingWrite like(String post, String user) {
        return tap(post, user, true);
    }

    PendingWrite tap(String post, String user, boolean like) {
        long now = System.nanoTime();
        Age age = new Age(0, arrivedAfter == Long.MIN_VALUE ? now : arrivedAfter, now);
        return PendingWrite.of(TapRequest.plain(RegisterKey.like(post, user), like, age))
                .onCompletion(
                        executor,
                        (result, durability) -> require(response.complete(result)),
                        reason -> require(
                                response.completeExceptionally(new IllegalStateException(reason.getMessage()))));
    }

    private static void require(boolean first) {
        if (!first) {
            throw new AssertionError("completed twice");
        }
    }
}
