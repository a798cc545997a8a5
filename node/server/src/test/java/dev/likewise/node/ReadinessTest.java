package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.common.Trees;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Faults.DiskFault;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.prometheus.Scrape;
import dev.likewise.node.runtime.engine.Lifecycle.Fault;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A node that rejects writes fails {@code /readyz} while a sibling accepts them, and otherwise serves reads. */
@Slow
class ReadinessTest {
    private static final int LIKES = 2_000;

    @TempDir
    Path dir;

    private TestCluster cluster;
    private Node sibling;

    @BeforeEach
    void start() {
        cluster = new TestCluster(dir);
        sibling = cluster.bootstrap("us");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Node startSecond() {
        return cluster.bootstrap(cluster.config("us", "us-2").with("drain-timeout", "200ms"));
    }

    private static void awaitUnready(InetSocketAddress admin, String reason) {
        await().untilAsserted(() -> {
            var response = Scrape.get(admin, "/readyz");
            assertThat(response.statusCode()).isEqualTo(503);
            assertThat(response.body()).contains(reason);
        });
    }

    private static void awaitReady(InetSocketAddress admin) {
        await().until(() -> Scrape.get(admin, "/readyz").statusCode() == 200);
    }

    private void assertYieldsUntilItsSiblingStops(InetSocketAddress admin, String reason) throws Exception {
        await().until(() -> Scrape.get(admin, "/readyz?for=reads").statusCode() == 200);
        awaitUnready(admin, reason);
        assertThat(Scrape.get(admin, "/readyz?for=reads").statusCode()).isEqualTo(200);
        assertThat(Scrape.get(sibling.adminAddress(), "/readyz").statusCode()).isEqualTo(200);

        cluster.stop("us");

        awaitReady(admin);
        assertThat(Scrape.get(admin, "/readyz?for=writes").statusCode()).isEqualTo(503);
    }

    /** A conflict and a missed cutover also stop reads. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"CONFLICT", "MISSED_CUTOVER"})
    void everyFaultMakesANodeYieldToItsSibling(Fault fault) throws Exception {
        try (NodeInstance node = NodeInstance.start(cluster.config("us", "us-2"), Optional.empty())) {
            awaitReady(node.http.adminAddress());

            node.engine.lifecycle().raise(fault, "a fault");

            assertYieldsUntilItsSiblingStops(node.http.adminAddress(), "a fault");
        }
    }

    @Test
    void bothNodesStayReadyWhenBothDisksFail() throws Exception {
        Node node = startSecond();
        breakDisk(node);
        awaitUnready(node.adminAddress(), "injected disk fault");

        breakDisk(sibling);
        awaitReady(node.adminAddress());
        awaitReady(sibling.adminAddress());

        node.faults().orElseThrow().putDiskFault(DiskFault.NONE);
        awaitUnready(sibling.adminAddress(), "injected disk fault");
        awaitReady(node.adminAddress());
        sibling.faults().orElseThrow().putDiskFault(DiskFault.NONE);
    }

    private static void breakDisk(Node node) {
        node.faults().orElseThrow().putDiskFault(new DiskFault(0, true));
        assertThatThrownBy(() -> TestCluster.likes(node, 0, 1));
    }

    @Test
    void nodeWithAWrongClockYieldsToItsSiblingButNotToOtherRegions() throws Exception {
        cluster.bootstrap("eu");
        cluster.bootstrap("ap");
        Node node = startSecond();

        node.faults().orElseThrow().setClockOffsetMillis(Duration.ofHours(1).toMillis());

        assertYieldsUntilItsSiblingStops(node.adminAddress(), "clock is off");
    }

    @Test
    void nodeWhoseDirectoryIsDeletedYieldsToItsSibling() throws Exception {
        Node node = startSecond();

        Trees.remove(dir.resolve("us-2"));

        awaitUnready(node.adminAddress(), "deleted or replaced");
    }

    /** A damaged node has no links, so it learns of its sibling only from handshakes. */
    @Test
    void damagedNodeYieldsToItsSiblingUntilItIsRebuilt() throws Exception {
        Node node = startDamaged();
        ReplicaId damaged = node.view().self();

        assertYieldsUntilItsSiblingStops(node.adminAddress(), "the store is damaged");
        assertThat(TestCluster.total(node)).isEqualTo(LIKES);

        cluster.start(cluster.config("us"));
        await().until(() -> !node.view().self().equals(damaged));
        await().ignoreExceptions()
                .until(() -> Scrape.get(node.adminAddress(), "/readyz").statusCode() == 200);
        assertThat(node.view().notReady()).isEmpty();
        assertThat(TestCluster.total(node)).isEqualTo(LIKES);
    }

    /** Returns a damaged node whose requests for a snapshot do not reach its sibling. */
    private Node startDamaged() throws Exception {
        TestCluster.likes(sibling, 0, LIKES);
        TestCluster.awaitTotals(LIKES, startSecond());
        cluster.stop("us-2");
        flipABitInTheLargestTable(dir.resolve("us-2/db"));
        sibling.faults()
                .orElseThrow()
                .putLinkFault("us/us-2", new LinkFault(LinkFault.Direction.IN, LinkFault.State.OPEN, 0, 0, 1, 0, 0));
        return cluster.start(cluster.config("us", "us-2"));
    }

    private static void flipABitInTheLargestTable(Path store) throws IOException {
        try (Stream<Path> files = Files.list(store)) {
            Path table = files.filter(file -> file.toString().endsWith(".sst"))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(table);
            bytes[bytes.length / 3] ^= 1;
            Files.write(table, bytes);
        }
    }
}
