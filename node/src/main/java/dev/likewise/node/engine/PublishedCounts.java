package dev.likewise.node.engine;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Subject;
import dev.likewise.node.engine.StoreRecovery.Generation;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Supplier;

/**
 * The columns of subjects as readers see them, by shard; bounded in memory. Safe for all threads.
 *
 * <p>The sync stage publishes, in step order, what became durable. A reader that finds no entry loads it from the
 * store. The load runs under the entry's lock, and publishing waits for it: so an old load never overwrites newer
 * columns. A load can see commits that the running sync makes durable; it is then ahead by that one sync.
 *
 * <p>Each key has the number of its {@link Generation}. So columns from a store that failed are never served after the
 * recovery, even if their load ends late.
 *
 * <p>Columns that the count lane brought ahead of their records are kept apart, so that the cache equals the store.
 * Readers see both merged. They read the early columns first: these leave only after equal or later columns were
 * published, so a reader never sees a count go back.
 */
final class PublishedCounts {
    /** The approximate memory of an entry without its id and columns. */
    private static final int ENTRY_BYTES = 250;

    private static final int COLUMN_BYTES = 50;

    private record Key(int generation, int epoch, int shard, Subject subject) {}

    private record EarlyKey(int generation, int shard, Subject subject) {}

    private final Cache<Key, PnVector> entries;
    private final Map<EarlyKey, PnVector> early = new ConcurrentHashMap<>();
    /** How often each shard's entries were forgotten. */
    private final AtomicIntegerArray epochs;

    /**
     * @param shards the number of shards
     * @param bytesMax the approximate limit of the cache
     */
    PublishedCounts(int shards, long bytesMax) {
        epochs = new AtomicIntegerArray(shards);
        entries = Caffeine.newBuilder()
                .maximumWeight(bytesMax)
                .weigher(PublishedCounts::bytes)
                // Run maintenance on the calling thread: waking another one costs more than the work.
                .executor(Runnable::run)
                .build();
    }

    private static int bytes(Key key, PnVector columns) {
        return ENTRY_BYTES + key.subject().id().length() + COLUMN_BYTES * columns.size();
    }

    private Key key(int generation, int shard, Subject subject) {
        return new Key(generation, epochs.get(shard), shard, subject);
    }

    /** Publishes durable columns. Only the sync stage uses this. */
    void publish(int generation, int shard, Subject subject, PnVector columns) {
        entries.put(key(generation, shard, subject), columns);
    }

    /**
     * Publishes columns that are ahead of their records; {@link PnVector#EMPTY} removes them. Only the sync stage uses
     * this.
     */
    void publishEarly(int generation, int shard, Subject subject, PnVector columns) {
        EarlyKey key = new EarlyKey(generation, shard, subject);
        if (columns.isEmpty()) {
            early.remove(key);
        } else {
            early.put(key, columns);
        }
    }

    /**
     * Forgets a shard's entries, because a step changed columns without publishing them. A load under way may have read
     * the store before the step; its result gets the old epoch and is never found. Only the sync stage uses this.
     */
    void forget(int shard) {
        epochs.incrementAndGet(shard);
        entries.asMap().keySet().removeIf(key -> key.shard() == shard);
    }

    /** The columns from memory, or from {@code load}; blocks for the load. */
    PnVector get(int generation, int shard, Subject subject, Supplier<PnVector> load) {
        PnVector ahead = early(generation, shard, subject);
        Key key = key(generation, shard, subject);
        PnVector found = entries.getIfPresent(key);
        return PnVector.merge(found != null ? found : entries.get(key, absent -> load.get()), ahead);
    }

    /** The columns from memory, or null if they are not there. Never blocks. */
    PnVector getIfPresent(int generation, int shard, Subject subject) {
        PnVector ahead = early(generation, shard, subject);
        PnVector found = entries.getIfPresent(key(generation, shard, subject));
        return found == null ? null : PnVector.merge(found, ahead);
    }

    private PnVector early(int generation, int shard, Subject subject) {
        // The map is nearly always empty, and then needs no key.
        return early.isEmpty()
                ? PnVector.EMPTY
                : early.getOrDefault(new EarlyKey(generation, shard, subject), PnVector.EMPTY);
    }

    /** Frees the memory of earlier generations. */
    void clearBefore(int generation) {
        entries.invalidateAll();
        early.keySet().removeIf(key -> key.generation() < generation);
    }
}
