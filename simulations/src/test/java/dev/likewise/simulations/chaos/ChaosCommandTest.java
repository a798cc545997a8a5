package dev.likewise.simulations.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Time;
import dev.likewise.simulations.chaos.check.HistoryEvent;
import dev.likewise.simulations.chaos.check.HistoryFile;
import dev.likewise.simulations.chaos.check.IndexedHistory;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/**
 * Runs the command on real processes, with faults that need neither root nor tools. {@code .ci/chaos} uses all faults.
 */
@Slow
class ChaosCommandTest {
    @TempDir
    Path directory;

    private final StringWriter printed = new StringWriter();

    private int run(String... arguments) {
        CommandRun run = CommandRun.withNodes(
                Stream.concat(Stream.of("chaos"), Stream.of(arguments)).toArray(String[]::new));
        printed.append(run.err()).append(run.out());
        return run.exitCode();
    }

    private int run(ChaosCommand command, String... arguments) {
        PrintWriter out = new PrintWriter(printed, true);
        command.setShell(new Shell(
                out, out, Map.of(), false, false, Time.SYSTEM, Shell.ofProcess().stop()));
        return new CommandLine(command).execute(arguments);
    }

    @Test
    void killsPausesAndDelaysViolateNoGuarantee() throws Exception {
        Path out = directory.resolve("run");

        int code = run("--duration", "12s", "--faults", "kill,pause,delay", "--out", out.toString());

        assertThat(code).as(printed.toString()).isZero();
        List<HistoryEvent> history = HistoryFile.read(out.resolve("history.jsonl"));
        assertThat(history).anyMatch(HistoryEvent.FaultInjected.class::isInstance);
        for (Workload workload : EnumSet.complementOf(EnumSet.of(Workload.COMMENTS))) {
            assertThat(history)
                    .anyMatch(entry -> entry instanceof HistoryEvent.Tap tap
                            && workload.posts().contains(tap.post()));
        }
        for (String form : List.of("stream-", "pages-")) {
            assertThat(history)
                    .anyMatch(entry -> entry instanceof HistoryEvent.ChangeObserved change
                            && change.follower().startsWith(form));
        }
        assertThat(history).anyMatch(entry -> entry instanceof HistoryEvent.FinalList list && list.count() > 0);
        assertThat(printed.toString())
                .contains("ok     each liker has one reaction", "ok     acknowledged comments survive")
                .doesNotContain("FAILED")
                .contains("ok     acknowledged taps survive")
                .containsPattern("[0-9]+\\.[0-9] s  (kill|pause|delay) \\S.*")
                .containsPattern("[0-9]+\\.[0-9] s  (kill|pause|delay) .* is over")
                .contains("waiting until all regions have the same");
        long injected = Stream.of("kill", "pause", "delay")
                .filter(name -> history.stream()
                        .anyMatch(entry -> entry instanceof HistoryEvent.FaultInjected fault
                                && fault.name().equals(name)))
                .count();
        assertThat(printed.toString().contains((3 - injected) + " of the 3 enabled faults were never injected: "))
                .isEqualTo(injected < 3);
        assertThat(Files.readString(out.resolve("report.html")))
                .containsPattern("All (tested )?guarantees held")
                .containsPattern("<td>1\\.\u00a0(kill|pause|delay)<td>");
        assertThat(printed.toString()).containsPattern("PASSED: (all guarantees held|.* held, \\d+ untested)\n$");
        assertPlottedLinesEndAtTheCheckedCounts(new IndexedHistory(history));
    }

    private static void assertPlottedLinesEndAtTheCheckedCounts(IndexedHistory history) {
        ChartData chart = ChartData.of(history);
        long total = history.all(HistoryEvent.Converged.class).stream()
                .filter(post -> post.node().equals("us"))
                .mapToLong(HistoryEvent.Converged::count)
                .sum();
        long lastTap = history.all(HistoryEvent.Tap.class).stream()
                .mapToLong(HistoryEvent.Tap::end)
                .max()
                .orElseThrow();

        assertThat(total).isPositive();
        assertThat(chart.times()).hasSizeGreaterThan(12);
        assertThat(chart.times().get(chart.times().size() - 1)).isGreaterThan(lastTap / 1e6 + 3);
        assertThat(chart.counts().get(0).series())
                .extracting(line -> line.get(line.size() - 1))
                .containsExactly(total, total, total);
    }

    @Test
    void reportShowsThatACorruptedNodeIsRebuilt() {
        Path out = directory.resolve("run");
        String arguments = "--duration 4s --regions us,eu --workload hot --rate 20 --faults corrupt --out " + out;

        assertThat(run(arguments.split(" "))).as("%s", printed).isZero();
        assertThat(out.resolve("report.html"))
                .content(StandardCharsets.UTF_8)
                .containsPattern("sst, detected at [0-9.]+ s, rebuilt at");
    }

    @Test
    void destroyedRegionLosesLikesUnlessTwoRegionsAreRequired() {
        String arguments =
                "--duration 6s --regions us,eu --workload hot --faults lost-region --seed 1 --out " + directory;

        assertThat(run((arguments + "/strict --acks two-regions").split(" ")))
                .as("%s", printed)
                .isZero();
        assertThat(printed.toString()).contains("ok     no acknowledged like is lost with a region");

        assertThat(run((arguments + "/default").split(" "))).as("%s", printed).isEqualTo(1);
        assertThat(printed.toString())
                .containsPattern("[1-9]\\d* acknowledged likes and 0 unlikes were lost.*set acks to two-regions")
                .contains("FAILED: 1 of ");
    }

    @Test
    void cellIsSplitBehindGateways() {
        String arguments =
                "--cells --duration 5s --workload hot --rate 20 --faults pause --out " + directory.resolve("run");

        assertThat(run(arguments.split(" "))).as(printed.toString()).isZero();
        assertThat(printed.toString())
                .contains("cell b has cut over", "ok     a cell was split", "ok     acknowledged taps survive");
    }

    /** With {@code kill}, the restart at the end of the fault must not hide that the node had already died. */
    @ParameterizedTest
    @ValueSource(strings = {"none", "kill"})
    void crashedNodeIsReportedLastWithItsExitStatusAndLog(String faults) throws Exception {
        Path out = directory.resolve("run");
        String arguments = "--duration 4s --regions us,eu --workload hot --seed 1 --faults " + faults + " --out " + out;
        List<ProcessHandle> others = ProcessHandle.current().children().toList();
        // The command reads the clock after the nodes have started and before the first fault.
        ChaosCommand command = new ChaosCommand(() -> {
            ProcessHandle.current()
                    .children()
                    .filter(child -> !others.contains(child))
                    .forEach(node -> {
                        node.destroyForcibly();
                        node.onExit().join();
                    });
            return Instant.now();
        });

        assertThat(run(command, arguments.split(" "))).as(printed.toString()).isEqualTo(1);
        assertThat(printed.toString())
                .containsPattern("First anomaly, at .* s: " + (faults.equals("kill") ? "kill" : "a node is not running")
                        + ": .*the process exited with status 137. ..-1.log ends with:")
                .contains("\nready\n");
    }

    @Test
    void existingHistoryCanBeChecked() throws IOException {
        Path history = directory.resolve("history.jsonl");
        Files.writeString(history, """
                {"entry":"RunStarted","command":"likewise chaos <x>","began":"","seed":1,"seconds":1,"nodes":["us"],"faults":["partition"],"acks":"REGION"}
                {"entry":"Tap","node":"us","user":"u","post":"p","like":true,"session":false,"begin":1,"end":2,"outcome":"OK",\
                "status":201,"changed":true,"count":1,"version":"v","durability":"node","reaction":""}
                {"entry":"Converged","node":"us","post":"p","count":0,"likers":[]}
                {"entry":"FinalRegister","node":"us","user":"u","post":"p","present":false,"version":""}
                {"entry":"End","at":9}
                """);

        assertThat(run("--check", history.toString())).isEqualTo(1);

        String never = "1 of the 1 enabled faults were never injected: partition";
        assertThat(printed.toString())
                .contains("u -> p: the like v was acknowledged and is gone")
                .contains(never);
        assertThat(Files.readString(directory.resolve("report.html")))
                .contains("A guarantee was violated")
                .contains(never)
                .contains("likewise chaos &lt;x&gt;");
        CommandRun json = CommandRun.of("chaos", "--check", history.toString(), "--json");
        assertThat(json.exitCode()).isEqualTo(1);
        assertThat(json.json().flag("passed")).isFalse();
        assertThat(json.json().list("verdicts")).anyMatch(verdict -> verdict.number("violation_count") > 0);
    }

    @Test
    void checkAcceptsADirectoryAndRejectsATruncatedHistory() throws IOException {
        Files.writeString(directory.resolve("history.jsonl"), """
                {"entry":"RunStarted","command":"c","began":"","seed":1,"seconds":1,"nodes":["us"],"faults":[],"acks":"REGION"}
                {"entry":"Tap","regi""");

        assertThat(run("--check", directory.toString())).isEqualTo(2);
        assertThat(printed.toString())
                .contains("history.jsonl: line 2 is truncated", "repeat a run that was killed")
                .doesNotContain("ok ");
        assertThat(directory.resolve("report.html")).doesNotExist();
    }

    @Test
    void workloadsAndFaultsAreListed() {
        assertThat(run("--list")).isZero();

        assertThat(printed.toString()).contains("toggles", "power-loss", "faults of links");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--duration 0s | --duration: 0s (expected: 1s to 1d)",
                "--nodes 4 | --nodes: 4 (expected: 1 to 3)",
                "--acks all | --acks: all (expected: one of node,region,two-nodes,two-regions)",
                "--faults isolate-node | --faults: isolate-node needs --nodes 2 or more",
                "--faults rollout | --faults: rollout needs --upgrade-to",
                "--faults kill --upgrade-to /nowhere | --upgrade-to has no effect",
                "--faults upgrade --upgrade-to /nowhere | (expected: a checkout or an unpacked archive)",
                "--cells --nodes 2 | --nodes cannot be combined with --cells",
                "--cells --faults kill,lost-disk | --faults: lost-disk cannot be combined with --cells",
                "--rate 10001 | --rate: 10001 (expected: 1 to 10000)",
                "--workload hot,cold | --workload: cold (expected: all, or one of hot,toggles,sessions,live,feed,reactions,comments,client)",
                "--faults quake | --faults: quake (expected: all, or one of partition,",
                "--workload , | --workload: empty list (expected: all, or some of hot,",
                "--faults all,none | --faults: all (expected: all, or one of partition,",
                "--regions us,EU | --regions: EU (expected: 1 to 32 of the characters a-z, 0-9 and '-')",
                "--out /proc/x --faults none | --out: /proc/x cannot be created",
                "--check /nowhere | /nowhere: no such file",
                "--check /proc | /proc/history.jsonl: no such file",
                "--regions us | --regions: us (expected: two or more, all different)",
                "--regions us,us | --regions: us,us (expected: two or more, all different)",
            })
    void invalidOptionIsRejectedByName(String arguments, String sentence) {
        assertThat(run(arguments.split(" "))).isEqualTo(2);
        assertThat(printed.toString()).contains(sentence);
    }

    @Test
    void checkDoesNotOverwriteAnotherReport() throws IOException {
        Path foreign = Files.writeString(directory.resolve("report.html"), "mine");

        assertThat(run("--check", directory.toString())).isEqualTo(2);
        assertThat(printed.toString()).contains("is not a chaos report");
        assertThat(foreign).hasContent("mine");
    }

    @Test
    void nonEmptyOutputDirectoryIsRejected() throws IOException {
        Files.writeString(directory.resolve("mine"), "");

        assertThat(run("--out", directory.toString(), "--faults", "none")).isEqualTo(2);
        assertThat(printed.toString().toLowerCase(Locale.ROOT)).contains("expected: an empty directory");
    }
}
