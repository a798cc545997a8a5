package dev.likewise.simulations.chaos;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The HTTP/1.1 client of a run. Thread-safe. */
public final class Http {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(30);

    final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(TIMEOUT)
            .build();

    /** Returns a request with a timeout of three seconds, so that a frozen node does not block a client for long. */
    static HttpRequest.Builder request(String url) {
        return HttpRequest.newBuilder(URI.create(url)).timeout(TIMEOUT);
    }

    /** Sets the method of a request, and a JSON object as its body. */
    static HttpRequest.Builder withJson(HttpRequest.Builder request, String method, Map<String, String> body) {
        return request.header("Content-Type", "application/json")
                .method(method, BodyPublishers.ofString(JSON.valueToTree(body).toString()));
    }

    /** URL-encodes a path segment or query value. */
    public static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Returns the response, or empty if there was none. */
    Optional<HttpResponse<String>> send(HttpRequest request) throws InterruptedException {
        try {
            return Optional.of(client.send(request, BodyHandlers.ofString()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Sends a GET request with a long timeout. Returns the response, or empty if there was none. */
    Optional<HttpResponse<String>> fetch(String url) throws InterruptedException {
        return send(request(url).timeout(LONG_TIMEOUT).GET().build());
    }

    /** Returns the JSON at a URL, or empty unless the status is 200. */
    public Optional<JsonNode> get(String url) throws InterruptedException {
        return fetch(url).filter(response -> response.statusCode() == 200).map(response -> json(response.body()));
    }

    /** As {@link #get}, without blocking. The result is also empty after the timeout, or if the body is not JSON. */
    CompletableFuture<Optional<JsonNode>> getAsync(String url, Duration timeout) {
        return client.sendAsync(request(url).timeout(timeout).GET().build(), BodyHandlers.ofString())
                .thenApply(response -> Optional.of(response)
                        .filter(received -> received.statusCode() == 200)
                        .map(received -> json(received.body())))
                .exceptionally(failure -> Optional.empty())
                // The request's own timeout ends with the headers, but a node may freeze before it sends the body.
                .completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Calls the admin API, and returns the response, which is a missing node if there is no body.
     *
     * @param body JSON
     * @throws IOException unless the status is 2xx
     */
    public JsonNode call(String method, String url, String body) throws IOException, InterruptedException {
        HttpRequest request = request(url)
                .timeout(ADMIN_TIMEOUT)
                .header("Content-Type", "application/json")
                .method(method, BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
        if (response.statusCode() / 100 != 2) {
            throw new IOException(method + " " + url + ": " + response.statusCode() + " " + response.body());
        }
        return json(response.body());
    }

    /** Passes each line of an event stream to a consumer on another thread, until the stream breaks or is closed. */
    EventStream follow(String url, Map<String, String> headers, Consumer<String> lines) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url)).header("Accept", "text/event-stream");
        headers.forEach(request::header);
        EventStream stream = new EventStream(lines);
        stream.response = client.sendAsync(request.GET().build(), BodyHandlers.fromLineSubscriber(stream));
        return stream;
    }

    static JsonNode json(String text) {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("not JSON: " + text, e);
        }
    }

    /** One connection that receives server-sent events. */
    static final class EventStream implements Flow.Subscriber<String> {
        private final Consumer<String> lines;
        private CompletableFuture<?> response;
        private Flow.Subscription subscription;
        private boolean closed;

        private EventStream(Consumer<String> lines) {
            this.lines = lines;
        }

        @Override
        public synchronized void onSubscribe(Flow.Subscription given) {
            subscription = given;
            if (closed) {
                given.cancel();
            } else {
                given.request(Long.MAX_VALUE);
            }
        }

        @Override
        public synchronized void onNext(String line) {
            if (!closed) {
                lines.accept(line);
            }
        }

        @Override
        public void onError(Throwable broken) {}

        @Override
        public void onComplete() {}

        /** Returns whether the request has failed, or the stream has ended or broken. */
        boolean hasEnded() {
            return response.isDone();
        }

        /** Afterward the consumer receives no more lines, and the caller sees everything that it has done. */
        synchronized void close() {
            closed = true;
            if (subscription != null) {
                subscription.cancel();
            }
        }
    }
}
