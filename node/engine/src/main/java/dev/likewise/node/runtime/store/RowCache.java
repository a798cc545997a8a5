package dev.likewise.node.runtime.store;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A write-through cache for the small rows of one column family, in their encoded form. As objects in a map, a post's
 * counter would occupy 300 bytes in ten places on the heap; here it occupies about 25 contiguous bytes, and an update
 * allocates nothing (ADR 0025). Thread-safe.
 *
 * <p>The hash of a key selects a bucket, whose entries are ordered by popularity. A new entry starts in the lower half,
 * each use moves an entry up by one place, and a full bucket evicts from the bottom. Rows that are used once or twice,
 * as by a crawler or a backlog of deltas, therefore displace only each other. This is the CLIMB policy (Aven, Coffman
 * and Kogan, "Stochastic Analysis of Computer Storage", 1987).
 *
 * <pre>
 * bucket: used bytes (2) | has evicted (1) | entries, least popular first
 * entry:  key length (2) | value length + 1, or 0 for an absent row (2) | key | value
 * </pre>
 *
 * <p>A bucket is <em>complete</em> until it first evicts an entry. The owner must {@link #put} every change, so once
 * all stored rows have been {@linkplain #preload preloaded}, a key that is missing from a complete bucket has no row.
 */
final class RowCache {

    /** The maximum size of a bucket. Only a bucket with a single entry can exceed it. */
    private static final int BUCKET_BYTES = 512;
    /** The size of an array's header, of the reference to it, and of its count of writes. */
    private static final int BUCKET_OVERHEAD_BYTES = 28;

    /** A new entry is placed above this many bytes of entries, so that it lasts until its row has been used. */
    private static final int PROBATION_BYTES = BUCKET_BYTES / 4;

    private static final int GROWTH_BYTES = 64;
    private static final int ENTRY_BYTES_MAX = 1 << 14;
    private static final int HAS_EVICTED_AT = 2;
    private static final int FIRST_ENTRY_AT = 3;
    private static final int ENTRY_HEADER_BYTES = 4;
    private static final int STRIPES = 256;
    private static final VarHandle U16 = MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.nativeOrder());

    /** Null until first used. */
    private final byte[][] buckets;

    /** The number of writes to each bucket, which tells a load whether one may have overtaken it. */
    private final int[] writes;

    /** Each is the lock of some buckets. */
    private final Object[] stripes = Stream.generate(Object::new).limit(STRIPES).toArray();

    private volatile boolean preloaded;
    private volatile boolean hasEvicted;
    /** The number of rows that did not fit. Used only by the preloading thread. */
    private long overflows;

    /** @param bytesMax the approximate size limit; there is always at least one bucket */
    RowCache(long bytesMax) {
        buckets = new byte[Math.toIntExact(Math.max(1, bytesMax / (BUCKET_BYTES + BUCKET_OVERHEAD_BYTES)))][];
        writes = new int[buckets.length];
    }

    private int indexOf(byte[] key, int from, int to) {
        return (int) ((Integer.toUnsignedLong(Keys.hash(key, from, to)) * buckets.length) >>> Integer.SIZE);
    }

    /** Returns whether {@link #find} would know a row. It is cheaper, and does not count as a use. */
    boolean knows(Supplier<byte[]> row) {
        if (preloaded && !hasEvicted) {
            return true;
        }
        byte[] key = row.get();
        int index = indexOf(key, 0, key.length);
        synchronized (stripes[index % STRIPES]) {
            return entryOf(buckets[index], key, 0, key.length) >= 0 || (preloaded && isComplete(buckets[index]));
        }
    }

    /** Looks a row up without blocking on the disk. */
    Lookup find(byte[] key) {
        int index = indexOf(key, 0, key.length);
        synchronized (stripes[index % STRIPES]) {
            return find(buckets[index], key);
        }
    }

    private Lookup find(byte[] bucket, byte[] key) {
        int at = entryOf(bucket, key, 0, key.length);
        if (at < 0) {
            return preloaded && isComplete(bucket) ? Lookup.ABSENT : Lookup.UNKNOWN;
        }
        int valueStart = at + ENTRY_HEADER_BYTES + key.length;
        Lookup found = u16(bucket, at + 2) == 0
                ? Lookup.ABSENT
                : Lookup.of(Arrays.copyOfRange(bucket, valueStart, entryEnd(bucket, at)));
        // While everything fits, the order does not matter.
        if (!isComplete(bucket)) {
            promote(bucket, at);
        }
        return found;
    }

    /** Swaps an entry with the one above it. */
    private static void promote(byte[] bucket, int at) {
        int above = entryEnd(bucket, at);
        if (above < used(bucket)) {
            byte[] entry = Arrays.copyOfRange(bucket, at, above);
            int aboveLength = entryEnd(bucket, above) - above;
            System.arraycopy(bucket, above, bucket, at, aboveLength);
            System.arraycopy(entry, 0, bucket, at + aboveLength, entry.length);
        }
    }

    /** Returns a row's value, or null if there is no such row. Calls {@code load} on a miss, without holding a lock. */
    byte[] get(byte[] key, Supplier<byte[]> load) {
        int index = indexOf(key, 0, key.length);
        Object stripe = stripes[index % STRIPES];
        int writesBefore;
        synchronized (stripe) {
            Lookup cached = find(buckets[index], key);
            if (cached.isKnown()) {
                return cached.value();
            }
            writesBefore = writes[index];
        }
        byte[] value = load.get();
        synchronized (stripe) {
            if (writes[index] == writesBefore) {
                store(index, key, value);
            }
        }
        return value;
    }

    /** Caches the {@link Change} at this offset, which must be a put or a delete and already be readable in the store. */
    void put(byte[] bytes, int at) {
        int keyEnd = Change.keyEnd(bytes, at);
        int index = indexOf(bytes, Change.keyStart(at), keyEnd);
        synchronized (stripes[index % STRIPES]) {
            writes[index]++;
            int valueLength = Change.operation(bytes, at) == Change.PUT ? Change.end(bytes, at) - keyEnd : -1;
            store(index, bytes, Change.keyStart(at), keyEnd, valueLength);
        }
    }

    /**
     * Offers a row that a scan has found, which may be outdated by now.
     *
     * @return false once the cache is nearly full, so that the scan should stop
     */
    boolean preload(byte[] key, byte[] value) {
        int index = indexOf(key, 0, key.length);
        synchronized (stripes[index % STRIPES]) {
            byte[] bucket = buckets[index];
            if (!isComplete(bucket)) {
                // A newer value may have been evicted.
                overflows++;
            } else if (entryOf(bucket, key, 0, key.length) < 0) {
                store(index, key, value);
            }
        }
        return overflows <= buckets.length;
    }

    /** Call this once {@link #preload} has seen every stored row. */
    void preloadedAll() {
        preloaded = true;
    }

    private void store(int index, byte[] key, byte[] value) {
        byte[] row = key;
        if (value != null) {
            row = Arrays.copyOf(key, key.length + value.length);
            System.arraycopy(value, 0, row, key.length, value.length);
        }
        store(index, row, 0, key.length, value == null ? -1 : value.length);
    }

    /**
     * Replaces the entry of the key in {@code row[from, to)}, which keeps its place. The value follows the key; its
     * length is -1 if absent.
     */
    private void store(int index, byte[] row, int from, int to, int valueLength) {
        byte[] bucket = buckets[index];
        if (bucket == null) {
            bucket = new byte[GROWTH_BYTES];
            setUsed(bucket, FIRST_ENTRY_AT);
        }
        int old = entryOf(bucket, row, from, to);
        if (old >= 0) {
            remove(bucket, old);
        }
        int length = ENTRY_HEADER_BYTES + to - from + Math.max(0, valueLength);
        if (length > ENTRY_BYTES_MAX) {
            bucket[HAS_EVICTED_AT] = 1;
        } else {
            int above = old >= 0 ? used(bucket) - old : -1;
            bucket = withRoom(bucket, length);
            int at = old >= 0 ? Math.max(FIRST_ENTRY_AT, used(bucket) - above) : placeOfNewEntry(bucket);
            System.arraycopy(bucket, at, bucket, at + length, used(bucket) - at);
            U16.set(bucket, at, (char) (to - from));
            U16.set(bucket, at + 2, (char) (valueLength + 1));
            System.arraycopy(row, from, bucket, at + ENTRY_HEADER_BYTES, length - ENTRY_HEADER_BYTES);
            setUsed(bucket, used(bucket) + length);
        }
        if (!hasEvicted && !isComplete(bucket)) {
            hasEvicted = true;
        }
        if (buckets[index] != bucket) {
            // Storing even an unchanged reference would make the garbage collector rescan this part of the array.
            buckets[index] = bucket;
        }
    }

    private static int placeOfNewEntry(byte[] bucket) {
        int at = FIRST_ENTRY_AT;
        while (at < Math.min(used(bucket), PROBATION_BYTES)) {
            at = entryEnd(bucket, at);
        }
        return at;
    }

    private static byte[] withRoom(byte[] bucket, int length) {
        while (used(bucket) > FIRST_ENTRY_AT && used(bucket) + length > BUCKET_BYTES) {
            remove(bucket, FIRST_ENTRY_AT);
            bucket[HAS_EVICTED_AT] = 1;
        }
        int needed = used(bucket) + length;
        boolean fits = needed <= bucket.length && bucket.length < Math.max(needed, BUCKET_BYTES) + GROWTH_BYTES;
        return fits ? bucket : Arrays.copyOf(bucket, (needed + GROWTH_BYTES - 1) / GROWTH_BYTES * GROWTH_BYTES);
    }

    private static void remove(byte[] bucket, int at) {
        int end = entryEnd(bucket, at);
        System.arraycopy(bucket, end, bucket, at, used(bucket) - end);
        setUsed(bucket, used(bucket) - (end - at));
    }

    /** Returns the offset of the entry with the key in {@code key[from, to)}, or -1. */
    private static int entryOf(byte[] bucket, byte[] key, int from, int to) {
        int used = bucket == null ? 0 : used(bucket);
        for (int at = FIRST_ENTRY_AT; at < used; at = entryEnd(bucket, at)) {
            int keyStart = at + ENTRY_HEADER_BYTES;
            if (Arrays.equals(bucket, keyStart, keyStart + u16(bucket, at), key, from, to)) {
                return at;
            }
        }
        return -1;
    }

    private static int entryEnd(byte[] bucket, int at) {
        return at + ENTRY_HEADER_BYTES + u16(bucket, at) + Math.max(0, u16(bucket, at + 2) - 1);
    }

    private static boolean isComplete(byte[] bucket) {
        return bucket == null || bucket[HAS_EVICTED_AT] == 0;
    }

    private static int used(byte[] bucket) {
        return u16(bucket, 0);
    }

    private static void setUsed(byte[] bucket, int used) {
        U16.set(bucket, 0, (char) used);
    }

    private static int u16(byte[] bucket, int at) {
        return (char) U16.get(bucket, at);
    }
}
