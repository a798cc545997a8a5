package dev.likewise.node.gateway;

import static dev.likewise.node.gateway.Client.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.feature.comments.CommentIds;
import dev.likewise.node.testing.SocketClient;
import dev.likewise.replication.region.Homes;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/** Tests the strict values of {@code acks} on real nodes and gateways, with every way to write. */
@Slow
class StrictAcksTest {
    private static final String KEY = "Idempotency-Key";
    private static final String LIKES = "/v1/posts/p/likes";
    private static final String OK = "acknowledged";

    /** A write that does not wait for its copy responds well within this time. */
    private static final Duration SILENCE = Duration.ofMillis(700);

    @TempDir
    Path dir;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Node> nodes = new ArrayList<>();
    private final String commentId = CommentIds.generate(Instant.now());
    private Map<String, String> more = Map.of();
    private TestCells cells;
    private TestCluster cluster;
    private Node us;
    private InetSocketAddress http;
    private InetSocketAddress admin;
    private InetSocketAddress redis;

    @BeforeEach
    void open() {
        cells = new TestCells(dir);
        cluster = cells.cell("a");
    }

    @AfterEach
    void close() {
        threads.shutdownNow();
        cells.close();
    }

    private NodeConfig config(String name, String acks, String timeout) {
        return cluster.config(name.substring(0, 2), name)
                .with("cell", "a")
                .with("relation", "follows")
                .with("redis", "127.0.0.1:0")
                .with("acks", acks)
                .with(more)
                .with("acks-timeout", timeout);
    }

    /** Starts nodes, of which the first is {@code us-1}, and waits until all accept writes. */
    private void start(String acks, String timeout, String... names) {
        for (String name : names) {
            nodes.add(cluster.start(TestCluster.foundIfFirst(config(name, acks, timeout))));
        }
        nodes.forEach(node -> await().until(() -> node.notReady().isEmpty()));
        us = nodes.get(0);
        http = us.httpAddress();
        admin = us.adminAddress();
        redis = us.redisAddress().orElseThrow();
    }

    private void useGateway() {
        Gateway gateway = cells.gateway(cells.config("us")
                .with("relation", "follows")
                .with("redis", "127.0.0.1:0")
                .with("cell-url", "a=" + TestCells.adminUrl(us)));
        http = gateway.httpAddress();
        admin = gateway.adminAddress();
        redis = gateway.redisAddress().orElseThrow();
    }

    private void partition() {
        nodes.stream()
                .filter(node -> node.view().regionName().equals("us"))
                .forEach(node -> node.faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION));
    }

    private void heal() {
        nodes.stream()
                .filter(node -> node.view().regionName().equals("us"))
                .forEach(node -> node.faults().orElseThrow().healLink("eu"));
    }

    /** Returns a write of each kind, which can be repeated and returns {@link #OK} or its error. */
    private Map<String, Supplier<String>> writes() {
        Map<String, Supplier<String>> writes = new LinkedHashMap<>();
        writes.put("like", () -> call("ann", "POST", LIKES, ""));
        writes.put("like with a key", () -> call("bob", "POST", LIKES, "", KEY, "k"));
        writes.put("relation", () -> call("ann", "PUT", "/v1/me/relations/follows/bob", ""));
        writes.put("block", () -> call("cy", "PUT", "/v1/me/restricted/bob", ""));
        writes.put("settings", () -> call("di", "PUT", "/v1/me/settings", "{\"hide_counts\":true}"));
        writes.put(
                "comment",
                () -> call("ann", "POST", "/v1/posts/p/comments", "{\"text\":\"hi\",\"id\":\"" + commentId + "\"}"));
        writes.put(
                "batch",
                () -> call(
                        "",
                        "POST",
                        "/v1/likes:batch",
                        "{\"user\":\"cy\",\"post\":\"p\",\"action\":\"like\",\"key\":\"k\"}"));
        writes.put(
                "import",
                () -> outcome(new Client(us.adminAddress(), "")
                        .call(
                                "POST",
                                "/v1/admin/import",
                                "{\"user\":\"di\",\"post\":\"p\",\"date_us\":1700000000000000}")));
        writes.put("socket", () -> {
            try (SocketClient socket = SocketClient.of(http, "eve")) {
                String reply = socket.tap("like", "p", "k").next().toString();
                return reply.contains("\"durability\"") ? OK : reply;
            }
        });
        writes.put("redis", () -> {
            try (Jedis jedis = new Jedis("127.0.0.1", redis.getPort(), (int) Waits.TIMEOUT.toMillis())) {
                jedis.sadd("p", "fay");
                return OK;
            } catch (JedisDataException e) {
                return e.getMessage();
            }
        });
        return writes;
    }

    private String call(String user, String method, String path, String body, String... headers) {
        return outcome(new Client(http, user).call(method, path, body, headers));
    }

    private static String outcome(HttpResponse<String> response) {
        return response.statusCode() < 300 && !response.body().contains("\"accepted\":0")
                ? OK
                : response.statusCode() + " " + response.body();
    }

    private Map<String, CompletableFuture<String>> sendAll() {
        return send(writes());
    }

    private Map<String, CompletableFuture<String>> send(Map<String, Supplier<String>> writes) {
        Map<String, CompletableFuture<String>> sent = new LinkedHashMap<>();
        writes.forEach((name, write) -> sent.put(name, CompletableFuture.supplyAsync(write, threads)));
        return sent;
    }

    private static void assertUnanswered(Map<String, CompletableFuture<String>> sent) {
        // A retry may also be told that its first attempt is still in flight.
        await().during(SILENCE)
                .untilAsserted(() -> sent.forEach((name, write) ->
                        assertThat(write.getNow("waiting")).as(name).isNotEqualTo(OK)));
    }

    private void assertAllCountOnce() {
        cluster.awaitConverged();
        nodes.forEach(node -> assertThat(TestCluster.count(node, "p")).isEqualTo(6));
        assertThat(new Client(http, "").get("/v1/posts/p/comments").required("comments"))
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyWriteAndItsRepetitionWaitForTheSecondRegion(boolean throughGateway) {
        start("two-regions", "1min", "us-1", "us-2", "eu-1");
        if (throughGateway) {
            useGateway();
        }
        partition();
        Map<String, CompletableFuture<String>> first = sendAll();
        nodes.subList(0, 2).forEach(node -> await().until(() -> TestCluster.count(node, "p") == 6));
        assertUnanswered(first);
        // The sibling has the writes and their idempotency records, but nothing of them in its own log.
        Map<String, CompletableFuture<String>> again = sendAll();
        if (!throughGateway) {
            http = nodes.get(1).httpAddress();
        }
        Map<String, CompletableFuture<String>> atTheSibling = sendAll();
        assertUnanswered(again);
        assertUnanswered(atTheSibling);

        heal();

        first.forEach((name, write) -> assertThat(write.join()).as(name).isEqualTo(OK));
        again.values().forEach(CompletableFuture::join);
        atTheSibling.values().forEach(CompletableFuture::join);
        // The heal has reset the link, and a gateway learns of the new one only with the node's next status.
        await().until(() -> new Client(admin, "").status("/readyz?for=writes") == 200);
        assertThat(new Client(http, "bob").ok("POST", LIKES, "", KEY, "k").body())
                .contains("\"durability\":\"two-regions\"", "\"changed\":true");
        assertAllCountOnce();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unconfirmedWritesFailAndTheirRetriesSucceedOnlyAfterTheHeal(boolean throughGateway) {
        start("two-nodes", "5s", "us-1", "eu-1");
        if (throughGateway) {
            useGateway();
        }
        partition();

        sendAll()
                .forEach((name, write) -> assertThat(write.join())
                        .as(name)
                        .containsAnyOf("outcome-unknown", "may or may not")
                        .contains("acks is two-nodes, and no other node has confirmed the write in time"));
        sendAll().forEach((name, write) -> assertThat(write.join()).as(name).containsAnyOf("503", "READONLY"));

        Client probe = new Client(admin, "");
        eventually(() -> assertThat(probe.call("GET", "/readyz?for=writes", "").body())
                .contains("\"ready\":false", "has caught up"));
        assertThat(probe.status("/readyz")).isEqualTo(200);
        eventually(() -> assertThat(new Client(us.adminAddress(), "")
                        .get("/v1/admin/health")
                        .toString())
                .contains("LikewiseNotWritable", "acks is two-nodes"));
        assertThat(new Client(http, "ann").get(LIKES).required("liked").booleanValue())
                .isTrue();

        heal();

        writes().forEach((name, write) ->
                eventually(() -> assertThat(write.get()).as(name).isEqualTo(OK)));
        assertThat(probe.status("/readyz?for=writes")).isEqualTo(200);
        assertAllCountOnce();
    }

    @Test
    void strictUnlikeDoesNotReportAnUncopiedUnlikeAsDone() {
        start("two-regions", "2s", "us-1", "eu-1");
        Client ann = new Client(http, "ann");
        ann.like("p");
        partition();

        assertThat(ann.call("DELETE", LIKES, "", "Prefer", "handling=strict").body())
                .contains("outcome-unknown");
        assertThat(ann.call("DELETE", LIKES, "", "Prefer", "handling=strict").body())
                .contains("not-writable");
        heal();
        eventually(() -> assertThat(ann.call("DELETE", LIKES, "", "Prefer", "handling=strict")
                        .body())
                .contains("not-liked"));
    }

    @Test
    void entryNodeRelaysTheFailureOfAHomeNodeWithoutWritingAgain() {
        start("two-regions", "2s", "us-1", "us-2", "eu-1");
        Node home = nodes.get(1);
        Homes homes = new Homes(List.of(us.view().self(), home.view().self()));
        String user = IntStream.range(0, 100)
                .mapToObj(i -> "u" + i)
                .filter(each -> homes.of(each, List.of())
                        .orElseThrow()
                        .equals(home.view().self()))
                .findFirst()
                .orElseThrow();
        eventually(() ->
                assertThat(new Client(http, user).ok("POST", LIKES, "").body()).contains("@us/us-2/"));
        partition();

        assertThat(call(user, "DELETE", LIKES, "")).contains("outcome-unknown", "has confirmed the write in time");
        assertThat(us.view().shards())
                .allMatch(shard -> shard.applied().seq(us.view().self()) == 0);
    }

    /** Such a retry finds nothing left to write, so it cannot know which registers the first attempt has changed. */
    @Test
    void retriedAdoptionAndDeletionWaitForAllThatTheSiblingHasWritten() throws IOException {
        more = Map.of(
                "auth",
                "none,visitor",
                "visitor-key-file",
                Files.writeString(dir.resolve("key"), "k".repeat(32)).toString());
        start("two-regions", "1min", "us-1", "us-2", "eu-1");
        Client anonymous = new Client(http, "");
        String token =
                anonymous.json("POST", "/v1/visitors", "{}").required("token").textValue();
        anonymous.ok("POST", LIKES, "", "Authorization", "Bearer " + token);
        String comment = "/v1/posts/p/comments/"
                + new Client(http, "ann")
                        .json("POST", "/v1/posts/p/comments", "{\"text\":\"hi\"}")
                        .required("id")
                        .textValue();
        Map<String, Supplier<String>> requests = Map.of(
                "adoption", () -> call("ann", "POST", "/v1/me/adopt", "{\"visitor_token\":\"" + token + "\"}"),
                "deletion", () -> call("ann", "DELETE", comment, ""));
        requests.forEach((name, request) -> assertThat(request.get()).as(name).isEqualTo(OK));
        Node sibling = nodes.get(1);
        cluster.awaitConverged();
        partition();
        TestCluster.tap(us, "q", "bob", true);
        await().until(() -> TestCluster.count(sibling, "q") == 1);
        http = sibling.httpAddress();

        Map<String, CompletableFuture<String>> retries = send(requests);

        assertUnanswered(retries);
        heal();
        retries.forEach((name, retry) -> assertThat(retry.join()).as(name).isEqualTo(OK));
    }

    @Test
    void splitRequiresASecondNodeInTheNewCell() {
        start("two-nodes", "30s", "us-1", "us-2");
        useGateway();
        Node fresh = cluster.start(config("us-3", "two-nodes", "30s").with("cell", "b"));
        String split = "{\"into\":\"b\",\"urls\":[\"" + TestCells.adminUrl(fresh) + "\"]}";
        await().until(() -> fresh.view().notReadable().isEmpty());

        eventually(() -> assertThat(new Client(us.adminAddress(), "")
                        .call("POST", "/v1/admin/cells:split", split)
                        .body())
                .contains("cell b could not accept writes"));
    }

    @Test
    void gatewayNamesTheMissingCopyAndACellWithAnotherValue() {
        start("two-regions", "30s", "us-1", "eu-1");
        Gateway gateway = cells.gateway(cells.config("us")
                .with("relation", "follows")
                .with(
                        "cell-url",
                        "a=" + TestCells.adminUrl(us),
                        "b="
                                + TestCells.adminUrl(cells.cell("b", config -> config.with("relation", "follows"), "us")
                                        .get("us"))));
        assertThat(gateway.status().settingMismatches())
                .singleElement()
                .asString()
                .contains("acks is region at", "two-regions at");
        assertThat(new Client(gateway.adminAddress(), "")
                        .ok("GET", "/metrics", "")
                        .body())
                .contains("likewise_acks_strict 1");

        cluster.stop("eu");

        eventually(() -> assertThat(gateway.client().cells().links().all()).anyMatch(link -> !link.serves(true)));
        assertThat(Client.of(gateway, "a", 0).call("POST", LIKES, "").body()).contains("acks is two-regions");
    }

    @Test
    void peerWhoseDataDirectoryIsDeletedConfirmsNoCopy() throws IOException {
        start("two-regions", "2s", "us-1", "eu-1");
        Files.delete(dir.resolve("a").resolve("eu").resolve("db").resolve("LOCK"));
        eventually(() -> assertThat(nodes.get(1).notReady().orElse("")).contains("deleted or replaced"));

        assertThat(call("ann", "POST", LIKES, "")).contains("outcome-unknown");
    }

    @Test
    void siblingIsASecondNodeButNotASecondRegion() {
        start("two-nodes", "30s", "us-1", "us-2");
        assertThat(new Client(http, "ann").ok("POST", LIKES, "").body()).contains("\"durability\":\"two-nodes\"");

        Node stricter = cluster.start(config("us-3", "two-regions", "30s"));

        eventually(() -> assertThat(stricter.notReady())
                .contains("acks is two-regions, and no node of another region is connected"));
        // This stops a rolling update to a value that the cluster cannot provide.
        eventually(() -> assertThat(new Client(stricter.adminAddress(), "").status("/readyz"))
                .isEqualTo(503));
        assertThat(new Client(stricter.httpAddress(), "ann")
                        .call("POST", LIKES, "")
                        .body())
                .contains("not-writable");
    }
}
