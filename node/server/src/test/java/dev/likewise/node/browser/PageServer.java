package dev.likewise.node.browser;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;

/**
 * A web site on a free loopback port, whose origin differs from that of any node, as in production. It serves the
 * documents that tests put there, and the files of a class path folder.
 */
public final class PageServer implements AutoCloseable {
    private static final Map<String, String> TYPES = Map.of("js", "text/javascript", "json", "application/json");

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final String folder;
    private final Map<String, byte[]> pages = new ConcurrentHashMap<>();

    /**
     * @param folder relative to the root of the class path; its files are served under their names
     */
    public PageServer(String folder) {
        this(folder, null);
    }

    /** @param tls the certificate of a site on HTTPS; null for plain HTTP */
    public PageServer(String folder, SSLContext tls) {
        this.folder = folder;
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try {
            server = tls == null ? HttpServer.create(address, 0) : HttpsServer.create(address, 0);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        if (server instanceof HttpsServer secure) {
            secure.setHttpsConfigurator(new HttpsConfigurator(tls));
        }
        // A browser opens connections before it needs them. With TLS, each of those blocks a thread.
        server.setExecutor(threads);
        server.createContext("/", this::respond);
        server.start();
    }

    /** Returns the origin as a browser sends it in {@code Origin}. */
    public String origin() {
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort();
    }

    /** Publishes a document. Its media type follows from the file extension, and defaults to HTML. */
    public URI put(String path, String content) {
        pages.put(path, content.getBytes(StandardCharsets.UTF_8));
        return URI.create(origin() + path);
    }

    private void respond(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        byte[] content = pages.containsKey(path) ? pages.get(path) : file(path);
        String ending = path.substring(path.lastIndexOf('.') + 1);
        exchange.getResponseHeaders().set("Content-Type", TYPES.getOrDefault(ending, "text/html; charset=utf-8"));
        exchange.getResponseHeaders().set("Cache-Control", "no-store");
        exchange.sendResponseHeaders(content == null ? 404 : 200, content == null ? -1 : content.length);
        if (content != null) {
            exchange.getResponseBody().write(content);
        }
        exchange.close();
    }

    private byte[] file(String path) throws IOException {
        try (InputStream in = PageServer.class.getResourceAsStream("/" + folder + path)) {
            return path.equals("/") || in == null ? null : in.readAllBytes();
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
