package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.Ids;
import dev.likewise.node.api.Change;
import dev.likewise.node.http.ForGateways;
import dev.likewise.node.http.events.ChangeStreams;
import dev.likewise.node.http.events.ChangesPage;
import dev.likewise.node.http.events.ChangesRoute;
import dev.likewise.node.http.events.FeedQuery;
import dev.likewise.node.http.events.FeedQuery.Of;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.json.JsonObject;
import dev.likewise.replication.proto.ForwardedRead;
import dev.likewise.replication.proto.ReadAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * {@code GET /v1/changes} and {@code GET /v1/export} at a gateway. A page has lines of all cells. Its cursor has one
 * cursor for each cell, under the first position of the cell's range. Safe for all threads.
 *
 * <p>Each register lives in one cell, so the lines of the cells need no order among each other. A cursor is valid only for
 * the ranges that it was made with. After a division it gets a 410, and the consumer exports again.
 */
final class Feeds {
    /**
     * Only the first cell knows the authors of posts, and a like without its author makes no notification. So the changes
     * of all cells wait this long for the first cell. Then they go on without authors.
     */
    static final Duration AUTHORS_WAIT = Duration.ofMinutes(5);

    /** In the cursor of an export, it marks a cell that is complete. The cell's cursor for the changes follows it. */
    private static final String COMPLETE = "~";

    private static final int USUAL_BYTES_A_COUNT = 64;

    private final Cells cells;
    private final Services services;
    private final LongSupplier nanos;

    /** Since when the first cell does not name authors; empty while it does. */
    private final AtomicReference<OptionalLong> silentSinceNanos = new AtomicReference<>(OptionalLong.empty());

    /** One cell's answer. */
    private record Page(Cell cell, ReadAnswer answer) {
        String cursor() {
            return header(FeedQuery.CURSOR).orElseThrow();
        }

        boolean more() {
            return header(FeedQuery.MORE).orElseThrow().equals("true");
        }

        Optional<String> header(String name) {
            return Answers.header(answer.getHeadersList(), name);
        }

        Stream<Change> changes() {
            return Change.decode(answer.getBody().toByteArray()).stream();
        }

        /** The posts of a page of counts. */
        Stream<String> posts() {
            return answer.getBody()
                    .toStringUtf8()
                    .lines()
                    .map(line -> JsonObject.read(Ids.utf8(line)).text("post"));
        }
    }

    Feeds(Cells cells, Services services, LongSupplier nanos) {
        this.cells = cells;
        this.services = services;
        this.nanos = nanos;
    }

    List<RouteSpec> routes(ChangeStreams streams) {
        return List.of(
                // Only the cells know whether they have new changes, so a stream asks them at each of its polls.
                ChangesRoute.spec(this::changes, nanos, streams, services),
                RouteSpec.get(FeedQuery.EXPORT, Media.NDJSON, (request, responder) -> {
                    FeedQuery query = query(request);
                    services.pool().runBulk(responder, () -> responder.respond(export(map(), query)));
                }));
    }

    private FeedQuery query(Request request) {
        FeedQuery query = FeedQuery.of(request);
        services.credentials().requireScope(request, query.of().scope());
        refuseCell(request);
        return query;
    }

    private static void refuseCell(Request request) {
        if (request.query().has(FeedQuery.CELL)) {
            throw ProblemException.field(
                    FeedQuery.CELL,
                    "cell: a gateway serves all cells together (expected: none, or ask a node of that cell)");
        }
    }

    /** If a node has another map, the consumer gets a 503 or a page without that cell. Its next request finds the new map. */
    private CellMap map() {
        return Answers.await(cells.byMap(CompletableFuture::completedFuture));
    }

    /** A cell that does not answer keeps its cursor, and the others go on. */
    private ChangesPage changes(Request request, FeedQuery query) {
        refuseCell(request);
        CellMap map = map();
        String after = query.after().orElse(FeedQuery.START);
        FeedCursor cursor = changesCursor(map, after);
        Map<Cell, CompletableFuture<Page>> asked = new LinkedHashMap<>();
        for (Cell cell : map.cells()) {
            asked.put(
                    cell,
                    ask(cell, target(FeedQuery.CHANGES, query, map.cells().size()) + "&after=" + part(cursor, cell)));
        }
        List<Page> pages = new ArrayList<>();
        Map<String, ProblemException> missing = new TreeMap<>();
        for (Cell cell : map.cells()) {
            try {
                Page page = Answers.await(asked.get(cell));
                pages.add(page);
                cursor = cursor.with(cell.range().from(), page.cursor());
            } catch (ProblemException e) {
                // A sum needs all cells. And a later page would find another end.
                boolean needsAll = query.of() == Of.COUNTS || after.equals(FeedQuery.END);
                if (needsAll || !(isGone(e) || Answers.isUnavailable(e))) {
                    throw e;
                }
                missing.put(cell.name(), e);
            }
        }
        boolean more = pages.stream().anyMatch(Page::more);
        // The 410 waits for the rest of the other cells' changes, and until all cells can export.
        if (pages.isEmpty()
                || (!more && !missing.isEmpty() && missing.values().stream().allMatch(Feeds::isGone))) {
            throw missing.values().stream()
                    .min(Comparator.comparing(Feeds::isGone))
                    .orElseThrow();
        }
        byte[] lines = query.of() == Of.COUNTS ? counts(map, cursor, pages, false) : changesOf(map, pages);
        boolean isBehind = !missing.isEmpty()
                || pages.stream().anyMatch(page -> page.header(FeedQuery.BEHIND).isPresent());
        return new ChangesPage(lines, cursor.text(FeedQuery.CHANGES), more, isBehind, List.copyOf(missing.keySet()));
    }

    private FeedCursor changesCursor(CellMap map, String after) {
        if (after.equals(FeedQuery.START) || after.equals(FeedQuery.END)) {
            return same(map, after);
        }
        if (FeedCursor.isPart(after)) {
            // A consumer has moved from a node to a gateway. The first cell refuses a cursor that was never its own.
            Answers.await(ask(map.cellOf(0), FeedQuery.CHANGES + "?limit=1&after=" + after));
            throw FeedQuery.gone("a cursor of a node, and this is a gateway");
        }
        return fitting(
                map,
                FeedCursor.parse(FeedQuery.CHANGES, after)
                        .orElseThrow(() -> FeedQuery.noCursorOfChanges(FeedQuery.AFTER)));
    }

    private static FeedCursor same(CellMap map, String part) {
        NavigableMap<Long, String> parts = new TreeMap<>();
        map.cells().forEach(cell -> parts.put(cell.range().from(), part));
        return new FeedCursor(parts);
    }

    /** A cell's cursor says nothing about the users that the cell has got, or about the cell that has got its users. */
    private static FeedCursor fitting(CellMap map, FeedCursor cursor) {
        if (!cursor.parts().keySet().equals(same(map, "").parts().keySet())) {
            throw FeedQuery.gone("the cells have other users than when this cursor was made");
        }
        return cursor;
    }

    private static String part(FeedCursor cursor, Cell cell) {
        return cursor.parts().get(cell.range().from());
    }

    private byte[] changesOf(CellMap map, List<Page> pages) {
        try {
            byte[] lines = withAuthors(map, pages);
            if (pages.get(0).cell().range().has(0)) {
                silentSinceNanos.set(OptionalLong.empty());
            }
            return lines;
        } catch (ProblemException e) {
            long now = nanos.getAsLong();
            long since = silentSinceNanos
                    .updateAndGet(old -> OptionalLong.of(old.orElse(now)))
                    .getAsLong();
            if (now - since < AUTHORS_WAIT.toNanos() || !Answers.isUnavailable(e)) {
                throw e;
            }
            return Change.encode(pages.stream().flatMap(Page::changes).toList());
        }
    }

    private byte[] withAuthors(CellMap map, List<Page> pages) {
        List<Change> changes = pages.stream().flatMap(Page::changes).toList();
        Cell first = map.cellOf(0);
        Set<String> posts = changes.stream()
                .filter(change ->
                        change.key().subject().isLikesOfPost() && !first.range().has(change.key()))
                .map(change -> change.key().subject().id())
                .collect(Collectors.toSet());
        if (posts.isEmpty()) {
            return Change.encode(changes);
        }
        JsonObject authors = ForGateways.json(Answers.await(cells.request(
                first, null, ForGateways.call(ForGateways.AUTHORS, posts).build())));
        return Change.encode(changes.stream()
                .map(change -> change.key().subject().isLikesOfPost()
                        ? authors.optionalText(change.key().subject().id())
                                .map(change::withAuthor)
                                .orElse(change)
                        : change)
                .toList());
    }

    /** Every cell must answer until it is complete, because the consumer drops all that an export lacks. */
    private Response export(CellMap map, FeedQuery query) {
        String feed = FeedQuery.EXPORT + " of " + query.of().word();
        Optional<FeedCursor> after = query.after()
                .map(text -> fitting(map, FeedCursor.parse(feed, text).orElseThrow(FeedQuery::noCursorOfExport)));
        List<Cell> open = map.cells().stream()
                .filter(cell -> after.isEmpty() || !part(after.get(), cell).startsWith(COMPLETE))
                .toList();
        List<CompletableFuture<Page>> asked = new ArrayList<>();
        for (Cell cell : open) {
            asked.add(ask(
                    cell,
                    target(FeedQuery.EXPORT, query, open.size())
                            + after.map(cursor -> "&after=" + part(cursor, cell))
                                    .orElse("")
                            + query.notBefore()
                                    .flatMap(text -> notBefore(text, cell))
                                    .map(part -> "&not_before=" + part)
                                    .orElse("")));
        }
        List<Page> pages = Answers.await(Answers.all(asked));
        FeedCursor next = after.orElseGet(() -> same(map, ""));
        for (Page page : pages) {
            next = next.with(page.cell().range().from(), (page.more() ? "" : COMPLETE) + page.cursor());
        }
        NavigableMap<Long, String> parts = new TreeMap<>(next.parts());
        parts.replaceAll((from, part) -> part.replace(COMPLETE, ""));
        FeedCursor unmarked = new FeedCursor(parts);
        boolean more = pages.stream().anyMatch(Page::more);
        byte[] lines = query.of() == Of.COUNTS ? counts(map, unmarked, pages, true) : withAuthors(map, pages);
        String replicas = pages.stream()
                .flatMap(page ->
                        Stream.of(page.header(FeedQuery.REPLICAS).orElseThrow().split(",")))
                .distinct()
                .collect(Collectors.joining(","));
        Response response = FeedQuery.page(lines, more ? next.text(feed) : unmarked.text(FeedQuery.CHANGES), more)
                .with(FeedQuery.REPLICAS, replicas);
        long skipped = pages.stream()
                .flatMap(page -> page.header(FeedQuery.UNREADABLE).stream())
                .mapToLong(Long::parseLong)
                .sum();
        return skipped == 0 ? response : response.with(FeedQuery.UNREADABLE, Long.toString(skipped));
    }

    /** The consumer's place in a cell. A new cell has the logs of the cell that it has left, so that cell's cursor serves. */
    private static Optional<String> notBefore(String text, Cell cell) {
        if (FeedCursor.isPart(text)) {
            return Optional.of(text).filter(ofNode -> cell.range().has(0));
        }
        FeedCursor cursor = FeedCursor.parse(FeedQuery.CHANGES, text)
                .orElseThrow(() -> FeedQuery.noCursorOfChanges(FeedQuery.NOT_BEFORE));
        return Optional.ofNullable(cursor.parts().floorEntry(cell.range().from()))
                .map(Map.Entry::getValue)
                .filter(part -> !part.equals(FeedQuery.START));
    }

    /**
     * The sums of the posts that some pages name. Each cell counts all before its cursor, because the consumer will not
     * meet those changes again.
     *
     * @param once whether only the first cell that has a post names it, as an export needs it
     */
    private byte[] counts(CellMap map, FeedCursor cursor, List<Page> pages, boolean once) {
        Map<String, Set<Cell>> namedBy = new LinkedHashMap<>();
        pages.forEach(page -> page.posts()
                .forEach(post ->
                        namedBy.computeIfAbsent(post, none -> new HashSet<>()).add(page.cell())));
        if (namedBy.isEmpty()) {
            return new byte[0];
        }
        List<JsonObject> ofCells = Answers.await(Answers.all(map.cells().stream()
                .map(cell -> cells.request(
                                cell,
                                null,
                                ForGateways.call(ForGateways.counts(cell.range(), part(cursor, cell)), namedBy.keySet())
                                        .build())
                        .thenApply(ForGateways::json))
                .toList()));
        JsonBytes lines = new JsonBytes(USUAL_BYTES_A_COUNT * namedBy.size());
        namedBy.forEach((post, namers) -> {
            int[] having = IntStream.range(0, ofCells.size())
                    .filter(i -> ofCells.get(i).has(post))
                    .toArray();
            if (!once || (having.length > 0 && namers.contains(map.cells().get(having[0])))) {
                long sum = IntStream.of(having)
                        .mapToLong(i -> Long.parseLong(ofCells.get(i).text(post)))
                        .sum();
                FeedQuery.count(lines, post, Math.max(0, sum));
            }
        });
        return lines.toBytes();
    }

    /** The cells share the limit of a page. */
    private static String target(String path, FeedQuery query, int cellsAsked) {
        return path + "?of=" + query.of().word() + "&limit=" + Math.max(1, query.limit() / cellsAsked);
    }

    private CompletableFuture<Page> ask(Cell cell, String target) {
        ForwardedRead call =
                ForGateways.call(target, List.of()).setTrusted(true).build();
        return cells.request(cell, null, call).thenApply(answer -> new Page(cell, answer));
    }

    private static boolean isGone(ProblemException problem) {
        return problem.type() == ProblemType.EVENTS_GONE;
    }
}
