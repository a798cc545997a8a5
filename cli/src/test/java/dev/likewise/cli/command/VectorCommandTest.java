package dev.likewise.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.FakeNode;
import dev.likewise.cli.FakeNode.Reply;
import dev.likewise.cli.JsonObject;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.testkit.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class VectorCommandTest {
    private static final String NO_LIKES = "us/us-1    0      0";
    private static final String ONE_LIKE = "us/us-1      1      0    1      1";

    private final FakeNode us = new FakeNode("us");
    private final FakeNode eu = new FakeNode("eu");

    @AfterEach
    void stop() {
        us.close();
        eu.close();
    }

    @Test
    void showsWhatEachRegionHasCounted() {
        us.likes().count("us", "p1", 3, 1);
        us.likes().count("eu", "p1", 10, 0);

        CommandRun run = CommandRun.of("vector", "p1", "--url", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.lines())
                .containsExactly(
                        "SEEN BY  P(eu)  N(eu)  P(us)  N(us)  SUM  COUNT",
                        "us/us-1     10      0      3      1   12     12",
                        "",
                        "P: likes that the region has counted. SUM is all P minus all N.",
                        "N: unlikes, and retractions of likes that another replica also counted.");
    }

    @Test
    void nodesShareOneMatrixWithZerosForEntriesThatHaveNotArrived() {
        us.likes().count("us", "p1", 3, 1);
        eu.likes().count("eu", "p1", 1, 0);

        assertThat(CommandRun.of("vector", "p1", "--url", us.url(), "--url", eu.url())
                        .lines())
                .startsWith(
                        "SEEN BY  P(eu)  N(eu)  P(us)  N(us)  SUM  COUNT",
                        "us/us-1      0      0      3      1    2      2",
                        "eu/eu-1      1      0      0      0    1      1");
    }

    @Test
    void documentationShowsTheOutputForARetraction() throws IOException {
        for (FakeNode node : List.of(us, eu)) {
            node.likes().count("us", "sunrise", 1, 1);
            node.likes().count("eu", "sunrise", 1, 0);
        }

        CommandRun run = CommandRun.of("vector", "sunrise", "--url", us.url(), "--url", eu.url());

        assertThat(run.out()).contains("retractions");
        assertThat(Files.readString(Repository.ROOT.resolve("docs/concepts/crdt.md")))
                .contains(run.out());
    }

    @Test
    void aSumBelowZeroIsShownBesideTheCount() {
        us.likes().count("us", "p1", 0, 1);

        assertThat(CommandRun.of("vector", "p1", "--url", us.url()).lines())
                .contains("us/us-1      0      1   -1      0");
    }

    @Test
    void reportsWhetherNodesAgree() {
        us.likes().count("us", "p1", 3, 1);
        eu.likes().count("us", "p1", 3, 1);
        String[] command = {"vector", "p1", "--url", us.url(), "--url", eu.url()};

        assertThat(CommandRun.of(command).lines()).endsWith("all 2 nodes agree");
        eu.likes().count("eu", "p1", 1, 0);
        CommandRun run = CommandRun.of(command);
        assertThat(run.lines()).endsWith("the nodes differ: add --compare to see where");
        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
    }

    @Test
    void jsonHasABlockForEachNode() {
        us.likes().count("us", "p1", 3, 1);

        JsonObject json = CommandRun.of("vector", "p1", "--json", "--url", us.url(), "--url", eu.url())
                .json();

        assertThat(json.members().keySet()).containsExactly("post", "agree", "nodes", "unreachable");
        assertThat(json.flag("agree")).isFalse();
        assertThat(json.list("nodes")).extracting(node -> node.text("region")).containsExactly("us", "eu");
        JsonObject first = json.list("nodes").get(0);
        assertThat(first.members().keySet()).containsExactly("url", "region", "node", "vector");
        assertThat(first.object("vector").number("raw")).isEqualTo(2);
    }

    @Test
    void reachableNodesAreStillShown() {
        us.likes().count("us", "p1", 3, 1);
        eu.close();

        CommandRun run = CommandRun.of("vector", "p1", "--url", eu.url(), "--url", us.url());

        assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(run.lines())
                .containsExactly(
                        "SEEN BY  P(us)  N(us)  SUM  COUNT",
                        "us/us-1      3      1    2      2",
                        "",
                        "P: likes that the region has counted. SUM is all P minus all N.",
                        "N: unlikes, and retractions of likes that another replica also counted.",
                        eu.url() + " unreachable (connection refused)");
        assertThat(run.err())
                .startsWith("likewise: could not reach " + eu.url())
                .hasLineCount(1);
    }

    @Test
    void watchSurvivesABriefOutage() {
        AtomicInteger looks = new AtomicInteger();
        us.responding(request -> {
            int look = looks.incrementAndGet();
            if (look == 5) {
                us.likes().count("us", "p1", 1, 0);
            }
            return look == 2 || look == 3 ? Reply.problem(503, "stopping") : null;
        });

        CommandRun run =
                CommandRun.of("vector", "p1", "--watch", "--every", "1s", "--for", "9s", "--json", "--url", us.url());

        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.OK);
        assertThat(run.lines()).hasSize(2);
        assertThat(run.err()).contains("503: stopping").hasLineCount(1);
    }

    @Test
    void watchRedrawsInPlaceOnATerminal() {
        CommandRun run = watchOneChange(Map.of("NO_COLOR", "1", "COLUMNS", "80"));

        String[] frames = run.out().split("\u001B\\[2A\r\u001B\\[J", -1);
        assertThat(frames).as(run.toString()).hasSize(2);
        assertThat(frames[0]).contains(NO_LIKES).hasLineCount(2).doesNotContain("\u001B");
        assertThat(frames[1]).contains(ONE_LIKE).doesNotContain("\u001B");
    }

    @Test
    void watchAlsoErasesWrappedLines() {
        CommandRun run = watchOneChange(Map.of("COLUMNS", "10"));

        int rowsPerLine = (NO_LIKES.length() + 9) / 10;
        assertThat(rowsPerLine).isGreaterThan(1);
        assertThat(run.out()).contains("\u001B[" + 2 * rowsPerLine + "A");
    }

    @Test
    void watchAppendsOnADumbTerminal() {
        assertThat(watchOneChange(Map.of("TERM", "dumb")).out())
                .contains(NO_LIKES, ONE_LIKE)
                .doesNotContain("\u001B");
    }

    private CommandRun watchOneChange(Map<String, String> environment) {
        AtomicInteger polls = new AtomicInteger();
        us.responding(request -> {
            if (polls.incrementAndGet() == 3) {
                us.likes().count("us", "p1", 1, 0);
            }
            return null;
        });
        return CommandRun.onTerminal(environment, "vector", "p1", "--watch", "--for", "5s", "--url", us.url());
    }

    @Test
    void watchShowsOnlyChanges() {
        AtomicInteger looks = new AtomicInteger();
        us.responding(request -> {
            if (looks.incrementAndGet() == 3) {
                us.likes().count("us", "p1", 1, 0);
            }
            return null;
        });

        CommandRun run =
                CommandRun.of("vector", "p1", "--watch", "--every", "1s", "--for", "5s", "--json", "--url", us.url());

        assertThat(looks.get()).isGreaterThan(4);
        assertThat(run.lines()).hasSize(2);
        assertThat(run.lines().get(1)).contains("\"count\":1");
    }
}
