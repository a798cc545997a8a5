package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.Member;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.GatewayStatus;
import dev.likewise.node.api.Health;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.budget.Usage;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CellStatus;
import dev.likewise.replication.replica.ShardView;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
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

/**
 * The state of a gateway, as the routes of a node ask for it. Its members are those of all cells, and its peers are the
 * nodes that it is linked to. It has no shards. Safe for all threads.
 */
final class GatewayView implements NodeView {
    private static final Freshness UNKNOWN = new Freshness(Instant.EPOCH, new TreeSet<>(), Map.of());

    private record Measured(long atNanos, Instant asOf) {}

    private final GatewayConfig config;
    private final Map<String, String> admissionRules;
    private final Cells cells;
    private final Supervisor supervisor;
    private final ReplicaId self;

    /** The cells' {@code as_of} in the last {@code count-cache}, the oldest first. It belongs to {@link #keep}. */
    private final Deque<Measured> measured = new ArrayDeque<>();

    private volatile Freshness freshness = UNKNOWN;
    private volatile long tapAgeLimitMillis;
    private volatile boolean stopping;

    GatewayView(GatewayConfig config, Map<String, String> admissionRules, Cells cells, Supervisor supervisor) {
        this.admissionRules = admissionRules;
        this.supervisor = supervisor;
        this.config = config;
        this.cells = cells;
        this.self = ReplicaId.of(config.shared().region(), config.shared().name(), "gateway");
        this.tapAgeLimitMillis = config.shared().settings().replication().tapAgeLimitMillis();
    }

    /** Takes the newest words of the nodes. Call it several times a second, on one thread. */
    void keep() {
        Instant asOf = Instant.MAX;
        SortedSet<String> behind = new TreeSet<>();
        Map<String, Long> lagMillis = new TreeMap<>();
        long ageLimit = Long.MAX_VALUE;
        for (Cell cell : cells.map().cells()) {
            CellLink node = cells.nearest(cell);
            if (node == null) {
                // The parts of this cell may be of any age.
                asOf = Instant.EPOCH;
                behind.add(self.region());
            } else {
                CellStatus status = node.heard().status();
                asOf = earlier(asOf, Instant.EPOCH.plus(status.getAsOfMicros(), ChronoUnit.MICROS));
                behind.addAll(status.getBehindList());
                status.getLagMillisMap().forEach((region, lag) -> lagMillis.merge(region, lag, Math::max));
                ageLimit = Math.min(ageLimit, status.getTapAgeLimitMillis());
            }
        }
        if (ageLimit < Long.MAX_VALUE) {
            tapAgeLimitMillis = ageLimit;
        }
        freshness = new Freshness(promised(asOf.equals(Instant.MAX) ? Instant.EPOCH : asOf), behind, lagMillis);
    }

    /** A part that is kept has only what its cell had promised when the part was read. */
    private Instant promised(Instant now) {
        long nanos = System.nanoTime();
        long keptNanos = TimeUnit.MILLISECONDS.toNanos(config.own().countCacheMillis());
        measured.addLast(new Measured(nanos, now));
        Measured beforeAllParts = null;
        while (!measured.isEmpty() && nanos - measured.getFirst().atNanos() >= keptNanos) {
            beforeAllParts = measured.removeFirst();
        }
        if (beforeAllParts == null) {
            return Instant.EPOCH;
        }
        measured.addFirst(beforeAllParts);
        return measured.stream().map(Measured::asOf).reduce(now, GatewayView::earlier);
    }

    private static Instant earlier(Instant a, Instant b) {
        return a.isBefore(b) ? a : b;
    }

    /** From now on, balancers are told to avoid this gateway. */
    void stop() {
        stopping = true;
    }

    /** The gateway on one screen. */
    GatewayStatus status(List<Usage> budgets) {
        CellMap map = cells.map();
        Map<String, Set<String>> urls = new LinkedHashMap<>();
        map.cells().forEach(cell -> urls.put(cell.name(), new TreeSet<>(cell.urls())));
        config.urlsByCell()
                .forEach((cell, given) ->
                        urls.computeIfAbsent(cell, first -> new TreeSet<>()).addAll(given));
        List<GatewayStatus.Cell> all = new ArrayList<>();
        urls.forEach((cell, own) -> {
            UserRange range = map.isComplete() ? map.rangeOf(cell) : UserRange.NONE;
            all.add(new GatewayStatus.Cell(
                    cell,
                    (double) (range.to() - range.from()) / UserRange.POSITIONS,
                    cells.links().all().stream()
                            .filter(link -> own.contains(link.url()))
                            .map(link -> status(cell, link))
                            .toList()));
        });
        List<String> reasons = notReady().stream().toList();
        List<String> failures = supervisor.statuses().stream()
                .filter(worker -> worker.state() != Supervisor.State.HEALTHY)
                .map(Supervisor.Status::describe)
                .toList();
        List<String> warnings = budgets.stream()
                .flatMap(usage -> usage.recent().stream())
                .map(Rejection::warning)
                .toList();
        return new GatewayStatus(
                self.node(),
                self.region(),
                reasons.isEmpty(),
                reasons,
                failures,
                warnings,
                settingMismatches(),
                map.version(),
                all);
    }

    /** A gateway admits likes and its nodes admit comments and views, so a rule that one side lacks has a loophole. */
    private List<String> settingMismatches() {
        List<String> mismatches = new ArrayList<>();
        for (CellLink link : cells.links().all()) {
            if (link.isUp()) {
                admissionRules.forEach((setting, own) -> {
                    String other = link.heard().status().getAdmissionRulesOrDefault(setting, own);
                    if (!other.equals(own)) {
                        mismatches.add(setting + " is " + own + " here but " + other + " at " + link.url());
                    }
                });
            }
        }
        return mismatches;
    }

    private GatewayStatus.Link status(String cell, CellLink link) {
        String trouble = cells.links().trouble(cell, link);
        if (!link.isUp()) {
            return new GatewayStatus.Link(link.url(), "", "", false, trouble);
        }
        ReplicaId node = link.heard().replica();
        return new GatewayStatus.Link(link.url(), node.region(), node.node(), trouble.isEmpty(), trouble);
    }

    @Override
    public String cluster() {
        return "gateway";
    }

    @Override
    public ReplicaId self() {
        return self;
    }

    @Override
    public ShardPlacement placement() {
        return new ShardPlacement(1, 1);
    }

    /** One cell that is away is no reason: all gateways would leave their balancers, and the fault would reach all users. */
    @Override
    public Optional<String> notReady() {
        if (stopping) {
            return Optional.of("the gateway stops");
        }
        return supervisor
                .whyStopped()
                .or(cells.keeper()::whyNoMap)
                .or(() -> warnings().size() == cells.map().cells().size()
                        ? Optional.of(String.join("; ", warnings()))
                        : Optional.empty());
    }

    /** Clients read this, so it names no URLs. */
    @Override
    public Optional<String> notReadable() {
        return notReady()
                .map(why -> stopping || supervisor.whyStopped().isPresent()
                        ? why
                        : "the gateway reaches no cell; its log says why");
    }

    /** One sentence for each cell that is away. */
    @Override
    public List<String> warnings() {
        return cells.map().cells().stream()
                .filter(cell -> cells.nearest(cell) == null)
                .map(cell -> cells.links().whyAway(cell.name(), cell.urls()))
                .toList();
    }

    @Override
    public Health health() {
        throw new IllegalStateException("invariant broken: only nodes judge their health");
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
        return freshness;
    }

    /** Clients must come to gateways, so each member has the URLs of its region's gateways. */
    @Override
    public MemberTable members() {
        SortedMap<String, List<String>> urls = config.urlsByRegion();
        config.shared()
                .settings()
                .node()
                .advertiseHttp()
                .ifPresent(own -> urls.putIfAbsent(self.region(), List.of(own)));
        // After a division, each cell has retired the other's replicas.
        Map<ReplicaId, Boolean> retired = new TreeMap<>();
        for (CellLink link : cells.links().all()) {
            if (link.heard() != null) {
                link.heard()
                        .members()
                        .asMap()
                        .forEach((id, member) -> retired.merge(id, member.retired(), Boolean::logicalAnd));
            }
        }
        MemberTable members = MemberTable.EMPTY;
        for (Map.Entry<ReplicaId, Boolean> one : retired.entrySet()) {
            List<String> http = urls.getOrDefault(one.getKey().region(), List.of());
            members = members.with(one.getKey(), new Member(0, List.of(), http, one.getValue()));
        }
        return members;
    }

    @Override
    public List<PeerStatus> peers() {
        List<PeerStatus> peers = new ArrayList<>();
        for (CellLink link : cells.links().all()) {
            Optional<ReplicaId> node = Optional.ofNullable(link.heard()).map(CellLink.Heard::replica);
            peers.add(new PeerStatus(
                    node.map(ReplicaId::toString).orElse(link.url()),
                    node.map(ReplicaId::region).orElse(""),
                    link.url(),
                    link.isUp() ? "up" : "down",
                    cells.links().trouble(link.url()).orElse(""),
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
    public RegionStatus region() {
        return new RegionStatus("node", List.of());
    }

    @Override
    public List<ShardView> shards() {
        return List.of();
    }

    @Override
    public SortedMap<String, String> applied(Subject post) {
        Call call = Call.newBuilder().setApplied(post.id()).build();
        SortedMap<String, String> applied = new TreeMap<>();
        Answers.awaitAsStore(cells.byMap(map -> Answers.all(map.cells().stream()
                        .map(cell -> cells.ask(cell, null, call))
                        .toList())))
                .forEach(replied -> applied.putAll(replied.reply().getAppliedMap()));
        return applied;
    }

    @Override
    public List<ShardDigest> digests() {
        return List.of();
    }
}
