package dev.likewise.node.work;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.replication.store.StoredRecord;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the distinct rows that this node could not read since its start. A scan skips such a row and reports
 * it here, so that one row neither stops the scan nor disappears silently. Thread-safe.
 */
public final class UnreadableRows {
    /** The most rows that are remembered for one table. More than that is a failed disk or a bug, not a bad row. */
    public static final int ROWS_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(UnreadableRows.class);
    private static final int LOGGED_MAX = 20;

    /** Hashes, because keys hold ids that an erasure must be able to remove. */
    private final Map<String, Set<Integer>> byTable = new TreeMap<>();

    /**
     * Records a row.
     *
     * @param table the kind of row, for the log and for health
     * @param keyHash tells the rows of a table apart
     * @param reason must not contain user data
     * @return false if the row is new, and the table already has {@link #ROWS_MAX} others
     */
    public synchronized boolean add(String table, int keyHash, String reason) {
        Set<Integer> rows = byTable.computeIfAbsent(table, first -> new HashSet<>());
        if (rows.size() == ROWS_MAX) {
            return rows.contains(keyHash);
        }
        if (rows.add(keyHash) && rows.size() <= LOGGED_MAX) {
            LOG.error("Unreadable row {} in {}: {}. Run 'likewise audit'", rows.size(), table, reason);
        }
        return true;
    }

    /** Records a register that the store can decode, but whose key or body is invalid for its relation. */
    public void addMalformed(RegisterKey key) {
        add(
                "registers",
                key.hashCode(),
                "a register of relation " + key.subject().relation() + " is malformed");
    }

    /** Records a log record whose content cannot be decoded. */
    public void addLogRecord(StoredRecord record) {
        add(
                "log",
                Arrays.hashCode(record.bytes()),
                "record " + record.seq() + " of " + record.origin() + " is damaged");
    }

    /** The number of rows by table; empty if all rows were readable. */
    public synchronized SortedMap<String, Integer> counts() {
        SortedMap<String, Integer> counts = new TreeMap<>();
        byTable.forEach((table, rows) -> counts.put(table, rows.size()));
        return counts;
    }
}
