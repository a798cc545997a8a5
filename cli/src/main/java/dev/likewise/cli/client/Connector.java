package dev.likewise.cli.client;

import dev.likewise.cli.shell.Failure;
import dev.likewise.client.AdminClient;
import dev.likewise.client.LikewiseException;
import dev.likewise.client.NodeBuilder;
import dev.likewise.client.NodeClient;
import dev.likewise.client.OutcomeUnknownException;
import dev.likewise.client.RejectedException;
import dev.likewise.client.UnavailableException;
import java.net.ProtocolException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Builds clients whose calls throw a {@link Failure}, usually {@link Rejected} or {@link Unreachable}.
 *
 * @param option the command line option for the URL
 * @param assumed whether the URL is the default, in which case errors explain how to start a node
 * @param timeout of each request
 * @param trace gets a line for each request
 */
public record Connector(String option, boolean assumed, Trust trust, Duration timeout, Consumer<String> trace) {
    /** Connects to nodes that this process has started. */
    public static Connector local(Duration timeout, Consumer<String> trace) {
        return new Connector("--url", false, Trust.DEFAULT, timeout, trace);
    }

    public NodeBuilder<NodeClient> node(String url) {
        return configure(NodeClient.builder(url), URI.create(url));
    }

    public NodeBuilder<AdminClient> admin(String url) {
        return configure(AdminClient.builder(url), URI.create(url));
    }

    private <C> NodeBuilder<C> configure(NodeBuilder<C> builder, URI url) {
        if (url.getScheme().equals("https")) {
            builder.httpClient(HttpClient.newBuilder()
                    .connectTimeout(timeout)
                    .sslContext(trust.context())
                    .build());
        }
        return builder.timeout(timeout).trace(trace).exceptionMapper(e -> explain(url, e));
    }

    private Failure explain(URI url, LikewiseException e) {
        if (e instanceof RejectedException rejected) {
            return Rejected.of(url, option, rejected.problem());
        }
        if (e instanceof UnavailableException unavailable
                && unavailable.problem().isPresent()) {
            return Rejected.of(url, option, unavailable.problem().get());
        }
        Throwable cause = e.getCause();
        if (cause == null) {
            return Failure.rejected(e.getMessage());
        }
        if (cause instanceof LikewiseException response) {
            return explain(url, response);
        }
        if (cause instanceof Failure unusableToken) {
            return unusableToken;
        }
        return cause instanceof RuntimeException || cause instanceof ProtocolException
                ? Unreachable.notLikewise(url, option, cause)
                : Unreachable.of(url, option, assumed, cause, e instanceof OutcomeUnknownException);
    }
}
