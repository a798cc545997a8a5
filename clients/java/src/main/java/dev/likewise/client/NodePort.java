package dev.likewise.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Sends each request once, to one port of one node. {@link NodeBuilder} describes the components. Thread-safe. */
record NodePort(
        URI url,
        Http http,
        Optional<HttpClient> httpClient,
        Optional<Supplier<String>> token,
        Duration timeout,
        Consumer<String> trace,
        CallerContext context,
        Function<LikewiseException, RuntimeException> exceptions)
        implements Sender {
    private static final Duration CONNECT_TIMEOUT_MAX = Duration.ofSeconds(10);

    static Http connect(URI url, Optional<HttpClient> given, Duration timeout) {
        // Connecting times out first, because that failure proves that nothing was written.
        Duration connectTimeout =
                Http.min(CONNECT_TIMEOUT_MAX, timeout.multipliedBy(9).dividedBy(10));
        return new Http(given, connectTimeout, url.getScheme().equals("https"));
    }

    NodePort withTimeout(Duration other) {
        return new NodePort(url, http, httpClient, token, other, trace, context, exceptions);
    }

    /** Returns a port with connections of its own for this library's use, whose exceptions are not mapped. */
    NodePort open(URI other) {
        return new NodePort(
                other, connect(other, httpClient, timeout), httpClient, token, timeout, trace, context, e -> e);
    }

    /** Sends a request whose response has no body of interest. Blocks. */
    void call(Request request) {
        call(request, json -> json);
    }

    <T> NodeResponse<T> call(Request request, Class<T> type) {
        return call(request, json -> Json.read(json, type));
    }

    <T> NodeResponse<T> call(Request request, Function<ObjectNode, T> parser) {
        return join(sendForResponse(request, response -> NodeResponse.of(url, response, parser)));
    }

    @Override
    public <T> T join(CompletableFuture<T> call) {
        try {
            return Transport.await(call);
        } catch (LikewiseException e) {
            throw exceptions.apply(e);
        }
    }

    @Override
    public <T> CompletableFuture<T> sendForResponse(Request request, Function<HttpResponse<byte[]>, T> parser) {
        String call = request.route() + " at " + url;
        HttpRequest.Builder built;
        try {
            built = request.build(new Endpoint(reachableUrl()));
            context.capture().forEach(built::header);
            Transport.authorization(token).ifPresent(value -> built.header("Authorization", value));
        } catch (UnknownHostException | RuntimeException e) {
            return CompletableFuture.failedFuture(new UnavailableException(call + " could not be sent: " + e, null, e));
        }
        return http.send(built, timeout)
                .whenComplete((response, thrown) -> trace.accept(request.line() + " at " + url + ": "
                        + (thrown == null
                                ? response.statusCode()
                                : Http.cause(thrown).getClass().getSimpleName())))
                .thenApply(response -> parser.apply(requireSuccess(call, response)))
                .exceptionally(thrown -> {
                    Throwable cause = Http.cause(thrown);
                    if (request.isWrite() && Http.mayHaveSent(cause) && !(cause instanceof RejectedException)) {
                        throw new OutcomeUnknownException(call + " may have been applied: " + cause, cause);
                    }
                    throw cause instanceof LikewiseException known
                            ? known
                            : new UnavailableException(call + " failed with " + Http.describe(cause), null, cause);
                });
    }

    /** The JDK's client rejects container names such as {@code shop_web}, so it is given their current address. */
    private URI reachableUrl() throws UnknownHostException {
        if (url.getHost() != null) {
            return url;
        }
        String host = url.getRawAuthority().replaceFirst(":[0-9]*$", "");
        String address = InetAddress.getByName(host).getHostAddress();
        return URI.create(url.toString()
                .replaceFirst(Pattern.quote(host), address.contains(":") ? "[" + address + "]" : address));
    }

    private static HttpResponse<byte[]> requireSuccess(String call, HttpResponse<byte[]> response) {
        if (response.statusCode() / 100 != 2) {
            Problem problem = Problem.of(response);
            throw problem.isTemporary()
                    ? new UnavailableException(call + " failed with " + problem, problem, null)
                    : new RejectedException(call, problem);
        }
        if (response.headers().firstValue("Likewise-Node").isEmpty()) {
            throw new IllegalArgumentException("the response has no Likewise-Node header");
        }
        return response;
    }
}
