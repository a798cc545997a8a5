package dev.likewise.node.feature.transfer;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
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
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * {@code POST /v1/admin/users:export}: one page of what this cell stores about a user. The id is in the body, because
 * proxies log paths. The pages cover the whole store, because no index has a user's unlikes or adopted visitors.
 */
public final class UserExportRoute implements Feature, Route {
    private static final Duration LAG_MAX = Duration.ofSeconds(10);
    private static final int CURSORS_MAX = 10_000;
    private static final Duration CURSOR_LIFETIME = Duration.ofHours(1);
    private static final int ROWS_PER_READ = 1_000;
    private static final int READS_PER_PAGE = 50;
    /** A page ends after the read with which it reaches this many records. */
    private static final int RECORDS_PER_PAGE = 200;

    private final EventLog log;
    private final SharedServices shared;
    private final OwnCell cell;
    private final NodeView view;

    /** A position is the key of anybody's register. In a cursor, it would let the caller list the store. */
    private final Cache<CursorOfUser, Position> positions = Caffeine.newBuilder()
            .maximumSize(CURSORS_MAX)
            .expireAfterWrite(CURSOR_LIFETIME)
            .executor(Runnable::run)
            .build();

    record ExportBody(String user, Optional<String> cursor, Optional<Long> rangeFrom, Optional<Long> rangeTo) {
        ExportBody {
            Query.checkedAccountOrVisitor("user", user);
        }
    }

    /**
     * @param unreadableRows the skipped rows that may be about the user
     * @param lacksWrites whether some member's recent writes may be missing, as during an outage
     */
    private record Page(
            List<UserRecord> records,
            long unreadableRows,
            Optional<Instant> asOf,
            Set<String> behind,
            boolean lacksWrites,
            Optional<String> nextCursor) {}

    private record Position(int shard, Optional<RegisterKey> after) {}

    private record CursorOfUser(String cursor, String user) {}

    public UserExportRoute(EventLog log, SharedServices shared, OwnCell cell, NodeView view) {
        this.log = log;
        this.shared = shared;
        this.cell = cell;
        this.view = view;
    }

    @Override
    public List<RouteSpec> adminRoutes() {
        return List.of(shared.services()
                .requiringClusterData(
                        RouteSpec.query("/v1/admin/users:export", this).allow(Role.PRIVACY)));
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
        NodeView.Freshness freshness = view.freshness();
        boolean lacksWrites = !freshness.behind().isEmpty()
                || freshness
                        .asOf()
                        .plus(LAG_MAX)
                        .isBefore(shared.services().clock().instant());
        Position at = body.cursor()
                .filter(text -> !text.isEmpty())
                .map(
                        text -> Optional.ofNullable(positions.getIfPresent(new CursorOfUser(text, body.user())))
                                .orElseThrow(
                                        () -> ServiceException.field(
                                                "cursor",
                                                "cursor: expired, or not from this node for this user (expected: a next_cursor; or start again)")))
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
        Optional<String> next = Optional.empty();
        if (at.shard < shards) {
            next = Optional.of(UUID.randomUUID().toString());
            positions.put(new CursorOfUser(next.get(), body.user()), at);
        }
        return new Page(records, unreadable, freshness.knownAsOf(), freshness.behind(), lacksWrites, next);
    }

    /** The author of a text is not in its key. */
    private static boolean mayConcern(UserRecords user, RegisterKey key) {
        return key.subject().relation().holdsComments() || user.concerns(key, LwwRegister.NEVER);
    }
}
