package dev.likewise.node;

import static dev.likewise.node.TestCluster.count;
import static dev.likewise.node.TestCluster.tap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.runtime.store.Tampering;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A region's disk silently loses likes, and anti-entropy restores them. */
@Slow
class SilentDataLossTest {
    private static final int USERS = 300;

    @TempDir
    Path dir;

    private static Node start(TestCluster cluster, NodeConfig config) {
        return cluster.bootstrap(config.with("anti-entropy-interval", "200ms"));
    }

    private static double mismatches(Node node) {
        return MeasuredCluster.scrape(node).sum("likewise_digest_mismatches_total");
    }

    private static boolean isLiked(Node node, RegisterKey key) {
        return node.reads().registers(List.of(key)).get(0).register().present();
    }

    /** The delay keeps deltas of both regions in flight, so that their applied vectors are never equal. */
    @Test
    void lostLikeIsRestoredWhileBothRegionsKeepWriting() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = start(cluster, oneShard(cluster.config("us")));
            start(cluster, oneShard(cluster.config("eu")));
            TestCluster.await(List.of(tap(us, "p1", "lost", true)));
            cluster.awaitConverged();
            cluster.stop("eu");
            RegisterKey lost = RegisterKey.like("p1", "lost");
            try (Tampering tampering = Tampering.with(dir.resolve("eu"))) {
                tampering.deleteRegister(lost);
            }
            us.faults()
                    .orElseThrow()
                    .putLinkFault(
                            "eu/eu-1", new LinkFault(LinkFault.Direction.BOTH, LinkFault.State.OPEN, 200, 0, 0, 0, 0));
            long restartedAt = System.nanoTime();
            Node eu = start(cluster, oneShard(cluster.config("eu")));
            AtomicInteger users = new AtomicInteger();

            await().pollInterval(Duration.ofMillis(10)).until(() -> {
                String user = "u" + users.incrementAndGet();
                TestCluster.await(List.of(tap(us, "p1", user, true), tap(eu, "p1", user, true)));
                return isLiked(eu, lost);
            });

            await().until(() -> count(us, "p1") == users.get() + 1 && count(eu, "p1") == users.get() + 1);
            await("the age is reset by a comparison").until(() -> {
                double sinceRestart = (System.nanoTime() - restartedAt) / 1e9;
                return MeasuredCluster.scrape(us).sum("likewise_anti_entropy_age_seconds") < sinceRestart;
            });
            cluster.stop("eu");
            await("the age grows without a peer")
                    .until(() -> MeasuredCluster.scrape(us).sum("likewise_anti_entropy_age_seconds") > 2);
        }
    }

    private static NodeConfig oneShard(NodeConfig config) {
        return config.with("shards", "1").with("writers", "1");
    }

    @Test
    void lostLikesAreRestoredFromAnotherRegionAndCountedOnce() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = start(cluster, cluster.config("us"));
            Node eu = start(cluster, cluster.config("eu"));
            List<CompletableFuture<WriteResult>> responses = new ArrayList<>();
            for (int user = 0; user < USERS; user++) {
                responses.add(tap(user % 2 == 0 ? us : eu, "p1", "u" + user, true));
            }
            TestCluster.await(responses);
            cluster.awaitConverged();
            RegisterKey own = RegisterKey.like("p1", "u0");
            RegisterKey others = RegisterKey.like("p1", "u1");
            cluster.stop("us");
            try (Tampering tampering = Tampering.with(dir.resolve("us"))) {
                tampering.deleteRegister(own);
                tampering.deleteRegister(others);
            }
            Node again = start(cluster, cluster.config("us"));

            await().until(() -> isLiked(again, own) && isLiked(again, others));
            // Either node may report the mismatch first, which it does at the end of the session.
            await().until(() -> mismatches(again) + mismatches(eu) > 0);
            assertThat(count(again, "p1")).isEqualTo(USERS);
            await().until(() -> count(again, "p1") == USERS && count(eu, "p1") == USERS);
            cluster.awaitConverged();
            assertThat(AuditRepairTest.audit(again).drift()).isEmpty();
            assertThat(again.reads().elementsAfter(Subject.post("p1"), "", 1_000))
                    .hasSize(USERS);
        }
    }
}
