package dev.likewise.node.http.admin;

import dev.likewise.node.api.GatewayStatus;
import dev.likewise.node.http.HttpBackend;
import dev.likewise.node.http.Observed.Scraper;
import dev.likewise.node.http.audience.TrendingRoute;
import dev.likewise.node.http.events.FeedQuery;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.json.JsonText;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The routing table of the admin port. */
public final class AdminApi {
    private static final HeaderBlock JSON =
            HeaderBlock.of("Content-Type", "application/json", "Cache-Control", "no-store");

    private AdminApi() {}

    /**
     * All routes of a node.
     *
     * @param pool runs what reads the disk
     */
    public static List<RouteSpec> routes(HttpBackend backend, ReadPool pool) {
        StatusRoutes node = new StatusRoutes(backend, pool);

        ChangeRoutes changes =
                new ChangeRoutes(backend.view(), backend.retirements(), backend.backups(), backend.audits());
        ImportRoute imports =
                new ImportRoute(backend.taps(), backend.cell(), backend.reads(), backend.view(), backend.clock(), pool);
        ErasureRoutes erasures = new ErasureRoutes(backend.erasures());
        CellRoutes cells = new CellRoutes(backend.cell(), pool);
        DivisionRoutes division = new DivisionRoutes(backend.divisions());
        List<RouteSpec> routes = new ArrayList<>(List.of(
                RouteSpec.get("/v1/admin/health", node::health),
                RouteSpec.get("/v1/admin/status", node::status),
                RouteSpec.get("/v1/admin/peers", node::peers),
                RouteSpec.get("/v1/admin/members", node::members),
                RouteSpec.get("/v1/admin/cells", cells::show),
                RouteSpec.changeWithBody(HttpMethod.PUT, "/v1/admin/cells/{cell}/urls", cells::changeUrls),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/retire", changes::retire),
                RouteSpec.get("/v1/admin/division", division::show),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/cells:divide", division::divide),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/cells:give-up", division::giveUp),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/backup", changes::backUp),
                RouteSpec.changeWithLines(HttpMethod.POST, "/v1/admin/import", imports),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/erasures", erasures::order),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/erasures:audit", erasures::audit),
                RouteSpec.get("/v1/admin/state", node::digests),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/audit", changes::startAudit),
                RouteSpec.get("/v1/admin/audits/{audit}", changes::auditReport)));
        routes.addAll(common(backend.core(), backend.config(), pool));
        routes.addAll(FaultRoutes.routes(backend.view(), backend.faults()));
        return List.copyOf(routes);
    }

    /** All routes of a gateway. It has no data, so it sends operators to the nodes for all else. */
    public static List<RouteSpec> ofGateway(
            HttpBackend.Core backend, Map<String, String> config, ReadPool pool, Supplier<GatewayStatus> status) {
        Route askANode = (request, responder) -> {
            throw new ProblemException(
                    ProblemType.NOT_FOUND,
                    "this is a gateway: ask the admin port of a node; 'likewise status' lists the nodes");
        };
        List<RouteSpec> routes = new ArrayList<>(common(backend, config, pool));
        routes.add(RouteSpec.get(
                "/v1/admin/status",
                (request, responder) -> responder.respond(json(HttpResponseStatus.OK, status.get()))));
        routes.add(RouteSpec.get(FeedQuery.EXPORT, Media.NDJSON, askANode));
        routes.add(RouteSpec.get(TrendingRoute.PATH, askANode));
        routes.add(RouteSpec.get("/v1/admin/{what}", askANode));
        routes.add(RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/{what}", askANode));
        routes.add(RouteSpec.changeWithBody(HttpMethod.PUT, "/v1/admin/{what}/{which}", askANode));
        return routes;
    }

    /**
     * The routes that a gateway has too.
     *
     * @param config the effective settings by name
     */
    private static List<RouteSpec> common(HttpBackend.Core backend, Map<String, String> config, ReadPool pool) {
        return List.of(
                RouteSpec.get("/healthz", fixed(Map.of("status", "ok"))),
                RouteSpec.get("/readyz", (request, responder) -> StatusRoutes.readiness(backend, request, responder)),
                RouteSpec.get(
                        "/metrics",
                        Media.TEXT,
                        new MetricsRoute(backend.observed().scraper(), pool)),
                RouteSpec.get("/v1/admin/config", fixed(Map.of("settings", config))));
    }

    private static Route fixed(Object body) {
        return (request, responder) -> responder.respond(json(HttpResponseStatus.OK, body));
    }

    /** An answer that no cache keeps. */
    public static Response json(HttpResponseStatus status, Object body) {
        return Response.of(status, JSON, JsonText.of(body).getBytes(StandardCharsets.UTF_8));
    }

    /** {@code GET /metrics}: OpenMetrics for clients that ask for it, as Prometheus does; else Prometheus text. */
    private record MetricsRoute(Scraper scraper, ReadPool pool) implements Route {
        private static final HeaderBlock TEXT =
                HeaderBlock.of("Content-Type", "text/plain; version=0.0.4; charset=utf-8", "Cache-Control", "no-store");
        private static final HeaderBlock OPEN = HeaderBlock.of(
                "Content-Type",
                "application/openmetrics-text; version=1.0.0; charset=utf-8",
                "Cache-Control",
                "no-store");

        @Override
        public List<Media> alternatives() {
            return List.of(Media.OPEN_METRICS);
        }

        @Override
        public void handle(Request request, Responder responder) {
            boolean open = request.prefers(Media.OPEN_METRICS, Media.TEXT);
            pool.run(
                    responder,
                    () -> responder.respond(Response.of(
                            HttpResponseStatus.OK,
                            open ? OPEN : TEXT,
                            scraper.scrape(open).getBytes(StandardCharsets.UTF_8))));
        }
    }
}
