package dev.likewise.cli;

import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Time;
import dev.likewise.testkit.LenientSettings;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Runs {@code node}, {@code gateway} or {@code dev} with {@link LenientSettings}, until it is stopped. */
public final class RunningCommand implements AutoCloseable {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final TestStop stop = new TestStop();
    private final CompletableFuture<Integer> exitCode;

    /** Runs {@code likewise node --init} with these arguments, and then the node. */
    public static RunningCommand founder(String... arguments) {
        init(arguments);
        return new RunningCommand(arguments);
    }

    /** Runs {@code likewise node --init} with the arguments of a node. */
    public static void init(String... arguments) {
        CommandRun init = CommandRun.of(
                Stream.concat(Stream.of(arguments), Stream.of("--init")).toArray(String[]::new));
        if (init.exitCode() != 0) {
            throw new AssertionError(init.toString());
        }
    }

    /** Starts the command and waits until it prints that it is ready. */
    public RunningCommand(String... arguments) {
        String[] lenient = switch (arguments[0]) {
            case "dev" -> LenientSettings.forDev(arguments);
            case "gateway" -> LenientSettings.forGateway(arguments);
            default -> LenientSettings.forNode(arguments);
        };
        Shell shell =
                new Shell(new PrintWriter(out), new PrintWriter(err, true), Map.of(), false, false, Time.SYSTEM, stop);
        exitCode = CompletableFuture.supplyAsync(() -> Main.run(shell, lenient));
        Awaitility.await().until(() -> exitCode.isDone() || out.toString().contains("ready"));
        if (exitCode.isDone()) {
            throw new AssertionError("exit code " + exitCode.join() + ": " + err);
        }
    }

    public String out() {
        return out.toString();
    }

    public String err() {
        return err.toString();
    }

    public JsonObject json() {
        return JsonObject.read(out().getBytes(StandardCharsets.UTF_8));
    }

    /** Stops it as Ctrl-C does. */
    public int stop() {
        stop.stop();
        return exitCode.join();
    }

    @Override
    public void close() {
        stop();
    }
}
