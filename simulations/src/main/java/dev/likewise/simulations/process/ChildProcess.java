package dev.likewise.simulations.process;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/** A child process whose output goes to a file. */
public final class ChildProcess implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    /** Enough for a short stack trace, or for the JVM's crash report. */
    private static final int LAST_LINES = 20;

    private final Process process;
    private final Path output;

    private ChildProcess(Process process, Path output) {
        this.process = process;
        this.output = output;
    }

    static ChildProcess run(Path output, List<String> arguments) {
        return run(output, List.of(), arguments);
    }

    /**
     * Starts a {@code likewise} command from this class path.
     *
     * @param wrapper a command prefix that execs the rest, such as {@code env}; may be empty
     */
    static ChildProcess run(Path output, List<String> wrapper, List<String> arguments) {
        List<String> command = new ArrayList<>(wrapper);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx384m",
                "-XX:+UseSerialGC",
                // Several new JVMs share few processors, and their optimizing compilers would starve a starting node.
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-Djava.library.path=" + System.getProperty("java.library.path"),
                "-cp",
                System.getProperty("java.class.path")));
        command.add("dev.likewise.cli.Main");
        command.addAll(arguments);
        return start(output, command);
    }

    /** Starts any program. */
    public static ChildProcess start(Path output, List<String> command) {
        try {
            ProcessBuilder.Redirect file = ProcessBuilder.Redirect.appendTo(output.toFile());
            return new ChildProcess(
                    new ProcessBuilder(command)
                            .redirectOutput(file)
                            .redirectError(file)
                            .start(),
                    output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the output contains this line the given number of times. */
    void awaitLine(String line, int times) {
        try {
            await().atMost(TIMEOUT)
                    .failFast(this::requireAlive)
                    .until(() -> output().lines().filter(line::equals).count() >= times);
        } catch (ConditionTimeoutException late) {
            throw new ConditionTimeoutException(
                    "the process did not print '" + line + "' within " + TIMEOUT.toSeconds() + " s: see " + output
                            + ", and check whether the machine is overloaded",
                    late);
        }
    }

    /** Waits until the output contains this string. */
    public void awaitText(String text) {
        await().atMost(TIMEOUT).failFast(this::requireAlive).until(() -> output().contains(text));
    }

    /** Throws {@link IllegalStateException} with the exit status and the last lines if the process has exited. */
    public void requireAlive() {
        if (!process.isAlive()) {
            List<String> lines = output().lines().toList();
            throw new IllegalStateException("the process exited with status " + process.exitValue() + ". "
                    + output.getFileName() + " ends with:\n"
                    + String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size())));
        }
    }

    /** Sends SIGSTOP and waits until every thread has stopped. A thread finishes its system call first. */
    void freeze() throws IOException {
        Command.run("kill", "-STOP", Long.toString(process.pid()));
        await().atMost(TIMEOUT).until(this::isFrozen);
    }

    private boolean isFrozen() throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(process.pid()), "task"))) {
            return threads.allMatch(ChildProcess::isStopped);
        }
    }

    private static boolean isStopped(Path thread) {
        try {
            String stat = Files.readString(thread.resolve("stat"));
            return stat.startsWith(") T", stat.lastIndexOf(')'));
        } catch (IOException ended) {
            // The thread has exited since the list was read. The next poll reads a new list.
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

    /** Sends SIGTERM and waits for the process to exit. */
    void stop() throws InterruptedException {
        process.destroy();
        awaitExit();
    }

    /** Sends SIGKILL, so the process neither flushes nor notifies its peers. */
    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Waits for the process to exit, and returns its exit status. */
    int awaitExit() throws InterruptedException {
        if (!process.waitFor(TIMEOUT.toSeconds() * 3, TimeUnit.SECONDS)) {
            throw new IllegalStateException("still running:\n" + output());
        }
        return process.exitValue();
    }

    String output() {
        try {
            return Files.readString(output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends SIGTERM, followed by SIGKILL if the process does not exit. */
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
