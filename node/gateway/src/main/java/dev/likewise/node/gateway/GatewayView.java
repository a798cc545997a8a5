package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.GatewayStatus;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.ServerView;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.config.Settings.ReplicationSettings;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CellNodeStatus;
import dev.likewise.replication.region.Durability;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Presents the state of a gateway to routes that also run on nodes. Its members are those of all cells, its peers are
 * the nodes that it is linked to, and it has no shards. Thread-safe.
 */
final class GatewayView implements ServerView {
    /** The approximate memory of one cell's log positions. */
    private static final int APPLIED_BYTES = 1 << 10;

    private record AsOfSample(long atNanos, long micros) {}

    private final GatewayConfig config;
    private final Cells cells;
    private final Supervisor supervisor;

    /** The cells' {@code as_of} during the last {@code count-cache} period, oldest first. Guarded by this. */
    private final Deque<AsOfSample> samples = new ArrayDeque<>();

    /** The last {@code as_of} of each cell, by name. Guarded by this. */
    private final Map<String, Long> asOfMicros = new HashMap<>();

    /** {@code null} until a cell has been reached. */
    private volatile Freshness freshness;

    private volatile long tapAgeLimitMillis;
    private volatile boolean stopping;

    GatewayView(GatewayConfig config, Cells cells, Supervisor supervisor) {
        this.supervisor = supervisor;
        this.config = config;
        this.cells = cells;

        this.tapAgeLimitMillis = ReplicationSettings.DEFAULT.tapAgeLimitMillis();
    }

    /**
     * Recomputes the state from the nodes' latest status messages. Call it several times a second.
     *
     * <p>The {@code as_of} of an unreachable cell stands still. A cell that has never been reached has none, but no
     * response includes its data either.
     */
    synchronized void tick() {
        SortedSet<String> behind = new TreeSet<>();
        Map<String, Long> stalenessMillis = new TreeMap<>();
        long ageLimit = Long.MAX_VALUE;
        for (Cell cell : cells.map().cells()) {
            CellLink node = cells.nearest(cell);
            if (node == null) {
                behind.add(regionName());
            } else {
                CellNodeStatus status = node.nodeState().status();
                asOfMicros.put(cell.name(), status.getAsOfMicros());
                behind.addAll(status.getBehindList());
                status.getLagMillisMap().forEach((region, lag) -> stalenessMillis.merge(region, lag, Math::max));
                ageLimit = Math.min(ageLimit, status.getTapAgeLimitMillis());
            }
        }
        if (ageLimit < Long.MAX_VALUE) {
            tapAgeLimitMillis = ageLimit;
        }
        cells.map().cells().stream()
                .flatMap(cell -> Stream.ofNullable(asOfMicros.get(cell.name())))
                .min(Long::compare)
                .ifPresent(now -> freshness = new Freshness(guaranteedAsOf(now), behind, stalenessMillis));
    }

    /**
     * Returns the {@code as_of} that holds for all fresh parts, each of which is only as fresh as its cell was when it
     * was read or pushed.
     */
    private Instant guaranteedAsOf(long nowMicros) {
        long nanos = System.nanoTime();
        long cacheNanos = TimeUnit.MILLISECONDS.toNanos(config.cells().countCacheMillis());
        samples.addLast(new AsOfSample(nanos, nowMicros));
        AsOfSample beforeAllParts = samples.removeFirst();
        while (!samples.isEmpty() && nanos - samples.getFirst().atNanos() >= cacheNanos) {
            beforeAllParts = samples.removeFirst();
        }
        samples.addFirst(beforeAllParts);
        return Instant.EPOCH.plus(
                samples.stream().mapToLong(AsOfSample::micros).min().orElseThrow(), ChronoUnit.MICROS);
    }

    /** Reports the gateway as not ready from now on, so that load balancers avoid it. */
    void stop() {
        stopping = true;
    }

    /** Returns a summary of the gateway's state. */
    GatewayStatus status(Optional<String> notReady, List<String> warnings) {
        CellMap map = cells.map();
        Map<String, Set<String>> urls = new LinkedHashMap<>();
        map.cells().forEach(cell -> urls.put(cell.name(), new TreeSet<>(cell.urls())));
        config.urlsByCell()
                .forEach((cell, given) ->
                        urls.computeIfAbsent(cell, first -> new TreeSet<>()).addAll(given));
        List<GatewayStatus.CellLinks> all = new ArrayList<>();
        urls.forEach((cell, own) -> {
            UserRange range = map.isComplete() ? map.rangeOf(cell) : UserRange.NONE;
            ClusterId cluster = range.isEmpty()
                    ? ClusterId.NONE
                    : map.clusterOf(map.committed().cellOf(range.from()).name());
            all.add(new GatewayStatus.CellLinks(
                    cell,
                    cluster.isNone() ? "" : cluster.toString(),
                    (double) (range.to() - range.from()) / UserRange.POSITIONS,
                    cells.links().all().stream()
                            .filter(link -> own.contains(link.url()))
                            .map(link -> status(cell, link))
                            .toList()));
        });
        List<String> reasons = notReady.stream().toList();
        List<String> failures = supervisor.statuses().stream()
                .filter(worker -> worker.state() != Supervisor.WorkerState.HEALTHY)
                .map(Supervisor.WorkerStatus::describe)
                .toList();
        return new GatewayStatus(
                name(),
                regionName(),
                reasons.isEmpty(),
                reasons,
                failures,
                warnings,
                Stream.concat(settingMismatches().stream(), missingKeyRegions(all))
                        .toList(),
                map.version(),
                all);
    }

    /** Lists the nodes that do not have the data of their cell, and the shared settings in which a node differs. */
    private List<String> settingMismatches() {
        List<String> mismatches = new ArrayList<>();
        // Only gateways see the nodes of several cells.
        Map<Durability, String> acks = cells.urlsByAcks();
        if (acks.size() > 1) {
            mismatches.add(acks.entrySet().stream()
                    .map(each -> each.getKey().label() + " at " + each.getValue())
                    .collect(Collectors.joining(" but ", "acks is ", "")));
        }
        for (CellLink link : cells.links().all()) {
            identityIssue(link).ifPresent(issue -> mismatches.add(link.url() + ": " + issue));
            if (link.isUp()) {
                cells.sharedSettings().values().forEach((setting, own) -> {
                    String other = link.nodeState().status().getSharedSettingsOrDefault(setting, own);
                    if (!other.equals(own)) {
                        mismatches.add(setting + " is " + own + " here but " + other + " at " + link.url());
                    }
                });
            }
        }
        return mismatches;
    }

    /** A link that is down may lead to the {@link KeyRegion}, so a URL is certainly missing only if all are up. */
    private Stream<String> missingKeyRegions(List<GatewayStatus.CellLinks> all) {
        return all.stream()
                .filter(cell -> cell.share() > 0
                        && cell.linksUp() > 0
                        && cell.linksUp() == cell.links().size())
                .filter(cell -> !cells.reachesKeyRegion(cell.name()))
                .map(cell -> "no URL of cell " + cell.name() + " is in the region that has its idempotency records, so"
                        + " requests with a key fail; list all its nodes with 'likewise cells urls', and retire those"
                        + " that you have removed");
    }

    private Optional<String> identityIssue(CellLink link) {
        return link.isReady(false) && !link.serves(false)
                ? link.nodeState().node().mismatch(cells.map())
                : Optional.empty();
    }

    private GatewayStatus.Link status(String cell, CellLink link) {
        String issue = cells.links().issue(cells.map(), cell, link);
        if (!link.isUp()) {
            return new GatewayStatus.Link(link.url(), "", "", false, issue);
        }
        ReplicaId node = link.nodeState().replica();
        return new GatewayStatus.Link(
                link.url(),
                node.region(),
                node.node(),
                issue.isEmpty(),
                issue.isEmpty() ? link.nodeState().status().getNotReady() : issue);
    }

    @Override
    public String cursorScope() {
        return "gateway";
    }

    /**
     * One unreachable cell does not make the gateway unready, because all gateways would then leave their load
     * balancers, and the outage would affect every user.
     */
    @Override
    public Optional<String> notReady() {
        if (stopping) {
            return Optional.of("the gateway is shutting down");
        }
        return supervisor
                .stopReason()
                .or(cells.mapTracker()::missingMapReason)
                .or(() -> unreachableCells().size() == cells.map().cells().size()
                        ? Optional.of(String.join("; ", unreachableCells()))
                        : Optional.empty());
    }

    /** Clients see this message, so it contains no URLs. */
    @Override
    public Optional<String> notReadable() {
        return notReady()
                .map(why -> stopping || supervisor.stopReason().isPresent()
                        ? why
                        : "the gateway cannot reach any cell; see its log");
    }

    /**
     * Returns why a gateway that has just started may be misconfigured: it has no link to a cell, and a node of that
     * cell has refused it or has yet to respond to the first attempt. A cell that is merely down is no such reason.
     */
    Optional<String> unusableCell() {
        CellMap map = cells.map();
        LinkPool links = cells.links();
        return notReady()
                .or(() -> map.cells().stream()
                        .filter(cell -> cells.nearest(cell) == null
                                && cell.urls().stream()
                                        .anyMatch(url -> links.wasRefused(url) || links.isOnFirstAttempt(url)))
                        .map(cell -> links.describeOutage(map, cell.name(), cell.urls()))
                        .findFirst());
    }

    /** Returns one message for each unreachable cell. */
    private List<String> unreachableCells() {
        return cells.map().cells().stream()
                .filter(cell -> cells.nearest(cell) == null)
                .map(cell -> cells.links().describeOutage(cells.map(), cell.name(), cell.urls()))
                .toList();
    }

    @Override
    public boolean isJoining() {
        return !cells.map().isComplete();
    }

    @Override
    public long tapAgeLimitMillis() {
        return tapAgeLimitMillis;
    }

    @Override
    public Freshness freshness() {
        if (freshness == null) {
            // The gateway can become ready between two ticks.
            tick();
        }
        return freshness == null ? new Freshness(Instant.EPOCH, new TreeSet<>(), Map.of()) : freshness;
    }

    /** Clients must connect to gateways, so each member is listed with the URLs of its region's gateways. */
    @Override
    public MemberTable members() {
        SortedMap<String, List<String>> urls = config.urlsByRegion();
        config.api().ports().advertiseHttp().ifPresent(own -> urls.putIfAbsent(regionName(), List.of(own)));
        // After a split, each cell has retired the other's replicas, so a replica is retired only if all agree.
        Map<ReplicaId, Boolean> retired = new TreeMap<>();
        for (CellLink link : cells.links().all()) {
            if (link.nodeState() != null) {
                link.nodeState()
                        .members()
                        .asMap()
                        .forEach((id, member) -> retired.merge(id, member.retired(), Boolean::logicalAnd));
            }
        }
        MemberTable members = MemberTable.EMPTY;
        for (Map.Entry<ReplicaId, Boolean> one : retired.entrySet()) {
            List<String> http = urls.getOrDefault(one.getKey().region(), List.of());
            members = members.with(one.getKey(), new ClusterMember(0, List.of(), http, one.getValue()));
        }
        return members;
    }

    @Override
    public List<PeerStatus> peers() {
        List<PeerStatus> peers = new ArrayList<>();
        for (CellLink link : cells.links().all()) {
            Optional<ReplicaId> node = Optional.ofNullable(link.nodeState()).map(CellLink.NodeState::replica);
            peers.add(new PeerStatus(
                    node.map(ReplicaId::toString).orElse(link.url()),
                    node.map(ReplicaId::region).orElse(""),
                    link.url(),
                    link.isUp() ? "up" : "down",
                    cells.links().issue(link.url()).orElse(""),
                    link.isUp() ? link.nodeState().status().getVersion() : "",
                    link.isUp() ? link.nodeState().protocol() : 0,
                    true,
                    0,
                    0,
                    -1,
                    0,
                    0,
                    0,
                    0,
                    0));
        }
        return peers;
    }

    @Override
    public SortedMap<String, String> applied(Subject post, Reads read) {
        Call call = Call.newBuilder().setApplied(post.id()).build();
        long bytes = (long) cells.map().cells().size() * APPLIED_BYTES;
        List<Cells.Reply> replies = FetchedValues.of(read)
                .await(
                        call,
                        bytes,
                        all -> bytes,
                        () -> cells.withMap(map -> CellResponses.all(map.cells().stream()
                                .map(cell -> cells.callCell(cell, null, call))
                                .toList())));
        SortedMap<String, String> applied = new TreeMap<>();
        replies.forEach(replied -> applied.putAll(replied.reply().getAppliedMap()));
        return applied;
    }

    @Override
    public String regionName() {
        return config.region();
    }

    @Override
    public String name() {
        return config.name();
    }

    /** Only nodes track this. */
    @Override
    public List<String> neverSeen(String region) {
        return List.of();
    }
}
