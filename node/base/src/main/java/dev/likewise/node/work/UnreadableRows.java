package dev.likewise.node.work;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.replication.store.StoredDelta;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjIntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the distinct rows that this node could not read since its start. A scan skips such a row and reports
 * it here, so that one row neither stops the scan nor disappears silently. Thread-safe.
 */
public final class UnreadableRows implements Monitored {
    /** The maximum number of rows tracked per table. More than that indicates a failed disk or a bug. */
    public static final int ROWS_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(UnreadableRows.class);
    private static final int LOGGED_MAX = 20;

    /** Holds hashes, because keys contain ids that an erasure must be able to remove. */
    private final Map<String, Set<Integer>> byTable = new TreeMap<>();

    /** The hashes of the subjects that were announced. */
    private final Set<Integer> announced = ConcurrentHashMap.newKeySet();

    private final CompletableFuture<ObjIntConsumer<Subject>> listener = new CompletableFuture<>();

    /** Sets who is told the subject and the shard of each undecodable counter, even of earlier ones. It must not block. */
    public void onUnreadableCounter(ObjIntConsumer<Subject> newListener) {
        listener.complete(newListener);
    }

    /** Requests the repair of a counter that {@link #add} has recorded, once. */
    public void announceCounter(Subject subject, int shard) {
        if (announced.add(Objects.hash(subject, shard))) {
            listener.thenAccept(auditor -> auditor.accept(subject, shard));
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

    private synchronized int total() {
        return byTable.values().stream().mapToInt(Set::size).sum();
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        out.gauge(
                        "likewise_unreadable_rows",
                        "Distinct rows that this node could not read since startup, up to 1,000 per table.")
                .is(total());
    }

    @Override
    public void checkHealth(HealthCheck check) {
        if (total() > 0) {
            String detail = "Found in: " + String.join(", ", counts().keySet()) + ".";
            Step audit = check.machine().likewise("find the rows:", "cluster audit");
            check.raise(Alert.ROWS_UNREADABLE, detail, List.of(audit), check.node(), total());
        }
    }
}
