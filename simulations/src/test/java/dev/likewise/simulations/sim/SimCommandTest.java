package dev.likewise.simulations.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.cli.CommandRun;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Slow
class SimCommandTest {
    private static final String INVARIANT = "audit: the local counter entry is the sum of the local credits";

    @Test
    void passingRunPrintsASummaryAndAVerdict() {
        SimRun run = SimRun.of("--seed 1 --seeds 2");

        assertThat(run.status()).isZero();
        assertThat(run.lines()).endsWith("PASSED: all invariants held in 4 schedules");
        assertThat(run.out()).startsWith("Seeds      1 to 2, in ");
    }

    @Test
    void terminalShowsTheProgressUntilTheSummary() {
        CommandRun run = CommandRun.onTerminal(Map.of(), "sim", "--seed", "1", "--seeds", "2");

        assertThat(run.err()).contains("]  50 %  1 seed passed").endsWith("\r\u001B[K");
    }

    @Test
    void runEndsAfterItsDuration() {
        assertThat(SimRun.of("--seed 1 --duration 1ms").lines()).endsWith("PASSED: all invariants held in 2 schedules");
    }

    @Test
    void failureBeginsWithItsSeedAndACommandThatReproducesIt() {
        Swarm.Failure found =
                Swarm.firstDetection(ReplicaMutation.NO_CORRECTION).orElseThrow();
        String arguments = "--seed " + found.seed() + " --mutation no-correction";

        SimRun run = SimRun.of(arguments + " --seeds 50");

        assertThat(run.status()).isEqualTo(1);
        assertThat(run.lines())
                .startsWith("Seed " + found.seed() + " failed. Reproduce it with: likewise sim " + arguments)
                .contains("Invariant  " + INVARIANT)
                .anyMatch(
                        line -> line.matches(
                                "Found      (likes|comments) of p\\d+( for kind \\d+)?: the counter entry is -?\\d+, but the credits sum to -?\\d+"))
                .anyMatch(line ->
                        line.matches(" +[0-9.]+  [a-z]{2} +" + found.violation().shard() + " +.+"))
                .endsWith("FAILED: seed " + found.seed() + " (reliable disks) violates the invariant \"" + INVARIANT
                        + "\"");
        assertThat(SimRun.of(arguments).out()).isEqualTo(run.out());
    }

    @Test
    void jsonIsOneObjectWithTheVerdictAndTheCounters() throws IOException {
        SimRun run = SimRun.of("--seed 1 --seeds 2 --json");

        assertThat(run.lines()).hasSize(1);
        JsonNode json = new ObjectMapper().readTree(run.out());
        assertThat(json.path("passed").asBoolean()).isTrue();
        assertThat(json.path("schedules").asInt()).isEqualTo(4);
        assertThat(json.path("failure").isNull()).isTrue();
        assertThat(json.at("/counters/taps").asLong()).isPositive();
    }

    @Test
    void jsonOfAFailureNamesTheInvariantAndTheCommand() throws IOException {
        SimRun run = SimRun.of("--seed 1 --seeds 50 --mutation no-correction --json");

        assertThat(run.status()).isEqualTo(1);
        assertThat(run.lines()).hasSize(1);
        JsonNode json = new ObjectMapper().readTree(run.out());
        assertThat(json.path("passed").asBoolean(true)).isFalse();
        assertThat(json.at("/failure/invariant").asText()).isEqualTo(INVARIANT);
        assertThat(json.at("/failure/reproduce").asText())
                .isEqualTo("likewise sim --seed " + json.at("/failure/seed") + " --mutation no-correction");
    }

    @Test
    void traceShowsBothSchedulesFromBootToConvergence() {
        assertThat(SimRun.of("--seed 1 --trace").out())
                .containsSubsequence(
                        "Schedule   reliable disks",
                        EventTrace.HEADINGS + "\n      0.000  af           boots",
                        "the fault phase ends",
                        "CONVERGED",
                        "Schedule   disasters",
                        "the fault phase ends",
                        "CONVERGED",
                        "PASSED");
    }

    @Test
    void traceNamesTheOriginOfEachDelta() {
        assertThat(SimRun.of("--seed 1 --trace").lines())
                .filteredOn(line -> line.contains("commits delta"))
                .isNotEmpty()
                .allMatch(line -> line.matches(".* commits delta #\\d+ of [a-z]{2}.*"));
    }

    @Test
    void scenarioEndsWithAVerdict() {
        String scenario = "--scenario credited-tombstone-is-settled";

        assertThat(SimRun.of(scenario).lines()).endsWith("PASSED: all invariants held in 1 scenario");
        SimRun broken = SimRun.of(scenario + " --mutation never-settled");
        assertThat(broken.status()).isEqualTo(1);
        assertThat(broken.lines().get(0)).endsWith(": likewise sim " + scenario + " --mutation never-settled");
        assertThat(broken.lines()).endsWith("FAILED: an invariant was violated in 1 of 1 scenario");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--trace | --trace needs --seed",
                "--seed 1 --trace --json | --trace needs --seed",
                "--mutation typo | --mutation: typo (expected: no-correction, ",
                "--scenario all --seeds 900 | --seeds has no effect with --scenario",
                "--scenario all --shrink | --shrink has no effect with --scenario",
                "--mutations --duration 1m | --duration has no effect with --mutations",
                "--scenarios --seed 4 | --seed has no effect with --scenarios",
                "--mutations --mutation no-correction | --mutation has no effect with --mutations"
            })
    void invalidOptionsAreRejected(String arguments, String message) {
        SimRun run = SimRun.of(arguments);

        assertThat(run.status()).isEqualTo(2);
        assertThat(run.err()).contains(message);
    }
}
