package dev.likewise.node.http.server;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.ShedReason;
import dev.likewise.node.json.Json;
import dev.likewise.replication.proto.Assumptions;
import dev.likewise.replication.proto.ForwardedReadResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;

/**
 * A route's response: a status, headers, and a complete or streamed body. It holds no reference-counted buffer, so it
 * can simply be dropped when its client has disconnected. One thread builds it and then passes it to a
 * {@link Responder}.
 */
public final class Response {
    /** The headers that name the origin of every response. */
    public static final String REGION_HEADER = "Likewise-Region";

    public static final String NODE_HEADER = "Likewise-Node";

    private static final HeaderBlock UNCACHED_JSON =
            HeaderBlock.of("Content-Type", "application/json", "Cache-Control", "no-store");

    private static final byte[] NO_BODY = new byte[0];
    private static final int SPARE_BYTES_MAX = 16 << 10;

    private final HttpResponseStatus status;
    private final HeaderBlock fixed;
    private final byte[] body;
    private final int length;

    /** Additional headers, as alternating names and values. */
    private final List<String> extra = new ArrayList<>();

    private StreamedBody streamed;
    private WebSocket socket;
    private ShedReason shed;
    private ReplicaId executedBy;
    private Assumptions assumptions;

    private Response(HttpResponseStatus status, HeaderBlock fixed, byte[] body, int length) {
        this.status = status;
        this.fixed = fixed;
        this.body = body;
        this.length = length;
    }

    /** Returns a response without a body. */
    public static Response empty(HttpResponseStatus status, HeaderBlock fixed) {
        return of(status, fixed, NO_BODY);
    }

    /**
     * Returns a response with a body. {@code fixed} must name the media type. The array must not be modified
     * afterward.
     */
    public static Response of(HttpResponseStatus status, HeaderBlock fixed, byte[] body) {
        return new Response(status, fixed, body, body.length);
    }

    /** Returns a response with the content of a writer, which must not be used afterward. */
    public static Response of(HttpResponseStatus status, HeaderBlock fixed, JsonBytes body) {
        // The writer's spare capacity would count against the budget for responses.
        boolean trim = body.array().length - body.length() > SPARE_BYTES_MAX;
        return new Response(status, fixed, trim ? body.toBytes() : body.array(), body.length());
    }

    /** Converts a response received from the user's home node. */
    public static Response of(ForwardedReadResponse sent) {
        return of(
                HttpResponseStatus.valueOf(sent.getStatus()),
                HeaderBlock.of(sent.getHeadersList().toArray(String[]::new)),
                sent.getBody().toByteArray());
    }

    /** Converts this response for the sibling that forwarded the request. It must not be streamed. */
    public ForwardedReadResponse toForward() {
        ForwardedReadResponse.Builder sent = ForwardedReadResponse.newBuilder()
                .setStatus(status.code())
                .addAllHeaders(fixed.toStrings())
                .addAllHeaders(extra)
                .setBody(ByteString.copyFrom(body, 0, length));
        return (assumptions == null ? sent : sent.setAssumptions(assumptions)).build();
    }

    /** Makes this response to a gateway's {@link Request#attempt} depend on what the gateway finds in other cells. */
    public Response assuming(Assumptions unverified) {
        assumptions = unverified;
        return this;
    }

    /**
     * Returns a 200 with a streamed body. {@code fixed} must name the media type. An HTTP/1.1 connection closes after
     * it.
     */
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

    /** Names the node that has executed a write for this gateway. The headers show it if it is in another region. */
    public Response executedBy(ReplicaId node) {
        executedBy = node;
        return this;
    }

    /** Returns the headers of all of a server's responses, adjusted for {@link #executedBy}. */
    HeaderBlock common(HeaderBlock ofServer) {
        return executedBy == null || ofServer.has(REGION_HEADER, executedBy.region())
                ? ofServer
                : ofServer.replacing(REGION_HEADER, executedBy.region()).replacing(NODE_HEADER, executedBy.node());
    }

    public HttpResponseStatus status() {
        return status;
    }

    /** The memory that the body takes, in bytes; 0 if it is streamed. */
    public int bodyBytes() {
        return body.length;
    }

    Response shed(ShedReason reason) {
        shed = reason;
        return this;
    }

    /** {@code null} unless the request was shed. */
    ShedReason shed() {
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

    HeaderBlock fixed() {
        return fixed;
    }

    /** The headers from {@link #with}, as alternating names and values. */
    List<String> extra() {
        return extra;
    }

    /** The array whose first {@link #length} bytes are the body. */
    byte[] array() {
        return body;
    }

    int length() {
        return length;
    }

    /** Returns a record or a map as JSON that must not be cached. */
    public static Response uncached(HttpResponseStatus status, Object body) {
        return of(status, UNCACHED_JSON, Json.bytes(body));
    }

    /** Like {@link #uncached}, with status 200. */
    public static Response json(Object body) {
        return uncached(HttpResponseStatus.OK, body);
    }
}
