package dev.likewise.node.http.events;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.Change;
import dev.likewise.node.api.EventLog;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.http.events.FeedQuery.Of;
import dev.likewise.node.http.likes.Cursor;
import dev.likewise.node.http.likes.LikesApi;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.likes.TapService;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.replication.feed.ClusterPosition;
import dev.likewise.replication.feed.ClusterReader;
import dev.likewise.replication.feed.ClusterReader.GoneException;
import dev.likewise.replication.feed.ClusterReader.Place;
import dev.likewise.replication.store.ShardMoment.KeyedRegister;
import dev.likewise.replication.store.UnreadableRowException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * {@code GET /v1/changes} and {@code GET /v1/export}: the writes of the whole cluster, and the state from which a consumer
 * begins (ADR 0035). The node keeps nothing between two requests, and each cursor is valid at every node.
 */
public final class ClusterRoutes {
    private static final String AFTER = FeedQuery.AFTER;
    private static final String CHANGES = "changes";
    private static final int RETRY_SECONDS = 1;

    private final EventLog log;
    private final Services services;
    private final Cursor cursors;
    private final int shards;

    public ClusterRoutes(EventLog log, Services services) {
        this.log = log;
        this.services = services;
        this.cursors = new Cursor(services.view().cluster());
        this.shards = services.view().placement().shards();
    }

    /** The lines of the routing table. */
    public List<RouteSpec> specs(ChangeStreams streams) {
        return List.of(
                LikesApi.onceJoined(
                        services.view(), ChangesRoute.spec(this::changes, log::progress, streams, services)),
                exportSpec());
    }

    /** The export, which the admin port serves too. */
    public RouteSpec exportSpec() {
        return LikesApi.onceJoined(services.view(), RouteSpec.get(FeedQuery.EXPORT, Media.NDJSON, this::export));
    }

    private ChangesPage changes(Request request, FeedQuery query) {
        String text = query.after().orElse(FeedQuery.START);
        // Empty stands for the end, which only the read knows.
        Optional<ClusterPosition> after = switch (text) {
            case FeedQuery.START -> Optional.of(ClusterPosition.START);
            case FeedQuery.END -> Optional.empty();
            default -> Optional.of(position(text).orElseThrow(() -> FeedQuery.noCursorOfChanges(AFTER)));
        };
        requireCell(request);
        return read(reader -> changes(reader, query.of(), after.orElseGet(reader::end), query.limit()));
    }

    private <T> T read(Function<ClusterReader, T> reading) {
        return read(reading, false);
    }

    private <T> T read(Function<ClusterReader, T> reading, boolean unsynced) {
        try {
            return unsynced ? log.readClusterUnsynced(reading) : log.readCluster(reading);
        } catch (GoneException e) {
            e.unreadable().ifPresent(services.supervisor().unreadableRows()::addLogRecord);
            throw FeedQuery.gone(e.getMessage());
        }
    }

    /**
     * Runs a read whose result must have all changes before a cursor. Blocks.
     *
     * @param cursor of the changes or of an export of counts
     * @throws ProblemException 503 if this node lacks some of these changes
     */
    public <T> T readNotBefore(String cursor, Supplier<T> reading) {
        ClusterPosition position = position(cursor)
                .or(() -> place(Of.COUNTS, cursor).map(ExportPlace::changes))
                .orElseThrow(() -> FeedQuery.noCursorOfChanges(AFTER));
        return read(reader -> {
            requireNotBehind(reader, position);
            return reading.get();
        });
    }

    private ChangesPage changes(ClusterReader reader, Of of, ClusterPosition after, int limit) {
        ClusterReader.Page page = reader.page(after, limit);
        if (of == Of.COUNTS) {
            // The counts lack the records that this node lacks. So the consumer must meet these records again.
            return new ChangesPage(
                    counts(page.subjects()), cursor(page.next().notAfter(reader.end())), page.more(), false, List.of());
        }
        Map<String, String> authors = new HashMap<>();
        List<Change> changes = new ArrayList<>(page.writes().size());
        for (ClusterReader.Write write : page.writes()) {
            if (isShown(of, write.key())) {
                Place place = write.place();
                String id = place.id(write.register().stamp().replica());
                changes.add(change(id, place.shard(), write.key(), write.register(), authors));
            }
        }
        return new ChangesPage(
                Change.encode(changes), cursor(page.next()), page.more(), after.isAheadOf(reader.end()), List.of());
    }

    /** A cell that has divided drops the other half's likes. To a consumer that would look like unlikes. */
    private boolean isShown(Of of, RegisterKey key) {
        return of.has(key.subject()) && services.taps().cell().range().has(key);
    }

    /**
     * A consumer that began before its cluster divided would take the other half for removed. So a consumer must ask a
     * gateway, or say that it wants this cell's part.
     */
    private void requireCell(Request request) {
        OwnCell cell = services.taps().cell();
        String named = request.query().text(FeedQuery.CELL);
        boolean fits = named == null ? request.isForwarded() || cell.range().isAll() : named.equals(cell.name());
        if (!fits) {
            throw TapService.misdirected(
                    cell,
                    "this node has only the users of cell " + cell.name()
                            + " (expected: a request to a gateway, or cell=" + cell.name() + " for this part)");
        }
    }

    private void export(Request request, Responder responder) {
        FeedQuery query = FeedQuery.of(request);
        Optional<ExportPlace> after =
                query.after().map(text -> place(query.of(), text).orElseThrow(FeedQuery::noCursorOfExport));
        Optional<ClusterPosition> notBefore = query.notBefore()
                .map(text -> position(text).orElseThrow(() -> FeedQuery.noCursorOfChanges(FeedQuery.NOT_BEFORE)));
        services.credentials().requireScope(request, query.of().scope());
        requireCell(request);
        Function<ClusterReader, Response> page = reader -> {
            notBefore.ifPresent(position -> requireNotBehind(reader, position));
            Response lines = export(reader, query.of(), after, query.limit());
            // If the cell was split during the read, the page lacks the other half.
            requireCell(request);
            return lines;
        };
        services.pool().runBulk(responder, () -> responder.respond(read(page, query.unsynced())));
    }

    private Optional<ExportPlace> place(Of of, String cursor) {
        return open(exportOf(of), cursor, bytes -> ExportPlace.readFrom(bytes, shards))
                .filter(place -> place.isWithin(of));
    }

    private static void requireNotBehind(ClusterReader reader, ClusterPosition position) {
        if (reader.isBehind(position)) {
            throw new ProblemException(
                            ProblemType.NOT_READABLE,
                            "this node lacks changes that you have read at another; ask that one, or wait. If its disk is lost, retire it")
                    .retryAfter(RETRY_SECONDS);
        }
    }

    private Optional<ClusterPosition> position(String cursor) {
        return open(CHANGES, cursor, bytes -> ClusterPosition.readFrom(bytes, shards));
    }

    private Response export(ClusterReader reader, Of of, Optional<ExportPlace> after, int limit) {
        if (reader.isPending()) {
            throw new ProblemException(ProblemType.NOT_READABLE, "this node merges a snapshot; ask another")
                    .retryAfter(RETRY_SECONDS);
        }
        ExportPlace from = after.orElseGet(() -> new ExportPlace(reader.end(), 0, Optional.empty()));
        reader.requireAllUpTo(from.changes());
        Response page = of == Of.COUNTS ? exportCounts(reader, from, limit) : exportRegisters(reader, of, from, limit);
        long skipped = reader.skipped().stream()
                .filter(row -> row.subject().map(of::has).orElse(true))
                .count();
        return skipped == 0 ? page : page.with(FeedQuery.UNREADABLE, Long.toString(skipped));
    }

    private Response exportCounts(ClusterReader reader, ExportPlace from, int limit) {
        List<Subject> subjects = reader.subjects(from.after().map(RegisterKey::subject), limit);
        // Likes are the first relation.
        boolean more = subjects.size() == limit && subjects.get(limit - 1).relation() == Relation.LIKE;
        ExportPlace next = more
                ? from.after(new RegisterKey(subjects.get(limit - 1), Relation.FLAG))
                : new ExportPlace(from.changes(), shards, Optional.empty());
        return exportPage(counts(subjects), Of.COUNTS, next);
    }

    private Response exportRegisters(ClusterReader reader, Of of, ExportPlace from, int limit) {
        Map<String, String> authors = new HashMap<>();
        List<Change> changes = new ArrayList<>();
        ExportPlace at = from;
        // Likes fill a page from several shards. Other registers have bodies, which one read bounds by their bytes.
        int enough = of == Of.LIKES ? limit : 1;
        for (int read = 0; read < enough && at.shard() < shards; ) {
            List<KeyedRegister> rows = reader.registers(at.shard(), at.after(), limit - read);
            for (KeyedRegister row : rows) {
                if (isShown(of, row.key())) {
                    changes.add(change("", at.shard(), row.key(), row.stored().register(), authors));
                }
            }
            read += rows.size();
            RegisterKey last = rows.isEmpty() ? null : rows.get(rows.size() - 1).key();
            boolean goesOn =
                    last != null && (of == Of.EVERYTHING || last.subject().relation() == Relation.LIKE);
            at = goesOn ? at.after(last) : new ExportPlace(at.changes(), at.shard() + 1, Optional.empty());
        }
        return exportPage(Change.encode(changes), of, at);
    }

    private Response exportPage(byte[] body, Of of, ExportPlace next) {
        boolean more = next.shard() < shards;
        return FeedQuery.page(body, more ? cursors.encode(exportOf(of), next.toBytes()) : cursor(next.changes()), more)
                .with(FeedQuery.REPLICAS, replicas());
    }

    /** Short hashes, because the list grows with each retired replica, and proxies limit headers. */
    private String replicas() {
        return services.view().members().asMap().keySet().stream()
                .map(replica -> HexFormat.of().toHexDigits((int) SubjectHash.of(replica.toString())))
                .collect(Collectors.joining(","));
    }

    private Change change(String id, int shard, RegisterKey key, Register register, Map<String, String> authors) {
        String author = Of.LIKES.has(key.subject())
                ? authors.computeIfAbsent(
                        key.subject().id(),
                        post -> services.reader().author(post).orElse(""))
                : "";
        Change change = Change.of(id, shard, key, register, author);
        if (!change.isWellFormed()) {
            services.supervisor().unreadableRows().addMalformed(key);
        }
        return change;
    }

    /** The counts of the posts among these subjects. They come from the store, which has no values of the count lane. */
    private byte[] counts(Collection<Subject> subjects) {
        JsonBytes json = new JsonBytes(64 * subjects.size());
        for (Subject subject : subjects) {
            if (Of.COUNTS.has(subject)) {
                try {
                    FeedQuery.count(json, subject.id(), services.reader().storedCount(subject));
                } catch (UnreadableRowException e) {
                    // The store has reported it. The consumer keeps the last count of this post, and gets the others.
                }
            }
        }
        return json.toBytes();
    }

    private String cursor(ClusterPosition position) {
        return cursors.encode(CHANGES, position.toBytes());
    }

    private static String exportOf(Of of) {
        return "export of " + of;
    }

    private <T> Optional<T> open(String list, String text, Function<ByteBuffer, T> reading) {
        try {
            return cursors.open(list, text).map(ByteBuffer::wrap).map(reading);
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            return Optional.empty();
        }
    }

    /**
     * Where a page of an export begins.
     *
     * @param changes the end of the logs before the first page
     * @param shard the number of shards after the last page
     */
    private record ExportPlace(ClusterPosition changes, int shard, Optional<RegisterKey> after) {
        ExportPlace after(RegisterKey key) {
            return new ExportPlace(changes, shard, Optional.of(key));
        }

        /** A forged place among other relations would tell, by an empty page, which keys are there. */
        boolean isWithin(Of of) {
            return of == Of.EVERYTHING
                    || after.stream().allMatch(key -> key.subject().relation() == Relation.LIKE);
        }

        /** No id has a line break. */
        byte[] toBytes() {
            byte[] position = changes.toBytes();
            byte[] ids = Ids.utf8(
                    after.map(key -> key.subject().id() + "\n" + key.member()).orElse(""));
            return ByteBuffer.allocate(position.length + Character.BYTES + 1 + ids.length)
                    .put(position)
                    .putChar((char) shard)
                    .put(after.map(key -> key.subject().relation()).orElse(0).byteValue())
                    .put(ids)
                    .array();
        }

        static ExportPlace readFrom(ByteBuffer in, int shards) {
            ClusterPosition changes = ClusterPosition.readFrom(in, shards);
            int shard = in.getChar();
            int relation = Byte.toUnsignedInt(in.get());
            String[] ids = StandardCharsets.UTF_8.decode(in).toString().split("\n", 2);
            if (shard >= shards || (relation != 0 && ids.length < 2)) {
                throw new IllegalArgumentException("no place of an export");
            }
            ExportPlace start = new ExportPlace(changes, shard, Optional.empty());
            return relation == 0
                    ? start
                    : start.after(
                            new RegisterKey(new Subject(relation, Ids.check(AFTER, ids[0])), Ids.check(AFTER, ids[1])));
        }
    }
}
