package dev.likewise.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.crdt.CellMap;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
        a = first.start(first.config("eu").with("found", "true").with("cell", "a"));
        b = second.start(second.config("eu").with("found", "true").with("cell", "b"));
        CellMap map = CellMap.even(Map.of("a", List.of(admin(a)), "b", List.of("http://127.0.0.1:1", admin(b))));
        a.cell().learn(map);
        b.cell().learn(map);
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

    private CommandRun divide(String urls, String... more) {
        String line = "cells divide --into c --yes --timeout 10h --admin " + admin(a) + " --cell-url " + urls;
        return CommandRun.withNodes(
                Stream.concat(Stream.of(line.split(" ")), Stream.of(more)).toArray(String[]::new));
    }

    @Test
    void aCellDividesAfterTheFirstTryIsGivenUp() throws IOException {
        succeeds("import", likes(), "--admin", admin(a));
        long ofA = TestCluster.count(a, "p");
        assertThat(divide("http://c:7080", "--no-check").err()).contains("cell c has no node in eu");
        Node c = first.start(first.config("eu", "eu-c").with("cell", "c"));
        await().atMost(Duration.ofSeconds(60))
                .until(() -> a.cell().map().equals(c.cell().map()));
        assertThat(divide("ftp://c", "--dry-run").exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(divide("http://127.0.0.1:1").err()).contains("--cell-url http://127.0.0.1:1", "--no-check");
        assertThat(divide(admin(c) + "," + admin(a)).err()).contains("this node is in cell a");
        assertThat(a.cell().map().entry("c")).isEmpty();
        c.faults().orElseThrow().putLinkFault("eu", new LinkFault(LinkFault.Direction.BOTH, true, 0, 0, 0, 0, 0));
        a.cell().change(a.cell().map().with("c", a.cell().range().middle(), List.of()));
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(succeeds("cells", "division", "--admin", admin(a))
                                .out())
                        .contains("cell a divides into c: handing-over", "waits: eu/eu-c/"));

        CommandRun impatient = CommandRun.withNodes("cells", "give-up", "--admin", admin(a), "--timeout", "1s");
        assertThat(impatient.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(impatient.err()).contains("giving-up");
        c.faults().orElseThrow().healLink("eu");
        await().atMost(Duration.ofSeconds(60)).until(() -> !a.cell().isDividing());

        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(divide(admin(c)).out()).contains("cell c has 40000000-7fffffff"));
        assertThat(divide(admin(c)).exitCode()).as("the same order again").isZero();
        assertThat(divide("http://c:7080").err()).contains("cell c has users already, at " + admin(c));
        await().atMost(Duration.ofSeconds(60))
                .until(() -> TestCluster.count(a, "p") + TestCluster.count(c, "p") == ofA);
        assertThat(TestCluster.count(a, "p")).isLessThan(ofA);
    }

    @Test
    void importExportAndForgetReachBothCells() throws IOException {
        assertThat(succeeds("import", likes(), "--admin", admin(b)).out()).contains("added 40 lines");
        assertThat(TestCluster.count(a, "p")).isBetween(1L, 39L).isEqualTo(40 - TestCluster.count(b, "p"));
        assertThat(succeeds("export", "--admin", admin(a)).lines()).hasSize(41).doesNotHaveDuplicates();

        CommandRun forget = succeeds("forget", "--post", "p", "--yes", "--timeout", "10h", "--admin", admin(a));

        assertThat(forget.lines()).contains("removed 40 likes of 1 post");
        assertThat(TestCluster.count(a, "p") + TestCluster.count(b, "p")).isZero();
        String receipt = forget.lines().get(0).replace("receipt ", "");
        assertThat(CommandRun.of("audit", "--receipt", receipt, "--admin", admin(a))
                        .out())
                .contains("eu/eu-1 in cell a: 0 of 1", "eu/eu-1 in cell b: 0 of 1")
                .doesNotContain("not asked");

        // Each cell has dated its receipt itself.
        Path export = dir.resolve("export.csv");
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> succeeds("export", "--admin", admin(a)).lines().stream()
                                .filter(line -> line.contains(receipt))
                                .count()
                        == 2);
        succeeds("export", export.toString(), "--admin", admin(a));
        succeeds("import", export.toString(), "--check", "--admin", admin(a));
    }

    @Test
    void aCommandThatMissesACellDoesNothing() throws IOException {
        succeeds("import", likes(), "--admin", admin(a));
        second.stop("eu");

        CommandRun forget = CommandRun.of("forget", "--post", "p", "--yes", "--admin", admin(a));

        assertThat(forget.exitCode()).isEqualTo(ExitCode.REFUSED);
        assertThat(forget.err()).contains("no node of cell b answers");
        assertThat(forget.out()).doesNotContain("receipt");
        assertThat(TestCluster.count(a, "p")).isPositive();
    }

    @Test
    void onlyItsOwnNodesChangeTheUrlsOfACell() {
        assertThat(CommandRun.of("cells", "urls", "b", "http://b:7080", "--admin", admin(a))
                        .err())
                .contains("this node is in cell a");

        succeeds("cells", "urls", "b", "http://b:7080", "--admin", admin(b));

        assertThat(succeeds("cells", "--admin", admin(b)).lines())
                .contains(
                        "b     50.0 %  80000000-ffffffff  http://b:7080",
                        "map version 3; this node is in cell b and has 80000000-ffffffff");
        assertThat(CommandRun.of("status", "--admin", admin(b)).out()).contains(" in cell b of cluster test");
    }
}
