package dev.likewise.node.http.events;

import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.http.likes.Cursor;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Response;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A request for a page of {@code /v1/changes} or {@code /v1/export}, at a node or at a gateway.
 *
 * @param limit about the most lines
 * @param after the cursor, not checked yet
 * @param notBefore a cursor of the changes that an export must have, not checked yet
 * @param unsynced whether an export may have writes that are not durable yet
 */
public record FeedQuery(Of of, int limit, Optional<String> after, Optional<String> notBefore, boolean unsynced) {
    public static final String CHANGES = "/v1/changes";
    public static final String EXPORT = "/v1/export";

    public static final String AFTER = "after";
    public static final String NOT_BEFORE = "not_before";
    public static final String CELL = "cell";
    public static final String UNSYNCED = "unsynced";

    /** In place of a cursor: before the very first change, and after the newest one. */
    public static final String START = "0";

    public static final String END = "end";

    // The headers of a page.
    public static final String CURSOR = "Likewise-Cursor";
    public static final String MORE = "Likewise-More";
    public static final String BEHIND = "Likewise-Behind-Cursor";
    public static final String REPLICAS = "Likewise-Replicas";
    public static final String MISSING = "Likewise-Missing-Cells";
    public static final String UNREADABLE = "Likewise-Unreadable-Rows";

    private static final int LIMIT_MAX = 5_000;

    private static final HeaderBlock LINES = HeaderBlock.of(
            "Content-Type", "application/x-ndjson", "Cache-Control", "no-store", "Vary", "Accept, Authorization");

    /** What a consumer reads. */
    public enum Of {
        LIKES("events:read"),
        COUNTS("events:read"),
        /** Has the texts of comments, and what users keep to themselves. */
        EVERYTHING("events:everything");

        private final String scope;

        Of(String scope) {
            this.scope = scope;
        }

        public String scope() {
            return scope;
        }

        /** The value of the parameter {@code of}. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        boolean has(Subject subject) {
            return (this == EVERYTHING && subject.relation() != Relation.CELLS) || subject.isLikesOfPost();
        }
    }

    /** @throws ProblemException 400 for an unknown parameter or value */
    public static FeedQuery of(Request request) {
        Query query = request.query();
        // A misspelt parameter would begin at the start, or give other lines.
        if (request.template().equals(EXPORT)) {
            query.requireOnly(
                    Set.of("of", AFTER, NOT_BEFORE, UNSYNCED, "limit", CELL, "user"),
                    "expected: of, after, not_before, unsynced, limit, cell");
        } else {
            query.requireOnly(Set.of("of", AFTER, "limit", CELL, "user"), "expected: of, after, limit, cell");
        }
        String word = query.text("of");
        Of of = Stream.of(Of.values())
                .filter(each -> word == null || word.equals(each.word()))
                .findFirst()
                .orElseThrow(() -> ProblemException.field("of", "of: unknown (expected: likes, counts or everything)"));
        return new FeedQuery(
                of,
                Cursor.limit(request, LIMIT_MAX, LIMIT_MAX),
                Optional.ofNullable(query.text(AFTER)),
                Optional.ofNullable(query.text(NOT_BEFORE)),
                query.flag(UNSYNCED));
    }

    /** The answer with a page of lines. */
    public static Response page(byte[] lines, String cursor, boolean more) {
        return Response.of(HttpResponseStatus.OK, LINES, lines)
                .with(CURSOR, cursor)
                .with(MORE, Boolean.toString(more));
    }

    /** Appends a line of {@code of=counts}. */
    public static void count(JsonBytes lines, String post, long count) {
        lines.plain("{\"post\":").string(post).plain(",\"count\":" + count + "}\n");
    }

    /** The 400 for a cursor of the changes that is none. */
    public static ProblemException noCursorOfChanges(String parameter) {
        return unknown(
                parameter,
                "the Likewise-Cursor of the changes or of an export's last page"
                        + (parameter.equals(AFTER) ? ", 0, or end" : ", or none"));
    }

    /** The 400 for a cursor of an export that is none. */
    public static ProblemException noCursorOfExport() {
        return unknown(
                AFTER,
                "the Likewise-Cursor of the page before, or none; the cursor of the last page is for /v1/changes");
    }

    private static ProblemException unknown(String parameter, String expected) {
        return ProblemException.field(
                parameter, parameter + ": not a cursor of this route and cluster (expected: " + expected + ")");
    }

    /** The 410 for a cursor from which the changes or the export cannot go on. */
    public static ProblemException gone(String why) {
        return new ProblemException(
                ProblemType.EVENTS_GONE,
                "the cursor has expired: " + why + "; ask another node, or begin again with GET /v1/export");
    }
}
