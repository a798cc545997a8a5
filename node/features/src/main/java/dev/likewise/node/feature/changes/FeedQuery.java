package dev.likewise.node.feature.changes;

import dev.likewise.crdt.ShardSlice;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A request for a page of {@code /v1/changes} or {@code /v1/export}, on a node or a gateway.
 *
 * @param request the consumer's request, which for a stream is the one that opened it
 * @param limit the approximate maximum number of lines
 * @param after the cursor, not yet validated
 * @param notBefore a change feed cursor whose preceding changes the export must include, not yet validated
 * @param unsynced whether an export may include writes that are not durable yet
 * @param users restricts the feed to the cells of these users
 * @param slice restricts the feed to these shards
 */
public record FeedQuery(
        Request request,
        FeedContent of,
        int limit,
        Optional<String> after,
        Optional<String> notBefore,
        boolean unsynced,
        Optional<UserRange> users,
        ShardSlice slice) {
    public static final String CHANGES = "/v1/changes";
    public static final String EXPORT = "/v1/export";
    public static final String RANGES = "/v1/changes/ranges";

    public static final String AFTER = "after";
    public static final String NOT_BEFORE = "not_before";
    public static final String CELL = "cell";
    public static final String UNSYNCED = "unsynced";
    public static final String USERS = "users";
    public static final String SLICE = "slice";

    /** Special cursor values: before the first change, and after the newest one. */
    public static final String START = "0";

    public static final String END = "end";

    // The response headers of a page.
    public static final String CURSOR = "Likewise-Cursor";
    public static final String MORE = "Likewise-More";
    public static final String BEHIND = "Likewise-Behind-Cursor";
    public static final String MISSING = "Likewise-Missing-Cells";
    public static final String UNREADABLE = "Likewise-Unreadable-Rows";

    private static final int LIMIT_MAX = 5_000;

    private static final HeaderBlock LINES = HeaderBlock.of(
            "Content-Type", "application/x-ndjson", "Cache-Control", "no-store", "Vary", "Accept, Authorization");

    /** A line of {@code of=counts}. */
    public record CountLine(String post, long count) {}

    private record Cursors(Optional<String> after, Optional<String> notBefore) {}

    /** Which data a consumer reads. */
    public enum FeedContent {
        LIKES("events:read"),
        COUNTS("events:read"),
        /** Includes the text of comments and users' private data. */
        EVERYTHING("events:everything");

        private final String scope;

        FeedContent(String scope) {
            this.scope = scope;
        }

        public String scope() {
            return scope;
        }

        /** Returns the value of the {@code of} parameter. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        boolean has(Subject subject) {
            return (this == EVERYTHING && !subject.relation().isClusterLocal()) || subject.isLikesOfPost();
        }
    }

    /** @throws ServiceException 400 for an unknown parameter or value */
    public static FeedQuery of(Request request) {
        Query query = request.query();
        // Reject unknown parameters, because a misspelled one would restart the feed or select different lines.
        if (request.template().equals(EXPORT)) {
            query.requireOnly(
                    Set.of("of", AFTER, NOT_BEFORE, UNSYNCED, "limit", CELL, USERS, SLICE, "user"),
                    "expected: of, after, not_before, unsynced, limit, cell, users, slice");
        } else {
            query.requireOnly(
                    Set.of("of", AFTER, "limit", CELL, USERS, SLICE, "user"),
                    "expected: of, after, limit, cell, users, slice");
        }
        String label = query.text("of");
        FeedContent of = Stream.of(FeedContent.values())
                .filter(each -> label == null || label.equals(each.label()))
                .findFirst()
                .orElseThrow(() -> ServiceException.field("of", "of: unknown (expected: likes, counts or everything)"));
        if (of == FeedContent.COUNTS && (query.has(USERS) || query.has(SLICE))) {
            throw ServiceException.field(
                    "of",
                    "of: a count covers all users and shards (expected: likes or everything, with users or slice)");
        }
        request.audit(Map.of("of", of.label()));
        return new FeedQuery(
                request,
                of,
                Cursor.limit(request, LIMIT_MAX, LIMIT_MAX),
                cursor(request, AFTER),
                cursor(request, NOT_BEFORE),
                query.flag(UNSYNCED),
                parse(query, USERS, UserRange::parse),
                parse(query, SLICE, ShardSlice::parse).orElse(ShardSlice.ALL));
    }

    private static Optional<String> cursor(Request request, String name) {
        if (request.isSafe()) {
            return Optional.ofNullable(request.query().text(name));
        }
        if (request.query().has(name)) {
            throw ServiceException.field(name, name + ": in the query of a POST (expected: in its body)");
        }
        Cursors body = JsonBody.read(request.body(), Cursors.class);
        if (body.notBefore().isPresent() && !request.template().equals(EXPORT)) {
            throw ServiceException.field(NOT_BEFORE, "not_before: not known (expected: after)");
        }
        return name.equals(AFTER) ? body.after() : body.notBefore();
    }

    /** Returns a route as a POST, for the cursors of many cells or nodes, which do not fit into a request line. */
    private static RouteSpec withCursorInBody(RouteSpec get) {
        Route post = new Route.Wrapper(get.route()) {
            @Override
            public Optional<String> bulkScope() {
                return Optional.of(FeedContent.EVERYTHING.scope());
            }

            @Override
            public List<Media> alternatives() {
                return List.of();
            }
        };
        return new RouteSpec(HttpMethod.POST, get.template(), get.media(), RouteSpec.BodyMode.QUERY, post);
    }

    /** Returns the routing table entries of the feed, which are the same on both ports. */
    public static List<RouteSpec> routes(RouteSpec changes, RouteSpec export, RouteSpec ranges) {
        return Stream.of(changes, withCursorInBody(changes), export, withCursorInBody(export), ranges)
                .map(spec -> spec.allow(Role.FEED))
                .toList();
    }

    private static <T> Optional<T> parse(Query query, String name, Function<String, T> parser) {
        try {
            return Optional.ofNullable(query.text(name)).map(parser);
        } catch (IllegalArgumentException e) {
            throw ServiceException.field(name, e.getMessage());
        }
    }

    /** Returns the name to which a gateway binds the cursors of this export. */
    public String exportFeed() {
        return EXPORT + " of " + of.label();
    }

    /** Returns the parts of this query's cursors, of whatever route, that cover the queried users of a cell. */
    public List<String> cursorsIn(UserRange cell) {
        long first = Math.max(cell.from(), users.orElse(UserRange.ALL).from());
        return Stream.concat(after.stream(), notBefore.stream())
                .flatMap(text -> FeedCursor.parse(exportFeed(), text).or(() -> FeedCursor.ofChanges(text)).stream())
                .flatMap(cursor -> cursor.unmarked().partAt(first).stream())
                .toList();
    }

    /** Returns the query for another page of the same changes. */
    public FeedQuery next(String cursor, int lines) {
        return new FeedQuery(request, of, lines, Optional.of(cursor), Optional.empty(), false, users, slice);
    }

    /**
     * Returns the route that lists the values for {@code users}.
     *
     * @param ranges may block
     */
    public static RouteSpec rangesSpec(Services services, Function<Request, List<UserRange>> ranges) {
        return RouteSpec.get(RANGES, (request, responder) -> {
            request.query().requireOnly(Set.of("of", "user"), "expected: of");
            services.credentials().requireScope(request, of(request).of().scope());
            services.respondFromDisk(
                    responder,
                    () -> Response.json(Map.of(
                            "ranges",
                            ranges.apply(request).stream()
                                    .map(UserRange::toString)
                                    .toList())));
        });
    }

    /** Returns the response for a page of lines. */
    public static Response page(byte[] lines, String cursor, boolean more) {
        return Response.of(HttpResponseStatus.OK, LINES, lines)
                .with(CURSOR, cursor)
                .with(MORE, Boolean.toString(more));
    }

    /** Returns the 400 error for an invalid change feed cursor. */
    public static ServiceException invalidChangesCursor(String parameter) {
        return invalidCursor(
                parameter,
                "the Likewise-Cursor of the change feed or of an export's last page"
                        + (parameter.equals(AFTER) ? ", 0, or end" : ", or none"));
    }

    /** Returns the 400 error for an invalid export cursor. */
    public static ServiceException invalidExportCursor() {
        return invalidCursor(
                AFTER,
                "the Likewise-Cursor of the previous page, or none; the cursor of the last page is for /v1/changes");
    }

    private static ServiceException invalidCursor(String parameter, String expected) {
        return ServiceException.field(
                parameter, parameter + ": not a cursor of this route and slice (expected: " + expected + ")");
    }

    /** Returns the 410 error for a cursor from which the change feed or export cannot continue. */
    public static ServiceException gone(String reason) {
        return new ServiceException(
                ErrorCode.EVENTS_GONE,
                "the cursor has expired: " + reason
                        + "; try another node, or start again with GET /v1/export and your last cursor as not_before");
    }
}
