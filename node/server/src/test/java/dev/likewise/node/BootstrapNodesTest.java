package dev.likewise.node;

import static dev.likewise.node.TestCluster.count;
import static dev.likewise.node.TestCluster.tap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.common.Trees;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.config.NodeConfig;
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
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that are started with {@code --bootstrap}, both for the first time and after the loss of a disk. */
@Slow
class BootstrapNodesTest {
    private static final int LIKES = 200;

    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    Path dir;

    @Test
    void nodeWithLostDiskNeverServesAnEmptyCount() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            NodeConfig same = cluster.config("eu").with("bootstrap", "true").with("link-timeout", "5s");
            cluster.start(same);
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
                        .hasValueSatisfying(why -> assertThat(why).contains("has not reached a peer with data"));
                us.faults().orElseThrow().healLink("eu/eu-1");

                HttpResponse<String> first = await().until(() -> read(eu), response -> response.statusCode() == 200);
                assertThat(first.body()).contains("\"count\":" + LIKES + ",");
                assertThat(count(eu, "p")).isEqualTo(LIKES);
            }
        }
    }

    /** The first node of a cluster often has no peers in its command, because the others dial it. */
    @Test
    void peerlessNodeThatPurgedAloneAfterLosingItsDiskRejoinsItsCluster() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            NodeConfig same = cluster.config("us")
                    .with("bootstrap", "true")
                    .with("gossip", freeAddresses(1).get(0))
                    .with("link-timeout", "2s")
                    .with("tap-age-limit", "0ms")
                    .with("purge-interval", "20ms");
            Node first = cluster.start(same);
            Node eu = cluster.bootstrap("eu");
            ReplicaId healthy = eu.view().self();
            TestCluster.await(IntStream.range(0, LIKES)
                    .mapToObj(i -> tap(i % 2 == 0 ? first : eu, "p", "u" + i, true))
                    .toList());
            cluster.awaitConverged();
            cluster.stop("us");
            Trees.remove(dir.resolve("us"));
            eu.faults().orElseThrow().putLinkFault("us/us-1", LinkFault.PARTITION);
            Node us = cluster.start(same);
            TestCluster.await(List.of(tap(us, "p", "alone", true), tap(us, "p", "purged", false)));
            await().until(() -> us.view().shards().stream()
                    .anyMatch(shard -> shard.tombstones().purged() > 0));

            eu.faults().orElseThrow().healLink("us/us-1");

            await().ignoreExceptions().until(() -> count(us, "p") == LIKES + 1 && count(eu, "p") == LIKES + 1);
            await().until(() -> eu.view()
                    .members()
                    .active()
                    .equals(Set.of(healthy, us.view().self())));
            assertThat(eu.view().self()).isEqualTo(healthy);
        }
    }

    /** The cluster does not know the node's name, but has its address as a peer. */
    @Test
    void newPeerlessNodeJoinsAClusterThatDialsItOnlyOnRequest() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            String address = freeAddresses(1).get(0);
            NodeConfig peerless = cluster.config("us").with("bootstrap", "true").with("gossip", address);
            Node eu = cluster.bootstrap("eu");
            TestCluster.await(IntStream.range(0, LIKES)
                    .mapToObj(i -> tap(eu, "p", "u" + i, true))
                    .toList());
            cluster.stop("eu");
            Node dialing = cluster.start(cluster.config("eu").with("peer", address));

            try (Node us = Node.start(peerless)) {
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

    private HttpResponse<String> read(Node node) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + node.httpAddress().getPort() + "/v1/posts/p/likes");
        return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }

    @Test
    void threeNodesStartedTogetherBootstrapACluster() throws Exception {
        List<String> regions = List.of("us", "eu", "ap");
        List<String> gossip = freeAddresses(regions.size());
        try (TestCluster cluster = new TestCluster(dir)) {
            List<Node> nodes = new ArrayList<>();
            try {
                for (int i = 0; i < regions.size(); i++) {
                    // As in compose.yaml, one list has all nodes, including the node itself.
                    nodes.add(Node.start(cluster.config(regions.get(i))
                            .with("bootstrap", "true")
                            .with("gossip", gossip.get(i))
                            .with("peer", gossip.toArray(new String[0]))));
                }
                await().until(() ->
                        nodes.stream().allMatch(node -> node.view().notReady().isEmpty()));
                TestCluster.await(nodes.stream()
                        .map(node -> tap(node, "p", node.view().self().region(), true))
                        .toList());
                await().until(() -> nodes.stream().allMatch(node -> count(node, "p") == nodes.size()));
            } finally {
                nodes.forEach(Node::close);
            }
        }
    }

    @Test
    void bootstrapNodeThatHasMetNoPeerRemainsOneAfterRestart() {
        try (TestCluster cluster = new TestCluster(dir)) {
            NodeConfig lonely = cluster.config("us").with("bootstrap", "true").with("peer", "127.0.0.1:1");
            Node.start(lonely).close();
            try (Node again = Node.start(lonely)) {
                assertThat(again.view().isJoining()).isTrue();
            }

            try (Node alone = Node.start(lonely.with("peer"))) {
                assertThat(alone.view().notReady()).isEmpty();
            }
        }
    }

    private static List<String> freeAddresses(int n) {
        return Stream.generate(() -> "127.0.0.1:" + FreePorts.next()).limit(n).toList();
    }
}
