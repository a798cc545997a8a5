package dev.likewise.cli.command;

import dev.likewise.cli.client.Trust;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Shell;
import dev.likewise.crdt.Ids;
import dev.likewise.node.http.comments.CommentIds;
import dev.likewise.node.http.server.ProblemException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/**
 * A command that calls nodes, and closes its clients at the end. A subclass declares the ports and credentials that it
 * uses as mixins ({@link UrlOption}, {@link AdminOptions}, {@link TokenOption}, {@link UserOptions}), so that
 * the parser rejects all others.
 */
public abstract class ClientCommand extends BaseCommand {
    private static final String CA_VARIABLE = "LIKEWISE_CA_FILE";
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    @Option(
            names = "--ca-file",
            paramLabel = "FILE",
            description = "A PEM file with the CA certificates to trust for TLS. Default: LIKEWISE_CA_FILE.")
    Path caFile;

    @Option(names = "--timeout", paramLabel = "TIME", description = "How long to wait, for example 500ms, 10s or 2m.")
    Duration timeout;

    private final List<Runnable> closers = new ArrayList<>();

    protected ClientCommand(Shell shell) {
        super(shell);
    }

    /** The command that declares a mixin. */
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

    /** The timeout of each call. */
    final Duration callTimeout() {
        return timeout == null || timeout.compareTo(CALL_TIMEOUT) > 0 ? CALL_TIMEOUT : timeout;
    }

    /** The timeout of the whole command, for commands that wait. */
    protected Duration timeoutOr(Duration otherwise) {
        return timeout == null ? otherwise : timeout;
    }

    /** The value of an environment variable; empty if it is unset or blank. */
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
    boolean usesAdminPort(boolean byDefault) {
        Optional<String> admin =
                Stream.of("--admin", "--admin-token-file").filter(this::isGiven).findFirst();
        Optional<String> open = Stream.of("--url", "--token-file", "--user")
                .filter(this::isGiven)
                .findFirst();
        if (admin.isPresent() && open.isPresent()) {
            throw Failure.usage(admin.get() + " is for the admin port and " + open.get()
                    + " for the public port, but this command uses only one of them: give either --admin or --url");
        }
        boolean onlyUrlInEnvironment =
                Port.PUBLIC.isSetIn(shell.environment()) && !Port.ADMIN.isSetIn(shell.environment());
        return admin.isPresent() || (byDefault && open.isEmpty() && !onlyUrlInEnvironment);
    }

    /** The certificates to trust. */
    protected Trust trust() {
        if (caFile != null) {
            return trust("--ca-file", caFile);
        }
        return variable(CA_VARIABLE)
                .map(file -> trust(CA_VARIABLE, Path.of(file.trim())))
                .orElse(Trust.USUAL);
    }

    private static Trust trust(String option, Path file) {
        try {
            return Trust.in(file);
        } catch (IOException e) {
            throw Failure.unreadable(option, file, e);
        } catch (CertificateException e) {
            throw Failure.usage(
                    option + ": " + file + " does not hold certificates (expected: PEM, -----BEGIN CERTIFICATE-----)",
                    e);
        }
    }

    static String checkId(String what, String id) {
        try {
            return Ids.check(what, id);
        } catch (IllegalArgumentException e) {
            throw Failure.usage(e.getMessage(), e);
        }
    }

    /** The id of a comment, in lower case. */
    static String checkComment(String what, String id) {
        try {
            return CommentIds.check(what, id);
        } catch (ProblemException e) {
            throw Failure.usage(e.getMessage(), e);
        }
    }

    /** Each post once, in the order given. */
    static List<String> checkPosts(List<String> posts) {
        return posts.stream().distinct().map(post -> checkId("post", post)).toList();
    }
}
