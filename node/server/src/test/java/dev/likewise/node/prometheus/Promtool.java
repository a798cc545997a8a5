package dev.likewise.node.prometheus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs {@code promtool}, the checker that ships with Prometheus. */
public final class Promtool {

    private final Path tool;

    /** Skips the test if {@code promtool} is missing. */
    public Promtool() {
        tool = Prerequisites.program("promtool", "prometheus");
    }

    /**
     * Runs promtool.
     *
     * @param in its standard input; may be empty
     * @return its output if it fails, otherwise an empty string
     */
    public String errors(Path dir, String in, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(tool.toString()));
        command.addAll(List.of(arguments));
        Path input = Files.writeString(Files.createTempFile(dir, "in", ".txt"), in);
        Path output = Files.createTempFile(dir, "out", ".txt");
        Process process = new ProcessBuilder(command)
                .directory(dir.toFile())
                .redirectInput(input.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(process.waitFor(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as(command.toString())
                .isTrue();
        return process.exitValue() == 0 ? "" : Files.readString(output, StandardCharsets.UTF_8);
    }
}
