package dev.likewise.node.feature.transfer;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.EventLog;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.feature.erasure.ErasureFeature;
import dev.likewise.node.feature.transfer.UserRecords.UserRecord;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.service.SharedServices;
import dev.likewise.replication.feed.ClusterReader;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * {@code POST /v1/admin/users:export}: one page of what this cell stores about a user. The id is in the body, because
 * proxies log paths. The pages cover the whole store, because no index has a user's unlikes or adopted visitors.
 */
public record UserExportRoute(EventLog log, SharedServices shared, OwnCell cell, NodeView view)
        implements Feature, Route {
    private static final Cursor CURSORS = new Cursor("user export");
    private static final int ROWS_PER_READ = 1_000;
    private static final int READS_PER_PAGE = 50;
    /** A page ends after the read with which it reaches this many records. */
    private static final int RECORDS_PER_PAGE = 200;

    record ExportBody(String user, Optional<String> cursor, Optional<Long> rangeFrom, Optional<Long> rangeTo) {
        ExportBody {
            Query.checkedAccountOrVisitor("user", user);
        }
    }

    /** @param unreadableRows the skipped rows that may be about the user */
    private record Page(List<UserRecord> records, long unreadableRows, Optional<String> nextCursor) {}

    private record Position(int shard, Optional<RegisterKey> after) {
        /** Separates the parts with a newline, which no id can contain. */
        byte[] encode() {
            return Ids.utf8(shard
                    + after.map(key -> "\n" + key.subject().relation().id() + "\n"
                                    + key.subject().qualifiedId() + "\n" + key.element())
                            .orElse(""));
        }

        static Optional<Position> decode(byte[] bytes) {
            String[] parts = new String(bytes, StandardCharsets.UTF_8).split("\n", 4);
            try {
                Optional<RegisterKey> after = parts.length < 4
                        ? Optional.empty()
                        : Optional.of(new RegisterKey(Subject.decode(Integer.parseInt(parts[1]), parts[2]), parts[3]));
                return Optional.of(new Position(Integer.parseInt(parts[0]), after))
                        .filter(at -> at.shard >= 0);
            } catch (IllegalArgumentException forged) {
                return Optional.empty();
            }
        }
    }

    @Override
    public List<RouteSpec> adminRoutes() {
        return List.of(shared.services()
                .afterInitialSync(
                        RouteSpec.query("/v1/admin/users:export", this).allow(Role.ADMIN)));
    }

    @Override
    public void handle(Request request, Responder responder) {
        ExportBody body = JsonBody.read(request.body(), ExportBody.class);
        // The log outlives the data, so it has only the hash that an erasure would leave.
        request.audit(Map.of("proof", new Erasure(Erasure.Kind.USER, body.user()).proof()));
        shared.services().pool().runBulk(responder, () -> {
            UserRange range =
                    ErasureFeature.requireRightCell(cell, body.rangeFrom(), body.rangeTo(), "export --user ID");
            Page page = log.readClusterUnsynced(reader -> read(reader, body, range));
            // If the cell has split meanwhile, the page may lack the other half.
            ErasureFeature.requireRightCell(cell, body.rangeFrom(), body.rangeTo(), "export --user ID");
            responder.respond(Response.json(page));
        });
    }

    private Page read(ClusterReader reader, ExportBody body, UserRange range) {
        if (reader.isPending()) {
            throw new ServiceException(ErrorCode.NOT_READABLE, "this node is merging a snapshot; use another node");
        }
        // Another replica may lack what this one had, and the other way around.
        String list = view.self() + "\n" + body.user();
        Position at = body.cursor()
                .map(text -> CURSORS.open(list, text)
                        .flatMap(Position::decode)
                        .orElseThrow(() -> ServiceException.field(
                                "cursor",
                                "cursor: not from this node for this user (expected: a next_cursor; or start again)")))
                .orElse(new Position(0, Optional.empty()));
        UserRecords user = new UserRecords(body.user(), shared);
        List<UserRecord> records = new ArrayList<>();
        int shards = view.placement().shards();
        for (int reads = 0; reads < READS_PER_PAGE && records.size() < RECORDS_PER_PAGE && at.shard < shards; reads++) {
            List<KeyedRegister> rows = reader.registers(at.shard, at.after, ROWS_PER_READ);
            for (KeyedRegister row : rows) {
                if (user.concerns(row.key(), row.stored().register()) && range.contains(row.key())) {
                    user.describe(row.key(), row.stored().register()).ifPresent(records::add);
                }
            }
            at = rows.isEmpty()
                    ? new Position(at.shard + 1, Optional.empty())
                    : new Position(
                            at.shard, Optional.of(rows.get(rows.size() - 1).key()));
        }
        long unreadable = reader.skipped().stream()
                .filter(row -> row.key().map(key -> mayConcern(user, key)).orElse(true))
                .count();
        return new Page(
                records,
                unreadable,
                at.shard < shards ? Optional.of(CURSORS.encode(list, at.encode())) : Optional.empty());
    }

    /** The author of a text is not in its key. */
    private static boolean mayConcern(UserRecords user, RegisterKey key) {
        Relation relation = key.subject().relation();
        return relation.holdsComments() || relation == Relation.REPORTED_TEXT || user.concerns(key, LwwRegister.NEVER);
    }
}
