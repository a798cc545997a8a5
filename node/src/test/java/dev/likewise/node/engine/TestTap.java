package dev.likewise.node.engine;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.TapRequest.Age;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Outcome.TapResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A tap whose answer can be waited for. */
final class TestTap {
    final CompletableFuture<TapResult> answer = new CompletableFuture<>();
    private final Executor executor;
    /** See {@link Age#arrivedAfter}. */
    long arrivedAfter = Long.MIN_VALUE;

    TestTap(Executor executor) {
        this.executor = executor;
    }

    TestTap() {
        this(Runnable::run);
    }

    PendingTap like(String post, String user) {
        long now = System.nanoTime();
        Age age = new Age(0, arrivedAfter == Long.MIN_VALUE ? now : arrivedAfter, now);
        return new PendingTap(TapRequest.plain(RegisterKey.like(post, user), true, age)) {
            @Override
            public Executor executor() {
                return executor;
            }

            @Override
            public void complete(TapResult result, Durability durability) {
                require(answer.complete(result));
            }

            @Override
            public void fail(String reason) {
                require(answer.completeExceptionally(new IllegalStateException(reason)));
            }
        };
    }

    private static void require(boolean first) {
        if (!first) {
            throw new AssertionError("answered twice");
        }
    }
}
