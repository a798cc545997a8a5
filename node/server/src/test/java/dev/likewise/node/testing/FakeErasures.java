package dev.likewise.node.testing;

import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.feature.erasure.Erasures;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Erasures whose results the test controls. */
public final class FakeErasures implements Erasures {
    public volatile String failure;

    @Override
    public CompletionStage<ErasureRequests> erase(List<Erasure> erasures) {
        return orders(erasures, ErasureState.OPEN);
    }

    @Override
    public CompletionStage<ErasureRequests> status(List<Erasure> erasures) {
        return orders(erasures, ErasureState.UNKNOWN);
    }

    private CompletionStage<ErasureRequests> orders(List<Erasure> erasures, ErasureState state) {
        return response(new ErasureRequests(
                erasures.stream()
                        .map(one -> new Erasures.Progress(one.proof(), state, 3, 2, 1))
                        .toList(),
                List.of("eu/eu-1/1"),
                List.of("eu/eu-1/1"),
                1_000));
    }

    @Override
    public CompletionStage<ErasureAudit> audit(List<String> proofs, boolean scrub) {
        return response(new ErasureAudit(
                proofs.stream()
                        .map(one -> new ErasureFindings(one, ErasureState.IN_FILES, 0, 0))
                        .toList(),
                0,
                Instant.parse("2026-01-31T09:30:00Z")));
    }

    private <T> CompletionStage<T> response(T value) {
        return failure == null
                ? CompletableFuture.completedFuture(value)
                : CompletableFuture.failedFuture(new IllegalStateException(failure));
    }

    @Override
    public void start() {}

    @Override
    public void close() {}
}
