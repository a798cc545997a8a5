package dev.likewise.node.gateway;

import static dev.likewise.node.gateway.Client.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Faults.DiskFault;
import dev.likewise.node.feature.comments.CommentIds;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.Slow;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Retries requests at a gateway after the region that has their idempotency records has lost a node. */
@Slow
class KeyedFailoverTest {
    private static final String KEY = "Idempotency-Key";
    private static final String AGE = "Likewise-Tap-Age";
    private static final String LIKES = "/v1/posts/p/likes";
    private static final String COMMENTS = "/v1/posts/p/comments";
    private static final String HELLO = "{\"text\":\"hello\"}";

    @TempDir
    Path dir;

    private TestCells cells;
    private TestCluster cell;
    private Gateway gateway;
    private Client ann;

    @BeforeEach
    void open() {
        cells = new TestCells(dir);
    }

    @AfterEach
    void close() {
        cells.close();
    }

    private void start(String gatewayRegion) {
        cell = cells.cell("a", "us", "eu");
        connect(cells.gateway(gatewayRegion));
    }

    private void connect(Gateway started) {
        gateway = started;
        ann = new Client(gateway.httpAddress(), "ann");
        await().until(() -> gateway.client().cells().links().all().stream()
                .allMatch(link -> link.nodeState().members().asMap().values().stream()
                                .filter(ClusterMember::synced)
                                .count()
                        == gateway.view().peers().size()));
    }

    private void stop(String node) {
        cell.awaitConverged();
        cell.stop(node);
        await().until(() -> gateway.view().peers().stream().anyMatch(peer -> !peer.isUp()));
    }

    private static void assertRejected(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(503);
        assertThat(response.body()).contains("not-writable", AGE, "age_ms", "an id");
    }

    private static void assertExecutedIn(String region, HttpResponse<String> response) {
        assertThat(response.headers().allValues("Likewise-Region")).containsExactly(region);
    }

    private static String millisSince(long nanos) {
        return Long.toString((System.nanoTime() - nanos) / 1_000_000);
    }

    @Test
    void retriedLikeFailsOverOnlyWithItsAgeAndDoesNotUndoAnUnlike() {
        start("us");
        long tapped = System.nanoTime();
        assertExecutedIn("us", ann.ok("POST", LIKES, "", KEY, "k"));
        ann.ok("DELETE", LIKES, "");
        stop("us");

        assertRejected(ann.call("POST", LIKES, "", KEY, "k"));
        assertRejected(ann.call("POST", LIKES, "", KEY, "k", AGE, "0"));
        // The margin covers the time in transit, which a client's age omits.
        HttpResponse<String> aged = ann.ok("POST", LIKES, "", KEY, "k", AGE, millisSince(tapped - 60_000_000_000L));

        assertThat(aged.body()).contains("\"superseded\":true");
        assertExecutedIn("eu", aged);
        assertThat(ann.get(LIKES).required("liked").booleanValue()).isFalse();
    }

    @Test
    void retriedCommentIsNotDuplicated() {
        start("us");
        String like = COMMENTS + "/"
                + ann.json("POST", COMMENTS, HELLO, KEY, "k").required("id").textValue() + "/like";
        stop("us");

        assertRejected(ann.call("POST", COMMENTS, HELLO, KEY, "k"));
        assertRejected(ann.call("POST", COMMENTS, HELLO, KEY, "k", AGE, "500"));
        assertRejected(ann.call("POST", COMMENTS, "{\"text\":\"hello\",\"id\":null}", KEY, "k"));
        assertRejected(ann.call("PUT", like, "", KEY, "l"));

        assertThat(ann.get(COMMENTS).required("comments")).hasSize(1);
    }

    @Test
    void writesThatDoNotDependOnAKeyFailOverAndNameTheirRegion() {
        start("us");
        String withId = "{\"text\":\"hello\",\"id\":\"" + CommentIds.generate(Instant.now()) + "\"}";
        String comment = COMMENTS + "/"
                + ann.json("POST", COMMENTS, withId, KEY, "k").required("id").textValue();
        stop("us");

        HttpResponse<String> like = ann.ok("POST", LIKES, "");
        assertExecutedIn("eu", like);
        assertThat(like.headers().allValues("Likewise-Node")).containsExactly("eu-1");
        assertExecutedIn("eu", ann.ok("POST", COMMENTS, withId, KEY, "k"));
        assertExecutedIn("eu", ann.ok("PUT", comment + "/like", "", KEY, "l", AGE, "500"));
        assertExecutedIn("eu", ann.ok("PATCH", comment, "{\"text\":\"bye\"}", KEY, "ignored"));
        assertThat(ann.get(COMMENTS).required("comments")).hasSize(1);
    }

    @Test
    void retriedBatchFailsOverOnlyWithAges() {
        start("us");
        String line = "{\"user\":\"ann\",\"post\":\"p\",\"action\":\"like\",\"key\":\"k\"}";
        assertThat(batch(line).body()).contains("\"changed\":1");
        ann.ok("DELETE", LIKES, "");
        stop("us");

        assertRejected(batch(line));
        assertThat(batch(line.replace("}", ",\"age_ms\":600000}")).body()).contains("\"accepted\":1");

        assertThat(ann.get(LIKES).required("liked").booleanValue()).isFalse();
    }

    private HttpResponse<String> batch(String lines) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + gateway.httpAddress().getPort() + "/v1/likes:batch"))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Content-Type", "application/x-ndjson")
                .POST(HttpRequest.BodyPublishers.ofString(lines))
                .build();
        return HttpClient.newHttpClient()
                .sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .join();
    }

    @Test
    void keyedLikeFailsOverToASibling() {
        cell = cells.cell("a", "us", "eu");
        String sibling = TestCells.adminUrl(cell.start(cell.config("us", "us-2").with("cell", "a")));
        connect(cells.gateway(cells.config("us")
                .with(
                        "cell-url",
                        "a=" + TestCells.adminUrl(cell.get("us")),
                        "a=" + TestCells.adminUrl(cell.get("eu")),
                        "a=" + sibling)));
        eventually(() -> assertThat(ann.json("POST", LIKES, "", KEY, "k")
                        .required("durability")
                        .textValue())
                .isEqualTo("region"));
        stop("us");

        eventually(
                () -> assertThat(ann.ok("POST", LIKES, "", KEY, "k").headers().firstValue("Idempotent-Replayed"))
                        .contains("true"));
    }

    @Test
    void gatewayInARegionWithoutNodesUsesTheKeysOfTheFirstRegion() {
        start("ap");
        for (int user = 0; user < 10; user++) {
            assertExecutedIn("eu", Client.of(gateway, "a", user).ok("POST", LIKES, "", KEY, "k"));
        }
        stop("eu");

        assertRejected(ann.call("POST", LIKES, "", KEY, "k"));
        assertExecutedIn("us", ann.ok("POST", LIKES, ""));
    }

    @Test
    void keysStayInTheirRegionWhileTheFirstNodeOfANewRegionIsJoining() {
        start("ap");
        assertExecutedIn("eu", ann.ok("POST", LIKES, "", KEY, "k"));
        // The node cannot store a snapshot by the time that us-2 introduces it to the cluster.
        String introducer = "127.0.0.1:" + FreePorts.next();
        Node joining = cell.start(cell.config("ap").with("cell", "a").with("peer", introducer));
        joining.faults().orElseThrow().putDiskFault(new DiskFault(0, true));
        cell.start(cell.config("us", "us-2").with("cell", "a").with("gossip", introducer));
        await().until(() -> gateway.client().cells().links().all().stream()
                .allMatch(link ->
                        link.nodeState().members().isActive(joining.view().self())));

        assertThat(ann.ok("POST", LIKES, "", KEY, "k").headers().firstValue("Idempotent-Replayed"))
                .contains("true");
        assertThat(gateway.status().isHealthy()).isTrue();
    }

    @Test
    void gatewayIsUnhealthyIfNoNodeOfACellAcceptsWrites() {
        cell = cells.cell("a", "us");
        connect(cells.gateway("us"));

        cell.get("us").faults().orElseThrow().putDiskFault(new DiskFault(0, true));
        assertThat(ann.call("POST", LIKES, "").statusCode()).isEqualTo(503);

        await().until(() ->
                gateway.status().reachesAllCells() && !gateway.status().isHealthy());
    }

    @Test
    void gatewayWithoutAUrlInTheKeyRegionIsUnhealthy() {
        start("ap");
        String added = TestCells.adminUrl(cell.start(cell.config("ap").with("cell", "a")));
        eventually(() -> assertRejected(ann.call("POST", LIKES, "", KEY, "k")));

        assertThat(gateway.status().isHealthy()).isFalse();
        assertThat(gateway.status().settingMismatches())
                .singleElement()
                .asString()
                .contains("likewise cells urls");

        cell.get("eu").cell().mergeMap(gateway.map().withUrls("a", List.of(added)));
        eventually(() -> assertExecutedIn("ap", ann.ok("POST", LIKES, "", KEY, "l")));
        assertThat(gateway.status().isHealthy()).isTrue();
    }
}
