package dev.likewise.node;

import static dev.likewise.node.TestCluster.count;
import static dev.likewise.node.TestCluster.tap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that retain almost none of their logs, so that a node that was offline catches up by snapshot. */
@Slow
class CatchUpTest {

    @TempDir
    Path dir;

    private static NodeConfig withMinimalRetention(NodeConfig config) {
        return config.with("log-retention-bytes", "0")
                .with("tap-age-limit", "0ms")
                .with("purge-interval", "50ms")
                .with("snapshot-chunk-rows", "50");
    }

    private static Node bootstrap(TestCluster cluster, String region) {
        return cluster.bootstrap(withMinimalRetention(cluster.config(region)));
    }

    private static List<CompletableFuture<WriteResult>> taps(Node node, int from, int to) {
        List<CompletableFuture<WriteResult>> responses = new ArrayList<>();
        for (int user = from; user < to; user++) {
            responses.add(tap(node, "p" + user % 7, "u" + user, true));
        }
        return responses;
    }

    private static long total(Node node) {
        long total = 0;
        for (int post = 0; post < 7; post++) {
            total += count(node, "p" + post);
        }
        return total;
    }

    private static boolean hasTrimmed(Node node) {
        return node.view().shards().stream().allMatch(shard -> shard.unsentDeltas() == 0);
    }

    @Test
    void offlineRegionConvergesAfterTheLogWasTrimmed() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = bootstrap(cluster, "us");
            Node eu = bootstrap(cluster, "eu");
            bootstrap(cluster, "ap");
            TestCluster.await(taps(us, 0, 100));
            cluster.awaitConverged();
            cluster.stop("ap");
            TestCluster.await(taps(us, 100, 1_500));
            TestCluster.await(taps(eu, 1_400, 2_500));
            await().until(() -> hasTrimmed(us) && hasTrimmed(eu));
            TestCluster.await(taps(us, 2_500, 2_600));
            Node ap = cluster.start(withMinimalRetention(cluster.config("ap")));
            TestCluster.await(taps(ap, 2_600, 2_700));
            cluster.awaitConverged();
            assertThat(total(ap)).isEqualTo(2_700);
            assertThat(total(us)).isEqualTo(2_700);
        }
    }

    @Test
    void regionAcceptsTapsWhileCatchingUp() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = bootstrap(cluster, "us");
            Node eu = bootstrap(cluster, "eu");
            cluster.awaitConverged();
            Node ap = bootstrap(cluster, "ap");
            cluster.awaitConverged();
            ap.faults().orElseThrow().putLinkFault("us", LinkFault.PARTITION);
            ap.faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION);
            TestCluster.await(taps(us, 0, 2_000));
            TestCluster.await(taps(eu, 1_000, 3_000));
            TestCluster.await(taps(ap, 500, 1_500));
            ap.faults().orElseThrow().healLink("us");
            ap.faults().orElseThrow().healLink("eu");
            List<CompletableFuture<WriteResult>> meanwhile = new ArrayList<>();
            int user = 3_000;
            while (user < 3_200 || pending(ap)) {
                meanwhile.addAll(taps(ap, user, user + 1));
                user++;
                TestCluster.await(meanwhile.subList(meanwhile.size() - 1, meanwhile.size()));
            }
            cluster.awaitConverged();
            assertThat(total(us)).isEqualTo(user);
            assertThat(total(ap)).isEqualTo(user);
        }
    }

    private static boolean pending(Node node) {
        return node.view().shards().stream().anyMatch(ShardView::pending);
    }

    @Test
    void emptyNodeJoinsFromASnapshotOfOnePeer() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = bootstrap(cluster, "us");
            TestCluster.await(taps(us, 0, 3_000));
            Node ap = cluster.start(withMinimalRetention(cluster.config("ap")));
            await().until(() -> ap.view().notReady().isEmpty());
            assertThat(total(ap)).isEqualTo(3_000);
            TestCluster.await(taps(ap, 3_000, 3_010));
            cluster.awaitConverged();
            assertThat(total(us)).isEqualTo(3_010);
            assertThat(snapshots(ap, "sink")).isEqualTo(ap.view().shards().size());
            assertThat(snapshots(us, "source")).isGreaterThanOrEqualTo(snapshots(ap, "sink"));
        }
    }

    private static double snapshots(Node node, String role) {
        return MeasuredCluster.scrape(node).sum("likewise_snapshots_total", "role", role, "outcome", "done");
    }

    @Test
    void tombstonesThatAllNodesHaveArePurged() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = bootstrap(cluster, "us");
            Node eu = bootstrap(cluster, "eu");
            // A node without known peers retains nothing for them, so eu would get a snapshot without the unlikes.
            await().until(() -> us.view().members().active().size() == 2);
            for (int round = 0; round < 50; round++) {
                TestCluster.await(List.of(tap(us, "p", "u" + round, true)));
                TestCluster.await(List.of(tap(us, "p", "u" + round, false)));
            }
            await().until(() -> purged(us) == 50 && purged(eu) == 50);
            assertThat(count(us, "p")).isZero();
            TestCluster.await(List.of(tap(eu, "p", "u1", true)));
            cluster.awaitConverged();
            assertThat(count(us, "p")).isOne();
            assertThat(MeasuredCluster.scrape(us).sum("likewise_tombstones_purged_total"))
                    .isEqualTo(50);
        }
    }

    private static long purged(Node node) {
        return node.view().shards().stream()
                .mapToLong(shard -> shard.tombstones().purged())
                .sum();
    }
}
