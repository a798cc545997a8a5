package dev.likewise.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Chooses ports for servers that cannot bind port 0. Thread-safe.
 *
 * <p>A port from the kernel's ephemeral range could be taken by any socket of the other test JVM before the server binds
 * it. Each JVM therefore has its own range below the ephemeral one.
 */
public final class FreePorts {
    private static final int RANGE_SIZE = 2_500;
    private static final int RANGE_START = 10_000 + RANGE_SIZE * (Integer.getInteger("test.fork", 0) % 4);
    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(RANGE_SIZE));
    private static final Set<Integer> RESERVED = ConcurrentHashMap.newKeySet();

    private FreePorts() {}

    /** As {@link #next}, but the port is never returned again, so a server can stop and start on it later. */
    public static int reserve() {
        int port = next();
        RESERVED.add(port);
        return port;
    }

    /**
     * Returns a TCP port on which nothing listens at 127.0.0.1.
     *
     * @throws IllegalStateException if the whole range is in use
     */
    public static int next() {
        for (int attempt = 0; attempt < RANGE_SIZE; attempt++) {
            int port = RANGE_START + NEXT.getAndIncrement() % RANGE_SIZE;
            if (RESERVED.contains(port)) {
                continue;
            }
            try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return probe.getLocalPort();
            } catch (IOException inUse) {
                // Try the next port.
            }
        }
        throw new IllegalStateException("no free port among the " + RANGE_SIZE + " from " + RANGE_START);
    }
}
