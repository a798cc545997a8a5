package dev.likewise.client;

import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The settings of a client for one node. Not thread-safe.
 *
 * @param <C> {@link NodeClient} or {@link AdminClient}
 */
public final class NodeBuilder<C> {
    private final URI url;
    private final Function<NodePort, C> constructor;
    private Optional<Supplier<String>> token = Optional.empty();
    private Optional<HttpClient> httpClient = Optional.empty();
    private Duration timeout = Duration.ofMinutes(1);
    private Consumer<String> trace = line -> {};
    private CallerContext context = CallerContext.NONE;
    private Function<LikewiseException, RuntimeException> exceptions = e -> e;

    NodeBuilder(String url, Function<NodePort, C> constructor) {
        // NodePort can reach a host with an underscore, but only without TLS.
        if (Endpoint.parse(url.startsWith("http:") ? url.replace('_', 'x') : url)
                .isEmpty()) {
            throw new IllegalArgumentException("url: " + url + " (expected: http://HOST:PORT or https://HOST:PORT)");
        }
        this.url = URI.create(url.replaceFirst("/+$", ""));
        this.constructor = constructor;
    }

    /** Sets the source of the bearer token, which is called for each request. */
    public NodeBuilder<C> token(Supplier<String> source) {
        token = Optional.of(source);
        return this;
    }

    /** Sets how long to wait for a response, and for an erasure to complete. The default is one minute. */
    public NodeBuilder<C> timeout(Duration duration) {
        timeout = Likewise.Builder.checkTimeout("timeout", duration);
        return this;
    }

    /** Sets the HTTP client, for example to configure TLS. The caller remains responsible for closing it. */
    public NodeBuilder<C> httpClient(HttpClient client) {
        httpClient = Optional.of(client);
        return this;
    }

    /** Sets a thread-safe receiver of one line for each request, which contains ids but never the token. */
    public NodeBuilder<C> trace(Consumer<String> lines) {
        trace = lines;
        return this;
    }

    /** Connects each request to the application's trace, as {@link Likewise.Builder#context} does. */
    public NodeBuilder<C> context(Consumer<Map<String, String>> injector) {
        context = new CallerContext(injector);
        return this;
    }

    /**
     * Makes blocking calls throw the caller's own exceptions in place of the documented ones.
     *
     * @hidden public only for the {@code likewise} command
     */
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden.
    public NodeBuilder<C> exceptionMapper(Function<LikewiseException, RuntimeException> mapper) {
        exceptions = mapper;
        return this;
    }

    /** Creates the client without contacting the node. */
    public C build() {
        return constructor.apply(new NodePort(
                url,
                NodePort.connect(url, httpClient, timeout),
                httpClient,
                token,
                timeout,
                trace,
                context,
                exceptions));
    }
}
