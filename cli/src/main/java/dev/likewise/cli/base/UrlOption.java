package dev.likewise.cli.base;

import dev.likewise.cli.client.Nearest;
import dev.likewise.cli.client.NodeClient;
import dev.likewise.cli.client.Trust;
import dev.likewise.cli.shell.Failure;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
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

    /** Returns a client for each address. The command closes them. */
    public List<NodeClient> nodes() {
        ClientCommand command = ClientCommand.of(mixee);
        Trust trust = command.trust();
        List<NodeClient> nodes = resolve().stream()
                .map(url -> new NodeClient(url, !isChosen(), trust, command.callTimeout(), command.output()::detail))
                .toList();
        nodes.forEach(node -> command.closeAtEnd(node::close));
        return nodes;
    }

    public Nearest nearest() {
        return new Nearest(nodes());
    }

    private List<URI> resolve() {
        return Port.PUBLIC.resolve(urls, ClientCommand.of(mixee).shell.environment());
    }

    private boolean isChosen() {
        return !urls.isEmpty()
                || Port.PUBLIC.isSetIn(ClientCommand.of(mixee).shell.environment());
    }
}
