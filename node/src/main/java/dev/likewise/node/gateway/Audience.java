package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.HotPosts.Trend;
import dev.likewise.node.api.HotPosts.Trends;
import dev.likewise.node.config.AudienceSettings;
import dev.likewise.node.http.ForGateways;
import dev.likewise.node.http.audience.AudienceApi;
import dev.likewise.node.http.audience.TrendingRoute;
import dev.likewise.node.http.likes.Admission;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.json.JsonObject;
import dev.likewise.replication.proto.ForwardedRead;
import dev.likewise.replication.proto.ReadAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Views, viewers and trending posts at a gateway. A viewer counts once in the union of all cells' sketches. So any cell
 * may take any view, also a second time. Safe for all threads.
 */
final class Audience implements Route {
    /** A node also keeps its trending posts for this long. */
    private static final Duration TRENDS_AGE_MAX = Duration.ofSeconds(1);

    private final Cells cells;
    private final Services services;
    private final RateLimits rates;
    private final AtomicInteger turn = new AtomicInteger();

    /** Readers that come within {@link #TRENDS_AGE_MAX} share one call. */
    private CompletableFuture<Trends> trends;

    private long trendsNanos;

    Audience(Cells cells, Services services, RateLimits rates) {
        this.cells = cells;
        this.services = services;
        this.rates = rates;
    }

    List<RouteSpec> routes(AudienceSettings settings) {
        return List.of(AudienceApi.views(this), TrendingRoute.spec(services, settings, () -> Answers.await(trends())));
    }

    @Override
    public Optional<String> bulkScope() {
        return Optional.of(Admission.VIEWS_SCOPE);
    }

    @Override
    public void admit(Request request) {
        if (services.credentials().areMissing(request)) {
            throw services.credentials().missing();
        }
    }

    /** {@code POST /v1/views}. A user's own views go to the user's home, which counts the limit. A back end's take turns. */
    @Override
    public void handle(Request request, Responder responder) {
        String user = request.caller().user();
        ForwardedRead views = request.toCell(rates.clientOf(request)).build();
        boolean takesTurns = user == null || request.caller().has(Admission.VIEWS_SCOPE);
        int number = turn.getAndIncrement();
        Answers.passOn(
                cells.byMap(map -> {
                    List<Cell> order = new ArrayList<>(map.cells());
                    int first = takesTurns
                            ? Math.floorMod(number, order.size())
                            : order.indexOf(map.cellOf(UserRange.positionOf(user)));
                    Collections.rotate(order, -first);
                    return send(order, user, views);
                }),
                responder);
    }

    /** The next cell takes the views if one is away or full. */
    private CompletableFuture<ReadAnswer> send(List<Cell> order, String user, ForwardedRead views) {
        return cells.request(order.get(0), user, views)
                .exceptionallyCompose(failure -> order.size() > 1 && Answers.isUnavailable(failure)
                        ? send(order.subList(1, order.size()), user, views)
                        : CompletableFuture.failedFuture(failure));
    }

    /** About how many people have seen each post. Blocks. */
    long[] viewers(List<String> posts) {
        List<JsonObject> ofCells = Answers.await(askAll(ForGateways.SKETCHES, posts));
        return posts.stream()
                .mapToLong(post -> AudienceApi.viewersOf(ofCells.stream()
                        .map(sketches -> Base64.getDecoder().decode(sketches.text(post)))
                        .toList()))
                .toArray();
    }

    private CompletableFuture<List<JsonObject>> askAll(String path, List<String> posts) {
        ForwardedRead call = ForGateways.call(path, posts).build();
        return cells.byMap(map -> Answers.all(map.cells().stream()
                .map(cell -> cells.request(cell, null, call).thenApply(ForGateways::json))
                .toList()));
    }

    private synchronized CompletableFuture<Trends> trends() {
        long now = System.nanoTime();
        if (trends == null || now - trendsNanos > TRENDS_AGE_MAX.toNanos()) {
            trends = askAll(ForGateways.TRENDS, List.of()).thenApply(Audience::sum);
            trendsNanos = now;
        }
        return trends;
    }

    private static Trends sum(List<JsonObject> answers) {
        List<Trends> ofCells =
                answers.stream().map(json -> json.as(Trends.class)).toList();
        Map<String, Trend> sums = new HashMap<>();
        for (Trends ofCell : ofCells) {
            ofCell.posts().forEach(trend -> sums.merge(trend.post(), trend, Trend::plus));
        }
        return new Trends(
                List.copyOf(sums.values()),
                ofCells.stream()
                        .map(Trends::until)
                        .min(Comparator.naturalOrder())
                        .orElseThrow(),
                ofCells.stream().allMatch(Trends::complete));
    }
}
