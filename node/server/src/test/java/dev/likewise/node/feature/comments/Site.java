package dev.likewise.node.feature.comments;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.crdt.Comment;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.ThroughGateway;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** A test site: real nodes that verify tokens, and its users. */
public final class Site implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    public final TestCluster cluster;
    private final Path tokens;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    public Site(Path dir) throws IOException {
        cluster = new TestCluster(dir);
        Path secret = Files.writeString(dir.resolve("secret"), TestTokens.SECRET);
        tokens = Files.writeString(dir.resolve("tokens.properties"), "auth=jwt\njwt-secret-file=" + secret);
    }

    public Node start(String region) {
        return start(region, region + "-1", config -> config);
    }

    public Node start(String region, String name, UnaryOperator<NodeConfig> more) {
        NodeConfig config = cluster.config(region, name).with("config", tokens.toString());
        for (String rate : List.of("rate-user", "rate-address", "rate-comments")) {
            config = config.with(rate, "0");
        }
        Node node = ThroughGateway.start(cluster, more.apply(config));
        eventually(() -> assertThat(node.view().notReady()).isEmpty());
        return node;
    }

    public static void partition(Node node, String region) {
        node.faults().orElseThrow().putLinkFault(region, LinkFault.PARTITION);
    }

    public static void heal(Node node, String region) {
        node.faults().orElseThrow().healLink(region);
    }

    public static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().pollInterval(Duration.ofMillis(20)).untilAsserted(assertion);
    }

    /** Returns a version 7 UUID. */
    static String idAt(long millis) {
        UUID random = UUID.randomUUID();
        return new UUID(millis << 16 | 0x7000, random.getLeastSignificantBits()).toString();
    }

    static String newId() {
        return idAt(System.currentTimeMillis());
    }

    /** @param user empty for an anonymous reader */
    public UserClient as(Node node, String user, String... scopes) {
        return new UserClient(node, user.isEmpty() ? "" : TestTokens.longLived(user, String.join(" ", scopes)));
    }

    /** Creates a post with an author. */
    public String post(Node node, String author) {
        String post = "p-" + UUID.randomUUID();
        as(node, "app", "posts:write")
                .call("PUT", "/v1/posts/" + post + "/settings", Map.of("author", author, "hide_count", false))
                .is(200);
        return post;
    }

    @Override
    public void close() {
        cluster.close();
    }

    public record Response(int status, JsonNode json, HttpResponse<String> response) {
        public JsonNode is(int expected) {
            assertThat(status).as(response.body()).isEqualTo(expected);
            return json;
        }

        public void isProblem(int expected, String slug) {
            assertThat(is(expected).path("type").asText()).isEqualTo("/problems/" + slug);
        }

        public String session() {
            return response.headers().firstValue("Likewise-Session").orElseThrow();
        }
    }

    /** A client for one user on one node. */
    public final class UserClient {
        private final Node node;
        private final String token;

        private UserClient(Node node, String token) {
            this.node = node;
            this.token = token;
        }

        /**
         * @param body an empty map sends no body
         */
        CompletableFuture<Response> send(String method, String path, Map<String, ?> body, String... headers) {
            return send(
                    method,
                    path,
                    "application/json",
                    body.isEmpty() ? "" : JSON.valueToTree(body).toString(),
                    headers);
        }

        Response postLines(String path, String lines) {
            return send("POST", path, "application/x-ndjson", lines).join();
        }

        private CompletableFuture<Response> send(
                String method, String path, String type, String body, String... headers) {
            int port =
                    (path.startsWith("/v1/admin/") ? ThroughGateway.admin(node) : ThroughGateway.http(node)).getPort();
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                    .timeout(Waits.TIMEOUT)
                    .header("Content-Type", type)
                    .method(method, HttpRequest.BodyPublishers.ofString(body));
            if (!token.isEmpty()) {
                request.header("Authorization", "Bearer " + token);
            }
            if (headers.length > 0) {
                request.headers(headers);
            }
            return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                    .thenApply(response -> {
                        try {
                            return new Response(response.statusCode(), JSON.readTree(response.body()), response);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    });
        }

        public Response call(String method, String path, Map<String, ?> body, String... headers) {
            return send(method, path, body, headers).join();
        }

        public Response call(String method, String path) {
            return call(method, path, Map.of());
        }

        public JsonNode get(String path, String... headers) {
            return call("GET", path, Map.of(), headers).is(200);
        }

        Response tryComment(String post, String text) {
            return call("POST", comments(post), Map.of("text", text));
        }

        /** Returns the id. */
        String add(String post, Map<String, ?> body) {
            return call("POST", comments(post), body).is(201).get("id").asText();
        }

        /** Returns the id. */
        public String comment(String post, String text) {
            return tryComment(post, text).is(201).get("id").asText();
        }

        /** Returns the id. */
        String reply(String post, String parent, String text) {
            return add(post, Map.of("text", text, "parent", parent));
        }

        Response edit(String post, String id, String text) {
            return call("PATCH", comments(post) + "/" + id, Map.of("text", text));
        }

        Response delete(String post, String id) {
            return call("DELETE", comments(post) + "/" + id);
        }

        /** Sets the status of the version that this node currently has. */
        Response moderate(String post, String id, String status) {
            JsonNode current = as(node, "reviewer", "moderate").get(review(post, id));
            return moderate(post, id, status, current.path("version").asText(Comment.versionOf("")));
        }

        Response moderate(String post, String id, String status, String version) {
            return call("PUT", comments(post) + "/" + id + "/status", Map.of("status", status, "version", version));
        }

        /**
         * Returns the texts on the first chronological page, with the status in place of the text for a deletion
         * marker.
         */
        List<String> texts(String post) {
            return textsIn(get(comments(post) + "?sort=old"));
        }

        long count(String post) {
            return get(comments(post)).get("count").asLong();
        }
    }

    static String review(String post, String id) {
        return "/v1/moderation/comments/" + id + "?post=" + post;
    }

    static String comments(String post) {
        return "/v1/posts/" + post + "/comments";
    }

    static List<String> textsIn(JsonNode page) {
        List<String> texts = new ArrayList<>();
        page.get("comments")
                .forEach(one ->
                        texts.add(one.path(one.has("text") ? "text" : "status").asText()));
        return texts;
    }
}
