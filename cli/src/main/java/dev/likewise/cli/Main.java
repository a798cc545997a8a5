package dev.likewise.cli;

import dev.likewise.cli.shell.Shell;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The entry of the executable jar. */
public final class Main {
    /** Java puts this for bytes that the locale's encoding does not have. Different ids would become one id. */
    private static final char UNREADABLE = '\uFFFD';

    private static final Set<String> GLOBALS_WITH_VALUE =
            Set.of("--url", "--admin", "--user", "--token-file", "--admin-token-file", "--ca-file", "--timeout");
    private static final Set<String> GLOBAL_FLAGS = Set.of("--json", "-q", "--quiet", "-v", "--verbose", "--debug");

    private Main() {}

    /** Runs one command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(run(Shell.ofProcess(), arguments));
    }

    /** Runs one command in a given environment. Returns its exit code. */
    static int run(Shell shell, String... arguments) {
        ErrorReport errors = new ErrorReport(shell);
        for (String argument : arguments) {
            if (argument.indexOf(UNREADABLE) >= 0) {
                return errors.unreadable(argument);
            }
        }
        int exitCode;
        try {
            exitCode = Likewise.commandLine(shell).execute(globalsLast(arguments));
        } catch (OutOfMemoryError | StackOverflowError e) {
            exitCode = errors.exhausted(e);
        }
        shell.out().flush();
        if (shell.out() instanceof Shell.ResultWriter results) {
            exitCode = results.lost().map(errors::lost).orElse(exitCode);
        }
        shell.err().flush();
        return exitCode;
    }

    /**
     * Moves options that all commands have from before the command to behind it, as picocli expects them there. Also
     * turns {@code help like} into {@code like --help}.
     */
    static String[] globalsLast(String... arguments) {
        List<String> rest = new ArrayList<>(List.of(arguments));
        List<String> globals = new ArrayList<>();
        while (!rest.isEmpty()) {
            String first = rest.get(0);
            String name = first.replaceFirst("=.*", "");
            boolean alone = GLOBAL_FLAGS.contains(first) || (GLOBALS_WITH_VALUE.contains(name) && !first.equals(name));
            if (!alone && (!GLOBALS_WITH_VALUE.contains(name) || rest.size() == 1)) {
                break;
            }
            globals.add(rest.remove(0));
            if (!alone) {
                globals.add(rest.remove(0));
            }
        }
        if (!rest.isEmpty() && rest.get(0).equals("help")) {
            rest.remove(0);
            globals.add("--help");
        }
        rest.addAll(Math.min(1, rest.size()), globals);
        return rest.toArray(String[]::new);
    }
}
