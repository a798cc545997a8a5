package dev.likewise.cli.command;

import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.CellNodes;
import dev.likewise.cli.client.Nearest;
import dev.likewise.cli.client.NodeClient;
import dev.likewise.cli.client.Trust;
import dev.likewise.cli.client.Who;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Shell;
import dev.likewise.crdt.Ids;
import dev.likewise.node.http.auth.AdminTokens;
import dev.likewise.node.http.auth.KeyFileException;
import dev.likewise.node.http.comments.CommentIds;
import dev.likewise.node.http.server.ProblemException;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** A command that calls nodes. Its options say which nodes, and as which user. It closes its clients at the end. */
public abstract class ClientCommand extends BaseCommand {
    private static final String URL_VARIABLE = "LIKEWISE_URL";
    private static final String ADMIN_VARIABLE = "LIKEWISE_ADMIN";
    private static final String ADMIN_TOKEN_VARIABLE = "LIKEWISE_ADMIN_TOKEN_FILE";
    private static final String CA_VARIABLE = "LIKEWISE_CA_FILE";
    private static final String URL_DEFAULT = "http://127.0.0.1:8080";
    private static final String ADMIN_DEFAULT = "http://127.0.0.1:7080";
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "A node's HTTP address; repeatable. Default: LIKEWISE_URL, else " + URL_DEFAULT + ".")
    List<String> urls = new ArrayList<>();

    @Option(
            names = "--admin",
            paramLabel = "URL",
            description = "A node's admin address; repeatable. Default: LIKEWISE_ADMIN, else " + ADMIN_DEFAULT + ".")
    List<String> admins = new ArrayList<>();

    @Option(
            names = "--user",
            paramLabel = "USER",
            description = "The user, for nodes with auth none. Default: LIKEWISE_USER.")
    String user;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "A file with a bearer token. Default: LIKEWISE_TOKEN, which holds a token or a file name.")
    Path tokenFile;

    @Option(
            names = "--admin-token-file",
            paramLabel = "FILE",
            description = "A file with the token for admin ports. Default: LIKEWISE_ADMIN_TOKEN_FILE.")
    Path adminTokenFile;

    @Option(
            names = "--ca-file",
            paramLabel = "FILE",
            description = "A PEM file with the CA certificates to trust instead of Java's. Default: LIKEWISE_CA_FILE.")
    Path caFile;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            description = "How long to wait, for instance 500ms, 10s, 2m; a number alone is seconds.")
    Duration timeout;

    private final List<Runnable> closers = new ArrayList<>();

    protected ClientCommand(Shell shell) {
        super(shell);
    }

    @Override
    public final Integer call() {
        try {
            return super.call();
        } finally {
            closers.forEach(Runnable::run);
        }
    }

    /** The timeout of each call. */
    private Duration callTimeout() {
        return timeout == null || timeout.compareTo(CALL_TIMEOUT) > 0 ? CALL_TIMEOUT : timeout;
    }

    /** The timeout of the whole command, for commands that wait. */
    protected Duration timeoutOr(Duration otherwise) {
        return timeout == null ? otherwise : timeout;
    }

    private List<URI> urls() {
        return uris("--url", urls, shell.environment().get(URL_VARIABLE), URL_DEFAULT);
    }

    private List<URI> admins() {
        return uris("--admin", admins, shell.environment().get(ADMIN_VARIABLE), ADMIN_DEFAULT);
    }

    /** A client for each {@code --url}. */
    protected List<NodeClient> nodes() {
        Trust trust = trust();
        List<NodeClient> nodes = urls().stream()
                .map(url -> new NodeClient(url, !isUrlGiven(), trust, callTimeout(), output()::detail))
                .toList();
        nodes.forEach(node -> closers.add(node::close));
        return nodes;
    }

    Nearest nearest() {
        return new Nearest(nodes());
    }

    /** A client for each {@code --admin}. */
    List<AdminClient> adminClients() {
        return admins().stream().map(url -> adminClient(url, !isAdminGiven())).toList();
    }

    /** @param assumed whether the URL is a default, and not the user's word */
    AdminClient adminClient(URI url, boolean assumed) {
        // Never send a user's token to an admin port.
        Who who = new Who(Optional.empty(), adminToken(), Optional.empty());
        AdminClient node = new AdminClient(url, assumed, who, trust(), callTimeout(), output()::detail);
        closers.add(node::close);
        return node;
    }

    /** A node of each cell, beginning with this one. All cells must have the same admin token. */
    CellNodes cellsAround(AdminClient node) {
        return CellNodes.around(node, url -> adminClient(url, false));
    }

    /**
     * The client of a command that calls only one node.
     *
     * @param why starts the error message if several nodes are given
     */
    AdminClient adminClient(String why) {
        List<AdminClient> nodes = adminClients();
        if (nodes.size() > 1) {
            throw Failure.usage(why + ": give --admin once");
        }
        return nodes.get(0);
    }

    /**
     * Chooses the port for a route that both ports serve.
     *
     * @param byDefault the result if no option names a port or its credentials, unless the environment names only the
     *     public port
     * @throws Failure if there are options for both ports, because some of them would be ignored
     */
    boolean usesAdminPort(boolean byDefault) {
        boolean admin = !admins.isEmpty() || adminTokenFile != null;
        boolean open = !urls.isEmpty() || tokenFile != null || user != null;
        if (admin && open) {
            throw Failure.usage("this command reads from one port: give --admin and --admin-token-file, or --url and"
                    + " --token-file or --user, but not both");
        }
        boolean onlyUrlInEnvironment = shell.environment().containsKey(URL_VARIABLE)
                && !shell.environment().containsKey(ADMIN_VARIABLE);
        return admin || (byDefault && !open && !onlyUrlInEnvironment);
    }

    protected Who who() {
        Optional<String> named = Optional.ofNullable(user)
                .or(() -> Optional.ofNullable(shell.environment().get("LIKEWISE_USER")))
                .map(name -> checkId("user", name));
        return new Who(named, token(), Optional.empty());
    }

    /** @throws Failure if neither a user nor a token is given */
    Who whoRequired() {
        Who who = who();
        if (!who.isKnown()) {
            throw Failure.usage("nobody is named: say who with --user, or give a token with --token-file");
        }
        return who;
    }

    /** The URLs from options or the environment, without the default. */
    protected List<URI> givenUrls() {
        return isUrlGiven() ? urls() : List.of();
    }

    /** A client for each admin address from options or the environment, without the default. */
    protected List<AdminClient> givenAdmins() {
        return isAdminGiven() ? adminClients() : List.of();
    }

    /**
     * Advice with the full command that retires a member.
     *
     * @param admin the admin port for that command, if known
     */
    String retireHint(String replica, Optional<URI> admin) {
        String command = Shell.program() + " retire " + replica + " --admin "
                + admin.map(URI::toString).orElse("URL")
                + (adminTokenFile == null ? "" : " --admin-token-file " + adminTokenFile)
                + (caFile == null ? "" : " --ca-file " + caFile);
        return "if that disk is gone for good, as after a node was replaced, say so with '" + command + "'"
                + (admin.isPresent() ? "" : ", URL being the admin port of any node");
    }

    /** The first admin address from options or the environment, without the default. */
    Optional<URI> givenAdmin() {
        return isAdminGiven() ? Optional.of(admins().get(0)) : Optional.empty();
    }

    private boolean isUrlGiven() {
        return !urls.isEmpty() || !isBlank(shell.environment().get(URL_VARIABLE));
    }

    private boolean isAdminGiven() {
        return !admins.isEmpty() || !isBlank(shell.environment().get(ADMIN_VARIABLE));
    }

    /** The certificates to trust. */
    protected Trust trust() {
        if (caFile != null) {
            return trust("--ca-file", caFile);
        }
        String file = shell.environment().getOrDefault(CA_VARIABLE, "").trim();
        return file.isEmpty() ? Trust.USUAL : trust(CA_VARIABLE, Path.of(file));
    }

    private static Trust trust(String option, Path file) {
        try {
            return Trust.in(file);
        } catch (IOException e) {
            throw unreadable(option, file, e);
        } catch (CertificateException e) {
            throw Failure.usage(
                    option + ": " + file + " does not hold certificates (expected: PEM, -----BEGIN CERTIFICATE-----)",
                    e);
        }
    }

    private Optional<String> adminToken() {
        if (adminTokenFile != null) {
            return Optional.of(readAdminToken("--admin-token-file", adminTokenFile));
        }
        String file = shell.environment().getOrDefault(ADMIN_TOKEN_VARIABLE, "").trim();
        return file.isEmpty() ? Optional.empty() : Optional.of(readAdminToken(ADMIN_TOKEN_VARIABLE, Path.of(file)));
    }

    private static String readAdminToken(String option, Path file) {
        try {
            return AdminTokens.read(option, file).first();
        } catch (KeyFileException e) {
            throw Failure.usage(e.getMessage(), e);
        }
    }

    private Optional<String> token() {
        if (tokenFile != null) {
            return Optional.of(read("--token-file", tokenFile));
        }
        String token = shell.environment().getOrDefault("LIKEWISE_TOKEN", "").trim();
        if (token.isEmpty()) {
            return Optional.empty();
        }
        // A token has only letters, digits, '-', '_' and dots. A slash or an existing file means a path.
        return Optional.of(
                token.indexOf('/') >= 0 || Files.exists(Path.of(token))
                        ? read("LIKEWISE_TOKEN", Path.of(token))
                        : token);
    }

    private static String read(String option, Path file) {
        try {
            String token = Files.readString(file).trim();
            if (token.isEmpty() || !token.chars().allMatch(c -> c > 0x20 && c < 0x7F)) {
                throw Failure.usage(option + ": " + file + " does not hold a token (expected: one line of ASCII)");
            }
            return token;
        } catch (IOException e) {
            throw unreadable(option, file, e);
        }
    }

    private static Failure unreadable(String option, Path file, IOException e) {
        return Failure.usage(option + ": cannot read " + file + " (" + Failure.fileReason(e) + "): check its name", e);
    }

    private static List<URI> uris(String option, List<String> given, String environment, String otherwise) {
        if (!given.isEmpty()) {
            return given.stream().map(text -> uri(option, text)).toList();
        }
        String text = isBlank(environment) ? otherwise : environment;
        return List.of(text.split(",")).stream()
                .map(String::trim)
                .map(one -> uri(option, one))
                .toList();
    }

    private static boolean isBlank(String variable) {
        return variable == null || variable.isBlank();
    }

    private static URI uri(String option, String text) {
        try {
            URI uri = new URI(text.contains("://") ? text : "http://" + text);
            boolean web = "http".equalsIgnoreCase(uri.getScheme()) || "https".equalsIgnoreCase(uri.getScheme());
            if (web && uri.getHost() != null && uri.getRawQuery() == null && uri.getRawFragment() == null) {
                return uri;
            }
        } catch (URISyntaxException e) {
            // The message below says what is expected.
        }
        throw Failure.usage(option + ": '" + text + "' (expected: http://HOST:PORT or https://HOST:PORT)");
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
