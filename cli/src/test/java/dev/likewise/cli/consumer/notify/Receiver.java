package dev.likewise.cli.consumer.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.likewise.node.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.ToIntFunction;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A team's end of a webhook. It answers 401 to a wrong signature. */
final class Receiver implements AutoCloseable {
    private static final byte[] KEY = "a key of 24 bytes or more".getBytes(UTF_8);
    static final String SECRET = "whsec_" + Base64.getEncoder().encodeToString(KEY);

    /** As a status: close the connection without an answer. */
    static final int HANG_UP = 0;

    record Call(String target, String id, long timestamp, String body, long nanos) {}

    /** All calls with a right signature. */
    final List<Call> calls = new CopyOnWriteArrayList<>();
    /** The bodies that were answered with 204. */
    final List<JsonObject> taken = new CopyOnWriteArrayList<>();

    volatile ToIntFunction<Call> status = call -> 204;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;

    Receiver() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.setExecutor(threads);
        server.start();
    }

    URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/hook/?team=a%20b");
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            Call call = new Call(
                    exchange.getRequestURI().toString(),
                    exchange.getRequestHeaders().getFirst("webhook-id"),
                    Long.parseLong(exchange.getRequestHeaders().getFirst("webhook-timestamp")),
                    new String(exchange.getRequestBody().readAllBytes(), UTF_8),
                    System.nanoTime());
            String signatures = exchange.getRequestHeaders().getFirst("webhook-signature");
            if (!List.of(signatures.split(" ")).contains(signature(call))) {
                exchange.sendResponseHeaders(401, -1);
                return;
            }
            calls.add(call);
            int answer = status.applyAsInt(call);
            if (answer == 204) {
                taken.add(JsonObject.read(call.body().getBytes(UTF_8)));
            } else if (answer == 429) {
                exchange.getResponseHeaders().set("Retry-After", "1");
            }
            if (answer != HANG_UP) {
                exchange.sendResponseHeaders(answer, -1);
            }
        }
    }

    private static String signature(Call call) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(KEY, "HmacSHA256"));
            byte[] signed = (call.id() + "." + call.timestamp() + "." + call.body()).getBytes(UTF_8);
            return "v1," + Base64.getEncoder().encodeToString(mac.doFinal(signed));
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
