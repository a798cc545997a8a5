package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.WriteErrors;
import dev.likewise.node.cells.link.InternalRoutes;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.config.SharedSettings;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.CellNodeStatus;
import dev.likewise.replication.proto.ForwardFrame;
import dev.likewise.replication.proto.ForwardedRead;
import dev.likewise.replication.proto.ForwardedReadResponse;
import dev.likewise.replication.proto.Push;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Homes;
import java.io.IOException;
import java.util.ArrayList;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Routes a gateway's calls to the cells: it selects a node for each call, and fails over to the next one. Thread-safe,
 * and never blocks.
 *
 * <p>Each call carries the user range that the gateway expects the cell to own, and a node with a different map replies
 * {@code MISDIRECTED}. The whole operation is then retried with the latest map (see {@link #withMap}), so a total never
 * mixes the ranges of two maps.
 */
public final class Cells implements CellLink.Listener, AutoCloseable {
    /** How long an operation waits for the nodes and this gateway to agree on the map, before the client gets a 503. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long RETRY_MILLIS = 2;

    /**
     * A reply, with the cell that was called and the link on which the reply arrived.
     *
     * @param asOfMicros the node's {@code as_of} before the call
     */
    record Reply(Cell cell, CellLink link, CallReply reply, long asOfMicros) {
        List<Part> parts(List<Subject> subjects) {
            return Part.decode(reply.getParts(), subjects, link, asOfMicros);
        }

        ReplicaId node() {
            return link.nodeState().replica();
        }
    }

    private final String region;
    private final ApiSettings settings;
    private volatile SharedSettings shared;
    private final LinkPool links;
    private final CellMapTracker mapTracker;

    /**
     * The routing key for calls without a user. It is fixed, so that this gateway reads counts from one node and sees
     * them advance, and random, so that many gateways spread over the nodes.
     */
    private final String defaultRoutingKey = UUID.randomUUID().toString();

    /** The numbers of first attempts and of retries. */
    final LongAdder calls = new LongAdder();

    final LongAdder retries = new LongAdder();

    /** For each cell, the last time at which one of its nodes reported that it was serving. */
    private final Map<String, Long> lastServingNanos = new ConcurrentHashMap<>();

    /** Receives the counts that nodes push, on the event loop of their link. */
    private final BiConsumer<CellLink, Push> pushes;

    /**
     * @throws IOException if a file that is named in the settings cannot be used
     */
    Cells(
            GatewayConfig config,
            ApiSettings settings,
            int threads,
            BiConsumer<CellLink, Push> pushes,
            Supervisor supervisor)
            throws IOException {
        this.pushes = pushes;
        region = config.region();
        this.settings = settings;
        rereadSettings();
        links = new LinkPool(config, threads, this, supervisor);
        mapTracker = new CellMapTracker(config.urlsByCell(), links);
    }

    /** Some settings name files, whose content can change. Blocks. */
    void rereadSettings() {
        shared = SharedSettings.ofGateway(settings);
    }

    SharedSettings sharedSettings() {
        return shared;
    }

    @Override
    public Optional<String> rejection(CellNodeStatus status) {
        return shared.rejectionOf(status.getSharedSettingsMap());
    }

    /** Returns the latest map, which is {@link CellMap#EMPTY} until a cell has one. */
    public CellMap map() {
        return mapTracker.map();
    }

    CellMapTracker mapTracker() {
        return mapTracker;
    }

    LinkPool links() {
        return links;
    }

    @Override
    public void pushed(CellLink link, Push push) {
        pushes.accept(link, push);
    }

    @Override
    public void statusReceived(CellLink link) {
        if (link.nodeState().status().hasMembers()) {
            mapTracker.update();
        }
        if (link.serves(false)) {
            lastServingNanos.put(link.cell(), link.lastMessageNanos());
        }
    }

    /** Returns the {@link System#nanoTime} at which a node of a cell last reported that it was serving. */
    long lastServingNanos(Cell cell) {
        return lastServingNanos.getOrDefault(cell.name(), System.nanoTime());
    }

    /** Returns the node that receives a cell's reads without a user, or {@code null} if no node is serving. */
    CellLink nearest(Cell cell) {
        return selectNode(cell.name(), defaultRoutingKey, false, false, List.of());
    }

    /** Returns whether any linked node has a strict value of {@code acks}. */
    public boolean requiresSecondCopy() {
        return urlsByAcks().keySet().stream().anyMatch(Durability::isStrict);
    }

    /** Returns each value of {@code acks} among the linked nodes, with the URL of one node that has it. */
    SortedMap<Durability, String> urlsByAcks() {
        SortedMap<Durability, String> urls = new TreeMap<>();
        for (CellLink link : links.all()) {
            if (link.isUp()) {
                urls.putIfAbsent(Durability.of(link.nodeState().status().getAcks()), link.url());
            }
        }
        return urls;
    }

    /**
     * Returns the reason of one node if all serving nodes of some cells reject writes. It is empty if none is serving.
     *
     * @param cells selects the cells by name
     */
    Optional<String> writeRejection(Predicate<String> cells) {
        Optional<String> rejection = Optional.empty();
        for (CellLink link : links.all()) {
            if (link.serves(false) && cells.test(link.cell())) {
                String reason = link.nodeState().status().getNotReady();
                if (reason.isEmpty()) {
                    return Optional.empty();
                }
                rejection =
                        rejection.or(() -> Optional.of("no node of cell " + link.cell() + " is available: " + reason));
            }
        }
        return rejection;
    }

    /** Returns whether any node in the {@link KeyRegion} of a cell is serving. */
    boolean reachesKeyRegion(String cell) {
        return selectNode(cell, defaultRoutingKey, false, true, List.of()) != null;
    }

    /**
     * Selects the node for a call. It prefers a responsive node, then one in this region, and then the user's home node
     * in the order of {@link Homes}, so that the node does not have to forward a tap.
     *
     * @param dependsOnKey whether only the nodes of the {@link KeyRegion} qualify
     * @return {@code null} if no serving node is left
     */
    private CellLink selectNode(String cell, String user, boolean writes, boolean dependsOnKey, List<CellLink> tried) {
        long now = System.nanoTime();
        long hash = SubjectHash.of(user);
        CellLink best = null;
        int bestRank = -1;
        long bestWeight = 0;
        for (CellLink link : links.all()) {
            if (link.serves(writes)
                    && link.cell().equals(cell)
                    && !tried.contains(link)
                    && (!dependsOnKey
                            || KeyRegion.includes(
                                    link.nodeState().replica(), link.nodeState().members(), region))) {
                int rank = (link.isQuiet(now) ? 0 : 2)
                        + (link.nodeState().replica().region().equals(region) ? 1 : 0);
                long weight = Homes.weight(hash, link.nodeState().replica());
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
     * Runs an operation with the latest map, and retries it while a node replies {@code MISDIRECTED}.
     *
     * @return a future that may fail with any other {@link ServiceException}
     */
    public <T> CompletableFuture<T> withMap(Function<CellMap, CompletableFuture<T>> operation) {
        return withMap(operation, false, System.nanoTime() + TIMEOUT_NANOS, 0);
    }

    private <T> CompletableFuture<T> withMap(
            Function<CellMap, CompletableFuture<T>> operation, boolean writes, long deadlineNanos, int attempts) {
        CellMap used = map();
        if (!used.isComplete()) {
            return CompletableFuture.failedFuture(CellResponses.unavailable(writes, "the gateway has no cell map yet"));
        }
        return operation.apply(used).exceptionallyCompose(failure -> {
            if (!CellResponses.is(failure, ErrorCode.MISDIRECTED)) {
                return CompletableFuture.failedFuture(failure);
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                return CompletableFuture.failedFuture(
                        CellResponses.unavailable(writes, "the cells do not agree on the cell map yet"));
            }
            return CellResponses.delay(map().equals(used) ? RETRY_MILLIS * Math.min(attempts + 1, 50) : 0)
                    .thenCompose(paused -> withMap(operation, writes, deadlineNanos, attempts + 1));
        });
    }

    /**
     * Sends a write to the cell that owns a position, and fails over to the next node if one is lost. A tap may
     * therefore be written twice, which changes no count.
     *
     * @param dependsOnKey whether the write must stay in the {@link KeyRegion}
     * @param call builds the call for each attempt, so that it can include the time that the write has waited
     * @param onUnknownOutcome runs if a node may have applied the write without confirming it, after which a rejection no longer
     *     guarantees that the write had no effect
     */
    CompletableFuture<Reply> write(
            long position, String user, boolean dependsOnKey, Supplier<Call.Builder> call, Runnable onUnknownOutcome) {
        return withMap(
                map -> new Attempts(map.cellOf(position), user, call, Kind.WRITE, dependsOnKey, onUnknownOutcome)
                        .next(),
                true,
                System.nanoTime() + TIMEOUT_NANOS,
                0);
    }

    /**
     * Calls the best node of a cell, and fails over if that node is unavailable or lost. Call it within {@link #withMap}.
     *
     * @param user {@code null} if the call has no user
     */
    CompletableFuture<Reply> callCell(Cell cell, String user, Call call) {
        return callCell(cell, user, call, false);
    }

    /** @param dependsOnKey whether the call must stay in the {@link KeyRegion} */
    CompletableFuture<Reply> callCell(Cell cell, String user, Call call, boolean dependsOnKey) {
        boolean isSafe =
                !call.hasRequest() || call.getRequest().getRead().getMethod().equals("GET");
        String routingKey = Objects.requireNonNullElse(user, defaultRoutingKey);
        return new Attempts(
                        cell, routingKey, call::toBuilder, isSafe ? Kind.READ : Kind.WRITE_ONCE, dependsOnKey, () -> {})
                .next();
    }

    private enum Kind {
        READ,
        WRITE,
        /** A non-idempotent request, such as a new comment. It fails over only if it certainly was not executed. */
        WRITE_ONCE
    }

    /** The attempts of one call, which tries the nodes of a cell one at a time. */
    private final class Attempts {
        private final Cell cell;
        private final String user;
        private final Supplier<Call.Builder> call;
        private final Kind kind;
        private final boolean dependsOnKey;
        private final Runnable unknown;
        private final List<CellLink> tried = new ArrayList<>();

        /** The last error, except that {@code MISDIRECTED} is never replaced, because a newer map may still help. */
        private ServiceException rejection;

        Attempts(
                Cell cell,
                String user,
                Supplier<Call.Builder> call,
                Kind kind,
                boolean dependsOnKey,
                Runnable unknown) {
            this.cell = cell;
            this.user = user;
            this.call = call;
            this.kind = kind;
            this.dependsOnKey = dependsOnKey;
            this.unknown = unknown;
        }

        CompletableFuture<Reply> next() {
            CellLink link = selectNode(cell.name(), user, kind != Kind.READ, dependsOnKey, tried);
            if (link == null || (rejection != null && hasMapChanged())) {
                return CompletableFuture.failedFuture(noNodeLeft());
            }
            (tried.isEmpty() ? calls : retries).increment();
            tried.add(link);
            long asOfMicros = link.asOfMicros();
            return link.call(call.get()
                            .setFrom(cell.range().from())
                            .setTo(cell.range().to()))
                    .thenApply(reply -> new Reply(cell, link, reply, asOfMicros))
                    .exceptionallyCompose(this::failed);
        }

        private CompletableFuture<Reply> failed(Throwable failure) {
            if (!(CellResponses.cause(failure) instanceof ServiceException problem) || !mayFailOver(problem.code())) {
                return CompletableFuture.failedFuture(failure);
            }
            if (problem.code() == ErrorCode.OUTCOME_UNKNOWN) {
                unknown.run();
            }
            if (!CellResponses.is(rejection, ErrorCode.MISDIRECTED)) {
                rejection = problem;
            }
            return next();
        }

        private boolean mayFailOver(ErrorCode type) {
            return switch (type) {
                case MISDIRECTED, NOT_WRITABLE, CLOCK_REJECTED -> true;
                // Another node may have retained more of the change feed.
                case NOT_READABLE, OUTCOME_UNKNOWN, EVENTS_GONE -> kind != Kind.WRITE_ONCE;
                default -> false;
            };
        }

        private boolean hasMapChanged() {
            return !cell.range().equals(map().rangeOf(cell.name()));
        }

        private ServiceException noNodeLeft() {
            if (hasMapChanged() || (rejection == null && cell.urls().stream().anyMatch(links::isOnFirstAttempt))) {
                return new ServiceException(ErrorCode.MISDIRECTED, "the cell map has just changed");
            }
            if (dependsOnKey
                    && !CellResponses.is(rejection, ErrorCode.MISDIRECTED)
                    && !CellResponses.is(rejection, ErrorCode.OUTCOME_UNKNOWN)
                    && selectNode(cell.name(), user, true, false, tried) != null) {
                return KeyRegion.unavailable(cell.name());
            }
            boolean isMoreSpecific = kind != Kind.READ
                    || CellResponses.is(rejection, ErrorCode.MISDIRECTED)
                    || CellResponses.is(rejection, ErrorCode.EVENTS_GONE);
            if (rejection != null && isMoreSpecific) {
                return rejection;
            }
            return writeRejection(cell.name()::equals)
                    .filter(reason -> kind != Kind.READ)
                    .map(WriteErrors::notWritable)
                    .orElseGet(() -> CellResponses.noNode(kind != Kind.READ, cell));
        }
    }

    /**
     * Executes a route of the public port on a node of a cell. Call it within {@link #withMap}.
     *
     * @param user {@code null} for an anonymous caller
     */
    public CompletableFuture<ForwardedReadResponse> request(Cell cell, String user, ForwardedRead http) {
        return callCell(cell, user, requestCall(user, http).build())
                .thenApply(replied -> replied.reply().getResponse().getRead());
    }

    /** The response to a request, and the node that has executed it. */
    public record Executed(ForwardedReadResponse response, ReplicaId node) {}

    /**
     * Like {@link #request(Cell, String, ForwardedRead)}, for a request that may be a write.
     *
     * @param dependsOnKey whether the write must stay in the {@link KeyRegion}
     */
    public CompletableFuture<Executed> execute(Cell cell, String user, ForwardedRead http, boolean dependsOnKey) {
        return callCell(cell, user, requestCall(user, http).build(), dependsOnKey)
                .thenApply(replied -> new Executed(replied.reply().getResponse().getRead(), replied.node()));
    }

    /** Executes a route of the public port on a specific node, regardless of which users it owns. */
    public CompletableFuture<ForwardedReadResponse> request(CellLink node, ForwardedRead http) {
        calls.increment();
        return node.call(requestCall(null, http))
                .thenApply(reply -> reply.getResponse().getRead());
    }

    private static Call.Builder requestCall(String user, ForwardedRead http) {
        // Send HEAD as GET, which may fail over. The gateway's own server omits the body.
        return Call.newBuilder()
                .setRequest(ForwardFrame.newBuilder()
                        .setUser(Objects.requireNonNullElse(user, ""))
                        .setRead(
                                http.getMethod().equals("HEAD")
                                        ? http.toBuilder().setMethod("GET").build()
                                        : http));
    }

    /** Returns the nodes of all cells that currently serve reads, keyed by {@code cell/region/node}. */
    public SortedMap<String, CellLink> nodes() {
        SortedMap<String, CellLink> nodes = new TreeMap<>();
        for (CellLink link : links.all()) {
            if (link.serves(false) && map().entry(link.cell()).isPresent()) {
                nodes.put(name(link, link.nodeState().replica()), link);
            }
        }
        return nodes;
    }

    /**
     * Returns the members of all cells that are not among the {@link #nodes}. A cell with no serving node is listed by
     * its own name.
     */
    public SortedSet<String> unreachableNodes() {
        SortedMap<String, CellLink> nodes = nodes();
        Set<ReplicaId> serving = new HashSet<>();
        nodes.values().forEach(link -> serving.add(link.nodeState().replica()));
        SortedSet<String> unreachable = new TreeSet<>();
        map().cells().forEach(cell -> unreachable.add(cell.name()));
        for (CellLink link : nodes.values()) {
            unreachable.remove(link.cell());
            link.nodeState().members().active().stream()
                    .filter(member -> !serving.contains(member))
                    .forEach(member -> unreachable.add(name(link, member)));
        }
        // A node that has re-bootstrapped appears as two replicas.
        unreachable.removeAll(nodes.keySet());
        return unreachable;
    }

    private static String name(CellLink inCell, ReplicaId replica) {
        return inCell.cell() + "/" + replica.region() + "/" + replica.node();
    }

    @Override
    public void close() {
        links.close();
    }

    /** Calls an internal route in every cell, and returns the JSON responses. */
    public <T extends Record> CompletableFuture<List<T>> requestFromAll(
            String path, List<String> posts, Class<T> type) {
        ForwardedRead call = InternalRoutes.call(path, posts).build();
        return withMap(map -> CellResponses.all(map.cells().stream()
                .map(cell -> request(cell, null, call).thenApply(response -> InternalRoutes.read(response, type)))
                .toList()));
    }
}
