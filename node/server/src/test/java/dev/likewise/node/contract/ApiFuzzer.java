package dev.likewise.node.contract;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.node.service.SessionFuzzer;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RawSocket;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.SocketClient;
import dev.likewise.node.testing.SocketSchema;
import dev.likewise.node.testing.TestNodes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Sends bodies, WebSocket messages, and forged cursors and sessions to the real routes, over a node in memory. The first
 * byte of the input selects the route. No input causes a server error or a malformed response, a rejected request writes
 * nothing, and a batch accounts for each of its lines.
 */
public final class ApiFuzzer implements AutoCloseable {
    /** The node in memory gets slower as it grows. */
    private static final int INPUTS_PER_NODE = 2_000;

    private static final String JSON = "Content-Type: application/json";
    private static final String NDJSON = "Content-Type: application/x-ndjson";
    private static final String LAST_MESSAGE = "{\"type\":\"unlike\",\"post\":\"p\",\"id\":\"the-last-message\"}";
    private static final int TEXT_FRAME = 1;
    private static final int CLOSE_FRAME = 8;
    private static final int FINAL = 0x80;

    private static ApiFuzzer current;

    private final RunningNode running = TestNodes.withVisitors();
    private final RawClient client = running.raw();
    private final RawClient admin = running.rawAdmin();
    private final AtomicInteger writes = new AtomicInteger();
    private final Cursor cursors = new Cursor(running.node.cluster());
    private final String commentId = CommentCases.id(0, 1);
    private final String comment = "/v1/posts/p/comments/" + commentId;
    private int inputs;

    private final Map<Character, Consumer<byte[]>> routes = Map.ofEntries(
            entry('a', json("POST /v1/me/adopt")),
            entry('b', this::batch),
            entry('c', json("POST /v1/posts/p/comments")),
            entry('e', json("PATCH " + comment)),
            entry('h', json("PUT /v1/me/hidden-words")),
            entry('i', body -> call(admin, "POST /v1/admin/import?dumped_us=1700000000000000", body, NDJSON)),
            entry('k', json("POST /v1/likes:lookup")),
            entry('l', json("POST /v1/posts/p/likes")),
            entry('m', json("PUT " + comment + "/status")),
            entry('o', json("PUT /v1/posts/q/comment-settings")),
            entry('p', json("PUT /v1/posts/q/settings")),
            entry('r', json("POST " + comment + "/reports")),
            entry('s', this::session),
            entry('t', json("POST /v1/visitors")),
            entry('u', json("PUT /v1/me/settings")),
            entry('v', body -> call(client, "POST /v1/views", body, NDJSON)),
            entry('w', this::socket),
            entry('C', feedCursor("/v1/changes?after=", "changes")),
            entry('E', feedCursor("/v1/export?of=everything&after=", "export of EVERYTHING")),
            entry('L', cursor("/v1/posts/p/likers?cursor=", "likers p")),
            entry('M', cursor("/v1/me/likes?cursor=", "likes of ann")),
            entry('N', feedCursor("/v1/export?of=counts&after=", "export of COUNTS")),
            entry('Q', cursor("/v1/moderation/queue?cursor=", "queue")),
            entry('R', cursor(comment + "/replies?cursor=", "replies " + commentId)),
            entry('T', cursor("/v1/posts/p/comments?cursor=", "top comments p")));

    private ApiFuzzer() {
        running.node.deliverBy((tap, completion) -> {
            writes.incrementAndGet();
            tap.executor().execute(completion);
        });
        byte[] first = ("{\"text\":\"First!\",\"id\":\"" + commentId + "\"}").getBytes(UTF_8);
        assertThat(call(client, "POST /v1/posts/p/comments", first, JSON).status())
                .isEqualTo(201);
    }

    public static void fuzzerTestOneInput(byte[] input) {
        if (current == null) {
            current = new ApiFuzzer();
        }
        Consumer<byte[]> route = input.length == 0 ? null : current.routes.get((char) input[0]);
        if (route != null) {
            route.accept(Arrays.copyOfRange(input, 1, input.length));
            if (++current.inputs == INPUTS_PER_NODE) {
                fuzzerTearDown();
            }
        }
    }

    public static void fuzzerTearDown() {
        if (current != null) {
            current.close();
            current = null;
        }
    }

    private Consumer<byte[]> json(String request) {
        return body -> call(client, request, body, JSON);
    }

    private Consumer<byte[]> cursor(String target, String list) {
        return position -> call(client, "GET " + target + cursors.encode(list, position), new byte[0], JSON);
    }

    /** Leaves the cluster id zero, so that the position is parsed. */
    private Consumer<byte[]> feedCursor(String target, String feed) {
        return position -> {
            byte[] cursor = ByteBuffer.allocate(Long.BYTES + position.length)
                    .put(Long.BYTES, position)
                    .array();
            call(client, "GET " + target + new Cursor("feed").encode(feed, cursor), new byte[0], JSON);
        };
    }

    private void session(byte[] content) {
        String header = "Likewise-Session: " + SessionFuzzer.forge("ann", content);
        call(client, "GET /v1/likes?posts=p,q", new byte[0], header);
        call(client, "DELETE /v1/posts/p/likes", new byte[0], header);
    }

    private void batch(byte[] body) {
        RawClient.ReceivedResponse response = call(client, "POST /v1/likes:batch", body, NDJSON);
        if (response.status() == 200) {
            JsonNode result = SocketClient.read(response.body());
            assertThat(result.get("accepted").asLong() + result.get("rejected").size())
                    .isEqualTo(lines(body).stream()
                            .filter(line -> !line.isEmpty() && !line.equals("\r"))
                            .count());
        }
    }

    private static List<String> lines(byte[] body) {
        return List.of(new String(body, ISO_8859_1).split("\n"));
    }

    private RawClient.ReceivedResponse call(RawClient port, String request, byte[] body, String header) {
        int before = writes.get();
        String message = request + " HTTP/1.1\r\nHost: localhost\r\nX-User-Id: ann\r\n" + header
                + "\r\nContent-Length: " + body.length + "\r\n\r\n" + new String(body, ISO_8859_1);
        RawClient.ReceivedResponse response = port.send(message).response();
        if (response.status() >= 400 && writes.get() != before) {
            // Earlier views are written in the background. Only a write caused by this request occurs again.
            before = writes.get();
            response = port.send(message).response();
        }
        assertThat(response.status()).as(response.body()).isBetween(200, 499);
        if (response.status() >= 400) {
            assertThat(SocketClient.read(response.body()).path("detail").asText())
                    .isNotEmpty();
            assertThat(writes.get()).as("writes of a rejected request").isEqualTo(before);
        } else {
            response.body().lines().forEach(SocketClient::read);
        }
        return response;
    }

    /** Each line is a message. The response to a last, valid one shows that the socket has survived the others. */
    private void socket(byte[] messages) {
        RawSocket socket = RawSocket.to(running, "?user=ann");
        try {
            StringBuilder frames = new StringBuilder();
            for (String message : lines(messages)) {
                frames.append(
                        new String(RawSocket.frame(FINAL | TEXT_FRAME, message.getBytes(ISO_8859_1)), ISO_8859_1));
            }
            frames.append(new String(RawSocket.frame(FINAL | TEXT_FRAME, LAST_MESSAGE.getBytes(UTF_8)), ISO_8859_1));
            socket.client().send(frames.toString());
            RawSocket.Frame frame = socket.next();
            for (; frame.opcode() != CLOSE_FRAME; frame = socket.next()) {
                JsonNode message = frame.json();
                assertThat(SocketSchema.serverViolations(message)).isEmpty();
                assertThat(message.path("status").asInt()).as(frame.text()).isLessThan(500);
                if (message.path("id").asText().equals("the-last-message")) {
                    return;
                }
            }
            // Invalid UTF-8, a wrong token, or the token of another user.
            assertThat(frame.closeCode()).isIn(1007, 4401, 4403);
        } finally {
            socket.client().reset();
        }
    }

    @Override
    public void close() {
        client.close();
        admin.close();
        running.close();
    }
}
