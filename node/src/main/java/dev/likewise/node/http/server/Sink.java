package dev.likewise.node.http.server;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;

/** Pushes pieces to a client, by a streamed body or a WebSocket. For the event loop only. Does nothing after its end. */
public interface Sink {
    /** When a client should connect again: in 1 to 5 s. It is random, so that not all clients return at once. */
    static int retryMillis() {
        return ThreadLocalRandom.current().nextInt(1_000, 5_000);
    }

    /** The connection's event loop: the same object for all connections of one loop. Safe for all threads. */
    ScheduledExecutorService loop();

    /** Whether the client keeps up. If it does not, written pieces stay in memory. */
    boolean isWritable();

    /** Writes a piece, which leaves with {@link #flush}. The array must not change any more. */
    void write(byte[] piece);

    /** Sends what was written. */
    void flush();
}
