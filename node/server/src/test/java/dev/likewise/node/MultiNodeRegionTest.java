package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Faults;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.replication.region.Homes;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.testkit.Slow;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the real nodes of one region, as seen by clients that send no session and may reach any node. */
@Slow
class MultiNodeRegionTest {
    private static final String LIKES = "/v1/posts/p/likes";
    private static final String KEY = "Idempotency-Key";
    private static final String IN_REGION = "\"durability\":\"region\"";
    private static final String ON_NODE = "\"durability\":\"node\"";
    private static final String LIKED = "\"liked\":true";
    private static final String NOT_LIKED = "\"liked\":false";

    @TempDir
    Path dir;

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Node> nodes = new ArrayList<>();
    private TestCluster cluster;
    private Node a;
    private Node b;

    /** The timeouts are long unless a test sets them, so that a slow machine causes no failover. */
    private void start(int count, String... settings) {
        cluster = new TestCluster(dir);
        for (int i = 1; i <= count; i++) {
            NodeConfig config =
                    cluster.config("eu", "eu-" + i).with("link-timeout", "60s").with("drain-timeout", "200ms");
            for (int s = 0; s < settings.length; s += 2) {
                config = config.with(settings[s], settings[s + 1]);
            }
            nodes.add(cluster.bootstrap(config));
        }
        a = nodes.get(0);
        b = nodes.get(1);
        awaitHomes();
    }

    /** Waits until all nodes agree on the home node of each user. */
    private void awaitHomes() {
        await().pollInterval(Duration.ofMillis(150))
                .during(Duration.ofMillis(150))
                .until(() -> nodes.stream()
                        .allMatch(node -> node.view().region().siblings().stream()
                                        .filter(sibling -> sibling.serving() && sibling.inSync())
                                        .count()
                                == nodes.size() - 1));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String userOf(Node home) {
        Homes homes = new Homes(nodes.stream().map(node -> node.view().self()).toList());
        return IntStream.range(0, 100)
                .mapToObj(i -> "user" + i)
                .filter(user -> homes.of(user, List.of())
                        .orElseThrow()
                        .equals(home.view().self()))
                .findFirst()
                .orElseThrow();
    }

    private CompletableFuture<HttpResponse<String>> send(
            Node node, String method, String path, String user, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + node.httpAddress().getPort() + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .header("X-User-Id", user);
        return client.sendAsync(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private HttpResponse<String> call(Node node, String method, String user, String... headers) {
        return send(node, method, LIKES, user, "", headers).join();
    }

    private double metric(Node node, String series) {
        URI uri = URI.create("http://127.0.0.1:" + node.adminAddress().getPort() + "/metrics");
        return client.sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .join()
                .body()
                .lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .findFirst()
                .orElseThrow();
    }

    private static void disturb(Node from, Node to, boolean partitioned, long delayMillis) {
        from.faults()
                .orElseThrow()
                .putLinkFault(
                        to.view().self().node(),
                        new LinkFault(
                                LinkFault.Direction.OUT,
                                partitioned ? LinkFault.State.PARTITIONED : LinkFault.State.OPEN,
                                delayMillis,
                                0,
                                0,
                                0,
                                0));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void doubleTapsCountOnceAndAreVisibleOnEveryNodeImmediately(int count) {
        start(count);
        List<CompletableFuture<HttpResponse<String>>> taps = IntStream.range(0, 80)
                .mapToObj(i -> send(nodes.get(i % 2), "POST", LIKES, "u" + i / 2, ""))
                .toList();
        assertThat(taps.stream().map(CompletableFuture::join))
                .allSatisfy(response -> assertThat(response.body()).contains(IN_REGION))
                .filteredOn(response -> response.statusCode() == 201)
                .hasSize(40);

        for (int i = 0; i < 40; i++) {
            call(nodes.get(i % count), "DELETE", "u" + i);
            for (Node node : nodes) {
                assertThat(TestCluster.count(node, "p")).isEqualTo(39 - i);
                assertThat(call(node, "GET", "u" + i).body()).contains(NOT_LIKED, "\"count\":" + (39 - i) + ",");
            }
        }
        assertThat(nodes)
                .allSatisfy(node ->
                        assertThat(metric(node, "likewise_corrections_total")).isZero());
    }

    @Test
    void retryGetsTheOriginalResponseOnAnyNodeEvenIfTheHomeNodeIsDown() {
        start(2);
        String user = userOf(a);
        String[] strict = {KEY, "strict", "Prefer", "handling=strict"};
        assertThat(call(b, "DELETE", user, strict).statusCode()).isEqualTo(409);
        String first = call(a, "POST", user, KEY, "k").body();
        assertThat(call(b, "POST", user, KEY, "k").body()).isEqualTo(first).contains(IN_REGION);
        assertThat(call(b, "DELETE", user, KEY, "k", "X-Request-Id", "same").body())
                .isEqualTo(call(a, "DELETE", user, KEY, "k", "X-Request-Id", "same")
                        .body())
                .contains("idempotency-key-reused");
        call(a, "DELETE", user);
        String replay = first.replace("}", ",\"current\":false}");
        assertThat(call(b, "POST", user, KEY, "k").body()).isEqualTo(replay);

        a.close();
        await().until(() -> b.view().region().siblings().isEmpty());

        assertThat(call(b, "POST", user, KEY, "k").body()).isEqualTo(replay.replace(IN_REGION, ON_NODE));
        assertThat(call(b, "GET", user).body()).contains(NOT_LIKED);
        call(b, "POST", user);
        assertThat(call(b, "DELETE", user, strict).statusCode()).isEqualTo(409);
        assertThat(call(b, "GET", user).body()).contains(LIKED);
    }

    @Test
    void allReadsOfAUserAreServedByTheHomeNode() {
        start(2, "acks", "node");
        String user = userOf(a);
        // This keeps b from applying the like, so that only the home node has it.
        b.faults().orElseThrow().putDiskFault(new Faults.DiskFault(0, true));
        assertThat(call(b, "POST", user).body()).contains(ON_NODE);

        for (String path : List.of(
                LIKES,
                "/v1/posts/p/likers",
                "/v1/likes?posts=p,a%20b",
                "/v1/me/liked?posts=p",
                "/v1/me/likes",
                "/v1/posts/other/likes",
                "/v1/me/likes?limit=0")) {
            assertSame(node -> send(node, "GET", path, user, "").join());
        }
        assertSame(node -> call(node, "HEAD", user));
        assertSame(node -> call(node, "GET", user, "Likewise-Session", "damaged"));
        assertSame(node -> send(
                        node,
                        "POST",
                        "/v1/likes:lookup",
                        user,
                        "{\"posts\":[\"p\"]}",
                        "Content-Type",
                        "application/json")
                .join());
        String padded = " ".repeat(100_000) + "{\"posts\":[\"p\"]}";
        assertThat(send(b, "POST", "/v1/likes:lookup", user, padded, "Content-Type", "application/json")
                        .join()
                        .statusCode())
                .as("handled locally instead of being forwarded")
                .isEqualTo(200);
        assertThat(metric(b, "likewise_forwards_total{outcome=\"responded\"}")).isEqualTo(11);

        await().until(() -> b.view().notReady().isPresent());
        assertThat(call(b, "POST", userOf(b)).statusCode())
                .as("a node whose disk fails forwards its own users too")
                .isEqualTo(201);
        b.faults().orElseThrow().putDiskFault(Faults.DiskFault.NONE);
    }

    private void assertSame(Function<Node, HttpResponse<String>> read) {
        assertThat(essence(read.apply(b))).isEqualTo(essence(read.apply(a)));
    }

    private static List<Object> essence(HttpResponse<String> response) {
        Map<String, List<String>> headers = new TreeMap<>(response.headers().map());
        headers.keySet().removeAll(Set.of("date", "likewise-node", "content-length", "x-request-id"));
        return List.of(
                response.statusCode(),
                headers,
                response.body().replaceAll("\"as_of\":.*?]|\"request_id\":\"\\w+\"", ""));
    }

    /** This ensures that two nodes that change the author concurrently cannot leave the post without one. */
    @Test
    void newAuthorIsWrittenAfterTheOldOneIsRemoved() {
        start(2);
        List<RegisterKey> keys = new ArrayList<>();
        for (String author : List.of("old", "new")) {
            String body = "{\"author\":\"" + author + "\",\"hide_count\":false}";
            send(
                            nodes.get(keys.size()),
                            "PUT",
                            "/v1/posts/p/settings",
                            author,
                            body,
                            "Content-Type",
                            "application/json")
                    .join();
            keys.add(new RegisterKey(new Subject(Relation.AUTHOR, "p"), author));
        }

        List<LwwRegister> named =
                a.reads().registers(keys).stream().map(StoredRegister::register).toList();
        assertThat(named).extracting(LwwRegister::present).containsExactly(false, true);
        assertThat(named.get(1).stamp()).isGreaterThan(named.get(0).stamp());
    }

    @Test
    void userHasOneRateLimitPerRegion() {
        // The burst is 10, so a separate bucket on the second node would admit all of its requests.
        start(2, "rate-user", "5");
        String user = userOf(a);
        await().pollInterval(Duration.ofMillis(1))
                .until(() -> call(a, "GET", user).statusCode() == 429);

        assertThat(IntStream.range(0, 10).mapToObj(i -> call(b, "POST", user)))
                .anyMatch(response -> response.statusCode() == 429
                        && response.headers().firstValue("Retry-After").isPresent());
    }

    @Test
    void socketsAndBatchesShareKeysAndDurability() throws Exception {
        start(2);
        String user = userOf(a);
        CompletableFuture<String> ack = new CompletableFuture<>();
        WebSocket.Listener listener = new WebSocket.Listener() {
            @Override
            public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
                if (text.toString().contains("\"id\":\"k\"")) {
                    ack.complete(text.toString());
                }
                socket.request(1);
                return null;
            }
        };
        WebSocket socket = client.newWebSocketBuilder()
                .header("X-User-Id", user)
                .buildAsync(URI.create("ws://127.0.0.1:" + b.httpAddress().getPort() + "/v1/live"), listener)
                .get();
        socket.sendText("{\"type\":\"like\",\"post\":\"p\",\"id\":\"k\"}", true);
        assertThat(ack.get()).contains(IN_REGION, "@" + a.view().self());
        socket.abort();
        call(a, "DELETE", user);

        String line = "{\"user\":\"USER\",\"post\":\"p\",\"action\":\"like\",\"key\":\"k\"}\n";
        String batch = line.replace("USER", user) + line.replace("USER", "other");
        assertThat(send(b, "POST", "/v1/likes:batch", user, batch, "Content-Type", "application/x-ndjson")
                        .join()
                        .body())
                .contains("\"accepted\":2", IN_REGION);
        assertThat(call(a, "GET", user).body()).contains(NOT_LIKED, "\"count\":1,");
    }

    @Test
    void tapThatReachesItsHomeNodeLateDoesNotUndoTheNextTap() {
        start(2, "forward-timeout", "150ms", "acks", "node");
        String user = userOf(a);
        disturb(b, a, false, 1_500);
        assertThat(call(b, "POST", user).statusCode()).isEqualTo(201);
        assertThat(metric(b, "likewise_forwards_total{outcome=\"timeout\"}")).isEqualTo(1);
        call(a, "DELETE", user);

        cluster.awaitConverged();
        assertThat(call(a, "GET", user).body()).contains(NOT_LIKED, "\"count\":0,");
    }

    @Test
    void strictUnlikeIsNotRejectedIfTheUnresponsiveHomeNodeMayHaveAppliedIt() {
        start(2, "forward-timeout", "150ms");
        disturb(a, b, true, 0);
        assertThat(call(b, "DELETE", userOf(a), "Prefer", "handling=strict").body())
                .contains("outcome-unknown");
    }

    @Test
    void homeNodeWaitingForTheEntryNodesSlowDiskCausesNoFailover() {
        start(2, "forward-timeout", "4s");
        b.faults().orElseThrow().putDiskFault(new Faults.DiskFault(4_500, false));
        assertThat(call(b, "POST", userOf(a)).body())
                .contains("\"changed\":true", "@" + a.view().self());
        b.faults().orElseThrow().putDiskFault(Faults.DiskFault.NONE);
    }

    @Test
    void twoNodesThatAppliedATapBothKeepTheResponseThatTheClientGot() {
        start(2, "forward-timeout", "1s", "acks-timeout", "250ms");
        String user = userOf(a);
        disturb(a, b, true, 0);
        String response = call(b, "POST", user, KEY, "k").body();
        assertThat(response).contains(ON_NODE, "@" + b.view().self());
        await().untilAsserted(() -> assertThat(metric(b, "likewise_taps_durable_total{durability=\"node\"}"))
                .isEqualTo(1));

        a.faults().orElseThrow().healLink(b.view().self().node());
        cluster.awaitConverged();
        awaitHomes();
        assertThat(call(a, "POST", user, KEY, "k").body().replace(IN_REGION, ON_NODE))
                .isEqualTo(response);
        a.close();
        assertThat(call(b, "POST", user, KEY, "k").body().replace(IN_REGION, ON_NODE))
                .isEqualTo(response);
        assertThat(TestCluster.count(b, "p")).isEqualTo(1);
    }
}
