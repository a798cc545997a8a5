package dev.likewise.simulations;

import dev.likewise.cli.ErrorReport;
import dev.likewise.cli.base.HelpLayout;
import dev.likewise.simulations.bench.BenchCommand;
import dev.likewise.simulations.chaos.ChaosCommand;
import dev.likewise.simulations.sim.SimCommand;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import org.awaitility.core.ConditionTimeoutException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.ParameterException;

/** Entry point of the commands that test Likewise: {@code sim}, {@code chaos} and {@code bench}. */
@Command(
        name = "likewise",
        description = "Simulates and measures Likewise.",
        subcommands = {SimCommand.class, ChaosCommand.class, BenchCommand.class})
public final class SimulationsMain {
    private static final int FAILED = 70;

    private SimulationsMain() {}

    public static void main(String[] args) {
        System.exit(run(writer(System.out), writer(System.err), args));
    }

    private static PrintWriter writer(PrintStream stream) {
        return new PrintWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8), true);
    }

    static CommandLine commandLine() {
        return HelpLayout.apply(new CommandLine(new SimulationsMain()));
    }

    /** Runs one command and returns its exit code. */
    static int run(PrintWriter out, PrintWriter err, String... args) {
        return commandLine()
                .setOut(out)
                .setErr(err)
                .setParameterExceptionHandler((e, arguments) -> usageError(e, err))
                .setExecutionExceptionHandler((e, line, parsed) -> failed(e, err))
                .execute(args);
    }

    /** Never returns status 1, which means that an invariant or a guarantee was violated. */
    private static int failed(Exception e, PrintWriter err) {
        if (e instanceof IOException || e instanceof ConditionTimeoutException) {
            err.println("likewise: " + e.getMessage());
        } else {
            e.printStackTrace(err);
        }
        return FAILED;
    }

    private static int usageError(ParameterException e, PrintWriter err) {
        err.println("likewise: " + ErrorReport.sentence(e));
        return ExitCode.USAGE;
    }
}
