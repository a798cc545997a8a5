package dev.likewise.node.gateway.feature;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.ShardSlice;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.cells.link.InternalRoutes;
import dev.likewise.node.cells.link.InternalRoutes.ByPost;
import dev.likewise.node.feature.changes.ChangeStreams;
import dev.likewise.node.feature.changes.ChangesFeature;
import dev.likewise.node.feature.changes.ChangesFeature.CellCounts;
import dev.likewise.node.feature.changes.ChangesPage;
import dev.likewise.node.feature.changes.ChangesRoute;
import dev.likewise.node.feature.changes.FeedCursor;
import dev.likewise.node.feature.changes.FeedQuery;
import dev.likewise.node.feature.changes.FeedQuery.CountLine;
import dev.likewise.node.feature.changes.FeedQuery.FeedContent;
import dev.likewise.node.gateway.CellResponses;
import dev.likewise.node.gateway.Cells;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.json.Json;
import dev.likewise.replication.proto.ForwardedRead;
import dev.likewise.replication.proto.ForwardedReadResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * {@code GET /v1/changes} and {@code GET /v1/export} on a gateway. A page combines lines from all cells, and its cursor
 * holds one cursor per cell, keyed by the start of the cell's range. Thread-safe.
 *
 * <p>Each register belongs to one cell, so lines from different cells need no ordering. A cursor is valid only for the
 * ranges that it was created with: after a split it gets a 410, and the consumer must export again.
 */
public final class GatewayChanges implements Feature {
    /**
     * How long the feed stalls for the authors in an unavailable cell, before it continues without them. Only a post's
     * cell stores its author, and a like without an author produces no notification. It covers the restart of a node,
     * but no more, because the stall also delays the flags that hide counts.
     */
    public static final Duration AUTHORS_TIMEOUT = Duration.ofMinutes(1);

    private final Cells cells;
    private final Services services;
    private final LongSupplier nanos;
    private final ChangeStreams streams;

    /** When each cell that is unavailable stopped returning authors, by its name. */
    private final Map<String, Long> unavailableSinceNanos = new ConcurrentHashMap<>();

    /** One cell's response. */
    private record Page(Cell cell, ForwardedReadResponse response) {
        String cursor() {
            return header(FeedQuery.CURSOR).orElseThrow();
        }

        boolean more() {
            return header(FeedQuery.MORE).orElseThrow().equals("true");
        }

        Optional<String> header(String name) {
            return CellResponses.header(response.getHeadersList(), name);
        }

        <T> Stream<T> lines(Class<T> type) {
            return response.getBody().toStringUtf8().lines().map(line -> Json.read(Ids.utf8(line), type));
        }
    }

    /** The lines of a page, and the cursor that follows them. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared or modified.
    private record Lines(byte[] bytes, FeedCursor cursor) {}

    public GatewayChanges(Cells cells, Services services) {
        this.cells = cells;
        this.services = services;
        this.nanos = services.nanos();
        this.streams = new ChangeStreams(services.supervisor());
    }

    @Override
    public void close() {
        streams.close();
    }

    @Override
    public List<RouteSpec> adminRoutes() {
        return routes();
    }

    @Override
    public List<RouteSpec> routes() {
        // The gateway cannot see the cells' progress, so a stream queries them on every poll.
        RouteSpec changes = ChangesRoute.spec(this::changes, nanos, streams, services);
        RouteSpec export = RouteSpec.get(FeedQuery.EXPORT, Media.NDJSON, (request, responder) -> {
            FeedQuery query = query(request);
            services.pool().runBulk(responder, () -> responder.respond(read(query, this::export)));
        });
        return FeedQuery.routes(
                changes,
                export,
                // A split that can still be aborted is not listed, so that every listed range remains valid.
                FeedQuery.rangesSpec(
                        services,
                        request -> map().committed().cells().stream()
                                .map(Cell::range)
                                .toList()));
    }

    private FeedQuery query(Request request) {
        FeedQuery query = FeedQuery.of(request);
        services.credentials().requireScope(request, query.of().scope());
        rejectCellParameter(request);
        return query;
    }

    private static void rejectCellParameter(Request request) {
        if (request.query().has(FeedQuery.CELL)) {
            throw ServiceException.field(
                    FeedQuery.CELL,
                    "cell: a gateway serves all cells together (expected: none, or a request to a node of that cell)");
        }
    }

    /**
     * Returns the current cell map. If a node has a different one, the consumer gets a 503 or a page without that cell,
     * and its next request uses the new map.
     */
    private CellMap map() {
        return CellResponses.await(cells.withMap(CompletableFuture::completedFuture));
    }

    /** Returns the cells that a query reads, which have exactly its users. */
    private static List<Cell> selected(CellMap map, FeedQuery query) {
        UserRange users = query.users().orElse(UserRange.ALL);
        List<Cell> selected = map.cells().stream()
                .filter(cell -> users.encloses(cell.range()))
                .toList();
        if (selected.isEmpty()
                || selected.get(0).range().from() != users.from()
                || selected.get(selected.size() - 1).range().to() != users.to()) {
            throw new ServiceException(
                    ErrorCode.MISDIRECTED,
                    "this gateway knows no cells with exactly the users " + users + " (expected: a range from GET "
                            + FeedQuery.RANGES + "; after a split, retry)");
        }
        return selected;
    }

    /**
     * Reads a page. Another installation may have other ranges, so a cursor is rejected as expired or unsuitable only
     * after each cell has had the chance to reject it as that of another cluster.
     */
    private <T> T read(FeedQuery query, BiFunction<CellMap, FeedQuery, T> page) {
        CellMap map = map();
        try {
            return page.apply(map, query);
        } catch (ServiceException e) {
            if (rejectsCursor(e)) {
                UserRange users = query.users().orElse(UserRange.ALL);
                map.cells().stream()
                        .filter(cell -> cell.range().from() < users.to()
                                && users.from() < cell.range().to())
                        .forEach(cell -> requireSameCluster(cell, query));
            }
            throw e;
        }
    }

    private void requireSameCluster(Cell cell, FeedQuery query) {
        for (String part : query.cursorsIn(cell.range())) {
            try {
                CellResponses.await(
                        requestPage(query, cell, target(FeedQuery.CHANGES, query.next(part, 1), 1) + "&after=" + part));
            } catch (ServiceException e) {
                if (!rejectsCursor(e)) {
                    throw e;
                }
            }
        }
    }

    private static boolean rejectsCursor(ServiceException problem) {
        return isGone(problem) || problem.code() == ErrorCode.MISDIRECTED || problem.code() == ErrorCode.BAD_REQUEST;
    }

    private ChangesPage changes(FeedQuery query) {
        rejectCellParameter(query.request());
        return read(query, this::changes);
    }

    /** Reads a page from the selected cells. An unavailable cell keeps its cursor while the others advance. */
    private ChangesPage changes(CellMap map, FeedQuery query) {
        String after = query.after().orElse(FeedQuery.START);
        List<Cell> selected = selected(map, query);
        FeedCursor cursor = changesCursor(selected, query, after);
        Map<Cell, CompletableFuture<Page>> requests = new LinkedHashMap<>();
        for (Cell cell : selected) {
            requests.put(
                    cell,
                    requestPage(
                            query,
                            cell,
                            target(FeedQuery.CHANGES, query, selected.size()) + "&after=" + part(cursor, cell)));
        }
        List<Page> pages = new ArrayList<>();
        Map<String, ServiceException> missing = new TreeMap<>();
        for (Cell cell : selected) {
            try {
                Page page = CellResponses.await(requests.get(cell));
                pages.add(page);
                cursor = cursor.with(cell.range().from(), page.cursor());
            } catch (ServiceException e) {
                // Counts are sums over all cells, and after=end would resolve differently on a later page.
                boolean needsAll = query.of() == FeedContent.COUNTS || after.equals(FeedQuery.END);
                if (needsAll || !(isGone(e) || CellResponses.isUnavailable(e))) {
                    throw e;
                }
                missing.put(cell.name(), e);
            }
        }
        boolean more = pages.stream().anyMatch(Page::more);
        // Defer a 410 until the other cells' changes are drained and all cells are available for an export.
        if (pages.isEmpty()
                || (!more && !missing.isEmpty() && missing.values().stream().allMatch(GatewayChanges::isGone))) {
            throw missing.values().stream()
                    .min(Comparator.comparing(GatewayChanges::isGone))
                    .orElseThrow();
        }
        Lines lines = query.of() == FeedContent.COUNTS
                ? counts(map, cursor, pages, false)
                : new Lines(withAuthors(map, pages), cursor);
        boolean isBehind = !missing.isEmpty()
                || pages.stream().anyMatch(page -> page.header(FeedQuery.BEHIND).isPresent());
        return new ChangesPage(
                lines.bytes(), lines.cursor().text(FeedQuery.CHANGES), more, isBehind, List.copyOf(missing.keySet()));
    }

    private FeedCursor changesCursor(List<Cell> selected, FeedQuery query, String after) {
        if (after.equals(FeedQuery.START) || after.equals(FeedQuery.END)) {
            return uniformCursor(selected, after);
        }
        if (FeedCursor.isPart(after)) {
            // The consumer has switched from a node to a gateway. A cell rejects a cursor that it never issued.
            CellResponses.await(requestPage(
                    query, selected.get(0), FeedQuery.CHANGES + "?limit=1&slice=" + query.slice() + "&after=" + after));
            throw FeedQuery.gone("it was issued by a node, but this is a gateway");
        }
        return requireSameRanges(
                selected,
                FeedCursor.parse(FeedQuery.CHANGES, after)
                        .orElseThrow(() -> FeedQuery.invalidChangesCursor(FeedQuery.AFTER)));
    }

    private static FeedCursor uniformCursor(List<Cell> selected, String part) {
        NavigableMap<Long, String> parts = new TreeMap<>();
        selected.forEach(cell -> parts.put(cell.range().from(), part));
        return new FeedCursor(parts);
    }

    /** Rejects a cursor created for different ranges, because it has no position for users that have changed cells. */
    private static FeedCursor requireSameRanges(List<Cell> selected, FeedCursor cursor) {
        if (!cursor.parts().keySet().equals(uniformCursor(selected, "").parts().keySet())) {
            throw FeedQuery.gone("the cells' user ranges have changed since it was issued");
        }
        return cursor;
    }

    private static String part(FeedCursor cursor, Cell cell) {
        return cursor.parts().get(cell.range().from());
    }

    /**
     * Adds the authors of the posts that are in another cell than their likes. All other fields are kept, because a newer
     * cell may add some.
     */
    private byte[] withAuthors(CellMap map, List<Page> pages) {
        List<ObjectNode> lines = new ArrayList<>();
        Map<Cell, Set<String>> posts = new HashMap<>();
        for (Page page : pages) {
            unavailableSinceNanos.remove(page.cell().name());
            page.lines(ObjectNode.class).forEach(line -> {
                lines.add(line);
                String post = line.path("post").asText();
                Cell owner = map.cellOf(UserRange.positionOf(post));
                if (line.has("post") && line.has("user") && !owner.equals(page.cell())) {
                    posts.computeIfAbsent(owner, first -> new HashSet<>()).add(post);
                }
            });
        }
        if (posts.isEmpty()) {
            return concatenate(pages);
        }
        Map<String, String> authors = new HashMap<>();
        CellResponses.await(CellResponses.all(posts.entrySet().stream()
                        .map(own -> authors(own.getKey(), own.getValue()))
                        .toList()))
                .forEach(authors::putAll);
        for (ObjectNode line : lines) {
            String author = line.has("user") ? authors.get(line.path("post").asText()) : null;
            if (author != null) {
                line.put("post_author", author);
            }
        }
        return Json.lines(lines);
    }

    private CompletableFuture<Map<String, String>> authors(Cell cell, Set<String> posts) {
        return cells.request(
                        cell,
                        null,
                        InternalRoutes.call(ChangesFeature.AUTHORS, posts).build())
                .thenApply(response -> {
                    unavailableSinceNanos.remove(cell.name());
                    return InternalRoutes.read(response, ByPost.class).posts();
                })
                .exceptionallyCompose(failure -> {
                    long now = nanos.getAsLong();
                    boolean omits = CellResponses.isUnavailable(failure)
                            && now - unavailableSinceNanos.computeIfAbsent(cell.name(), first -> now)
                                    >= AUTHORS_TIMEOUT.toNanos();
                    return omits
                            ? CompletableFuture.completedFuture(Map.of())
                            : CompletableFuture.failedFuture(failure);
                });
    }

    private static byte[] concatenate(List<Page> pages) {
        return ByteString.copyFrom(
                        pages.stream().map(page -> page.response().getBody()).toList())
                .toByteArray();
    }

    /** Fails if any unfinished cell does not respond, because the consumer deletes whatever an export omits. */
    private Response export(CellMap map, FeedQuery query) {
        List<Cell> selected = selected(map, query);
        String feed = query.exportFeed();
        Optional<FeedCursor> after = query.after()
                .map(text -> requireSameRanges(
                        selected, FeedCursor.parse(feed, text).orElseThrow(FeedQuery::invalidExportCursor)));
        List<Cell> unfinished = selected.stream()
                .filter(cell -> after.isEmpty() || !part(after.get(), cell).startsWith(FeedCursor.COMPLETE))
                .toList();
        List<CompletableFuture<Page>> requests = new ArrayList<>();
        for (Cell cell : unfinished) {
            requests.add(requestPage(
                    query,
                    cell,
                    target(FeedQuery.EXPORT, query, unfinished.size())
                            + after.map(cursor -> "&after=" + part(cursor, cell))
                                    .orElse("")
                            + query.notBefore()
                                    .flatMap(text -> notBefore(text, cell))
                                    .map(part -> "&not_before=" + part)
                                    .orElse("")));
        }
        List<Page> pages = CellResponses.await(CellResponses.all(requests));
        FeedCursor next = after.orElseGet(() -> uniformCursor(selected, ""));
        for (Page page : pages) {
            next = next.with(page.cell().range().from(), (page.more() ? "" : FeedCursor.COMPLETE) + page.cursor());
        }
        boolean more = pages.stream().anyMatch(Page::more);
        Lines lines = query.of() == FeedContent.COUNTS
                ? counts(map, next, pages, true)
                : new Lines(withAuthors(map, pages), next);
        String cursor =
                more ? lines.cursor().text(feed) : lines.cursor().unmarked().text(FeedQuery.CHANGES);
        Response response = FeedQuery.page(lines.bytes(), cursor, more);
        long skipped = pages.stream()
                .flatMap(page -> page.header(FeedQuery.UNREADABLE).stream())
                .mapToLong(Long::parseLong)
                .sum();
        return skipped == 0 ? response : response.with(FeedQuery.UNREADABLE, Long.toString(skipped));
    }

    private static Optional<String> notBefore(String text, Cell cell) {
        return FeedCursor.ofChanges(text)
                .orElseThrow(() -> FeedQuery.invalidChangesCursor(FeedQuery.NOT_BEFORE))
                .partAt(cell.range().from());
    }

    /**
     * Encodes the total counts of the posts in some pages. Each cell's count includes all changes before its cursor,
     * because the consumer will not receive those again. It may also include later ones, which the cell records in a
     * new cursor.
     *
     * @param once whether to emit a post for only one of the cells that have it, as an export requires
     */
    private Lines counts(CellMap map, FeedCursor cursor, List<Page> pages, boolean once) {
        Map<String, Set<Cell>> cellsByPost = new LinkedHashMap<>();
        pages.forEach(page -> page.lines(CountLine.class)
                .forEach(line -> cellsByPost
                        .computeIfAbsent(line.post(), none -> new HashSet<>())
                        .add(page.cell())));
        if (cellsByPost.isEmpty()) {
            return new Lines(new byte[0], cursor);
        }
        FeedCursor unmarked = cursor.unmarked();
        List<CellCounts> responses = CellResponses.await(CellResponses.all(map.cells().stream()
                .map(cell -> cells.request(
                                cell,
                                null,
                                InternalRoutes.call(
                                                ChangesFeature.countsTarget(cell.range(), part(unmarked, cell)),
                                                cellsByPost.keySet())
                                        .build())
                        .thenApply(response -> InternalRoutes.read(response, CellCounts.class)))
                .toList()));
        FeedCursor next = cursor;
        for (int i = 0; i < responses.size(); i++) {
            Cell cell = map.cells().get(i);
            String marker = part(cursor, cell).startsWith(FeedCursor.COMPLETE) ? FeedCursor.COMPLETE : "";
            next = next.with(cell.range().from(), marker + responses.get(i).cursor());
        }
        List<CountLine> lines = new ArrayList<>();
        cellsByPost.forEach((post, reportingCells) -> {
            int[] cellsWithPost = IntStream.range(0, responses.size())
                    .filter(i -> responses.get(i).counts().containsKey(post))
                    .toArray();
            if (!once
                    || (cellsWithPost.length > 0
                            && reportingCells.contains(map.cells().get(cellsWithPost[0])))) {
                long sum = IntStream.of(cellsWithPost)
                        .mapToLong(i -> Long.parseLong(responses.get(i).counts().get(post)))
                        .sum();
                lines.add(new CountLine(post, Math.max(0, sum)));
            }
        });
        return new Lines(Json.lines(lines), next);
    }

    /** Divides the page limit among the cells. */
    private static String target(String path, FeedQuery query, int cellCount) {
        return path + "?of=" + query.of().label() + "&limit=" + Math.max(1, query.limit() / cellCount)
                + (query.slice().equals(ShardSlice.ALL) ? "" : "&slice=" + query.slice());
    }

    /** Passes on the consumer's own token, because a node does not let a gateway read the feed by itself (ADR 0064). */
    private CompletableFuture<Page> requestPage(FeedQuery query, Cell cell, String target) {
        Request consumer = query.request();
        ForwardedRead.Builder builder = InternalRoutes.call(target, List.of())
                .setClient(
                        ByteString.copyFrom(services.rates().clientOf(consumer).getAddress()));
        consumer.headers(HttpHeaderNames.AUTHORIZATION)
                .forEach(value -> builder.addHeaders(HttpHeaderNames.AUTHORIZATION.toString())
                        .addHeaders(value));
        ForwardedRead call = builder.build();
        return cells.request(cell, null, call).thenApply(response -> new Page(cell, response));
    }

    private static boolean isGone(ServiceException problem) {
        return problem.code() == ErrorCode.EVENTS_GONE;
    }
}
