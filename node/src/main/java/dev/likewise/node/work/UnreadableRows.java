package dev.likewise.node.work;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.StoredDelta;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjIntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the distinct rows that this node could not read since its start. A scan skips such a row and reports
 * it here, so that one row neither stops the scan nor disappears silently. Thread-safe.
 */
public final class UnreadableRows {
    /** The maximum number of rows tracked per table. More than that indicates a failed disk or a bug. */
    public static final int ROWS_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(UnreadableRows.class);
    private static final int LOGGED_MAX = 20;

    /** Holds hashes, because keys contain ids that an erasure must be able to remove. */
    private final Map<String, Set<Integer>> byTable = new TreeMap<>();

    /** The hashes of the subjects that were passed to the listener. */
    private final Set<Integer> announced = ConcurrentHashMap.newKeySet();

    private volatile ObjIntConsumer<Subject> listener;

    /** Sets who is told the subject and the shard of an undecodable counter, once. It must not block. */
    public void onUnreadableCounter(ObjIntConsumer<Subject> newListener) {
        listener = newListener;
    }

    /** Requests the repair of a counter that {@link #add} has recorded. */
    public void announceCounter(Subject subject, int shard) {
        if (listener != null && announced.add(Objects.hash(subject, shard))) {
            listener.accept(subject, shard);
        }
    }

    /**
     * Records an unreadable row.
     *
     * @param table the kind of row, for the log and for health checks
     * @param keyHash identifies the row within its table
     * @param reason must not contain user data
     * @return false if the row is new and the table already has {@link #ROWS_MAX} others
     */
    public synchronized boolean add(String table, int keyHash, String reason) {
        Set<Integer> rows = byTable.computeIfAbsent(table, first -> new HashSet<>());
        if (rows.size() == ROWS_MAX) {
            return rows.contains(keyHash);
        }
        if (rows.add(keyHash) && rows.size() <= LOGGED_MAX) {
            LOG.error("Unreadable row {} in {}: {}. Run 'likewise cluster audit'", rows.size(), table, reason);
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

    /** Records a delta that cannot be decoded. */
    public void addDelta(StoredDelta delta) {
        add("log", Arrays.hashCode(delta.bytes()), "delta " + delta.seq() + " of " + delta.origin() + " is damaged");
    }

    /** Returns the number of rows by table, which is empty if all rows were readable. */
    public synchronized SortedMap<String, Integer> counts() {
        SortedMap<String, Integer> counts = new TreeMap<>();
        byTable.forEach((table, rows) -> counts.put(table, rows.size()));
        return counts;
    }
}
