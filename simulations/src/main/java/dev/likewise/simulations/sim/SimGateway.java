package dev.likewise.simulations.sim;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.gateway.KeyRegion;
import dev.likewise.replication.cells.CellIdentity.Offer;
import dev.likewise.replication.cells.CellIdentity.OtherCells;
import dev.likewise.replication.cells.CellNode;
import dev.likewise.replication.cells.MapDiscovery;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A gateway on virtual time. The production classes decide which map it has, which nodes it trusts and where a user
 * belongs. Its links are simplified to calls with a random delay.
 */
final class SimGateway {
    /** The longest time for which a gateway keeps the status of a node. */
    static final long TICK_MAX_MILLIS = 150;

    /** The last status of a node, and the process that has sent it. */
    private record Link(SimProcess process, CellNode node) {}

    /** The {@code cell-url} setting. */
    final SortedMap<String, List<String>> configured = new TreeMap<>();

    /** The indexes of the machines that this gateway cannot reach. */
    final Set<Integer> unreachable = new TreeSet<>();

    /** The {@code region} setting. By default, no node is in that region. */
    String region = "edge";

    /** The longest delay of a call. */
    long delayMaxMillis = 20;

    /** How long a new map waits before it is sent to the other cells. */
    long propagationMillis;

    /** Whether the gateway has been shut down for good. */
    boolean stopped;

    private final World world;
    private final SeededRandom random;
    private final SortedMap<String, Link> links = new TreeMap<>();
    private MapDiscovery discovery;
    private CellMap map = CellMap.EMPTY;
    private long mapChangedMillis;

    SimGateway(World world, SeededRandom random) {
        this.world = world;
        this.random = random;
        restart();
    }

    static String urlOf(SimNode node) {
        return "http://m" + node.index + ":7080";
    }

    CellMap map() {
        return map;
    }

    /** Forgets the map, which a gateway holds only in memory. */
    void restart() {
        discovery = new MapDiscovery(world.mutation.cellUrls(configured));
        map = CellMap.EMPTY;
        links.clear();
    }

    void tick() {
        if (stopped) {
            return;
        }
        Set<String> urls = discovery.urls();
        SortedMap<String, CellNode> nodes = new TreeMap<>();
        links.clear();
        for (SimNode node : world.nodes) {
            if (node.process() != null && urls.contains(urlOf(node)) && !unreachable.contains(node.index)) {
                CellNode status = node.process().cell.status(map);
                nodes.put(urlOf(node), status);
                links.put(urlOf(node), new Link(node.process(), status));
            }
        }
        discovery.update(nodes, url -> !urls.contains(url));
        CellMap merged = discovery.map();
        for (CellNode node : nodes.values()) {
            merged = world.mutation.mapAtGateway(merged, node);
        }
        adopt(merged);
        if (discovery.findsNoMap()) {
            createMap();
        } else if (world.time.millis() >= mapChangedMillis + propagationMillis) {
            discovery.offers().forEach((url, offer) -> send(offer, links.get(url)));
        }
        if (world.cells.gateways.contains(this)) {
            world.cells.invariants.checkGateway(this);
        }
        world.time.afterMillis(random.between(TICK_MAX_MILLIS / 3, TICK_MAX_MILLIS), this::tick);
    }

    private void adopt(CellMap merged) {
        if (!merged.equals(map)) {
            CellInvariants.checkMapChange(map, merged);
            map = merged;
            mapChangedMillis = world.time.millis();
            world.trace.log(InvariantViolation.ANY, () -> "a gateway has the map " + merged);
        }
    }

    private void createMap() {
        SortedMap<String, Link> cells = new TreeMap<>();
        links.values().stream()
                .filter(link -> link.node().ready()
                        && configured.containsKey(link.node().cell()))
                .forEach(link -> cells.put(link.node().cell(), link));
        boolean mayPartition = cells.size() == 1
                || cells.values().stream().noneMatch(link -> link.process().cell.hasData());
        if (cells.size() == configured.size() && mayPartition) {
            Map<String, CellNode> nodes = new TreeMap<>();
            cells.forEach((cell, link) -> nodes.put(cell, link.node()));
            try {
                send(new Offer(discovery.firstMap(nodes), false, OtherCells.UNKNOWN), cells.get(cells.firstKey()));
            } catch (IllegalStateException e) {
                world.trace.log(InvariantViolation.ANY, () -> "a gateway creates no map: " + e.getMessage());
            }
        }
    }

    private void send(Offer sent, Link link) {
        call(link, () -> link.process().cell.mergeMap(sent));
    }

    private void call(Link link, Runnable call) {
        link.process().after(1_000 * random.between(0, delayMaxMillis), call);
    }

    private List<Link> nodesOf(CellMap.Cell cell) {
        return links.values().stream()
                .filter(link -> link.node().ready()
                        && link.node().cellIn(map).equals(cell.name())
                        && world.mutation.hasDataOfCell(link.node(), map))
                .toList();
    }

    void tap(RegisterKey key, boolean like) {
        tap(TapRequest.plain(key, like, TapRequest.Age.now()));
    }

    /** Sends a tap to any node that a failover could reach. It is not retried, so it may fail. */
    void tap(TapRequest tap) {
        world.counters.increment(Counter.TAPS);
        if (!map.isComplete()) {
            return;
        }
        List<Link> nodes = nodesOf(map.cellOf(UserRange.positionOf(tap.key()))).stream()
                .filter(link -> !tap.dependsOnKey() || isInKeyRegion(link.node()))
                .toList();
        if (!nodes.isEmpty()) {
            Link link = random.pick(nodes);
            call(link, () -> world.cells.invariants.write(link.process(), tap));
        }
    }

    /**
     * Calls any node of a cell, without a retry. The result fails if the node does not serve that cell, and never
     * completes if the node crashes first.
     */
    <T> CompletableFuture<T> call(CellMap.Cell cell, Function<SimProcess, T> call) {
        List<Link> nodes = nodesOf(cell);
        if (nodes.isEmpty()) {
            return CompletableFuture.failedFuture(new ServiceException(ErrorCode.NOT_READABLE, "no node is reachable"));
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        Link link = random.pick(nodes);
        call(link, () -> {
            try {
                if (!link.process().cell.serves(cell.range())) {
                    throw new ServiceException(ErrorCode.MISDIRECTED, "the node does not serve " + cell.range());
                }
                result.complete(call.apply(link.process()));
            } catch (ServiceException e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    private boolean isInKeyRegion(CellNode node) {
        return world.mutation.isInKeyRegion(KeyRegion.includes(node.replica(), node.members(), region));
    }

    /** Returns a like that is safe to retry only because of its idempotency key. */
    static TapRequest keyedLike(RegisterKey key, String idempotencyKey) {
        return new TapRequest(
                key, true, false, null, TapRequest.Age.now(), Optional.of(IdempotencyKey.of(idempotencyKey)));
    }

    /** Returns a count as this gateway would add it up now, or empty if it would respond with 503. */
    OptionalLong count(Subject post) {
        long sum = 0;
        for (CellMap.Cell cell : map.cells()) {
            List<Link> serving = nodesOf(cell).stream()
                    .filter(link ->
                            link.process().isAlive() && link.process().cell.serves(cell.range()))
                    .toList();
            if (serving.isEmpty()) {
                return OptionalLong.empty();
            }
            sum += random.pick(serving).process().cell.count(post);
        }
        return map.isComplete() ? OptionalLong.of(sum) : OptionalLong.empty();
    }

    /** Returns whether the gateway's status shows a working link to every cell. */
    boolean isHealthy() {
        return map.isComplete()
                && map.cells().stream()
                        .allMatch(cell -> links.values().stream()
                                .anyMatch(link -> link.node().ready()
                                        && link.node().cellIn(map).equals(cell.name())
                                        && link.node().mismatch(map).isEmpty()));
    }
}
