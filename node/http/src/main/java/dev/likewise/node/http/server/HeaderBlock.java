package dev.likewise.node.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Headers shared by many responses, which are validated once and encoded once for each version of HTTP. Immutable. */
public final class HeaderBlock {
    /** These headers describe an HTTP/1.1 connection, and HTTP/2 forbids them (RFC 9113, section 8.2.2). */
    private static final Set<AsciiString> HTTP1_ONLY =
            Set.of(AsciiString.of("connection"), AsciiString.of("transfer-encoding"), AsciiString.of("upgrade"));

    /** No headers. */
    public static final HeaderBlock EMPTY = new HeaderBlock(List.of());

    private final List<String> namesAndValues;
    private final byte[] http1;
    private final AsciiString[] http2;
    private final boolean publiclyCacheable;

    private HeaderBlock(List<String> namesAndValues) {
        this.namesAndValues = namesAndValues;
        this.http2 = new AsciiString[namesAndValues.size()];
        for (int i = 0; i < http2.length; i += 2) {
            http2[i] = AsciiString.of(namesAndValues.get(i)).toLowerCase();
            http2[i + 1] = AsciiString.of(namesAndValues.get(i + 1));
        }
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < namesAndValues.size(); i += 2) {
            lines.append(namesAndValues.get(i))
                    .append(": ")
                    .append(namesAndValues.get(i + 1))
                    .append("\r\n");
        }
        this.http1 = lines.toString().getBytes(StandardCharsets.US_ASCII);
        this.publiclyCacheable = lines.indexOf("Cache-Control: public") >= 0;
    }

    /** Whether these headers let a shared cache send the response to other clients. */
    boolean isPubliclyCacheable() {
        return publiclyCacheable;
    }

    /** @param namesAndValues name, value, name, value; all in printable ASCII */
    public static HeaderBlock of(String... namesAndValues) {
        if (namesAndValues.length % 2 != 0) {
            throw new IllegalArgumentException("a header without a value");
        }
        for (String text : namesAndValues) {
            requireOneLine(text);
        }
        return new HeaderBlock(List.of(namesAndValues));
    }

    /** These headers, followed by more. */
    public HeaderBlock and(String... more) {
        return and(of(more));
    }

    HeaderBlock and(HeaderBlock more) {
        return new HeaderBlock(Stream.concat(namesAndValues.stream(), more.namesAndValues.stream())
                .toList());
    }

    boolean has(String name, String value) {
        return namesAndValues.get(indexOfValue(name)).equals(value);
    }

    /** These headers, with another value for one of them. */
    HeaderBlock replacing(String name, String value) {
        String[] changed = namesAndValues.toArray(String[]::new);
        changed[indexOfValue(name)] = value;
        return of(changed);
    }

    private int indexOfValue(String name) {
        for (int i = 0; i < namesAndValues.size(); i += 2) {
            if (namesAndValues.get(i).equals(name)) {
                return i + 1;
            }
        }
        throw new IllegalArgumentException("no header " + name);
    }

    /** Name, value, name, value. */
    List<String> toStrings() {
        return namesAndValues;
    }

    /** Returns the number of bytes that {@link #writeTo} writes. */
    int http1Bytes() {
        return http1.length;
    }

    /** Writes the headers as lines of HTTP/1.1. */
    void writeTo(ByteBuf out) {
        if (http1.length > 0) {
            out.writeBytes(http1);
        }
    }

    void addTo(Http2Headers headers) {
        for (int i = 0; i < http2.length; i += 2) {
            add(headers, http2[i], http2[i + 1]);
        }
    }

    /**
     * Adds one header, unless HTTP/2 forbids it.
     *
     * @param name in lower case
     */
    static void add(Http2Headers headers, AsciiString name, AsciiString value) {
        if (!HTTP1_ONLY.contains(name)) {
            headers.add(name, value);
        }
    }

    /**
     * @throws IllegalArgumentException if the value is not printable ASCII; a line break would allow response splitting
     */
    static void requireOneLine(String value) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c < ' ' || c > '~') {
                throw new IllegalArgumentException("header value: character " + (int) c + " (expected: 32 to 126)");
            }
        }
    }
}
