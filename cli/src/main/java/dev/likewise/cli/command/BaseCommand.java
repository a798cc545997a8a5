package dev.likewise.cli.command;

import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** A command, with the options that all commands have. An instance runs once. */
public abstract class BaseCommand implements Callable<Integer> {
    private static final Pattern DURATION = Pattern.compile("([0-9]{1,9})(ms|s|m|h|d)?");

    protected final Shell shell;

    @Option(names = "--json", description = "Print only JSON on standard output.")
    private boolean json;

    @Option(
            names = {"-q", "--quiet"},
            description = "Print only results, without notes or progress.")
    private boolean quiet;

    @Option(
            names = {"-v", "--verbose"},
            description = "Also show each call and its status, on standard error.")
    private boolean verbose;

    @Option(names = "--debug", description = "Print a stack trace with an error.")
    boolean debug;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "This text.")
    boolean help;

    protected BaseCommand(Shell shell) {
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

    /** Parses a time like {@code 500ms} or {@code 2h}. A number alone has the default unit. */
    protected static Duration duration(String text, String defaultUnit) {
        Matcher form = DURATION.matcher(text);
        if (!form.matches()) {
            throw new TypeConversionException("'" + text + "' (expected: a time like 500ms, 10s, 2m)");
        }
        long n = Long.parseLong(form.group(1));
        String unit = form.group(2) == null ? defaultUnit : form.group(2);
        return switch (unit) {
            case "ms" -> Duration.ofMillis(n);
            case "m" -> Duration.ofMinutes(n);
            case "h" -> Duration.ofHours(n);
            case "d" -> Duration.ofDays(n);
            default -> Duration.ofSeconds(n);
        };
    }
}
