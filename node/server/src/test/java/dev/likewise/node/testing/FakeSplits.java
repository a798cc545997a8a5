package dev.likewise.node.testing;

import dev.likewise.node.api.Splits;
import dev.likewise.replication.cells.SplitProgress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A split that starts and never completes, or fails as the test specifies. */
public final class FakeSplits implements Splits {
    public volatile RuntimeException failure;
    private volatile SplitProgress progress = SplitProgress.NONE;

    @Override
    public CompletionStage<SplitProgress> split(String into, List<String> urls) {
        return request("handing-over", into);
    }

    @Override
    public CompletionStage<SplitProgress> abort() {
        return request("aborting", progress.into());
    }

    @Override
    public CompletionStage<SavedWrites> recover(boolean allowEmpty) {
        return request("dropping", "").thenApply(started -> SavedWrites.NONE);
    }

    private CompletionStage<SplitProgress> request(String step, String into) {
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        progress = new SplitProgress(step, "main", into, List.of("eu/eu-1/1 is not connected"), 0, 3);
        return CompletableFuture.completedFuture(progress);
    }

    @Override
    public SplitProgress progress() {
        return progress;
    }
}
