package dev.likewise.node.http;

import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.http.admin.AdminApi;
import dev.likewise.node.http.admin.Gateways;
import dev.likewise.node.http.audience.AudienceApi;
import dev.likewise.node.http.audience.TrendingRoute;
import dev.likewise.node.http.comments.CommentsApi;
import dev.likewise.node.http.events.ChangeStreams;
import dev.likewise.node.http.events.ClusterRoutes;
import dev.likewise.node.http.likes.Forwarding;
import dev.likewise.node.http.likes.LikesApi;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.likes.WarmRoute;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.http.server.RouteSpec;
import java.util.ArrayList;
import java.util.List;

/** What only a node serves from its own data: comments, views, the feeds, and all that operators and gateways ask. */
final class NodeRole implements Role {
    private final HttpBackend backend;
    private final Services services;
    private final RateLimits rates;
    private final CommentsApi comments;
    private final AudienceApi audience;
    private final ChangeStreams streams;
    private final ClusterRoutes feeds;
    private final Gateways gateways;

    NodeRole(HttpSettings settings, HttpBackend backend, Services services, RateLimits rates) {
        this.backend = backend;
        this.services = services;
        this.rates = rates;
        comments = new CommentsApi(backend.core(), services, settings.comments());
        audience = new AudienceApi(backend, services, settings.audience());
        streams = new ChangeStreams(services.supervisor());
        feeds = new ClusterRoutes(backend.events(), services);
        gateways = new Gateways(backend, services);
    }

    @Override
    public List<RouteSpec> routes() {
        List<RouteSpec> routes = new ArrayList<>(comments.routes());
        routes.addAll(audience.routes());
        routes.addAll(feeds.specs(streams));
        return routes;
    }

    @Override
    public List<RouteSpec> routesForGateways() {
        return ForGateways.routes(backend, services, comments, audience, feeds);
    }

    @Override
    public List<RouteSpec> adminRoutes() {
        List<RouteSpec> routes = new ArrayList<>(AdminApi.routes(backend, services.pool()));
        routes.addAll(comments.adminRoutes());
        routes.add(feeds.exportSpec());
        routes.add(TrendingRoute.forOperators(services, backend.observed().hotPosts()));
        routes.add(gateways.spec());
        routes.add(StaticResource.OPEN_API);
        routes.addAll(Console.OPERATOR.routes());
        return routes;
    }

    @Override
    public LikesApi.Previews previews() {
        return comments.previews();
    }

    @Override
    public long[] viewers(List<String> posts) {
        return audience.viewers(posts);
    }

    @Override
    public WarmRoute.Warmed warm(WarmRoute.Order order) {
        return new WarmRoute.Warmed(order.posts().size(), 1, 0);
    }

    @Override
    public CountWatch start(HttpServer publicPort) {
        Forwarding forwarding = new Forwarding(services.taps(), rates, publicPort);
        backend.siblings().serveWith(forwarding::serve);
        gateways.serveWith(forwarding);
        streams.start();
        audience.start();
        return comments.start().and(gateways);
    }

    @Override
    public void finish(long millis) throws InterruptedException {
        audience.finish(millis);
    }

    @Override
    public void close() {
        comments.close();
        audience.close();
        streams.close();
    }
}
