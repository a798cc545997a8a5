package dev.likewise.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** A main class of the tests' class path in a JVM of its own. That JVM ends when the tests' JVM ends. */
public final class JavaProcess implements AutoCloseable {
    private final Path log;
    private final Process process;

    /** @param log the process appends all its output to this file */
    public JavaProcess(Path log, Map<String, String> environment, String mainClass, String... arguments) {
        this.log = log;
        List<String> command = Jvm.command(
                JavaProcess.class.getName(),
                "-Xms128m",
                "-Xmx512m",
                // Tests start many JVMs, and each spends much of its start on checking classes.
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                // Native libraries are unpacked there, and a killed process does not remove them.
                "-Djava.io.tmpdir=" + log.toAbsolutePath().getParent(),
                "-Dlog=INFO");
        command.add(mainClass);
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putAll(environment);
        try {
            process = builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs in the new JVM. */
    public static void main(String[] arguments) throws ReflectiveOperationException {
        ProcessHandle.current()
                .parent()
                .orElseThrow()
                .onExit()
                .thenRun(() -> Runtime.getRuntime().halt(1));
        Object rest = Arrays.copyOfRange(arguments, 1, arguments.length);
        Class.forName(arguments[0]).getMethod("main", String[].class).invoke(null, rest);
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** All that this process, and earlier ones with the same file, have written. */
    public String log() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fails with the end of the log if the process has ended. */
    public void checkAlive() {
        if (!process.isAlive()) {
            String text = log();
            throw new AssertionError("the process has ended with " + process.exitValue() + ":\n"
                    + text.substring(Math.max(0, text.length() - 5000)));
        }
    }

    /** As {@code kill -9}. Returns when the process is gone. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
