package dev.likewise.testkit;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/**
 * Finds what a test needs besides the JDK. If it is missing, the test is skipped with a message that names the remedy,
 * and {@code .ci/check-reports} fails the full suite for a missing program. Tests of the default build must not use
 * this class.
 */
public final class Prerequisites {
    /** Debian installs servers in directories that are only on the path of root. */
    private static final String SYSTEM_DIRECTORIES = "/usr/local/sbin:/usr/sbin:/sbin";

    private Prerequisites() {}

    /**
     * Returns the absolute path of a program, or skips the test if it is not installed.
     *
     * @param name the name of the executable file
     * @param installPackage the package that provides it, for the message
     * @param directories where to look after the path
     */
    public static Path program(String name, String installPackage, Path... directories) {
        String path = System.getenv().getOrDefault("PATH", "") + File.pathSeparator + SYSTEM_DIRECTORIES;
        Optional<Path> found = Stream.concat(
                        Stream.of(path.split(File.pathSeparator)).map(Path::of), Stream.of(directories))
                .map(directory -> directory.resolve(name).toAbsolutePath())
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
        return found.orElseGet(() -> Assumptions.abort(name + " is not on the path: install " + installPackage));
    }

    /**
     * Returns the path of a recorded trace. Traces are not part of the repository, so the test is skipped unless the
     * system property {@code traces} or the environment variable {@code TRACES} names their directory.
     *
     * @param name a file name in that directory, which is absolute or relative to the project's root
     */
    public static Path trace(String name) {
        String directory = System.getProperty("traces", System.getenv().getOrDefault("TRACES", ""));
        Assumptions.assumeFalse(
                directory.isEmpty(),
                "the recorded trace " + name
                        + " is not in the repository: name its directory with -Dtraces=DIR or TRACES=DIR");
        Path file = Repository.ROOT.resolve(directory).resolve(name);
        Assertions.assertTrue(Files.isReadable(file), file + " is missing: correct or omit -Dtraces and TRACES");
        return file;
    }
}
