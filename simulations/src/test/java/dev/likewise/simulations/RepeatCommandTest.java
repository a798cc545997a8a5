package dev.likewise.simulations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.Main;
import dev.likewise.testkit.Slow;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command that repeats a run depends on the working directory, so these tests need their own process. */
@Slow
class RepeatCommandTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "chaos --workload hot --faults none --duration 1s --rate 1 --regions us,eu --nodes 1 --seed 1",
                "sim --scenario credited-tombstone-is-settled --mutation never-settled"
            })
    void commandNamesTheLauncherInTheWorkingDirectory(String arguments) throws Exception {
        Files.createFile(
                directory.resolve("likewise"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(List.of(arguments.split(" ")));

        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();

        try (BufferedReader out = process.inputReader()) {
            assertThat(out.lines().toList()).anyMatch(line -> line.endsWith("./likewise " + arguments));
        } finally {
            process.waitFor();
        }
    }
}
