package dev.likewise.node.feature.viewers;

import static dev.likewise.node.feature.viewers.ViewerClient.eventually;
import static dev.likewise.node.feature.viewers.ViewerClient.lines;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.ThroughGateway;
import dev.likewise.node.api.Faults.DiskFault;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests one real node that verifies tokens. */
@Slow
class ViewersFeatureTest {
    private static final String OWN_VIEW = "{\"post\":\"p\"}\n";

    @TempDir
    Path dir;

    private TestCluster cluster;
    private Node node;

    /**
     * @param settings alternating names and values
     */
    private void start(String... settings) throws IOException {
        Path secret = Files.writeString(dir.resolve("secret"), TestTokens.SECRET);
        Path tokens = Files.writeString(dir.resolve("tokens.properties"), "auth=jwt\njwt-secret-file=" + secret);
        cluster = new TestCluster(dir);
        NodeConfig config = cluster.config("us")
                .with("config", tokens.toString())
                .with("rate-user", "0")
                .with("rate-address", "0")
                .with("views-interval", "20ms");
        for (int i = 0; i < settings.length; i += 2) {
            config = config.with(settings[i], settings[i + 1]);
        }
        node = ThroughGateway.start(cluster, config);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private ViewerClient as(String user, String scope) {
        return new ViewerClient(node, TestTokens.longLived(user, scope));
    }

    private void hide(String post) {
        as("app", "posts:write")
                .json("PUT", "/v1/posts/" + post + "/settings", "{\"author\":\"ann\",\"hide_count\":true}");
    }

    @Test
    void usersSubmitOnlyTheirOwnViewsWithinRateLimit() throws IOException {
        start("rate-views", "150");
        ViewerClient ann = as("ann", "");

        assertThat(ViewerClient.of(node).send(OWN_VIEW).statusCode()).isEqualTo(401);
        assertThat(ann.send(OWN_VIEW + lines("p", 50, 51)).statusCode()).isEqualTo(403);
        assertThat(ann.send(OWN_VIEW.repeat(201)).statusCode()).isEqualTo(413);
        assertThat(ann.send(OWN_VIEW.repeat(150)).body()).isEqualTo("{\"accepted\":150}");
        assertThat(ann.send(OWN_VIEW.repeat(150)).statusCode()).isEqualTo(429);
        assertThat(as("bob", "").send(OWN_VIEW).statusCode()).isEqualTo(202);
        ViewerClient app = as("app", "views:write");
        assertThat(app.send(lines("p", 60, 61) + "\n{\"post\":\"~comment:1\"}").body())
                .contains("line 3: post:");
        app.view("p", 0, 3);
        app.json("POST", "/v1/views", "{\"post\":\"p\",\"viewer\":\"ann\"}\n".repeat(1_000));

        eventually(() -> assertThat(ViewerClient.of(node).viewers("p")).isEqualTo(5));
        assertThat(ann.json("GET", "/v1/posts/p/likes", "").has("viewers_approx"))
                .isFalse();
    }

    @Test
    void hiddenCountsHideViewersAndTrends() throws Exception {
        start("trending-visibility", "everyone");
        for (String post : List.of("secret", "open")) {
            TestCluster.await(List.of(TestCluster.tap(ThroughGateway.cellOf(node, "u1"), post, "u1", true)));
        }
        TestCluster.write(node, new RegisterKey(Subject.likesOfComment("p", "1"), "u1"), true)
                .join();
        TestCluster.await(List.of(TestCluster.tap(ThroughGateway.cellOf(node, "u2"), "secret", "u2", true)));
        as("app", "views:write").view("secret", 0, 3);
        eventually(() -> assertThat(trending(ViewerClient.of(node), 9).findValuesAsText("post"))
                .containsExactly("secret", "open"));

        hide("secret");
        as("shy", "").json("PUT", "/v1/me/settings", "{\"hide_counts\":true}");

        eventually(() ->
                assertThat(as("ann", "").viewers("secret")).as("the author").isEqualTo(3));
        assertThat(ViewerClient.of(node).viewers("secret")).isEqualTo(-1);
        assertThat(as("shy", "").viewers("open")).isEqualTo(-1);
        assertThat(as("bob", "")
                        .json("GET", "/v1/likes?posts=secret,open&with=viewers", "")
                        .findValuesAsText("viewers_approx"))
                .containsExactly("0");
        assertThat(trending(ViewerClient.of(node), 1))
                .hasToString("[{\"post\":\"open\",\"likes_per_minute\":1,\"change\":1}]");
        assertThat(trending(as("shy", ""), 9)).hasToString("[{\"post\":\"open\",\"hidden\":true}]");
    }

    private static JsonNode trending(ViewerClient who, int limit) {
        return who.json("GET", "/v1/trending?limit=" + limit, "").get("posts");
    }

    @Test
    void viewsAreBufferedInBoundedMemoryDuringDiskFailure() throws IOException {
        start("memory-budget", "256KiB");
        ViewerClient app = as("app", "views:write");
        node.faults().orElseThrow().putDiskFault(new DiskFault(0, true));

        app.view("first", 0, 5);
        eventually(() -> assertThat(node.writes().rejection()).isPresent());
        HttpResponse<String> rejected = app.send(lines("second", 0, 1_000));

        assertThat(rejected.statusCode()).isEqualTo(503);
        assertThat(rejected.headers().firstValue("Retry-After")).isPresent();
        // A gateway stops sending views to this node as soon as a heartbeat reports the failure.
        assertThat(app.sendToNode(lines("second", 0, 1_000)).statusCode()).isEqualTo(503);
        assertThat(app.call("GET", "/metrics", "").body()).containsPattern("likewise_views_dropped_total [1-9]");

        node.faults().orElseThrow().putDiskFault(DiskFault.NONE);
        eventually(() -> assertThat(app.call("GET", "/metrics", "").body())
                .containsPattern("likewise_budget_used\\{resource=\"view_bytes\"} 0\\b"));
        // A gateway learns of the recovery only with the node's next heartbeat.
        eventually(() -> assertThat(app.viewers("first")).isEqualTo(5));
        app.view("third", 0, 1);
    }
}
