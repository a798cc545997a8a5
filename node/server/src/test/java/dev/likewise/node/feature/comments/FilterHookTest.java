package dev.likewise.node.feature.comments;

import static dev.likewise.node.feature.comments.Site.comments;
import static dev.likewise.node.feature.comments.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.likewise.crdt.Comment;
import dev.likewise.node.Node;
import dev.likewise.node.feature.comments.Site.Response;
import dev.likewise.node.feature.comments.Site.UserClient;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a node with a filter hook. The fake filter returns the verdict that is named in the text or the post id, and
 * never completes its response for "hang".
 */
@Slow
class FilterHookTest {
    private static final Queue<String> HOOK_REQUESTS = new ConcurrentLinkedQueue<>();
    private static final Queue<HttpExchange> HANGING = new ConcurrentLinkedQueue<>();

    private static HttpServer filter;
    private static Site site;
    private static Node node;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        filter = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1_000);
        filter.createContext("/", call -> {
            String hookRequest = new String(call.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            HOOK_REQUESTS.add(call.getRequestHeaders().getFirst("Authorization") + " " + hookRequest);
            String verdict = List.of("hold", "reject", "nonsense").stream()
                    .filter(hookRequest::contains)
                    .findFirst()
                    .orElse("pass");
            // The headers are sent immediately, so only a deadline for the whole response ends the wait.
            call.sendResponseHeaders(200, 0);
            call.getResponseBody().flush();
            if (hookRequest.contains("hang")) {
                HANGING.add(call);
            } else {
                call.getResponseBody().write(("{\"verdict\":\"" + verdict + "\"}").getBytes(StandardCharsets.UTF_8));
                call.close();
            }
        });
        filter.start();
        Path token = Files.writeString(dir.resolve("token"), "s3cret\n");
        site = new Site(dir);
        node = site.start(
                "us",
                "us-1",
                config -> config.with(
                                "filter-url",
                                "http://127.0.0.1:" + filter.getAddress().getPort() + "/check")
                        .with("filter-token-file", token.toString())
                        .with("filter-timeout", "2s")
                        .with("trusted-proxies", "127.0.0.1")
                        .with("filter-taps", "pass"));
    }

    @AfterAll
    static void stop() {
        site.close();
        filter.stop(0);
    }

    private final String post = site.post(node, "owner");
    private final UserClient alice = site.as(node, "alice");

    @Test
    void filterPassesHoldsOrRejectsAndLaterVerdictOverridesIt() {
        String fine = alice.comment(post, "fine");
        String held = alice.comment(post, "hold");
        alice.comment(post, "nonsense");
        alice.tryComment(post, "reject").isProblem(403, "rejected-by-filter");
        alice.edit(post, fine, "reject").isProblem(403, "rejected-by-filter");

        assertThat(HOOK_REQUESTS)
                .contains("Bearer s3cret {\"type\":\"comment\",\"post\":\"" + post + "\",\"comment\":\"" + fine
                        + "\",\"user\":\"alice\",\"text\":\"fine\",\"version\":\"" + Comment.versionOf("fine")
                        + "\",\"status\":\"visible\",\"address\":\"127.0.0.1\",\"user_agent\":\"Java-http-client/"
                        + System.getProperty("java.version") + "\"}");
        assertThat(site.as(node, "").texts(post)).containsExactly("fine");
        site.as(node, "filter", "moderate").moderate(post, held, "visible").is(200);
        assertThat(site.as(node, "").texts(post)).containsExactly("fine", "hold");
    }

    @Test
    void lateReleaseDoesNotOverruleAModerator() {
        UserClient service = site.as(node, "filter", "moderate");
        Map<String, ?> release = Map.of("status", "visible", "version", Comment.versionOf("hold"), "if_pending", true);
        String hidden = alice.comment(post, "hold");
        String waiting = alice.comment(post, "hold");
        site.as(node, "mod", "moderate").moderate(post, hidden, "filtered").is(200);

        service.call("PUT", comments(post) + "/" + hidden + "/status", release).isProblem(409, "conflict");
        service.call("PUT", comments(post) + "/" + waiting + "/status", release).is(200);
        service.call("PUT", comments(post) + "/" + waiting + "/status", release).is(200);

        assertThat(site.as(node, "").get(comments(post)).findValuesAsText("id")).containsExactly(waiting);
    }

    @Test
    void editThatAVerdictOvertakesIsRejectedLikeALaterOne() throws Exception {
        String id = alice.comment(post, "fine");
        var edit = CompletableFuture.supplyAsync(() -> alice.edit(post, id, "hang"));
        eventually(() -> assertThat(HOOK_REQUESTS).anyMatch(sent -> sent.contains(id) && sent.contains("hang")));

        site.as(node, "mod", "moderate").moderate(post, id, "filtered").is(200);

        edit.get().isProblem(403, "not-allowed");
    }

    @Test
    void filterReceivesTheAddressBehindTheProxyAndTheUserAgent() {
        String[] headers = {"X-Forwarded-For", "198.51.100.1, 2001:db8::7", "User-Agent", "Bot/" + "x".repeat(600)};

        alice.call("POST", comments(post), Map.of("text", "fine"), headers).is(201);
        alice.call("POST", "/v1/posts/" + post + "/likes", Map.of(), headers).is(201);

        assertThat(HOOK_REQUESTS)
                .filteredOn(hookRequest -> hookRequest.contains(post))
                .hasSize(2)
                .allMatch(hookRequest -> hookRequest.endsWith(
                        ",\"address\":\"2001:db8::7\",\"user_agent\":\"Bot/" + "x".repeat(508) + "\"}"));
    }

    @Test
    void rejectionAfterFilterTimeoutIsRetryable(@TempDir Path dir) throws IOException {
        try (Site strict = new Site(dir)) {
            Node other = strict.start(
                    "us",
                    "us-1",
                    config -> config.with(
                                    "filter-url",
                                    "http://127.0.0.1:" + filter.getAddress().getPort())
                            .with("filter-on-timeout", "reject"));

            strict.as(other, "alice").tryComment("p", "nonsense").isProblem(503, "dependency-unavailable");
            assertThat(strict.as(other, "alice").texts("p")).isEmpty();
        }
    }

    @Test
    void filterChecksLikesButNotUnlikes() {
        alice.call("POST", "/v1/posts/" + post + "/likes").is(201);
        alice.call("POST", "/v1/posts/reject/likes").isProblem(403, "rejected-by-filter");
        alice.call("POST", "/v1/posts/hold/likes").isProblem(403, "held-by-filter");
        alice.call("DELETE", "/v1/posts/reject/likes").is(200);
        assertThat(alice.get("/v1/posts/hold/likes").get("count").asLong()).isZero();
    }

    @Test
    void unlikeDoesNotOvertakeLikeWaitingForFilter() {
        String path = "/v1/posts/hang-" + post + "/likes";
        CompletableFuture<Response> like = alice.send("POST", path, Map.of());
        eventually(() -> assertThat(HOOK_REQUESTS).anyMatch(hookRequest -> hookRequest.contains("hang-" + post)));

        alice.call("DELETE", path).is(200);
        like.join().is(201);
        assertThat(alice.get(path).get("liked").asBoolean()).isFalse();
    }

    @Test
    void hangingFilterDoesNotDelayOtherRequests() {
        // More calls than the node has read threads, so blocking on the filter would stall all reads.
        int hanging = HANGING.size() + 40;
        List<CompletableFuture<Response>> waiting = IntStream.range(0, 40)
                .mapToObj(i -> alice.send("POST", comments(post), Map.of("text", "hang")))
                .toList();
        eventually(() -> assertThat(HANGING).hasSizeGreaterThanOrEqualTo(hanging));

        alice.comment(post, "quick");
        assertThat(alice.count(post)).isEqualTo(1);
        assertThat(waiting).anyMatch(response -> !response.isDone());
        assertThat(waiting)
                .allSatisfy(response -> assertThat(
                                response.join().is(201).get("status").asText())
                        .isEqualTo("pending"));
    }
}
