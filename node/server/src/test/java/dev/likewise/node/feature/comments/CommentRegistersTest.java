package dev.likewise.node.feature.comments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.feature.erasure.Erasure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how streams and erasures see the comments and reactions that the API writes. Each test has its own post. */
// Interrupting a thread does not abort its read of a stream.
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CommentRegistersTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    static Path dir;

    private static TestCluster cluster;
    private static Node us;
    private static Node eu;

    @BeforeAll
    static void start() {
        cluster = new TestCluster(dir);
        us = cluster.bootstrap(cluster.config("us").with("live-tick", "100ms"));
        eu = cluster.bootstrap(cluster.config("eu").with("live-tick", "100ms"));
        cluster.awaitConverged();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void streamReceivesRemoteCommentsAndReactionsUnlessTheCountIsHidden() throws Exception {
        try (Stream<JsonNode> plainStream = watch("posts=seen");
                Stream<JsonNode> richStream = watch("posts=seen,last&with=comments,reactions")) {
            Iterator<JsonNode> plain = plainStream.iterator();
            Iterator<JsonNode> rich = richStream.iterator();
            plain.next();
            assertThat(rich.next().get("reactions")).isEmpty();
            rich.next();

            comment(us, "seen", "ann", "{'text':'hello'}");
            assertThat(rich.next().get("comment_count").asInt()).isOne();
            send(us, "POST", "/v1/posts/seen/likes", "ann", "{}");
            assertThat(rich.next().get("reactions")).isEqualTo(json("{\"👍\":1}"));
            assertThat(plain.next())
                    .isEqualTo(json("{\"post\":\"seen\",\"count\":1,\"display\":\"1\",\"approx\":false}"));
            send(us, "POST", "/v1/posts/seen/likes", "ann", "{'reaction':'❤️'}");
            assertThat(rich.next().get("reactions")).isEqualTo(json("{\"❤️\":1}"));

            send(us, "PUT", "/v1/posts/seen/settings", "ann", "{'author':'ann','hide_count':true}");
            cluster.awaitConverged();
            comment(us, "seen", "bob", "{'text':'hello'}");
            cluster.awaitConverged();
            comment(us, "last", "bob", "{'text':'hello'}");
            assertThat(rich.next().get("post").asText()).isEqualTo("last");
        }
    }

    @Test
    void erasureRemovesAUserFromMentions() throws Exception {
        String top = comment(us, "talk", "ann", "{'text':'first'}");
        String own = comment(us, "talk", "leaver", "{'text':'second','parent':'" + top + "'}");
        comment(us, "talk", "bob", "{'text':'third','parent':'" + own + "'}");
        comment(us, "talk2", "leaver", "{'text':'fourth'}");
        cluster.awaitConverged();
        String replies = "/v1/posts/talk/comments/" + top + "/replies";
        assertThat(send(eu, "GET", replies, "ann", "")).contains("\"mention\":\"leaver\"");

        us.erasures()
                .erase(List.of(new Erasure(Erasure.Kind.USER, "leaver")))
                .toCompletableFuture()
                .get();

        await().untilAsserted(() -> {
            assertThat(send(eu, "GET", replies, "ann", "")).contains("third").doesNotContain("leaver");
            assertThat(send(eu, "GET", "/v1/posts/talk2/comments", "ann", "")).doesNotContain("fourth");
        });
    }

    /** Streams the counts in eu. Duplicates are dropped, because heartbeats repeat the count. */
    private static Stream<JsonNode> watch(String query) throws Exception {
        return CLIENT.send(request(eu, "/v1/likes/stream?" + query).build(), HttpResponse.BodyHandlers.ofLines())
                .body()
                .filter(line -> line.startsWith("data: "))
                .map(line -> json(line.substring("data: ".length())))
                .distinct();
    }

    private static String comment(Node node, String post, String user, String body) {
        return json(send(node, "POST", "/v1/posts/" + post + "/comments", user, body))
                .get("id")
                .asText();
    }

    /** @param body JSON with single quotes */
    private static String send(Node node, String method, String path, String user, String body) {
        HttpResponse<String> response = CLIENT.sendAsync(
                        request(node, path)
                                .header("X-User-Id", user)
                                .header("Content-Type", "application/json")
                                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
        return response.body();
    }

    private static HttpRequest.Builder request(Node node, String path) {
        return HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + node.httpAddress().getPort() + path));
    }

    private static JsonNode json(String text) {
        try {
            return JSON.readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
