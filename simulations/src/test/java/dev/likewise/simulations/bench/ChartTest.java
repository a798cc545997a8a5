package dev.likewise.simulations.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

class ChartTest {

    @Test
    void chartOfSavedResultsHasProportionalBarsAndSkipsWorkloadsWithoutThroughput(@TempDir Path home)
            throws IOException {
        ObjectMapper mapper = new ObjectMapper();
        Result likes = result(Workload.SCATTERED, Result.RATE, Map.of("likewise", 12_000, "redis", 24_000));
        Result soak = result(Workload.SOAK, Result.CPU, Map.of("likewise", 1));
        Path saved = Files.write(
                home.resolve("saved.jsonl"),
                List.of(mapper.writeValueAsString(soak.json()), mapper.writeValueAsString(likes.json())));
        Path chart = home.resolve("chart.svg");

        CommandRun run = CommandRun.of("bench", "--results=" + saved, "--chart=" + chart);

        assertThat(run.exitCode()).isZero();
        assertThat(Files.readString(chart))
                .containsPattern("Likewise</text>\n<rect [^>]*width=\"125\".*\n.*>12,000<")
                .containsPattern("Redis</text>\n<rect [^>]*width=\"250\".*\n.*>24,000<")
                .doesNotContain("soak");
    }

    /** @param content the content of the file, or {@code null} if it is missing */
    @ParameterizedTest
    @NullAndEmptySource
    @ValueSource(strings = {"{}", "== scattered", "{\"workload\":"})
    void unusableResultsAreRejectedAndKeepTheExistingChart(String content, @TempDir Path home) throws IOException {
        Path saved = home.resolve("saved.jsonl");
        if (content != null) {
            Files.writeString(saved, content);
        }
        Path chart = Files.writeString(home.resolve("chart.svg"), "existing");

        CommandRun run = CommandRun.of("bench", "--results=" + saved, "--chart=" + chart);

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err())
                .startsWith("likewise: --results: " + saved + " (expected: a file with the output of --json");
        assertThat(chart).hasContent("existing");
    }

    private static Result result(Workload workload, String metric, Map<String, Integer> values) {
        Result result = new Result(workload, workload.label());
        values.forEach((contender, value) -> result.add(contender, Map.of(metric, (double) value)));
        return result;
    }
}
