package dev.likewise.cli;

import dev.likewise.cli.base.CommandGroup;
import dev.likewise.cli.client.Rejected;
import dev.likewise.cli.consumer.ConsumerCommand;
import dev.likewise.cli.local.DiskFailures;
import dev.likewise.cli.local.GatewayCommand;
import dev.likewise.cli.local.NodeCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Text;
import dev.likewise.common.EditDistance;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

/** Reports an error as one sentence on standard error, and maps it to an exit status. */
final class ErrorReport {
    private static final int TYPING_ERRORS_MAX = 2;
    private static final Pattern INVALID =
            Pattern.compile("Invalid value for (?:option|positional parameter[^']*) ?'([^']*)'(?: \\([^)]*\\))?: (.*)");
    private static final Pattern NOT_A_NUMBER = Pattern.compile("('.*') is not an? (\\w+)");
    private static final Pattern MISSING_VALUE =
            Pattern.compile("(?:Missing required parameter for|Expected parameter for) option '([^']*)'.*");
    private static final Pattern MISSING = Pattern.compile("Missing required (?:option|parameter)s?: (.*)");
    private static final Pattern QUOTES = Pattern.compile("['\\[\\]]");
    private static final Pattern TWICE = Pattern.compile("option '([^']*)'.*");

    /** Maps each connection option to its equivalent for the other port. */
    private static final Map<String, String> COUNTERPARTS = Map.of(
            "--url", "--admin",
            "--admin", "--url",
            "--token-file", "--admin-token-file",
            "--admin-token-file", "--token-file");

    private final Shell shell;

    ErrorReport(Shell shell) {
        this.shell = shell;
    }

    /** Reports a command line that cannot be parsed. */
    int usageError(ParameterException e, String[] arguments) {
        print(sentence(e));
        trace(e, List.of(arguments).contains("--debug"));
        return ExitCode.USAGE;
    }

    /** Reports an exception that a command has thrown. */
    int failed(Exception e, CommandLine line, ParseResult parsed) {
        shell.out().flush();
        boolean debug = isDebug(parsed);
        if (e instanceof Failure failure) {
            print(failure.getMessage() + requestId(failure));
            trace(e, debug);
            boolean mayPass = failure.exitCode() == ExitCode.USAGE
                    && isService(line.getCommand())
                    && dependsOnEnvironment(failure);
            return mayPass ? ExitCode.TEMPORARY : failure.exitCode();
        }
        Optional<Failure> disk = DiskFailures.of(e);
        if (disk.isPresent()) {
            print(disk.get().getMessage());
            trace(e, debug);
            return disk.get().exitCode();
        }
        print("a bug: " + e + "; please report it" + (debug ? "" : ", with what --debug adds to this command"));
        trace(e, debug);
        return ExitCode.BUG;
    }

    /** Names the request that a node has rejected, so that an operator can find it in the logs. */
    private static String requestId(Failure failure) {
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .flatMap(cause -> cause instanceof Rejected rejected ? Stream.of(rejected.requestId()) : Stream.empty())
                .filter(id -> !id.isEmpty())
                .findFirst()
                .map(id -> " (request id " + id + ")")
                .orElse("");
    }

    /** A supervisor restarts these commands after any failure but a usage error. */
    private static boolean isService(Object command) {
        return command instanceof NodeCommand
                || command instanceof GatewayCommand
                || command instanceof ConsumerCommand;
    }

    /** Whether the same settings may work later, for example once a port is free or a volume is mounted. */
    private static boolean dependsOnEnvironment(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause ->
                        cause instanceof IOException || DiskFailures.of(cause).isPresent());
    }

    /** Reports an argument with characters that the locale's encoding cannot represent. */
    int unreadable(String argument) {
        print("'" + argument
                + "' has characters that this locale does not (expected: a UTF-8 locale, as LC_ALL=C.UTF-8)");
        return ExitCode.USAGE;
    }

    /** Reports that the JVM ran out of memory. */
    int outOfMemory(Error e) {
        print("not enough memory for this command (" + e + "): request less at a time, or raise the limit with"
                + " LIKEWISE_JAVA_OPTS=-Xmx2g");
        return ExitCode.BUG;
    }

    /** Reports that the results could not be written to standard output. */
    int outputFailed(String reason) {
        print("the results could not be written (" + reason + "): check the destination of standard output");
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

    private void print(String sentence) {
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
     * Describes a parse error and points to the command's help. picocli's own messages are not used, because they refer
     * to argument indices and Java types.
     */
    private static String sentence(ParameterException e) {
        String reason = reason(e);
        String help = e.getCommandLine().getCommandSpec().qualifiedName() + " --help'";
        return reason + (reason.endsWith("?") ? " See '" : ": see '") + help;
    }

    private static String reason(ParameterException e) {
        String message = e.getMessage().lines().findFirst().orElse("usage error");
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
                        + " port, so specify " + counterpart;
            }
            return missing + suggestion(name, options);
        }
        if (line.getCommand() instanceof CommandGroup) {
            String hint = line.getSubcommands().values().stream()
                    .filter(group -> group.getSubcommands().containsKey(word))
                    .map(group -> ": did you mean '" + group.getCommandName() + " " + word + "'?")
                    .findFirst()
                    .orElseGet(() -> suggestion(word, line.getSubcommands().keySet().stream()));
            return "no command '" + word + "'" + hint;
        }
        if (!line.getSubcommands().isEmpty()) {
            return "no command '" + word + "' (expected: "
                    + String.join(" or ", line.getSubcommands().keySet()) + ", or only options)";
        }
        return "'" + word + "' is an unexpected argument";
    }

    /** Suggests the closest known name, if the word looks like a typo of it. */
    private static String suggestion(String word, Stream<String> known) {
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
