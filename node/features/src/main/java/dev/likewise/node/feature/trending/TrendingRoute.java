package dev.likewise.node.feature.trending;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.likewise.crdt.Relation;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.feature.trending.HotPosts.Trend;
import dev.likewise.node.feature.trending.HotPosts.Trends;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.json.Json;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.Visibility;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * {@code GET /v1/trending}. The public port ranks posts by likes and omits those with hidden counts, because the rank
 * would reveal the count. The admin port ranks all posts by their tap rate on this node, and includes that rate.
 */
public final class TrendingRoute implements Route {
    public static final String PATH = "/v1/trending";

    private static final int POSTS_DEFAULT = 10;

    private final SharedServices shared;
    private final boolean forOperators;
    private final Function<RegisterReader, Trends> source;

    private TrendingRoute(SharedServices shared, boolean forOperators, Function<RegisterReader, Trends> source) {
        this.shared = shared;
        this.forOperators = forOperators;
        this.source = source;
    }

    /**
     * Returns the routing table entry for the public port.
     *
     * @param source a read in the sense of {@link RegisterReader#runCold}
     */
    public static RouteSpec spec(SharedServices shared, Function<RegisterReader, Trends> source) {
        return RouteSpec.get(PATH, new TrendingRoute(shared, false, source));
    }

    /**
     * Returns the routing table entry for the admin port. It does not read the store, so it works during the initial
     * sync.
     */
    public static RouteSpec forOperators(SharedServices shared, HotPosts hot) {
        return RouteSpec.get(PATH, new TrendingRoute(shared, true, reader -> hot.trends()));
    }

    @Override
    public void handle(Request request, Responder responder) {
        if (!forOperators) {
            shared.visibility().require(request, Relation.LIKE, Visibility.View.RANKING);
        }
        int limit = Cursor.limit(request, POSTS_DEFAULT, HotPosts.POSTS_MAX);
        Freshness freshness = shared.services().view().freshness();
        if (forOperators) {
            // Served from memory, because operators need this most when the read threads are overloaded.
            responder.respond(response(shared.reader(), freshness, request, limit));
        } else {
            shared.reader().respondCold(responder, reader -> response(reader, freshness, request, limit));
        }
    }

    private Response response(RegisterReader reader, Freshness freshness, Request request, int limit) {
        Trends trends = source.apply(reader);
        List<Trend> visible = forOperators ? trends.byTaps(limit) : visible(reader, trends.byLikes(), limit);
        boolean hidesCounts = Visibility.hidesAllCounts(reader, request.caller().user());
        TrendingResponse body = new TrendingResponse(
                visible.stream().map(trend -> entry(trend, hidesCounts)).toList(),
                trends.until(),
                trends.complete(),
                freshness.knownAsOf(),
                List.copyOf(freshness.behind()));
        return Response.of(HttpResponseStatus.OK, Responses.PRIVATE, Json.bytes(body));
    }

    /**
     * Omits posts with hidden counts. Reads their flags in batches, because each read on a gateway is a remote call.
     */
    private static List<Trend> visible(RegisterReader reader, List<Trend> all, int limit) {
        List<Trend> visible = new ArrayList<>();
        for (int from = 0; from < all.size() && visible.size() < limit; from += limit) {
            List<Trend> batch = all.subList(from, Math.min(all.size(), from + limit));
            boolean[] hidden =
                    Visibility.areHidden(reader, batch.stream().map(Trend::post).toList(), null);
            IntStream.range(0, hidden.length).filter(i -> !hidden[i]).forEach(i -> visible.add(batch.get(i)));
        }
        return visible.subList(0, Math.min(limit, visible.size()));
    }

    private TrendingPost entry(Trend trend, boolean hidesCounts) {
        return new TrendingPost(
                trend.post(),
                forOperators ? Optional.of(trend.tapsPerSecond()) : Optional.empty(),
                hidesCounts,
                hidesCounts ? Optional.empty() : Optional.of(trend.likes()),
                hidesCounts ? Optional.empty() : Optional.of(trend.likes() - trend.likesBefore()));
    }

    private record TrendingResponse(
            List<TrendingPost> posts, Instant until, boolean complete, Optional<Instant> asOf, List<String> behind) {}

    private record TrendingPost(
            String post,
            @JsonInclude(NON_ABSENT) Optional<Double> tapsPerSecond,
            @JsonInclude(NON_DEFAULT) boolean hidden,
            @JsonInclude(NON_ABSENT) Optional<Long> likesPerMinute,
            @JsonInclude(NON_ABSENT) Optional<Long> change) {}
}
