package dev.likewise.cli.client;

import dev.likewise.cli.client.RawResponse.NoResponseException;
import dev.likewise.cli.client.RawResponse.ResponseReader;
import dev.likewise.common.HttpUrl;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * A pool of connections to one server, with one for each concurrent caller. The most recently used connection is reused
 * first. Thread-safe.
 *
 * <p>Every request must be idempotent, because the pool resends it on a new connection if the server has closed an idle
 * one.
 */
public final class HttpPool implements AutoCloseable {
    private final URI base;
    private final Trust trust;
    private final Deque<Connection> idle = new ConcurrentLinkedDeque<>();

    /**
     * @param base a valid {@link HttpUrl}, whose path is prepended to every request target
     */
    public HttpPool(URI base) {
        this(base, Trust.DEFAULT);
    }

    public HttpPool(URI base, Trust trust) {
        this.base = base;
        this.trust = trust;
    }

    public URI base() {
        return base;
    }

    /**
     * Sends a request and returns the response, whatever its status.
     *
     * @throws IOException if no response arrives in time
     */
    public RawResponse send(HttpCall call, Duration timeout) throws IOException {
        Connection connection = idle.pollFirst();
        if (connection != null) {
            try {
                return send(connection, call, timeout);
            } catch (NoResponseException e) {
                close();
            }
        }
        return send(Connection.open(base, trust, timeout), call, timeout);
    }

    private RawResponse send(Connection connection, HttpCall call, Duration timeout) throws IOException {
        boolean keep = false;
        try {
            RawResponse response = connection.send(call, timeout);
            keep = response.keepsConnection();
            return response;
        } finally {
            if (keep) {
                idle.addFirst(connection);
            } else {
                connection.close();
            }
        }
    }

    /** Closes all idle connections. */
    @Override
    public void close() {
        for (Connection c = idle.pollFirst(); c != null; c = idle.pollFirst()) {
            c.close();
        }
    }

    /** A connection, which one thread at a time uses for one request at a time. */
    private static final class Connection {
        private final Socket socket;
        private final ResponseReader reader;
        private final String basePath;
        private final String host;

        private Connection(Socket socket, URI base) throws IOException {
            this.socket = socket;
            this.reader = new ResponseReader(socket);
            this.basePath = base.getRawPath() == null ? "" : base.getRawPath().replaceAll("/+$", "");
            this.host = base.getRawAuthority();
        }

        static Connection open(URI base, Trust trust, Duration timeout) throws IOException {
            HttpUrl url = HttpUrl.parse(base.toString());
            InetSocketAddress address = new InetSocketAddress(url.host(), url.port());
            if (address.isUnresolved()) {
                throw new UnknownHostException("unknown host");
            }
            int timeoutMillis = (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
            Socket socket = new Socket();
            try {
                socket.connect(address, timeoutMillis);
                socket.setTcpNoDelay(true);
                if (url.tls()) {
                    socket.setSoTimeout(timeoutMillis);
                    socket = encrypted(socket, trust, url.host(), url.port());
                }
                return new Connection(socket, base);
            } catch (IOException | RuntimeException e) {
                socket.close();
                throw e;
            }
        }

        private static Socket encrypted(Socket plain, Trust trust, String host, int port) throws IOException {
            SSLSocket socket = (SSLSocket) trust.context().getSocketFactory().createSocket(plain, host, port, true);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            return socket;
        }

        RawResponse send(HttpCall call, Duration timeout) throws IOException {
            long deadline = System.nanoTime() + timeout.toNanos();
            try {
                socket.getOutputStream().write(call.bytes(basePath, host));
            } catch (IOException e) {
                throw new NoResponseException(e);
            }
            return reader.read(call.method(), deadline);
        }

        void close() {
            try {
                socket.close();
            } catch (IOException e) {
                // No response is outstanding, so nothing is lost.
            }
        }
    }
}
