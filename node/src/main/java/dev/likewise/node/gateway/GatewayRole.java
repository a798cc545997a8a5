package dev.likewise.node.gateway;

import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.http.HttpBackend;
import dev.likewise.node.http.HttpSettings;
import dev.likewise.node.http.Role;
import dev.likewise.node.http.admin.AdminApi;
import dev.likewise.node.http.events.ChangeStreams;
import dev.likewise.node.http.likes.LikesApi;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.likes.WarmRoute;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.http.server.RouteSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** What a gateway serves beside likes and live counts. */
final class GatewayRole implements Role {
    private final HttpBackend.Core backend;
    private final GatewayView view;
    private final Map<String, String> config;
    private final Services services;
    private final HttpSettings settings;
    private final Comments comments;
    private final Audience audience;
    private final Feeds feeds;
    private final ChangeStreams followers;
    private final Warming warming;

    /** @param nanos a monotonic clock */
    GatewayRole(
            HttpBackend.Core backend,
            GatewayView view,
            Map<String, String> config,
            HttpSettings settings,
            Services services,
            RateLimits rates,
            Cells cells,
            LongSupplier nanos) {
        this.backend = backend;
        this.view = view;
        this.config = config;
        this.settings = settings;
        this.services = services;
        comments = new Comments(cells, services, rates);
        audience = new Audience(cells, services, rates);
        feeds = new Feeds(cells, services, nanos);
        followers = new ChangeStreams(services.supervisor());
        warming = new Warming(cells, backend.reads(), nanos);
    }

    @Override
    public List<RouteSpec> routes() {
        List<RouteSpec> routes = new ArrayList<>(comments.routes(backend));
        routes.addAll(audience.routes(settings.audience()));
        routes.addAll(feeds.routes(followers));
        return routes;
    }

    @Override
    public List<RouteSpec> routesForGateways() {
        return List.of();
    }

    @Override
    public List<RouteSpec> adminRoutes() {
        return AdminApi.ofGateway(
                backend,
                config,
                services.pool(),
                () -> view.status(services.budgets().usage()));
    }

    @Override
    public LikesApi.Previews previews() {
        return comments;
    }

    @Override
    public long[] viewers(List<String> posts) {
        return audience.viewers(posts);
    }

    @Override
    public WarmRoute.Warmed warm(WarmRoute.Order order) {
        return warming.warm(order);
    }

    /** Call it several times a second. */
    void keep() {
        warming.keep();
    }

    @Override
    public CountWatch start(HttpServer publicPort) {
        followers.start();
        return CountWatch.NONE;
    }

    /** A gateway keeps no writes. */
    @Override
    public void finish(long millis) {}

    @Override
    public void close() {
        followers.close();
    }
}
