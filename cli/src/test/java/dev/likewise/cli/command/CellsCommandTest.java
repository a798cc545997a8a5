package dev.likewise.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Shell.Prompt;
import dev.likewise.crdt.CellMap;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operators' commands against two real cells. Each command gets the address of only one of them. */
@Slow
class CellsCommandTest {
    @TempDir
    Path dir;

    private TestCluster first;
    private TestCluster second;
    private Node a;
    private Node b;

    @BeforeEach
    void start() {
        first = new TestCluster(dir.resolve("a"));
        second = new TestCluster(dir.resolve("b"));
        a = first.bootstrap(first.config("eu").with("cell", "a"));
        b = second.bootstrap(second.config("eu").with("cell", "b"));
        CellMap map = CellMap.even(
                Map.of("a", List.of(admin(a)), "b", List.of("http://127.0.0.1:1", admin(b))),
                cell -> (cell.equals("a") ? a : b).view().members().cluster());
        a.cell().mergeMap(map);
        b.cell().mergeMap(map);
    }

    @AfterEach
    void stop() {
        first.close();
        second.close();
    }

    private static String admin(Node node) {
        return "http://127.0.0.1:" + node.adminAddress().getPort();
    }

    private static CommandRun succeeds(String... arguments) {
        CommandRun run = CommandRun.withNodes(arguments);
        assertThat(run.exitCode()).as(run.toString()).isZero();
        return run;
    }

    private String likes() throws IOException {
        List<String> lines = IntStream.rangeClosed(0, 40)
                .mapToObj(n -> n == 0 ? "post,user,date" : "p,u" + n + ",2020-01-01T00:00:00Z")
                .toList();
        return Files.write(dir.resolve("likes.csv"), lines).toString();
    }

    private CommandRun split(String urls, String... more) {
        String line = "cells split --into c --yes --timeout 2m --admin " + admin(a) + " --cell-url " + urls;
        return CommandRun.withNodes(
                Stream.concat(Stream.of(line.split(" ")), Stream.of(more)).toArray(String[]::new));
    }

    @Test
    void cellSplitsAfterTheFirstAttemptIsAborted() throws IOException {
        succeeds("import", likes(), "--admin", admin(a));
        long ofA = TestCluster.count(a, "p");
        assertThat(split("http://c:7080", "--no-check").err()).contains("cell c has no node in eu");
        Node c = first.start(first.config("eu", "eu-c").with("cell", "c"));
        await().until(() -> a.cell().map().equals(c.cell().map()));
        assertThat(split("ftp://c", "--dry-run").exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(split("http://127.0.0.1:1").err()).contains("--cell-url http://127.0.0.1:1", "--no-check");
        assertThat(split(admin(c) + "," + admin(a)).err()).contains("this node is in cell a");
        assertThat(a.cell().map().entry("c")).isEmpty();
        c.faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION);
        TestCells.proposeSplit(a, "c");
        await().untilAsserted(() -> assertThat(
                        succeeds("cells", "status", "--admin", admin(a)).out())
                .contains("cell a is splitting into c: handing-over", "waiting: eu/eu-c/"));

        CommandRun impatient = CommandRun.withNodes("cells", "abort", "--admin", admin(a), "--timeout", "10s");
        assertThat(impatient.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(impatient.err()).contains("aborting");
        c.faults().orElseThrow().healLink("eu");
        await().until(() -> !a.cell().isSplitting());

        await().untilAsserted(() -> assertThat(split(admin(c)).out()).contains("cell c has 40000000-7fffffff"));
        assertThat(split(admin(c)).exitCode())
                .as("repeating the split request succeeds")
                .isZero();
        assertThat(split("http://c:7080").err()).contains("cell c already owns users, at " + admin(c));
        await().until(() -> TestCluster.count(a, "p") + TestCluster.count(c, "p") == ofA);
        assertThat(TestCluster.count(a, "p")).isLessThan(ofA);
    }

    @Test
    void importExportAndEraseReachBothCells() throws IOException {
        assertThat(succeeds("import", likes(), "--admin", admin(b)).out()).contains("added 40 lines");
        assertThat(TestCluster.count(a, "p")).isBetween(1L, 39L).isEqualTo(40 - TestCluster.count(b, "p"));
        assertThat(succeeds("export", "--admin", admin(a)).lines()).hasSize(41).doesNotHaveDuplicates();

        CommandRun erase = succeeds("erase", "--post", "p", "--yes", "--timeout", "2m", "--admin", admin(a));

        assertThat(erase.lines()).contains("removed 40 likes of 1 post");
        assertThat(TestCluster.count(a, "p") + TestCluster.count(b, "p")).isZero();
        String proof = erase.lines().get(0).replace("proof ", "");
        assertThat(CommandRun.of("cluster", "audit", "--proof", proof, "--admin", admin(a))
                        .out())
                .contains("eu/eu-1 in cell a: 0 of 1", "eu/eu-1 in cell b: 0 of 1")
                .doesNotContain("not audited");

        // Each cell has timestamped its own copy of the erasure proof.
        Path export = dir.resolve("export.csv");
        Awaitility.await()
                .until(() -> succeeds("export", "--admin", admin(a)).lines().stream()
                                .filter(line -> line.contains(proof))
                                .count()
                        == 2);
        succeeds("export", export.toString(), "--admin", admin(a));
        succeeds("import", export.toString(), "--check", "--admin", admin(a));
    }

    @Test
    void eraseDoesNothingIfACellSplitsDuringItsPrompt() throws IOException {
        succeeds("import", likes(), "--admin", admin(a));
        Node c = first.start(first.config("eu", "eu-c").with("cell", "c"));
        Prompt slowUser = question -> {
            await().ignoreExceptions()
                    .untilAsserted(() -> a.splits()
                            .split("c", List.of(admin(c)))
                            .toCompletableFuture()
                            .get());
            await().until(() -> c.cell().range().from() > 0
                    && !a.cell().isSplitting()
                    && !c.cell().isSplitting());
            return Optional.of("erase");
        };

        CommandRun erase = CommandRun.prompting(slowUser, "erase", "--post", "p", "--admin", admin(a));

        assertThat(erase.exitCode()).as(erase.toString()).isEqualTo(ExitCode.REJECTED);
        assertThat(erase.err()).contains("a cell was split", "run this again");
        assertThat(erase.out()).doesNotContain("proof");
        assertThat(succeeds("erase", "--post", "p", "--yes", "--admin", admin(a))
                        .lines())
                .contains("removed 40 likes of 1 post");
    }

    @Test
    void aCommandThatMissesACellDoesNothing() throws IOException {
        succeeds("import", likes(), "--admin", admin(a));
        second.stop("eu");

        CommandRun erase = CommandRun.of("erase", "--post", "p", "--yes", "--admin", admin(a));

        assertThat(erase.exitCode()).isEqualTo(ExitCode.REJECTED);
        assertThat(erase.err()).contains("no node of cell b responds");
        assertThat(erase.out()).doesNotContain("proof");
        assertThat(TestCluster.count(a, "p")).isPositive();
    }

    @Test
    void onlyItsOwnNodesChangeTheUrlsOfACell() {
        assertThat(CommandRun.of("cells", "urls", "b", "http://b:7080", "--admin", admin(a))
                        .err())
                .contains("this node is in cell a");

        succeeds("cells", "urls", "b", "http://b:7080", "--admin", admin(b));

        assertThat(succeeds("cells", "list", "--admin", admin(b)).lines())
                .contains(
                        "b     50.0 %  80000000-ffffffff  http://b:7080",
                        "map version 3; this node is in cell b and has 80000000-ffffffff");
        assertThat(CommandRun.of("status", "--admin", admin(b)).out()).contains(" in cell b of cluster test");
    }
}
