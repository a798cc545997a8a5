package dev.likewise.node.store;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.store.Keys.Family;
import dev.likewise.replication.store.StoreException;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows which registers the store does not have. Most lookups ask for such a register: a new like has none yet, and a
 * user likes few posts of a page. The filter answers them with one read of memory, without RocksDB.
 *
 * <p>The answer "no" is always right. Each commit adds its keys before it is written. A scan adds the keys from before
 * the store was opened, and the filter says "maybe" until that scan has ended. No bit is ever cleared.
 *
 * <p>The size is fixed, so a fuller filter says "maybe" more often: for 1 absent key in 1,000 at four bytes a register,
 * and for 1 in 30 at one byte. RocksDB answers these lookups.
 *
 * <p>Safe for all threads. This is a blocked Bloom filter with blocks of one word. Source: Putze, Sanders, Singler,
 * "Cache-, Hash- and Space-Efficient Bloom Filters", 2007.
 */
final class RegisterFilter {
    /** The rows that the scan reads between two pauses. A short scan keeps no old table files alive. */
    static final int PAGE_ROWS = 10_000;

    private static final int BITS_PER_KEY = 5;
    /** The bits of a hash that choose one bit of a word. */
    private static final int POSITION_BITS = 6;

    private static final byte[] FIRST_ROW = {};
    /** No shard's number begins with this byte. */
    private static final byte[] BEYOND_ROWS = {-1};

    private static final Logger LOG = LoggerFactory.getLogger(RegisterFilter.class);

    private final Database database;
    private final AtomicLongArray words;
    private volatile boolean complete;

    // Only the scan uses these two, on one thread at a time.
    private byte[] nextRow = FIRST_ROW;
    private long scannedRows;

    /** @param bytes the size of the filter, at least 8 */
    RegisterFilter(Database database, long bytes) {
        this.database = database;
        this.words = new AtomicLongArray(Math.toIntExact(bytes / Long.BYTES));
    }

    /** Adds a key. Call this before its register is written, so that a thread that sees the commit sees the key. */
    void add(RegisterKey key) {
        long hash = hash(key);
        words.accumulateAndGet(word(hash), bits(hash), (word, bits) -> word | bits);
    }

    /** Whether the store may have a register with this key. */
    boolean mayHold(RegisterKey key) {
        long hash = hash(key);
        long bits = bits(hash);
        return !complete || (words.get(word(hash)) & bits) == bits;
    }

    /** A string keeps its hash code, so a page hashes its user once. A collision costs only a lookup. */
    private static long hash(RegisterKey key) {
        long subject = ((long) key.subject().id().hashCode() << Byte.SIZE)
                | key.subject().relation();
        return SubjectHash.mix(SubjectHash.mix(subject) + key.member().hashCode());
    }

    /** The upper half of a hash chooses the word. */
    private int word(long hash) {
        return (int) (((hash >>> Integer.SIZE) * words.length()) >>> Integer.SIZE);
    }

    /** The lower half of a hash chooses the bits. */
    private static long bits(long hash) {
        long bits = 0;
        for (int i = 0; i < BITS_PER_KEY; i++) {
            bits |= 1L << ((hash >>> (i * POSITION_BITS)) % Long.SIZE);
        }
        return bits;
    }

    /** Scans the remaining pages. Blocks until the filter is complete or the database is closed. */
    void scanRest() {
        try {
            for (long begun = System.nanoTime(); scanPage(); begun = System.nanoTime()) {
                // The pause is as long as the page, so the scan takes half of one core at most.
                LockSupport.parkNanos(System.nanoTime() - begun);
            }
            if (complete) {
                LOG.info("The register filter is in use, after a scan of {} rows", scannedRows);
            }
        } catch (IllegalStateException closed) {
            LOG.debug("{} was closed before its register filter was filled", database.dir());
        }
    }

    /** Adds the keys of the next page, and returns whether the scan goes on. */
    boolean scanPage() {
        long pageEnd = scannedRows + PAGE_ROWS;
        try {
            // A page begins with the last row of the page before. Adding a key twice changes nothing.
            database.scan(Family.EDGES, nextRow, BEYOND_ROWS, true, (row, value) -> {
                add(Family.EDGES.decode(row, () -> Keys.register(row)));
                nextRow = row;
                return ++scannedRows < pageEnd;
            });
        } catch (StoreException e) {
            LOG.warn("The register filter stays off, so likes and pages are slower: {}", e.getMessage());
            return false;
        }
        complete = scannedRows < pageEnd;
        return !complete;
    }
}
