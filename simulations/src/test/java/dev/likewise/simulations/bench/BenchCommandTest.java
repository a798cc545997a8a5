package dev.likewise.simulations.bench;

import static dev.likewise.testkit.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.cli.CommandRun;
import dev.likewise.simulations.process.ChildProcess;
import dev.likewise.testkit.Jvm;
import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

@Slow
class BenchCommandTest {

    private final ObjectMapper mapper = new ObjectMapper();

    @TempDir
    Path home;

    @TempDir
    Path data;

    @Test
    void workloadsShareANodeAndASignalCleansUp() throws IOException {
        assumePackaged();
        Path log = home.resolve("log");
        List<String> command = new ArrayList<>(List.of("env", "LIKEWISE_JAVA_OPTS=-XX:TieredStopAtLevel=1"));
        command.addAll(Jvm.command("dev.likewise.cli.Main", "-Dlikewise.root=" + ROOT));
        command.addAll(List.of("bench", "--dir=" + data));
        command.addAll(List.of(
                "scattered-pipelined hot-post sadd skewed --json --turn=300ms --rounds=1 --warm-up=1s".split(" ")));
        List<ProcessHandle> nodes;
        try (ChildProcess bench = ChildProcess.start(log, command)) {
            bench.awaitText("running skewed");
            nodes = ProcessHandle.of(bench.pid()).orElseThrow().children().toList();
            assertThat(data).isNotEmptyDirectory();
        }

        // hot-post adds two replicated nodes.
        assertThat(nodes).hasSize(3).noneMatch(ProcessHandle::isAlive);
        assertThat(data).isEmptyDirectory();
        assertThat(Files.readString(log)).containsOnlyOnce("started likewise,");
        assertThat(Files.readAllLines(log))
                .filteredOn(line -> line.startsWith("{"))
                .hasSize(3)
                .allSatisfy(line -> {
                    JsonNode result = mapper.readTree(line);
                    assertThat(result.at("/contenders/likewise/per_second/median")
                                    .asDouble())
                            .isPositive();
                    assertThat(result.at("/contenders/likewise/cpu_us/median").asDouble())
                            .isPositive();
                    assertThat(result.at("/servers/likewise").asText())
                            .contains("ExitOnOutOfMemoryError", "TieredStopAtLevel");
                    assertThat(result.get("miscounted")).isEmpty();
                });
    }

    @Test
    void preloadedStoreIsReusedAndRunsLeaveItUnchanged() throws IOException {
        assumePackaged();
        List<String> notes = new ArrayList<>();

        // The counts would be wrong if the second run had inherited the taps of the first run.
        Result soak = runBriefly(Workload.SOAK, 1_000, notes);
        Result again = runBriefly(Workload.SOAK, 1_000, notes);

        assertThat(List.of(soak, again)).allMatch(Result::countsAreCorrect);
        assertThat(soak.rounds(Result.RATE, "likewise")).singleElement().matches(rate -> rate > 0);
        assertThat(notes)
                .filteredOn(note -> note.startsWith("filling"))
                .singleElement()
                .asString()
                .endsWith("1000: 0 likes so far");
    }

    @Test
    void largeStoreComparesUpkeepWithNone() throws IOException {
        assumePackaged();

        Result result = runBriefly(Workload.LARGE_STORE, 1_000, new ArrayList<>(), "--upkeep");

        assertThat(result.countsAreCorrect()).isTrue();
        assertThat(result.rounds(Result.P99, "likewise-upkeep")).hasSize(1);
        assertThat(result.rounds(Result.P99, "likewise-no-upkeep")).hasSize(1);
        assertThat(result.rounds("audit_rows", "likewise-upkeep")).hasSize(1);
    }

    @Test
    void largeStoreOnASlowDiskHasEveryPartAndPostgresHasTheSameLikes() throws IOException {
        assumePackaged();
        Prerequisites.program("cc", "build-essential");
        Prerequisites.program("pg_ctlcluster", "postgresql");
        // Under root, PostgreSQL runs as another user.
        assertThat(data.toFile().setExecutable(true, false)).isTrue();

        List<Result> results = runAll(Workload.LARGE_STORE, 1_000, new ArrayList<>(), "--slow-disk", "--with=postgres");

        assertThat(results).hasSize(6).allMatch(Result::countsAreCorrect);
        for (Result result : results.subList(0, 2)) {
            assertThat(result.rounds(Result.ERRORS, "likewise")).containsExactly(0.0);
            assertThat(result.rounds(Result.ERRORS, "postgres")).containsExactly(0.0);
            assertThat(result.rounds("disk_reads", "likewise free reads")).hasSize(1);
        }
    }

    @Test
    void soakOnASlowDiskReportsLagAndARestart() throws IOException {
        assumePackaged();
        Prerequisites.program("cc", "build-essential");

        Result result = runBriefly(Workload.SOAK, 1_000, new ArrayList<>(), "--slow-disk");

        assertThat(result.countsAreCorrect()).isTrue();
        assertThat(result.rounds("lag_max_seconds", "likewise")).hasSize(1);
        assertThat(result.rounds("ready_seconds", "likewise")).hasSize(1);
    }

    @Test
    void signedInComparesEachAlgorithmWithHaproxy() throws IOException {
        assumePackaged();
        Prerequisites.program("haproxy", "haproxy");

        List<Result> results = runAll(Workload.SIGNED_IN, 1_000, new ArrayList<>(), "--with=haproxy");

        assertThat(results)
                .extracting(result -> result.json().get("workload"))
                .containsExactly("signed-in ES256", "signed-in RS256");
        assertThat(results).allSatisfy(result -> {
            assertThat(result.countsAreCorrect()).isTrue();
            assertThat(result.rounds(Result.ERRORS, "likewise")).containsExactly(0.0);
            assertThat(result.rounds(Result.ERRORS, "haproxy")).containsExactly(0.0);
            assertThat(result.lines()).anyMatch(line -> line.startsWith("per_second, likewise / this"));
        });
    }

    @Test
    void overloadReportsKnownUsersSeparately() throws IOException {
        assumePackaged();

        Result result = runBriefly(Workload.OVERLOAD, 1_000, new ArrayList<>());

        assertThat(result.countsAreCorrect()).isTrue();
        assertThat(result.rounds("of_ceiling", "likewise")).singleElement().matches(share -> share > 0);
        assertThat(result.rounds(Result.KNOWN_ERRORS, "likewise")).containsExactly(0.0);
        assertThat(result.rounds(Result.ERRORS, "likewise no-op")).containsExactly(0.0);
    }

    @Test
    void batchIncludesReplicationAndNamesTheBusiestThread() throws IOException {
        assumePackaged();

        Result result = runBriefly(Workload.BATCH, 1_000, new ArrayList<>());

        assertThat(result.countsAreCorrect()).isTrue();
        assertThat(result.rounds("replicated_per_second", "likewise").get(0))
                .isPositive()
                .isLessThan(result.rounds(Result.RATE, "likewise").get(0));
        if (OS.LINUX.isCurrentOs()) {
            assertThat(result.lines()).anyMatch(line -> line.startsWith("busiest_thread "));
        }
    }

    @Test
    void hotPostReportsTheWriterTimeOfAReplicatingNode() throws IOException {
        assumePackaged();

        Result result = runBriefly(Workload.HOT_POST, 1_000, new ArrayList<>());

        assertThat(result.countsAreCorrect()).isTrue();
        assertThat(result.rounds("replicated_per_second", "likewise")).isEmpty();
        assertThat(result.rounds("replicated_per_second", "likewise-replicated").get(0))
                .isPositive();
        if (OS.LINUX.isCurrentOs()) {
            assertThat(result.rounds("cpu_us_writers", "likewise-replicated").get(0))
                    .isPositive();
        }
    }

    /** The excluded workloads have tests of their own. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.MATCH_NONE,
            names = "SCATTERED_PIPELINED|HOT_POST|SADD|SOAK|SIGNED_IN|OVERLOAD|BATCH")
    void workloadEndsWithCorrectCounts(Workload workload) throws IOException {
        assumePackaged();

        Result result = runBriefly(workload, 2_000, new ArrayList<>());

        assertThat(result.countsAreCorrect()).isTrue();
        assertThat(mapper.<JsonNode>valueToTree(result.json().get("contenders")))
                .isNotEmpty();
    }

    /** The nodes start through the launcher, whose jar Maven packages only after these tests. */
    static void assumePackaged() {
        assumeTrue(
                Files.exists(ROOT.resolve("simulations/target/likewise-simulations.jar")),
                "the launcher needs 'mvn package'");
    }

    private Result runBriefly(Workload workload, int likes, List<String> notes, String... more) throws IOException {
        return runAll(workload, likes, notes, more).get(0);
    }

    private List<Result> runAll(Workload workload, int likes, List<String> notes, String... more) throws IOException {
        String arguments = "--dir=" + data + " --stores=" + home + " --likes=" + likes
                + " --posts=1000 --turn=100ms --soak=100ms --rounds=1 --warm-up=0s --connections=2 "
                + String.join(" ", more);
        BenchOptions options = CommandLine.populateCommand(new BenchOptions(), arguments.split(" "));
        try (Testbed testbed = new Testbed(options, notes::add)) {
            return Workloads.run(workload, testbed, options);
        }
    }

    @Test
    void serverThatLacksAnAcknowledgedLikeIsReported() throws IOException {
        Prerequisites.program("redis-server", "redis-server");
        BenchOptions options = CommandLine.populateCommand(
                new BenchOptions(), "--dir=" + data, "--turn=100ms", "--rounds=1", "--warm-up=0s");
        Result result = new Result(Workload.SOAK, "soak");
        try (Testbed testbed = new Testbed(options, note -> {})) {
            Server redis = Redis.redis(testbed);
            Traffic traffic = Traffic.mixed(10);
            Comparison comparison = new Comparison(testbed, options, result);
            comparison.addContender("redis", redis, redis.load(redis.taps(), traffic, 2));
            comparison.run();
            assertThat(result.countsAreCorrect()).isTrue();

            traffic.draw(new Traffic.Tap());
            comparison.run();
        }

        assertThat(result.lines()).endsWith("WRONG COUNTS: redis");
    }

    @Test
    void ratiosArePerRoundAndErrorsAreSummed() {
        Result result = new Result(Workload.HOT_POST, "hot-post");
        for (double[] round : new double[][] {{10, 5, 0}, {20, 40, 7}, {90, 30, 0}}) {
            result.add("a", Map.of(Result.RATE, round[0], Result.ERRORS, round[2]));
            result.add("b", Map.of(Result.RATE, round[1]));
            result.add("c", Map.of(Result.RATE, 1.0));
        }

        JsonNode ratios = mapper.valueToTree(result.json().get("ratios"));

        assertThat(ratios.fieldNames()).toIterable().containsExactly("a / b", "a / c", "b / c");
        assertThat(ratios.get("a / b").at("/per_second/median").asDouble()).isEqualTo(2);
        assertThat(String.join("\n", result.lines()))
                .contains("20.0 (10.0 to 90.0)")
                .containsPattern("errors +7 ");
    }

    @Test
    void usageErrorStartsNoServer() {
        Map.of(
                        "fast",
                        "workload: fast (expected: all, or some of signed-in ",
                        "all --with=mongo",
                        "--with: mongo (expected: haproxy, redis, kvrocks or postgres)",
                        "--results=saved.jsonl",
                        "--results needs --chart",
                        "all --turn=0s",
                        "--turn: 0s (expected: 100ms to 1d)",
                        "all --before=nowhere",
                        "--before: nowhere (expected: a checkout that is built)")
                .forEach((arguments, sentence) -> {
                    CommandRun run = CommandRun.of(("bench " + arguments).split(" "));
                    assertThat(run.exitCode()).isEqualTo(2);
                    assertThat(run.err()).contains(sentence);
                });
    }
}
