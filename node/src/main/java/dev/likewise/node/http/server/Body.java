package dev.likewise.node.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A request's body while it arrives. Its bytes are always counted, and kept only if the route reads them. Kept bytes
 * count against the server's {@link Budget} until the request is answered. Used by one thread.
 */
final class Body {
    private static final byte[] EMPTY = new byte[0];
    private static final int FIRST_BYTES = 512;

    private final RouteSpec.Body kind;
    private final int bytesMax;
    private final Budget budget;
    private byte[] bytes = EMPTY;
    private int length;
    private int taken;

    Body(RouteSpec.Body kind, int bytesMax, Budget budget) {
        this.kind = kind;
        this.bytesMax = bytesMax;
        this.budget = budget;
    }

    /**
     * Checks an announced length, and reserves nothing. So a client that only announces takes no room from others.
     *
     * @throws ProblemException 413 if the body is too large, 503 if the server has no room for it now
     */
    void requireRoom(long announced) {
        requireWithinLimit(announced);
        if (kind.isKept() && announced > Math.max(0, budget.bytesMax - budget.taken())) {
            throw Budget.full();
        }
    }

    /**
     * Copies a part of the body.
     *
     * @throws ProblemException as {@link #requireRoom}
     */
    void add(ByteBuf part) {
        int more = part.readableBytes();
        requireWithinLimit((long) length + more);
        if (kind.isKept() && more > 0) {
            makeRoom(length + more);
            part.readBytes(bytes, length, more);
        }
        length += more;
    }

    private void requireWithinLimit(long total) {
        if (total > bytesMax) {
            throw new ProblemException(
                    ProblemType.CONTENT_TOO_LARGE, "the body (expected: up to " + bytesMax + " bytes)");
        }
    }

    private void makeRoom(int needed) {
        if (bytes.length < needed) {
            int capacity = Math.min(bytesMax, Math.max(FIRST_BYTES, Math.max(needed, 2 * bytes.length)));
            budget.take(capacity - taken);
            taken = capacity;
            bytes = Arrays.copyOf(bytes, capacity);
        }
    }

    boolean isEmpty() {
        return length == 0;
    }

    /**
     * Hands the whole body over, inflated. Call it once.
     *
     * @throws ProblemException 415 for a wrong type or encoding, 413 if it inflates too far, 400 if it is damaged or
     *     if the route takes no body
     */
    byte[] decode(Request request) {
        kind.media().require(request.header(HttpHeaderNames.CONTENT_TYPE));
        String encoding = request.header(HttpHeaderNames.CONTENT_ENCODING);
        boolean gzip = "gzip".equalsIgnoreCase(encoding) || "x-gzip".equalsIgnoreCase(encoding);
        if (!gzip && encoding != null && !"identity".equalsIgnoreCase(encoding)) {
            throw ProblemException.field(
                            ProblemType.UNSUPPORTED_MEDIA_TYPE,
                            "Content-Encoding",
                            "Content-Encoding: not known (expected: gzip or none)")
                    .with("Accept-Encoding", "gzip");
        }
        byte[] sent = bytes.length > length ? Arrays.copyOf(bytes, length) : bytes;
        bytes = EMPTY;
        byte[] plain = gzip && sent.length > 0 ? Gzip.inflate(sent, bytesMax) : sent;
        if (kind == RouteSpec.Body.NONE && !JsonFields.read(plain).isWithin(Map.of())) {
            throw ProblemException.field("body", "body: this request takes no body (expected: none, or {})");
        }
        return plain;
    }

    /** Gives the room back. May be called again. */
    void release() {
        if (taken > 0) {
            budget.taken.addAndGet(-taken);
            taken = 0;
            bytes = EMPTY;
        }
    }

    /** The memory for the bodies of all connections of one server. Safe for all threads. */
    static final class Budget {
        private final long bytesMax;
        private final AtomicLong taken = new AtomicLong();

        Budget(long bytesMax) {
            this.bytesMax = bytesMax;
        }

        long taken() {
            return taken.get();
        }

        private void take(int bytes) {
            if (taken.addAndGet(bytes) > bytesMax) {
                taken.addAndGet(-bytes);
                throw full();
            }
        }

        private static ProblemException full() {
            return new ProblemException(ProblemType.OVERLOADED, "too many request bodies are on their way")
                    .retryAfter(1)
                    .shed(HttpCounters.ShedReason.BODIES);
        }
    }
}
