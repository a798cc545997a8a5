package dev.likewise.testkit;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the command line of a JVM that a test starts. */
public final class Jvm {
    private Jvm() {}

    /**
     * Returns a command that runs a main class on the tests' runtime and class path. The JVM omits the optimizing
     * compiler, which would take a core from the other tests without paying off in a short life.
     *
     * @param options further JVM options; they override the defaults, including {@code -cp}
     * @return a mutable list, to which the caller appends the program's arguments
     */
    public static List<String> command(String mainClass, String... options) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-Djava.library.path=" + System.getProperty("java.library.path"),
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(List.of(options));
        command.add(mainClass);
        return command;
    }
}
