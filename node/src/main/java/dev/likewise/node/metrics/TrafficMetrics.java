package dev.likewise.node.metrics;

import dev.likewise.node.api.HotPosts;
import dev.likewise.node.api.HotPosts.Trend;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.budget.Usage;
import dev.likewise.node.engine.EngineCounters;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.http.server.HttpCounters.CacheCounters;
import dev.likewise.node.http.server.HttpCounters.CommentEvent;
import dev.likewise.node.http.server.HttpCounters.FilterOutcome;
import dev.likewise.node.http.server.HttpCounters.LiveCounters;
import dev.likewise.node.http.server.HttpCounters.NewPostOutcome;
import dev.likewise.node.http.server.HttpCounters.ShedReason;
import dev.likewise.node.http.server.HttpCounters.TapCounters.Outcome;
import dev.likewise.node.http.server.HttpCounters.TapCounters.Via;
import dev.likewise.node.http.server.HttpCounters.TokenFault;
import dev.likewise.node.http.server.HttpCounters.VisitorEvent;
import java.util.List;
import java.util.function.Supplier;

/** Metrics of clients: taps, refusals, live counts, caches and hot posts. */
final class TrafficMetrics {
    private static final int RANKS = 10;

    private final HttpCounters counters;
    private final Supplier<List<Usage>> budgets;

    TrafficMetrics(HttpCounters counters, Supplier<List<Usage>> budgets) {
        this.budgets = budgets;
        this.counters = counters;
    }

    /** What a node and a gateway both count. */
    void write(MetricWriter out, long countHits, long countMisses) {
        taps(out);
        sheds(out);
        budgets(out);
        refused(out);
        newPosts(out);
        live(out);
        redis(out);
        caches(out, countHits, countMisses);
    }

    void writeNode(MetricWriter out, EngineCounters engine, HotPosts hot) {
        write(out, engine.countHits(), engine.countMisses());
        views(out);
        gateways(out);
        hotPosts(out, hot);
        out.counter("likewise_toggles_total", "Taps that reversed the same user's earlier tap on the same post.")
                .is(engine.toggles());
    }

    private void taps(MetricWriter out) {
        MetricWriter.Counter taps = out.counter("likewise_taps_total", "Likes and unlikes, by transport and outcome.");
        for (Via via : Via.values()) {
            for (Outcome outcome : Outcome.values()) {
                taps.is(count(via, true, outcome), labels(via, "like", outcome));
                taps.is(count(via, false, outcome), labels(via, "unlike", outcome));
            }
        }
    }

    private long count(Via via, boolean like, Outcome outcome) {
        return counters.taps().get(via, like, outcome);
    }

    private static String[] labels(Via via, String action, Outcome outcome) {
        return new String[] {"via", via.label(), "action", action, "outcome", outcome.label()};
    }

    private void sheds(MetricWriter out) {
        MetricWriter.Counter sheds = out.counter(
                "likewise_shed_total", "Requests, messages and lines that were refused for a temporary reason.");
        for (ShedReason reason : ShedReason.values()) {
            sheds.is(counters.sheds().get(reason), "reason", reason.label());
        }
    }

    private void budgets(MetricWriter out) {
        MetricWriter.Gauge used =
                out.gauge("likewise_budget_used", "How much of a resource all clients hold together.");
        MetricWriter.Gauge limit =
                out.gauge("likewise_budget_limit", "How much of a resource all clients may hold together.");
        MetricWriter.Counter rejections = out.counter(
                "likewise_budget_rejections_total",
                "Rejections because a budget was exhausted (limit), or because an address held its share (share).");
        for (Usage usage : budgets.get()) {
            String resource = usage.resource().label();
            if (usage.limit() > 0) {
                used.is(usage.used(), "resource", resource);
                limit.is(usage.limit(), "resource", resource);
            }
            rejections.is(usage.rejectedByLimit(), "resource", resource, "cause", Rejection.Cause.LIMIT.label());
            rejections.is(usage.rejectedByShare(), "resource", resource, "cause", Rejection.Cause.SHARE.label());
        }
    }

    private void refused(MetricWriter out) {
        MetricWriter.Counter refused = out.counter(
                "likewise_tokens_refused_total", "Requests and messages that were refused for their token, by reason.");
        for (TokenFault fault : TokenFault.values()) {
            refused.is(counters.refused().get(fault), "reason", fault.label());
        }
        MetricWriter.Counter visitors =
                out.counter("likewise_visitors_total", "What happened to visitors without accounts, by event.");
        for (VisitorEvent event : VisitorEvent.values()) {
            visitors.is(counters.visitors().get(event), "event", event.label());
        }
        MetricWriter.Counter comments =
                out.counter("likewise_comments_total", "What happened to comments on this node, by event.");
        for (CommentEvent event : CommentEvent.values()) {
            comments.is(counters.comments().get(event), "event", event.label());
        }
        MetricWriter.Counter filter = out.counter(
                "likewise_filter_calls_total", "Calls of the filter hook, by verdict; late if none came in time.");
        for (FilterOutcome outcome : FilterOutcome.values()) {
            filter.is(counters.filter().get(outcome), "verdict", outcome.label());
        }
    }

    private void newPosts(MetricWriter out) {
        MetricWriter.Counter posts =
                out.counter("likewise_new_posts_total", "Unknown posts that end users tried to write to, by outcome.");
        for (NewPostOutcome outcome : NewPostOutcome.values()) {
            posts.is(counters.newPosts().get(outcome), "outcome", outcome.label());
        }
    }

    private void live(MetricWriter out) {
        LiveCounters live = counters.live();
        out.gauge("likewise_live_sockets", "WebSockets that are open.").is(live.sockets());
        out.gauge("likewise_live_streams", "Open event streams of counts.").is(live.streams());
        out.counter("likewise_live_pushes_total", "Counts pushed to watching clients.")
                .is(live.pushes());
        out.counter(
                        "likewise_live_conflated_total",
                        "Changes of watched posts that a newer change replaced before the push.")
                .is(live.conflations());
    }

    private void redis(MetricWriter out) {
        HttpCounters.RedisCounters redis = counters.redis();
        out.gauge("likewise_redis_connections", "Open connections of the Redis protocol.")
                .is(redis.connections().sum());
        out.gauge("likewise_redis_subscriptions", "Channels and patterns that Redis clients subscribe to.")
                .is(redis.subscriptions().sum());
        out.counter("likewise_redis_commands_total", "Commands of the Redis protocol.")
                .is(redis.commands().sum());
        out.counter("likewise_redis_dropped_total", "Redis connections closed for a limit or a protocol error.")
                .is(redis.dropped().sum());
    }

    private void views(MetricWriter out) {
        HttpCounters.ViewCounters views = counters.views();
        out.counter("likewise_views_total", "Views of posts that this node has taken into its memory.")
                .is(views.taken().sum());
        out.counter("likewise_views_dropped_total", "Views that found no room in memory, or could not be written.")
                .is(views.dropped().sum());
        out.counter(
                        "likewise_views_written_bytes_total",
                        "Bytes of the sketches of viewers that this node has written.")
                .is(views.writtenBytes().sum());
    }

    private void gateways(MetricWriter out) {
        HttpCounters.GatewayCounters gateways = counters.gateways();
        out.gauge("likewise_linked_gateways", "Gateways that are connected to this node.")
                .is(gateways.links().sum());
        out.counter("likewise_linked_gateway_calls_total", "Calls of gateways to this node.")
                .is(gateways.calls().sum());
        out.gauge("likewise_linked_gateway_subscriptions", "Posts that gateways follow here, summed over the gateways.")
                .is(gateways.followedPosts().sum());
    }

    private void caches(MetricWriter out, long countHits, long countMisses) {
        MetricWriter.Counter caches =
                out.counter("likewise_cache_requests_total", "Cache lookups, by cache and outcome.");
        both(caches, "counts", countHits, countMisses);
        both(caches, "tokens", counters.tokens());
        both(caches, "samples", counters.samples());
    }

    private static void both(MetricWriter.Counter caches, String cache, CacheCounters counts) {
        both(caches, cache, counts.hits(), counts.misses());
    }

    private static void both(MetricWriter.Counter caches, String cache, long hits, long misses) {
        caches.is(hits, "cache", cache, "outcome", "hit").is(misses, "cache", cache, "outcome", "miss");
    }

    /** An empty rank is exported as zero, so that its graph has no gaps. */
    private static void hotPosts(MetricWriter out, HotPosts hot) {
        MetricWriter.Gauge rates = out.gauge(
                "likewise_hot_post_taps_per_second",
                "Tap rate of this node's hottest posts over ten seconds, by rank. /v1/trending on the admin port names the posts.");
        List<Trend> posts = hot.trends().byTaps(RANKS);
        for (int rank = 0; rank < RANKS; rank++) {
            double rate = rank < posts.size() ? posts.get(rank).tapsPerSecond() : 0;
            rates.is(rate, "rank", Integer.toString(rank + 1));
        }
    }
}
