package dev.likewise.node.http.server;

import dev.likewise.common.HostPort;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The CORS policy: which other origins may use the server from a browser. Immutable. */
public final class Cors {
    /** Allows no other origin. */
    public static final Cors NONE = new Cors(List.of(), origin -> {});

    /** Allows the pages that this machine serves itself, whatever their port. */
    public static final String THIS_MACHINE = "localhost";

    private static final String ANY = "*";
    private static final String EXPOSED = "Date, Likewise-Session, Likewise-Region, Likewise-Node, ETag, Retry-After,"
            + " Preference-Applied, Idempotent-Replayed, Likewise-Cursor, Likewise-More, Likewise-Behind-Cursor,"
            + " Likewise-Missing-Cells, Likewise-Unreadable-Rows, Likewise-Caller, WWW-Authenticate, Allow, X-Request-Id";
    private static final HeaderBlock PREFLIGHT = HeaderBlock.of(
            "Access-Control-Allow-Methods",
            "GET, HEAD, POST, PUT, PATCH, DELETE",
            "Vary",
            "Access-Control-Request-Headers",
            "Access-Control-Max-Age",
            "600");

    private static final Pattern HEADER_NAMES = Pattern.compile("[\\w!#$%&'*+.^`|~, -]+");
    private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*");

    private final Map<String, HeaderBlock> byOrigin = new HashMap<>();

    private final Consumer<String> onUse;

    /**
     * @param origins each a value of {@code Origin} in lower case, a star for all, or {@link #THIS_MACHINE}
     * @param onUse receives the origin of each request that has a listed one; must not block
     */
    public Cors(List<String> origins, Consumer<String> onUse) {
        this.onUse = onUse;
        origins.forEach(origin -> byOrigin.put(origin, allowing(origin)));
    }

    private boolean isOn() {
        return !byOrigin.isEmpty();
    }

    /**
     * Returns the headers for all responses, with or without {@code Origin}. A cache may serve one response for both
     * kinds of request, so either the responses are identical or {@code Vary} keeps them apart.
     */
    HeaderBlock common() {
        return byOrigin.containsKey(ANY)
                ? byOrigin.get(ANY)
                : isOn() ? HeaderBlock.of("Vary", "Origin") : HeaderBlock.EMPTY;
    }

    /** Returns the additional headers for this origin, or {@code null} if it is not allowed. */
    private HeaderBlock headers(String origin) {
        if (origin == null) {
            return null;
        }
        if (byOrigin.containsKey(ANY)) {
            return HeaderBlock.EMPTY;
        }
        if (byOrigin.containsKey(origin)) {
            onUse.accept(origin);
            return byOrigin.get(origin);
        }
        // Under an app's own scheme, a browser may keep the capitals of the host, and it expects them back.
        boolean allowed = byOrigin.containsKey(origin.toLowerCase(Locale.ROOT))
                || (byOrigin.containsKey(THIS_MACHINE) && isLoopbackOrigin(origin));
        return allowed ? allowing(origin) : null;
    }

    private static HeaderBlock allowing(String origin) {
        return HeaderBlock.of("Access-Control-Allow-Origin", origin, "Access-Control-Expose-Headers", EXPOSED);
    }

    /** Whether this machine serves the pages of an origin. */
    private static boolean isLoopbackOrigin(String origin) {
        int scheme = origin.indexOf("://");
        return scheme > 0
                && SCHEME.matcher(origin.substring(0, scheme)).matches()
                && HostPort.isLoopback(origin.substring(scheme + 3));
    }

    /** Whether a page of this origin may use the server. */
    public boolean allows(String origin) {
        return headers(origin) != null;
    }

    /**
     * Rejects a request whose origin is neither the server's own nor allowed. Browsers send simple requests and
     * WebSocket handshakes without a preflight, so omitting the CORS headers does not stop them.
     *
     * @throws ServiceException 403 for such an origin
     */
    public void requireAllowedOrigin(Request request) {
        String origin = request.header(HttpHeaderNames.ORIGIN);
        if (origin != null && !allows(origin) && !isOwn(origin, request)) {
            throw ServiceException.field(
                    ErrorCode.FOREIGN_REQUEST,
                    "Origin",
                    "Origin: a page of another origin (expected: one of cors-origins)");
        }
    }

    /**
     * A proxy may terminate TLS, so both schemes count. It may also rewrite the host, so Sec-Fetch-Site is trusted
     * too.
     */
    private static boolean isOwn(String origin, Request request) {
        return origin.equalsIgnoreCase("https://" + request.authority())
                || origin.equalsIgnoreCase("http://" + request.authority())
                || "same-origin".equals(request.header("sec-fetch-site"));
    }

    /** Returns the headers that the requesting page needs in order to read the response. */
    HeaderBlock forRequest(HttpHeaders request) {
        HeaderBlock allowed = isOn() ? headers(request.get(HttpHeaderNames.ORIGIN)) : null;
        return allowed == null ? HeaderBlock.EMPTY : allowed;
    }

    /**
     * Returns the additional headers for an OPTIONS request if it is a preflight from an allowed origin. Such a page may
     * send any header, as any other client can, because monitoring libraries add their own to all of its requests.
     */
    HeaderBlock preflight(Request request) {
        if (request.header(HttpHeaderNames.ACCESS_CONTROL_REQUEST_METHOD) == null
                || !allows(request.header(HttpHeaderNames.ORIGIN))) {
            return HeaderBlock.EMPTY;
        }
        String names = request.header(HttpHeaderNames.ACCESS_CONTROL_REQUEST_HEADERS);
        return names != null && HEADER_NAMES.matcher(names).matches()
                ? PREFLIGHT.and("Access-Control-Allow-Headers", names)
                : PREFLIGHT;
    }
}
