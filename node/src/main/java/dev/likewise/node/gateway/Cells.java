package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.Forward;
import dev.likewise.replication.proto.ForwardedRead;
import dev.likewise.replication.proto.Push;
import dev.likewise.replication.proto.ReadAnswer;
import dev.likewise.replication.region.Homes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The way from a gateway to the cells: it chooses a node for each call, and the next one after a failure. Safe for all threads; never
 * blocks.
 *
 * <p>A call names the range that the map gives its cell. A node with another map says "misdirected". Then the whole
 * piece of work begins again with the newest map, see {@link #byMap}. So no sum ever mixes two maps.
 */
final class Cells implements CellLink.Listener, AutoCloseable {
    /** How long work waits for the nodes and this gateway to agree on the map. Then the client gets a 503. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long RETRY_MILLIS = 2;

    /** A reply, the cell that was asked, and the link that has brought the reply. */
    record Replied(Cell cell, CellLink link, CallReply reply) {}

    private final String region;
    private final Links links;
    private final MapKeeper keeper;

    /** Chooses the node for all calls without a user. So one gateway sees a count grow, and many share the nodes. */
    private final String anybody = UUID.randomUUID().toString();

    /** Calls that were sent, and calls that were sent again. */
    final LongAdder calls = new LongAdder();

    final LongAdder repeats = new LongAdder();

    /** By cell: when one of its nodes last said that it serves. */
    private final Map<String, Long> servedNanos = new ConcurrentHashMap<>();

    private volatile BiConsumer<CellLink, Push> pushes = (link, push) -> {};

    /** @throws IOException if a file of the settings cannot be used */
    Cells(GatewayConfig config, int threads, Supervisor supervisor) throws IOException {
        region = config.shared().region();
        links = new Links(config, threads, this, supervisor);
        keeper = new MapKeeper(config.urlsByCell(), links);
    }

    /** The newest map; {@link CellMap#EMPTY} until a cell has one. */
    CellMap map() {
        return keeper.map();
    }

    MapKeeper keeper() {
        return keeper;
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
        if (link.serves(false)) {
            servedNanos.put(link.cell(), link.heardNanos());
        }
        if (link.heard().status().hasMap()) {
            keeper.merge(link.cell(), link.heard().map());
        }
    }

    /** The {@link System#nanoTime} at which a node of a cell last said that it serves. */
    long servedNanos(Cell cell) {
        return servedNanos.getOrDefault(cell.name(), System.nanoTime());
    }

    /** The node that gets the reads of a cell that have no user; {@code null} if no node serves. */
    CellLink nearest(Cell cell) {
        return best(cell.name(), anybody, false, List.of());
    }

    /**
     * The best node for a call: one that is not quiet, then one in this region, then the user's home. The last is the
     * order of {@link Homes}, so the node need not forward a tap.
     *
     * @return {@code null} if no node is left that serves
     */
    private CellLink best(String cell, String user, boolean writes, List<CellLink> tried) {
        long now = System.nanoTime();
        long hash = SubjectHash.of(user);
        CellLink best = null;
        int bestRank = -1;
        long bestWeight = 0;
        for (CellLink link : links.all()) {
            if (link.serves(writes) && link.cell().equals(cell) && !tried.contains(link)) {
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
        return byMap(work, false, System.nanoTime() + PATIENCE_NANOS, 0);
    }

    private <T> CompletableFuture<T> byMap(
            Function<CellMap, CompletableFuture<T>> work, boolean writes, long untilNanos, int tries) {
        CellMap used = map();
        if (!used.isComplete()) {
            return CompletableFuture.failedFuture(
                    Answers.unavailable(writes, "the gateway has no map of the cells yet"));
        }
        return work.apply(used).exceptionallyCompose(failure -> {
            if (!Answers.is(failure, ProblemType.MISDIRECTED)) {
                return CompletableFuture.failedFuture(failure);
            }
            if (System.nanoTime() - untilNanos > 0) {
                return CompletableFuture.failedFuture(
                        Answers.unavailable(writes, "the cells do not agree on the map yet"));
            }
            return Answers.pause(map().equals(used) ? RETRY_MILLIS * Math.min(tries + 1, 50) : 0)
                    .thenCompose(paused -> byMap(work, writes, untilNanos, tries + 1));
        });
    }

    /**
     * Sends a write to the cell that has a position. If a node is lost, the next one gets the write. So a tap may be
     * written twice, which changes no count.
     *
     * @param call makes the call for each attempt, so that a tap can say how long it has waited
     * @param unknown runs if a node may have written it without saying so. A later refusal then promises nothing.
     */
    CompletableFuture<Replied> write(long position, String user, Supplier<Call.Builder> call, Runnable unknown) {
        return byMap(
                map -> new Attempts(map.cellOf(position), user, call, Kind.WRITE, unknown).next(),
                true,
                System.nanoTime() + PATIENCE_NANOS,
                0);
    }

    /**
     * Asks the best node of a cell, and the next one if that node does not serve or is lost. Call this within
     * {@link #byMap}.
     *
     * @param user {@code null} if the call has none
     */
    CompletableFuture<Replied> ask(Cell cell, String user, Call call) {
        boolean isSafe =
                !call.hasRequest() || call.getRequest().getRead().getMethod().equals("GET");
        String chooser = Objects.requireNonNullElse(user, anybody);
        return new Attempts(cell, chooser, call::toBuilder, isSafe ? Kind.READ : Kind.WRITE_ONCE, () -> {}).next();
    }

    private enum Kind {
        READ,
        WRITE,
        /** A request like a new comment. It goes to the next node only if the first one has surely not run it. */
        WRITE_ONCE
    }

    /** One call on its way from node to node of a cell. One attempt runs at a time. */
    private final class Attempts {
        private final Cell cell;
        private final String user;
        private final Supplier<Call.Builder> call;
        private final Kind kind;
        private final Runnable unknown;
        private final List<CellLink> tried = new ArrayList<>();

        /** The last refusal. "Misdirected" stays, because a newer map may still help. */
        private ProblemException refusal;

        Attempts(Cell cell, String user, Supplier<Call.Builder> call, Kind kind, Runnable unknown) {
            this.cell = cell;
            this.user = user;
            this.call = call;
            this.kind = kind;
            this.unknown = unknown;
        }

        CompletableFuture<Replied> next() {
            CellLink link = best(cell.name(), user, kind != Kind.READ, tried);
            if (link == null || (refusal != null && hasMapChanged())) {
                return CompletableFuture.failedFuture(noNodeLeft());
            }
            (tried.isEmpty() ? calls : repeats).increment();
            tried.add(link);
            return link.call(call.get()
                            .setFrom(cell.range().from())
                            .setTo(cell.range().to()))
                    .thenApply(reply -> new Replied(cell, link, reply))
                    .exceptionallyCompose(this::failed);
        }

        private CompletableFuture<Replied> failed(Throwable failure) {
            if (!(Answers.cause(failure) instanceof ProblemException problem) || !mayAskNext(problem.type())) {
                return CompletableFuture.failedFuture(failure);
            }
            if (problem.type() == ProblemType.OUTCOME_UNKNOWN) {
                unknown.run();
            }
            if (!Answers.is(refusal, ProblemType.MISDIRECTED)) {
                refusal = problem;
            }
            return next();
        }

        private boolean mayAskNext(ProblemType type) {
            return switch (type) {
                case MISDIRECTED, NOT_WRITABLE, CLOCK_REFUSED -> true;
                // Another node may have kept more of the changes.
                case NOT_READABLE, OUTCOME_UNKNOWN, EVENTS_GONE -> kind != Kind.WRITE_ONCE;
                default -> false;
            };
        }

        private boolean hasMapChanged() {
            return !cell.range().equals(map().rangeOf(cell.name()));
        }

        private ProblemException noNodeLeft() {
            if (hasMapChanged() || (refusal == null && cell.urls().stream().anyMatch(links::isFirstDialled))) {
                return new ProblemException(ProblemType.MISDIRECTED, "the map has just changed");
            }
            boolean tellsMore = kind != Kind.READ
                    || Answers.is(refusal, ProblemType.MISDIRECTED)
                    || Answers.is(refusal, ProblemType.EVENTS_GONE);
            return refusal != null && tellsMore
                    ? refusal
                    : Answers.unavailable(kind != Kind.READ, "no node of cell " + cell.name() + " serves now");
        }
    }

    /**
     * Runs a route of the public port at a node of a cell. Call this within {@link #byMap}.
     *
     * @param user {@code null} for an anonymous caller
     */
    CompletableFuture<ReadAnswer> request(Cell cell, String user, ForwardedRead http) {
        return ask(cell, user, requestCall(user, http).build())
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
            if (link.serves(false) && map().entry(link.cell()).isPresent()) {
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
        map().cells().forEach(cell -> away.add(cell.name()));
        for (CellLink link : nodes.values()) {
            away.remove(link.cell());
            link.heard().members().active().stream()
                    .filter(member -> !serving.contains(member))
                    .forEach(member -> away.add(name(link, member)));
        }
        // A node that has started over has two replicas.
        away.removeAll(nodes.keySet());
        return away;
    }

    private static String name(CellLink inCell, ReplicaId replica) {
        return inCell.cell() + "/" + replica.region() + "/" + replica.node();
    }

    @Override
    public void close() {
        links.close();
    }
}
