package dev.likewise.node.config;

import static dev.likewise.node.config.Agreement.LOCAL;

/**
 * The limits on what an HTTP server accepts from clients.
 *
 * @param bodyBytesMax the size of a body, both as sent and decompressed; a larger one gets 413
 * @param pipelinedMax pending requests on an HTTP/1.1 connection; beyond that, reading pauses after the current
 *     read
 */
public record Limits(
        @Setting(name = "body-bytes-max", agree = LOCAL, value = "1MiB", range = "256 to 64MiB", fixed = true)
        int bodyBytesMax,

        @Setting(name = "pipelined-max", agree = LOCAL, value = "128", range = "1 to 10000", fixed = true)
        int pipelinedMax,

        @Setting(
                name = "connections-max",
                agree = LOCAL,
                value = "one for each 32 KiB of heap, at most 16,384",
                range = "1 to 1000000",
                help = "The maximum number of open client connections. With tls-cert-file, the default is"
                        + " one for each 128 KiB of heap.")
        int connectionsMax) {

    /** A longer request line gets 414. */
    public static final int REQUEST_LINE_BYTES_MAX = 16 << 10;

    /** A longer bearer token gets 401. This is enough for the ids of about 450 groups. */
    public static final int TOKEN_BYTES_MAX = 24 << 10;

    /** The total size of a request's headers; more gets 431. */
    public static final int HEADER_BYTES_MAX = TOKEN_BYTES_MAX + (8 << 10);

    /** Pending requests on an HTTP/2 connection; further ones get REFUSED_STREAM. */
    public static final int HTTP2_STREAMS_MAX = 128;

    /** The default values. */
    public static final Limits DEFAULT = SettingValues.defaults(Limits.class);

    /** Like {@link #bodyBytesMax}, for a batch of taps. */
    public int batchBytesMax() {
        return 8 * bodyBytesMax;
    }

    /**
     * How long a server waits for clients. The resolution is an eighth of the shortest timeout, and at worst one
     * second.
     *
     * @param idleMillis for the next request. The default exceeds the 10 minutes for which common load balancers keep
     *     a connection
     * @param requestMillis from a request's first byte to its last, after which it gets 408
     * @param writeMillis for a client to read its responses, after which the server closes the connection
     * @param lingerMillis for a client to close its side after the last response
     */
    public record Timeouts(
            @Setting(
                    name = "http-idle-timeout",
                    agree = LOCAL,
                    value = "11min",
                    range = "10ms to 1h",
                    help = "How long an idle connection stays open; an eighth of this while more than half of"
                            + " connections-max are in use. Proxies and load balancers need a shorter idle timeout,"
                            + " because otherwise a request can race with the close and the proxy responds with 502.")
            long idleMillis,

            @Setting(name = "http-request-timeout", agree = LOCAL, value = "10s", range = "10ms to 1h", fixed = true)
            long requestMillis,

            @Setting(name = "http-write-timeout", agree = LOCAL, value = "30s", range = "10ms to 1h", fixed = true)
            long writeMillis,

            @Setting(name = "http-linger-timeout", agree = LOCAL, value = "2s", range = "10ms to 1h", fixed = true)
            long lingerMillis) {

        /** The default values. */
        public static final Timeouts DEFAULT = SettingValues.defaults(Timeouts.class);

        /** Returns how often the deadlines are checked. */
        public long sweepMillis() {
            long shortest = Math.min(Math.min(idleMillis, requestMillis), Math.min(writeMillis, lingerMillis));
            return Math.max(1, Math.min(1_000, shortest / 8));
        }
    }
}
