package dev.likewise.node.runtime.store;

import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.replication.store.StoreException;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scan that fills the cache of counters after a start, and ends when that is full. Reads are slower until
 * then, but never depend on it. Used by one thread at a time.
 */
final class Preload {

    /** The number of rows scanned between pauses. Short scans do not keep obsolete table files alive. */
    static final int PAGE_ROWS = 10_000;

    /** No shard's number begins with this byte. */
    private static final byte[] BEYOND_ROWS = {-1};

    private static final Logger LOG = LoggerFactory.getLogger(Preload.class);

    private final Database database;
    private final RowCache cache;
    private byte[] nextKey = {};
    private long rows;
    private boolean ended;

    Preload(Database database, RowCache cache) {
        this.database = database;
        this.cache = cache;
    }

    /** Scans the remaining pages. Blocks until the scan ends or the database is closed. */
    void scanRest() {
        try {
            while (!ended) {
                long begun = System.nanoTime();
                scanPage();
                if (ended) {
                    LOG.info("Preloaded {} counters", rows);
                } else {
                    // Pause for as long as the page took, so that the scan uses at most half a core.
                    LockSupport.parkNanos(System.nanoTime() - begun);
                }
            }
        } catch (IllegalStateException closed) {
            LOG.debug("{} was closed while its counters were being preloaded", database.dir());
        }
    }

    void scanPage() {
        if (ended) {
            return;
        }
        long pageEnd = rows + PAGE_ROWS;
        try {
            database.scan(Family.COUNTERS, nextKey, BEYOND_ROWS, true, (key, value) -> {
                ended = !cache.preload(key, value);
                if (++rows == pageEnd) {
                    nextKey = Keys.next(Keys.buffer().raw(key));
                }
                return !ended && rows < pageEnd;
            });
        } catch (StoreException e) {
            LOG.warn("Cannot preload the counters, so likes and page reads are slower: {}", e.getMessage());
            ended = true;
        }
        if (!ended && rows < pageEnd) {
            ended = true;
            cache.preloadedAll();
        }
    }
}
