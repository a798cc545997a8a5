package dev.likewise.node.http.server;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Evictable;
import dev.likewise.node.config.Limits;
import dev.likewise.node.http.server.Problems.ProtocolError;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.Arrays;

/**
 * A request body as it arrives. Its bytes are always counted, but retained only if the route reads them. Retained and
 * decompressed bytes are charged to the budget until the request has a response. Used by one thread at a time.
 */
final class Body {
    /**
     * The maximum body size for end users. It fits a lookup of 200 maximum-length IDs, and bounds the time that an
     * event loop spends on parsing.
     */
    private static final int END_USER_BYTES_MAX = 128 << 10;

    private static final byte[] EMPTY = new byte[0];
    private static final int FIRST_BYTES = 512;

    private final Request request;
    private final Budget budget;
    private final Budget.Lease lease;
    private final long contentLength;
    private final RouteSpec.BodyMode kind;
    private int bytesMax;
    private String remedy = "";
    private byte[] bytes = EMPTY;
    private int length;

    /**
     * @param announced the {@code Content-Length}, or 0
     * @throws ServiceException 413 if that is too large for any caller
     */
    Body(Request request, long announced, Limits limits, Budget budget, Evictable owner) {
        this.request = request;
        this.budget = budget;
        this.lease = budget.lease(request.chargedTo(), owner);
        this.contentLength = announced;
        this.kind = request.spec().body();
        this.bytesMax = kind == RouteSpec.BodyMode.LINES ? limits.batchBytesMax() : limits.bodyBytesMax();
        requireWithinLimit(announced);
    }

    /**
     * Applies the limits of the caller, who is now identified. This reserves nothing, so a client that only announces a
     * body takes no memory from others.
     *
     * @throws ServiceException 413 if the body is too large, and 429 or 503 if the budget has no room for it
     */
    void admit() {
        if (!request.maySendBulk() && bytesMax > END_USER_BYTES_MAX) {
            bytesMax = END_USER_BYTES_MAX;
            remedy = request.spec()
                    .route()
                    .bulkScope()
                    .map(scope -> ", or the scope " + scope)
                    .orElse("");
            requireWithinLimit(Math.max(contentLength, length));
        }
        if (kind.isKept()) {
            ServiceException.throwIfPresent(lease.transferTo(request.chargedTo()));
            if (contentLength > bytes.length) {
                ServiceException.throwIfPresent(budget.check(request.chargedTo(), contentLength - bytes.length));
            }
        }
    }

    /**
     * Copies a part of the body.
     *
     * @throws ServiceException as {@link #admit}
     */
    void add(ByteBuf part) {
        int more = part.readableBytes();
        requireWithinLimit((long) length + more);
        if (kind.isKept() && more > 0) {
            ensureCapacity(length + more);
            part.readBytes(bytes, length, more);
        }
        length += more;
    }

    private void requireWithinLimit(long total) {
        if (total > bytesMax) {
            throw tooLarge("the body");
        }
    }

    private ServiceException tooLarge(String what) {
        return new ServiceException(
                ErrorCode.CONTENT_TOO_LARGE, what + " (expected: up to " + bytesMax + " bytes" + remedy + ")");
    }

    private void ensureCapacity(int needed) {
        if (bytes.length < needed) {
            long most = contentLength >= needed ? contentLength : bytesMax;
            int capacity = (int) Math.min(most, Math.max(FIRST_BYTES, Math.max(needed, 2 * bytes.length)));
            ServiceException.throwIfPresent(lease.resize(capacity));
            bytes = Arrays.copyOf(bytes, capacity);
        }
    }

    boolean isEmpty() {
        return length == 0;
    }

    /** Whether {@link #decode} has to decompress the body, which is too slow for an event loop. */
    boolean isCompressed() {
        String encoding = request.header(HttpHeaderNames.CONTENT_ENCODING);
        return "gzip".equalsIgnoreCase(encoding) || "x-gzip".equalsIgnoreCase(encoding);
    }

    /**
     * Returns the whole body, decompressed. Call it once.
     *
     * @throws ServiceException 415 for an unsupported type or encoding; 400 if the body is malformed or the route
     *     accepts none; otherwise as {@link #admit}, for the decompressed size
     */
    byte[] decode() {
        kind.media().require(request.header(HttpHeaderNames.CONTENT_TYPE));
        String encoding = request.header(HttpHeaderNames.CONTENT_ENCODING);
        if (!isCompressed() && encoding != null && !"identity".equalsIgnoreCase(encoding)) {
            throw new HttpException(
                            ProtocolError.UNSUPPORTED_MEDIA_TYPE,
                            "Content-Encoding",
                            "Content-Encoding: not known (expected: gzip or none)")
                    .withHeader("Accept-Encoding", "gzip");
        }
        byte[] sent = bytes.length > length ? Arrays.copyOf(bytes, length) : bytes;
        bytes = EMPTY;
        byte[] plain = isCompressed() ? Gzip.inflate(sent, this::reserveInflated) : sent;
        if (kind == RouteSpec.BodyMode.NONE) {
            try {
                JsonBody.read(plain, JsonBody.NoFields.class);
            } catch (ServiceException e) {
                throw ServiceException.field("body", "body: this request takes no body (expected: none, or {})");
            }
        }
        return plain;
    }

    private void reserveInflated(int total) {
        if (total > bytesMax) {
            throw tooLarge("the decompressed body");
        }
        ServiceException.throwIfPresent(lease.resize((long) length + total));
    }

    /** Returns the memory to the budget. The body must not be used afterward. */
    void release() {
        if (kind.isKept()) {
            lease.release();
        }
    }
}
