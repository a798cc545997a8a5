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

/**
 * {@code GET /v1/trending}. The public port ranks posts by their likes, and leaves out those with hidden counts, because
 * the rank would reveal the count. The admin port ranks all posts by their taps on this node, and adds that rate.
 */
public final class TrendingRoute implements Route {
    public static final String PATH = "/v1/trending";

    private static final String SCOPE = "trending:read";
    private static final int POSTS_DEFAULT = 10;
    private static final int USUAL_BYTES = 1_024;

    /** Who can read the route. */
    private enum Readers {
        EVERYONE,
        WITH_SCOPE,
        OPERATORS
    }

    private final Services services;
    private final Readers readers;
    private final Supplier<Trends> source;

    private TrendingRoute(Services services, Readers readers, Supplier<Trends> source) {
        this.services = services;
        this.readers = readers;
        this.source = source;
    }

    /**
     * The line of the public port's routing table.
     *
     * @param source may block
     */
    public static RouteSpec spec(Services services, AudienceSettings settings, Supplier<Trends> source) {
        Readers readers = settings.isTrendingPublic() ? Readers.EVERYONE : Readers.WITH_SCOPE;
        return RouteSpec.get(PATH, new TrendingRoute(services, readers, source));
    }

    /** The line of the admin port's routing table. It does not read the store, so it also works while a node joins. */
    public static RouteSpec forOperators(Services services, HotPosts hot) {
        return RouteSpec.get(PATH, new TrendingRoute(services, Readers.OPERATORS, hot::trends));
    }

    @Override
    public void handle(Request request, Responder responder) {
        if (readers == Readers.WITH_SCOPE) {
            services.credentials().requireScope(request, SCOPE);
        }
        int limit = Cursor.limit(request, POSTS_DEFAULT, HotPosts.POSTS_MAX);
        if (readers == Readers.OPERATORS) {
            // From memory, because operators need this most when the read threads are overloaded.
            responder.respond(response(request, limit));
        } else {
            services.respondFromDisk(responder, () -> response(request, limit));
        }
    }

    private Response response(Request request, int limit) {
        Trends trends = source.get();
        List<Trend> shown = readers == Readers.OPERATORS ? trends.byTaps(limit) : shown(trends.byLikes(), limit);
        boolean hidesCounts = services.reader().hidesAllCounts(request.caller().user());
        JsonBytes json = new JsonBytes(USUAL_BYTES).plain("{\"posts\":[");
        for (int i = 0; i < shown.size(); i++) {
            append(i == 0 ? json : json.raw(','), shown.get(i), hidesCounts);
        }
        json.plain("],\"until\":").string(Answers.rfc3339(trends.until()));
        json.plain(",\"complete\":").bool(trends.complete());
        Answers.freshness(json, services.view().freshness()).raw('}');
        return Response.of(HttpResponseStatus.OK, Answers.PRIVATE, json);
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

    private void append(JsonBytes json, Trend trend, boolean hidesCounts) {
        json.plain("{\"post\":").string(trend.post());
        if (readers == Readers.OPERATORS) {
            json.plain(",\"taps_per_second\":" + trend.tapsPerSecond());
        }
        if (hidesCounts) {
            json.plain(",\"hidden\":true");
        } else {
            json.plain(",\"likes_per_minute\":").number(trend.likes());
            json.plain(",\"change\":" + (trend.likes() - trend.likesBefore()));
        }
        json.raw('}');
    }
}
