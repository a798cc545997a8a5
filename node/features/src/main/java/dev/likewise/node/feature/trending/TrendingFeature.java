package dev.likewise.node.feature.trending;

import dev.likewise.node.cells.link.InternalRoutes;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.service.SharedServices;
import java.util.List;

/** The public ranking of trending posts on a node. */
public record TrendingFeature(SharedServices shared, HotPosts hot) implements Feature {
    /** The internal route that returns the trending posts, including those with hidden counts. */
    public static final String TRENDS = InternalRoutes.path("trends");

    @Override
    public List<RouteSpec> routes() {
        return List.of(shared.services().requiringClusterData(TrendingRoute.spec(shared, reader -> hot.trends())));
    }

    @Override
    public List<RouteSpec> gatewayRoutes() {
        return List.of(InternalRoutes.route(TRENDS, shared.services(), request -> hot.trends()));
    }
}
