package dev.likewise.node.http.admin;

import dev.likewise.node.api.Audits;
import dev.likewise.node.api.NodeStatus;
import dev.likewise.node.api.NodeStatus.MemberStatus;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.http.HttpBackend;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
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

/** The state of this node: readiness, health, status, peers, members and digests. */
final class StatusRoutes {
    private final HttpBackend backend;
    private final NodeView view;
    private final ReadPool pool;
    private final Instant started;

    StatusRoutes(HttpBackend backend, ReadPool pool) {
        this.backend = backend;
        this.view = backend.view();
        this.pool = pool;
        this.started = backend.clock().instant();
    }

    /**
     * {@code GET /readyz}: whether the node serves reads, and with {@code ?for=writes} whether it takes taps. A node
     * with a full disk still serves counts. Two answers keep its reads in a load balancer, also where it is the
     * region's only node.
     */
    static void readiness(HttpBackend.Core backend, Request request, Responder responder) {
        List<String> reasons = reasons(backend, request.query().text("for"));
        respond(
                responder,
                reasons.isEmpty() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                new Readiness(reasons.isEmpty(), reasons));
    }

    private static List<String> reasons(HttpBackend.Core backend, String purpose) {
        if (purpose == null || purpose.equals("reads")) {
            return backend.view().notReadable().stream().toList();
        }
        if (purpose.equals("writes")) {
            return reasons(backend);
        }
        throw ProblemException.field("for", "for: '" + purpose + "' (expected: reads or writes)");
    }

    /** Why the node does not take both reads and writes, one sentence each; empty if it does. */
    private static List<String> reasons(HttpBackend.Core backend) {
        List<String> reasons = new ArrayList<>();
        backend.view().notReady().ifPresent(reasons::add);
        backend.taps().refusal().filter(reason -> !reasons.contains(reason)).ifPresent(reasons::add);
        return reasons;
    }

    void health(Request request, Responder responder) {
        respond(responder, HttpResponseStatus.OK, view.health());
    }

    void status(Request request, Responder responder) {
        List<String> reasons = reasons(backend.core());
        Freshness freshness = view.freshness();
        NodeView.RegionStatus region = view.region();
        Audits.Summary audits = backend.audits().summary();
        respond(
                responder,
                HttpResponseStatus.OK,
                new NodeStatus(
                        view.cluster(),
                        backend.cell().map().version() == 0
                                ? ""
                                : backend.cell().name(),
                        view.self().region(),
                        view.self().node(),
                        view.self().toString(),
                        version(),
                        started,
                        Duration.between(started, backend.clock().instant()).toMillis(),
                        reasons.isEmpty(),
                        reasons,
                        view.warnings(),
                        view.placement().shards(),
                        view.placement().spread(),
                        freshness.asOf(),
                        List.copyOf(freshness.behind()),
                        new TreeMap<>(freshness.lagMillis()),
                        new NodeStatus.Links(links("up"), links("down"), links("refused")),
                        new NodeStatus.Members(
                                view.members().active().size(),
                                view.members().retired().size()),
                        region.acks(),
                        region.durability(),
                        region.siblings(),
                        sum(ShardView::unsentRecords),
                        sum(shard -> shard.pending() ? 1 : 0),
                        new TombstoneGauges(
                                sum(shard -> shard.tombstones().live()),
                                sum(shard -> shard.tombstones().credited()),
                                sum(shard -> shard.tombstones().purged())),
                        new Audits.Summary(
                                audits.driftPosts(),
                                audits.checkedAt(),
                                audits.running(),
                                audits.last().map(ChangeRoutes::auditPath))));
    }

    private static String version() {
        String version = StatusRoutes.class.getPackage().getImplementationVersion();
        return version == null ? "development" : version;
    }

    private long links(String state) {
        return view.peers().stream().filter(peer -> peer.state().equals(state)).count();
    }

    private long sum(ToLongFunction<ShardView> value) {
        return view.shards().stream().mapToLong(value).sum();
    }

    void peers(Request request, Responder responder) {
        respond(responder, HttpResponseStatus.OK, Map.of("peers", view.peers()));
    }

    /** All replicas that ever were members, as far as this node knows. */
    void members(Request request, Responder responder) {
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
        respond(responder, HttpResponseStatus.OK, Map.of("members", members));
    }

    /**
     * {@code GET /v1/admin/state}: digests of each shard, to compare nodes without reading all posts. May take seconds.
     */
    void digests(Request request, Responder responder) {
        pool.run(
                responder,
                () -> respond(
                        responder,
                        HttpResponseStatus.OK,
                        new NodeView.Digests(view.self().toString(), view.digests())));
    }

    private record Readiness(boolean ready, List<String> reasons) {}

    private static void respond(Responder responder, HttpResponseStatus status, Object body) {
        responder.respond(AdminApi.json(status, body));
    }
}
