package dev.likewise.testkit;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * Finds what a test needs besides the JDK. If it is missing, the test is skipped with a message that names the remedy,
 * and {@code .ci/check-reports} then fails the full suite. Tests of the default build must not use this class.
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
     * Returns the path of a recorded trace, or skips the test if it is missing. Traces are not part of the repository.
     *
     * @param name a file name in the directory that the system property {@code traces} names
     */
    public static Path trace(String name) {
        Path file = Path.of(System.getProperty("traces", "../../shared/traces"), name);
        Assumptions.assumeTrue(Files.isReadable(file), file + " is missing: pass its directory as -Dtraces=DIR");
        return file;
    }
}
