package dev.likewise.node.feature.trending;

import dev.likewise.node.cells.link.InternalRoutes;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.telemetry.MetricWriter;
import java.util.List;

/** Trending posts on a node. */
public record TrendingFeature(SharedServices shared, HotPosts hot) implements Feature {
    /** The internal route that returns the trending posts, including those with hidden counts. */
    public static final String TRENDS = InternalRoutes.path("trends");

    private static final int RANKS = 10;

    @Override
    public List<RouteSpec> routes() {
        return List.of(shared.services().afterInitialSync(TrendingRoute.spec(shared, reader -> hot.trends())));
    }

    @Override
    public List<RouteSpec> adminRoutes() {
        return List.of(TrendingRoute.forOperators(shared, hot).allow(Role.OPERATOR));
    }

    @Override
    public List<RouteSpec> gatewayRoutes() {
        return List.of(InternalRoutes.route(TRENDS, shared.services(), request -> hot.trends()));
    }

    /** An empty rank is exported as zero, so that its graph has no gaps. */
    @Override
    public void writeMetrics(MetricWriter out) {
        MetricWriter.Metric rates = out.gauge(
                "likewise_hot_post_taps_per_second",
                "Tap rate of this node's hottest posts over ten seconds, by rank. /v1/trending on the admin port names the posts.");
        List<Double> highest = hot.highestTapRates(RANKS);
        for (int rank = 0; rank < RANKS; rank++) {
            double rate = rank < highest.size() ? highest.get(rank) : 0;
            rates.is(rate, "rank", Integer.toString(rank + 1));
        }
    }
}
