package dev.likewise.cli;

import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Text;
import dev.likewise.node.config.EditDistance;
import dev.likewise.node.disk.DiskException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.OverwrittenOptionException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Turns an error into one sentence on standard error and an exit code. */
public final class ErrorReport {
    private static final int TYPING_ERRORS_MAX = 2;
    private static final Pattern INVALID =
            Pattern.compile("Invalid value for (?:option|positional parameter[^']*) ?'([^']*)'(?: \\([^)]*\\))?: (.*)");
    private static final Pattern NOT_A_NUMBER = Pattern.compile("('.*') is not an? (\\w+)");
    private static final Pattern MISSING_VALUE =
            Pattern.compile("(?:Missing required parameter for|Expected parameter for) option '([^']*)'.*");
    private static final Pattern MISSING = Pattern.compile("Missing required (?:option|parameter)s?: (.*)");
    private static final Pattern QUOTES = Pattern.compile("['\\[\\]]");
    private static final Pattern TWICE = Pattern.compile("option '([^']*)'.*");

    /** The option that has the same purpose on the other port. */
    private static final Map<String, String> COUNTERPARTS = Map.of(
            "--url", "--admin",
            "--admin", "--url",
            "--token-file", "--admin-token-file",
            "--admin-token-file", "--token-file");

    private final Shell shell;

    ErrorReport(Shell shell) {
        this.shell = shell;
    }

    /** The command line cannot be understood. */
    int wrongUse(ParameterException e, String[] arguments) {
        say(sentence(e));
        trace(e, List.of(arguments).contains("--debug"));
        return ExitCode.USAGE;
    }

    /** The command failed. */
    int failed(Exception e, CommandLine line, ParseResult parsed) {
        shell.out().flush();
        boolean debug = isDebug(parsed);
        if (e instanceof Failure failure) {
            say(failure.getMessage());
            trace(e, debug);
            return failure.exitCode();
        }
        if (e instanceof DiskException disk) {
            say(disk.getMessage());
            trace(e, debug);
            return disk.isDiskFailure() ? ExitCode.BUG : ExitCode.USAGE;
        }
        say("a bug: " + e + "; please report it" + (debug ? "" : ", with what --debug adds to this command"));
        trace(e, debug);
        return ExitCode.BUG;
    }

    /** An argument has characters that the locale's encoding does not have. */
    int unreadable(String argument) {
        say("'" + argument
                + "' has characters that this locale does not (expected: a UTF-8 locale, as LC_ALL=C.UTF-8)");
        return ExitCode.USAGE;
    }

    /** The JVM has not enough memory for this command. */
    int exhausted(Error e) {
        say("there is not enough memory for this command (" + e + "): ask for less at once, or give more with"
                + " LIKEWISE_JAVA_OPTS=-Xmx2g");
        return ExitCode.BUG;
    }

    /** The results could not be written, so the command has failed. */
    int lost(String why) {
        say("the results could not be written (" + why + "): see to where standard output goes");
        return ExitCode.BUG;
    }

    private static boolean isDebug(ParseResult parsed) {
        for (ParseResult part = parsed; part != null; part = part.hasSubcommand() ? part.subcommand() : null) {
            if (part.hasMatchedOption("--debug")) {
                return true;
            }
        }
        return false;
    }

    private void say(String sentence) {
        shell.err().println("likewise: " + Text.printable(sentence));
        shell.err().flush();
    }

    private void trace(Exception e, boolean wanted) {
        if (wanted) {
            e.printStackTrace(shell.err());
            shell.err().flush();
        }
    }

    /**
     * Says in plain words what is wrong with a command line, and where to read on. picocli's own messages speak of
     * arguments, indices and Java types.
     */
    public static String sentence(ParameterException e) {
        String why = why(e);
        String help = e.getCommandLine().getCommandSpec().qualifiedName() + " --help'";
        return why + (why.endsWith("?") ? " See '" : ": see '") + help;
    }

    private static String why(ParameterException e) {
        String message = e.getMessage().lines().findFirst().orElse("wrong use");
        if (e instanceof UnmatchedArgumentException unmatched) {
            return unmatched(unmatched, e.getCommandLine());
        }
        if (e instanceof OverwrittenOptionException) {
            return TWICE.matcher(message).replaceFirst("$1: given more than once (expected: once)");
        }
        if (e instanceof MissingParameterException) {
            return missing(message);
        }
        return invalid(message);
    }

    private static String unmatched(UnmatchedArgumentException e, CommandLine line) {
        String word = e.getUnmatched().get(0);
        if (word.startsWith("-") && word.length() > 1) {
            Stream<String> options =
                    line.getCommandSpec().options().stream().flatMap(option -> Stream.of(option.names()));
            String name = word.replaceFirst("=.*", "");
            String missing = line.getCommandName() + " has no option '" + name + "'";
            String counterpart = COUNTERPARTS.get(name);
            if (counterpart != null && line.getCommandSpec().findOption(counterpart) != null) {
                return missing + ": it uses the " + (counterpart.startsWith("--admin") ? "admin" : "public")
                        + " port, so give " + counterpart;
            }
            return missing + guess(name, options);
        }
        if (line.getParent() == null) {
            return "no command '" + word + "'" + guess(word, line.getSubcommands().keySet().stream());
        }
        return "'" + word + "' is one word too many";
    }

    /** Proposes the known word that is nearest, if one is near. */
    private static String guess(String word, Stream<String> known) {
        Optional<String> nearest = known.filter(name -> EditDistance.of(word, name) <= TYPING_ERRORS_MAX
                        && EditDistance.of(word, name) < word.length() - 1)
                .min(Comparator.<String>comparingInt(name -> EditDistance.of(word, name))
                        .thenComparing(Comparator.naturalOrder()));
        return nearest.map(name -> ": did you mean '" + name + "'?").orElse("");
    }

    private static String missing(String message) {
        Matcher value = MISSING_VALUE.matcher(message);
        if (value.matches()) {
            return value.group(1) + " needs a value";
        }
        Matcher missing = MISSING.matcher(message);
        if (missing.matches()) {
            List<String> names = Stream.of(
                            QUOTES.matcher(missing.group(1)).replaceAll("").split(", "))
                    .map(name -> name.replaceFirst("=.*", ""))
                    .toList();
            return String.join(" and ", names) + (names.size() == 1 ? " is missing" : " are missing");
        }
        return message;
    }

    private static String invalid(String message) {
        Matcher invalid = INVALID.matcher(message);
        if (!invalid.matches()) {
            return message;
        }
        Matcher number = NOT_A_NUMBER.matcher(invalid.group(2));
        if (!number.matches()) {
            return invalid.group(1) + ": " + invalid.group(2);
        }
        boolean whole = !number.group(2).equals("double") && !number.group(2).equals("float");
        return invalid.group(1) + ": " + number.group(1) + " (expected: a " + (whole ? "whole " : "") + "number)";
    }
}
