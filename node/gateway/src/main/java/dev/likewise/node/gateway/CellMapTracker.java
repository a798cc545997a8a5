package dev.likewise.node.gateway;

import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.CellMap;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.replication.cells.CellIdentity.Offer;
import dev.likewise.replication.cells.CellIdentity.OtherCells;
import dev.likewise.replication.cells.CellNode;
import dev.likewise.replication.cells.MapDiscovery;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.wire.CellFrames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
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
    private final MapDiscovery discovery;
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
        this.discovery = new MapDiscovery(configured);
    }

    /** Returns the latest map, which is {@link CellMap#EMPTY} until a cell has one. */
    CellMap map() {
        return map;
    }

    /** Merges the maps that the nodes have sent, and decides again which nodes have the data of their cells. */
    synchronized void update() {
        SortedMap<String, CellNode> nodes = new TreeMap<>();
        List<CellLink> up = links.all().stream().filter(CellLink::isUp).toList();
        up.forEach(link -> nodes.put(link.url(), link.nodeState().node()));
        discovery.update(
                nodes, url -> !nodes.containsKey(url) && links.issue(url).isEmpty());
        CellMap merged = discovery.map();
        // Before the map is published, so that no request finds a cell without its nodes.
        up.forEach(link -> link.judgeBy(merged));
        if (!merged.equals(map)) {
            map = merged;
            LOG.info("The cell map is now {}", merged);
            // A new cell appears in the map before it owns users, so that a link exists when their first tap arrives.
            links.reconcile(discovery.urls());
        }
    }

    /**
     * Maintains the links, and sends the map to the cells that lack it. Call it several times a second, on one thread.
     */
    synchronized void tick() {
        links.reconcile(discovery.urls());
        boolean isDue = !map.equals(sent) || System.nanoTime() - sentNanos >= SEND_INTERVAL_NANOS;
        if (isDue && sending.isDone()) {
            update();
            sent = map;
            List<CompletableFuture<CallReply>> calls = discovery.findsNoMap() ? bootstrap() : propagate();
            if (!calls.isEmpty() || map.isComplete()) {
                sentNanos = System.nanoTime();
                sending = CellResponses.all(calls);
            }
        }
    }

    private List<CompletableFuture<CallReply>> propagate() {
        Map<String, Offer> offers = discovery.offers();
        return links.all().stream()
                .filter(link -> link.isUp() && offers.containsKey(link.url()))
                .map(link -> send(offers.get(link.url()), link))
                .toList();
    }

    private static CompletableFuture<CallReply> send(Offer offer, CellLink node) {
        return node.call(Call.newBuilder()
                .setMergeMap(CellFrames.bytes(Canonical.CELL_MAP, offer.map()))
                .setCellServed(offer.isCellServed())
                .setOtherCells(Call.OtherCells.valueOf(offer.otherCells().name())));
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
                .thenCompose(empty -> send(new Offer(firstMap(nodes), false, OtherCells.UNKNOWN), nodes.get(0)))
                .whenComplete((done, failure) -> recordBootstrapResult(failure)));
    }

    private synchronized CellMap firstMap(List<CellLink> nodes) {
        return discovery.firstMap(nodes.stream()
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

    private synchronized Optional<String> whyUnconfirmed() {
        return discovery.whyUnconfirmed();
    }

    /** Returns why this gateway has no map, or empty if it has one. */
    Optional<String> missingMapReason() {
        if (!map.equals(CellMap.EMPTY)) {
            return Optional.empty();
        }
        return Optional.of("the gateway has no cell map: "
                + whyUnconfirmed()
                        .or(() -> bootstrapIssue)
                        .orElseGet(() -> configured.keySet().stream()
                                .filter(cell -> nodeOf(cell).isEmpty())
                                .findFirst()
                                .map(cell -> links.describeOutage(map, cell, configured.get(cell)))
                                .orElse("it is being created")));
    }
}
