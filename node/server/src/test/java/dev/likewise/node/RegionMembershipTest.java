package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.testkit.Slow;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a real node that joins, rejoins or leaves its region. */
@Slow
class RegionMembershipTest {

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Node> nodes = new ArrayList<>();

    @TempDir
    Path dir;

    @AfterEach
    void stop() {
        nodes.forEach(Node::close);
    }

    /** The logs are trimmed at once, so a node that was away needs a snapshot. */
    private NodeConfig config(String region, String name) {
        return new TestCluster(dir)
                .config(region)
                .with("name", name)
                .with("data", dir.resolve(name).toString())
                .with(
                        "peer",
                        nodes.stream()
                                .limit(1)
                                .map(node -> "127.0.0.1:" + node.gossipAddress().getPort())
                                .toArray(String[]::new))
                .with("log-retention-bytes", "0")
                .with("purge-interval", "50ms");
    }

    private Node ready(NodeConfig config) {
        Node node = Node.start(TestCluster.foundIfFirst(config));
        nodes.add(node);
        await().pollInterval(Duration.ofMillis(1))
                .until(() -> node.view().notReady().isEmpty());
        return node;
    }

    private HttpResponse<String> send(InetSocketAddress port, String method, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port.getPort() + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .header("Idempotency-Key", "k")
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private HttpResponse<String> like(Node node, String user) throws Exception {
        HttpResponse<String> response = send(node.httpAddress(), "POST", "/v1/posts/p/likes?user=" + user);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
        return response;
    }

    private static long ownDeltas(Node node) {
        return node.view().shards().stream()
                .mapToLong(shard -> shard.applied().seq(node.view().self()))
                .sum();
    }

    @Test
    void nodeReadyAfterSnapshotHasTheIdempotencyKeysOfItsRegion() throws Exception {
        ready(config("us", "us-1"));
        Node first = ready(config("eu", "eu-1"));
        like(first, "before-the-join");
        ready(config("eu", "eu-2")).close();
        assertThat(dir.resolve("eu-2/idempotency-from"))
                .content()
                .contains(first.view().self().toString());

        String cursor = send(first.httpAddress(), "GET", "/v1/changes?after=end")
                .headers()
                .firstValue("Likewise-Cursor")
                .orElseThrow();
        like(first, "while-away");
        await().until(() ->
                send(first.httpAddress(), "GET", "/v1/changes?after=" + cursor).statusCode() == 410);
        Node second = ready(config("eu", "eu-2"));
        first.close();
        for (String user : List.of("before-the-join", "while-away")) {
            assertThat(like(second, user).headers().firstValue("Idempotent-Replayed"))
                    .as(user)
                    .contains("true");
        }
    }

    @Test
    void leavingNodeAnnouncesItFirstAndForwardsRemainingRequests() throws Exception {
        Node stays = ready(config("eu", "eu-1"));
        Node leaves = ready(config("eu", "eu-2").with("drain-notice", "1h"));
        Thread closing = new Thread(leaves::close);
        try {
            await().until(() -> siblingIsEligibleHome(stays) && siblingIsEligibleHome(leaves));
        } finally {
            closing.start();
        }
        try {
            await().until(() -> !siblingIsEligibleHome(stays));
            assertThat(send(leaves.adminAddress(), "GET", "/readyz").statusCode())
                    .isEqualTo(503);
            await().until(() -> send(leaves.httpAddress(), "GET", "/v1/ping")
                    .headers()
                    .allValues("Connection")
                    .contains("close"));
            for (int user = 0; user < 10; user++) {
                like(leaves, "u" + user);
            }
            assertThat(ownDeltas(leaves)).isZero();
        } finally {
            closing.interrupt();
            closing.join();
        }
    }

    /** Returns whether this node considers its sibling eligible as a home node. */
    private static boolean siblingIsEligibleHome(Node node) {
        return node.view().region().siblings().stream().anyMatch(sibling -> sibling.serving() && sibling.inSync());
    }

    @Test
    void leavingNodeWaitsForItsSiblingEvenIfAnotherRegionHasItsDeltas() throws Exception {
        ready(config("us", "us-1"));
        Node stays = ready(config("eu", "eu-1").with("relay-grace", "1min"));
        Node leaves = ready(config("eu", "eu-2").with("acks", "node").with("drain-timeout", "2min"));
        await().until(() -> siblingIsEligibleHome(leaves));
        stays.faults()
                .orElseThrow()
                .putLinkFault(
                        "eu/eu-2", new LinkFault(LinkFault.Direction.BOTH, LinkFault.State.OPEN, 700, 0, 0, 0, 0));
        TestCluster.likes(leaves, 0, 1);
        leaves.close();
        assertThat(TestCluster.total(stays)).isOne();
    }
}
