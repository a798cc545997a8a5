package dev.likewise.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.node.Gateway;
import dev.likewise.node.TestCells;
import dev.likewise.node.testing.TestJson;
import dev.likewise.testkit.Waits;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/**
 * Calls a public port.
 *
 * @param user empty for none
 */
record Client(InetSocketAddress port, String user) {

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static final Set<String> LINES = Set.of("/v1/views", "/v1/likes:batch", "/v1/admin/import");

    static Client of(Gateway gateway) {
        return new Client(gateway.httpAddress(), "");
    }

    /** Returns the n-th user that a cell owns, counting from 0. */
    static Client of(Gateway gateway, String cell, int number) {
        return new Client(
                gateway.httpAddress(),
                TestCells.usersOf(gateway.map(), cell).skip(number).findFirst().orElseThrow());
    }

    static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().pollInterval(Duration.ofMillis(20)).untilAsserted(assertion);
    }

    HttpResponse<String> call(String method, String path, String body, String... headers) {
        return send(method, path, body, headers).join();
    }

    CompletableFuture<HttpResponse<String>> send(String method, String path, String body, String... headers) {
        return HTTP.sendAsync(request(method, path, body, headers), HttpResponse.BodyHandlers.ofString());
    }

    /** The lines of server-sent events. The caller must close them. */
    Stream<String> stream(String path) {
        return HTTP.sendAsync(
                        request("GET", path, "", "Accept", "text/event-stream"), HttpResponse.BodyHandlers.ofLines())
                .join()
                .body();
    }

    private HttpRequest request(String method, String path, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port.getPort() + path))
                .timeout(Waits.TIMEOUT)
                .header("Content-Type", LINES.contains(path) ? "application/x-ndjson" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (!user.isEmpty()) {
            request.header("X-User-Id", user);
        }
        return (headers.length == 0 ? request : request.headers(headers)).build();
    }

    /** A call that must succeed. */
    HttpResponse<String> ok(String method, String path, String body, String... headers) {
        HttpResponse<String> response = call(method, path, body, headers);
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
        return response;
    }

    JsonNode json(String method, String path, String body, String... headers) {
        return TestJson.tree(ok(method, path, body, headers).body());
    }

    JsonNode get(String path) {
        return json("GET", path, "");
    }

    int status(String path) {
        return call("GET", path, "").statusCode();
    }

    void like(String post) {
        ok("POST", "/v1/posts/" + post + "/likes", "");
    }
}
