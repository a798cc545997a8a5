package dev.likewise.node.http.server;

import com.google.protobuf.ByteString;
import dev.likewise.replication.proto.ReadAnswer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import java.util.ArrayList;
import java.util.List;

/**
 * A route's answer: a status, headers, and a whole or streamed body. It holds no buffer that needs a release, so it can
 * simply be dropped when its client is gone. One thread builds it and then gives it to a {@link Responder}.
 */
public final class Response {
    private static final byte[] NO_BODY = new byte[0];
    private static final int SPARE_BYTES_MAX = 16 << 10;
    private static final HeaderBlock JSON = HeaderBlock.of("Content-Type", "application/json");
    private static final AsciiString CONTENT_LENGTH = AsciiString.cached("Content-Length");

    private final HttpResponseStatus status;
    private final HeaderBlock fixed;
    private final byte[] body;
    private final int length;

    /** Further headers: name, value, name, value. */
    private final List<String> extra = new ArrayList<>();

    private StreamedBody streamed;
    private WebSocket socket;
    private HttpCounters.ShedReason shed;

    private Response(HttpResponseStatus status, HeaderBlock fixed, byte[] body, int length) {
        this.status = status;
        this.fixed = fixed;
        this.body = body;
        this.length = length;
    }

    /** An answer without a body. */
    public static Response empty(HttpResponseStatus status, HeaderBlock fixed) {
        return of(status, fixed, NO_BODY);
    }

    /** An answer with a body. {@code fixed} names the media type. The array must not change any more. */
    public static Response of(HttpResponseStatus status, HeaderBlock fixed, byte[] body) {
        return new Response(status, fixed, body, body.length);
    }

    /** The same, from a writer that is not used any further. */
    public static Response of(HttpResponseStatus status, HeaderBlock fixed, JsonBytes body) {
        // The writer's spare capacity would count against the budget for responses.
        boolean trim = body.array().length - body.length() > SPARE_BYTES_MAX;
        return new Response(status, fixed, trim ? body.toBytes() : body.array(), body.length());
    }

    /** The answer that a user's home has sent. */
    public static Response of(ReadAnswer sent) {
        return of(
                HttpResponseStatus.valueOf(sent.getStatus()),
                HeaderBlock.of(sent.getHeadersList().toArray(String[]::new)),
                sent.getBody().toByteArray());
    }

    /** This answer for the sibling that has forwarded the request. It must not be streamed. */
    public ReadAnswer toForward() {
        return ReadAnswer.newBuilder()
                .setStatus(status.code())
                .addAllHeaders(fixed.texts())
                .addAllHeaders(extra)
                .setBody(ByteString.copyFrom(body, 0, length))
                .build();
    }

    /** An answer of type {@code application/json}. */
    public static Response json(HttpResponseStatus status, byte[] body) {
        return of(status, JSON, body);
    }

    /** A 200 with a streamed body. {@code fixed} names the media type. An HTTP/1.1 connection ends with it. */
    public static Response stream(HeaderBlock fixed, StreamedBody body) {
        Response response = empty(HttpResponseStatus.OK, fixed);
        response.streamed = body;
        return response;
    }

    static Response upgrade(WebSocket socket) {
        Response response = empty(HttpResponseStatus.SWITCHING_PROTOCOLS, HeaderBlock.EMPTY);
        response.socket = socket;
        return response;
    }

    /**
     * Adds a header.
     *
     * @throws IllegalArgumentException if the value is not printable ASCII
     */
    public Response with(String name, String value) {
        HeaderBlock.requireOneLine(value);
        extra.add(name);
        extra.add(value);
        return this;
    }

    public HttpResponseStatus status() {
        return status;
    }

    /** The memory that the body takes, in bytes; 0 if it is streamed. */
    public int bodyBytes() {
        return body.length;
    }

    Response shed(HttpCounters.ShedReason reason) {
        shed = reason;
        return this;
    }

    /** {@code null} unless the request was shed. */
    HttpCounters.ShedReason shed() {
        return shed;
    }

    /** {@code null} unless the body is streamed. */
    StreamedBody streamed() {
        return streamed;
    }

    /** {@code null} unless the connection becomes a WebSocket. */
    WebSocket socket() {
        return socket;
    }

    /** The answer for Netty. Its own headers are added to the server's {@code headers}. */
    FullHttpResponse whole(HttpHeaders headers, boolean withBody) {
        addHeadersTo(headers);
        boolean hasLength = streamed == null
                && socket == null
                && !status.equals(HttpResponseStatus.NO_CONTENT)
                && !status.equals(HttpResponseStatus.NOT_MODIFIED);
        if (hasLength) {
            headers.addInt(CONTENT_LENGTH, length);
        }
        ByteBuf content =
                hasLength && withBody ? Unpooled.wrappedBuffer(body).writerIndex(length) : Unpooled.EMPTY_BUFFER;
        return new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, content, headers, EmptyHttpHeaders.INSTANCE);
    }

    /** The head of a streamed answer for Netty. */
    HttpResponse head(HttpHeaders headers, boolean chunked) {
        addHeadersTo(headers);
        if (chunked) {
            headers.add("Transfer-Encoding", HttpHeaderValues.CHUNKED);
        }
        return new DefaultHttpResponse(HttpVersion.HTTP_1_1, status, headers);
    }

    private void addHeadersTo(HttpHeaders headers) {
        fixed.addTo(headers);
        for (int i = 0; i < extra.size(); i += 2) {
            headers.add(extra.get(i), extra.get(i + 1));
        }
    }
}
