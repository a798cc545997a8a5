package dev.likewise.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;

/** Plays responses that a real node produces only in rare faults. After its script, it accepts every request. */
final class ScriptedNode implements AutoCloseable {
    static final String ACCEPTED = """
            {"liked":true,"changed":true,"count":1,"durability":"node","accepted":1,"rejected":[],
             "posts":{"p":{"count":1}},"as_of":"2027-01-01T00:00:00Z","behind":[]}""";

    record Received(String target, Headers headers, String body, long nanos) {
        String header(String name) {
            return headers.getFirst(name);
        }
    }

    interface Step {
        void play(HttpExchange exchange) throws IOException;
    }

    /** The requests other than pings and discovery. */
    final List<Received> received = new CopyOnWriteArrayList<>();

    private final Queue<Step> script = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;

    ScriptedNode() {
        this(Optional.empty());
    }

    ScriptedNode(Optional<SSLContext> tls) {
        try {
            server = tls.isPresent() ? HttpsServer.create() : HttpServer.create();
            tls.ifPresent(context -> ((HttpsServer) server).setHttpsConfigurator(new HttpsConfigurator(context)));
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.setExecutor(threads);
        server.createContext("/", this::serve);
        server.start();
    }

    String url() {
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort();
    }

    void play(Step... steps) {
        script.addAll(List.of(steps));
    }

    /** @param headers names and values */
    static Step respond(int status, String body, String... headers) {
        return exchange -> {
            for (int i = 0; i < headers.length; i += 2) {
                exchange.getResponseHeaders().set(headers[i], headers[i + 1]);
            }
            exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        };
    }

    static Step problem(int status, String type, String... headers) {
        return respond(status, "{\"type\":\"/problems/" + type + "\",\"detail\":\"the remedy\"}", headers);
    }

    static Step session(String token) {
        return respond(200, ACCEPTED, "Likewise-Session", token);
    }

    static Step hangUp() {
        return exchange -> {};
    }

    static Step after(CompletableFuture<?> release, Step step) {
        return exchange -> {
            release.join();
            step.play(exchange);
        };
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String target = exchange.getRequestURI().toString();
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            exchange.getResponseHeaders().set("Likewise-Region", "us");
            exchange.getResponseHeaders().set("Likewise-Node", "us-1");
            if (target.equals("/v1/ping")) {
                respond(204, "").play(exchange);
            } else if (target.equals("/v1/regions") || target.equals("/v1/live")) {
                respond(404, "").play(exchange);
            } else {
                Step step = script.poll();
                received.add(new Received(target, exchange.getRequestHeaders(), body, System.nanoTime()));
                (step == null ? respond(200, ACCEPTED) : step).play(exchange);
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
