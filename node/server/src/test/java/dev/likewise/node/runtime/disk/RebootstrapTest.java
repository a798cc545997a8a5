package dev.likewise.node.runtime.disk;

import static dev.likewise.node.TestCluster.awaitTotals;
import static dev.likewise.node.TestCluster.likes;
import static dev.likewise.node.TestCluster.total;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.common.Trees;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.runtime.store.Tampering;
import dev.likewise.testkit.Slow;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Disks of real nodes that are rolled back or copied, as by restored backups and cloned machines. */
@Slow
class RebootstrapTest {
    @TempDir
    Path dir;

    private static void partition(Node node, String... peers) {
        for (String peer : peers) {
            node.faults().orElseThrow().putLinkFault(peer, LinkFault.PARTITION);
        }
    }

    private static void heal(Node node, String... peers) {
        for (String peer : peers) {
            node.faults().orElseThrow().healLink(peer);
        }
    }

    private static void awaitNewIncarnation(Node node, ReplicaId old) {
        await().until(() -> !node.view().self().equals(old));
        await().until(() -> node.writes().rejection().isEmpty());
    }

    private void awaitDeleted(String region, String store) {
        DataFiles files = new DataFiles(dir.resolve(region));
        await().until(() -> files.unrecovered().isEmpty() && Files.notExists(files.quarantineDir(store)));
    }

    /** All nodes have 150 likes from eu, which then stops and is rolled back to a disk with 100 of them. */
    private ReplicaId rollBack(TestCluster cluster, Node eu) throws Exception {
        likes(eu, 0, 100);
        cluster.awaitConverged();
        ReplicaId old = eu.view().self();
        cluster.stop("eu");
        FileDamage.copy(dir.resolve("eu/db"), dir.resolve("kept"));
        likes(cluster.start(cluster.config("eu")), 100, 150);
        cluster.awaitConverged();
        cluster.stop("eu");
        Trees.remove(dir.resolve("eu/db"));
        FileDamage.copy(dir.resolve("kept"), dir.resolve("eu/db"));
        return old;
    }

    /**
     * While partitioned, it writes more deltas than the others saw before the rollback. The chain hash reveals the
     * fork.
     */
    @Test
    void rollbackWithNewWritesIsDetectedAndLosesNoAcknowledgedWrite() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node eu = cluster.bootstrap("eu");
            Node ap = cluster.bootstrap("ap");
            ReplicaId old = rollBack(cluster, eu);
            partition(us, "eu");
            partition(ap, "eu");
            Node again = cluster.start(cluster.config("eu"));
            assertThat(total(again)).isEqualTo(100);
            likes(again, 150, 350);
            heal(us, "eu");
            heal(ap, "eu");

            awaitNewIncarnation(again, old);
            awaitTotals(350, us, again, ap);
            cluster.awaitConverged();
            assertThat(us.view().members().isRetired(old)).isTrue();
            awaitDeleted("eu", old.incarnation());
        }
    }

    @Test
    void rollbackIsDetectedBeforeTheFirstWrite() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node eu = cluster.bootstrap("eu");
            ReplicaId old = rollBack(cluster, eu);
            Node again = cluster.start(cluster.config("eu"));

            awaitNewIncarnation(again, old);
            awaitTotals(150, us, again);
            likes(again, 150, 160);
            awaitTotals(160, us, again);
        }
    }

    @Test
    void wildcardAddressIsKept() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            cluster.bootstrap("us");
            Node eu = cluster.bootstrap("eu");
            int port = eu.gossipAddress().getPort();
            ReplicaId old = rollBack(cluster, eu);
            Node again =
                    cluster.start(cluster.config("eu").with("insecure", "true").with("gossip", "0.0.0.0:" + port));

            awaitNewIncarnation(again, old);
            assertThat(again.gossipAddress().getAddress()).matches(InetAddress::isAnyLocalAddress);
            assertThat(again.gossipAddress().getPort()).isEqualTo(port);
        }
    }

    @Test
    void copyOfADiskRejectsWritesOnceItHasMetItsOriginal() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node eu = cluster.bootstrap("eu");
            likes(eu, 0, 100);
            cluster.awaitConverged();
            ReplicaId old = eu.view().self();
            NodeConfig config = cluster.config("eu");
            cluster.stop("eu");
            FileDamage.copy(dir.resolve("eu/db"), dir.resolve("clone/db"));
            Node first = cluster.start(config);
            likes(first, 100, 150);
            awaitTotals(150, us, first);

            try (Node clone =
                    Node.start(config.with("data", dir.resolve("clone").toString()))) {
                await().untilAsserted(() ->
                        assertThat(clone.writes().rejection().toString()).contains("runs on a copy"));

                likes(first, 150, 200);
                awaitTotals(200, us, first);
                assertThat(us.view().members().active())
                        .containsExactlyInAnyOrder(us.view().self(), old);
            }
        }
    }

    @Test
    void restoreRevivesNothingFromAnOlderStoreThatAwaitsRecovery() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            DataFiles files = new DataFiles(dir.resolve("us"));
            likes(cluster.bootstrap("us"), 0, 100);
            cluster.stop("us");
            FileDamage.copy(dir.resolve("us/db"), dir.resolve("older/db"));
            Node us = cluster.start(cluster.config("us")
                    .with("tap-age-limit", "0ms")
                    .with("purge-interval", "100ms")
                    .with("events-retention", "0ms"));
            TestCluster.tap(us, "p0", "u0", false).get();
            await().atMost(Duration.ofMinutes(3))
                    .until(() -> us.reads()
                            .registers(List.of(RegisterKey.like("p0", "u0")))
                            .get(0)
                            .isNone());
            cluster.stop("us");
            FileDamage.copy(dir.resolve("older"), files.quarantineDir("older"));
            files.markUnrecovered("older");
            Files.delete(dir.resolve("us/db/CURRENT"));

            new Restore(files.dir(), files.dir()).run();
            Node restored = cluster.start(cluster.config("us"));

            await().until(() -> files.unrecovered().isEmpty());
            assertThat(total(restored)).isEqualTo(99);
        }
    }

    /** An operator restores the old disk state next to a quarantined store of the same replica. */
    @Test
    void replicaIsQuarantinedEachTimeItReturns() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node eu = cluster.bootstrap("eu");
            ReplicaId old = rollBack(cluster, eu);
            awaitNewIncarnation(cluster.start(cluster.config("eu")), old);
            awaitDeleted("eu", old.incarnation());
            cluster.stop("eu");
            DataFiles first = new DataFiles(dir.resolve("eu/quarantined/" + old.incarnation()));
            FileDamage.copy(dir.resolve("kept"), first.dir().resolve("db"));
            first.write(Rebootstrap.WHY, List.of(old.toString(), "damaged"));
            first.write(DataFiles.DAMAGED, List.of("a bad block"));
            Trees.remove(dir.resolve("eu/db"));
            FileDamage.copy(dir.resolve("kept"), dir.resolve("eu/db"));

            Node again = cluster.start(cluster.config("eu"));
            awaitNewIncarnation(again, old);
            awaitTotals(150, us, again);
            awaitDeleted("eu", old.incarnation() + "-2");
            assertThat(QuarantinedStore.all(dir.resolve("eu")))
                    .allMatch(quarantined -> quarantined.recovery() == QuarantinedStore.RecoveryState.DONE)
                    .extracting(QuarantinedStore::incarnation)
                    .containsExactly(old.incarnation());
        }
    }

    @Test
    void singleNodeKeepsItsDataOnRebootstrap() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            likes(us, 0, 100);
            ReplicaId old = us.view().self();
            cluster.stop("us");
            Tampering.retire(dir.resolve("us"));
            Node again = cluster.start(cluster.config("us"));

            awaitNewIncarnation(again, old);
            assertThat(again.view().members().isRetired(old)).isTrue();
            awaitTotals(100, again);
            likes(again, 50, 120);
            awaitTotals(120, again);
        }
    }

    /** A required file cannot be written, as on a full disk. */
    @Test
    void failedRebootstrapServesReadsAndRetries() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node eu = cluster.bootstrap(cluster.config("eu").with("store-retry", "50ms"));
            likes(eu, 0, 100);
            cluster.awaitConverged();
            ReplicaId old = eu.view().self();
            Path obstacle = Files.createDirectories(dir.resolve("eu/rebootstrapping.new"));
            us.retirements().retire(old).toCompletableFuture().get();
            await().until(() -> eu.writes().rejection().isPresent());

            assertThat(eu.writes().rejection().orElseThrow()).contains("re-bootstrapping", "is retired");
            assertThat(total(eu)).isEqualTo(100);
            assertThat(eu.view().self()).isEqualTo(old);
            assertThat(Files.exists(dir.resolve("eu/quarantined"))).isFalse();
            Files.delete(obstacle);
            awaitNewIncarnation(eu, old);
            awaitTotals(100, us, eu);
        }
    }

    @Test
    void unwritableReportBlocksNoTapsAndIsWrittenLater() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node eu = cluster.bootstrap("eu");
            likes(eu, 0, 10);
            cluster.awaitConverged();
            ReplicaId old = eu.view().self();
            partition(us, "eu");
            likes(eu, 10, 700);
            partition(eu, "us");
            NodeConfig config = cluster.config("eu")
                    .with("peer", "127.0.0.1:" + us.gossipAddress().getPort());
            eu.close();
            Tampering.retire(dir.resolve("eu"));
            Path quarantined = Files.createDirectories(
                    dir.resolve("eu").resolve("quarantined").resolve(old.incarnation()));
            Path full = Files.createSymbolicLink(quarantined.resolve("report.jsonl.new"), Path.of("/dev/full"));
            heal(us, "eu");
            Node again = cluster.start(config);
            awaitNewIncarnation(again, old);
            likes(again, 700, 800);
            await().until(() -> total(again) > 110);
            assertThat(Files.exists(quarantined.resolve("report.jsonl"))).isFalse();
            Files.delete(full);

            awaitDeleted("eu", old.incarnation());
            awaitTotals(800, us, again);
        }
    }
}
