package dev.likewise.node.gateway.feature;

import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.budget.Client;
import dev.likewise.node.cells.link.InternalRoutes.ByPost;
import dev.likewise.node.config.FeatureName;
import dev.likewise.node.feature.viewers.ViewersFeature;
import dev.likewise.node.gateway.CellResponses;
import dev.likewise.node.gateway.Cells;
import dev.likewise.node.gateway.FetchedValues;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.service.PostExtra;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.replication.proto.ForwardedRead;
import dev.likewise.replication.proto.ForwardedReadResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Unique viewers on a gateway. A viewer counts once in the union of all cells' sketches, so any cell may accept any
 * view, even a duplicate. Thread-safe.
 */
public final class GatewayViewers implements Feature, Route, PostExtra {
    /** The approximate memory of a full sketch in a response from a cell. */
    private static final int SKETCH_BYTES = 12 << 10;

    /** Bounds the sketches that one read waits for at a time, so that a large page fits into an address's share. */
    private static final int SKETCHES_PER_FETCH = 64;

    private record Batch(List<String> posts) {}

    private final Cells cells;
    private final Services services;
    private final RateLimits rates;
    private final AtomicInteger nextCell = new AtomicInteger();

    public GatewayViewers(Cells cells, Services services) {
        this.cells = cells;
        this.services = services;
        this.rates = services.rates();
    }

    @Override
    public List<RouteSpec> routes() {
        return List.of(ViewersFeature.views(this));
    }

    @Override
    public FeatureName feature() {
        return FeatureName.VIEWERS;
    }

    @Override
    public String name() {
        return ViewersFeature.EXTRA;
    }

    @Override
    public Appender read(RegisterReader reader, List<String> posts, String user, Session session, Client client) {
        int cellCount = Math.max(1, cells.map().cells().size());
        int batchSize = Math.max(1, SKETCHES_PER_FETCH / cellCount);
        long[] viewers = new long[posts.size()];
        for (int from = 0; from < posts.size(); from += batchSize) {
            List<String> batch = posts.subList(from, Math.min(posts.size(), from + batchSize));
            long[] found = FetchedValues.of(reader.reads())
                    .await(
                            new Batch(batch),
                            (long) batch.size() * cellCount * SKETCH_BYTES,
                            estimates -> (long) estimates.length * Long.BYTES,
                            () -> viewers(batch, client));
            System.arraycopy(found, 0, viewers, from, found.length);
        }
        return ViewersFeature.appender(viewers);
    }

    @Override
    public Optional<String> bulkScope() {
        return Optional.of(ViewersFeature.VIEWS_SCOPE);
    }

    @Override
    public void admit(Request request) {
        if (services.credentials().areMissing(request)) {
            throw services.credentials().missing();
        }
    }

    /**
     * {@code POST /v1/views}. A user's own views go to the user's home node, which enforces the rate limit. Views from
     * a back end are distributed round-robin.
     */
    @Override
    public void handle(Request request, Responder responder) {
        String user = request.caller().user();
        ForwardedRead views = request.toCell(rates.clientOf(request)).build();
        boolean roundRobin = user == null || request.caller().has(ViewersFeature.VIEWS_SCOPE);
        int number = nextCell.getAndIncrement();
        CellResponses.relay(
                cells.withMap(map -> {
                            List<Cell> order = new ArrayList<>(map.cells());
                            int first = roundRobin
                                    ? Math.floorMod(number, order.size())
                                    : order.indexOf(map.cellOf(UserRange.positionOf(user)));
                            Collections.rotate(order, -first);
                            return send(order, user, views);
                        })
                        .thenApply(Response::of),
                responder);
    }

    /** Falls back to the next cell if one is unavailable or overloaded. */
    private CompletableFuture<ForwardedReadResponse> send(List<Cell> order, String user, ForwardedRead views) {
        return cells.request(order.get(0), user, views)
                .exceptionallyCompose(failure -> order.size() > 1 && CellResponses.isUnavailable(failure)
                        ? send(order.subList(1, order.size()), user, views)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Returns the estimated number of unique viewers of each post. The unions take too long for an event loop. */
    private CompletableFuture<long[]> viewers(List<String> posts, Client client) {
        return cells.requestFromAll(ViewersFeature.SKETCHES, posts, ByPost.class)
                .thenApplyAsync(cellSketches -> estimates(posts, cellSketches), unions -> {
                    if (!services.pool().offer(client, unions)) {
                        throw new ServiceException(ErrorCode.OVERLOADED, "too many reads are waiting");
                    }
                });
    }

    private static long[] estimates(List<String> posts, List<ByPost> cellSketches) {
        return posts.stream()
                .mapToLong(post -> ViewersFeature.estimateUnion(cellSketches.stream()
                        .map(sketches ->
                                Base64.getDecoder().decode(sketches.posts().get(post)))
                        .toList()))
                .toArray();
    }
}
