package dev.likewise.cli.base;

import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.CallerIdentity;
import dev.likewise.cli.client.CellNodes;
import dev.likewise.cli.shell.Failure;
import dev.likewise.node.http.auth.AdminTokens;
import dev.likewise.node.http.auth.KeyFileException;
import java.net.URI;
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
            description = "A file with the token for admin ports. Default: LIKEWISE_ADMIN_TOKEN_FILE.")
    Path tokenFile;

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
            throw Failure.usage(reason + ": specify --admin once");
        }
        return nodes.get(0);
    }

    /** Returns a client for an address from another source, such as the cell map. */
    public AdminClient clientOf(URI url) {
        return client(url, false);
    }

    /** Finds one node of each cell, starting from this one. All cells must have the same admin token. */
    public CellNodes discoverCells(AdminClient node) {
        return CellNodes.discover(node, this::clientOf);
    }

    private AdminClient client(URI url, boolean assumed) {
        ClientCommand command = ClientCommand.of(mixee);
        Optional<String> token = tokenFile != null
                ? Optional.of(readToken("--admin-token-file", tokenFile))
                : command.variable(TOKEN_VARIABLE).map(file -> readToken(TOKEN_VARIABLE, Path.of(file.trim())));
        CallerIdentity who = new CallerIdentity(Optional.empty(), token, Optional.empty());
        AdminClient node =
                new AdminClient(url, assumed, who, command.trust(), command.callTimeout(), command.output()::detail);
        command.closeAtEnd(node::close);
        return node;
    }

    private static String readToken(String option, Path file) {
        try {
            return AdminTokens.read(option, file).first();
        } catch (KeyFileException e) {
            throw Failure.usage(e.getMessage(), e);
        }
    }

    private boolean isChosen() {
        return !urls.isEmpty()
                || ClientCommand.of(mixee).variable("LIKEWISE_ADMIN").isPresent();
    }
}
