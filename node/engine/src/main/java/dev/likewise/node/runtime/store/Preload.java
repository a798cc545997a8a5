package dev.likewise.node.runtime.store;

import dev.likewise.node.runtime.store.Database.RowVisitor;
import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.replication.store.StoreException;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A scan of one sharded column family that fills an in-memory structure after a start. Reads are slower until it ends,
 * but never depend on it. Used by one thread at a time.
 */
final class Preload {

    /** The number of rows scanned between pauses. Short scans do not keep obsolete table files alive. */
    static final int PAGE_ROWS = 10_000;

    /** No shard's number begins with this byte. */
    private static final byte[] BEYOND_ROWS = {-1};

    private static final Logger LOG = LoggerFactory.getLogger(Preload.class);

    private final Database database;
    private final Family family;
    private final RowVisitor visitor;
    private final Runnable completed;
    private byte[] nextKey = {};
    private long rows;
    private boolean ended;

    /**
     * @param visitor receives each row, and may abandon the scan
     * @param completed called once the visitor has seen all rows
     */
    Preload(Database database, Family family, RowVisitor visitor, Runnable completed) {
        this.database = database;
        this.family = family;
        this.visitor = visitor;
        this.completed = completed;
    }

    /** Scans the remaining pages. Blocks until the scan ends or the database is closed. */
    void scanRest() {
        try {
            while (!ended) {
                long begun = System.nanoTime();
                scanPage();
                if (ended) {
                    LOG.info("Preloaded {} rows of {}", rows, family.label());
                } else {
                    // Pause for as long as the page took, so that the scan uses at most half a core.
                    LockSupport.parkNanos(System.nanoTime() - begun);
                }
            }
        } catch (IllegalStateException closed) {
            LOG.debug("{} was closed while {} were being preloaded", database.dir(), family.label());
        }
    }

    void scanPage() {
        long pageEnd = rows + PAGE_ROWS;
        try {
            database.scan(family, nextKey, BEYOND_ROWS, true, (key, value) -> {
                ended = !visitor.visit(key, value);
                if (++rows == pageEnd) {
                    nextKey = Keys.next(Keys.buffer().raw(key));
                }
                return !ended && rows < pageEnd;
            });
        } catch (StoreException e) {
            LOG.warn("Cannot preload {}, so likes and page reads are slower: {}", family.label(), e.getMessage());
            ended = true;
        }
        if (!ended && rows < pageEnd) {
            ended = true;
            completed.run();
        }
    }
}
