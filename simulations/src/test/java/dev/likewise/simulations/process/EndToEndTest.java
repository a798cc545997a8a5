package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/**
 * Tests the product's main guarantees from the outside, against node processes with real sockets and disks.
 *
 * <p>The tests share one cluster: two siblings in {@code us} and one node in {@code eu}. Each uses its own post and its
 * own users. The slow tests examine the same subjects in depth.
 */
class EndToEndTest {
    private static final String HOST = "127.0.0.1";
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    static Path home;

    private static NodeProcess us1;
    private static NodeProcess us2;
    private static NodeProcess eu;
    private static List<NodeProcess> cluster;
    private static int usRedisPort;
    private static int euRedisPort;

    @BeforeAll
    static void startCluster() {
        usRedisPort = NodeProcess.freePort(HOST);
        euRedisPort = NodeProcess.freePort(HOST);
        us1 = node("us", "us-1").with("--redis=" + HOST + ":" + usRedisPort);
        us2 = node("us", "us-2");
        eu = node("eu", "eu-1").with("--redis=" + HOST + ":" + euRedisPort);
        cluster = List.of(us1, us2, eu);
        cluster.forEach(node -> node.start(cluster));
        cluster.forEach(NodeProcess::awaitReady);
    }

    private static NodeProcess node(String region, String name) {
        return new NodeProcess(home, region, name)
                .with("--chaos=true", "--shards=4")
                .with(LenientSettings.forNode());
    }

    /** Also repairs what a failed test has left behind. */
    @BeforeEach
    void awaitHealthyCluster() {
        for (NodeProcess node : cluster) {
            if (!node.isAlive()) {
                node.start(cluster);
                node.awaitReady();
            }
        }
        heal();
        for (NodeProcess sibling : List.of(us1, us2)) {
            eventually(() -> assertThat(like(sibling.url(), "probe", "probe-" + System.nanoTime())
                            .path("durability")
                            .asText())
                    .isEqualTo("region"));
        }
    }

    @AfterAll
    static void stopCluster() throws InterruptedException {
        for (NodeProcess node : cluster) {
            node.kill();
        }
    }

    @Test
    void likeInOneRegionIsCountedOnceInAllRegions() throws Exception {
        assertThat(like(us1.url(), "replicated", "alice").path("changed").asBoolean())
                .isTrue();
        awaitCountEverywhere("replicated", 1);

        assertThat(like(eu.url(), "replicated", "alice").path("changed").asBoolean())
                .isFalse();
        like(eu.url(), "replicated", "bob");
        awaitCountEverywhere("replicated", 2);
    }

    @Test
    void regionsConvergeToTheExactCountAfterAPartition() throws Exception {
        like(us1.url(), "partitioned", "alice");
        awaitCountEverywhere("partitioned", 1);

        partition();
        for (NodeProcess side : List.of(us1, eu)) {
            send("DELETE", side.url() + "/v1/posts/partitioned/likes", "alice", "");
            like(side.url(), "partitioned", "bob");
            like(side.url(), "partitioned", "carol");
        }
        like(eu.url(), "partitioned", "dave");
        eventually(() -> assertThat(count(us1.url(), "partitioned")).isEqualTo(2));
        assertThat(count(eu.url(), "partitioned")).isEqualTo(3);

        heal();
        // A plain PN-counter would end at 4.
        awaitCountEverywhere("partitioned", 3);
    }

    @Test
    void sessionReadsItsOwnWriteAcrossAPartition() throws Exception {
        partition();
        String session = send("POST", us1.url() + "/v1/posts/session/likes", "alice", "")
                .headers()
                .firstValue("Likewise-Session")
                .orElseThrow();

        String url = eu.url() + "/v1/posts/session/likes";
        assertThat(json(send("GET", url, "alice", "")).path("liked").asBoolean())
                .isFalse();
        assertThat(json(send("GET", url, "alice", "", "Likewise-Session", session))
                        .path("liked")
                        .asBoolean())
                .isTrue();
    }

    @Test
    void retryAtASiblingDoesNotUndoALaterUnlike() throws Exception {
        String path = "/v1/posts/retried/likes";
        JsonNode original = json(send("POST", us1.url() + path, "alice", "", "Idempotency-Key", "first-attempt"));
        send("DELETE", us1.url() + path, "alice", "");

        JsonNode retry = json(send("POST", us2.url() + path, "alice", "", "Idempotency-Key", "first-attempt"));

        assertThat(retry.required("version")).isEqualTo(original.required("version"));
        assertThat(json(send("GET", us2.url() + path, "alice", ""))
                        .required("liked")
                        .asBoolean())
                .isFalse();
    }

    @Test
    void acknowledgedLikesSurviveSigkill() throws Exception {
        // No other node may have the likes, or the node could recover them from there.
        partition();
        try (AcknowledgedLikes likes = new AcknowledgedLikes("killed")) {
            List<Future<?>> clients = likes.likeUntilItDies(eu.url());
            eventually(() -> assertThat(likes.size()).isGreaterThan(100));
            eu.kill();
            AcknowledgedLikes.join(clients);

            eu.start(cluster);
            eu.awaitReady();
            likes.verify(eu.url());
        }
    }

    @Test
    void likesSurviveTheLossOfASiblingAndItsDisk() throws Exception {
        partition();
        for (int user = 0; user < 20; user++) {
            assertThat(like(us2.url(), "sibling", "user-" + user)
                            .path("durability")
                            .asText())
                    .isEqualTo("region");
        }
        us2.kill();
        us2.loseDisk();
        eventually(() -> assertThat(
                        send("GET", us1.adminUrl() + "/v1/admin/status", "", "").body())
                .contains("\"durability\":\"node\""));

        assertThat(count(us1.url(), "sibling")).isEqualTo(20);
        assertThat(like(us1.url(), "sibling", "alice").path("durability").asText())
                .isEqualTo("node");

        us2.start(cluster);
        us2.awaitReady();
        heal();
        awaitCountEverywhere("sibling", 21);
    }

    @Test
    void deletionOfACommentWinsOverAConcurrentEdit() throws Exception {
        String comments = "/v1/posts/discussed/comments";
        String id = json(send("POST", us1.url() + comments, "alice", "{\"text\":\"First\"}"))
                .required("id")
                .asText();
        send("POST", eu.url() + comments, "bob", "{\"text\":\"Second\"}");
        awaitCommentsEverywhere(comments, "First", "Second");

        partition();
        send("DELETE", us1.url() + comments + "/" + id, "alice", "");
        send("PATCH", eu.url() + comments + "/" + id, "alice", "{\"text\":\"Edited\"}");
        heal();

        awaitCommentsEverywhere(comments, "Second");
    }

    @Test
    void erasureAlsoRemovesLikesThatWereMadeInAnIsolatedRegion() throws Exception {
        like(us1.url(), "erased", "mallory");
        like(us1.url(), "erased", "alice");
        awaitCountEverywhere("erased", 2);
        partition();
        like(eu.url(), "erased-later", "mallory");
        like(eu.url(), "erased-later", "alice");

        send("POST", us1.adminUrl() + "/v1/admin/erasures", "", "{\"users\":[\"mallory\"]}");
        heal();

        awaitCountEverywhere("erased", 1);
        awaitCountEverywhere("erased-later", 1);
    }

    @Test
    void changeFeedOfOneRegionDeliversTheLikesOfAnother() throws Exception {
        String cursor = send("GET", eu.url() + "/v1/changes?after=end", "", "")
                .headers()
                .firstValue("Likewise-Cursor")
                .orElseThrow();

        like(us1.url(), "followed", "alice");

        eventually(() -> assertThat(send("GET", eu.url() + "/v1/changes?after=" + cursor, "", "")
                        .body()
                        .lines())
                .filteredOn(line -> line.contains("\"post\":\"followed\""))
                .singleElement()
                .asString()
                .contains("\"user\":\"alice\"", "\"liked\":true"));
    }

    @Test
    void redisClientLikesInOneRegionAndCountsInAnother() throws Exception {
        try (Jedis inUs = new Jedis(HOST, usRedisPort, (int) Waits.TIMEOUT.toMillis());
                Jedis inEu = new Jedis(HOST, euRedisPort, (int) Waits.TIMEOUT.toMillis())) {
            assertThat(inUs.sadd("redis", "alice", "bob", "alice")).isEqualTo(2);

            eventually(() -> assertThat(inEu.scard("redis")).isEqualTo(2));
            eventually(() -> assertThat(inEu.sismember("redis", "bob")).isTrue());
            assertThat(count(eu.url(), "redis")).isEqualTo(2);
        }
    }

    @Test
    void gatewayShardsUsersOverTwoCellsAndSumsTheirCounts() throws Exception {
        String address = HOST + ":" + NodeProcess.freePort(HOST);
        try (NodeProcess a = node("us", "a-1").with("--cell=a", "--drain-notice=0ms");
                NodeProcess b = node("us", "b-1").with("--cell=b", "--drain-notice=0ms")) {
            List<NodeProcess> cells = List.of(a, b);
            cells.forEach(cell -> cell.start(List.of()));
            List<String> command = new ArrayList<>(
                    List.of(LenientSettings.forGateway("gateway", "--region=us", "--drain-notice=0ms")));
            command.addAll(List.of("--http=" + address, "--admin=" + HOST + ":0"));
            command.addAll(List.of("--cell-url=a=" + a.adminUrl(), "--cell-url=b=" + b.adminUrl()));
            cells.forEach(NodeProcess::awaitReady);
            try (ChildProcess gateway = ChildProcess.run(home.resolve("gateway.log"), command)) {
                gateway.awaitLine("ready", 1);
                for (int user = 0; user < 20; user++) {
                    String name = "user-" + user;
                    eventually(() -> like("http://" + address, "sharded", name));
                }

                eventually(
                        () -> assertThat(count("http://" + address, "sharded")).isEqualTo(20));
                assertThat(count(a.url(), "sharded")).isBetween(1L, 19L).isEqualTo(20 - count(b.url(), "sharded"));
            }
        }
    }

    /** Isolates {@code eu}. The fault is set in {@code us}, so that it outlasts a restart of the node in {@code eu}. */
    private static void partition() {
        setLinksToEu("{\"state\":\"partitioned\"}");
    }

    private static void heal() {
        setLinksToEu("{}");
    }

    private static void setLinksToEu(String fault) {
        Stream.of(us1, us2)
                .forEach(node -> eventually(() -> send("PUT", node.adminUrl() + "/v1/admin/links/eu", "", fault)));
    }

    private static void awaitCountEverywhere(String post, long expected) {
        eventually(() -> {
            for (NodeProcess node : cluster) {
                assertThat(count(node.url(), post))
                        .as("count at %s", node.name())
                        .isEqualTo(expected);
                assertThat(json(send("GET", node.url() + "/v1/posts/" + post + "/likers?limit=100", "reader", ""))
                                .path("likers"))
                        .as("likers at %s", node.name())
                        .hasSize((int) expected);
            }
        });
    }

    private static void awaitCommentsEverywhere(String path, String... texts) {
        eventually(() -> {
            for (NodeProcess node : cluster) {
                JsonNode page = json(send("GET", node.url() + path + "?sort=old", "", ""));
                assertThat(page.findValuesAsText("text"))
                        .as("comments at %s", node.name())
                        .containsExactlyInAnyOrder(texts);
                assertThat(page.path("count").asInt()).isEqualTo(texts.length);
            }
        });
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().ignoreExceptions().untilAsserted(assertion);
    }

    private static JsonNode like(String node, String post, String user) throws IOException, InterruptedException {
        return json(send("POST", node + "/v1/posts/" + post + "/likes", user, ""));
    }

    private static long count(String node, String post) throws IOException, InterruptedException {
        return json(send("GET", node + "/v1/posts/" + post + "/likes", "", ""))
                .required("count")
                .asLong();
    }

    /**
     * Sends a request and asserts that it succeeds.
     *
     * @param user empty for an anonymous request
     * @param body JSON, or empty
     * @param headers alternating names and values
     */
    private static HttpResponse<String> send(String method, String url, String user, String body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url)).method(method, BodyPublishers.ofString(body));
        if (!user.isEmpty()) {
            request.header("X-User-Id", user);
        }
        if (!body.isEmpty()) {
            request.header("Content-Type", "application/json");
        }
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<String> response = HTTP.send(request.build(), BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("%s %s: %s", method, url, response.body())
                .isBetween(200, 299);
        return response;
    }

    private static JsonNode json(HttpResponse<String> response) throws IOException {
        return JSON.readTree(response.body());
    }
}
