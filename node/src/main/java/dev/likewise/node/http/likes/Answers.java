package dev.likewise.node.http.likes;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Stamp;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.Response;
import dev.likewise.replication.store.TapOutcome;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;

/**
 * Headers and JSON members that answers share. The JSON is written directly, because these answers are the hot ones.
 */
public final class Answers {
    /** The header that carries the session in requests and responses. */
    public static final String SESSION = "Likewise-Session";

    private static final String[] VARY = {"Vary", "Authorization, X-User-Id, Likewise-Session, Accept-Encoding"};
    private static final HeaderBlock JSON = HeaderBlock.of("Content-Type", "application/json");

    /** The answer to a tap. */
    static final HeaderBlock TAP = JSON.and("Cache-Control", "private, no-store");

    /** A user's read. */
    public static final HeaderBlock PRIVATE = TAP.and(VARY);

    /** The 304 for an anonymous read. */
    static final HeaderBlock UNCHANGED = HeaderBlock.of(
                    "Cache-Control", "public, max-age=1, s-maxage=1, stale-while-revalidate=2, stale-if-error=60")
            .and(VARY);

    /** An anonymous read. A cache may keep it for a second, and so takes the load of a hot post. */
    static final HeaderBlock PUBLIC = UNCHANGED.and("Content-Type", "application/json");

    /** A read of columns or registers. */
    static final HeaderBlock NO_STORE = JSON.and("Cache-Control", "no-store");

    private static final HeaderBlock UNSURE = NO_STORE.and(VARY);

    /** Data that changes rarely. */
    static final HeaderBlock HALF_A_MINUTE = JSON.and("Cache-Control", "public, max-age=30");

    private static final HeaderBlock NO_BODY = HeaderBlock.of("Cache-Control", "no-store");

    private static final byte[] COUNT = JsonBytes.ascii("\"count\":");
    private static final byte[] DISPLAY = JsonBytes.ascii(",\"display\":\"");
    private static final byte[] APPROX = JsonBytes.ascii("\",\"approx\":");
    private static final byte[] HIDDEN = JsonBytes.ascii("\"hidden\":true");
    private static final byte[] LIKED = JsonBytes.ascii(",\"liked\":");
    private static final byte[] BY_SESSION = JsonBytes.ascii(",\"by_session\":true");

    private static final byte[] POST = JsonBytes.ascii("\"post\":");
    private static final byte[] USER = JsonBytes.ascii(",\"user\":");
    private static final byte[] CHANGED = JsonBytes.ascii(",\"changed\":");
    private static final byte[] SUPERSEDED = JsonBytes.ascii(",\"superseded\":true");
    private static final byte[] VERSION = JsonBytes.ascii(",\"version\":");
    private static final byte[] NO_VERSION = JsonBytes.ascii("null");
    private static final byte[] DURABILITY = JsonBytes.ascii(",\"durability\":\"");
    private static final byte[] CURRENT = JsonBytes.ascii(",\"current\":");

    private static final long APPROXIMATE_FROM = 10_000;
    private static final String SUFFIXES = "KMBT";

    private static final DateTimeFormatter RFC_3339 =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);

    private Answers() {}

    /** The answer 204. No cache keeps it. */
    public static Response noContent() {
        return Response.empty(HttpResponseStatus.NO_CONTENT, NO_BODY);
    }

    /** {@link #PUBLIC}, unless this node does not know yet how old its data is. */
    public static HeaderBlock anonymous(Freshness freshness) {
        return freshness.asOf().equals(Instant.EPOCH) ? UNSURE : PUBLIC;
    }

    /** The response to a user's read. It returns the user's session. */
    public static Response forUser(JsonBytes json, String user, Session session) {
        return Response.of(HttpResponseStatus.OK, PRIVATE, json).with(SESSION, SessionToken.encode(user, session));
    }

    /** The members of the answer to a tap, without braces. Requests and sockets get the same members. */
    public static JsonBytes tap(JsonBytes json, TapService.Answer answer, Reactions reactions) {
        TapOutcome outcome = answer.outcome();
        postAndUser(json, answer.key());
        liked(json, outcome.liked()).raw(CHANGED).bool(outcome.kind().isChange());
        if (outcome.kind() == TapOutcome.Kind.SUPERSEDED) {
            json.raw(SUPERSEDED);
        }
        count(json.raw(','), outcome.count(), answer.hidden());
        version(json, outcome.version())
                .raw(DURABILITY)
                .plain(answer.durability().label())
                .raw('"');
        answer.current().ifPresent(liked -> json.raw(CURRENT).bool(liked));
        answer.reactions()
                .ifPresent(tally -> reactions.mine(answer.hidden() ? json : reactions.counts(json, tally), tally));
        return json;
    }

    /** {@code ,"as_of":…,"behind":[…]}. */
    public static JsonBytes freshness(JsonBytes json, Freshness freshness) {
        json.plain(",\"as_of\":").string(rfc3339(freshness.asOf()));
        return strings(json.plain(",\"behind\":"), List.copyOf(freshness.behind()));
    }

    /** {@code "post":…,"user":…}. */
    static JsonBytes postAndUser(JsonBytes json, RegisterKey key) {
        return json.raw(POST).string(key.subject().id()).raw(USER).string(key.member());
    }

    /** {@code "count":…,"display":…,"approx":…}. */
    public static JsonBytes count(JsonBytes json, long count) {
        json.raw(COUNT).number(count);
        json.raw(DISPLAY).plain(display(count));
        return json.raw(APPROX).bool(isApproximate(count));
    }

    /** As {@link #count(JsonBytes, long)}, or {@code "hidden":true} in its place. */
    static JsonBytes count(JsonBytes json, long count, boolean hidden) {
        return hidden ? json.raw(HIDDEN) : count(json, count);
    }

    /** {@code ,"liked":…}. */
    public static JsonBytes liked(JsonBytes json, boolean liked) {
        return json.raw(LIKED).bool(liked);
    }

    /** {@code ,"liked":…}, and {@code ,"by_session":true} if the user's tap has not arrived at this node yet. */
    static JsonBytes liked(JsonBytes json, SessionOverlay like) {
        liked(json, like.liked());
        return like.bySession() ? json.raw(BY_SESSION) : json;
    }

    /** {@code ,"version":…}, in the form of {@link Stamp#toString}; null for {@link Stamp#NEVER}. */
    static JsonBytes version(JsonBytes json, Stamp stamp) {
        json.raw(VERSION);
        if (stamp.equals(Stamp.NEVER)) {
            return json.raw(NO_VERSION);
        }
        json.raw('"').hex(stamp.time().packed()).raw('@');
        return json.plain(stamp.replica().toString()).raw('"');
    }

    /** An array of strings. */
    public static JsonBytes strings(JsonBytes json, List<String> texts) {
        json.raw('[');
        for (int i = 0; i < texts.size(); i++) {
            if (i > 0) {
                json.raw(',');
            }
            json.string(texts.get(i));
        }
        return json.raw(']');
    }

    /** A time as {@code "2026-01-31T09:30:00.123Z"}, without the quotes. */
    public static String rfc3339(Instant instant) {
        return RFC_3339.format(instant);
    }

    /** The time of a stamp, cut to milliseconds. */
    public static String rfc3339(HybridTimestamp time) {
        return rfc3339(Instant.ofEpochMilli(time.millis()));
    }

    /** Whether the display form leaves digits out. */
    public static boolean isApproximate(long count) {
        return count >= APPROXIMATE_FROM;
    }

    /**
     * The display form of a count of at least 0: all digits up to 9,999, then three significant digits. It cuts and
     * never rounds, so that 999,999 does not look like a million.
     */
    public static String display(long count) {
        if (count < 1_000) {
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
            return thousands(whole);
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

    /** A number beyond the last suffix: three digits, then zeros. */
    private static String thousands(long whole) {
        long scale = 1;
        while (whole / scale >= 1_000) {
            scale *= 10;
        }
        return Long.toString(whole / scale * scale);
    }
}
