package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.sun.net.httpserver.HttpServer;
import dev.likewise.common.AddressBlock;
import dev.likewise.node.ThroughGateway;
import dev.likewise.node.api.Writes;
import dev.likewise.node.config.AuthSettings;
import dev.likewise.node.config.RateSettings;
import dev.likewise.node.contract.CommentCases;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.security.CapturedLog;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.SocketClient;
import dev.likewise.node.testing.TestNodes;
import dev.likewise.node.testing.TestSettings;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Whatever clients send, no user id, post id, token or user text appears in the log or in the access log. */
public class LoggedRequestsTest {
    private static final String USER = "zq7-ann-of-the-log";
    private static final String POST = "zq7-sunrise-of-the-log";
    private static final String LIKES = "/v1/posts/" + POST + "/likes";
    private static final String COMMENTS = "/v1/posts/" + POST + "/comments";
    private static final String WORDS = "zq7-words-of-the-log";
    private static final String WHO = "?user=" + USER;

    private final CapturedLog log = new CapturedLog(Level.TRACE);

    @AfterEach
    void stop() {
        log.close();
    }

    private void assertLogIsClean(String... more) {
        log.assertContainsNoneOf(USER, POST);
        log.assertContainsNoneOf(more);
    }

    private static void assertStatus(HttpResponse<String> response, int status) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    }

    private static HttpResponse<String> batch(RunningNode running, String body) {
        return running.call("POST", running.uri("/v1/likes:batch"), body, "Content-Type", "application/x-ndjson");
    }

    @Test
    void tapsAndRejections() {
        try (RunningNode running = new RunningNode()) {
            assertStatus(running.like(POST, USER), 201);
            assertStatus(running.like(POST, USER, "Idempotency-Key", "k"), 200);
            assertStatus(running.unlike("other", USER, "Idempotency-Key", "k"), 422);
            assertStatus(running.unlike(POST, USER, "Prefer", "handling=strict"), 200);
            assertStatus(running.unlike(POST, USER, "Prefer", "handling=strict"), 409);
            running.node.clockWrong = true;
            assertStatus(running.like(POST, USER), 503);
            running.node.failing = true;
            assertStatus(running.like(POST, USER), 503);
            running.node.accepted = Writes.SubmitResult.NOT_WRITABLE;
            assertStatus(running.like(POST, USER), 503);
            // A gateway rejects only the lines of the cell that rejects.
            assertStatus(batch(running, line("like")), ThroughGateway.isOn() ? 200 : 503);
            running.node.accepted = Writes.SubmitResult.OVERLOADED;
            assertStatus(running.like(POST, USER), 503);
        }
        assertLogIsClean();
    }

    private static String line(String action) {
        return "{\"user\":\"" + USER + "\",\"post\":\"" + POST + "\",\"action\":\"" + action + "\"}\n";
    }

    @Test
    void badRequestsAndGarbage() {
        try (RunningNode running = new RunningNode()) {
            assertStatus(running.like(POST, USER, "Likewise-Tap-Age", USER), 400);
            assertStatus(running.like(POST, USER, "Likewise-Session", USER + POST), 400);
            assertStatus(running.like(POST + "%00", USER), 400);
            assertStatus(running.like(POST, USER.repeat(100)), 400);
            assertStatus(running.get(LIKES + "/" + USER), 404);
            assertStatus(running.call("PATCH", running.uri(LIKES + WHO), ""), 405);
            assertStatus(
                    running.call(
                            "PUT",
                            running.uri("/v1/posts/" + POST + "/settings"),
                            "{\"author\":\"" + USER,
                            "Content-Type",
                            "application/json"),
                    400);
            assertStatus(
                    batch(
                            running,
                            line("like") + line(USER) + USER + "\n{\"user\":\"" + USER + "\",\"age_ms\":1e99}\n"),
                    200);
            for (String garbage : List.of(
                    USER + " " + POST + "\r\n\r\n",
                    "GET /" + POST + " HTTP/" + USER + "\r\n\r\n",
                    "GET " + LIKES + WHO + " HTTP/1.1\r\nHost: localhost\r\n" + USER + "\r\n\r\n",
                    "POST " + LIKES + WHO + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + USER + "\r\n\r\n",
                    "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + USER + POST + USER)) {
                try (RawClient client = running.raw()) {
                    client.send(garbage);
                    client.rest();
                }
            }
            try (SocketClient socket = SocketClient.of(running, USER)) {
                socket.tap("like", POST, "k").next("ack");
                socket.subscribe(POST).next("count");
                socket.send("{\"type\":\"" + USER + "\"}").next("error");
            }
        }
        assertLogIsClean();
    }

    @Test
    void commentsReasonsAndHiddenWords() {
        String id = CommentCases.id(0, 1);
        try (RunningNode running = new RunningNode()) {
            assertStatus(
                    running.send("POST", COMMENTS, USER, "{\"id\":\"" + id + "\",\"text\":\"" + WORDS + "\"}"), 201);
            writeWords(running, id, WORDS, 201, 200, 204, 200);
            writeWords(running, id, WORDS + "\\u0000", 400, 400, 400, 400);
            writeWords(running, id, WORDS + "\"" + WORDS, 400, 400, 400, 400);
            assertStatus(running.get(COMMENTS), 200);
            assertStatus(running.get("/v1/moderation/queue"), 200);
            running.node.failing = true;
            writeWords(running, id, WORDS, 503, 503, 503, 503);
            running.node.readFault = new IllegalArgumentException("a bug that quotes " + WORDS);
            writeWords(running, id, WORDS, 500, 500, 500, 503);
            assertStatus(running.get(COMMENTS), 500);
        }
        assertThat(log.lines()).anyMatch(line -> line.contains("A request failed"));
        assertLogIsClean(WORDS);
    }

    /** Sends words as a comment, an edit, a reason and a hidden word, and expects these four statuses. */
    private static void writeWords(RunningNode running, String id, String words, int... statuses) {
        String text = "{\"text\":\"" + words + "\"}";
        String comment = COMMENTS + "/" + id;
        assertStatus(running.send("POST", COMMENTS, USER, text), statuses[0]);
        assertStatus(running.send("PATCH", comment, USER, text), statuses[1]);
        assertStatus(
                running.send("POST", comment + "/reports", "reporter", "{\"reason\":\"" + words + "\"}"), statuses[2]);
        assertStatus(running.send("PUT", "/v1/me/hidden-words", USER, "{\"words\":[\"" + words + "\"]}"), statuses[3]);
    }

    @Test
    void filterThatEchoesItsRequest() throws IOException {
        HttpServer filter = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        filter.createContext("/", exchange -> {
            try (exchange) {
                byte[] hookRequest = exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(hookRequest);
            }
        });
        filter.start();
        try (RunningNode running =
                TestNodes.withFilter("http://127.0.0.1:" + filter.getAddress().getPort(), "reject")) {
            assertStatus(running.send("POST", COMMENTS, USER, "{\"text\":\"" + WORDS + "\"}"), 503);
        } finally {
            filter.stop(0);
        }
        assertThat(log.lines()).anyMatch(line -> line.contains("filter-url returned no verdict"));
        assertLogIsClean(WORDS);
    }

    @Test
    void tokens() {
        String good = TestTokens.longLived(USER, "");
        String expired = TestTokens.expiring(USER, 1);
        try (RunningNode running = TestNodes.withTokens()) {
            assertStatus(bearer(running, good), 201);
            for (String bad : List.of(good + "x", good.substring(1), expired, USER, "." + USER + ".", "none")) {
                assertStatus(bearer(running, bad), 401);
            }
        }
        assertLogIsClean(good, good.split("\\.")[1], good.split("\\.")[2], expired);
    }

    private static HttpResponse<String> bearer(RunningNode running, String token) {
        return running.call("POST", running.uri(LIKES), "", "Authorization", "Bearer " + token);
    }

    @Test
    void accessLogHasTheRouteInsteadOfThePathEvenForEarlyRejections() {
        try (RunningNode running = new RunningNode(TestSettings.with(
                AuthSettings.NONE, TestSettings.rates(0, 0, List.of(AddressBlock.parse("127.0.0.1/32")))))) {
            running.like(POST, USER, "X-Request-Id", "liked", "X-Forwarded-For", "192.0.2.7");
            running.call(WORDS, running.uri(LIKES + WHO), "", "X-Request-Id", "no-method");
            running.get("/" + WORDS, "X-Request-Id", "no-path");
        }
        assertThat(accessEntry("liked"))
                .contains("port=\"http\"", "client=\"192.0.2.7\"", "method=\"POST\"", "status=\"201\"")
                .contains("route=\"/v1/posts/{post}/likes\"", "duration_ms=", "bytes=");
        assertThat(accessEntry("no-method"))
                .contains("method=\"_OTHER\"", "route=\"/v1/posts/{post}/likes\"", "status=\"405\"");
        assertThat(accessEntry("no-path")).contains("route=\"none\"", "status=\"404\"");
        assertLogIsClean(WORDS);
    }

    private String accessEntry(String requestId) {
        List<String> entries = log.lines().stream()
                .filter(line -> line.startsWith("INFO access ") && line.contains("request_id=\"" + requestId + '"'))
                .toList();
        assertThat(entries).hasSize(1);
        return entries.get(0);
    }

    /** Through a gateway, the failure is the node's, which must have received the id. */
    @Test
    void failureIsLoggedWithTheIdThatItsClientSees() {
        try (RunningNode running = new RunningNode()) {
            running.node.readFault = new IllegalArgumentException("a bug");
            HttpResponse<String> response = running.get(COMMENTS);

            assertStatus(response, 500);
            String id = response.headers().firstValue("X-Request-Id").orElseThrow();
            assertThat(log.lines()).anyMatch(line -> line.contains("A request failed [request_id=\"" + id + '"'));
        }
    }

    @Test
    void rateLimits() {
        RateSettings rates = TestSettings.rates(1, 0, List.of());
        try (RunningNode running = new RunningNode(TestSettings.with(AuthSettings.NONE, rates))) {
            assertStatus(running.like(POST, USER), 201);
            assertStatus(running.like(POST, USER), 200);
            assertStatus(running.like(POST, USER), 429);
        }
        assertLogIsClean();
    }

    @Test
    void storeFailureAndExceptionThatQuotesTheRequest() {
        try (RunningNode running = new RunningNode()) {
            running.like(POST, USER);
            running.node.published = false;
            running.node.readFault = new StoreException("the disk fails", null);
            read(running, 503);
            running.node.readFault = new NumberFormatException("For input string: \"" + USER + "/" + POST + "\"");
            read(running, 500);
        }
        assertThat(log.lines())
                .anyMatch(line -> line.startsWith("WARN ") && line.contains("A read failed: the disk fails"))
                .anyMatch(line -> line.startsWith("ERROR ")
                        && line.contains("A request failed")
                        && line.contains(NumberFormatException.class.getName())
                        && line.contains("storeFailureAndException"));
        assertLogIsClean();
    }

    private static void read(RunningNode running, int status) {
        assertStatus(running.get(LIKES), status);
        assertStatus(running.get("/v1/me/liked" + WHO + "&posts=" + POST), status);
        assertStatus(running.get("/v1/posts/" + POST + "/likers" + WHO), status);
        assertStatus(running.get("/v1/me/likes" + WHO), status);
    }
}
