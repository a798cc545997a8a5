package dev.likewise.node.feature.trending;

import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.telemetry.MetricWriter;
import java.util.List;

/** Shows operators which posts cause the load on a node, whether or not the public route is enabled. */
public record HotPostsFeature(SharedServices shared, HotPosts hot) implements Feature {
    private static final int RANKS = 10;

    @Override
    public List<RouteSpec> adminRoutes() {
        return List.of(TrendingRoute.forOperators(shared, hot).allow(Role.OPERATOR));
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
