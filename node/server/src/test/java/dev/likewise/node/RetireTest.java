package dev.likewise.node;

import static dev.likewise.node.TestCluster.count;
import static dev.likewise.node.TestCluster.likes;
import static dev.likewise.node.TestCluster.tap;
import static dev.likewise.node.TestCluster.total;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.api.NodeView.ShardDigest;
import dev.likewise.node.api.Retirements.Retired;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the permanent removal of replicas from a cluster of real nodes. */
@Slow
class RetireTest {
    @TempDir
    Path dir;

    private static Retired retire(Node asked, ReplicaId gone) throws Exception {
        return asked.retirements().retire(gone).toCompletableFuture().get();
    }

    private static boolean hasDerived(Node node, ReplicaId gone) {
        return node.view().digests().size() == 4 && node.view().members().isRetired(gone);
    }

    /** The disk is lost with its unreplicated writes, us had received more than ap, and both had the same likes. */
    @Test
    void regionsAgreeOnTheCountOfALostRegion() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node eu = cluster.bootstrap("eu");
            Node ap = cluster.bootstrap("ap");
            likes(eu, 0, 500);
            cluster.awaitConverged();
            ap.faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION);
            ap.faults().orElseThrow().putLinkFault("us", LinkFault.PARTITION);
            likes(eu, 500, 900);
            likes(ap, 400, 600);
            await().until(() -> total(us) == 900);
            ReplicaId gone = eu.view().self();
            cluster.stop("eu");

            assertThat(retire(ap, gone).safe())
                    .as("no other member has learned of the retirement")
                    .isFalse();
            ap.faults().orElseThrow().healLink("us");
            Retired known = retire(us, gone);
            assertThat(known.safe()).isTrue();
            assertThat(known.knownBy()).containsExactly(ap.view().self());
            cluster.awaitConverged();
            assertThat(total(us)).isEqualTo(900);
            assertThat(total(ap)).isEqualTo(900);
            assertThat(hasDerived(us, gone)).isTrue();
        }
    }

    @Test
    void deadMemberHoldsBackAsOfUntilItIsRetired() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            ReplicaId gone = cluster.bootstrap("eu").view().self();
            cluster.awaitConverged();
            cluster.stop("eu");
            Instant stopped = Instant.now();

            await().until(() -> us.view().freshness().stalenessMillis().get("eu") > 3_000);
            assertThat(us.view().freshness().asOf()).isBefore(stopped);
            HealthIssue issue = us.view().health().issues().get(0);
            assertThat(issue.detail()).contains("as_of cannot advance until eu/eu-1 is reachable.");
            assertThat(issue.steps())
                    .extracting(Step::command)
                    .noneMatch(command -> command.contains("cluster retire"));

            retire(us, gone);
            Instant retired = Instant.now();
            await().until(() -> us.view().freshness().asOf().isAfter(retired));
        }
    }

    /** Writes that the node accepted but had not replicated are not lost. */
    @Test
    void runningNodeBecomesANewReplicaWhenItLearnsOfItsRetirement() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node eu = cluster.bootstrap("eu");
            likes(eu, 0, 50);
            cluster.awaitConverged();
            ReplicaId gone = eu.view().self();
            eu.faults().orElseThrow().putLinkFault("us", LinkFault.PARTITION);
            likes(eu, 50, 70);
            retire(us, gone);
            eu.faults().orElseThrow().healLink("us");

            await().until(() -> !eu.view().self().equals(gone));
            await().until(() -> total(us) == 70);
            cluster.awaitConverged();
            await().until(() -> eu.writes().rejection().isEmpty());
            likes(eu, 70, 80);
            cluster.awaitConverged();
            assertThat(total(us)).isEqualTo(80);
            assertThat(us.view().members().isRetired(gone)).isTrue();
        }
    }

    @Test
    void retirementSurvivesRestart() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node eu = cluster.bootstrap("eu");
            likes(eu, 0, 50);
            cluster.awaitConverged();
            ReplicaId gone = eu.view().self();
            cluster.stop("eu");
            assertThat(retire(us, gone).safe())
                    .as("there is no other member to notify")
                    .isTrue();
            cluster.stop("us");
            Node again = cluster.start(cluster.config("us"));

            assertThat(again.view().members().isRetired(gone)).isTrue();
            assertThat(total(again)).isEqualTo(50);
            likes(again, 25, 75);
            assertThat(total(again)).isEqualTo(75);
        }
    }

    /** The counter entry changes from +2 −1 to +1, although no log has advanced. */
    @Test
    void digestsReflectTheDerivedEntry() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node eu = cluster.bootstrap("eu");
            for (boolean like : List.of(true, false, true)) {
                TestCluster.await(List.of(tap(eu, "p", "u", like)));
            }
            cluster.awaitConverged();
            List<ShardDigest> before = us.view().digests();
            ReplicaId gone = eu.view().self();
            cluster.stop("eu");
            retire(us, gone);

            await().until(() -> !us.view().digests().equals(before));
            assertThat(count(us, "p")).isEqualTo(1);
        }
    }

    @Test
    void emptyNodeRetiresItsPreviousIncarnationAndTheOldDiskRetiresNothing() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            NodeConfig oldDisk = cluster.config("eu").with("link-timeout", "5s");
            NodeConfig newDisk = oldDisk.with("data", dir.resolve("new").toString());
            ReplicaId first = cluster.bootstrap("eu").view().self();
            likes(cluster.get("eu"), 0, 50);
            cluster.awaitConverged();
            cluster.stop("eu");

            // The task survives a restart.
            Node.start(newDisk.with("peer", "127.0.0.1:1")).close();
            Node eu = cluster.start(newDisk);
            ReplicaId second = eu.view().self();
            await().until(() -> us.view().members().isRetired(first));
            TestCluster.awaitTotals(50, us, eu);
            assertThat(eu.view().warnings()).isEmpty();

            try (Node back = Node.start(oldDisk)) {
                await().untilAsserted(
                                () -> assertThat(back.view().health().issues().toString())
                                        .contains("a node with its name is running"));

                assertThat(back.view().self()).isEqualTo(first);
                assertThat(us.view().members().active())
                        .containsExactlyInAnyOrder(us.view().self(), second);
            }
        }
    }
}
