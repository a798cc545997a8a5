package dev.likewise.cli.base;

import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The base class of all commands, with their common options. An instance runs once. */
public abstract class BaseCommand implements Callable<Integer> {
    /** Like the options, this is set before the command runs. */
    protected Shell shell;

    @Spec
    protected CommandSpec spec;

    @Option(names = "--json", description = "Print only JSON on standard output.")
    private boolean json;

    @Option(
            names = {"-q", "--quiet"},
            description = "Print only results, without notes or progress.")
    private boolean quiet;

    @Option(
            names = {"-v", "--verbose"},
            description = "Print more detail on standard error, such as each request to a node.")
    private boolean verbose;

    @Option(names = "--debug", description = "Print a stack trace with an error.")
    boolean debug;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help and exit.")
    boolean help;

    public final void setShell(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() {
        return run(output());
    }

    final Output output() {
        return new Output(shell, json, quiet, verbose);
    }

    /** Runs the command and returns its {@link ExitCode}. */
    protected abstract int run(Output output);

    /** Whether the command line contains an option. A default value or an environment variable does not count. */
    protected final boolean isGiven(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    /**
     * Rejects options that only some modes of this command use.
     *
     * @param used whether the selected mode uses the options
     * @param otherwise completes "--option has no effect", for example {@code without --watch}
     * @throws Failure if one of the options is given but not used
     */
    protected final void rejectUnless(boolean used, String otherwise, String... options) {
        for (String option : options) {
            if (!used && isGiven(option)) {
                throw Failure.usage(option + " has no effect " + otherwise + ": omit it");
            }
        }
    }
}
