package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.CellStatus;
import dev.likewise.replication.proto.Forward;
import dev.likewise.replication.proto.ForwardedRead;
import dev.likewise.replication.proto.Push;
import dev.likewise.replication.proto.ReadAnswer;
import dev.likewise.replication.region.Homes;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.wire.CellFrames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cells as a gateway sees them: the newest map, and the way to a node of each cell. Safe for all threads; never
 * blocks.
 *
 * <p>A call names the range that the map gives its cell. A node with another map says "misdirected". Then the whole
 * piece of work begins again with the newest map, see {@link #byMap}. So no sum ever mixes two maps.
 */
final class Cells implements CellLink.Listener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Cells.class);

    /** How long work waits for the nodes and this gateway to agree on the map. Then the client gets a 503. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long RETRY_MILLIS = 2;

    /** The time between two attempts to give a map to a cell. */
    private static final long TEACH_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A reply, and the link that has brought it. */
    record Replied(CellLink link, CallReply reply) {}

    private final String region;
    private final SortedMap<String, List<String>> configured;
    private final Links links;

    /** Chooses the node for all calls without a user. So one gateway sees a count grow, and many share the nodes. */
    private final String anybody = UUID.randomUUID().toString();

    /** Calls that were sent, and calls that were sent again. */
    final LongAdder calls = new LongAdder();

    final LongAdder repeats = new LongAdder();

    /** By cell: when one of its nodes last said that it serves. */
    private final Map<String, Long> servedNanos = new ConcurrentHashMap<>();

    private volatile CellMap map = CellMap.EMPTY;
    private volatile BiConsumer<CellLink, Push> pushes = (link, push) -> {};
    private volatile Optional<String> foundingTrouble = Optional.empty();

    /** These belong to {@link #keep}. */
    private CompletableFuture<?> teaching = CompletableFuture.completedFuture(null);

    private long taughtNanos = System.nanoTime() - TEACH_NANOS;

    /** @throws IOException if a file of the settings cannot be used */
    Cells(GatewayConfig config, int threads) throws IOException {
        region = config.shared().region();
        configured = config.urlsByCell();
        links = new Links(config, threads, this);
    }

    /** The newest map; {@link CellMap#EMPTY} until a cell has one. */
    CellMap map() {
        return map;
    }

    Links links() {
        return links;
    }

    void pushTo(BiConsumer<CellLink, Push> receiver) {
        pushes = receiver;
    }

    @Override
    public void pushed(CellLink link, Push push) {
        pushes.accept(link, push);
    }

    @Override
    public void heard(CellLink link) {
        CellLink.Heard heard = link.heard();
        String cell = heard.status().getCell();
        if (serves(link, false)) {
            servedNanos.put(cell, link.heardNanos());
        }
        // A URL may lead to another installation by mistake. Its map must not spread.
        if (heard.status().hasMap()
                && (configured.containsKey(cell) || map.entry(cell).isPresent() || map.equals(CellMap.EMPTY))) {
            merge(heard.map());
        }
    }

    private synchronized void merge(CellMap heard) {
        CellMap merged = CellMap.merge(map, heard);
        if (merged.isComplete() && !merged.equals(map)) {
            map = merged;
            LOG.info("the map is {}", merged);
            links.keep(urls());
        }
    }

    private Set<String> urls() {
        Set<String> urls = new TreeSet<>();
        configured.values().forEach(urls::addAll);
        map.cells().forEach(cell -> urls.addAll(cell.urls()));
        return urls;
    }

    /** Dials, and carries the map to the cells that lack it. Call it several times a second, on one thread. */
    void keep() {
        synchronized (this) {
            links.keep(urls());
        }
        if (teaching.isDone() && System.nanoTime() - taughtNanos >= TEACH_NANOS) {
            List<CompletableFuture<?>> lessons = map.equals(CellMap.EMPTY) ? found() : teach();
            if (!lessons.isEmpty()) {
                taughtNanos = System.nanoTime();
                teaching = CompletableFuture.allOf(lessons.toArray(CompletableFuture[]::new));
            }
        }
    }

    private List<CompletableFuture<?>> teach() {
        CellMap newest = map;
        List<CompletableFuture<?>> lessons = new ArrayList<>();
        for (CellLink link : links.all()) {
            if (serves(link, true)
                    && newest.entry(link.heard().status().getCell()).isPresent()
                    && !CellMap.merge(link.heard().map(), newest)
                            .equals(link.heard().map())) {
                // A node refuses the news of its own cell's division, and gets it from its peers.
                lessons.add(link.call(Call.newBuilder().setLearn(CellFrames.entries(newest))));
            }
        }
        return lessons;
    }

    /**
     * Makes the first map, if all cells answer and none has a map. Gateways with the same settings make the same map.
     * Several cells must all be empty, because their likes would be in the wrong cell.
     */
    private List<CompletableFuture<?>> found() {
        Map<String, CellLink> nodes = new HashMap<>();
        for (String cell : configured.keySet()) {
            CellLink link = best(cell, anybody, true, Set.of());
            if (link == null || !link.heard().map().equals(CellMap.EMPTY)) {
                return List.of();
            }
            nodes.put(cell, link);
        }
        if (nodes.isEmpty()) {
            return List.of();
        }
        Set<String> used = ConcurrentHashMap.newKeySet();
        List<CompletableFuture<Void>> asked = new ArrayList<>();
        nodes.forEach((cell, link) ->
                asked.add(link.call(Call.newBuilder().setHasData(true)).thenAccept(reply -> {
                    if (reply.getHasData()) {
                        used.add(cell);
                    }
                })));
        return List.of(all(asked)
                .thenCompose(answered -> {
                    if (nodes.size() > 1 && !used.isEmpty()) {
                        throw new ProblemException(
                                ProblemType.CONFLICT,
                                "cell " + new TreeSet<>(used).first()
                                        + " has data already, so the gateway cannot share out the"
                                        + " users. Give the gateway only this cell, and divide it with 'likewise cells divide'");
                    }
                    // One cell is enough: its status brings the map back, and the others are taught then.
                    return nodes.get(configured.firstKey())
                            .call(Call.newBuilder().setLearn(CellFrames.entries(CellMap.even(configured))));
                })
                .whenComplete((done, failure) -> noteFounding(failure)));
    }

    private void noteFounding(Throwable failure) {
        Optional<String> trouble =
                Optional.ofNullable(failure).map(any -> cause(any).getMessage());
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
        return foundingTrouble
                .or(() -> configured.keySet().stream()
                        .filter(cell -> best(cell, anybody, true, Set.of()) == null)
                        .findFirst()
                        .map(cell -> whyAway(cell, configured.get(cell))))
                .or(() -> Optional.of(
                        configured.isEmpty() ? "the setting cell-url names no cell" : "it comes in a moment"))
                .map(why -> "the gateway has no map of the cells: " + why);
    }

    /** Why no node of a cell serves, for operators. It names URLs, so clients must not see it. */
    String whyAway(String cell, Collection<String> urls) {
        List<String> reasons = new ArrayList<>();
        for (CellLink link : links.all()) {
            if (urls.contains(link.url())) {
                CellStatus status = link.isUp() ? link.heard().status() : null;
                reasons.add(link.url() + ": "
                        + (status == null
                                ? links.trouble(link.url()).orElse("not dialled yet")
                                : status.getCell().equals(cell)
                                        ? status.getNotReady()
                                        : "the node's setting cell is " + status.getCell()));
            }
        }
        return "no node of cell " + cell + " serves (" + String.join("; ", reasons) + ")";
    }

    private static boolean serves(CellLink link, boolean writes) {
        return link.isUp()
                && link.heard().status().getNotReadable().isEmpty()
                && (!writes || link.heard().status().getNotReady().isEmpty());
    }

    /** The {@link System#nanoTime} at which a node of a cell last said that it serves. */
    long servedNanos(Cell cell) {
        return servedNanos.getOrDefault(cell.name(), System.nanoTime());
    }

    /** The node that gets the reads of a cell that have no user; {@code null} if no node serves. */
    CellLink nearest(Cell cell) {
        return best(cell.name(), anybody, false, Set.of());
    }

    /**
     * The best node for a call: one that is not quiet, then one in this region, then the user's home. The last is the
     * order of {@link Homes}, so the node need not forward a tap.
     *
     * @return {@code null} if no node is left that serves
     */
    private CellLink best(String cell, String user, boolean writes, Set<CellLink> tried) {
        long now = System.nanoTime();
        long hash = SubjectHash.of(user);
        CellLink best = null;
        int bestRank = -1;
        long bestWeight = 0;
        for (CellLink link : links.all()) {
            if (serves(link, writes) && link.heard().status().getCell().equals(cell) && !tried.contains(link)) {
                int rank = (link.isQuiet(now) ? 0 : 2)
                        + (link.heard().replica().region().equals(region) ? 1 : 0);
                long weight = Homes.weight(hash, link.heard().replica());
                if (rank > bestRank || (rank == bestRank && weight > bestWeight)) {
                    best = link;
                    bestRank = rank;
                    bestWeight = weight;
                }
            }
        }
        return best;
    }

    /**
     * Does work with the newest map, and does it again while a node says "misdirected".
     *
     * @return fails with a {@link ProblemException}, never with that of a misdirection
     */
    <T> CompletableFuture<T> byMap(Function<CellMap, CompletableFuture<T>> work) {
        return byMap(work, System.nanoTime() + PATIENCE_NANOS, 0);
    }

    private <T> CompletableFuture<T> byMap(Function<CellMap, CompletableFuture<T>> work, long untilNanos, int tries) {
        CellMap used = map;
        if (!used.isComplete()) {
            return CompletableFuture.failedFuture(unavailable(false, "the gateway has no map of the cells yet"));
        }
        return work.apply(used).exceptionallyCompose(failure -> {
            if (!is(failure, ProblemType.MISDIRECTED)) {
                return CompletableFuture.failedFuture(failure);
            }
            if (System.nanoTime() - untilNanos > 0) {
                return CompletableFuture.failedFuture(unavailable(false, "the cells do not agree on the map yet"));
            }
            long pause = map.equals(used) ? RETRY_MILLIS * Math.min(tries + 1, 50) : 0;
            return CompletableFuture.runAsync(
                            () -> {}, CompletableFuture.delayedExecutor(pause, TimeUnit.MILLISECONDS, Runnable::run))
                    .thenCompose(paused -> byMap(work, untilNanos, tries + 1));
        });
    }

    /** Asks the cell that has a position, by the newest map. */
    CompletableFuture<Replied> askAt(long position, String user, Supplier<Call.Builder> call) {
        return byMap(newest -> ask(newest.cellOf(position), user, call));
    }

    /**
     * Asks the best node of a cell, and the next one if that node does not serve or is lost. Call this within
     * {@link #byMap}.
     *
     * <p>A tap may be written twice this way, which changes no count. A request that is no GET is sent again only if
     * the first node has surely not run it.
     *
     * @param user {@code null} if the call has none
     * @param call makes the call for each attempt, so that a tap can say how long it has waited
     */
    CompletableFuture<Replied> ask(Cell cell, String user, Supplier<Call.Builder> call) {
        return ask(cell, Objects.requireNonNullElse(user, anybody), call, Set.of(), null);
    }

    /** @param before the problem that says most of those that earlier nodes had; {@code null} for the first node */
    private CompletableFuture<Replied> ask(
            Cell cell, String user, Supplier<Call.Builder> calling, Set<CellLink> tried, ProblemException before) {
        Call.Builder call =
                calling.get().setFrom(cell.range().from()).setTo(cell.range().to());
        boolean once =
                call.hasRequest() && !call.getRequest().getRead().getMethod().equals("GET");
        boolean writes = call.hasTap() || call.hasWrite() || once;
        CellLink link = best(cell.name(), user, writes, tried);
        if (link == null || (before != null && !cell.range().equals(map.rangeOf(cell.name())))) {
            return CompletableFuture.failedFuture(noNodeLeft(cell, writes, before));
        }
        (tried.isEmpty() ? calls : repeats).increment();
        return link.call(call).thenApply(reply -> new Replied(link, reply)).exceptionallyCompose(failure -> {
            if (!(cause(failure) instanceof ProblemException problem) || !mayAskNext(problem.type(), once)) {
                return CompletableFuture.failedFuture(failure);
            }
            Set<CellLink> more = new HashSet<>(tried);
            more.add(link);
            boolean keepsEarlier = before != null
                    && (before.type() == ProblemType.MISDIRECTED
                            || (before.type() == ProblemType.OUTCOME_UNKNOWN
                                    && problem.type() != ProblemType.MISDIRECTED));
            return ask(cell, user, calling, more, keepsEarlier ? before : problem);
        });
    }

    private static boolean mayAskNext(ProblemType type, boolean once) {
        return switch (type) {
            case MISDIRECTED, NOT_WRITABLE, CLOCK_REFUSED -> true;
            // Another node may have kept more of the changes.
            case NOT_READABLE, OUTCOME_UNKNOWN, EVENTS_GONE -> !once;
            default -> false;
        };
    }

    private ProblemException noNodeLeft(Cell cell, boolean writes, ProblemException before) {
        boolean isDialling = cell.urls().stream()
                .anyMatch(url -> links.trouble(url).isEmpty()
                        && links.all().stream().noneMatch(link -> link.url().equals(url) && link.heard() != null));
        if (!cell.range().equals(map.rangeOf(cell.name())) || (before == null && isDialling)) {
            return new ProblemException(ProblemType.MISDIRECTED, "the map has just changed");
        }
        if (before != null
                && (writes || before.type() == ProblemType.MISDIRECTED || before.type() == ProblemType.EVENTS_GONE)) {
            return before;
        }
        return unavailable(writes, "no node of cell " + cell.name() + " serves now");
    }

    private static ProblemException unavailable(boolean writes, String why) {
        return new ProblemException(writes ? ProblemType.NOT_WRITABLE : ProblemType.NOT_READABLE, why).retryAfter(1);
    }

    /**
     * Runs a route of the public port at a node of a cell. Call this within {@link #byMap}.
     *
     * @param user {@code null} for an anonymous caller
     */
    CompletableFuture<ReadAnswer> request(Cell cell, String user, ForwardedRead http) {
        return ask(cell, user, () -> requestCall(user, http))
                .thenApply(replied -> replied.reply().getAnswer().getRead());
    }

    /** Runs a route of the public port at exactly this node, whichever users it has. */
    CompletableFuture<ReadAnswer> request(CellLink node, ForwardedRead http) {
        calls.increment();
        return node.call(requestCall(null, http))
                .thenApply(reply -> reply.getAnswer().getRead());
    }

    private static Call.Builder requestCall(String user, ForwardedRead http) {
        // The gateway's server leaves out the body of a HEAD. As a GET, it may go to a second node.
        return Call.newBuilder()
                .setRequest(Forward.newBuilder()
                        .setUser(Objects.requireNonNullElse(user, ""))
                        .setRead(
                                http.getMethod().equals("HEAD")
                                        ? http.toBuilder().setMethod("GET").build()
                                        : http));
    }

    /** The nodes of all cells that serve reads now, each as {@code cell/region/node}. */
    SortedMap<String, CellLink> nodes() {
        SortedMap<String, CellLink> nodes = new TreeMap<>();
        for (CellLink link : links.all()) {
            if (serves(link, false)
                    && map.entry(link.heard().status().getCell()).isPresent()) {
                nodes.put(name(link, link.heard().replica()), link);
            }
        }
        return nodes;
    }

    /** The members of all cells that are not among the {@link #nodes}. A cell without any has only its own name here. */
    SortedSet<String> nodesAway() {
        SortedMap<String, CellLink> nodes = nodes();
        Set<ReplicaId> serving = new HashSet<>();
        nodes.values().forEach(link -> serving.add(link.heard().replica()));
        SortedSet<String> away = new TreeSet<>();
        map.cells().forEach(cell -> away.add(cell.name()));
        for (CellLink link : nodes.values()) {
            away.remove(link.heard().status().getCell());
            link.heard().members().active().stream()
                    .filter(member -> !serving.contains(member))
                    .forEach(member -> away.add(name(link, member)));
        }
        // A node that has started over has two replicas.
        away.removeAll(nodes.keySet());
        return away;
    }

    private static String name(CellLink inCell, ReplicaId replica) {
        return inCell.heard().status().getCell() + "/" + replica.region() + "/" + replica.node();
    }

    /** Gives a node's answer to the client when it comes, or the node's problem. */
    static void passOn(CompletableFuture<ReadAnswer> request, Responder responder) {
        request.whenComplete((done, failure) -> responder.guard(() -> responder.respond(Response.of(answer(request)))));
    }

    /**
     * Waits for requests. Never wait on an event loop.
     *
     * @throws ProblemException a node's problem as it is, but a 503 in place of "misdirected"
     */
    static <T> T answer(CompletableFuture<T> request) {
        try {
            return request.join();
        } catch (CompletionException e) {
            if (is(e, ProblemType.MISDIRECTED)) {
                throw unavailable(false, "the map of the cells has just changed");
            }
            throw cause(e) instanceof ProblemException problem ? problem : e;
        }
    }

    /** @param headers of an answer or a problem: name, value, name, value */
    static Optional<String> header(List<String> headers, String name) {
        return IntStream.iterate(0, i -> i + 1 < headers.size(), i -> i + 2)
                .filter(i -> headers.get(i).equals(name))
                .mapToObj(i -> headers.get(i + 1))
                .findFirst();
    }

    /** Whether a failure is a 503: the same call may work later, or elsewhere. */
    static boolean isUnavailable(Throwable failure) {
        return cause(failure) instanceof ProblemException problem
                && problem.type().status().equals(HttpResponseStatus.SERVICE_UNAVAILABLE);
    }

    /** The results of all futures, in their order. */
    static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }

    /**
     * Waits for a read. Never call this on an event loop.
     *
     * @throws StoreException with the problem as its cause, if the cells have not answered it
     */
    static <T> T await(CompletableFuture<T> read) {
        try {
            return read.join();
        } catch (CompletionException e) {
            throw cause(e) instanceof ProblemException problem ? new StoreException(problem.getMessage(), problem) : e;
        }
    }

    static boolean is(Throwable failure, ProblemType type) {
        return cause(failure) instanceof ProblemException problem && problem.type() == type;
    }

    /** The exception with which a future has failed. */
    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    @Override
    public void close() {
        links.close();
    }
}
