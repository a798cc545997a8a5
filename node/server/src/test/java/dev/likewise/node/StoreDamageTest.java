package dev.likewise.node;

import static dev.likewise.node.TestCluster.awaitTotals;
import static dev.likewise.node.TestCluster.likes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.AuditReport.AuditState;
import dev.likewise.node.api.Audits;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.runtime.disk.DataFiles;
import dev.likewise.node.runtime.disk.FileDamage;
import dev.likewise.node.runtime.disk.Loss;
import dev.likewise.node.runtime.disk.QuarantinedStore;
import dev.likewise.node.runtime.disk.Restore;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** How real nodes respond to damaged files. */
@Slow
class StoreDamageTest {

    private static final String DAMAGED = "LikewiseStoreDamaged";
    private static final String QUARANTINED = "LikewiseStoreQuarantined";

    @TempDir
    Path dir;

    private TestCluster cluster;

    @BeforeEach
    void open() {
        cluster = new TestCluster(dir);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** A write that no peer has is in both its register and its delta, so one damaged file cannot destroy it. */
    @ParameterizedTest
    @ValueSource(strings = {"registers", "log", "meta"})
    void rebuildSavesUnreplicatedWritesDespiteALostTable(String family) throws Exception {
        Node us = cluster.bootstrap("us");
        likes(us, 0, 100);
        awaitTotals(100, cluster.bootstrap("eu"));
        cluster.stop("eu");
        likes(us, 100, 300);
        TestCluster.tap(us, "p0", "u0", false).get();
        cluster.stop("us");
        Files.delete(largestTable("us", family));

        us = cluster.start(cluster.config("us"));
        awaitAlert(us, DAMAGED);
        assertThat(us.view().notReadable()).isPresent();
        Node eu = cluster.start(cluster.config("eu"));

        awaitTotals(299, us, eu);
        awaitAlert(us, QUARANTINED);
        assertThat(MeasuredCluster.scrape(us).sum("likewise_store_damaged")).isZero();
    }

    /** Without its log, the store is older than the peer knows it to be, like a volume snapshot. */
    @Test
    void nodeThatHasLostAWholeRunRebuildsAtItsAddress() throws Exception {
        loseTheLogOfARun();

        Node us = cluster.start(cluster.config("us"));

        awaitTotals(200, us, cluster.get("eu"));
        awaitAlert(us, QUARANTINED);
    }

    @Test
    void nodeThatHasLostAWholeRunAsksAtAnotherAddressAndItsAdviceWorks() throws Exception {
        loseTheLogOfARun();
        Node eu = cluster.get("eu");

        Node us = cluster.start(cluster.config("us").with("gossip", "127.0.0.1:" + FreePorts.next()));

        assertThat(awaitAlert(us, "LikewiseClusterConflict").steps())
                .extracting(Step::command)
                .singleElement(STRING)
                .contains("cluster join " + eu.view().members().cluster());
        assertThat(QuarantinedStore.all(dir.resolve("us"))).isEmpty();
        TestCluster.join(us, eu);
        awaitTotals(200, us, eu);
    }

    /** Crashes {@code us} after a run whose likes {@code eu} has received, and empties its write-ahead log. */
    private void loseTheLogOfARun() throws Exception {
        likes(cluster.bootstrap("us"), 0, 100);
        awaitTotals(100, cluster.bootstrap("eu"));
        cluster.stop("us");
        likes(cluster.bootstrap("us"), 100, 200);
        awaitTotals(200, cluster.get("eu"));
        FileDamage.saveCrashImage(dir.resolve("us"), dir.resolve("crashed"));
        cluster.stop("us");
        FileDamage.copy(dir.resolve("crashed"), dir.resolve("us"));
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(dir.resolve("us/db"), "*.wal")) {
            for (Path log : logs) {
                Files.write(log, new byte[0]);
            }
        }
    }

    @Test
    void loneNodeServesReadsAndStaysDamagedUntilTheFileIsIntactAgain() throws Exception {
        likes(cluster.bootstrap("us"), 0, 2_000);
        cluster.stop("us");
        Path table = largestTable("us", "registers");
        flipABit(table);

        awaitAlert(cluster.start(cluster.config("us")), DAMAGED);
        cluster.stop("us");
        Node us = cluster.start(withoutBackgroundChecks("us"));

        assertThat(us.view().notReady()).as("clients see no paths").contains("the store is damaged");
        assertThat(awaitAlert(us, DAMAGED).detail()).contains(table.toString());
        assertThat(us.view().health().nodes()).hasSize(1);
        assertThat(us.view().notReadable()).isEmpty();
        assertThat(TestCluster.total(us)).isEqualTo(2_000);
        assertThat(MeasuredCluster.scrape(us).sum("likewise_store_damaged")).isOne();

        cluster.stop("us");
        flipABit(table);
        likes(cluster.bootstrap("us"), 2_000, 2_001);
        awaitTotals(2_001, cluster.get("us"));
    }

    @Test
    void donorWithUnnoticedDamageOffersNoSnapshot() throws Exception {
        likes(cluster.bootstrap("us"), 0, 2_000);
        awaitTotals(2_000, cluster.bootstrap("eu"));
        cluster.stop("us");
        cluster.stop("eu");
        Files.delete(dir.resolve("us/db/CURRENT"));
        flipABit(largestTable("eu", "elements"));
        Node eu = cluster.start(withoutBackgroundChecks("eu"));
        assertThat(eu.view().notReady()).isEmpty();

        Node us = cluster.start(cluster.config("us"));

        ReplicaId damaged = us.view().self();
        awaitAlert(eu, DAMAGED);
        await().during(Duration.ofSeconds(2)).until(() -> us.view().self().equals(damaged));
        assertThat(QuarantinedStore.all(dir.resolve("us"))).isEmpty();
        assertThat(QuarantinedStore.all(dir.resolve("eu"))).isEmpty();
        assertThatThrownBy(() -> Node.start(cluster.config("us"))).hasMessageContaining("in use by another process");
    }

    @ParameterizedTest
    @CsvSource({"registers log, 0", "elements log, 0", "counters log, 0", "registers, 0", "registers elements log, 2999"
    })
    void restoreKeepsTheLikesOfAnyIntactFileAndCountsTheOthers(String families, int lost) throws Exception {
        likes(cluster.bootstrap("us"), 0, 3_000);
        TestCluster.tap(cluster.get("us"), "p0", "u0", false).get();
        cluster.stop("us");
        for (String family : families.split(" ", -1)) {
            for (Path table : tables("us", family)) {
                Files.delete(table);
            }
        }

        Loss loss = new Restore(dir.resolve("us"), dir.resolve("us"))
                .run(Optional.empty(), any -> true)
                .orElseThrow()
                .loss();
        Node us = cluster.start(cluster.config("us"));

        assertThat(TestCluster.total(us)).isEqualTo(2_999 - lost);
        assertThat(loss.counted()).isEqualTo(lost == 0 ? Map.of() : Map.of("likes", (long) lost));
        assertThat(awaitAlert(us, QUARANTINED).detail()).contains(lost == 0 ? "It is damaged" : "About 2999");
    }

    @Test
    void requestedAuditVerifiesTheFiles() throws Exception {
        likes(cluster.bootstrap("us"), 0, 2_000);
        cluster.stop("us");
        Node us = cluster.start(withoutBackgroundChecks("us"));
        flipABit(largestTable("us", "log"));

        String id = us.audits().start(new Audits.Request(List.of(), false)).id();

        await().until(() -> us.audits().find(id).orElseThrow().state() != AuditState.RUNNING);
        assertThat(us.audits().find(id).orElseThrow().state()).isEqualTo(AuditState.FAILED);
        awaitAlert(us, DAMAGED);
    }

    @Test
    void deletedQuarantinedStoreIsReportedAndBlocksNoOther() throws Exception {
        Node us = cluster.bootstrap("us");
        likes(us, 0, 50);
        awaitTotals(50, cluster.bootstrap("eu"));
        cluster.stop("eu");
        likes(us, 50, 70);
        cluster.stop("us");
        new DataFiles(dir.resolve("us")).write("unsent", List.of("deleted"));
        Files.delete(dir.resolve("us/db/CURRENT"));

        us = cluster.start(cluster.config("us"));

        awaitTotals(70, cluster.start(cluster.config("eu")));
        assertThat(awaitAlert(us, QUARANTINED).detail()).contains("quarantined/deleted");
        Node rebuilt = us;
        await().until(() -> MeasuredCluster.scrape(rebuilt).sum("likewise_quarantined_stores") == 2);
        QuarantinedStore.remove(dir.resolve("us"), "deleted");
        assertThat(MeasuredCluster.scrape(us).sum("likewise_quarantined_stores"))
                .as("the damaged store remains")
                .isOne();
    }

    @Test
    void damagedNodeRejectsMetadataCopiedFromAPeerAndItsAdviceWorks() throws Exception {
        likes(cluster.bootstrap("us"), 0, 2_000);
        awaitTotals(2_000, cluster.bootstrap("eu"));
        cluster.stop("eu");
        likes(cluster.get("us"), 2_000, 2_010);
        cluster.stop("us");
        flipABit(largestTable("us", "registers"));
        awaitAlert(cluster.start(cluster.config("us")), DAMAGED);
        cluster.stop("us");
        Path metadata = dir.resolve("us/db/METADATA");
        Files.write(metadata, Files.readAllBytes(dir.resolve("eu/db/METADATA")));

        assertThatThrownBy(() -> cluster.start(cluster.config("us")))
                .hasMessageContaining("if " + metadata + " was copied from that node, delete it");

        Files.delete(metadata);
        awaitTotals(2_010, cluster.start(cluster.config("us")), cluster.start(cluster.config("eu")));
    }

    @Test
    void loneNodeWhoseStoreIsGoneFoundsNoOtherCluster() throws Exception {
        likes(cluster.bootstrap("us"), 0, 50);
        cluster.stop("us");
        Files.move(dir.resolve("us/db"), dir.resolve("moved"));

        assertThatThrownBy(() -> cluster.start(cluster.config("us")))
                .hasMessageContaining("is empty (expected: the directory that this node had before");
    }

    private NodeConfig withoutBackgroundChecks(String region) {
        return cluster.config(region).with("audit-interval", "0ms");
    }

    private static HealthIssue awaitAlert(Node node, String alert) {
        return await(alert)
                .until(
                        () -> node.view().health().issues().stream()
                                .filter(issue -> issue.alert().equals(alert))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static void flipABit(Path table) throws IOException {
        byte[] bytes = Files.readAllBytes(table);
        bytes[bytes.length / 3] ^= 1;
        Files.write(table, bytes, StandardOpenOption.WRITE);
    }

    private Path largestTable(String region, String family) throws IOException, RocksDBException {
        return tables(region, family).stream()
                .max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow();
    }

    private List<Path> tables(String region, String family) throws IOException, RocksDBException {
        List<Path> tables = new ArrayList<>();
        try (Stream<Path> files = Files.list(dir.resolve(region).resolve("db"));
                Options options = new Options()) {
            for (Path file :
                    files.filter(name -> name.toString().endsWith(".sst")).toList()) {
                try (SstFileReader reader = new SstFileReader(options)) {
                    reader.open(file.toString());
                    if (new String(reader.getTableProperties().getColumnFamilyName(), UTF_8).equals(family)) {
                        tables.add(file);
                    }
                }
            }
        }
        return tables;
    }
}
