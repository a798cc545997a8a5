package dev.likewise.node.feature.visitors;

import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.telemetry.EnumCounters;
import dev.likewise.node.telemetry.MetricWriter;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;

/** Issues identities to browsers without an account, and lets an account adopt their likes. */
public final class VisitorsFeature implements Feature {
    private final EnumCounters<VisitorEvent> events = new EnumCounters<>(VisitorEvent.class);
    private final List<RouteSpec> routes;

    public VisitorsFeature(SharedServices shared) {
        Services services = shared.services();
        routes = List.of(
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/visitors", new VisitorRoute(services, events)),
                services.requiringClusterData(
                        RouteSpec.changeWithBody(HttpMethod.POST, "/v1/me/adopt", new AdoptRoute(shared, events))));
    }

    @Override
    public List<RouteSpec> routes() {
        return routes;
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        out.counter("likewise_visitors_total", "Events of visitors without an account, by type.")
                .each("event", events);
    }
}
