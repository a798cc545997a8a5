package dev.likewise.node;

import static dev.likewise.node.TestCluster.count;
import static dev.likewise.node.TestCluster.tap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.common.Trees;
import dev.likewise.crdt.ClusterId;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.runtime.disk.DataFiles;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** One node founds a cluster. All others join it, also after the loss of a disk. */
@Slow
class InitAndJoinTest {
    private static final int LIKES = 200;

    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    Path dir;

    @Test
    void nodeWithLostDiskNeverServesAnEmptyCount() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            NodeConfig same = cluster.config("eu").with("link-timeout", "5s");
            cluster.bootstrap(same);
            TestCluster.await(IntStream.range(0, LIKES)
                    .mapToObj(i -> tap(us, "p", "u" + i, true))
                    .toList());
            cluster.stop("eu");
            Trees.remove(dir.resolve("eu"));
            us.faults().orElseThrow().putLinkFault("eu/eu-1", LinkFault.PARTITION);

            try (Node eu = Node.start(same)) {
                await().until(() -> eu.view().peers().stream()
                        .anyMatch(peer -> !peer.reason().isEmpty()));
                HttpResponse<String> partitioned = read(eu);
                assertThat(partitioned.statusCode()).isEqualTo(503);
                assertThat(partitioned.headers().firstValue("Cache-Control").orElse("no-store"))
                        .contains("no-store");
                assertThat(eu.writes().rejection())
                        .hasValueSatisfying(why -> assertThat(why).contains("initial sync is in progress"));
                us.faults().orElseThrow().healLink("eu/eu-1");

                HttpResponse<String> first = await().until(() -> read(eu), response -> response.statusCode() == 200);
                assertThat(first.body()).contains("\"count\":" + LIKES + ",");
                assertThat(count(eu, "p")).isEqualTo(LIKES);
            }
        }
    }

    /** The cluster does not know the node's name, but has its address as a peer. */
    @Test
    void newPeerlessNodeJoinsAClusterThatDialsItOnlyOnRequest() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            String address = freeAddresses(1).get(0);
            NodeConfig peerless = cluster.config("us").with("gossip", address);
            Node eu = cluster.bootstrap("eu");
            TestCluster.await(IntStream.range(0, LIKES)
                    .mapToObj(i -> tap(eu, "p", "u" + i, true))
                    .toList());
            cluster.stop("eu");
            Node dialing = cluster.start(cluster.config("eu").with("peer", address));

            try (Node us = Node.start(TestCluster.foundIfFirst(peerless))) {
                ClusterId existing = dialing.view().members().cluster();
                await().untilAsserted(() -> assertThat(us.view().health().toString())
                        .contains("LikewiseClusterConflict", "cluster join " + existing));
                us.retirements()
                        .join(existing, false, false)
                        .toCompletableFuture()
                        .get();
                await().until(() -> us.view().members().cluster().equals(existing));
                HttpResponse<String> served =
                        await().ignoreExceptions().until(() -> read(us), response -> response.statusCode() != 503);

                assertThat(served.body()).contains("\"count\":" + LIKES + ",");
                assertThat(us.view().notReady()).isEmpty();
            }
        }
    }

    /** A restored backup is such a node, and may have the data of users who have since been erased. */
    @Test
    void founderWhosePeersAreInAnotherClusterServesNoData() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            String address = freeAddresses(1).get(0);
            Node eu = cluster.bootstrap(cluster.config("eu").with("gossip", address));
            TestCluster.await(List.of(tap(eu, "p", "bob", true)));
            NodeConfig config = cluster.config("us").with("peer", address).with("redis", "127.0.0.1:0");
            Node.initialize(config);

            try (Node us = Node.start(config);
                    Jedis redis = new Jedis(
                            "127.0.0.1", us.redisAddress().orElseThrow().getPort())) {
                await().until(() -> us.view().notReady().orElse("").contains("its peers are in another"));

                for (String path : List.of("/v1/posts/p/likes", "/v1/posts/p/likers", "/v1/posts/p/likers/ann")) {
                    HttpResponse<String> response = read(us, path);
                    assertThat(response.statusCode()).as(path).isEqualTo(503);
                    assertThat(response.body()).contains("its peers are in another");
                }
                assertThatThrownBy(() -> redis.scard("p")).hasMessageStartingWith("LOADING");
                assertThat(read(us, "/v1/posts/p/vector").statusCode())
                        .as("an operator compares the counts of both sides")
                        .isEqualTo(200);
            }
        }
    }

    private HttpResponse<String> read(Node node) throws IOException, InterruptedException {
        return read(node, "/v1/posts/p/likes");
    }

    private HttpResponse<String> read(Node node, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + node.httpAddress().getPort() + path);
        return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }

    @Test
    void founderServesAtOnceAndItsPeersJoinIt() throws Exception {
        List<String> regions = List.of("us", "eu", "ap");
        List<String> gossip = freeAddresses(regions.size());
        try (TestCluster cluster = new TestCluster(dir)) {
            List<Node> nodes = new ArrayList<>();
            for (int i = 0; i < regions.size(); i++) {
                // As in compose.yaml, one list has all nodes, including the node itself.
                NodeConfig config = cluster.config(regions.get(i))
                        .with("gossip", gossip.get(i))
                        .with("peer", gossip.toArray(new String[0]));
                if (i == 0) {
                    Node.initialize(config);
                }
                nodes.add(cluster.bootstrap(config));
                tap(nodes.get(i), "p", regions.get(i), true).get();
            }

            await().until(() -> nodes.stream().allMatch(node -> count(node, "p") == nodes.size()));
            ClusterId founded = ClusterId.foundedBy(nodes.get(0).view().self());
            assertThat(nodes).allMatch(node -> node.view().members().cluster().equals(founded));
        }
    }

    @Test
    void initFinishesAfterACrashBeforeItsLastStep() {
        try (TestCluster cluster = new TestCluster(dir)) {
            NodeConfig config = cluster.config("us");
            Node.initialize(config);
            new DataFiles(config.data()).write("joining", List.of());

            Node.initialize(config);

            assertThat(cluster.start(config).view().notReady()).isEmpty();
        }
    }

    @Test
    void initRejectsANodeThatHasBegunToJoin() {
        try (TestCluster cluster = new TestCluster(dir)) {
            cluster.bootstrap("us");
            NodeConfig config = cluster.config("eu");
            cluster.bootstrap(config);
            cluster.stop("eu");
            new DataFiles(config.data()).write("joining", List.of());

            assertThatThrownBy(() -> Node.initialize(config)).hasMessageContaining("already belongs to a cluster");
        }
    }

    private static List<String> freeAddresses(int n) {
        return Stream.generate(() -> "127.0.0.1:" + FreePorts.next()).limit(n).toList();
    }
}
