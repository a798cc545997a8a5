package dev.likewise.node.feature.likes;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.api.ServerView;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.Visibility;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The routes that expose the CRDT state behind a count: its counter entries, the register of one like, and the regions
 * of the cluster.
 */
final class InspectRoutes {
    private static final String SCOPE = "inspect";

    private final SharedServices shared;
    private final Services services;
    private final ServerView view;

    /** The counter of a post. If it is hidden, {@code count}, {@code raw} and {@code regions} are omitted. */
    private record VectorView(
            String post,
            @JsonInclude(NON_DEFAULT) boolean hidden,
            @JsonInclude(NON_ABSENT) Optional<Long> count,
            @JsonInclude(NON_ABSENT) Optional<Long> raw,
            @JsonInclude(NON_ABSENT) Optional<Map<String, RegionCounts>> regions,
            @JsonInclude(NON_DEFAULT) int baseCount,
            Map<String, String> applied,
            Map<String, Long> stalenessMillis,
            @JsonInclude(NON_EMPTY) String clusterId,
            @JsonInclude(NON_DEFAULT) boolean joining) {}

    private record RegionCounts(long likes, long unlikes, long net, Map<ReplicaId, ReplicaCounts> replicas) {}

    private record ReplicaCounts(long likes, long unlikes, boolean retired) {}

    /** The register of a like. If it was never written, {@code version} is null and its parts are omitted. */
    private record RegisterView(
            String post,
            String user,
            boolean present,
            Optional<String> version,
            @JsonInclude(NON_ABSENT) Optional<Instant> at,
            @JsonInclude(NON_ABSENT) Optional<Integer> counter,
            @JsonInclude(NON_ABSENT) Optional<String> region,
            @JsonInclude(NON_ABSENT) Optional<String> replica,
            Map<ReplicaId, Integer> credits) {}

    private record RegionList(String self, List<RegionView> regions) {}

    private record RegionView(String region, Set<String> http, String state, Collection<String> neverSeen) {}

    InspectRoutes(SharedServices shared) {
        this.shared = shared;
        this.services = shared.services();
        this.view = services.view();
    }

    /**
     * {@code GET /v1/posts/{post}/vector}: the counter entries by region and replica, and the applied position of each
     * log.
     */
    void vector(Request request, Responder responder) {
        Subject post = Subject.post(request.pathId("post"));
        services.credentials().requireScope(request, SCOPE);
        String viewer = request.caller().user();
        // Read the lag and the positions first. Otherwise they could cover taps that the counter entries lack.
        Map<String, Long> stalenessMillis = new TreeMap<>(view.freshness().stalenessMillis());
        shared.reader()
                .respondCold(responder, reader -> Response.json(readVector(reader, post, viewer, stalenessMillis)));
    }

    private VectorView readVector(
            RegisterReader reader, Subject post, String viewer, Map<String, Long> stalenessMillis) {
        boolean joining = view.isJoining();
        Map<String, String> applied = view.applied(post, reader.reads());
        boolean hidden = Visibility.isHidden(reader, post, viewer);
        Optional<PnVector> entries = hidden ? Optional.empty() : Optional.of(reader.counterEntries(post));
        return new VectorView(
                post.id(),
                hidden,
                entries.map(PnVector::count),
                entries.map(PnVector::raw),
                entries.map(this::byRegion),
                hidden ? 0 : reader.register(RegisterKey.base(post.id())).weight(),
                applied,
                stalenessMillis,
                view.clusterId(),
                joining);
    }

    private Map<String, RegionCounts> byRegion(PnVector entries) {
        MemberTable members = view.members();
        Map<String, Map<ReplicaId, ReplicaCounts>> replicas = new HashMap<>();
        entries.forEach((replica, entry) -> replicas.computeIfAbsent(replica.region(), region -> new TreeMap<>())
                .put(
                        replica,
                        new ReplicaCounts(entry.positive(), entry.negative(), members.isRetired(replica.owner()))));
        Map<String, RegionCounts> regions = new TreeMap<>();
        replicas.forEach((region, counts) -> regions.put(region, sum(counts)));
        return regions;
    }

    private static RegionCounts sum(Map<ReplicaId, ReplicaCounts> replicas) {
        long likes = replicas.values().stream().mapToLong(ReplicaCounts::likes).sum();
        long unlikes =
                replicas.values().stream().mapToLong(ReplicaCounts::unlikes).sum();
        return new RegionCounts(likes, unlikes, likes - unlikes, replicas);
    }

    /** {@code GET /v1/posts/{post}/likers/{user}}: this node's copy of the register of one like. */
    void register(Request request, Responder responder) {
        RegisterKey key = RegisterKey.like(
                request.pathId("post"), Query.checkedAccountOrVisitor("user", request.pathText("user")));
        services.writes().requireInThisCell(key);
        services.credentials().requireScope(request, SCOPE);
        services.rejectIfOutdated();
        shared.reader().respondCold(responder, reader -> {
            shared.visibility().requireLike(request, reader, key);
            return Response.json(readRegister(reader, key));
        });
    }

    private static RegisterView readRegister(RegisterReader reader, RegisterKey key) {
        LwwRegister register = reader.register(key);
        Optional<Stamp> stamp = register.isNever() ? Optional.empty() : Optional.of(register.stamp());
        return new RegisterView(
                key.subject().id(),
                key.element(),
                register.present(),
                stamp.map(Stamp::toString),
                stamp.map(Stamp::time).map(time -> Instant.ofEpochMilli(time.millis())),
                stamp.map(Stamp::time).map(HybridTimestamp::counter),
                stamp.map(Stamp::replica).map(ReplicaId::region),
                stamp.map(Stamp::replica).map(ReplicaId::toString),
                credits(register));
    }

    private static Map<ReplicaId, Integer> credits(LwwRegister register) {
        Map<ReplicaId, Integer> credits = new TreeMap<>();
        register.credits().forEach(credits::put);
        return credits;
    }

    /** {@code GET /v1/regions}: all regions. A region is {@code up} if this node has a link to one of its nodes. */
    void regions(Request request, Responder responder) {
        String self = view.regionName();
        List<PeerStatus> peers = view.peers();
        List<RegionView> regions = new ArrayList<>();
        addresses()
                .forEach((region, http) -> regions.add(new RegionView(
                        region, http, isUp(region, self, peers) ? "up" : "down", view.neverSeen(region))));
        responder.respond(Responses.ok(Responses.RARELY_CHANGING, new RegionList(self, regions)));
    }

    private Map<String, Set<String>> addresses() {
        MemberTable members = view.members();
        Map<String, Set<String>> byRegion = new TreeMap<>();
        byRegion.put(view.regionName(), new TreeSet<>());
        for (ReplicaId replica : members.active()) {
            byRegion.computeIfAbsent(replica.region(), r -> new TreeSet<>())
                    .addAll(members.get(replica).http());
        }
        return byRegion;
    }

    private static boolean isUp(String region, String self, List<PeerStatus> peers) {
        return region.equals(self)
                || peers.stream().anyMatch(peer -> peer.region().equals(region) && peer.isUp());
    }
}
