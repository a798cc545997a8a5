package dev.likewise.node.gateway.feature;

import dev.likewise.node.feature.trending.HotPosts.Trend;
import dev.likewise.node.feature.trending.HotPosts.Trends;
import dev.likewise.node.feature.trending.TrendingFeature;
import dev.likewise.node.feature.trending.TrendingRoute;
import dev.likewise.node.gateway.Cells;
import dev.likewise.node.gateway.FetchedValues;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.service.SharedServices;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Trending posts on a gateway, which sums the figures of all cells. Thread-safe. */
public final class GatewayTrending implements Feature {

    /** Nodes cache their trending posts for the same time. */
    private static final Duration TRENDS_AGE_MAX = Duration.ofSeconds(1);

    private final Cells cells;
    private final SharedServices shared;

    /** Cached, so that requests within {@link #TRENDS_AGE_MAX} share one call to the cells. */
    private CompletableFuture<Trends> trends;

    private long trendsNanos;

    public GatewayTrending(Cells cells, SharedServices shared) {
        this.cells = cells;
        this.shared = shared;
    }

    @Override
    public List<RouteSpec> routes() {
        // All reads share the trends, so none is charged for their memory.
        return List.of(TrendingRoute.spec(
                shared, reader -> FetchedValues.of(reader.reads()).await(this, 0, any -> 0, this::trends)));
    }

    private synchronized CompletableFuture<Trends> trends() {
        long now = System.nanoTime();
        if (trends == null || now - trendsNanos > TRENDS_AGE_MAX.toNanos()) {
            trends = cells.requestFromAll(TrendingFeature.TRENDS, List.of(), Trends.class)
                    .thenApply(GatewayTrending::sum);
            trendsNanos = now;
        }
        return trends;
    }

    private static Trends sum(List<Trends> cellTrends) {
        Map<String, Trend> sums = new HashMap<>();
        for (Trends oneCell : cellTrends) {
            oneCell.posts().forEach(trend -> sums.merge(trend.post(), trend, Trend::plus));
        }
        return new Trends(
                List.copyOf(sums.values()),
                cellTrends.stream()
                        .map(Trends::until)
                        .min(Comparator.naturalOrder())
                        .orElseThrow(),
                cellTrends.stream().allMatch(Trends::complete));
    }
}
