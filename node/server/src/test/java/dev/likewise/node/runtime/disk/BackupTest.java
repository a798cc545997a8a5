package dev.likewise.node.runtime.disk;

import static dev.likewise.node.TestCluster.awaitTotals;
import static dev.likewise.node.TestCluster.likes;
import static dev.likewise.node.TestCluster.total;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.common.CheckedText;
import dev.likewise.common.Trees;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.Node;
import dev.likewise.node.Node.StartException;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Backups.Backup;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.runtime.disk.QuarantinedStore.RecoveryState;
import dev.likewise.node.runtime.disk.Restore.Restored;
import dev.likewise.node.runtime.store.DataDirectory;
import dev.likewise.node.security.CapturedLog;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backs up real nodes while they accept taps, and restores them. */
@Slow
class BackupTest {
    @TempDir
    Path dir;

    private Backup backUp(Node node, String name) {
        return TestCluster.backUp(node, dir.resolve(name));
    }

    private Path data(String region) {
        return dir.resolve(region);
    }

    private Restore restore(String backup, String region) {
        return new Restore(dir.resolve(backup), data(region));
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
        }
    }

    /** This node will stop during a partition, when it should not wait for acknowledgments that cannot arrive. */
    private static Node bootstrapWithShortShutdown(TestCluster cluster, String region) {
        return cluster.bootstrap(cluster.config(region).with("drain-timeout", "200ms"));
    }

    private static void partition(TestCluster cluster, String region, String... peers) {
        for (String peer : peers) {
            cluster.get(region).faults().orElseThrow().putLinkFault(peer, LinkFault.PARTITION);
        }
    }

    /**
     * The node is partitioned before the backup, which thus has taps that no peer has. It loses its disk before the
     * heal.
     */
    @Test
    void restoreRecoversBackupOnlyWritesAndLosesNoReplicatedOnes() throws Exception {
        try (CapturedLog log = new CapturedLog();
                TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node eu = bootstrapWithShortShutdown(cluster, "eu");
            Node ap = cluster.bootstrap("ap");
            likes(eu, 0, 200);
            likes(us, 200, 250);
            cluster.awaitConverged();
            ReplicaId old = eu.view().self();
            partition(cluster, "eu", "us", "ap");
            likes(eu, 250, 300);
            // Both sides like these, and count them once in the end.
            likes(us, 280, 290);

            Backup backup = backUp(eu, "backup");
            likes(eu, 300, 320);
            cluster.stop("eu");
            Trees.remove(data("eu"));
            Restored restored = restore("backup", "eu").run();
            Node again = cluster.start(cluster.config("eu"));
            TestCluster.join(again, us);

            assertThat(backup.replica()).isEqualTo(old);
            assertThat(restored.replica()).isEqualTo(old);
            assertThat(restored.at()).isEqualTo(backup.at());
            assertThat(restored.cluster()).isEqualTo("test");
            assertThat(again.view().self()).isNotEqualTo(old);
            awaitTotals(300, us, again, ap);
            cluster.awaitConverged();
            await().until(() -> again.writes().rejection().isEmpty());
            likes(again, 300, 330);
            awaitTotals(330, us, again, ap);
            await().until(() -> us.view().members().isRetired(old));

            await().until(() -> log.holds("40 writes recovered, 10 superseded, 0 withheld"));
            await().untilAsserted(
                            () -> assertThat(data("eu").resolve("quarantined")).isEmptyDirectory());
        }
    }

    /** The backup has everything that was acknowledged before it started, and no partial taps. */
    @Test
    void aBackupUnderTrafficHoldsWhatWasAcknowledgedBeforeItAndCountsExactly() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            likes(us, 0, 500);
            ReplicaId old = us.view().self();
            AtomicBoolean enough = new AtomicBoolean();
            AtomicBoolean failed = new AtomicBoolean();
            Thread traffic = new Thread(() -> {
                try {
                    for (int user = 500; !enough.get(); user += 20) {
                        likes(us, user, user + 20);
                    }
                } catch (Exception e) {
                    failed.set(true);
                }
            });
            traffic.start();
            await().until(() -> total(us) > 600);
            long before = total(us);
            Backup backup = backUp(us, "backup");
            long after = total(us);
            await().until(() -> total(us) > after + 100);
            enough.set(true);
            traffic.join();
            cluster.stop("us");
            Trees.remove(data("us"));
            new Restore(dir.resolve("backup"), data("us")).run();
            Node again = cluster.start(cluster.config("us"));

            assertThat(failed).isFalse();
            assertThat(backup.files().stream().mapToLong(file -> file.bytes()).sum())
                    .isEqualTo(Trees.bytes(dir.resolve("backup")));
            assertThat(again.view().self()).isNotEqualTo(old);
            assertThat(again.view().members().isRetired(old)).isTrue();
            assertThat(total(again)).isBetween(before, after);
            // Each of them may or may not have liked already; the counts are exact whatever the backup captured.
            likes(again, 0, (int) after);
            assertThat(total(again)).isEqualTo(after);
            assertThat(again.view().notReady()).isEmpty();
        }
    }

    @Test
    void aNodeWhosePeersAreAllGoneKeepsWhatTheBackupHas() throws Exception {
        ReplicaId gone;
        ReplicaId old;
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node eu = cluster.bootstrap("eu");
            likes(us, 0, 100);
            likes(eu, 100, 200);
            cluster.awaitConverged();
            old = eu.view().self();
            gone = us.view().self();
            backUp(eu, "backup");
        }
        Trees.remove(data("us"));
        Trees.remove(data("eu"));
        Restored restored = new Restore(dir.resolve("backup"), data("eu")).run();

        try (TestCluster cluster = new TestCluster(dir)) {
            Node again = cluster.start(cluster.config("eu"));

            assertThat(again.view().self()).isNotEqualTo(old);
            assertThat(again.view().members().cluster()).isEqualTo(restored.clusterId());
            assertThat(again.view().members().retired()).containsExactlyInAnyOrder(gone, old);
            awaitTotals(200, again);
            likes(again, 150, 250);
            awaitTotals(250, again);
            assertThat(QuarantinedStore.all(data("eu"))).isEmpty();

            Node us = cluster.start(cluster.config("us"));
            await().until(() -> us.writes().rejection().isEmpty());
            likes(us, 250, 260);
            awaitTotals(260, us, again);
            cluster.awaitConverged();
        }
    }

    /** Users 0 to 139 are in the backup of us, 0 to 99 and 120 to 179 in that of eu. */
    private void backUpDuringAPartition() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = bootstrapWithShortShutdown(cluster, "us");
            Node eu = bootstrapWithShortShutdown(cluster, "eu");
            likes(us, 0, 100);
            cluster.awaitConverged();
            partition(cluster, "eu", "us");
            likes(us, 100, 140);
            likes(eu, 120, 180);
            backUp(us, "backup-us");
            backUp(eu, "backup-eu");
        }
    }

    /** All disks are lost. The backups were made during a partition, so each has taps that the other lacks. */
    @Test
    void clusterIsRestoredFromItsRegionsBackups() throws Exception {
        backUpDuringAPartition();
        Trees.remove(data("us"));
        Trees.remove(data("eu"));
        restore("backup-us", "us").run();
        restore("backup-eu", "eu").run();
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.start(cluster.config("us"));
            awaitTotals(140, us);
            Node eu = cluster.start(cluster.config("eu"));
            TestCluster.join(eu, us);

            awaitTotals(180, us, eu);
            cluster.awaitConverged();
            await().until(() -> eu.writes().rejection().isEmpty());
            likes(eu, 170, 200);
            awaitTotals(200, us, eu);
        }
    }

    /** Leaves a node as if it had just given up its store for that of a member, which is then lost. */
    private void giveUpStore(String region) {
        ReplicaId self = DataDirectory.identity(data(region)).replica();
        MemberTable members = DataDirectory.members(data(region)).withRetired(self);
        Rebootstrap.begin(new DataFiles(data(region)), self, new Successor("retired", members, Successor.Mode.JOIN));
    }

    @Test
    void nodeWithoutADonorKeepsItsQuarantinedStore() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            cluster.bootstrap("us");
            Node eu = cluster.bootstrap("eu");
            likes(eu, 0, 50);
            cluster.awaitConverged();
        }
        giveUpStore("eu");
        try (TestCluster cluster = new TestCluster(dir)) {
            Node again = cluster.start(cluster.config("eu"));

            assertThat(again.view().notReady()).isPresent();
            assertThat(again.writes().rejection()).isPresent();
            assertThatThrownBy(() -> backUp(again, "other"))
                    .hasRootCauseMessage(
                            "this node has not completed its initial sync or rebuild: use another node, or see 'likewise status'");
            assertThat(QuarantinedStore.all(data("eu")).get(0).recovery()).isEqualTo(RecoveryState.NOT_YET);
            String incarnation = QuarantinedStore.all(data("eu")).get(0).incarnation();
            assertThatThrownBy(() -> QuarantinedStore.remove(data("eu"), incarnation))
                    .isInstanceOf(DiskException.class)
                    .hasMessageContaining("has writes that have not been recovered");
        }
    }

    /** A write to an existing file does not change the time of its directory. */
    @Test
    void volumeSnapshotIsDatedByItsLastWrite() throws Exception {
        Instant beforeLastWrite;
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            beforeLastWrite = Instant.now().minusSeconds(1);
            likes(us, 0, 10);
        }
        Files.setLastModifiedTime(data("us").resolve("db"), FileTime.from(beforeLastWrite.minusSeconds(3600)));

        assertThat(new Restore(data("us"), dir.resolve("restored")).run().at()).isAfter(beforeLastWrite);
    }

    /** Each has quarantined its store and waits for the other. */
    @Test
    void restoringAQuarantinedStoreResolvesMutualWaiting() throws Exception {
        backUpDuringAPartition();
        giveUpStore("us");
        giveUpStore("eu");
        try (TestCluster cluster = new TestCluster(dir)) {
            assertThat(cluster.start(cluster.config("us")).writes().rejection()).isPresent();
            assertThat(cluster.start(cluster.config("eu")).writes().rejection()).isPresent();
        }
        QuarantinedStore quarantined = QuarantinedStore.all(data("us")).get(0);
        Path store = data("us").resolve("quarantined").resolve(quarantined.incarnation());
        assertThatThrownBy(() -> new Restore(data("us"), data("us")))
                .hasMessageContaining("restore '" + store + "' instead");
        Restore.Restored restored = new Restore(store, data("us")).run();
        assertThat(quarantined.replica())
                .hasValueSatisfying(replica -> assertThat(replica.toString())
                        .isEqualTo(restored.replica().toString()));
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.start(cluster.config("us"));
            awaitTotals(140, us);
            Node eu = cluster.start(cluster.config("eu"));

            TestCluster.join(eu, us);
            awaitTotals(180, us, eu);
            cluster.awaitConverged();
        }
    }

    /** Crashes after each step in turn. No node starts on the partial restore, and the second attempt succeeds. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void crashedRestoreCanBeRerun(int steps) throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            likes(us, 0, 50);
            ReplicaId old = us.view().self();
            backUp(us, "backup");
            cluster.stop("us");
            Trees.remove(data("us"));
            crashAfter(steps);
            NodeConfig config = cluster.config("us");
            assertThatThrownBy(() -> Node.start(config))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("run 'likewise restore' again");

            new Restore(dir.resolve("backup"), data("us")).run();
            assertThat(names(data("us"))).containsExactly("db");
            Node again = cluster.start(config);
            assertThat(again.view().self()).isNotEqualTo(old);
            awaitTotals(50, again);
        }
    }

    private void crashAfter(int steps) throws IOException {
        Files.createDirectories(data("us"));
        Restore restore = restore("backup", "us");
        Files.createFile(data("us").resolve("restoring"));
        if (steps > 0) {
            restore.copy();
            // As if the first attempt had used another backup, which had a key.
            Files.writeString(data("us").resolve("visitor.key"), "another key");
        }
        if (steps == 1) {
            // In the middle of the step.
            Files.delete(data("us").resolve("restoring.new/db/CURRENT"));
        }
        if (steps > 2) {
            Restored restored = restore.found(Loss.NONE);
            if (steps > 3) {
                restore.install(List.of(), restored);
            }
        }
    }

    @Test
    void invalidBackupOrNonEmptyTargetIsRejectedUnchanged() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            likes(us, 0, 5);
            Path backup = dir.resolve("backup");
            backUp(us, "backup");
            Path full = Files.createDirectories(dir.resolve("full"));
            Files.writeString(full.resolve("letters"), "");

            assertThatThrownBy(() -> new Restore(backup, data("us")).run())
                    .isInstanceOf(DiskException.class)
                    .hasMessageContaining("holds a node's store: stop that node if it runs");
            assertThatThrownBy(() -> new Restore(backup, full).run())
                    .isInstanceOf(DiskException.class)
                    .hasMessageContaining("is not empty, it holds 'letters': specify an empty directory");
            assertThatThrownBy(() -> new Restore(data("us"), dir.resolve("new")).run())
                    .isInstanceOf(DiskException.class)
                    .hasMessageContaining("is in use by another process");
            assertThatThrownBy(() -> new Restore(full, dir.resolve("new")).run())
                    .isInstanceOf(DiskException.class)
                    .hasMessageContaining("is not a backup (it has no file 'backup')");
            assertThatThrownBy(() -> new Restore(dir.resolve("nowhere"), dir.resolve("new")).run())
                    .isInstanceOf(DiskException.class)
                    .hasMessageContaining("is not a backup (there is no such directory)");
            Files.write(backup.resolve("backup"), CheckedText.encode(List.of("likewise backup 2")));
            assertThatThrownBy(() -> new Restore(backup, dir.resolve("new")).run())
                    .isInstanceOf(DiskException.class)
                    .hasMessageContaining("another version wrote it");
            assertThat(dir.resolve("new")).doesNotExist();
            assertThat(names(full)).containsExactly("letters");
            likes(us, 5, 10);
            awaitTotals(10, us);
        }
    }

    @Test
    void concurrentRestoreIsRejected() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            likes(us, 0, 5);
            Path backup = dir.resolve("backup");
            backUp(us, "backup");
            Path data = Files.createDirectories(dir.resolve("new"));
            try (var channel = FileChannel.open(
                            data.resolve("restoring"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    var lock = channel.lock()) {
                assertThat(lock.isValid()).isTrue();
                assertThatThrownBy(() -> new Restore(backup, data).run())
                        .isInstanceOf(DiskException.class)
                        .hasMessageContaining("is in use by another restore");
                assertThat(names(data)).containsExactly("restoring");
            }
            new Restore(backup, data).run();
            assertThat(names(data)).containsExactly("db");
        }
    }

    @Test
    void backupHasAListAManifestAndTheStore() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            likes(us, 0, 5);
            backUp(us, "monday");

            assertThat(names(dir.resolve("monday"))).containsExactly("SHA256SUMS", "backup", "db");
            assertThat(Files.readAllLines(dir.resolve("monday/backup")))
                    .startsWith(
                            "likewise backup 1",
                            "cluster test",
                            "cluster-id " + us.view().members().cluster(),
                            "replica " + us.view().self());
            assertThat(names(data("us"))).doesNotContain("backup.new");
        }
    }

    @Test
    void interruptedDownloadKeepsNodesOutUntilTheRestoreIsRepeated() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            backUp(cluster.bootstrap("us"), "monday");
            Files.createDirectories(Restore.downloadDirectory(data("eu")).resolve("db"));

            assertThatThrownBy(() -> cluster.bootstrap("eu")).hasMessageContaining("holds an unfinished restore");
            new Restore(dir.resolve("monday"), data("eu")).run();
            assertThat(names(data("eu"))).containsExactly("db");
        }
    }

    @Test
    void foreignBackupNewDirectoryIsKept() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Path foreign = Files.createDirectories(data("us").resolve("backup.new/photos"));

            assertThatThrownBy(() -> cluster.start(cluster.config("us").with("peer", "127.0.0.1:1")))
                    .hasMessageContaining("backup.new' exists without a store");
            assertThatThrownBy(() -> cluster.bootstrap("us")).hasMessageContaining("holds no store, but 'backup.new'");
            assertThat(foreign).exists();
        }
    }

    /** Otherwise the files that a killed node's backup has linked would occupy space forever. */
    @Test
    void leftoversOfAnInterruptedBackupAreRemovedAtStartup() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            likes(cluster.bootstrap("us"), 0, 5);
            cluster.stop("us");
            Path left = Files.createDirectories(data("us").resolve("backup.new/db"));
            Files.writeString(left.resolve("000007.sst"), "rows");
            Node us = cluster.start(cluster.config("us"));

            assertThat(data("us").resolve("backup.new")).doesNotExist();
            awaitTotals(5, us);
        }
    }
}
