package dev.likewise.node.http;

import dev.likewise.node.api.Divisions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A division that begins and never ends, or fails as a test says. */
final class FakeDivisions implements Divisions {
    volatile RuntimeException failure;
    private volatile Progress progress = Progress.NONE;

    @Override
    public CompletionStage<Progress> divide(String into, List<String> urls) {
        return order("handing-over", into);
    }

    @Override
    public CompletionStage<Progress> giveUp() {
        return order("giving-up", progress.into());
    }

    private CompletionStage<Progress> order(String step, String into) {
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        progress = new Progress(step, "main", into, List.of("eu/eu-1/1 has not answered yet"), 0, 3);
        return CompletableFuture.completedFuture(progress);
    }

    @Override
    public Progress progress() {
        return progress;
    }
}
