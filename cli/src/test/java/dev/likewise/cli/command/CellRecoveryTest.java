package dev.likewise.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.Main;
import dev.likewise.crdt.CellMap;
import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Faults.DiskFault;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.telemetry.Health;
import dev.likewise.testkit.JavaProcess;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/how-to/operate/recover-a-cell.md after cell a has split into b, and one of the two is lost. */
@Slow
class CellRecoveryTest {
    private static final int LIKES = 200;

    @TempDir
    Path dir;

    private TestCells cells;
    private TestCluster nodes;
    private TestCluster replacements;
    private Gateway gateway;
    private Node a;
    private Node b;

    @BeforeEach
    void installAndBackUp() throws Exception {
        cells = new TestCells(dir);
        nodes = cells.cell("a", "eu");
        replacements = new TestCluster(dir.resolve("replacements"));
        a = nodes.get("eu");
        gateway = cells.gateway("eu");
        TestCluster.likes(a, 0, LIKES);
        succeeds("backup", "--name", "before", "--to", dir.resolve("a").toString(), "--yes", "--admin", admin(a));
        b = nodes.start(nodes.config("eu", "eu-b").with("cell", "b"));
        await().until(() -> b.view().notReady().isEmpty());
    }

    @AfterEach
    void stop() {
        cells.close();
        replacements.close();
    }

    private static String admin(Node node) {
        return TestCells.adminUrl(node);
    }

    private static CommandRun succeeds(String... arguments) {
        CommandRun run = CommandRun.withNodes(arguments);
        assertThat(run.exitCode()).as(run.toString()).isZero();
        return run;
    }

    private void split() {
        await().untilAsserted(() ->
                succeeds("cells", "split", "--into", "b", "--cell-url", admin(b), "--yes", "--admin", admin(a)));
        await().until(() -> !b.cell().isSplitting() && gateway.client().isMapConverged());
    }

    /** Stops a node for good, and returns the settings of a replacement at the same admin port. */
    private NodeConfig lose(String key, Node node, String name) {
        String address = "127.0.0.1:" + node.adminAddress().getPort();
        nodes.stop(key);
        return replacements.config("eu", name).with("cell", node.cell().name()).with("admin", address);
    }

    private void restore(String backup, NodeConfig config) {
        succeeds(
                "restore",
                dir.resolve("a").resolve(backup).toString(),
                "--data",
                config.data().toString(),
                "--yes");
    }

    private static CommandRun recover(Node node) {
        return CommandRun.withNodes("cells", "recover", "--yes", "--timeout", "1m", "--admin", admin(node));
    }

    /** Repeats the command until a gateway has reported the cell as lost. */
    private static CommandRun awaitRecovery(Node node) {
        return await().until(() -> recover(node), run -> run.exitCode() == 0);
    }

    private Node restoreA() {
        NodeConfig config = lose("eu", a, "eu-1");
        restore("before", config);
        return replacements.start(config);
    }

    /** Stops the node of cell b, and returns the settings that start it again. */
    private NodeConfig stopB() {
        String address = "127.0.0.1:" + b.adminAddress().getPort();
        nodes.stop("eu-b");
        return nodes.config("eu", "eu-b")
                .with("cell", "b")
                .with("admin", address)
                .with("peer", new String[0]);
    }

    private GatewayConfig listing(Node... listed) {
        return cells.config("eu")
                .with(
                        "cell-url",
                        Stream.of(listed)
                                .map(node -> node.cell().name() + "=" + admin(node))
                                .toArray(String[]::new));
    }

    private String url() {
        return "http://127.0.0.1:" + gateway.httpAddress().getPort();
    }

    private List<String> usersOf(String cell) {
        return TestCells.usersOf(gateway.map(), cell).limit(10).toList();
    }

    private static String clusterOf(Node node) {
        return node.view().members().cluster().toString();
    }

    private static String commandIn(String advice, String pattern) {
        return Pattern.compile("likewise (" + pattern + ")")
                .matcher(advice)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private void awaitAllLikes(Node first, Node second) {
        await().until(() -> gateway.status().isHealthy());
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(succeeds("count", "p0", "--json", "--url", url())
                                .out())
                        .contains("\"count\":" + LIKES / 5));
        assertThat(List.of(TestCluster.total(first), TestCluster.total(second)))
                .allMatch(part -> part > 0)
                .satisfies(parts -> assertThat(parts.get(0) + parts.get(1)).isEqualTo(LIKES));
    }

    @Test
    void newCellIsRecoveredFromABackupOfTheOldCell() {
        split();
        assertThat(recover(b).err()).contains("needs no recovery");
        NodeConfig config = lose("eu-b", b, "eu-1");
        restore("before", config);

        Node restored = replacements.start(config);

        await().untilAsserted(() -> assertThat(restored.view().notReady())
                .hasValueSatisfying(why -> assertThat(why).contains("from before a split", "likewise cells recover")));
        assertThat(gateway.status().cellsNotReached()).containsExactly("b");
        CommandRun run = recover(restored);
        assertThat(run.out()).contains("cell b serves 80000000-ffffffff");
        assertThat(run.out() + run.err()).doesNotContain("is splitting");
        awaitAllLikes(a, restored);
    }

    @Test
    void oldCellIsRecoveredFromABackupTakenDuringTheSplit() {
        Node absent = nodes.start(nodes.config("eu", "eu-c").with("cell", "a"));
        await().until(() -> absent.view().notReady().isEmpty()
                && b.view().members().isActive(absent.view().self()));
        nodes.stop("eu-c");
        await().ignoreExceptions()
                .until(() -> a.splits()
                        .split("b", List.of(admin(b)))
                        .toCompletableFuture()
                        .get()
                        .isRunning());
        succeeds("backup", "--name", "during", "--to", dir.resolve("a").toString(), "--yes", "--admin", admin(a));
        a.retirements().retire(absent.view().self());
        split();
        NodeConfig config = lose("eu", a, "eu-1");
        restore("during", config);

        Node restored = replacements.start(config);

        await().until(() -> restored.view().members().cell().hasMissedCutover());
        assertThat(CommandRun.withNodes("cells", "abort", "--admin", admin(restored))
                        .err())
                .contains("likewise cells recover");
        assertThat(recover(restored).out()).contains("cell a serves 00000000-7fffffff");
        awaitAllLikes(restored, b);
    }

    @Test
    void restartedGatewayWaitsForTheCellThatAnOutdatedMapLacks() {
        split();
        GatewayConfig both = listing(a, b);
        String user = usersOf("a").get(0);
        NodeConfig ofB = stopB();
        gateway.close();
        gateway = cells.start(both);
        await().until(() -> gateway.status().ready());
        succeeds("like", "honest", "--user", user, "--url", url());
        gateway.close();
        Node restored = restoreA();

        gateway = cells.start(both);

        await().untilAsserted(() -> assertThat(gateway.status().reasons().toString())
                .contains("gives no users to cell b", "Start or restore a node"));
        assertThat(recover(restored).exitCode()).isNotZero();
        // The command then arrives while the node is still storing the map that tells it of the split.
        restored.faults().orElseThrow().putDiskFault(new DiskFault(300, false));
        b = nodes.start(ofB);
        assertThat(awaitRecovery(restored).err()).doesNotContain("saved");
        awaitAllLikes(restored, b);
    }

    @Test
    void recoverySavesWhatAnOutdatedCellHasAcknowledged() throws Exception {
        split();
        GatewayConfig both = listing(a, b);
        List<String> moved = usersOf("b");
        TestCluster.tap(b, "new", moved.get(0), true).join();
        gateway.close();
        Node restored = restoreA();
        // Nothing tells this node that cell b exists.
        await().until(() -> restored.view().notReady().isEmpty());
        moved.forEach(user -> TestCluster.tap(restored, "new", user, true).join());
        TestCluster.tap(restored, "new", moved.get(0), false).join();
        TestCluster.tap(b, "new", moved.get(1), false).join();
        gateway = cells.start(both);
        await().until(() -> restored.view().health().danger() == Health.Danger.AT_RISK
                && restored.view().notReady().isPresent());

        String advice = awaitRecovery(restored).err();

        assertThat(advice).contains("saved " + moved.size() + " writes");
        await().untilAsserted(
                        () -> assertThat(restored.view().health().toString()).contains("unreplicated.ndjson"));
        succeeds(commandIn(advice, "import .*").split(" "));
        assertThat(TestCluster.count(b, "new")).isEqualTo(moved.size() - 2);
        assertThat(TestCluster.count(restored, "new")).isZero();
        awaitAllLikes(restored, b);
    }

    @Test
    void restoreTestCannotReplaceOrEraseTheLiveCell() {
        split();
        succeeds("backup", "--name", "after", "--to", dir.resolve("a").toString(), "--yes", "--admin", admin(a));
        NodeConfig config = replacements.config("eu", "eu-1").with("cell", "a");
        restore("after", config);
        Node spare = replacements.start(config);
        Gateway tester = cells.start(listing(spare));

        await().untilAsserted(
                        () -> assertThat(recover(spare).err()).contains("is not lost", clusterOf(a), clusterOf(spare)));
        assertThat(CommandRun.withNodes("erase", "--post", "p0", "--yes", "--admin", admin(spare))
                        .err())
                .contains("restored from a backup");
        assertThat(tester.status().ready()).isFalse();
        assertThat(TestCluster.total(spare)).isEqualTo(TestCluster.total(a));
        awaitAllLikes(a, b);
    }

    /** Backs up a node, and returns the settings of a restored copy of it at another address. */
    private NodeConfig copyOf(Node node) {
        String name = node.view().self().node();
        succeeds(
                "backup", "--name", "of-" + name, "--to", dir.resolve("a").toString(), "--yes", "--admin", admin(node));
        NodeConfig config =
                replacements.config("eu", name).with("cell", node.cell().name());
        restore("of-" + name, config);
        return config;
    }

    private long countAt(Gateway at, String post) {
        String url = "http://127.0.0.1:" + at.httpAddress().getPort();
        return Long.parseLong(succeeds("count", post, "-q", "--url", url).out().strip());
    }

    /** Production is stopped during the rehearsal, which to the rehearsal is the same as a firewall. */
    @Test
    void rehearsedRecoveryThatReachesProductionChangesNothingThere() {
        split();
        List<NodeConfig> copies = List.of(copyOf(a), copyOf(b));
        GatewayConfig production = listing(a, b);
        CellMap before = gateway.map();
        NodeConfig ofA = nodes.config("eu")
                .with("cell", "a")
                .with("admin", "127.0.0.1:" + a.adminAddress().getPort())
                .with("peer", new String[0]);
        NodeConfig ofB = stopB();
        nodes.stop("eu");
        Node copyOfA = replacements.start(copies.get(0));
        Gateway first = cells.start(listing(copyOfA));
        await().untilAsserted(() -> assertThat(recover(copyOfA).err()).contains("start or restore a node of each"));
        first.close();
        Node copyOfB = replacements.start(copies.get(1));
        Gateway tester = cells.start(listing(copyOfA, copyOfB));
        await().untilAsserted(() -> assertThat(recover(copyOfB).err()).contains("recover cell a first"));
        awaitRecovery(copyOfA);
        awaitRecovery(copyOfB);
        await().until(() -> tester.status().reachesAllCells());
        String testerUrl = "http://127.0.0.1:" + tester.httpAddress().getPort();
        succeeds("like", "test", "--user", usersOf("b").get(0), "--url", testerUrl);

        a = nodes.start(ofA);
        b = nodes.start(ofB);

        await().until(() ->
                Stream.of(a, b).allMatch(node -> node.cell().mismatch().isPresent()));
        awaitAllLikes(a, b);
        Gateway restarted = cells.gateway(production);
        for (Gateway each : List.of(gateway, restarted)) {
            await().during(Duration.ofSeconds(2)).until(() -> countAt(each, "p0") == LIKES / 5);
            assertThat(countAt(each, "test")).isZero();
        }
        assertThat(List.of(
                        gateway.map(), restarted.map(), a.cell().map(), b.cell().map()))
                .containsOnly(before);
        assertThat(countAt(tester, "test")).isOne();
        for (Node node : List.of(a, b)) {
            await().untilAsserted(() -> assertThat(node.view().health().toString())
                    .contains("If they are a test, stop that gateway")
                    .doesNotContain("cells recover", "cluster join", "AT_RISK"));
        }

        tester.close();

        await().until(() ->
                Stream.of(a, b).allMatch(node -> node.view().health().danger() == Health.Danger.SAFE));
    }

    @Test
    void runningGatewayServesAgainAfterAllCellsAreRecovered() {
        split();
        NodeConfig ofA = copyOf(a).with("admin", "127.0.0.1:" + a.adminAddress().getPort());
        NodeConfig ofB = copyOf(b).with("admin", "127.0.0.1:" + b.adminAddress().getPort());
        nodes.stop("eu");
        nodes.stop("eu-b");
        Node restoredA = replacements.start(ofA);
        Node restoredB = replacements.start(ofB);

        awaitRecovery(restoredA);
        awaitRecovery(restoredB);

        awaitAllLikes(restoredA, restoredB);
        gateway = cells.gateway(listing(restoredA, restoredB));
        awaitAllLikes(restoredA, restoredB);
    }

    private record Sides(Node recovered, Node survivor) {}

    /** Recovers the only cell, and then starts its old node, which has a like that the backup lacks. */
    private Sides recoverOnlyCellAndStartSurvivor() {
        nodes.stop("eu-b");
        TestCluster.tap(a, "late", "ann", true).join();
        NodeConfig ofA = nodes.config("eu").with("cell", "a");
        Node restored = restoreA();
        awaitRecovery(restored);
        Node added = replacements.start(replacements.config("us").with("cell", "a"));
        await().until(() -> added.view().notReady().isEmpty());
        gateway = cells.start(listing(restored, added));
        await().until(() -> gateway.status().isHealthy());
        replacements.stop("eu");
        return new Sides(added, nodes.start(ofA.with("peer", gossip(added))));
    }

    @Test
    void survivorOfTheOnlyCellIsNotUsedUntilItJoins() {
        Sides sides = recoverOnlyCellAndStartSurvivor();
        assertThat(countAt(gateway, "late")).isZero();

        String recovered = clusterOf(sides.recovered());
        await().untilAsserted(
                        () -> succeeds("cluster", "join", recovered, "--yes", "--admin", admin(sides.survivor())));

        await().ignoreExceptions().until(() -> countAt(gateway, "late") == 1 && countAt(gateway, "p0") == LIKES / 5);
        assertThat(sides.survivor().cell().map()).isEqualTo(gateway.map());
    }

    @Test
    void gatewayIsToldToRestartWhenTheRecoveredCellHasJoinedTheSurvivor() {
        Sides sides = recoverOnlyCellAndStartSurvivor();
        CellMap before = sides.survivor().cell().map();
        succeeds("like", "late", "--user", "bob", "--url", url());

        String old = clusterOf(sides.survivor());
        await().untilAsserted(() -> succeeds("cluster", "join", old, "--yes", "--admin", admin(sides.recovered())));

        await().untilAsserted(
                        () -> assertThat(gateway.status().settingMismatches().toString())
                                .contains("joined this cluster, restart it"));
        gateway.close();
        gateway = cells.start(listing(sides.recovered()));
        await().ignoreExceptions().until(() -> countAt(gateway, "late") == 2 && countAt(gateway, "p0") == LIKES / 5);
        assertThat(gateway.map()).isEqualTo(before);
    }

    @Test
    void survivorOfAReplacedCellIsNotUsedUntilItJoins() throws Exception {
        split();
        String user = usersOf("b").get(0);
        TestCluster.tap(b, "late", user, true).join();
        NodeConfig ofB = stopB();
        NodeConfig config = replacements.config("eu", "eu-1").with("cell", "b");
        restore("before", config);
        Node restored = replacements.start(config);
        gateway = cells.start(listing(a, restored));
        awaitRecovery(restored);

        Node survivor = nodes.start(ofB.with("peer", gossip(restored)));

        await().untilAsserted(
                        () -> assertThat(gateway.status().settingMismatches().toString())
                                .contains("was replaced", clusterOf(survivor)));
        assertThat(succeeds("count", "late", "--json", "--url", url()).out()).contains("\"count\":0");
        String join = commandIn(gateway.status().settingMismatches().get(0), "cluster join \\w+");
        await().untilAsserted(() -> succeeds((join + " --yes --admin " + admin(survivor)).split(" ")));
        await().until(() -> TestCluster.count(restored, "late") == 1);
        awaitAllLikes(a, restored);
        assertThat(succeeds(
                                "status",
                                "--admin",
                                "http://127.0.0.1:" + gateway.adminAddress().getPort())
                        .out())
                .contains(clusterOf(a), clusterOf(restored));
    }

    @Test
    void survivorWithTheNameOfItsReplacementIsToldHowToJoin() throws Exception {
        split();
        succeeds("backup", "--name", "after", "--to", dir.resolve("a").toString(), "--yes", "--admin", admin(b));
        TestCluster.tap(b, "late", usersOf("b").get(0), true).join();
        NodeConfig ofB = stopB();
        NodeConfig config = replacements.config("eu", "eu-b").with("cell", "b");
        restore("after", config);
        Node restored = replacements.start(config);
        gateway = cells.start(listing(a, restored));
        awaitRecovery(restored);
        String owner = clusterOf(restored);
        Node survivor = nodes.start(ofB.with("peer", gossip(restored)));

        await().untilAsserted(
                        () -> assertThat(join(restored, clusterOf(survivor)).err())
                                .contains("serves its cell", "cluster join " + owner));
        await().untilAsserted(() -> assertThat(join(survivor, owner).err())
                .contains("a node with its name is running", "add one if there is none"));

        Node added = replacements.start(replacements.config("us").with("cell", "b"));
        await().until(() -> added.view().notReady().isEmpty());
        nodes.stop("eu-b");
        replacements.stop("eu-b");
        Node restarted = nodes.start(ofB.with("peer", gossip(added)));
        await().until(() -> join(restarted, owner).exitCode() == 0);
        await().until(() -> TestCluster.count(added, "late") == 1);
    }

    private static String gossip(Node node) {
        return "127.0.0.1:" + node.gossipAddress().getPort();
    }

    private static CommandRun join(Node node, String cluster) {
        return CommandRun.withNodes("cluster", "join", cluster, "--yes", "--admin", admin(node));
    }

    @Test
    void nodeThatJoinsACellSavesTheLikesOfOtherCellsForAnImport() throws Exception {
        split();
        NodeConfig config = replacements.config("eu", "stray").with("cell", "b");
        Node alone = replacements.bootstrap(config);
        for (String cell : List.of("a", "b")) {
            TestCluster.tap(alone, "new", usersOf(cell).get(0), true).join();
        }
        replacements.stop("stray");
        Node stray = replacements.start(config.with("peer", gossip(b)));

        await().until(() -> join(stray, clusterOf(b)).exitCode() == 0);

        await().ignoreExceptions()
                .untilAsserted(() -> succeeds(commandIn(stray.view().health().toString(), "import [^,\\]]*")
                        .split(" ")));
        await().until(() -> TestCluster.count(a, "new") == 1 && TestCluster.count(b, "new") == 1);
    }

    @Test
    void recoveryReportsTheImportedLikesThatItDeletes() throws IOException {
        split();
        Node empty = restartEmpty();
        String rows = "post,user,date\nold,%s,2020-01-01T00:00:00Z\nold,%s,2020-01-01T00:00:00Z\n";
        String dump = Files.writeString(
                        dir.resolve("old.csv"),
                        rows.formatted(usersOf("a").get(0), usersOf("b").get(0)))
                .toString();
        succeeds("import", dump, "--admin", admin(empty));

        assertThat(awaitRecovery(empty).err()).contains("deleting 1 imported row", "run the import again");

        succeeds("import", dump, "--admin", admin(empty));
        assertThat(TestCluster.count(a, "old") + TestCluster.count(empty, "old"))
                .isEqualTo(2);
    }

    @Test
    void emptyCellNeedsConsentToRevealHiddenCounts() {
        split();
        Node empty = replacements.bootstrap(lose("eu", a, "eu-1"));
        await().until(() -> empty.cell().mismatch().isPresent());
        gateway.close();
        gateway = cells.start(listing(empty));
        await().untilAsserted(() ->
                assertThat(gateway.status().reasons().toString()).contains("does not have the data of cell a"));

        gateway.close();
        gateway = cells.start(listing(empty, b));

        await().untilAsserted(() -> assertThat(recover(empty).err())
                .contains("hidden counts would become public", "blocks", "--allow-empty"));
        succeeds("cells", "recover", "--allow-empty", "--yes", "--admin", admin(empty));
        await().until(() -> gateway.status().isHealthy());
        assertThat(succeeds("count", "p0", "--json", "--url", url()).out())
                .contains("\"count\":" + TestCluster.count(b, "p0"));
    }

    @Test
    void twoCellsThatSplitIntoOneNameKeepServing() throws IOException {
        split();
        GatewayConfig both = listing(a, b);
        gateway.close();
        for (Node host : List.of(b, a)) {
            Node c = nodes.start(nodes.config("eu", "c-of-" + host.cell().name())
                    .with("cell", "c")
                    .with("peer", gossip(host)));
            await().untilAsserted(() -> succeeds(
                    "cells",
                    "split",
                    "--into",
                    "c",
                    "--cell-url",
                    admin(c),
                    "--no-check",
                    "--yes",
                    "--admin",
                    admin(host)));
        }

        gateway = cells.gateway(both);

        await().until(() -> gateway.status().isHealthy());
        succeeds(
                "like",
                "p0",
                "--user",
                TestCells.usersOf(gateway.map(), "c-c0000000")
                        .skip(LIKES)
                        .findFirst()
                        .orElseThrow(),
                "--url",
                url());
        assertThat(succeeds("count", "p0", "--json", "--url", url()).out()).contains("\"count\":" + (LIKES / 5 + 1));
        Path dump = dir.resolve("likes.ndjson");
        await().untilAsserted(() -> succeeds("export", dump.toString(), "--admin", admin(a)));
        assertThat(Files.readAllLines(dump))
                .filteredOn(line -> line.contains("\"user\""))
                .hasSize(LIKES + 1);
    }

    @Test
    void backupOfAnotherCellIsRejected() {
        split();
        succeeds("backup", "--name", "after", "--to", dir.resolve("a").toString(), "--yes", "--admin", admin(a));
        NodeConfig config = lose("eu-b", b, "eu-1");
        restore("after", config);

        assertThatThrownBy(() -> replacements.start(config))
                .hasMessageContaining("this directory holds the data of cell a");
    }

    @Test
    void archiveOutlivesAnEmptyCellAndRecoversIt() throws IOException {
        split();
        Node scratch = cells.cell("scratch", "us").get("us");
        String archive = dir.resolve("archive").toString();
        try (JavaProcess archiver = archiveTo(archive)) {
            await().until(() -> holds(archive, LIKES, scratch));

            Node empty = replacements.bootstrap(lose("eu-b", b, "eu-b"));

            await().untilAsserted(
                            () -> assertThat(recover(empty).err()).contains("this node has no data", "--allow-empty"));
            await().during(Duration.ofSeconds(3)).until(() -> holds(archive, LIKES, scratch));
            succeeds("import", archive, "--admin", admin(empty));
            CommandRun run = recover(empty);
            assertThat(run.out()).contains("cell b serves 80000000-ffffffff");
            assertThat(run.err())
                    .as("the other cells have their part of the archive")
                    .doesNotContain("saved");
            awaitAllLikes(a, empty);

            TestCluster.tap(
                            empty,
                            "later",
                            TestCells.usersOf(gateway.map(), "b").findFirst().orElseThrow(),
                            true)
                    .join();
            await().untilAsserted(() -> assertThat(archiver.log())
                    .contains(
                            "cell b: the cursor belongs to cluster "
                                    + a.view().members().cluster(),
                            "new, empty location"));
            assertThat(holds(archive, LIKES, scratch)).isTrue();
        }
        try (JavaProcess archiver = archiveTo(archive + "-new")) {
            await().failFast(archiver::checkAlive).until(() -> holds(archive + "-new", LIKES + 1, scratch));
        }
    }

    private JavaProcess archiveTo(String archive) {
        String url = "http://127.0.0.1:" + gateway.httpAddress().getPort();
        return new JavaProcess(
                Path.of(archive + ".log"),
                Map.of(),
                Main.class.getName(),
                "archive",
                "--to",
                archive,
                "--url",
                url,
                "--flush-every",
                "20ms");
    }

    /** A dry run needs a node, which must not depend on the lost cell. */
    private static boolean holds(String archive, int likes, Node scratch) {
        return CommandRun.withNodes("import", archive, "--dry-run", "--admin", admin(scratch))
                .err()
                .contains("read " + likes + " lines");
    }

    private Node restartEmpty() {
        Node empty = replacements.bootstrap(lose("eu-b", b, "eu-b"));
        await().until(() -> empty.cell().mismatch().isPresent());
        return empty;
    }

    @Test
    void emptyCellRejectsAnErasure() {
        split();

        CommandRun run = CommandRun.withNodes("erase", "--post", "p0", "--yes", "--admin", admin(restartEmpty()));

        assertThat(run.exitCode()).as(run.toString()).isNotZero();
        assertThat(run.err()).contains("does not have the data of cell b");
    }

    @Test
    void emptyCellDoesNotReplaceAnExport() throws IOException {
        split();
        Path dump = dir.resolve("likes.csv");
        succeeds("export", dump.toString(), "--admin", admin(b));

        CommandRun run = CommandRun.withNodes("export", dump.toString(), "--force", "--admin", admin(restartEmpty()));

        assertThat(Files.readAllLines(dump)).as(run.toString()).hasSizeGreaterThan(LIKES);
        assertThat(run.err()).contains("does not have the data of cell b");
    }

    @Test
    void newClusterWithTwoMembersIsRecovered() throws Exception {
        split();
        Node first = restartEmpty();
        Node second = replacements.bootstrap(replacements.config("us").with("cell", "b"));
        TestCluster.likes(first, 0, LIKES);

        await().untilAsserted(() -> assertThat(recover(first).err())
                .as("its own likes are not the data of the cell")
                .contains("--allow-empty"));
        await().untilAsserted(() -> succeeds("cells", "recover", "--allow-empty", "--yes", "--admin", admin(first)));
        awaitAllLikes(a, second);
        awaitAllLikes(a, first);
    }

    @Test
    void cellOfTheFirstMapAcceptsItsBackupAfterARecoveryByImport() throws Exception {
        cells.close();
        cells = new TestCells(dir.resolve("unsplit"));
        cells.cell("a", "eu");
        nodes = cells.cell("b", "eu");
        b = nodes.get("eu");
        gateway = cells.gateway("eu");
        String user = TestCells.usersOf(gateway.map(), "b").findFirst().orElseThrow();
        String dump = dir.resolve("likes.csv").toString();
        TestCluster.tap(b, "p0", user, true).join();
        succeeds("export", dump, "--admin", admin(b));
        TestCluster.tap(b, "p1", user, true).join();
        succeeds(
                "backup", "--name", "later", "--to", dir.resolve("unsplit/b").toString(), "--yes", "--admin", admin(b));
        Node recovered = replacements.bootstrap(lose("eu", b, "new"));
        await().until(() -> recovered.cell().mismatch().isPresent());
        succeeds("import", dump, "--admin", admin(recovered));
        assertThat(recover(recovered).out()).contains("cell b serves");

        NodeConfig config = replacements.config("eu", "eu-1").with("cell", "b");
        succeeds(
                "restore",
                dir.resolve("unsplit/b/later").toString(),
                "--data",
                config.data().toString(),
                "--yes");
        Node restored = replacements.start(config);
        TestCluster.join(restored, recovered);

        await().ignoreExceptions()
                .until(() -> restored.view().notReady().isEmpty()
                        && TestCluster.total(recovered) == 2
                        && TestCluster.total(restored) == 2);
    }

    @Test
    void splitRejectsTheUrlOfANodeThatHasJoinedAnotherCell() {
        split();
        Node stray = nodes.start(nodes.config("eu", "eu-c").with("cell", "c").with("peer", gossip(b)));
        await().until(() -> stray.view().notReady().isEmpty());

        CommandRun run = CommandRun.withNodes(
                "cells", "split", "--into", "c", "--cell-url", admin(stray), "--dry-run", "--admin", admin(a));

        assertThat(run.err()).as(run.toString()).contains("has joined another cell");
    }
}
