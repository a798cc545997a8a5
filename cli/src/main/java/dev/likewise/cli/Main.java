package dev.likewise.cli;

import dev.likewise.cli.shell.Shell;
import dev.likewise.client.SystemTrustStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The entry point of the executable jar. */
public final class Main {
    /** Java substitutes this for bytes that it cannot decode in the locale, which would make different ids equal. */
    private static final char UNREADABLE = '\uFFFD';

    private static final Set<String> GLOBALS_WITH_VALUE =
            Set.of("--url", "--admin", "--user", "--token-file", "--admin-token-file", "--ca-file", "--timeout");
    private static final Set<String> GLOBAL_FLAGS = Set.of("--json", "-q", "--quiet", "-v", "--verbose", "--debug");

    private Main() {}

    /** Runs one command and exits with its status. */
    public static void main(String[] arguments) {
        SystemTrustStore.install();
        System.exit(run(Shell.ofProcess(), arguments));
    }

    /** Runs one command in the given environment and returns its exit status. */
    static int run(Shell shell, String... arguments) {
        ErrorReport errors = new ErrorReport(shell);
        for (String argument : arguments) {
            if (argument.indexOf(UNREADABLE) >= 0) {
                return errors.unreadable(argument);
            }
        }
        int exitCode;
        try {
            CommandLine line = Likewise.commandLine(shell);
            exitCode = line.execute(globalsLast(line, arguments));
        } catch (OutOfMemoryError | StackOverflowError e) {
            exitCode = errors.outOfMemory(e);
        }
        shell.out().flush();
        if (shell.out() instanceof Shell.ResultWriter results) {
            exitCode = results.writeError().map(errors::outputFailed).orElse(exitCode);
        }
        shell.err().flush();
        return exitCode;
    }

    /**
     * Moves common options that precede a command or subcommand after it, where picocli expects them. Also rewrites
     * {@code help like} to {@code like --help}.
     */
    static String[] globalsLast(CommandLine root, String... arguments) {
        List<String> rest = new ArrayList<>(List.of(arguments));
        List<String> path = new ArrayList<>();
        List<String> globals = new ArrayList<>();
        CommandLine command = root;
        while (!rest.isEmpty() && !command.getSubcommands().isEmpty()) {
            String first = rest.get(0);
            if (command.getSubcommands().containsKey(first)) {
                command = command.getSubcommands().get(first);
                path.add(rest.remove(0));
            } else if (first.equals("help") && path.isEmpty()) {
                rest.remove(0);
                globals.add("--help");
            } else if (GLOBALS_WITH_VALUE.contains(first) && rest.size() > 1) {
                globals.add(rest.remove(0));
                globals.add(rest.remove(0));
            } else if (GLOBAL_FLAGS.contains(first) || GLOBALS_WITH_VALUE.contains(first.replaceFirst("=.*", ""))) {
                globals.add(rest.remove(0));
            } else {
                if (!first.startsWith("-")) {
                    // A mistyped command goes first, so that the error is about it and not about its options.
                    path.add(rest.remove(0));
                }
                break;
            }
        }
        return Stream.of(path, globals, rest).flatMap(List::stream).toArray(String[]::new);
    }
}
