package dev.likewise.node.http.server;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;

/** Pushes data to a client over a streamed body or a WebSocket. Event loop only. Has no effect once it has ended. */
public interface Sink {
    /** Returns a reconnect delay of 1 to 5 s, randomized so that clients do not all return at once. */
    static int retryMillis() {
        return ThreadLocalRandom.current().nextInt(1_000, 5_000);
    }

    /** Returns the connection's event loop, which is the same object for all connections of one loop. Thread-safe. */
    ScheduledExecutorService loop();

    /** Returns whether the client is keeping up. If it is not, written data accumulates in memory. */
    boolean isWritable();

    /** Buffers a chunk until {@link #flush}. The array must not be modified afterward. */
    void write(byte[] chunk);

    /** Sends what was written. */
    void flush();
}
