package dev.likewise.node.http.server;

import io.netty.util.AsciiString;

/** Names of request headers that Netty's {@code HttpHeaderNames} lacks. */
public final class HeaderNames {
    public static final AsciiString FORWARDED_FOR = AsciiString.cached("x-forwarded-for");
    public static final AsciiString IDEMPOTENCY_KEY = AsciiString.cached("idempotency-key");
    public static final AsciiString PREFER = AsciiString.cached("prefer");
    public static final AsciiString REQUEST_ID = AsciiString.cached("x-request-id");
    public static final AsciiString SESSION = AsciiString.cached("likewise-session");
    public static final AsciiString TAP_AGE = AsciiString.cached("likewise-tap-age");
    public static final AsciiString TAP_BEFORE = AsciiString.cached("likewise-tap-before");
    public static final AsciiString TAP_TIME = AsciiString.cached("likewise-tap-time");
    public static final AsciiString USER_ID = AsciiString.cached("x-user-id");

    private HeaderNames() {}
}
