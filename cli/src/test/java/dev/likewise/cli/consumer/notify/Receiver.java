package dev.likewise.cli.consumer.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.likewise.cli.JsonObject;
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

/** The receiving end of a webhook. It responds with 401 to an invalid signature. */
final class Receiver implements AutoCloseable {
    private static final byte[] KEY = "a key of 24 bytes or more".getBytes(UTF_8);
    static final String SECRET = "whsec_" + Base64.getEncoder().encodeToString(KEY);

    /** A pseudo-status that closes the connection without a response. */
    static final int HANG_UP = 0;

    record Call(String target, String id, long timestamp, String body, long nanos) {}

    /** All calls with a valid signature. */
    final List<Call> calls = new CopyOnWriteArrayList<>();
    /** The bodies that were acknowledged with 204. */
    final List<JsonObject> taken = new CopyOnWriteArrayList<>();

    volatile ToIntFunction<Call> status = call -> 204;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;

    Receiver() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.setExecutor(threads);
        server.start();
    }

    URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/hook/?team=a%20b");
    }

    private void respond(HttpExchange exchange) throws IOException {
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
            int response = status.applyAsInt(call);
            if (response == 204) {
                taken.add(JsonObject.read(call.body().getBytes(UTF_8)));
            } else if (response == 429) {
                exchange.getResponseHeaders().set("Retry-After", "1");
            }
            if (response != HANG_UP) {
                exchange.sendResponseHeaders(response, -1);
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
