package dev.likewise.simulations.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.cli.CommandRun;
import dev.likewise.cli.RunningCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
class ReplayIntoNodesTest {
    @TempDir
    Path directory;

    @Test
    void recordedTraceVerifiesInAllRegions() throws IOException {
        Path trace = Prerequisites.trace("klout-viral.csv");
        try (RunningCommand dev = dev("--regions us,eu")) {
            verify(trace, banner(dev).get("nodes"));
        }
    }

    @Test
    void traceVerifiesAtGateways() throws IOException {
        try (RunningCommand dev = dev("--regions us,eu --cells 2")) {
            verify(likesOf("p"), banner(dev).get("gateways"));
        }
    }

    @Test
    void baseCountIsNotADifference() throws IOException {
        Path base = Files.writeString(directory.resolve("base.csv"), "post,user,total\np,u1,41\n");
        try (RunningCommand dev = dev("--regions us")) {
            JsonNode nodes = banner(dev).get("nodes");
            succeeds("import " + base + " --admin " + nodes.at("/0/admin").asText());

            verify(likesOf("p"), nodes);
        }
    }

    private Path likesOf(String post) throws IOException {
        return Files.writeString(
                directory.resolve("trace.csv"),
                IntStream.rangeClosed(1, 20)
                        .mapToObj(user -> user + ",u" + user + "," + post + ",like\n")
                        .collect(Collectors.joining("", "ts_ms,user,post,action\n", "")));
    }

    private static RunningCommand dev(String options) {
        return new RunningCommand(("dev --port 0 --quiet-start --json " + options).split(" "));
    }

    private static JsonNode banner(RunningCommand dev) throws IOException {
        return new ObjectMapper().readTree(dev.out());
    }

    private static void verify(Path trace, JsonNode servers) {
        succeeds("replay " + trace + " --verify --settle 60s --url "
                + String.join(" --url ", servers.findValuesAsText("http")));
    }

    private static void succeeds(String line) {
        CommandRun run = CommandRun.withNodes(line.split(" "));
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.OK);
    }
}
