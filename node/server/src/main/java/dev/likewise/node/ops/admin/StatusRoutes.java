package dev.likewise.node.ops.admin;

import dev.likewise.node.api.Audits;
import dev.likewise.node.api.NodeStatus;
import dev.likewise.node.api.NodeStatus.MemberStatus;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.ServerView;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.ShardView.TombstoneGauges;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** The routes that report this node's state: readiness, health, status, statistics, peers, members and digests. */
public final class StatusRoutes implements Feature {
    private final Services services;
    private final OwnCell cell;
    private final Audits auditor;
    private final Scraper scraper;
    private final NodeView view;
    private final Instant started;

    public StatusRoutes(Services services, NodeView view, OwnCell cell, Audits auditor, Scraper scraper) {
        this.scraper = scraper;
        this.services = services;
        this.view = view;
        this.cell = cell;
        this.auditor = auditor;
        this.started = services.clock().instant();
    }

    @Override
    public List<RouteSpec> adminRoutes() {
        return List.of(
                RouteSpec.show("/v1/admin/health", view::health).allow(Role.OPERATOR),
                RouteSpec.show("/v1/admin/status", this::status).allow(Role.OPERATOR, Role.FEED, Role.BACKUP),
                RouteSpec.get("/v1/admin/stats", this::stats).allow(Role.OPERATOR),
                RouteSpec.show("/v1/admin/peers", () -> Map.of("peers", view.peers()))
                        .allow(Role.OPERATOR),
                RouteSpec.show("/v1/admin/members", () -> Map.of("members", members()))
                        .allow(Role.OPERATOR),
                RouteSpec.get(
                                "/v1/admin/state",
                                (request, responder) ->
                                        services.respondFromDisk(responder, () -> Response.json(digests())))
                        .allow(Role.OPERATOR));
    }

    private void stats(Request request, Responder responder) {
        services.pool().runMonitoring(responder, () -> responder.respond(Response.json(scraper.stats())));
    }

    /**
     * {@code GET /readyz}: reports whether a load balancer should use this node. A node that serves only reads is
     * ready unless a sibling accepts writes, so that its region still serves counts.
     * {@code ?for=reads} and {@code ?for=writes} check this node alone.
     */
    static void readiness(Services services, Request request, Responder responder) {
        List<String> reasons = reasons(services, request.query().text("for"));
        responder.respond(Response.uncached(
                reasons.isEmpty() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                new Readiness(reasons.isEmpty(), reasons)));
    }

    private static List<String> reasons(Services services, String purpose) {
        String byDefault = services.view().hasServingSibling() ? "writes" : "reads";
        return switch (purpose == null ? byDefault : purpose) {
            case "reads" ->
                services.view().notReadable().or(services.startup()::notReady).stream()
                        .toList();
            case "writes" -> reasons(services);
            default -> throw ServiceException.field("for", "for: '" + purpose + "' (expected: reads or writes)");
        };
    }

    /** Returns the reasons why the node does not serve both reads and writes, or an empty list if it does. */
    private static List<String> reasons(Services services) {
        List<String> reasons = new ArrayList<>();
        services.notReady().ifPresent(reasons::add);
        services.writes()
                .delegate()
                .rejection()
                .filter(reason -> !reasons.contains(reason))
                .ifPresent(reasons::add);
        return reasons;
    }

    private NodeStatus status() {
        List<String> reasons = reasons(services);
        Freshness freshness = view.freshness();
        NodeView.RegionStatus region = view.region();
        Audits.Summary audits = auditor.summary();
        return new NodeStatus(
                view.cluster(),
                view.clusterId(),
                cell.map().version() == 0 ? "" : cell.name(),
                view.self().region(),
                view.self().node(),
                view.self().toString(),
                ServerView.version(),
                started,
                Duration.between(started, services.clock().instant()).toMillis(),
                reasons.isEmpty(),
                reasons,
                view.warnings(),
                view.placement().shards(),
                view.placement().spread(),
                freshness.knownAsOf(),
                List.copyOf(freshness.behind()),
                new TreeMap<>(freshness.stalenessMillis()),
                new NodeStatus.Links(links("up"), links("down"), links("rejected")),
                new NodeStatus.MemberList(
                        view.members().active().size(), view.members().retired().size()),
                region.acks().label(),
                region.durability().label(),
                region.siblings(),
                sum(ShardView::unsentDeltas),
                sum(shard -> shard.pending() ? 1 : 0),
                new TombstoneGauges(
                        sum(shard -> shard.tombstones().live()),
                        sum(shard -> shard.tombstones().credited()),
                        sum(shard -> shard.tombstones().purged())),
                new Audits.Summary(
                        audits.driftPosts(),
                        audits.checkedAt(),
                        audits.running(),
                        audits.last().map(MaintenanceRoutes::auditPath)));
    }

    private long links(String state) {
        return view.peers().stream().filter(peer -> peer.state().equals(state)).count();
    }

    private long sum(ToLongFunction<ShardView> value) {
        return view.shards().stream().mapToLong(value).sum();
    }

    /** Lists all current and former members that this node knows of. */
    private List<MemberStatus> members() {
        List<MemberStatus> members = new ArrayList<>();
        view.members()
                .asMap()
                .forEach((replica, member) -> members.add(new MemberStatus(
                        replica.toString(),
                        replica.region(),
                        replica.node(),
                        replica.incarnation(),
                        member.gossip(),
                        member.http(),
                        member.retired())));
        return members;
    }

    /** Returns each shard's digests, so that nodes can be compared without fetching all posts. May take seconds. */
    private NodeView.Digests digests() {
        boolean isIncomplete = view.isJoining() || view.isRecoveringWrites();
        return new NodeView.Digests(view.self().toString(), view.clusterId(), isIncomplete, view.digests());
    }

    private record Readiness(boolean ready, List<String> reasons) {}
}
