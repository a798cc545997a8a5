package dev.likewise.node.http.server;

/**
 * How much a server accepts from clients.
 *
 * @param requestLineBytesMax a longer request line gets 414
 * @param headerBytesMax all headers of a request together; more get 431
 * @param bodyBytesMax a body, both as sent and inflated; a larger one gets 413
 * @param batchBytesMax the same for a batch of taps
 * @param pipelinedMax open requests on an HTTP/1.1 connection; then the server stops after the current read
 * @param connectionsMax open connections; the server closes further ones at once
 * @param http2StreamsMax open requests on an HTTP/2 connection; further ones get REFUSED_STREAM
 * @param bodiesBytesMax the bodies of all pending requests, both as sent and decompressed
 * @param requestsBytesMax the rest of all pending requests, and all incomplete messages
 * @param responsesBytesMax all responses that wait for their clients
 * @param addressSharePercent how much of a budget's unused part one address may hold; 0 disables shares
 */
public record Limits(
        int requestLineBytesMax,
        int headerBytesMax,
        int bodyBytesMax,
        int batchBytesMax,
        int pipelinedMax,
        int connectionsMax,
        int http2StreamsMax,
        long bodiesBytesMax,
        long requestsBytesMax,
        long responsesBytesMax,
        int addressSharePercent) {
    /** 16 KiB, 16 KiB, 1 MiB, 8 MiB, 128 requests, 16,384 connections, 128 requests, three times 64 MiB, no shares. */
    public static final Limits DEFAULT =
            new Limits(16 << 10, 16 << 10, 1 << 20, 8 << 20, 128, 16_384, 128, 64L << 20, 64L << 20, 64L << 20, 0);

    public Limits {
        requireBetween("request-line-bytes-max", requestLineBytesMax, 256, 1 << 20);
        requireBetween("header-bytes-max", headerBytesMax, 256, 1 << 20);
        requireBetween("body-bytes-max", bodyBytesMax, 256, 64 << 20);
        requireBetween("batch-bytes-max", batchBytesMax, 256, 64 << 20);
        requireBetween("pipelined-max", pipelinedMax, 1, 10_000);
        requireBetween("connections-max", connectionsMax, 1, 1_000_000);
        requireBetween("http2-streams-max", http2StreamsMax, 1, 10_000);
        requireBetween("bodies-bytes-max", bodiesBytesMax, 256, 1L << 40);
        requireBetween("requests-bytes-max", requestsBytesMax, 256, 1L << 40);
        requireBetween("responses-bytes-max", responsesBytesMax, 256, 1L << 40);
        requireBetween("address-share", addressSharePercent, 0, 100);
    }

    /** @throws IllegalArgumentException that names the limit, the value and what was expected */
    public static void requireBetween(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: " + min + " to " + max + ")");
        }
    }

    /**
     * How long a server waits for clients. The precision is an eighth of the shortest time, at worst a second.
     *
     * @param idleMillis for the next request. A proxy must close first, or it loses a request that crosses our close
     * @param requestMillis from a request's first byte to its last; then 408
     * @param writeMillis for a client to read its answers; then the server closes
     * @param lingerMillis for a client to close its side after the last answer
     */
    public record Timeouts(long idleMillis, long requestMillis, long writeMillis, long lingerMillis) {
        /** 11 min, because common load balancers keep a connection for up to 10; 10 s, 30 s, 2 s. */
        public static final Timeouts DEFAULT = new Timeouts(660_000, 10_000, 30_000, 2_000);

        private static final long HOUR_MILLIS = 3_600_000;

        public Timeouts {
            requireBetween("http-idle-timeout", idleMillis, 10, HOUR_MILLIS);
            requireBetween("http-request-timeout", requestMillis, 10, HOUR_MILLIS);
            requireBetween("http-write-timeout", writeMillis, 10, HOUR_MILLIS);
            requireBetween("http-linger-timeout", lingerMillis, 10, HOUR_MILLIS);
        }

        /** How often the deadlines are checked. */
        long sweepMillis() {
            long shortest = Math.min(Math.min(idleMillis, requestMillis), Math.min(writeMillis, lingerMillis));
            return Math.max(1, Math.min(1_000, shortest / 8));
        }
    }
}
