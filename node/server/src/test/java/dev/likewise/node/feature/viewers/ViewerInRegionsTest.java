package dev.likewise.node.feature.viewers;

import static dev.likewise.node.feature.viewers.ViewerClient.eventually;
import static dev.likewise.node.feature.viewers.ViewerClient.heal;
import static dev.likewise.node.feature.viewers.ViewerClient.partition;
import static dev.likewise.node.feature.viewers.ViewerClient.sketch;
import static dev.likewise.node.feature.viewers.ViewerClient.sketches;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.likewise.common.Trees;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.AuditReport;
import dev.likewise.node.api.Audits;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests three real regions over HTTP. */
@Slow
class ViewerInRegionsTest {
    private static final String POST = "hit";
    private static final List<String> REGIONS = List.of("us", "eu", "ap");

    @TempDir
    Path dir;

    private static Node start(TestCluster cluster, String region, String interval) {
        Node node = cluster.bootstrap(cluster.config(region).with("views-interval", interval));
        eventually(() -> assertThat(node.view().isJoining()).isFalse());
        return node;
    }

    /** Compares with a single sketch of the same viewers, whose estimate must match exactly, to detect lost writes. */
    private static void assertViewers(int viewers, Node... nodes) {
        long expected = sketch(POST, 0, viewers).estimate();
        assertThat(expected).isCloseTo(viewers, withinPercentage(2));
        for (Node node : nodes) {
            eventually(() -> assertThat(ViewerClient.of(node).viewers(POST)).isEqualTo(expected));
        }
    }

    @Test
    void millionViewersConvergeAcrossPartitionRestartAndDiskLoss() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = start(cluster, "us", "50ms");
            Node eu = start(cluster, "eu", "50ms");
            Node ap = start(cluster, "ap", "50ms");

            // All regions write concurrently, and each shares viewers with the next.
            List<Node> nodes = List.of(us, eu, ap);
            for (int first = 0; first < 600_000; first += 24_000) {
                for (int i = 0; i < nodes.size(); i++) {
                    int from = first + 8_000 * i;
                    ViewerClient.of(nodes.get(i)).view(POST, from, Math.min(600_000, from + 10_000));
                }
            }
            assertViewers(600_000, us, eu, ap);

            partition(ap, "us", "eu");
            ViewerClient.of(us).view(POST, 600_000, 700_000);
            ViewerClient.of(ap).view(POST, 680_000, 800_000);
            assertViewers(700_000, us, eu);
            heal(ap, "us", "eu");
            assertViewers(800_000, us, eu, ap);

            // These views are only in memory when the node shuts down.
            cluster.stop("eu");
            ViewerClient.of(start(cluster, "eu", "1h")).view(POST, 790_000, 850_000);
            cluster.stop("eu");
            eu = start(cluster, "eu", "50ms");
            assertViewers(850_000, us, eu, ap);

            // The last sketch of ap reaches only region us. The next incarnation of ap syncs from eu and writes without
            // it.
            partition(eu, "us", "ap");
            ViewerClient.of(ap).view(POST, 840_000, 920_000);
            assertViewers(920_000, us);
            ReplicaId lost = ap.view().self();
            cluster.stop("ap");
            Trees.remove(dir.resolve("ap"));
            partition(us, "ap");
            heal(eu, "ap");
            ap = start(cluster, "ap", "50ms");
            assertViewers(850_000, ap);
            ViewerClient.of(ap).view(POST, 910_000, 990_000);
            long before = sketch(POST, 0, 850_000).estimate();
            eventually(() ->
                    assertThat(ViewerClient.of(cluster.get("eu")).viewers(POST)).isGreaterThan(before));
            heal(us, "ap");
            heal(eu, "us");
            assertViewers(990_000, us, eu, ap);
            eventually(() -> assertThat(us.view().members().isRetired(lost)).isTrue());

            ViewerClient.of(us).view(POST, 980_000, 1_000_000);
            assertViewers(1_000_000, us, eu, ap);
            cluster.awaitConverged();
            for (String region : REGIONS) {
                Node node = cluster.get(region);
                eventually(() -> assertThat(sketches(node, POST)).hasSize(1));
                assertThat(sketches(node, POST).get(0).register().body().size()).isLessThan(8_500);
                String audit = node.audits()
                        .start(new Audits.Request(List.of(), false))
                        .id();
                eventually(() -> assertThat(node.audits().find(audit))
                        .hasValueSatisfying(report -> assertThat(report).matches(AuditReport::isClean)));
            }
        }
    }

    @Test
    void allRegionsShowSameTrendAndIgnoreImports() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            List<Node> nodes = REGIONS.stream().map(cluster::bootstrap).toList();
            long now = 1_000 * System.currentTimeMillis();
            BackdatedWrites.write(
                    nodes.get(0).writes(),
                    IntStream.range(0, 100)
                            .mapToObj(user -> new BackdatedWrite(
                                    RegisterKey.like("old", "u" + user),
                                    1,
                                    HybridTimestamp.ofMicros(now - 600_000_000)))
                            .toList());
            partition(nodes.get(2), "us", "eu");
            for (int i = 0; i < nodes.size(); i++) {
                TestCluster.await(List.of(
                        TestCluster.tap(nodes.get(i), "hot", "everywhere", true),
                        TestCluster.tap(nodes.get(i), "hot", "u" + i, true),
                        TestCluster.tap(nodes.get(i), "warm", "u" + i, i > 0)));
            }
            heal(nodes.get(2), "us", "eu");

            for (Node node : nodes) {
                eventually(() -> assertThat(ViewerClient.of(node)
                                .json("GET", "/v1/trending", "")
                                .get("posts"))
                        .hasToString("[{\"post\":\"hot\",\"likes_per_minute\":4,\"change\":4},"
                                + "{\"post\":\"warm\",\"likes_per_minute\":2,\"change\":2}]"));
            }
        }
    }
}
