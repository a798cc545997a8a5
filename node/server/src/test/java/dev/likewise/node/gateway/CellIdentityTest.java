package dev.likewise.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.common.Trees;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.telemetry.Health;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator gives real nodes wrong peers and empty disks. Each node is named after its cell, such as {@code b-2}. */
@Slow
class CellIdentityTest {
    private static final int LIKES = 400;

    @TempDir
    Path dir;

    private TestCells cells;
    private TestCluster nodes;
    private Gateway gateway;

    @BeforeEach
    void open() {
        cells = new TestCells(dir);
    }

    @AfterEach
    void close() {
        cells.close();
    }

    /** Starts cell a with all likes, and splits off cell b. */
    private void installAndSplit() throws Exception {
        nodes = cells.cell("a", "eu");
        gateway = cells.gateway("eu");
        TestCluster.likes(a(), 0, LIKES);
        split(a(), join("b-1", a()));
    }

    private Node a() {
        return nodes.get("eu");
    }

    private NodeConfig config(String name, Node... peers) {
        String[] addresses = Stream.of(peers)
                .map(peer -> "127.0.0.1:" + peer.gossipAddress().getPort())
                .toArray(String[]::new);
        return nodes.config("eu", name)
                .with("cell", name.substring(0, 1))
                .with("drain-timeout", "200ms")
                .with("peer", addresses);
    }

    private Node join(String name, Node... peers) {
        Node node = nodes.start(config(name, peers));
        await().until(() ->
                node.view().notReady().isEmpty() && !node.cell().map().entries().isEmpty());
        return node;
    }

    private static void begin(Node from, Node into) {
        await().ignoreExceptions()
                .until(() -> from.splits()
                                .split(into.cell().name(), List.of(TestCells.adminUrl(into)))
                                .toCompletableFuture()
                                .get()
                        != null);
    }

    private static void split(Node from, Node into) {
        begin(from, into);
        await().until(() -> !into.cell().map().rangeOf(into.cell().name()).isEmpty()
                && !into.cell().isSplitting()
                && !from.cell().isSplitting());
    }

    private void wipe(String name) throws IOException {
        nodes.stop(name);
        Trees.remove(config(name).data());
    }

    private static void awaitRejection(Node node, String words) {
        await().untilAsserted(() ->
                assertThat(node.view().peers()).map(PeerStatus::reason).anyMatch(reason -> reason.contains(words)));
    }

    private void awaitAllLikes(Node... onePerCell) {
        await().during(Duration.ofSeconds(1))
                .until(() -> Stream.of(onePerCell).mapToLong(TestCluster::total).sum() == LIKES);
    }

    @Test
    void nodeWithAPeerInAnotherCellJoinsItsOwnOnceThePeerIsCorrected() throws Exception {
        installAndSplit();
        Node b = nodes.get("b-1");
        Node c = join("c-1", a());
        split(a(), c);
        // Until it has heard of the cutover, cell b takes the node for a guest, as in the next test.
        await().until(() -> !b.cell().map().committed().rangeOf("c").isEmpty());

        Node misdirected = nodes.start(config("c-2", b));
        awaitRejection(misdirected, "correct --peer or --cell");
        await().untilAsserted(() -> assertThat(misdirected.view().health().toString())
                .contains("the handshake failed", "correct --peer or --cell")
                .doesNotContain("network", "no node has responded"));
        nodes.stop("c-2");
        Node corrected = join("c-2", c);

        awaitAllLikes(a(), b, corrected);
        assertThat(b.view().members().active()).containsExactly(b.view().self());
    }

    @Test
    void dataOfAnotherCellIsRejectedAfterThePeerIsCorrected() throws Exception {
        installAndSplit();
        // Without a gateway, cell b does not learn that cell c exists, and takes the node for a guest.
        gateway.close();
        Node b = nodes.get("b-1");
        Node c = join("c-1", a());
        split(a(), c);
        join("c-2", b);
        nodes.stop("c-2");

        Node corrected = nodes.start(config("c-2", c));

        awaitAllLikes(a(), b, c);
        awaitRejection(corrected, "use an empty directory");
        assertThat(c.view().members().active()).containsExactly(c.view().self());
        nodes.stop("c-2");
        assertThatThrownBy(() -> nodes.start(config("c-2", c)))
                .hasMessageContaining("this directory holds the data of cell b");
    }

    @Test
    void receiverThatRestartsEmptyInAnotherCellTriggersNoDrop() throws Exception {
        installAndSplit();
        gateway.close();
        Node b = nodes.get("b-1");
        Node c = join("c-1", a());
        join("a-2", a());
        ReplicaId absent = nodes.get("a-2").view().self();
        await().until(() -> c.view().members().isActive(absent));
        nodes.stop("a-2");
        begin(a(), c);
        String address = "127.0.0.1:" + c.gossipAddress().getPort();
        int held = a().registersOf(0, Optional.empty(), LIKES).size();

        wipe("c-1");
        a().faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION);
        Node again = nodes.start(config("c-1", b).with("gossip", address));
        await().until(() -> again.view().notReady().isEmpty());
        a().faults().orElseThrow().healLink("eu");
        a().retirements().retire(absent);

        awaitRejection(a(), "are in different cells");
        assertThat(a().splits().progress().step()).isEqualTo("handing-over");
        assertThat(a().registersOf(0, Optional.empty(), LIKES)).hasSize(held);
        a().retirements().retire(c.view().self());
        a().splits().abort().toCompletableFuture().get();
        awaitAllLikes(a(), b);
    }

    @Test
    void newNodeWithPeersInBothHalvesJoinsOneAndLeavesItsNameUsable() throws Exception {
        installAndSplit();
        Node b = nodes.get("b-1");

        Node undecided = join("c-1", a(), b);
        Node host = undecided.cell().range().equals(a().cell().range()) ? a() : b;
        Node other = host == b ? a() : b;
        ReplicaId id = undecided.view().self();
        await().until(() -> !other.view().members().isActive(id));
        nodes.stop("c-1");
        host.retirements().retire(id);

        Node c = join("c-2", other);
        split(other, c);
        awaitAllLikes(a(), b, c);
    }

    @Test
    void firstLikeOfANewInstallationWaitsForTheMap() {
        cells.cell("a", "eu");
        Node b = cells.cell("b", "eu").get("eu");
        gateway = cells.start(cells.config("eu"));
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> gateway.view().notReady().isEmpty());

        Client.of(gateway, "b", 0).like("p");

        await().until(gateway.client()::isMapConverged);
        assertThat(Client.of(gateway).get("/v1/posts/p/likes").required("count").longValue())
                .isOne();
        assertThat(TestCluster.count(b, "p")).isOne();
    }

    @Test
    void cellThatRestartsEmptyIsRejectedAndReported() throws Exception {
        cells.cell("a", "eu");
        nodes = cells.cell("b", "eu");
        gateway = cells.gateway("eu");
        Client user = Client.of(gateway, "b", 0);
        user.like("p");
        NodeConfig same = nodes.config("eu")
                .with("peer", new String[0])
                .with("cell", "b")
                .with("admin", "127.0.0.1:" + nodes.get("eu").adminAddress().getPort());

        nodes.stop("eu");
        Trees.remove(same.data());
        Node empty = nodes.bootstrap(same);

        await().untilAsserted(() -> assertThat(gateway.status().settingMismatches())
                .singleElement()
                .asString()
                .contains("does not have the data of cell b", "likewise cells recover"));
        assertThat(gateway.status().cellsNotReached()).containsExactly("b");
        assertThat(user.call("POST", "/v1/posts/q/likes", "").statusCode()).isEqualTo(503);
        assertThat(user.status("/v1/export")).isEqualTo(503);
        assertThat(empty.cell().hasData()).isFalse();
        await().untilAsserted(() -> assertThat(empty.view().health().issues())
                .anyMatch(issue -> issue.summary().contains("cannot serve the users of its cell")));
        assertThat(empty.view().health())
                .extracting(Health::level, Health::danger)
                .containsExactly(Health.Level.CRITICAL, Health.Danger.AT_RISK);
    }

    @Test
    void gatewayThatListsOnlyAnEmptyNodeIsNotReady() throws Exception {
        nodes = cells.cell("a", "eu");
        gateway = cells.gateway("eu");
        TestCluster.likes(a(), 0, LIKES);
        NodeConfig usual = config("a-2", a());
        join("a-2", a());
        gateway.close();
        nodes.stop("eu");
        wipe("a-2");
        Node empty = nodes.start(usual);

        gateway = cells.start(cells.config("eu").with("cell-url", "a=" + TestCells.adminUrl(empty)));

        await().until(() -> gateway.view().peers().stream().anyMatch(PeerStatus::isUp));
        await().during(Duration.ofSeconds(3))
                .until(() -> !gateway.status().ready() && Client.of(gateway).status("/v1/posts/p0/likes") == 503);
        assertThat(empty.cell().map().entries()).isEmpty();
    }

    @Test
    void gatewayDoesNotChooseBetweenTwoInstallations() {
        cells.cell("a", "eu");
        gateway = cells.gateway("eu");
        Node staging = cells.cell("b", "eu").get("eu");
        cells.gateway(cells.config("eu").with("cell-url", "b=" + TestCells.adminUrl(staging)));

        Gateway confused = cells.start(cells.config("eu"));

        await().untilAsserted(() -> assertThat(confused.status().reasons().toString())
                .contains(
                        "different installations",
                        gateway.map().installation().toString(),
                        staging.view().members().cluster().toString()));
        assertThat(gateway.status().isHealthy()).isTrue();
    }

    @Test
    void firstMapWaitsForASilentUrlUnlessTheClusterHasAMemberForIt() {
        nodes = cells.cell("a", "eu");
        gateway = cells.start(
                cells.config("eu").with("cell-url", "a=" + TestCells.adminUrl(a()), "a=" + TestCells.DEAD_URLS.get(0)));

        await().untilAsserted(() ->
                assertThat(gateway.status().reasons().toString()).contains("may have the data of cell a"));
        join("a-2", a());
        await().until(() -> gateway.status().ready());
    }

    @Test
    void separatelyFoundedCellsWithOneClusterNameRejectEachOther() throws Exception {
        Node a = cells.cell("a", "eu").get("eu");
        nodes = cells.cell("b", "eu");
        gateway = cells.gateway("eu");
        Client.of(gateway, "a", 0).like("p");
        Client.of(gateway, "b", 0).like("p");

        nodes.stop("eu");
        Node b = nodes.start(nodes.config("eu")
                .with("cell", "b")
                .with("peer", "127.0.0.1:" + a.gossipAddress().getPort()));

        awaitRejection(b, "is in cluster " + a.view().members().cluster());
        assertThat(List.of(TestCluster.count(a, "p"), TestCluster.count(b, "p")))
                .containsOnly(1L);
    }

    @Test
    void nodeDoesNotStartWithAnotherCellSetting() throws Exception {
        nodes = cells.cell("a", "eu");
        gateway = cells.gateway("eu");
        Client.of(gateway, "a", 0).like("p");
        NodeConfig same =
                config("eu-1").with("admin", "127.0.0.1:" + a().adminAddress().getPort());
        nodes.stop("eu");

        assertThatThrownBy(() -> nodes.start(same.with("cell", "b"))).hasMessageContaining("cell: b (expected: a)");

        nodes.start(same.with("cell", "a"));
        await().until(() ->
                Client.of(gateway, "a", 1).call("POST", "/v1/posts/p/likes", "").statusCode() < 300);
        assertThat(TestCluster.count(a(), "p")).isEqualTo(2);
    }

    @Test
    void nodeThatHasJoinedWithAnotherCellSettingIsReportedUntilItIsCorrected() throws Exception {
        nodes = cells.cell("a", "eu");
        gateway = cells.gateway("eu");
        TestCluster.likes(a(), 0, LIKES);
        Node guest = join("b-1", a());
        await().until(() -> guest.view().health().headline().equals("Node eu/b-1 is in a cell that has no users"));
        assertThat(guest.view().health().level()).isEqualTo(Health.Level.WARNING);

        ReplicaId old = a().view().self();
        nodes.stop("eu");
        guest.retirements().retire(old);
        await().until(() -> guest.view().health().headline().startsWith("No reachable node serves cell a"));
        assertThat(guest.view().health().level()).isEqualTo(Health.Level.CRITICAL);
        assertThat(guest.view().health().issues())
                .anyMatch(issue -> issue.advice().contains("restart it with --cell a"));

        nodes.stop("b-1");
        Node corrected = nodes.start(config("b-1").with("cell", "a"));
        await().until(() -> corrected.view().health().level() == Health.Level.HEALTHY);
        awaitAllLikes(corrected);
    }

    @Test
    void nodeThatRestartsEmptyWithAnUnknownCellSettingIsReported() throws Exception {
        nodes = cells.cell("a", "eu");
        gateway = cells.gateway("eu");
        String admin = "127.0.0.1:" + a().adminAddress().getPort();
        nodes.stop("eu");

        Node empty = nodes.bootstrap(config("x-1").with("admin", admin));

        await().untilAsserted(() -> assertThat(empty.view().health().issues())
                .anyMatch(issue -> issue.level() == Health.Level.CRITICAL
                        && issue.advice().contains("correct this node's cell setting")));
    }

    @Test
    void gatewayBlamesOnlyTheNewNodeThatHasJoinedTheWrongCell() throws Exception {
        installAndSplit();
        Node c = join("c-1", a());
        Node stray = nodes.start(nodes.config("us", "c-2")
                .with("cell", "c")
                .with("drain-timeout", "200ms")
                .with("peer", "127.0.0.1:" + nodes.get("b-1").gossipAddress().getPort()));
        await().until(() -> stray.view().notReady().isEmpty());
        split(a(), c);
        Gateway near = cells.gateway(
                cells.config("us").with("cell-url", "a=" + TestCells.adminUrl(a()), "c=" + TestCells.adminUrl(stray)));
        await().until(() -> near.status().reachesAllCells());

        assertThat(near.status().settingMismatches())
                .singleElement()
                .asString()
                .contains(TestCells.adminUrl(stray), "the data of cell b", "an empty directory");
    }
}
