package dev.likewise.node.runtime.engine;

import dev.likewise.node.budget.DelayLimit;
import dev.likewise.node.runtime.engine.Mailbox.ShardInput;
import dev.likewise.replication.replica.Input;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps writes out of the mailboxes until their {@link Prefetch} has ended. Reads end in any order, so a write also waits
 * for the earlier writes of its element, which is usually a user. It never waits for those of other elements, unless
 * they are in its group. The capacity of the mailboxes bounds the waiting writes. Thread-safe.
 */
final class WaitingWrites {
    /** While many single writes are waiting, those that would wait longer than this are shed. */
    private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    /** The waiting time of one single write. Compared by identity. */
    private static final class Wait {
        private final long startNanos;

        private Wait(long startNanos) {
            this.startNanos = startNanos;
        }
    }

    private final LongSupplier nanos;

    /** For each element with a waiting write: completes when its newest write is in a mailbox. Changed under the lock. */
    private final Map<String, CompletableFuture<Void>> newest = new ConcurrentHashMap<>();

    /** Oldest first. Guarded by this. */
    private final Set<Wait> singles = new LinkedHashSet<>();

    /** @param nanos a monotonic clock */
    WaitingWrites(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Returns whether any of these writes must wait for an earlier one. */
    boolean hasPredecessor(List<ShardInput> group) {
        if (!newest.isEmpty()) {
            for (ShardInput write : group) {
                if (newest.containsKey(elementOf(write))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether a further single write would wait too long, because the disk is saturated or has stalled. */
    synchronized boolean isOverloaded() {
        return singles.size() >= DelayLimit.SHORT_QUEUE
                && nanos.getAsLong() - singles.iterator().next().startNanos > WAIT_NANOS_MAX;
    }

    /**
     * Runs {@code enqueue} once a group's rows are loaded and its predecessors are enqueued. Never blocks.
     *
     * @param single whether a user is waiting for it; see {@link #isOverloaded}
     */
    synchronized void add(List<ShardInput> group, boolean single, CompletableFuture<Void> loaded, Runnable enqueue) {
        List<CompletableFuture<Void>> awaited = new ArrayList<>(List.of(loaded));
        for (ShardInput write : group) {
            CompletableFuture<Void> predecessor = newest.get(elementOf(write));
            if (predecessor != null) {
                awaited.add(predecessor);
            }
        }
        CompletableFuture<Void> enqueued = CompletableFuture.allOf(awaited.toArray(CompletableFuture<?>[]::new))
                .whenComplete((ready, failure) -> enqueue.run());
        group.forEach(write -> newest.put(elementOf(write), enqueued));
        Wait wait = new Wait(nanos.getAsLong());
        if (single) {
            singles.add(wait);
        }
        enqueued.whenComplete((done, failure) -> remove(group, enqueued, wait));
    }

    private synchronized void remove(List<ShardInput> group, CompletableFuture<Void> enqueued, Wait wait) {
        group.forEach(write -> newest.remove(elementOf(write), enqueued));
        singles.remove(wait);
    }

    private static String elementOf(ShardInput write) {
        return ((Input.LocalWrite) write.input()).key().element();
    }
}
