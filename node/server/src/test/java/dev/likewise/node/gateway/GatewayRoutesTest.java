package dev.likewise.node.gateway;

import static dev.likewise.node.gateway.Client.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.cells.link.InternalRoutes;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.gateway.feature.GatewayWarming;
import dev.likewise.node.json.Json;
import dev.likewise.node.testing.TestJson;
import dev.likewise.testkit.Slow;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Comments, views, trending and warming at a gateway over two real cells. Each test has its own posts and users. */
@Slow
class GatewayRoutesTest {
    private static final String TEXT = "{\"text\":\"hello\"}";

    /** Advances the gateway's clock. */
    private static final AtomicLong AHEAD_NANOS = new AtomicLong();

    private static TestCells cells;
    private static Node first;
    private static Node second;
    private static Gateway gateway;
    private static Client anybody;

    @BeforeAll
    static void setUp(@TempDir Path dir) throws Exception {
        cells = new TestCells(dir);
        UnaryOperator<NodeConfig> settings = config -> config.with("views-interval", "100ms");
        first = cells.cell("a", settings, "us").get("us");
        second = cells.cell("b", settings, "us").get("us");
        GatewayConfig config = cells.config("us")
                .with("insecure", "true")
                .with("rate-comments", "3")
                .with("trusted-proxies", "127.0.0.1")
                // Advancing the clock must not time out a request.
                .with("http-request-timeout", "1h")
                .with("count-cache", "1min");
        cells.gateway(config).close();
        gateway = Gateway.start(
                config, config.api(), Optional.empty(), Clock.systemUTC(), () -> System.nanoTime() + AHEAD_NANOS.get());
        eventually(() -> assertThat(gateway.client().cells().nodes()).hasSize(2));
        anybody = Client.of(gateway);
    }

    @AfterAll
    static void tearDown() {
        gateway.close();
        cells.close();
    }

    /**
     * @param address the last octet of the client's address; each address may write one comment
     */
    private static HttpResponse<String> comment(Client author, String post, int address, String key) {
        return author.call(
                "POST",
                "/v1/posts/" + post + "/comments",
                TEXT,
                "X-Forwarded-For",
                "10.0.0." + address,
                "Idempotency-Key",
                key);
    }

    private static String id(HttpResponse<String> comment) {
        return TestJson.tree(comment.body()).required("id").textValue();
    }

    @Test
    void internalRoutesAreNotPublic() {
        Client direct = new Client(first.httpAddress(), "");
        assertThat(direct.status(InternalRoutes.path("trends"))).isEqualTo(404);
        assertThat(anybody.status(InternalRoutes.path("trends"))).isEqualTo(404);
    }

    @Test
    void commentsGoToTheirPostsCellAndAreIdempotent() {
        Client author = Client.of(gateway, "b", 0);

        HttpResponse<String> made = comment(author, "once", 1, "k");
        HttpResponse<String> again = comment(author, "once", 2, "k");

        assertThat(made.statusCode()).isEqualTo(201);
        assertThat(again.statusCode()).isEqualTo(200);
        assertThat(id(again)).isEqualTo(id(made));
        assertThat(made.headers().firstValue("Likewise-Session")).isPresent();
        assertThat(second.reads().elementsAfter(Subject.comments("once"), "", 10))
                .hasSize(1);
        assertThat(anybody.get("/v1/posts/once/comments").required("comments"))
                .extracting(one -> one.required("author").textValue())
                .containsExactly(author.user());
        assertThat(anybody.ok("HEAD", "/v1/posts/once/comments", "").body()).isEmpty();
        assertThat(anybody.status("/v1/posts/once/comments?sort=odd")).isEqualTo(400);
    }

    @Test
    void addressLimitAppliesToTheClientNotTheGateway() {
        // Each user sends one comment, so only the limit of their address can reject it.
        HttpResponse<String> rejected = IntStream.range(100, 300)
                .mapToObj(user -> comment(Client.of(gateway, "b", user), "limit", 3, "k"))
                .dropWhile(response -> response.statusCode() == 201)
                .findFirst()
                .orElseThrow();

        assertThat(rejected.statusCode()).isEqualTo(429);
        assertThat(rejected.headers().firstValue("Retry-After")).isPresent();
        assertThat(comment(Client.of(gateway, "a", 1), "limit", 4, "k").statusCode())
                .isEqualTo(201);
        assertThat(comment(Client.of(gateway, "a", 2), "limit", 4, "k").statusCode())
                .isEqualTo(201);
    }

    @Test
    void settingInTheViewersCellHidesCommentLikes() {
        Client shy = Client.of(gateway, "b", 2);
        Client other = Client.of(gateway, "b", 3);
        String comment = "/v1/posts/shy/comments/" + id(comment(other, "shy", 5, "k"));
        assertThat(other.json("PUT", comment + "/like", "").required("count").longValue())
                .isEqualTo(1);

        shy.ok("PUT", "/v1/me/settings", "{\"hide_counts\":true}");

        assertThat(TestJson.members(shy.json("PUT", comment + "/like", "")))
                .doesNotContainKey("count")
                .containsEntry("liked", true);
        assertThat(TestJson.members(shy.get(comment)))
                .doesNotContainKey("likes")
                .containsEntry("liked", true);
        assertThat(TestJson.members(shy.get("/v1/posts/shy/likes?with=comments")
                        .required("comments")
                        .get(0)))
                .doesNotContainKey("likes");
        assertThat(TestJson.members(other.get("/v1/posts/shy/likes?with=comments")
                        .required("comments")
                        .get(0)))
                .containsEntry("likes", 2)
                .containsEntry("liked", true);
    }

    @Test
    void feedWithCommentsAndViewersBatchesItsCalls() {
        List<String> posts = IntStream.range(0, 40).mapToObj(i -> "feed" + i).toList();
        comment(Client.of(gateway, "a", 3), "feed7", 6, "k");
        long before = gateway.client().cells().calls.sum();

        JsonNode feed = anybody.get("/v1/likes?with=comments,viewers&posts=" + String.join(",", posts))
                .required("posts");

        assertThat(gateway.client().cells().calls.sum() - before).isLessThan(posts.size());
        assertThat(feed.required("feed7").required("comments"))
                .extracting(one -> one.required("text").textValue())
                .containsExactly("hello");
        assertThat(TestJson.members(feed.required("feed8")))
                .containsEntry("comment_count", 0)
                .containsEntry("viewers_approx", 0);
    }

    @Test
    void viewsAreSpreadOverCellsAndEachViewerCountsOnce() {
        for (int from : new int[] {0, 20}) {
            anybody.ok(
                    "POST",
                    "/v1/views",
                    IntStream.range(from, from + 30)
                            .mapToObj(viewer -> "{\"post\":\"seen\",\"viewer\":\"v" + viewer + "\"}\n")
                            .collect(Collectors.joining()));
        }

        eventually(() -> {
            assertThat(List.of(first, second))
                    .allSatisfy(node -> assertThat(node.reads().elementsAfter(Subject.viewers("seen"), "", 10))
                            .isNotEmpty());
            assertThat(anybody.get("/v1/posts/seen/likes?with=viewers")
                            .required("viewers_approx")
                            .longValue())
                    .isEqualTo(50);
        });
    }

    @Test
    void trendingIsTheSumOfTheCellsWithoutHiddenCounts() {
        anybody.ok("PUT", "/v1/posts/secret/settings", "{\"author\":null,\"hide_count\":true}");
        for (int user = 10; user < 15; user++) {
            Client.of(gateway, "b", user).like("secret");
        }
        for (int user = 10; user < 12; user++) {
            Client.of(gateway, "a", user).like("both");
            Client.of(gateway, "b", user).like("both");
        }

        eventually(() -> assertThat(anybody.get("/v1/trending?limit=1").required("posts"))
                .extracting(post -> post.required("post").textValue() + " "
                        + post.required("likes_per_minute").longValue())
                .containsExactly("both 4"));
    }

    @Test
    void warmingReachesAllNodesAndSubscribesForItsSeconds() {
        JsonNode warmed = anybody.json("POST", "/v1/posts:warm", "{\"posts\":[\"pinned\"],\"seconds\":300}");

        assertThat(TestJson.members(warmed)).containsEntry("nodes", 2).containsEntry("nodes_failed", 0);
        // The gateway's own read requests no comments from the second cell.
        assertThat(second.reads().publishedEntries(Subject.comments("pinned"))).isNotNull();
        assertThat(gateway.client().subscribedPosts()).isEqualTo(1);

        for (int batch = 0; batch < GatewayWarming.POSTS_MAX / 50; batch++) {
            String prefix = "many" + batch + "-";
            List<String> posts =
                    IntStream.range(0, 50).mapToObj(i -> prefix + i).toList();
            assertThat(anybody.call("POST", "/v1/posts:warm", Json.text(Map.of("posts", posts, "seconds", 300)))
                            .statusCode())
                    .isEqualTo(1 + 50 * (batch + 1) > GatewayWarming.POSTS_MAX ? 503 : 200);
        }

        AHEAD_NANOS.addAndGet(TimeUnit.MINUTES.toNanos(5));
        eventually(() -> assertThat(gateway.client().subscribedPosts()).isZero());
    }
}
