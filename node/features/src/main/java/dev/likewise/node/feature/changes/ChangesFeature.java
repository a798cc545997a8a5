package dev.likewise.node.feature.changes;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ShardSlice;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.EventLog;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.cells.link.InternalRoutes;
import dev.likewise.node.feature.changes.FeedQuery.CountLine;
import dev.likewise.node.feature.changes.FeedQuery.FeedContent;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.json.Json;
import dev.likewise.node.service.SharedServices;
import dev.likewise.replication.feed.ClusterPosition;
import dev.likewise.replication.feed.ClusterReader;
import dev.likewise.replication.feed.ClusterReader.GoneException;
import dev.likewise.replication.feed.ClusterReader.WritePosition;
import dev.likewise.replication.feed.ClusterReader.WrongClusterException;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.UnreadableRowException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Serves {@code GET /v1/changes}, the writes of the whole cluster, and {@code GET /v1/export}, the state from which a
 * consumer starts (ADR 0035). The node keeps no state between requests, and a cursor is valid on every node of the
 * cluster that issued it.
 */
public final class ChangesFeature implements Feature {
    /** The internal route that returns the author of each post that has one. */
    public static final String AUTHORS = InternalRoutes.path("authors");

    private static final String COUNTS = InternalRoutes.path("counts");
    private static final String AFTER = FeedQuery.AFTER;
    private static final String CHANGES = "changes";

    /** The same in all clusters, so that a node can tell a cursor of another cluster from a damaged one. */
    private static final Cursor CURSORS = new Cursor("feed");

    /** How long the feed waits for a missing comment, which may be behind a network partition or lost with a disk. */
    private static final Duration COMMENT_WAIT = Duration.ofSeconds(30);

    private static final int MISSING_COMMENTS_MAX = 50_000;

    private final Cache<String, Long> missingSinceNanos = Caffeine.newBuilder()
            .maximumSize(MISSING_COMMENTS_MAX)
            .executor(Runnable::run)
            .build();

    private final EventLog log;
    private final NodeView view;
    private final OwnCell cell;
    private final ChangeStreams streams;
    private final SharedServices shared;
    private final Services services;
    private final int shards;

    public ChangesFeature(EventLog log, NodeView view, OwnCell cell, SharedServices shared) {
        this.shared = shared;
        this.services = shared.services();
        this.cell = cell;
        this.streams = new ChangeStreams(services.supervisor());
        this.log = log;
        this.view = view;
        this.shards = view.placement().shards();
    }

    @Override
    public List<RouteSpec> routes() {
        return FeedQuery.routes(
                services.requiringClusterData(ChangesRoute.spec(this::changes, log::progress, streams, services)),
                services.requiringClusterData(RouteSpec.get(FeedQuery.EXPORT, Media.NDJSON, this::export)),
                FeedQuery.rangesSpec(services, request -> {
                    requireCell(request, Optional.of(UserRange.ALL));
                    return List.of(UserRange.ALL);
                }));
    }

    @Override
    public List<RouteSpec> adminRoutes() {
        return routes();
    }

    @Override
    public List<RouteSpec> gatewayRoutes() {
        return List.of(
                InternalRoutes.route(
                        AUTHORS, services, request -> InternalRoutes.forEachPost(request, shared.reader()::author)),
                InternalRoutes.route(COUNTS, services, request -> read(reader -> cellCounts(reader, request))));
    }

    /**
     * A cell's response to an internal request for counts.
     *
     * @param counts for each post that a user in the range has ever liked, the count among those users
     * @param cursor replaces the cursor of the request, because the counts may include later writes
     */
    public record CellCounts(Map<String, String> counts, String cursor) {}

    /**
     * Returns the target of an internal request for counts, whose response is a {@link CellCounts}.
     *
     * @param cursor a cursor of the cell; the counts include all changes before it
     */
    public static String countsTarget(UserRange range, String cursor) {
        return COUNTS + "?from=" + range.from() + "&to=" + range.to() + "&after=" + cursor;
    }

    /** The gateway specifies the range because, during a split, the cell's counter entries include both halves. */
    private static Map<String, String> countsOf(Request request, OwnCell cell) {
        UserRange range = new UserRange(
                Long.parseLong(request.query().text("from")),
                Long.parseLong(request.query().text("to")));
        Reads reads = cell.reads(range)
                .orElseThrow(() ->
                        new ServiceException(ErrorCode.MISDIRECTED, "this node does not own the user range " + range));
        return InternalRoutes.forEachPost(
                        request,
                        post -> Optional.of(reads.storedEntries(Subject.post(post)))
                                .filter(entries -> !entries.isEmpty())
                                .map(counterEntries -> Long.toString(counterEntries.raw())))
                .posts();
    }

    @Override
    public void close() {
        streams.close();
    }

    private ChangesPage changes(FeedQuery query) {
        String text = query.after().orElse(FeedQuery.START);
        return read(reader -> {
            requireSameCluster(reader, query);
            ClusterPosition after = switch (text) {
                case FeedQuery.START -> ClusterPosition.START;
                case FeedQuery.END -> reader.end();
                default ->
                    position(reader, query.slice(), text).orElseThrow(() -> FeedQuery.invalidChangesCursor(AFTER));
            };
            requireCell(query.request(), query.users());
            return changes(reader, query, after);
        });
    }

    /** Decoding checks the cluster. This comes before other rejections, so it includes cursors of gateways and exports. */
    private void requireSameCluster(ClusterReader reader, FeedQuery query) {
        for (String cursor : query.cursorsIn(cell.range())) {
            position(reader, query.slice(), cursor);
            exportCursor(reader, query.of(), query.slice(), cursor);
        }
    }

    private <T> T read(Function<ClusterReader, T> reading) {
        return read(reading, false);
    }

    private <T> T read(Function<ClusterReader, T> reading, boolean unsynced) {
        try {
            return unsynced ? log.readClusterUnsynced(reading) : log.readCluster(reading);
        } catch (GoneException e) {
            e.unreadable().ifPresent(services.supervisor().unreadableRows()::addDelta);
            throw FeedQuery.gone(e.getMessage());
        } catch (WrongClusterException e) {
            throw new ServiceException(
                    ErrorCode.WRONG_CLUSTER,
                    (cell.range().isAll() ? "" : "cell " + cell.name() + ": ") + e.getMessage()
                            + "; read from the cursor's cluster, or export without a cursor to switch to this one");
        }
    }

    /**
     * Reads counts that include all changes before a cursor of the change feed or of a counts export.
     *
     * @throws ServiceException 503 if this node is missing some of these changes
     */
    private CellCounts cellCounts(ClusterReader reader, Request request) {
        String text = request.query().text(AFTER);
        ExportCursor after = position(reader, ShardSlice.ALL, text)
                .map(position -> new ExportCursor(position, shards, Optional.empty()))
                .or(() -> exportCursor(reader, FeedContent.COUNTS, ShardSlice.ALL, text))
                .orElseThrow(() -> FeedQuery.invalidChangesCursor(AFTER));
        requireNotBehind(reader, after.changes());
        Map<String, String> counts = countsOf(request, cell);
        return new CellCounts(counts, cursor(reader, FeedContent.COUNTS, ShardSlice.ALL, after));
    }

    private ChangesPage changes(ClusterReader reader, FeedQuery query, ClusterPosition after) {
        FeedContent of = query.of();
        ClusterReader.ChangeBatch page = reader.page(after, query.limit(), query.slice());
        if (of == FeedContent.COUNTS) {
            // The counts exclude deltas that this node has not received, so the cursor must not move past them.
            return new ChangesPage(
                    counts(page.subjects()),
                    cursor(reader, query.slice(), page.next().notAfter(reader.end())),
                    page.more(),
                    false,
                    List.of());
        }
        ChangeDescriber describer = new ChangeDescriber(shared);
        if (of == FeedContent.EVERYTHING && awaitsComments(page, describer)) {
            return new ChangesPage(
                    new byte[0], cursor(reader, query.slice(), after), false, reader.lacksWritesOf(after), List.of());
        }
        List<RegisterChange> changes = new ArrayList<>(page.writes().size());
        for (ClusterReader.RegisterChange write : page.writes()) {
            if (isVisible(of, write.key())) {
                WritePosition position = write.position();
                String id = position.id(write.register().stamp().replica());
                changes.add(describer.describe(id, position.shard(), write.key(), write.register()));
            }
        }
        return new ChangesPage(
                ChangeLines.encode(changes),
                cursor(reader, query.slice(), page.next()),
                page.more(),
                reader.lacksWritesOf(after),
                List.of());
    }

    /**
     * Shards replicate independently, so a reply or a like can arrive before its comment. Its line would then name no
     * author, and is not repeated. The page therefore waits while the comment may still be on its way.
     */
    private boolean awaitsComments(ClusterReader.ChangeBatch page, ChangeDescriber describer) {
        HybridTimestamp completeUpTo = view.freshness().asOfTimestamp();
        long now = services.nanos().getAsLong();
        return page.writes().stream()
                        .filter(write -> write.register().stamp().time().compareTo(completeUpTo) > 0)
                        .flatMap(write -> describer.missingComment(write.key(), write.register()).stream())
                        .filter(id -> now - missingSinceNanos.get(id, first -> now) < COMMENT_WAIT.toNanos())
                        // Not anyMatch, because the waits for all comments of the page must begin together.
                        .count()
                > 0;
    }

    /**
     * Hides other cells' registers. After a split, dropping the other half's likes would look like unlikes to a
     * consumer.
     */
    private boolean isVisible(FeedContent of, RegisterKey key) {
        return of.has(key.subject()) && cell.range().contains(key);
    }

    /**
     * Requires that the request comes through a gateway or names this cell, unless the cell owns all users. Otherwise a
     * consumer that started before a split would treat the other half's likes as removed.
     */
    private void requireCell(Request request, Optional<UserRange> users) {
        if (users.isPresent() && !users.get().equals(cell.range())) {
            throw cell.misdirected("this node has the users " + cell.range() + ", not " + users.get()
                    + " (expected: a request to a gateway)");
        }
        String requestedCell = request.query().text(FeedQuery.CELL);
        boolean allowed = requestedCell == null
                ? request.isForwarded() || users.isPresent() || cell.range().isAll()
                : requestedCell.equals(cell.name())
                        || requestedCell.equals(cell.map().nameOf(cell.name(), cell.range()));
        if (!allowed) {
            throw cell.misdirected("this node has only the users of cell " + cell.name()
                    + " (expected: a request to a gateway, or cell=" + cell.name() + " for this part)");
        }
    }

    private void export(Request request, Responder responder) {
        FeedQuery query = FeedQuery.of(request);
        services.credentials().requireScope(request, query.of().scope());
        Function<ClusterReader, Response> page = reader -> {
            requireSameCluster(reader, query);
            Optional<ExportCursor> after = query.after()
                    .map(text -> exportCursor(reader, query.of(), query.slice(), text)
                            .orElseThrow(FeedQuery::invalidExportCursor));
            Optional<ClusterPosition> notBefore = query.notBefore()
                    .map(text -> position(reader, query.slice(), text)
                            .orElseThrow(() -> FeedQuery.invalidChangesCursor(FeedQuery.NOT_BEFORE)));
            requireCell(request, query.users());
            requireNotRestartedEmpty();
            notBefore.ifPresent(position -> requireNotBehind(reader, position));
            Response lines = export(reader, query, after);
            // Check again: if the cell was split during the read, the page is missing the other half.
            requireCell(request, query.users());
            return lines;
        };
        services.pool().runBulk(responder, () -> responder.respond(read(page, query.unsynced())));
    }

    /** A node with data may still export it, because that is how an operator moves it into the installation. Blocks. */
    private void requireNotRestartedEmpty() {
        cell.outsideInstallation().filter(reason -> !cell.hasData()).ifPresent(reason -> {
            throw cell.misdirected("the export would be empty: " + reason);
        });
    }

    private Optional<ExportCursor> exportCursor(ClusterReader reader, FeedContent of, ShardSlice slice, String cursor) {
        return decodeCursor(
                        feedName("export of " + of, slice),
                        cursor,
                        bytes -> ExportCursor.readFrom(reader, bytes, shards))
                .filter(position -> position.isWithin(of));
    }

    private void requireNotBehind(ClusterReader reader, ClusterPosition position) {
        reader.awaitedBeforeExport(position, view.stability()).ifPresent(awaited -> {
            throw new ServiceException(
                    ErrorCode.NOT_READABLE,
                    "this node may lack changes that you have read, and is waiting for " + awaited
                            + "; use another node, or wait. If a member's disk is lost, retire it");
        });
    }

    private Optional<ClusterPosition> position(ClusterReader reader, ShardSlice slice, String cursor) {
        return decodeCursor(feedName(CHANGES, slice), cursor, reader::decode);
    }

    private Response export(ClusterReader reader, FeedQuery query, Optional<ExportCursor> after) {
        FeedContent of = query.of();
        if (reader.isPending()) {
            throw new ServiceException(ErrorCode.NOT_READABLE, "this node is merging a snapshot; use another node");
        }
        ExportCursor from = after.orElseGet(() -> new ExportCursor(reader.end(), 0, Optional.empty()));
        reader.requireAllUpTo(from.changes());
        Response page =
                of == FeedContent.COUNTS ? exportCounts(reader, query, from) : exportRegisters(reader, query, from);
        long skipped = reader.skipped().stream()
                .filter(row -> row.subject().map(of::has).orElse(true))
                .count();
        return skipped == 0 ? page : page.with(FeedQuery.UNREADABLE, Long.toString(skipped));
    }

    private Response exportCounts(ClusterReader reader, FeedQuery query, ExportCursor from) {
        int limit = query.limit();
        List<Subject> subjects = reader.subjects(from.after().map(RegisterKey::subject), limit);
        // Likes sort before all other relations.
        boolean more = subjects.size() == limit && subjects.get(limit - 1).relation() == Relation.LIKE;
        ExportCursor next = more
                ? from.after(new RegisterKey(subjects.get(limit - 1), Relation.FLAG))
                : new ExportCursor(from.changes(), shards, Optional.empty());
        return exportPage(reader, counts(subjects), query, next);
    }

    private Response exportRegisters(ClusterReader reader, FeedQuery query, ExportCursor from) {
        FeedContent of = query.of();
        int limit = query.limit();
        ChangeDescriber describer = new ChangeDescriber(shared);
        List<RegisterChange> changes = new ArrayList<>();
        ExportCursor at = from;
        // A page of likes can span several shards. Other registers have bodies, so their page is a single read, which
        // is bounded in bytes.
        int rowsWanted = of == FeedContent.LIKES ? limit : 1;
        for (int read = 0; read < rowsWanted && at.shard() < shards; ) {
            List<KeyedRegister> rows = query.slice().contains(at.shard())
                    ? reader.registers(at.shard(), at.after(), limit - read)
                    : List.of();
            for (KeyedRegister row : rows) {
                if (isVisible(of, row.key())) {
                    changes.add(describer.describe(
                            "", at.shard(), row.key(), row.stored().register()));
                }
            }
            read += rows.size();
            RegisterKey last = rows.isEmpty() ? null : rows.get(rows.size() - 1).key();
            boolean hasMore = last != null
                    && (of == FeedContent.EVERYTHING || last.subject().relation() == Relation.LIKE);
            at = hasMore ? at.after(last) : new ExportCursor(at.changes(), at.shard() + 1, Optional.empty());
        }
        return exportPage(reader, ChangeLines.encode(changes), query, at);
    }

    private Response exportPage(ClusterReader reader, byte[] body, FeedQuery query, ExportCursor next) {
        return FeedQuery.page(body, cursor(reader, query.of(), query.slice(), next), next.shard() < shards);
    }

    /**
     * Encodes the counts of the posts among these subjects. They come from the store, so they exclude count lane
     * values.
     */
    private byte[] counts(Collection<Subject> subjects) {
        List<CountLine> lines = new ArrayList<>();
        for (Subject subject : subjects) {
            if (FeedContent.COUNTS.has(subject)) {
                try {
                    lines.add(new CountLine(subject.id(), shared.reader().storedCount(subject)));
                } catch (UnreadableRowException e) {
                    // Already reported by the store. The consumer keeps this post's previous count and receives the
                    // others.
                }
            }
        }
        return Json.lines(lines);
    }

    /** Encodes a cursor of the change feed. Must be called after the rest of the response has been read. */
    private String cursor(ClusterReader reader, ShardSlice slice, ClusterPosition next) {
        return CURSORS.encode(feedName(CHANGES, slice), reader.encode(reader.checkpoint(next, slice)));
    }

    /** Encodes the cursor of an export's next page, or that of the change feed if the export is complete. */
    private String cursor(ClusterReader reader, FeedContent of, ShardSlice slice, ExportCursor next) {
        if (next.shard() == shards) {
            return cursor(reader, slice, next.changes());
        }
        ExportCursor marked = new ExportCursor(reader.checkpoint(next.changes(), slice), next.shard(), next.after());
        return CURSORS.encode(feedName("export of " + of, slice), marked.toBytes(reader));
    }

    /** A cursor is bound to its slice, because its consumer has not read the other shards. */
    private static String feedName(String feed, ShardSlice slice) {
        return slice.equals(ShardSlice.ALL) ? feed : feed + " " + slice;
    }

    private <T> Optional<T> decodeCursor(String list, String text, Function<ByteBuffer, T> reading) {
        try {
            return CURSORS.open(list, text).map(ByteBuffer::wrap).map(reading);
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            return Optional.empty();
        }
    }

    /**
     * The position at which an export page begins.
     *
     * @param changes the end of the delta logs before the first page was read
     * @param shard the shard to read; after the last page, the number of shards
     */
    private record ExportCursor(ClusterPosition changes, int shard, Optional<RegisterKey> after) {
        ExportCursor after(RegisterKey key) {
            return new ExportCursor(changes, shard, Optional.of(key));
        }

        /** Guards against forged cursors, which could probe for keys of other relations by observing empty pages. */
        boolean isWithin(FeedContent of) {
            return of == FeedContent.EVERYTHING
                    || after.stream().allMatch(key -> key.subject().relation() == Relation.LIKE);
        }

        /** Separates the ids with a newline, which no id can contain. */
        byte[] toBytes(ClusterReader reader) {
            byte[] position = reader.encode(changes);
            byte[] ids = Ids.utf8(after.map(key -> key.subject().qualifiedId() + "\n" + key.element())
                    .orElse(""));
            return ByteBuffer.allocate(position.length + Character.BYTES + 1 + ids.length)
                    .put(position)
                    .putChar((char) shard)
                    .put(after.map(key -> key.subject().relation().id())
                            .orElse(0)
                            .byteValue())
                    .put(ids)
                    .array();
        }

        static ExportCursor readFrom(ClusterReader reader, ByteBuffer in, int shards) {
            ClusterPosition changes = reader.decode(in);
            int shard = in.getChar();
            int relation = Byte.toUnsignedInt(in.get());
            String[] ids = StandardCharsets.UTF_8.decode(in).toString().split("\n", 2);
            if (shard >= shards || (relation != 0 && ids.length < 2)) {
                throw new IllegalArgumentException("not an export cursor");
            }
            ExportCursor start = new ExportCursor(changes, shard, Optional.empty());
            return relation == 0
                    ? start
                    : start.after(new RegisterKey(Subject.decode(relation, ids[0]), Ids.check(AFTER, ids[1])));
        }
    }
}
