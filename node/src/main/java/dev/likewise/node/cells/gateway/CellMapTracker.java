package dev.likewise.node.cells.gateway;

import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.CellMap;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.replication.cells.CellNode;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.wire.CellFrames;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the latest cell map that a gateway has seen. It connects to the nodes in the map, creates the first map of a
 * new installation, and propagates changes from cell to cell, because cells have no links to each other. Thread-safe,
 * and never blocks.
 */
final class CellMapTracker {
    private static final Logger LOG = LoggerFactory.getLogger(CellMapTracker.class);

    /** The interval between two attempts to send the same map to the cells. */
    private static final long SEND_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final SortedMap<String, List<String>> configured;
    private final LinkPool links;
    private volatile CellMap map = CellMap.EMPTY;
    private volatile Optional<String> bootstrapIssue = Optional.empty();

    // Confined to the thread that calls {@link #tick}.
    private CompletableFuture<?> sending = CompletableFuture.completedFuture(null);
    private CellMap sent = CellMap.EMPTY;
    private long sentNanos = System.nanoTime() - SEND_INTERVAL_NANOS;

    /**
     * @param configured the URLs of the {@code cell-url} setting, by cell; not empty
     */
    CellMapTracker(SortedMap<String, List<String>> configured, LinkPool links) {
        this.configured = configured;
        this.links = links;
    }

    /** Returns the latest map, which is {@link CellMap#EMPTY} until a cell has one. */
    CellMap map() {
        return map;
    }

    /** Merges the map that a node has sent, and decides again which nodes have the data of their cells. */
    synchronized void merge(CellNode node) {
        CellMap merged = node.mergeInto(map);
        // Before the map is published, so that no request finds a cell without its nodes.
        for (CellLink link : links.all()) {
            link.setTrusted(link.isUp() && link.nodeState().node().hasDataOfCell(merged));
        }
        if (!merged.equals(map)) {
            map = merged;
            LOG.info("The cell map is now {}", merged);
            dial();
        }
    }

    /** A new cell appears in the map before it owns users, so that a link exists when their first tap arrives. */
    private synchronized void dial() {
        Set<String> urls = new TreeSet<>();
        configured.values().forEach(urls::addAll);
        map.entries().forEach(entry -> urls.addAll(entry.urls()));
        links.reconcile(urls);
    }

    /**
     * Maintains the links, and sends the map to the cells that lack it. Call it several times a second, on one thread.
     */
    void tick() {
        dial();
        boolean isDue = !map.equals(sent) || System.nanoTime() - sentNanos >= SEND_INTERVAL_NANOS;
        if (isDue && sending.isDone()) {
            sent = map;
            List<CompletableFuture<CallReply>> calls = map.equals(CellMap.EMPTY) ? bootstrap() : propagate(map);
            if (!calls.isEmpty()) {
                sentNanos = System.nanoTime();
                sending = CellResponses.all(calls);
            }
        }
    }

    /** Sends a map to the nodes that lack it. */
    private List<CompletableFuture<CallReply>> propagate(CellMap newest) {
        return links.all().stream()
                .filter(link -> link.isUp() && link.nodeState().node().lacks(newest))
                .map(link -> send(newest, link))
                .toList();
    }

    private static CompletableFuture<CallReply> send(CellMap map, CellLink node) {
        return node.call(Call.newBuilder().setMergeMap(CellFrames.bytes(Canonical.CELL_MAP, map)));
    }

    /**
     * Creates the first map, if all cells are reachable and none has a map. If there are several cells, all must be empty, because existing likes would be in the wrong cell.
     */
    private List<CompletableFuture<CallReply>> bootstrap() {
        List<CellLink> nodes = configured.keySet().stream()
                .flatMap(cell -> nodeOf(cell).stream())
                .toList();
        if (nodes.size() < configured.size()) {
            return List.of();
        }
        return List.of(CellResponses.all(
                        nodes.size() == 1
                                ? List.of()
                                : nodes.stream()
                                        .map(CellMapTracker::requireEmpty)
                                        .toList())
                // One cell is enough, because its next status returns the map, which is then propagated.
                .thenCompose(empty -> send(firstMap(nodes), nodes.get(0)))
                .whenComplete((done, failure) -> recordBootstrapResult(failure)));
    }

    private CellMap firstMap(List<CellLink> nodes) {
        return CellNode.firstMap(
                configured,
                nodes.stream()
                        .collect(Collectors.toMap(
                                CellLink::cell, link -> link.nodeState().node())));
    }

    private Optional<CellLink> nodeOf(String cell) {
        return links.all().stream()
                .filter(link -> link.isReady(true) && link.cell().equals(cell))
                .findFirst();
    }

    private static CompletableFuture<Void> requireEmpty(CellLink node) {
        return node.call(Call.newBuilder().setHasData(true)).thenAccept(reply -> {
            if (reply.getHasData()) {
                throw new ServiceException(
                        ErrorCode.CONFLICT,
                        "cell " + node.cell() + " has data already, so the gateway cannot partition the users. Give"
                                + " the gateway only this cell, and split it with 'likewise cells split'");
            }
        });
    }

    private void recordBootstrapResult(Throwable failure) {
        Optional<String> issue =
                Optional.ofNullable(failure).map(any -> CellResponses.cause(any).getMessage());
        if (issue.isPresent() && !issue.equals(bootstrapIssue)) {
            LOG.warn("Cannot create the first cell map: {}", issue.get());
        }
        bootstrapIssue = issue;
    }

    /** Returns why this gateway has no map, or empty if it has one. */
    Optional<String> missingMapReason() {
        if (!map.equals(CellMap.EMPTY)) {
            return Optional.empty();
        }
        return Optional.of("the gateway has no cell map: "
                + bootstrapIssue.orElseGet(() -> configured.keySet().stream()
                        .filter(cell -> nodeOf(cell).isEmpty())
                        .findFirst()
                        .map(cell -> links.describeOutage(map, cell, configured.get(cell)))
                        .orElse("it is being created")));
    }
}
