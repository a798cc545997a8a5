package dev.likewise.node.ops.admin;

import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * The admin routes that nodes and gateways share: liveness, readiness, metrics and the effective settings.
 *
 * @param config the effective settings by name
 */
public record ProcessRoutes(Services services, Scraper scraper, Map<String, String> config) implements Feature {
    @Override
    public List<RouteSpec> adminRoutes() {
        return List.of(
                RouteSpec.show("/healthz", () -> Map.of("status", "ok")).allowAnyone(),
                RouteSpec.get("/readyz", (request, responder) -> StatusRoutes.readiness(services, request, responder))
                        .allowAnyone(),
                RouteSpec.get("/metrics", Media.TEXT, new MetricsRoute(scraper, services.pool()))
                        .allow(Role.METRICS, Role.OPERATOR),
                RouteSpec.show("/v1/admin/config", () -> Map.of("settings", config))
                        .allow(Role.OPERATOR));
    }

    /**
     * {@code GET /metrics}: returns OpenMetrics if the client prefers it, as Prometheus does, and the Prometheus text
     * format otherwise.
     */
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
            pool.runMonitoring(
                    responder,
                    () -> responder.respond(Response.of(
                            HttpResponseStatus.OK,
                            open ? OPEN : TEXT,
                            scraper.scrape(open).getBytes(StandardCharsets.UTF_8))));
        }
    }
}
