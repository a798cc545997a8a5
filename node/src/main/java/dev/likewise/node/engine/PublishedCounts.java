package dev.likewise.node.engine;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Subject;
import dev.likewise.node.engine.StoreRecovery.Generation;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;

/**
 * The columns of subjects as readers see them, by shard; bounded in memory. Safe for all threads.
 *
 * <p>The sync stage publishes, in step order, what became durable. A reader that finds no entry loads it from the
 * store. Publishing does not wait for a load, and an old load never overwrites newer columns: see
 * {@link ColumnsCache}. A load can see commits that the running sync makes durable; it is then ahead by that one
 * sync.
 *
 * <p>Each key has the number of its {@link Generation}. So columns from a store that failed are never served after the
 * recovery, even if their load ends late.
 *
 * <p>Columns that the count lane brought ahead of their records are kept apart, so that the cache equals the store.
 * Readers see both merged. They read the early columns first: these leave only after equal or later columns were
 * published, so a reader never sees a count go back.
 */
final class PublishedCounts {
    /** Comparable, so that colliding ids do not make the map slow. */
    private record EarlyKey(int generation, int shard, Subject subject) implements Comparable<EarlyKey> {
        private static final Comparator<EarlyKey> ORDER = Comparator.comparing(EarlyKey::subject)
                .thenComparingInt(EarlyKey::shard)
                .thenComparingInt(EarlyKey::generation);

        @Override
        public int compareTo(EarlyKey other) {
            return ORDER.compare(this, other);
        }
    }

    private final long shardBytesMax;
    private final AtomicReferenceArray<ColumnsCache> caches;
    private final Map<EarlyKey, PnVector> early = new ConcurrentHashMap<>();

    /**
     * @param shards the number of shards
     * @param bytesMax the approximate limit of the cache
     */
    PublishedCounts(int shards, long bytesMax) {
        shardBytesMax = bytesMax / shards;
        caches = new AtomicReferenceArray<>(shards);
        forgetAll();
    }

    /** Publishes durable columns. Only the sync stage uses this. */
    void publish(int generation, int shard, Subject subject, PnVector columns) {
        caches.get(shard).put(generation, subject, columns);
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
     * the store before the step; its result goes to the old cache and is never found.
     */
    void forget(int shard) {
        caches.set(shard, new ColumnsCache(shardBytesMax));
    }

    private void forgetAll() {
        for (int shard = 0; shard < caches.length(); shard++) {
            forget(shard);
        }
    }

    /** The columns from memory, or from {@code load}; blocks for the load. */
    PnVector get(int generation, int shard, Subject subject, Supplier<PnVector> load) {
        PnVector ahead = early(generation, shard, subject);
        return PnVector.merge(caches.get(shard).get(generation, subject, load), ahead);
    }

    /** See {@link ColumnsCache#readAhead}. */
    void readAhead(int generation, int shard, ColumnsCache.Pages pages) {
        caches.get(shard).readAhead(generation, pages);
    }

    /** The columns from memory, or null if they are not there. Never blocks. */
    PnVector getIfPresent(int generation, int shard, Subject subject) {
        PnVector ahead = early(generation, shard, subject);
        PnVector found = caches.get(shard).get(generation, subject);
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
        forgetAll();
        early.keySet().removeIf(key -> key.generation() < generation);
    }
}
