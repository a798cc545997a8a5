package dev.likewise.node.http.admin;

import dev.likewise.node.http.HttpBackend;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.http.server.Status;
import dev.likewise.node.json.JsonText;
import io.netty.handler.codec.http.HttpMethod;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The routing table of the admin port. */
public final class AdminApi {
    private static final HeaderBlock JSON =
            HeaderBlock.of("Content-Type", "application/json", "Cache-Control", "no-store");

    private AdminApi() {}

    /**
     * All routes, in the order of the documentation.
     *
     * @param pool runs what reads the disk
     */
    public static List<RouteSpec> routes(HttpBackend backend, ReadPool pool) {
        StatusRoutes node = new StatusRoutes(backend, pool);
        AuditRoutes audits = new AuditRoutes(backend.audits());
        ChangeRoutes changes = new ChangeRoutes(backend.view(), backend.retirements(), backend.backups());
        List<RouteSpec> routes = new ArrayList<>(List.of(
                RouteSpec.get("/healthz", fixed(Map.of("status", "ok"))),
                RouteSpec.get("/readyz", node::readiness),
                RouteSpec.get("/metrics", Media.TEXT, new MetricsRoute(backend.observed().scraper(), pool)),
                RouteSpec.get("/v1/admin/top", node::top),
                RouteSpec.get("/v1/admin/status", node::status),
                RouteSpec.get("/v1/admin/peers", node::peers),
                RouteSpec.get("/v1/admin/members", node::members),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/retire", changes::retire),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/backup", changes::backUp),
                RouteSpec.get("/v1/admin/state", node::digests),
                RouteSpec.get("/v1/admin/config", fixed(Map.of("settings", backend.config()))),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/audit", audits::start),
                RouteSpec.get("/v1/admin/audits/{audit}", audits::get)));
        routes.addAll(backend.faults()
                .map(faults -> faultRoutes(new FaultRoutes(backend.view(), faults)))
                .orElseGet(AdminApi::noFaultRoutes));
        return List.copyOf(routes);
    }

    private static List<RouteSpec> faultRoutes(FaultRoutes faults) {
        return faultRoutes(
                faults::links,
                faults::link,
                faults::putLink,
                faults::healLink,
                faults::clock,
                faults::putClock,
                faults::disk,
                faults::putDisk,
                faults::healDisk);
    }

    /** A node without chaos answers 404, and says how to enable faults. */
    private static List<RouteSpec> noFaultRoutes() {
        Route none = (request, responder) -> {
            throw new ProblemException(
                    ProblemType.NOT_FOUND, "this node runs without chaos; start it with --chaos true");
        };
        return faultRoutes(none, none, none, none, none, none, none, none, none);
    }

    private static List<RouteSpec> faultRoutes(
            Route links,
            Route link,
            Route putLink,
            Route healLink,
            Route clock,
            Route putClock,
            Route disk,
            Route putDisk,
            Route healDisk) {
        return List.of(
                RouteSpec.get("/v1/admin/links", links),
                RouteSpec.get("/v1/admin/links/{peer}", link),
                RouteSpec.changeWithBody(HttpMethod.PUT, "/v1/admin/links/{peer}", putLink),
                RouteSpec.change(HttpMethod.DELETE, "/v1/admin/links/{peer}", healLink),
                RouteSpec.get("/v1/admin/clock", clock),
                RouteSpec.changeWithBody(HttpMethod.PUT, "/v1/admin/clock", putClock),
                RouteSpec.get("/v1/admin/disk", disk),
                RouteSpec.changeWithBody(HttpMethod.PUT, "/v1/admin/disk", putDisk),
                RouteSpec.change(HttpMethod.DELETE, "/v1/admin/disk", healDisk));
    }

    private static Route fixed(Object body) {
        return (request, responder) -> responder.respond(json(Status.OK, body));
    }

    /** An answer that no cache keeps. */
    static Response json(Status status, Object body) {
        return Response.of(status, JSON, JsonText.of(body).getBytes(StandardCharsets.UTF_8));
    }
}
