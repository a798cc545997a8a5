package dev.likewise.cli.base;

import dev.likewise.cli.client.Connector;
import dev.likewise.cli.client.Trust;
import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.Ids;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/**
 * A command that calls nodes, and closes its clients at the end. A subclass declares the ports and credentials that it
 * uses as mixins ({@link UrlOption}, {@link AdminOptions}, {@link TokenOption}, {@link UserOptions}), so that
 * the parser rejects all others.
 */
public abstract class ClientCommand extends BaseCommand {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    @Mixin
    TrustOption trustOption = new TrustOption();

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            description =
                    "The time limit for commands that wait. A single request ends after 10s, or sooner if this is shorter.")
    Duration timeout;

    private final List<Runnable> closers = new ArrayList<>();

    /** Returns the command that declares a mixin. */
    static ClientCommand of(CommandSpec mixee) {
        return (ClientCommand) mixee.userObject();
    }

    @Override
    public final Integer call() {
        try {
            return super.call();
        } finally {
            closers.forEach(Runnable::run);
        }
    }

    final void closeAtEnd(Runnable close) {
        closers.add(close);
    }

    /** @param assumed whether the URL is the option's default */
    final Connector connector(String option, boolean assumed) {
        long millis = Math.min(timeoutOr(CALL_TIMEOUT).toMillis(), CALL_TIMEOUT.toMillis());
        return new Connector(option, assumed, trust(), Duration.ofMillis(Math.max(1, millis)), output()::detail);
    }

    /** Returns the timeout of the whole command, for commands that wait. */
    protected Duration timeoutOr(Duration otherwise) {
        return timeout == null ? otherwise : timeout;
    }

    /** Returns an environment variable, or empty if it is unset or blank. */
    final Optional<String> variable(String name) {
        return Optional.ofNullable(shell.environment().get(name)).filter(value -> !value.isBlank());
    }

    /**
     * Chooses the port for a route that both ports serve.
     *
     * @param byDefault the result if no option names a port or its credentials, unless the environment names only the
     *     public port
     * @throws Failure if there are options for both ports, because some of them would be ignored
     */
    protected boolean usesAdminPort(boolean byDefault) {
        Optional<String> admin =
                Stream.of("--admin", "--admin-token-file").filter(this::isGiven).findFirst();
        Optional<String> open = Stream.of("--url", "--token-file", "--user")
                .filter(this::isGiven)
                .findFirst();
        if (admin.isPresent() && open.isPresent()) {
            throw Failure.usage(admin.get() + " is for the admin port and " + open.get()
                    + " for the public port, but this command uses only one of them: specify either --admin or --url");
        }
        boolean onlyUrlInEnvironment =
                Port.PUBLIC.isSetIn(shell.environment()) && !Port.ADMIN.isSetIn(shell.environment());
        return admin.isPresent() || (byDefault && open.isEmpty() && !onlyUrlInEnvironment);
    }

    /** The certificates to trust. */
    protected Trust trust() {
        return trustOption.read(shell);
    }

    /** Reads the lines of the UTF-8 file that an option names, ignoring a byte order mark. */
    public static List<String> readLines(String option, Path file) {
        try {
            return Files.readString(file).replaceFirst("^\\uFEFF", "").lines().toList();
        } catch (CharacterCodingException e) {
            throw Failure.usage(option + ": " + file + " is not UTF-8: convert it, for instance with iconv", e);
        } catch (IOException e) {
            throw Failure.unreadable(option, file, e);
        }
    }

    /** Like {@link #readLines}, without the blank lines. */
    public static List<String> readValues(String option, Path file) {
        return readLines(option, file).stream().filter(line -> !line.isBlank()).toList();
    }

    public static String checkId(String what, String id) {
        try {
            return Ids.check(what, id);
        } catch (IllegalArgumentException e) {
            throw Failure.usage(e.getMessage(), e);
        }
    }

    /** Validates post ids and removes duplicates, keeping their order. */
    public static List<String> checkPosts(List<String> posts) {
        return posts.stream().distinct().map(post -> checkId("post", post)).toList();
    }
}
