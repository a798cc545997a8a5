package dev.likewise.node.http;

import dev.likewise.node.api.Erasure;
import dev.likewise.node.api.Erasures;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Erasures as a test says. */
final class FakeErasures implements Erasures {
    volatile String failure;

    @Override
    public CompletionStage<Orders> order(List<Erasure> erasures) {
        return orders(erasures, State.OPEN);
    }

    @Override
    public CompletionStage<Orders> look(List<Erasure> erasures) {
        return orders(erasures, State.UNKNOWN);
    }

    private CompletionStage<Orders> orders(List<Erasure> erasures, State state) {
        return answer(new Orders(
                erasures.stream()
                        .map(one -> new Progress(one.receipt(), state, 3, 2))
                        .toList(),
                List.of("eu"),
                1_000));
    }

    @Override
    public CompletionStage<ErasureAudit> audit(List<String> receipts, boolean scrub) {
        return answer(new ErasureAudit(
                receipts.stream()
                        .map(one -> new Traces(one, State.IN_FILES, 0, 0))
                        .toList(),
                0,
                Instant.parse("2026-01-31T09:30:00Z")));
    }

    private <T> CompletionStage<T> answer(T value) {
        return failure == null
                ? CompletableFuture.completedFuture(value)
                : CompletableFuture.failedFuture(new IllegalStateException(failure));
    }
}
