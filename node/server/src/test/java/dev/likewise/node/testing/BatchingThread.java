package dev.likewise.node.testing;

import dev.likewise.node.api.PendingWrite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;

/** Completes taps as the group commit does: on a separate thread, all waiting taps together, grouped by event loop. */
public final class BatchingThread implements MemoryNode.Delivery, AutoCloseable {
    private final BlockingQueue<Waiting> queue = new LinkedBlockingQueue<>();
    private final Thread thread = new Thread(this::run, "fake-sync");

    public BatchingThread() {
        thread.start();
    }

    @Override
    public void deliver(PendingWrite pending, Runnable completion) {
        queue.add(new Waiting(pending.executor(), completion));
    }

    private void run() {
        List<Waiting> batch = new ArrayList<>();
        try {
            while (true) {
                batch.add(queue.take());
                queue.drainTo(batch);
                Map<Executor, List<Runnable>> byLoop = new HashMap<>();
                batch.forEach(one ->
                        byLoop.computeIfAbsent(one.loop, l -> new ArrayList<>()).add(one.completion));
                byLoop.forEach((loop, all) -> loop.execute(() -> all.forEach(Runnable::run)));
                batch.clear();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    private record Waiting(Executor loop, Runnable completion) {}
}
