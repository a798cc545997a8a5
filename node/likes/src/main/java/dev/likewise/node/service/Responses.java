package dev.likewise.node.service;

import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.json.Json;
import dev.likewise.replication.store.TapOutcome;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;

/**
 * The headers and JSON members that responses about likes share. These are the most frequent responses, so their JSON
 * is written directly as bytes rather than from records.
 */
public final class Responses {
    /** The header that carries the session in requests and responses. */
    public static final String SESSION = "Likewise-Session";

    private static final String[] VARY = {"Vary", "Authorization, X-User-Id, Likewise-Session, Accept-Encoding"};
    private static final HeaderBlock JSON = HeaderBlock.of("Content-Type", "application/json");

    /** The headers of the response to a tap. */
    public static final HeaderBlock TAP = JSON.and("Cache-Control", "private, no-store");

    /** The headers of a read that depends on the user. */
    public static final HeaderBlock PRIVATE = TAP.and(VARY);

    /** The headers of a 304 response to an anonymous read. */
    public static final HeaderBlock NOT_MODIFIED = HeaderBlock.of(
                    "Cache-Control", "public, max-age=1, s-maxage=1, stale-while-revalidate=2, stale-if-error=60")
            .and(VARY);

    /**
     * The headers of an anonymous read. Shared caches may keep it for a second, and so absorb the load of a hot post.
     */
    public static final HeaderBlock PUBLIC = NOT_MODIFIED.and("Content-Type", "application/json");

    /** A partial response must not replace a cache's complete copy, or outlast the outage. */
    private static final HeaderBlock PARTIAL =
            JSON.and("Cache-Control", "no-store").and(VARY);

    /** The headers of data that rarely changes. */
    public static final HeaderBlock RARELY_CHANGING = JSON.and("Cache-Control", "public, max-age=30");

    private static final HeaderBlock NO_BODY = HeaderBlock.of("Cache-Control", "no-store");

    private static final byte[] COUNT = JsonBytes.ascii("\"count\":");
    private static final byte[] DISPLAY = JsonBytes.ascii(",\"display\":\"");
    private static final byte[] APPROX = JsonBytes.ascii("\",\"approx\":");
    private static final byte[] HIDDEN = JsonBytes.ascii("\"hidden\":true");
    private static final byte[] LIKED = JsonBytes.ascii(",\"liked\":");
    private static final byte[] ACTIVE = JsonBytes.ascii(",\"active\":");
    private static final byte[] BY_SESSION = JsonBytes.ascii(",\"by_session\":true");

    private static final byte[] POST = JsonBytes.ascii("\"post\":");
    private static final byte[] COMMENT = JsonBytes.ascii("\"comment\":");
    private static final byte[] USER = JsonBytes.ascii(",\"user\":");
    private static final byte[] CHANGED = JsonBytes.ascii(",\"changed\":");
    private static final byte[] SUPERSEDED = JsonBytes.ascii(",\"superseded\":true");
    private static final byte[] VERSION = JsonBytes.ascii(",\"version\":");
    private static final byte[] NO_VERSION = JsonBytes.ascii("null");
    private static final byte[] DURABILITY = JsonBytes.ascii(",\"durability\":\"");
    private static final byte[] CURRENT = JsonBytes.ascii(",\"current\":");

    private static final long GROUPED_FROM = 1_000;
    private static final long APPROXIMATE_FROM = 10_000;
    private static final String SUFFIXES = "KMBT";

    private Responses() {}

    /** Returns a 200 response whose body is a record, serialized by {@link Json}. Not for the hot path. */
    public static Response ok(HeaderBlock headers, Record body) {
        return Response.of(HttpResponseStatus.OK, headers, Json.bytes(body));
    }

    /** Returns a 204 response that must not be cached. */
    public static Response noContent() {
        return Response.empty(HttpResponseStatus.NO_CONTENT, NO_BODY);
    }

    /**
     * Returns the response to a read of counts.
     *
     * @param user {@code null} for an anonymous read
     */
    public static Response counts(RegisterReader reader, JsonBytes json, String user, Session session) {
        return user == null
                ? Response.of(HttpResponseStatus.OK, reader.reads().isPartial() ? PARTIAL : PUBLIC, json)
                : Response.of(HttpResponseStatus.OK, PRIVATE, json).with(SESSION, SessionToken.encode(user, session));
    }

    /** Like {@link #ok}, for a user's read, whose response carries the user's session token. */
    public static Response forUser(Record body, String user, Session session) {
        return ok(PRIVATE, body).with(SESSION, SessionToken.encode(user, session));
    }

    /** Appends the members of the response to a tap, without braces. They are the same for HTTP and WebSocket. */
    public static JsonBytes tap(JsonBytes json, TapResponse response, Reactions reactions) {
        TapOutcome outcome = response.outcome();
        subject(json, response.key().subject()).raw(USER).string(response.key().element());
        json.raw(response.key().subject().relation().isNamed() ? ACTIVE : LIKED)
                .bool(outcome.liked())
                .raw(CHANGED)
                .bool(outcome.kind().isChange());
        if (outcome.kind() == TapOutcome.Effect.SUPERSEDED) {
            json.raw(SUPERSEDED);
        }
        if (response.hidden() || response.showsCounts()) {
            count(json.raw(','), outcome.count(), response.hidden());
        } else {
            unavailable(json.raw(','), List.of("count"));
        }
        version(json, outcome.version())
                .raw(DURABILITY)
                .plain(response.durability().label())
                .raw('"');
        response.current().ifPresent(liked -> json.raw(CURRENT).bool(liked));
        // That other users have reacted is part of a hidden count.
        response.reactions()
                .filter(tally -> !response.hidden() || response.reaction() != 0)
                .ifPresent(tally -> reactions.appendMine(
                        response.showsCounts() ? reactions.appendCounts(json, tally) : json, tally));
        return json;
    }

    /** Appends {@code ,"as_of":…,"behind":[…]}. */
    public static JsonBytes freshness(JsonBytes json, Freshness freshness) {
        json.plain(",\"as_of\":");
        freshness.knownAsOf().map(Json::time).ifPresentOrElse(json::string, () -> json.plain("null"));
        return strings(json.plain(",\"behind\":"), List.copyOf(freshness.behind()));
    }

    /** Appends {@code "post":…}, {@code "comment":…} or {@code "relation":…,"target":…}. */
    public static JsonBytes subject(JsonBytes json, Subject subject) {
        if (subject.relation().isNamed()) {
            json.plain("\"relation\":").string(subject.relation().name()).plain(",\"target\":");
        } else {
            json.raw(subject.isLikesOfPost() ? POST : COMMENT);
        }
        return json.string(subject.localId());
    }

    /** Appends {@code "count":…,"display":…,"approx":…}. */
    public static JsonBytes count(JsonBytes json, long count) {
        json.raw(COUNT).number(count);
        if (count < GROUPED_FROM) {
            // Most counts are this small, and need no string.
            json.raw(DISPLAY).number(count);
        } else {
            json.raw(DISPLAY).plain(display(count));
        }
        return json.raw(APPROX).bool(isApproximate(count));
    }

    /** Like {@link #count(JsonBytes, long)}, but appends {@code "hidden":true} instead if the count is hidden. */
    public static JsonBytes count(JsonBytes json, long count, boolean hidden) {
        return hidden ? json.raw(HIDDEN) : count(json, count);
    }

    /** Appends {@code "unavailable":[…]}. */
    static JsonBytes unavailable(JsonBytes json, List<String> names) {
        return strings(json.plain("\"unavailable\":"), names);
    }

    /** Appends {@code ,"liked":…}. */
    public static JsonBytes liked(JsonBytes json, boolean liked) {
        return json.raw(LIKED).bool(liked);
    }

    /** Appends {@code ,"liked":…}, and {@code ,"by_session":true} if the user's tap has not replicated here yet. */
    public static JsonBytes liked(JsonBytes json, SessionOverlay like) {
        liked(json, like.liked());
        return like.bySession() ? json.raw(BY_SESSION) : json;
    }

    /** Like {@link #liked(JsonBytes, SessionOverlay)}, but appends {@code active} for a named relation. */
    public static JsonBytes active(JsonBytes json, SessionOverlay entry) {
        json.raw(ACTIVE).bool(entry.liked());
        return entry.bySession() ? json.raw(BY_SESSION) : json;
    }

    /** Appends {@code ,"version":…} in the format of {@link Stamp#toString}, or null for {@link Stamp#NEVER}. */
    private static JsonBytes version(JsonBytes json, Stamp stamp) {
        json.raw(VERSION);
        if (stamp.equals(Stamp.NEVER)) {
            return json.raw(NO_VERSION);
        }
        json.raw('"').hex(stamp.time().packed()).raw('@');
        return json.plain(stamp.replica().toString()).raw('"');
    }

    /** Appends an array of strings. */
    static JsonBytes strings(JsonBytes json, List<String> values) {
        json.raw('[');
        for (int i = 0; i < values.size(); i++) {
            if (i > 0) {
                json.raw(',');
            }
            json.string(values.get(i));
        }
        return json.raw(']');
    }

    /** Returns whether the {@linkplain #display display form} of a count omits digits. */
    public static boolean isApproximate(long count) {
        return count >= APPROXIMATE_FROM;
    }

    /**
     * Formats a non-negative count for display: all digits up to 9,999, and three significant digits above that, as in
     * {@code 12.3K}. It truncates rather than rounds, so that 999,999 does not look like a million.
     */
    public static String display(long count) {
        if (count < GROUPED_FROM) {
            return Long.toString(count);
        }
        if (!isApproximate(count)) {
            long rest = count % 1_000;
            return count / 1_000 + "," + (rest < 10 ? "00" : rest < 100 ? "0" : "") + rest;
        }
        int suffix = 0;
        long unit = 1_000;
        while (count / unit >= 1_000 && suffix < SUFFIXES.length() - 1) {
            unit *= 1_000;
            suffix++;
        }
        return digits(count, unit) + SUFFIXES.charAt(suffix);
    }

    private static String digits(long count, long unit) {
        long whole = count / unit;
        if (whole >= 1_000) {
            return threeSignificantDigits(whole);
        }
        int decimals = whole >= 100 ? 0 : whole >= 10 ? 1 : 2;
        long fraction = count % unit / (unit / (decimals == 0 ? 1 : decimals == 1 ? 10 : 100));
        if (decimals == 0 || fraction == 0) {
            return Long.toString(whole);
        }
        if (decimals == 2 && fraction % 10 == 0) {
            return whole + "." + fraction / 10;
        }
        return whole + "." + (decimals == 2 && fraction < 10 ? "0" : "") + fraction;
    }

    /** Formats a number beyond the largest suffix as three significant digits followed by zeros. */
    private static String threeSignificantDigits(long whole) {
        long scale = 1;
        while (whole / scale >= 1_000) {
            scale *= 10;
        }
        return Long.toString(whole / scale * scale);
    }
}
