package dev.likewise.node.http.audience;

import dev.likewise.node.api.HotPosts;
import dev.likewise.node.api.HotPosts.Trend;
import dev.likewise.node.api.HotPosts.Trends;
import dev.likewise.node.config.AudienceSettings;
import dev.likewise.node.http.likes.Answers;
import dev.likewise.node.http.likes.Cursor;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** {@code GET /v1/trending}. A post with a hidden count is left out, because its place would tell the count. */
public final class TrendingRoute implements Route {
    private static final String SCOPE = "trending:read";
    private static final int POSTS_DEFAULT = 10;
    private static final int USUAL_BYTES = 1_024;

    private final Services services;
    private final boolean isPublic;
    private final Supplier<Trends> source;

    private TrendingRoute(Services services, boolean isPublic, Supplier<Trends> source) {
        this.services = services;
        this.isPublic = isPublic;
        this.source = source;
    }

    /**
     * The line of the routing table.
     *
     * @param source may block
     */
    public static RouteSpec spec(Services services, AudienceSettings settings, Supplier<Trends> source) {
        return RouteSpec.get("/v1/trending", new TrendingRoute(services, settings.isTrendingPublic(), source));
    }

    @Override
    public void handle(Request request, Responder responder) {
        if (!isPublic) {
            services.credentials().requireScope(request, SCOPE);
        }
        int limit = Cursor.limit(request, POSTS_DEFAULT, HotPosts.POSTS_MAX);
        services.respondFromDisk(responder, () -> {
            Trends trends = source.get();
            List<Trend> shown = shown(trends.posts(), limit);
            boolean hidesCounts =
                    services.reader().hidesAllCounts(request.caller().user());
            JsonBytes json = new JsonBytes(USUAL_BYTES).plain("{\"posts\":[");
            for (int i = 0; i < shown.size(); i++) {
                append(i == 0 ? json : json.raw(','), shown.get(i), hidesCounts);
            }
            json.plain("],\"until\":").string(Answers.rfc3339(trends.until()));
            json.plain(",\"complete\":").bool(trends.complete());
            Answers.freshness(json, services.view().freshness()).raw('}');
            return Response.of(HttpResponseStatus.OK, Answers.PRIVATE, json);
        });
    }

    /** Reads the flags of many posts at once, because each read of a gateway is a call. */
    private List<Trend> shown(List<Trend> all, int limit) {
        List<Trend> shown = new ArrayList<>();
        for (int from = 0; from < all.size() && shown.size() < limit; from += limit) {
            List<Trend> some = all.subList(from, Math.min(all.size(), from + limit));
            boolean[] hidden =
                    services.reader().areHidden(some.stream().map(Trend::post).toList(), null);
            IntStream.range(0, hidden.length).filter(i -> !hidden[i]).forEach(i -> shown.add(some.get(i)));
        }
        return shown.subList(0, Math.min(limit, shown.size()));
    }

    private static void append(JsonBytes json, Trend trend, boolean hidesCounts) {
        json.plain("{\"post\":").string(trend.post());
        if (hidesCounts) {
            json.plain(",\"hidden\":true}");
        } else {
            json.plain(",\"likes_per_minute\":").number(trend.likes());
            json.plain(",\"change\":")
                    .plain(Long.toString(trend.likes() - trend.likesBefore()))
                    .raw('}');
        }
    }
}
