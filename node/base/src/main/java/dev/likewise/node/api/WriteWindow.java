package dev.likewise.node.api;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Submits one client's writes in order, with a limit on how many are in flight, so that the writes of other clients can
 * be interleaved. While the mailboxes are full, it pauses and retries. Confined to one event loop.
 *
 * @param <T> the value that the caller associates with each write
 */
public final class WriteWindow<T> {
    private static final long PAUSE_MILLIS = 5;

    /** If no write has been accepted for this long, the waiting ones are rejected. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Writes writes;
    private final Executor loop;
    private final int size;
    private final boolean yields;
    private final BiConsumer<T, Writes.SubmitResult> rejected;
    private final Runnable resumed;
    private List<T> items = new ArrayList<>();
    private List<PendingWrite> queue = new ArrayList<>();
    private int next;
    private int inFlight;
    private boolean paused;
    private long progressNanos;

    /**
     * @param size the maximum number of writes in flight
     * @param yields whether to pause as soon as the writers are {@linkplain Writes#isBusy busy}, rather than full
     * @param rejected receives each write that will not be submitted
     * @param resumed runs after a pause, and must call {@link #flush}
     */
    public WriteWindow(
            Writes writes,
            Executor loop,
            int size,
            boolean yields,
            BiConsumer<T, Writes.SubmitResult> rejected,
            Runnable resumed) {
        this.writes = writes;
        this.loop = loop;
        this.size = size;
        this.yields = yields;
        this.rejected = rejected;
        this.resumed = resumed;
    }

    /** Queues a write. Its handlers must call {@link #completed}. */
    public void add(T item, PendingWrite write) {
        if (queue.isEmpty()) {
            progressNanos = System.nanoTime();
        }
        items.add(item);
        queue.add(write);
    }

    /** Submits as many queued writes as there is room for. */
    public void flush() {
        while (!paused && next < queue.size() && inFlight < size) {
            int count = Math.min(queue.size() - next, size - inFlight);
            int accepted = yields && writes.isBusy() ? 0 : writes.submit(queue.subList(next, next + count));
            inFlight += accepted;
            next += accepted;
            if (accepted > 0) {
                progressNanos = System.nanoTime();
            }
            if (accepted < count) {
                rejectNextOrPause();
            }
        }
        if (next > 0 && next == queue.size()) {
            // Allocate new lists, because the old ones would keep their peak capacity for the life of the connection.
            items = new ArrayList<>();
            queue = new ArrayList<>();
            next = 0;
        }
    }

    private void rejectNextOrPause() {
        if (writes.rejection().isPresent()) {
            rejected.accept(items.get(next++), Writes.SubmitResult.NOT_WRITABLE);
        } else if (!queue.get(next).fits(writes.range())) {
            rejected.accept(items.get(next++), Writes.SubmitResult.MISDIRECTED);
        } else if (System.nanoTime() - progressNanos > STALL_NANOS) {
            rejected.accept(items.get(next++), Writes.SubmitResult.OVERLOADED);
        } else {
            items.subList(0, next).clear();
            queue.subList(0, next).clear();
            next = 0;
            paused = true;
            CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS, loop)
                    .execute(() -> {
                        paused = false;
                        resumed.run();
                    });
        }
    }

    /** Records that a submitted write has completed, and returns how many remain in flight. */
    public int completed() {
        return --inFlight;
    }

    /** Returns whether no write is queued or in flight. */
    public boolean isEmpty() {
        return queue.isEmpty() && inFlight == 0;
    }
}
