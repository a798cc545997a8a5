package dev.likewise.node.feature.viewers;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Node;
import dev.likewise.node.ThroughGateway;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/**
 * An HTTP client of a real node.
 *
 * @param token empty for none
 */
record ViewerClient(Node node, String token) {
    private static final int LINES_MAX = 10_000;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    static ViewerClient of(Node node) {
        return new ViewerClient(node, "");
    }

    static void partition(Node node, String... regions) {
        List.of(regions).forEach(region -> node.faults().orElseThrow().putLinkFault(region, LinkFault.PARTITION));
    }

    static void heal(Node node, String... regions) {
        List.of(regions).forEach(region -> node.faults().orElseThrow().healLink(region));
    }

    static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().pollInterval(Duration.ofMillis(20)).untilAsserted(assertion);
    }

    static List<PresentElement> sketches(Node node, String post) {
        return node.reads().elementsAfter(Subject.viewers(post), "", 100);
    }

    /** Returns the views of the viewers with these numbers. */
    static String lines(String post, int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(viewer -> "{\"post\":\"" + post + "\",\"viewer\":\"viewer-" + viewer + "\"}\n")
                .collect(Collectors.joining());
    }

    HttpResponse<String> call(String method, String path, String body) {
        int port = (path.equals("/metrics") ? node.adminAddress() : ThroughGateway.http(node)).getPort();
        return call(port, method, path, body);
    }

    private HttpResponse<String> call(int port, String method, String path, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Waits.TIMEOUT)
                .header("Content-Type", path.equals("/v1/views") ? "application/x-ndjson" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    /** Makes a call that must succeed. */
    JsonNode json(String method, String path, String body) {
        HttpResponse<String> response = call(method, path, body);
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 202);
        try {
            return new ObjectMapper().readTree(response.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    HttpResponse<String> send(String lines) {
        return call("POST", "/v1/views", lines);
    }

    /** Like {@link #send}, but bypasses the gateway if there is one. */
    HttpResponse<String> sendToNode(String lines) {
        return call(node.httpAddress().getPort(), "POST", "/v1/views", lines);
    }

    void view(String post, int from, int to) {
        for (int first = from; first < to; first += LINES_MAX) {
            json("POST", "/v1/views", lines(post, first, Math.min(to, first + LINES_MAX)));
        }
    }

    /** Returns -1 if the response has no such number. */
    long viewers(String post) {
        return json("GET", "/v1/posts/" + post + "/likes?with=viewers", "")
                .path("viewers_approx")
                .asLong(-1);
    }

    /** Returns the sketch that a node should have after the viewers with these numbers. */
    static ViewerSketch sketch(String post, int from, int to) {
        ViewerSketch sketch = new ViewerSketch();
        IntStream.range(from, to).forEach(viewer -> sketch.add(post, "viewer-" + viewer));
        return sketch;
    }
}
