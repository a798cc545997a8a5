package dev.likewise.node;

import static dev.likewise.testkit.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.config.Limits;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.proxy.Proxy;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the nginx example of {@code docs/how-to/operate/proxies.md} and {@code docker/haproxy.cfg} in front of two
 * nodes. The client never repeats a tap.
 */
@Slow
class LoadBalancerTest {
    private static final String LIKES = "/v1/posts/p/likes";
    private static final int ROUNDS = 10;

    @TempDir
    Path dir;

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Node> nodes = new ArrayList<>();
    private String url;
    private int users;

    @BeforeEach
    void startRegion() {
        nodes.add(Node.start(TestCluster.foundIfFirst(config("us-1"))));
        nodes.add(Node.start(config("us-2")
                .with("peer", "127.0.0.1:" + nodes.get(0).gossipAddress().getPort())));
        for (Node node : nodes) {
            await().until(() -> node.view().region().siblings().stream()
                    .anyMatch(sibling -> sibling.serving() && sibling.inSync()));
        }
    }

    @AfterEach
    void stopRegion() {
        nodes.forEach(Node::close);
    }

    @ParameterizedTest
    @ValueSource(strings = {"haproxy", "nginx"})
    void noRequestFailsWhileOneOfTwoNodesStops(String kind) throws Exception {
        try (Proxy balancer = kind.equals("nginx") ? nginx() : haproxy()) {
            url = balancer.origin();
            Set<String> responders = new HashSet<>();
            for (int i = 0; i < ROUNDS; i++) {
                likeAndRead();
                responders.add(send(request(LIKES))
                        .headers()
                        .firstValue("Likewise-Node")
                        .orElseThrow());
            }
            assertThat(responders).containsExactlyInAnyOrder("us-1", "us-2");
            requireRejectionsPass();
            assertThat(send(request(LIKES)
                                    .header("Authorization", "Bearer " + "t".repeat(Limits.TOKEN_BYTES_MAX))
                                    .header("Cookie", "c".repeat(4_096)))
                            .statusCode())
                    .isEqualTo(200);

            CompletableFuture<Void> stopped = CompletableFuture.runAsync(nodes.get(0)::close);
            while (!stopped.isDone()) {
                likeAndRead();
            }
            stopped.get();
            for (int i = 0; i < ROUNDS; i++) {
                likeAndRead();
            }

            requireSocketsAndStreamsPass();
            assertThat(TestCluster.count(nodes.get(1), "p")).isEqualTo(users);
        }
    }

    /** A new user likes the post, and sees the like without a session header. */
    private void likeAndRead() throws IOException, InterruptedException {
        String user = "u" + users++;
        HttpResponse<String> tap =
                send(request(LIKES).header("X-User-Id", user).POST(HttpRequest.BodyPublishers.noBody()));
        assertThat(tap.statusCode()).as(tap.body()).isIn(200, 201);
        assertThat(send(request(LIKES).header("X-User-Id", user)).body()).contains("\"liked\":true");
    }

    /** Requests that all nodes reject with 503 must not close the region for other requests. */
    private void requireRejectionsPass() throws IOException, InterruptedException {
        for (int i = 0; i < ROUNDS; i++) {
            HttpResponse<String> rejection = send(request("/v1/changes").header("Accept", "text/event-stream"));
            assertThat(rejection.statusCode()).isEqualTo(503);
            assertThat(rejection.headers().firstValue("Retry-After")).isPresent();
        }
        likeAndRead();
    }

    private void requireSocketsAndStreamsPass() throws Exception {
        client.newWebSocketBuilder()
                .subprotocols("likewise.v1")
                .buildAsync(URI.create(url.replace("http", "ws") + "/v1/live"), new WebSocket.Listener() {})
                .get()
                .abort();
        try (Stream<String> lines = client.send(request(LIKES + "/stream").build(), HttpResponse.BodyHandlers.ofLines())
                .body()) {
            assertThat(lines.filter(line -> line.startsWith("data:"))
                            .findFirst()
                            .orElseThrow())
                    .contains("\"count\":" + users + ",");
        }
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url + path)).timeout(Waits.TIMEOUT);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private NodeConfig config(String name) {
        return NodeConfig.of("test", "us", name, dir.resolve(name))
                .with("http", "127.0.0.1:0")
                .with("admin", "127.0.0.1:0")
                .with("gossip", "127.0.0.1:0")
                .with("shards", "2")
                .with("heartbeat", "100ms")
                .with(LenientSettings.NODE)
                // The port closes before a health check fails, so the balancer must retry.
                .with("drain-notice", "0ms")
                // Gives the test a request that always gets 503.
                .with("events-followers-max", "0");
    }

    private Proxy haproxy() throws IOException {
        String config = Files.readString(ROOT.resolve("docker/haproxy.cfg")).replace("${REGION}", "us");
        for (Node node : nodes) {
            config = config.replaceFirst(
                    "port 7080", "port " + node.adminAddress().getPort());
        }
        return Proxy.haproxy(
                dir,
                withAddresses(config)
                        .replace("bind :8080", "bind 127.0.0.1:PORT")
                        // HAProxy does not start if the machine allows too few open files for maxconn.
                        .replace("maxconn 8000", "maxconn 100"));
    }

    private Proxy nginx() throws IOException {
        String config =
                Files.readString(ROOT.resolve("docs/how-to/operate/proxies.md")).split("```(nginx)?")[1];
        return Proxy.nginx(dir, withAddresses(config).replace("listen 80;", "listen 127.0.0.1:PORT;"));
    }

    private String withAddresses(String config) {
        return config.replace(
                        "us-1:8080", "127.0.0.1:" + nodes.get(0).httpAddress().getPort())
                .replace("us-2:8080", "127.0.0.1:" + nodes.get(1).httpAddress().getPort());
    }
}
