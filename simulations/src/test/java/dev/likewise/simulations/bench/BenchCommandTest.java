package dev.likewise.simulations.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.simulations.process.Child;
import dev.likewise.testkit.Jvm;
import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Slow
class BenchCommandTest {
    private static final Path ROOT = Path.of(System.getProperty("likewise.root", ".."));

    private final ObjectMapper mapper = new ObjectMapper();

    @TempDir
    Path home;

    @TempDir
    Path data;

    @Test
    void workloadsShareANodeAndASignalLeavesNothingBehind() throws IOException {
        assumeTrue(Files.exists(ROOT.resolve("cli/target/likewise.jar")), "the launcher needs 'mvn package'");
        Path log = home.resolve("log");
        List<String> command = new ArrayList<>(List.of("env", "LIKEWISE_JAVA_OPTS=-XX:TieredStopAtLevel=1"));
        command.addAll(Jvm.command("dev.likewise.simulations.Main", "-Dlikewise.root=" + ROOT));
        command.addAll(List.of("bench", "--dir=" + data));
        command.addAll(List.of(
                "sadd-pipelined batch socket mixed soak --json --seconds=0.3 --rounds=1 --warm-up=1s".split(" ")));
        List<ProcessHandle> nodes;
        try (Child bench = Child.start(log, command)) {
            bench.awaitText("running soak");
            nodes = ProcessHandle.of(bench.pid()).orElseThrow().children().toList();
            assertThat(data).isNotEmptyDirectory();
        }

        assertThat(nodes).hasSize(1).noneMatch(ProcessHandle::isAlive);
        assertThat(data).isEmptyDirectory();
        assertThat(Files.readString(log)).containsOnlyOnce("started likewise");
        assertThat(Files.readAllLines(log))
                .filteredOn(line -> line.startsWith("{"))
                .hasSize(4)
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
    void theWorkloadsWithCommentsGetGoodAnswersAndNoticeAMissingComment() throws IOException {
        assumeTrue(Files.exists(ROOT.resolve("cli/target/likewise.jar")), "the launcher needs 'mvn package'");
        String sizes = " --seconds=0.1 --rounds=1 --warm-up=0s --connections=2 --comments=100 --commented-posts=100";
        Plan plan = CommandLine.populateCommand(new Plan(), ("--dir=" + data + sizes).split(" "));
        try (Lab lab = new Lab(plan, note -> {})) {
            for (Workload workload : EnumSet.range(Workload.COMMENT_PAGES, Workload.COMMENT_FEED)) {
                Result result = Workloads.run(workload, lab, plan);
                JsonNode contenders = mapper.valueToTree(result.json().get("contenders"));

                assertThat(result.countsAreRight()).isTrue();
                assertThat(contenders).hasSizeGreaterThan(1).allSatisfy(figures -> {
                    assertThat(figures.at("/per_second/median").asDouble()).isPositive();
                    assertThat(figures.at("/errors/max").asDouble(-1)).isZero();
                });
            }
            Traffic unsent = Traffic.comments(1);
            unsent.draw(new Traffic.Tap());
            assertThat(lab.nodes().get(0).shows(unsent)).isFalse();
        }
    }

    @Test
    void aServerThatLacksAnAcknowledgedLikeIsNamed() throws IOException {
        Prerequisites.program("redis-server", "redis-server");
        Plan plan =
                CommandLine.populateCommand(new Plan(), "--dir=" + data, "--seconds=0.1", "--rounds=1", "--warm-up=0s");
        Result result = new Result(Workload.MIXED);
        try (Lab lab = new Lab(plan, note -> {})) {
            Redis redis = new Redis(lab);
            Traffic traffic = Traffic.mixed(10);
            Contest contest = new Contest(lab, plan, result);
            contest.enter("redis", redis, redis.load(redis.taps(), traffic, 2));
            contest.play();
            assertThat(result.countsAreRight()).isTrue();

            traffic.draw(new Traffic.Tap());
            contest.play();
        }

        assertThat(result.lines()).endsWith("WRONG COUNTS: redis");
    }

    @Test
    void ratiosAreTakenRoundByRoundAndErrorsAreSummed() {
        Result result = new Result(Workload.HOT_POST);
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
    void wrongUseStartsNothing() {
        Map.of(
                        "fast",
                        "workload: fast (expected: all, or some of hot-post ",
                        "all --with=mongo",
                        "--with: mongo (expected: redis or postgres)",
                        "all --seconds=0",
                        "--seconds: 0 (expected: 0.1 to 86400)",
                        "all --before=nowhere",
                        "--before: nowhere (expected: a checkout that is built)")
                .forEach((arguments, sentence) -> {
                    StringWriter err = new StringWriter();
                    CommandLine line = new CommandLine(new BenchCommand()).setErr(new PrintWriter(err));
                    assertThat(line.execute(arguments.split(" "))).isEqualTo(2);
                    assertThat(err.toString()).contains(sentence);
                });
    }

    @Test
    void theDocumentNamesEachWorkload() throws IOException {
        String document = Files.readString(ROOT.resolve("docs/benchmarks.md"));

        assertThat(Workload.values()).allMatch(workload -> document.contains("| `" + workload.label() + "` |"));
    }
}
