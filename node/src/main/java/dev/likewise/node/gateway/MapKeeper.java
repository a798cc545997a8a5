package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest map that a gateway has heard of. The keeper dials the nodes in it, makes the first map of a new
 * installation, and carries news from cell to cell, because cells have no links to each other. Safe for all threads;
 * never blocks.
 */
final class MapKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(MapKeeper.class);

    /** The time between two attempts to send a map to the cells. */
    private static final long SEND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final SortedMap<String, List<String>> configured;
    private final Links links;
    private volatile CellMap map = CellMap.EMPTY;
    private volatile Optional<String> foundingTrouble = Optional.empty();

    // Only for the thread that calls keep().
    private CompletableFuture<?> sending = CompletableFuture.completedFuture(null);
    private long sentNanos = System.nanoTime() - SEND_NANOS;

    /** @param configured the URLs of the setting {@code cell-url}, by cell; at least one */
    MapKeeper(SortedMap<String, List<String>> configured, Links links) {
        this.configured = configured;
        this.links = links;
    }

    /** {@link CellMap#EMPTY} until a cell has a map. */
    CellMap map() {
        return map;
    }

    /** Takes the map that a node has sent. */
    synchronized void merge(String cell, CellMap heard) {
        // A URL may lead to another installation by mistake. Its map must not spread.
        boolean isOurs = configured.containsKey(cell) || map.entry(cell).isPresent() || map.equals(CellMap.EMPTY);
        CellMap merged = isOurs ? CellMap.merge(map, heard) : map;
        if (merged.isComplete() && !merged.equals(map)) {
            map = merged;
            LOG.info("the map is {}", merged);
            dial();
        }
    }

    /** A new cell is in the map before it has users, so that the first of their taps finds a link. */
    private synchronized void dial() {
        Set<String> urls = new TreeSet<>();
        configured.values().forEach(urls::addAll);
        map.entries().forEach(entry -> urls.addAll(entry.urls()));
        links.keep(urls);
    }

    /** Dials, and sends the map to the cells that lack it. Call it several times a second, on one thread. */
    void keep() {
        dial();
        if (sending.isDone() && System.nanoTime() - sentNanos >= SEND_NANOS) {
            List<CompletableFuture<CallReply>> calls = map.equals(CellMap.EMPTY) ? found() : spread(map);
            if (!calls.isEmpty()) {
                sentNanos = System.nanoTime();
                sending = Answers.all(calls);
            }
        }
    }

    /** A node refuses the news of its own cell's division, and gets it from its peers. */
    private List<CompletableFuture<CallReply>> spread(CellMap newest) {
        return links.all().stream()
                .filter(link -> link.serves(true) && newest.entry(link.cell()).isPresent())
                .filter(link -> lacks(link.heard().map(), newest))
                .map(link -> send(newest, link))
                .toList();
    }

    private static boolean lacks(CellMap map, CellMap news) {
        return !CellMap.merge(map, news).equals(map);
    }

    private static CompletableFuture<CallReply> send(CellMap map, CellLink node) {
        return node.call(Call.newBuilder().setLearn(CellFrames.entries(map)));
    }

    /**
     * Makes the first map, if all cells answer and none has a map. Gateways with the same settings make the same map.
     * Several cells must all be empty, because their likes would be in the wrong cell.
     */
    private List<CompletableFuture<CallReply>> found() {
        List<CellLink> nodes = configured.keySet().stream()
                .flatMap(cell -> nodeOf(cell).stream())
                .filter(node -> node.heard().map().equals(CellMap.EMPTY))
                .toList();
        if (nodes.size() < configured.size()) {
            return List.of();
        }
        return List.of(Answers.all(
                        nodes.size() == 1
                                ? List.of()
                                : nodes.stream().map(MapKeeper::requireEmpty).toList())
                // One cell is enough: its status brings the map back, and then the map spreads.
                .thenCompose(empty -> send(CellMap.even(configured), nodes.get(0)))
                .whenComplete((done, failure) -> noteFounding(failure)));
    }

    private Optional<CellLink> nodeOf(String cell) {
        return links.all().stream()
                .filter(link -> link.serves(true) && link.cell().equals(cell))
                .findFirst();
    }

    private static CompletableFuture<Void> requireEmpty(CellLink node) {
        return node.call(Call.newBuilder().setHasData(true)).thenAccept(reply -> {
            if (reply.getHasData()) {
                throw new ProblemException(
                        ProblemType.CONFLICT,
                        "cell " + node.cell() + " has data already, so the gateway cannot share out the users. Give"
                                + " the gateway only this cell, and divide it with 'likewise cells divide'");
            }
        });
    }

    private void noteFounding(Throwable failure) {
        Optional<String> trouble =
                Optional.ofNullable(failure).map(any -> Answers.cause(any).getMessage());
        if (trouble.isPresent() && !trouble.equals(foundingTrouble)) {
            LOG.warn("no first map: {}", trouble.get());
        }
        foundingTrouble = trouble;
    }

    /** Why this gateway has no map, in a sentence; empty if it has one. */
    Optional<String> whyNoMap() {
        if (!map.equals(CellMap.EMPTY)) {
            return Optional.empty();
        }
        return Optional.of("the gateway has no map of the cells: "
                + foundingTrouble.orElseGet(() -> configured.keySet().stream()
                        .filter(cell -> nodeOf(cell).isEmpty())
                        .findFirst()
                        .map(cell -> links.whyAway(cell, configured.get(cell)))
                        .orElse("it comes in a moment")));
    }
}
