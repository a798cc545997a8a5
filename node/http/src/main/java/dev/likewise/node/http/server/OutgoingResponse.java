package dev.likewise.node.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A response together with the headers that the server adds, as {@link RequestHandler} passes it to {@link Http1} or
 * {@link Http2}. Netty's HTTP objects are not used here, because they would hash and encode every header of every
 * response, whereas almost all of ours are in a {@link HeaderBlock} that is already encoded.
 *
 * @param common the headers of all of a server's responses
 * @param cors the headers for the request's origin
 * @param requestId empty to omit the header
 * @param withBody false in response to {@code HEAD}
 */
record OutgoingResponse(
        Response response, HeaderBlock common, HeaderBlock cors, String requestId, Framing framing, boolean withBody) {
    /** The interim response to {@code Expect: 100-continue}. */
    static final OutgoingResponse CONTINUE = new OutgoingResponse(
            Response.empty(HttpResponseStatus.CONTINUE, HeaderBlock.EMPTY),
            HeaderBlock.EMPTY,
            HeaderBlock.EMPTY,
            "",
            Framing.PERSISTENT,
            false);

    private static final Map<HttpResponseStatus, byte[]> STATUS_LINES = new ConcurrentHashMap<>();

    /** Enough for a session token with one tap, a request id and the content length. The buffer grows if necessary. */
    private static final int TYPICAL_OWN_BYTES = 192;

    /** How an HTTP/1.1 client finds the end of the response, and whether the connection stays open after it. */
    enum Framing {
        PERSISTENT,
        /** An HTTP/1.0 client must be told that the connection stays open. */
        KEEP_ALIVE("Connection", "keep-alive"),
        CLOSE("Connection", "close"),
        /** For a streamed body, after which the connection closes. */
        CHUNKED("Connection", "close", "Transfer-Encoding", "chunked");

        @SuppressWarnings("ImmutableEnumChecker") // a HeaderBlock is immutable
        private final HeaderBlock headers;

        Framing(String... headers) {
            this.headers = HeaderBlock.of(headers);
        }

        boolean closes() {
            return this == CLOSE || this == CHUNKED;
        }
    }

    /** Whether this is a 1xx response, after which another response or another protocol follows. */
    boolean isInterim() {
        return response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
    }

    /** Whether the body follows as {@code HttpContent} messages. */
    boolean isStreamed() {
        return withBody && response.streamed() != null;
    }

    private boolean hasLength() {
        return response.streamed() == null
                && !isInterim()
                && !response.status().equals(HttpResponseStatus.NO_CONTENT)
                && !response.status().equals(HttpResponseStatus.NOT_MODIFIED);
    }

    /** Returns the length of {@link #content}. */
    int contentBytes() {
        return withBody && hasLength() ? response.length() : 0;
    }

    /** Returns the body that is sent together with the headers, without copying it. */
    ByteBuf content() {
        return Unpooled.wrappedBuffer(response.array()).writerIndex(contentBytes());
    }

    /**
     * Encodes the status line and the headers as HTTP/1.1.
     *
     * @param withContent whether to append the {@link #content}
     */
    ByteBuf toHttp1(ByteBufAllocator allocator, boolean withContent) {
        byte[] statusLine = STATUS_LINES.computeIfAbsent(
                response.status(), status -> ("HTTP/1.1 " + status + "\r\n").getBytes(StandardCharsets.US_ASCII));
        int contentBytes = withContent ? contentBytes() : 0;
        ByteBuf out = allocator.ioBuffer(statusLine.length
                + common.http1Bytes()
                + cors.http1Bytes()
                + framing.headers.http1Bytes()
                + response.fixed().http1Bytes()
                + TYPICAL_OWN_BYTES
                + contentBytes);
        out.writeBytes(statusLine);
        common.writeTo(out);
        cors.writeTo(out);
        framing.headers.writeTo(out);
        response.fixed().writeTo(out);
        List<String> extra = response.extra();
        for (int i = 0; i < extra.size(); i += 2) {
            writeLine(out, extra.get(i), extra.get(i + 1));
        }
        if (!requestId.isEmpty()) {
            writeLine(out, "X-Request-Id", requestId);
        }
        if (hasLength()) {
            writeLine(out, "Content-Length", Integer.toString(response.length()));
        }
        return out.writeByte('\r').writeByte('\n').writeBytes(response.array(), 0, contentBytes);
    }

    private static void writeLine(ByteBuf out, String name, String value) {
        out.writeCharSequence(name, StandardCharsets.US_ASCII);
        out.writeByte(':').writeByte(' ').writeCharSequence(value, StandardCharsets.US_ASCII);
        out.writeByte('\r').writeByte('\n');
    }

    /** Returns the status and the headers for HTTP/2. */
    Http2Headers toHttp2() {
        Http2Headers headers =
                new DefaultHttp2Headers(false).status(response.status().codeAsText());
        common.addTo(headers);
        cors.addTo(headers);
        response.fixed().addTo(headers);
        List<String> extra = response.extra();
        for (int i = 0; i < extra.size(); i += 2) {
            HeaderBlock.add(headers, AsciiString.of(extra.get(i)).toLowerCase(), AsciiString.of(extra.get(i + 1)));
        }
        if (!requestId.isEmpty()) {
            headers.add(HeaderNames.REQUEST_ID, requestId);
        }
        return hasLength() ? headers.addInt(HttpHeaderNames.CONTENT_LENGTH, response.length()) : headers;
    }
}
