package dev.likewise.node.service;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/** A point in time on a monotonic clock that tests can stop. */
record Deadline(LongSupplier nanos, long atNanos) {
    static Deadline after(Duration timeout, LongSupplier nanos) {
        return new Deadline(nanos, nanos.getAsLong() + timeout.toNanos());
    }

    /** Like {@link CompletableFuture#orTimeout}: fails the future if it is incomplete at the deadline, and returns it. */
    <T> CompletableFuture<T> limit(CompletableFuture<T> future) {
        long left = atNanos - nanos.getAsLong();
        if (left <= 0) {
            future.completeExceptionally(new TimeoutException());
        } else if (!future.isDone()) {
            future.copy().completeOnTimeout(null, left, TimeUnit.NANOSECONDS).thenRun(() -> limit(future));
        }
        return future;
    }
}
