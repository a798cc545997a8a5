package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.ShardReader;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** The posts whose rows are only on the disk of a {@link ControlledStore}, and what reading them does. Thread-safe. */
final class ColdPosts {
    private final Map<String, Runnable> reads = new ConcurrentHashMap<>();

    /** The names of the threads that have waited for the disk. */
    final Set<String> threads = ConcurrentHashMap.newKeySet();

    final AtomicInteger readsInProgress = new AtomicInteger();

    /** Evicts a post. Each read of it runs this, which may block or throw, until one has returned. */
    void evict(String post, Runnable read) {
        reads.put(post, read);
    }

    /** Evicts a post, and blocks its reads until the result is completed. */
    CompletableFuture<Void> stall(String post) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        evict(post, end::join);
        return end;
    }

    /** Returns a view of a shard that has these posts on its disk. */
    ShardReader over(ShardReader shard) {
        return (ShardReader) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ShardReader.class},
                (proxy, method, arguments) -> call(shard, method, arguments));
    }

    private Object call(ShardReader shard, Method method, Object[] arguments) throws Throwable {
        Object first = arguments == null ? null : arguments[0];
        for (Object row : first instanceof List<?> keys ? keys.toArray() : new Object[] {first}) {
            Object subject = row instanceof RegisterKey key ? key.subject() : row;
            Runnable read = subject instanceof Subject post ? reads.get(post.id()) : null;
            if (read != null && method.getName().endsWith("InMemory")) {
                return method.getReturnType() == boolean.class ? Boolean.FALSE : null;
            } else if (read != null) {
                readFromDisk(((Subject) subject).id(), read);
            }
        }
        try {
            Object result = method.invoke(shard, arguments);
            return result instanceof ShardReader view ? over(view) : result;
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private void readFromDisk(String post, Runnable read) {
        threads.add(Thread.currentThread().getName());
        readsInProgress.incrementAndGet();
        try {
            read.run();
            reads.remove(post, read);
        } finally {
            readsInProgress.decrementAndGet();
        }
    }
}
