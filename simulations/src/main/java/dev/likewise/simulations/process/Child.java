package dev.likewise.simulations.process;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** One command in a process of its own. Its output goes to a file. */
public final class Child implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    /** Enough for a short stack trace, or for the JVM's report of a crash. */
    private static final int LAST_LINES = 20;

    private final Process process;
    private final Path printed;

    private Child(Process process, Path printed) {
        this.process = process;
        this.printed = printed;
    }

    static Child run(Path printed, List<String> arguments) {
        return run(printed, List.of(), arguments);
    }

    /**
     * Starts a {@code likewise} command from this class path. The system property {@code likewise.child.options} may name
     * a file with further JVM options, which override the defaults.
     *
     * @param wrapper a command prefix that execs the rest, such as {@code env}; may be empty
     */
    static Child run(Path printed, List<String> wrapper, List<String> arguments) {
        List<String> command = new ArrayList<>(wrapper);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx384m",
                "-XX:+UseSerialGC",
                // Several young JVMs share few processors. Their optimising compilers would starve a node that starts.
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-Djava.library.path=" + System.getProperty("java.library.path"),
                "-cp",
                System.getProperty("java.class.path")));
        Optional.ofNullable(System.getProperty("likewise.child.options")).ifPresent(file -> command.add("@" + file));
        command.add("dev.likewise.cli.Main");
        command.addAll(arguments);
        return start(printed, command);
    }

    /** Starts any program. */
    public static Child start(Path printed, List<String> command) {
        try {
            ProcessBuilder.Redirect file = ProcessBuilder.Redirect.appendTo(printed.toFile());
            return new Child(
                    new ProcessBuilder(command)
                            .redirectOutput(file)
                            .redirectError(file)
                            .start(),
                    printed);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the output file holds this line so many times. */
    void awaitLine(String line, int times) {
        await().atMost(PATIENCE)
                .failFast(this::requireAlive)
                .until(() -> printed().lines().filter(line::equals).count() >= times);
    }

    /** Waits until the output file holds this text. */
    public void awaitText(String text) {
        await().atMost(PATIENCE)
                .failFast(this::requireAlive)
                .until(() -> printed().contains(text));
    }

    /** Throws {@link IllegalStateException} with the exit code and the last lines, if the process has ended. */
    public void requireAlive() {
        if (!process.isAlive()) {
            List<String> lines = printed().lines().toList();
            throw new IllegalStateException("the process ended with exit code " + process.exitValue() + ". "
                    + printed.getFileName() + " ends with:\n"
                    + String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size())));
        }
    }

    /** Sends SIGSTOP and waits until every thread has stopped. A thread finishes its system call first. */
    void freeze() throws IOException {
        Command.run("kill", "-STOP", Long.toString(process.pid()));
        await().atMost(PATIENCE).until(this::isFrozen);
    }

    private boolean isFrozen() throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(process.pid()), "task"))) {
            return threads.allMatch(Child::isStopped);
        }
    }

    private static boolean isStopped(Path thread) {
        try {
            String stat = Files.readString(thread.resolve("stat"));
            return stat.startsWith(") T", stat.lastIndexOf(')'));
        } catch (IOException ended) {
            // The thread has ended since the list was read. The next look reads a new list.
            return false;
        }
    }

    /** Sends SIGCONT, after {@link #freeze}. */
    void thaw() throws IOException {
        Command.run("kill", "-CONT", Long.toString(process.pid()));
    }

    public long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGTERM and waits for the end. */
    void stop() throws InterruptedException {
        process.destroy();
        awaitEnd();
    }

    /** Sends SIGKILL, so the process neither flushes nor tells its peers. */
    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Waits for the end and returns the exit code. */
    int awaitEnd() throws InterruptedException {
        if (!process.waitFor(PATIENCE.toSeconds() * 3, TimeUnit.SECONDS)) {
            throw new IllegalStateException("still running:\n" + printed());
        }
        return process.exitValue();
    }

    String printed() {
        try {
            return Files.readString(printed);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends SIGTERM, and SIGKILL if that does not help. */
    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(20, TimeUnit.SECONDS)) {
                kill();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
