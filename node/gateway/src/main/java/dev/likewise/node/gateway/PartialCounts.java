package dev.likewise.node.gateway;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.gateway.Total.Caching;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/**
 * A gateway's cache of {@link Part}s. Thread-safe, and never blocks.
 *
 * <p>A part is fresh for the duration of the {@code count-cache} setting, or for as long as its cell pushes changes to
 * it. Parts are keyed by user range rather than by cell, so a new map never reuses a part whose range has changed.
 */
final class PartialCounts {
    /**
     * A part occupies about 400 bytes, so the cache uses at most a quarter of the heap. The least used are evicted
     * first.
     */
    private static final long PARTS_MAX = Runtime.getRuntime().maxMemory() / 1_600;

    /** With a short {@code count-cache}, repeating a fetch after every shorter wait would add to an overload. */
    static final long LONG_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Comparable, so that hash collisions do not slow down the maps. */
    private record Key(UserRange range, Subject subject) implements Comparable<Key> {
        private static final Comparator<Key> ORDER = Comparator.comparing(Key::subject)
                .thenComparingLong(key -> key.range.from())
                .thenComparingLong(key -> key.range.to());

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    private final Cells cells;
    private final long freshNanos;
    private final Doorkeeper doorkeeper;
    private final Cache<Key, Part> cache =
            Caffeine.newBuilder().maximumSize(PARTS_MAX).build();
    private final Map<Key, CompletableFuture<Part>> inFlight = new ConcurrentHashMap<>();

    /** The numbers of subjects that were served from the cache, and of parts that were requested from cells. */
    final LongAdder hits = new LongAdder();

    final LongAdder misses = new LongAdder();

    PartialCounts(Cells cells, long freshMillis) {
        this.cells = cells;
        this.freshNanos = TimeUnit.MILLISECONDS.toNanos(freshMillis);
        this.doorkeeper = new Doorkeeper(freshNanos, System.nanoTime());
    }

    /** Returns whether caching is enabled. */
    boolean isEnabled() {
        return freshNanos > 0;
    }

    /** Returns whether a read that has waited for this long can no longer rely on the flags that it already has. */
    boolean isLongWait(long nanos) {
        return nanos >= Math.max(freshNanos, LONG_WAIT_NANOS);
    }

    /** Returns all parts of a subject, or {@code null} if any of them is not fresh. */
    Total inMemory(Subject subject) {
        Total total = new Total(subject);
        fill(total, cells.map(), System.nanoTime(), missed -> true);
        return total.isComplete() ? total : null;
    }

    /** See {@link Doorkeeper#admits}. */
    boolean admits(Subject subject, long nowNanos) {
        return doorkeeper.admits(subject, nowNanos);
    }

    /**
     * Resets a total to the fresh parts that the cache has under a map, and decides whether its other parts will be
     * cached. The first part decides, so a subject that is not cached costs one lookup however many cells there are.
     *
     * @param admits whether to cache a subject whose first part is not fresh
     */
    void fill(Total total, CellMap map, long nowNanos, Predicate<Subject> admits) {
        List<Cell> all = map.cells();
        Part[] parts = new Part[all.size()];
        Caching caching = null;
        for (int i = 0; i < parts.length; i++) {
            UserRange range = all.get(i).range();
            if (!range.hasPartOf(total.subject)) {
                parts[i] = Part.NONE;
            } else if (caching != Caching.BYPASS) {
                Part cached = cache.getIfPresent(new Key(range, total.subject));
                parts[i] = cached != null && isFresh(cached, nowNanos) ? cached : null;
                if (caching == null && (parts[i] != null || admits.test(total.subject))) {
                    caching = Caching.STORE;
                } else if (caching == null) {
                    caching = cached == null ? Caching.BYPASS : Caching.EVICT;
                }
            }
        }
        total.map = map;
        total.parts = parts;
        total.caching = caching;
        if (total.isComplete()) {
            hits.increment();
        }
    }

    private boolean isFresh(Part part, long nowNanos) {
        return isEnabled()
                && (nowNanos - part.atNanos() < freshNanos
                        || (part.link().serves(false) && part.isPushed().getAsBoolean()));
    }

    /**
     * Offers a fetch of a part to concurrent reads, until it completes.
     *
     * @return the part if another read is fetching it or has just done so, or {@code null} if the caller must fetch it
     */
    CompletableFuture<Part> share(UserRange range, Subject subject, CompletableFuture<Part> fetch) {
        Key key = new Key(range, subject);
        CompletableFuture<Part> other = inFlight.putIfAbsent(key, fetch);
        if (other != null) {
            return other;
        }
        // Another fetch may have ended since the caller missed the cache. It has then already stored its part.
        Part cached = cache.getIfPresent(key);
        if (cached == null || !isFresh(cached, System.nanoTime())) {
            return null;
        }
        inFlight.remove(key);
        fetch.complete(cached);
        return fetch;
    }

    /** Ends {@link #share}. Call it before completing the fetch, so that a retry does not join its own failure. */
    void unshare(UserRange range, Subject subject) {
        inFlight.remove(new Key(range, subject));
    }

    /** Caches a part, unless a newer one has arrived on the same link. Returns the newer of the two. */
    Part put(UserRange range, Subject subject, Part part) {
        return cache.asMap().merge(new Key(range, subject), part, Part::updatedBy);
    }

    /** Updates the cache with a part that was fetched for a total, and returns the latest known version of it. */
    Part arrived(UserRange range, Total total, Part part) {
        Part cached = switch (total.caching) {
            case STORE -> put(range, total.subject, part);
            case EVICT ->
                cache.asMap()
                        .computeIfPresent(
                                new Key(range, total.subject),
                                (key, old) -> isFresh(old, part.atNanos()) ? old.updatedBy(part) : null);
            case BYPASS -> null;
        };
        return cached == null ? part : cached;
    }

    /**
     * Returns a stale part to use while its cell is unreachable, or {@link Part#UNAVAILABLE}. A stale flag could reveal
     * a count that has since been hidden, so a flag is used only if it was fresh when the outage began.
     */
    Part lastKnown(Cell cell, Subject subject) {
        Part part = cache.getIfPresent(new Key(cell.range(), subject));
        if (part == null || cells.nearest(cell) != null) {
            return Part.UNAVAILABLE;
        }
        long knownNanos = part.isPushed().getAsBoolean() ? part.link().lastMessageNanos() : part.atNanos();
        if (cells.lastServingNanos(cell) - knownNanos < freshNanos) {
            return part;
        }
        return subject.relation().isFlag() ? Part.UNAVAILABLE : part.outdated();
    }
}
