package dev.likewise.node.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.testkit.Waits;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A client of {@code /v1/live} that validates every message that it receives against the schema. */
public final class SocketClient implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private final BlockingQueue<JsonNode> messages = new LinkedBlockingQueue<>();
    private final CompletableFuture<Integer> closed = new CompletableFuture<>();
    private final WebSocket socket;

    /**
     * @param protocols the subprotocols to offer, in order
     */
    private SocketClient(URI uri, String... protocols) {
        WebSocket.Builder builder = CLIENT.newWebSocketBuilder();
        if (protocols.length > 0) {
            String[] others = Arrays.copyOfRange(protocols, 1, protocols.length);
            builder.subprotocols(protocols[0], others);
        }
        socket = builder.buildAsync(uri, new Listener()).join();
    }

    /** Connects without sending anything. */
    public static SocketClient to(RunningNode node, String query, String... protocols) {
        return new SocketClient(
                URI.create("ws://127.0.0.1:" + node.http.httpAddress().getPort() + "/v1/live" + query), protocols);
    }

    /** Connects as a user to a node without authentication, and waits for the hello message. */
    public static SocketClient of(RunningNode node, String user) {
        return of(node.http.httpAddress(), user);
    }

    /** Like {@link #of(RunningNode, String)}, for any public port. */
    public static SocketClient of(InetSocketAddress port, String user) {
        SocketClient client = new SocketClient(
                URI.create("ws://127.0.0.1:" + port.getPort() + "/v1/live?user=" + user), "likewise.v1");
        assertThat(client.next("hello").get("user").asText()).isEqualTo(user);
        return client;
    }

    private final class Listener implements WebSocket.Listener {
        private final StringBuilder part = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
            part.append(text);
            if (last) {
                messages.add(read(part.toString()));
                part.setLength(0);
            }
            from.request(1);
            return null;
        }

        @Override
        public CompletionStage<?> onClose(WebSocket from, int status, String reason) {
            closed.complete(status);
            return null;
        }

        @Override
        public void onError(WebSocket from, Throwable error) {
            closed.completeExceptionally(error);
        }
    }

    public static JsonNode read(String text) {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw new AssertionError(text, e);
        }
    }

    public String protocol() {
        return socket.getSubprotocol();
    }

    public SocketClient send(String json) {
        socket.sendText(json, true).join();
        return this;
    }

    public SocketClient subscribe(String... posts) {
        return send("{\"type\":\"subscribe\",\"posts\":[\"" + String.join("\",\"", posts) + "\"]}");
    }

    public SocketClient tap(String type, String post, String id) {
        return send("{\"type\":\"" + type + "\",\"post\":\"" + post + "\",\"id\":\"" + id + "\"}");
    }

    /** The next message. */
    public JsonNode next() {
        try {
            JsonNode next = messages.poll(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(next).as("the next message").isNotNull();
            assertThat(SocketSchema.serverViolations(next)).as(next.toString()).isEmpty();
            return next;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    /** Returns the next message, which must be of this type. */
    public JsonNode next(String type) {
        JsonNode next = next();
        assertThat(next.get("type").asText()).as(next.toString()).isEqualTo(type);
        return next;
    }

    /** Returns the next message of this type, skipping others. */
    public JsonNode until(String type) {
        JsonNode next = next();
        while (!next.get("type").asText().equals(type)) {
            next = next();
        }
        return next;
    }

    /** Reads up to the message with this count, and returns the number of messages read. */
    public int untilCount(long count) {
        int messages = 1;
        while (next("count").get("count").asLong() != count) {
            messages++;
        }
        return messages;
    }

    public boolean isSilent() {
        return messages.isEmpty();
    }

    /** Returns the server's close code. */
    public int closeCode() {
        return closed.orTimeout(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    /** Closes the connection without a close frame. */
    public void abort() {
        socket.abort();
    }

    @Override
    public void close() {
        socket.sendClose(WebSocket.NORMAL_CLOSURE, "").handle((sent, failed) -> {
            socket.abort();
            return null;
        });
    }
}
