package dev.likewise.node.http.server;

import dev.likewise.replication.wire.Chain;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.HexFormat;

/** Entity tags: RFC 9110, section 8.8.3. */
public final class EntityTag {
    public static final String HEADER = "ETag";

    /** This much of a digest is enough to tell all versions of a file apart. */
    private static final int STRONG_BYTES = 16;

    private EntityTag() {}

    /** The weak tag for a hash. */
    public static String of(long hash) {
        return "W/\"" + HexFormat.of().toHexDigits(hash) + '"';
    }

    /** Returns the strong tag of these bytes, which is equal only for identical content. */
    public static String strong(byte[] content) {
        byte[] digest = Chain.sha256().digest(content);
        return '"' + HexFormat.of().formatHex(digest, 0, STRONG_BYTES) + '"';
    }

    /** Whether {@code If-None-Match} names this tag, by weak comparison. */
    public static boolean matches(Request request, String tag) {
        String first = request.header(HttpHeaderNames.IF_NONE_MATCH);
        if (first == null) {
            return false;
        }
        String opaque = tag.startsWith("W/") ? tag.substring(2) : tag;
        for (String field : request.headers(HttpHeaderNames.IF_NONE_MATCH)) {
            // Our tags are quoted and have no comma, so a search for the quoted part is exact.
            if (field.trim().equals("*") || field.contains(opaque)) {
                return true;
            }
        }
        return false;
    }
}
