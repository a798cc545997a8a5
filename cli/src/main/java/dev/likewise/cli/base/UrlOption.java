package dev.likewise.cli.base;

import dev.likewise.cli.client.Connector;
import dev.likewise.cli.client.Nearest;
import dev.likewise.cli.shell.Failure;
import dev.likewise.client.NodeClient;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The mixin of a {@link ClientCommand} that calls the public port. Methods throw {@link Failure} for invalid options.
 */
public final class UrlOption {
    @Spec(Spec.Target.MIXEE)
    CommandSpec mixee;

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "A node's HTTP address; repeatable. Default: LIKEWISE_URL, else http://127.0.0.1:8080.")
    List<String> urls = new ArrayList<>();

    /** Returns an anonymous client for each address. The command closes them. */
    public List<NodeClient> nodes() {
        return connect(Optional.empty());
    }

    /** Like {@link #nodes()}, with credentials. The token is read once, because its file may be a pipe. */
    public List<NodeClient> nodes(TokenOption identity) {
        return connect(identity.token().map(token -> () -> token)).stream()
                .map(node -> identity.user().map(node::as).orElse(node))
                .toList();
    }

    /** Like {@link #nodes(TokenOption)}, but each request reads the token again, so that it can be replaced. */
    public List<NodeClient> nodesWithCurrentToken(TokenOption identity) {
        return connect(identity.token().map(first -> () -> identity.token().orElseThrow()));
    }

    public Nearest nearest(TokenOption identity) {
        return new Nearest(nodes(identity));
    }

    private List<NodeClient> connect(Optional<Supplier<String>> token) {
        ClientCommand command = ClientCommand.of(mixee);
        Connector connector = command.connector("--url", !isChosen());
        List<NodeClient> nodes = resolve().stream()
                .map(url -> connector.node(url.toString()))
                .map(builder -> token.map(builder::token).orElse(builder).build())
                .toList();
        nodes.forEach(node -> command.closeAtEnd(node::close));
        return nodes;
    }

    private List<URI> resolve() {
        return Port.PUBLIC.resolve(urls, ClientCommand.of(mixee).shell.environment());
    }

    private boolean isChosen() {
        return !urls.isEmpty()
                || Port.PUBLIC.isSetIn(ClientCommand.of(mixee).shell.environment());
    }
}
