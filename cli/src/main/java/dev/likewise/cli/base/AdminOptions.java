package dev.likewise.cli.base;

import dev.likewise.cli.shell.Failure;
import dev.likewise.client.AdminClient;
import dev.likewise.client.CellNodes;
import dev.likewise.client.NodeBuilder;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The mixin of a {@link ClientCommand} that calls the admin port. The command closes the clients. Methods throw
 * {@link Failure} for invalid options.
 */
public final class AdminOptions {
    private static final String TOKEN_VARIABLE = "LIKEWISE_ADMIN_TOKEN_FILE";

    private static final int LENGTH_MIN = 16;

    @Spec(Spec.Target.MIXEE)
    CommandSpec mixee;

    @Option(
            names = "--admin",
            paramLabel = "URL",
            description = "A node's admin address; repeatable. Default: LIKEWISE_ADMIN, else http://127.0.0.1:7080.")
    List<String> urls = new ArrayList<>();

    @Option(
            names = "--admin-token-file",
            paramLabel = "FILE",
            description = "A file with your token from 'likewise credential'. Default: LIKEWISE_ADMIN_TOKEN_FILE.")
    Path tokenFile;

    /** Read only once, because the file may be a pipe such as {@code /dev/stdin}. */
    private Optional<String> token = Optional.empty();

    /** Returns a client for each address. */
    public List<AdminClient> clients() {
        return Port.ADMIN.resolve(urls, ClientCommand.of(mixee).shell.environment()).stream()
                .map(url -> client(url, !isChosen()))
                .toList();
    }

    /**
     * Returns the client for a command that calls exactly one node.
     *
     * @param reason the start of the error message if several nodes are given
     */
    public AdminClient onlyClient(String reason) {
        List<AdminClient> nodes = clients();
        if (nodes.size() > 1) {
            throw Failure.usage(reason + ": specify --admin once"
                    + (urls.isEmpty()
                            ? ", such as --admin " + nodes.get(0).url() + ", since LIKEWISE_ADMIN has several"
                            : ""));
        }
        return nodes.get(0);
    }

    /** Returns a client for an address from another source, such as the cell map. */
    public AdminClient clientOf(URI url) {
        return client(url, false);
    }

    /** Finds one node of each cell, starting from this one. All cells must accept the same token. */
    public CellNodes discoverCells(AdminClient node) {
        return CellNodes.discover(node, this::clientOf);
    }

    private AdminClient client(URI url, boolean assumed) {
        ClientCommand command = ClientCommand.of(mixee);
        if (token.isEmpty()) {
            token = tokenFile != null
                    ? Optional.of(readToken("--admin-token-file", tokenFile))
                    : command.variable(TOKEN_VARIABLE).map(file -> readToken(TOKEN_VARIABLE, Path.of(file.trim())));
        }
        NodeBuilder<AdminClient> builder = command.connector("--admin", assumed).admin(url.toString());
        token.ifPresent(value -> builder.token(() -> value));
        AdminClient node = builder.build();
        command.closeAtEnd(node::close);
        return node;
    }

    /** No node accepts a shorter token, and its 401 would not point to the file. */
    private static String readToken(String option, Path file) {
        String token = TokenOption.read(option, file);
        if (token.length() < LENGTH_MIN) {
            throw Failure.usage(option + ": " + file + " holds a token of " + token.length()
                    + " characters (expected: at least " + LENGTH_MIN + ")");
        }
        return token;
    }

    /** Returns the given options that another command needs to reach an admin port, each after a space. */
    public String accessOptions() {
        return option("--admin-token-file", tokenFile) + option("--ca-file", ClientCommand.of(mixee).trustOption.file);
    }

    private static String option(String name, Path file) {
        // A pipe cannot be read again.
        if (file == null || !Files.isRegularFile(file)) {
            return "";
        }
        String path = file.toString();
        return " " + name + " " + (path.matches("[\\w./-]+") ? path : "'" + path.replace("'", "'\\''") + "'");
    }

    private boolean isChosen() {
        return !urls.isEmpty()
                || ClientCommand.of(mixee).variable("LIKEWISE_ADMIN").isPresent();
    }
}
