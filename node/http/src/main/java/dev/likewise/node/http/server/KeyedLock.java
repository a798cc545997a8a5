package dev.likewise.node.http.server;

import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A lock for each key that blocks no thread: work waits in a queue until the key is free, in the order of the calls.
 * Safe for all threads.
 *
 * @param <K> what is locked
 */
public final class KeyedLock<K> {
    /** The work that waits for a key; a key without an entry is free. */
    private final Map<K, Queue<Consumer<Runnable>>> waiting = new ConcurrentHashMap<>();

    /**
     * Does some work as soon as the key is free.
     *
     * @param work gets a callback that releases the key, to be run once. It runs on this thread if the key is free,
     *     else on the thread that releases the key. It must not throw.
     */
    public void acquire(K key, Consumer<Runnable> work) {
        boolean[] free = new boolean[1];
        waiting.compute(key, (same, queue) -> {
            free[0] = queue == null;
            if (free[0]) {
                return new ArrayDeque<>();
            }
            queue.add(work);
            return queue;
        });
        if (free[0]) {
            work.accept(() -> release(key));
        }
    }

    /** Does the work of a request as soon as the key is free. The response releases the key. The work may throw. */
    public void acquire(K key, Responder responder, Consumer<Responder> work) {
        acquire(key, release -> {
            Responder releasing = new Releasing(responder, release, new AtomicBoolean());
            releasing.guard(() -> work.accept(releasing));
        });
    }

    private record Releasing(Responder delegate, Runnable release, AtomicBoolean released)
            implements Responder, Requester.Delegating {
        @Override
        public void respond(Response response) {
            delegate.respond(response);
            releaseOnce();
        }

        @Override
        public void reject(ServiceException problem) {
            delegate.reject(problem);
            releaseOnce();
        }

        private void releaseOnce() {
            if (released.compareAndSet(false, true)) {
                release.run();
            }
        }
    }

    private void release(K key) {
        List<Consumer<Runnable>> next = new ArrayList<>(1);
        waiting.computeIfPresent(key, (same, queue) -> {
            Consumer<Runnable> first = queue.poll();
            if (first == null) {
                return null;
            }
            next.add(first);
            return queue;
        });
        next.forEach(work -> work.accept(() -> release(key)));
    }
}
