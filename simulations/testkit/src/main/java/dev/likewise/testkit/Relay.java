package dev.likewise.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/** A TCP proxy on the loopback address that puts a distance or a fault between a client and a node. Thread-safe. */
public final class Relay implements AutoCloseable {
    private final ServerSocket server;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Duration delay;
    private volatile int targetPort;
    private volatile boolean losesResponses;

    /** @param delay is added to each part of a response */
    public Relay(Duration delay) {
        this.delay = delay;
        try {
            server = new ServerSocket(FreePorts.next(), 512, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        start(this::accept);
    }

    public String url() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    /** Sets the port to which new connections lead. While nothing listens there, they are closed. */
    public void forwardTo(int port) {
        targetPort = port;
    }

    /** Sets whether responses are discarded. Requests still arrive, and connections stay open. */
    public void loseResponses(boolean lose) {
        losesResponses = lose;
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                sockets.add(client);
                start(() -> serve(client));
            }
        } catch (IOException closed) {
            sockets.forEach(this::close);
        }
    }

    private void serve(Socket client) {
        try {
            Socket node = new Socket(InetAddress.getLoopbackAddress(), targetPort);
            start(() -> copy(client, node, false));
            copy(node, client, true);
        } catch (IOException rejected) {
            close(client);
        }
    }

    private void copy(Socket from, Socket to, boolean isResponse) {
        byte[] buffer = new byte[16 << 10];
        try {
            to.setTcpNoDelay(true);
            for (int length; (length = from.getInputStream().read(buffer)) >= 0; ) {
                if (isResponse) {
                    LockSupport.parkNanos(delay.toNanos());
                }
                if (!(isResponse && losesResponses)) {
                    to.getOutputStream().write(buffer, 0, length);
                }
            }
        } catch (IOException closed) {
            // The other direction or a peer has ended the connection.
        }
        close(from);
        close(to);
    }

    private void close(Socket socket) {
        sockets.remove(socket);
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "relay");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
