package dev.likewise.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Faults.DiskFault;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.redis.RedisSocket;
import dev.likewise.node.security.TestAuthority;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.TestCredentials;
import dev.likewise.node.testing.TestJson;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests gateway-specific behavior against real cells. The tests of the public API also run against a gateway. */
@Slow
class GatewayTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    Path dir;

    private TestCells cells;

    private record Response(int status, JsonNode json, HttpResponse<String> whole) {}

    @BeforeEach
    void setUp() {
        cells = new TestCells(dir);
    }

    @AfterEach
    void tearDown() {
        cells.close();
    }

    private static Response call(
            InetSocketAddress at, String method, String path, String user, String body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + at.getPort() + path))
                .timeout(Waits.TIMEOUT)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (user != null) {
            request.header("X-User-Id", user);
        }
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return new Response(response.statusCode(), TestJson.tree(response.body()), response);
    }

    private static Response like(Gateway at, String post, String user, String... headers) throws Exception {
        return call(at.httpAddress(), "POST", "/v1/posts/" + post + "/likes", user, "", headers);
    }

    private static Response count(Gateway at, String post, String user) throws Exception {
        return call(at.httpAddress(), "GET", "/v1/posts/" + post + "/likes", user, "");
    }

    private static List<String> users(Gateway gateway, String cell, int n) {
        return TestCells.usersOf(gateway.map(), cell).limit(n).toList();
    }

    @Test
    void eachUserGoesToOneCellAndTheCountIsTheSum() throws Exception {
        Node a = cells.cell("a", "us").get("us");
        Node b = cells.cell("b", "us").get("us");
        Gateway gateway = cells.gateway("us");
        List<String> all = Stream.concat(users(gateway, "a", 3).stream(), users(gateway, "b", 4).stream())
                .toList();

        for (String user : all) {
            assertThat(like(gateway, "p", user).json().required("count").longValue())
                    .isEqualTo(all.indexOf(user) + 1);
        }

        assertThat(TestCluster.count(a, "p")).isEqualTo(3);
        assertThat(TestCluster.count(b, "p")).isEqualTo(4);
        assertThat(Client.of(gateway).get("/v1/posts/p/likes?with=sample").required("sample"))
                .extracting(liker -> liker.required("user").textValue())
                .containsExactly(all.get(6), all.get(5), all.get(4));
        assertThat(call(gateway.httpAddress(), "GET", "/v1/posts/p/likers", "x", "")
                        .json()
                        .required("likers"))
                .extracting(liker -> liker.required("user").textValue())
                .isEqualTo(IntStream.range(0, 7).mapToObj(i -> all.get(6 - i)).toList());
        assertThat(call(a.httpAddress(), "POST", "/v1/posts/p/likes", all.get(6), "")
                        .status())
                .isEqualTo(421);
    }

    @Test
    void repeatedLikeKeepsItsDateInTheListOfLikers() throws Exception {
        cells.cell("a", "us");
        Gateway gateway = cells.gateway("us");
        like(gateway, "p", "ann");
        String date = dateOfOnlyLiker(gateway);

        await().until(() ->
                Clock.systemUTC().instant().isAfter(Instant.parse(date).plusMillis(2)));
        like(gateway, "p", "ann");

        assertThat(dateOfOnlyLiker(gateway)).isEqualTo(date);
    }

    private static String dateOfOnlyLiker(Gateway gateway) throws Exception {
        Response list = call(gateway.httpAddress(), "GET", "/v1/posts/p/likers", "x", "");
        return list.json().required("likers").get(0).required("at").textValue();
    }

    @Test
    void usersSeeTheirOwnTapsAndKeysThroughAnotherGatewayAtOnce() throws Exception {
        for (String cell : List.of("a", "b")) {
            Node node = cells.cell(cell, "us").get("us");
            // A gateway holds its first as_of for as long as it caches counts.
            await().until(() -> node.view().freshness().knownAsOf().isPresent());
        }
        Gateway one = cells.gateway(cells.config("us").with("count-cache", "1min"));
        Gateway other = cells.gateway(cells.config("us").with("count-cache", "1min"));
        String user = users(one, "b", 1).get(0);
        await().until(() -> other.view().freshness().knownAsOf().isPresent());
        assertThat(count(other, "p", null).json().required("count").longValue()).isZero();
        Instant cached = Instant.now();

        assertThat(like(one, "p", user, "Idempotency-Key", "k").status()).isEqualTo(201);

        Instant liked = Instant.now();
        await().until(() -> cells.get("b").get("us").view().freshness().asOf().isAfter(liked.plusSeconds(1)));
        assertThat(count(other, "p", null).json().required("count").longValue()).isZero();
        assertThat(Instant.parse(
                        count(other, "p", null).json().required("as_of").textValue()))
                .as("as_of is no newer than a cached count")
                .isBefore(cached);
        assertThat(TestJson.members(count(other, "p", user).json())).containsEntry("liked", true);
        assertThat(count(other, "p", user).json().required("count").longValue()).isEqualTo(1);
        assertThat(like(other, "p", user, "Idempotency-Key", "k")
                        .whole()
                        .headers()
                        .firstValue("Idempotent-Replayed"))
                .contains("true");
    }

    @Test
    void cellOfAPostHidesACountFromTheUsersOfAllCells() throws Exception {
        cells.cell("a", "us");
        cells.cell("b", "us");
        Gateway gateway = cells.gateway("us");
        List<String> ofB = users(gateway, "b", 2);
        assertThat(like(gateway, "p", ofB.get(0)).json().has("count")).isTrue();

        call(
                gateway.httpAddress(),
                "PUT",
                "/v1/posts/p/settings",
                "app",
                "{\"author\":\"" + ofB.get(1) + "\",\"hide_count\":true}");

        assertThat(like(gateway, "p", ofB.get(0)).json().has("count")).isFalse();
        assertThat(like(gateway, "p", ofB.get(1)).json().required("count").longValue())
                .isEqualTo(2);
    }

    @Test
    void gatewayFailsOverToAnotherRegionAndOutageAffectsOnlyOneCell() throws Exception {
        Instant started = Instant.now();
        cells.cell("a", "us");
        TestCluster b = cells.cell("b", "us", "eu");
        Gateway gateway = cells.gateway(cells.config("us").with("count-cache", "100ms"));
        List<String> ofA = users(gateway, "a", 1);
        List<String> ofB = users(gateway, "b", 3);
        assertThat(like(gateway, "p", ofB.get(0)).json().required("version").textValue())
                .contains("us/us-1");
        await().until(() -> Stream.of(gateway.view(), b.get("eu").view())
                .allMatch(view -> view.freshness().asOf().isAfter(started)));

        b.stop("us");
        assertThat(like(gateway, "p", ofB.get(1)).json().required("version").textValue())
                .contains("eu/eu-1");
        await().until(() -> count(gateway, "p", null).json().required("count").longValue() == 2);

        b.stop("eu");
        await().until(() -> !gateway.status().cellsNotReached().isEmpty()
                && gateway.view().freshness().behind().contains("us"));
        Instant down = Instant.now();
        await().until(() -> cells.get("a").get("us").view().freshness().asOf().isAfter(down.plusMillis(500)));
        assertThat(gateway.view().freshness().asOf()).isBetween(started, down);
        assertThat(gateway.view().notReady()).isEmpty();
        assertThat(like(gateway, "p", ofB.get(2)).status()).isEqualTo(503);
        assertThat(like(gateway, "p", ofA.get(0)).json().required("count").longValue())
                .isEqualTo(3);
        assertThat(count(gateway, "p", null)
                        .json()
                        .required("behind")
                        .valueStream()
                        .map(JsonNode::textValue)
                        .toList())
                .contains("us");
        Response unknownPost = like(gateway, "q", ofA.get(0));
        assertThat(unknownPost.status()).isEqualTo(201);
        assertThat(unknownPost.json().has("count"))
                .as("a partial count is omitted")
                .isFalse();
        assertThat(TestJson.members(unknownPost.json())).doesNotContainKey("hidden");
        assertThat(count(gateway, "q", null).status()).isEqualTo(503);
    }

    /** The later taps wait in the gateway while the first node applies the earlier ones, and must still win. */
    @Test
    void theLastTapOfAPipelineWinsAcrossAFailover() throws Exception {
        TestCluster a = cells.cell("a", "us", "eu");
        Node us = a.get("us");
        Gateway gateway = cells.gateway(cells.config("us").with("redis", "127.0.0.1:0"));

        try (RedisSocket redis = new RedisSocket(gateway.redisAddress().orElseThrow())) {
            redis.send("SADD p ann|".repeat(699) + "SREM p ann");
            await().pollInterval(Duration.ofMillis(5))
                    .until(() -> us.view().shards().stream()
                            .anyMatch(shard -> shard.applied().seq(us.view().self()) > 300));
            a.stop("us");

            redis.expect(":1|" + ":0|".repeat(698) + ":1");
        }
        assertThat(TestJson.members(count(gateway, "p", "ann").json())).containsEntry("liked", false);
    }

    /** The second node rejects the tap definitively, but the first one is still writing it. */
    @Test
    void rejectionAfterUnknownOutcomeIsReportedAsUnknown() throws Exception {
        TestCluster a = cells.cell("a", "us", "eu");
        Gateway gateway = cells.gateway("us");
        call(a.get("eu").httpAddress(), "POST", "/v1/posts/q/likes", "ann", "", "Idempotency-Key", "k");
        a.get("us").faults().orElseThrow().putDiskFault(new DiskFault(DiskFault.DELAY_MILLIS_MAX, false));
        CellLink toUs = gateway.client().cells().nearest(gateway.map().cellOf(0));
        HttpRequest like = HttpRequest.newBuilder(URI.create(
                        "http://127.0.0.1:" + gateway.httpAddress().getPort() + "/v1/posts/p/likes?user=ann"))
                .header("Idempotency-Key", "k")
                .header("Likewise-Tap-Age", "1")
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();

        CompletableFuture<HttpResponse<String>> response = HTTP.sendAsync(like, HttpResponse.BodyHandlers.ofString());
        await().during(Duration.ofMillis(300)).until(() -> toUs.calls() > 0);
        toUs.close("closed by the test");

        assertThat(response.join().body()).contains("outcome-unknown", "Idempotency-Key");
        a.get("us").faults().orElseThrow().putDiskFault(DiskFault.NONE);
    }

    @Test
    void outageOfAPostsCellShowsOnlyCountsKnownToBeVisible() throws Exception {
        cells.cell("a", "us");
        TestCluster ofPosts = cells.cell("b", "us");
        Gateway gateway = cells.gateway(cells.config("us").with("count-cache", "100ms"));
        Gateway other = cells.gateway("us");
        Instant read = Instant.now();
        assertThat(count(gateway, "old", null).status()).isEqualTo(200);
        call(other.httpAddress(), "PUT", "/v1/posts/old/settings", "app", "{\"hide_count\":true}");
        call(gateway.httpAddress(), "POST", "/v1/posts:warm", "app", "{\"posts\":[\"watched\"]}");
        await().until(() -> gateway.view().freshness().asOf().isAfter(read.plusSeconds(2)));
        assertThat(count(gateway, "watched", null).status()).isEqualTo(200);

        ofPosts.stop("us");
        await().until(() -> !gateway.status().cellsNotReached().isEmpty());

        assertThat(count(gateway, "old", null).status()).isEqualTo(503);
        assertThat(count(gateway, "watched", null).json().has("count")).isTrue();
    }

    @Test
    void viewersAndSubscribersSeeTapsFromAnotherGateway() throws Exception {
        cells.cell("a", "us");
        TestCluster b = cells.cell("b", "us", "eu");
        Gateway tapped = cells.gateway("us");
        // Only pushes can change what this gateway shows.
        Gateway watched = cells.gateway(cells.config("us")
                .with("count-cache", "1min")
                .with("live-tick", "100ms")
                .with("redis", "127.0.0.1:0"));
        List<String> ofB = users(tapped, "b", 2);
        Queue<String> messages = new ConcurrentLinkedQueue<>();
        WebSocket socket = HTTP.newWebSocketBuilder()
                .buildAsync(
                        URI.create("ws://127.0.0.1:" + watched.httpAddress().getPort() + "/v1/live?user=" + ofB.get(0)),
                        new WebSocket.Listener() {
                            @Override
                            public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
                                messages.add(text.toString());
                                from.request(1);
                                return null;
                            }
                        })
                .join();
        socket.sendText("{\"type\":\"subscribe\",\"posts\":[\"p\"]}", true).join();
        await().until(() -> messages.stream().anyMatch(text -> text.contains("\"count\":0")));

        like(tapped, "p", users(tapped, "a", 1).get(0));
        like(tapped, "p", ofB.get(0));
        await().until(() -> messages.stream().anyMatch(text -> text.contains("\"liked\":true")));
        await().until(() -> messages.stream().anyMatch(text -> text.contains("\"count\":2")));

        b.stop("us");
        try (RedisSocket redis = new RedisSocket(watched.redisAddress().orElseThrow())) {
            redis.send("SUBSCRIBE likes:p\r\n");
            like(tapped, "p", ofB.get(1));
            await().until(() -> messages.stream().anyMatch(text -> text.contains("\"count\":3")));
        }
        socket.abort();
    }

    @Test
    void gatewayConnectsToNewCellBeforeItOwnsUsers() {
        TestCluster a = cells.cell("a", "us");
        Gateway gateway = cells.gateway("us");
        Node added = a.start(a.config("us", "us-2").with("cell", "b"));

        a.get("us")
                .cell()
                .mergeMap(gateway.map()
                        .with(CellMap.CellAssignment.announced(
                                "b", UserRange.ALL.middle(), List.of(TestCells.adminUrl(added)))));

        await().untilAsserted(
                        () -> assertThat(gateway.view().peers()).hasSize(2).allMatch(PeerStatus::isUp));
        assertThat(gateway.map().rangeOf("a")).isEqualTo(UserRange.ALL);
    }

    @Test
    void firstMapIsNotCreatedForCellsWithData() throws Exception {
        Node a = cells.cell("a", "us").get("us");
        Node b = cells.cell("b", "us").get("us");
        TestCluster.likes(b, 0, 10);

        Gateway gateway = cells.start(cells.config("us"));

        await().untilAsserted(
                        () -> assertThat(gateway.view().notReady().orElse("")).contains("cell b has data already"));
        assertThat(like(gateway, "p", "ann").status()).isEqualTo(503);
        assertThat(a.cell().map().entries()).isEmpty();

        Gateway ofOne = cells.gateway(cells.config("us").with("cell-url", "b=" + TestCells.adminUrl(b)));
        assertThat(count(ofOne, "p0", null).json().required("count").longValue())
                .isEqualTo(2);
    }

    @Test
    void gatewayWithTlsVerifiesCertificatesAndRejectsPlainUrls() throws Exception {
        TestAuthority authority = new TestAuthority("authority");
        TestAuthority.Issued issued = authority.issueForLoopback();
        String ca =
                Files.writeString(dir.resolve("ca"), authority.certificate()).toString();
        Path cert = Files.writeString(dir.resolve("cert"), issued.certificate());
        Path key = Files.writeString(dir.resolve("key"), issued.key());
        Path tls = Files.writeString(dir.resolve("tls"), "admin-tls-cert-file=" + cert + "\nadmin-tls-key-file=" + key);
        Node node = cells.cell("a", config -> config.with("config", tls.toString()), "us")
                .get("us");
        GatewayConfig config = cells.config("us")
                .with("cell-url", "a=" + TestCells.adminUrl(node).replace("http", "https"));
        Gateway distrustful = cells.start(config);
        Gateway gateway = cells.gateway(config.with("cell-ca-file", ca));
        assertThat(like(gateway, "p", "ann").status()).isEqualTo(201);

        node.cell()
                .mergeMap(gateway.map()
                        .with(CellMap.CellAssignment.announced(
                                "b", UserRange.ALL.middle(), List.of("http://127.0.0.1:1"))));

        await().untilAsserted(() -> {
            assertThat(distrustful.view().notReady().orElse("")).contains("cell-ca-file");
            assertThat(gateway.client()
                            .cells()
                            .links()
                            .issue("http://127.0.0.1:1")
                            .orElse(""))
                    .contains("has no TLS");
        });
    }

    @Test
    void statusNamesTheAdmissionSettingsThatANodeDoesNotShare() throws Exception {
        cells.cell("a", "us");
        Gateway same = cells.gateway("us");
        Gateway stricter = cells.gateway(cells.config("us").with("new-post-pattern", "post-[0-9]+"));

        assertThat(same.status().isHealthy()).isTrue();
        assertThat(stricter.status().isHealthy()).isFalse();
        assertThat(stricter.status().settingMismatches())
                .singleElement()
                .asString()
                .startsWith("new-post-pattern is post-[0-9]+ here but unset at http://");
    }

    private Map<String, String> privateReads() throws Exception {
        Path secret = Files.writeString(dir.resolve("secret"), TestTokens.SECRET);
        return Map.of("auth", "jwt", "jwt-secret-file", secret.toString(), "private-reads", "true");
    }

    @Test
    void gatewayWithoutPrivateReadsRejectsANodeThatHasThem() throws Exception {
        Map<String, String> settings = privateReads();
        cells.cell("a", config -> config.with(settings), "us");
        Gateway same = cells.gateway(cells.config("us").with(settings));
        Gateway lax = cells.start(cells.config("us").with(settings).with("private-reads", "false"));

        assertThat(same.status().isHealthy()).isTrue();
        Awaitility.await()
                .untilAsserted(() -> assertThat(lax.status().toString())
                        .contains("expected: private-reads true on this gateway too"));
        try (RawClient client = new RawClient(lax.http().httpAddress())) {
            assertThat(client.request("GET", "/v1/posts/p/likes").response().status())
                    .isEqualTo(503);
        }
    }

    @Test
    void gatewayCanEnablePrivateReadsBeforeItsNodes() throws Exception {
        Map<String, String> settings = privateReads();
        cells.cell("a", config -> config.with(settings).with("private-reads", "false"), "us");

        Gateway ready = cells.gateway(cells.config("us").with(settings));

        assertThat(ready.status().settingMismatches())
                .singleElement()
                .asString()
                .startsWith("private-reads is true here but false at http://");
    }

    @Test
    void gatewayRejectsANodeThatKeepsPrivateWhatItWouldPublish() throws Exception {
        cells.cell("a", config -> config.with("relation", "follows:list=private", "mutes:target=user"), "us");

        for (String declaration : List.of("follows", "mutes:target=user:count=public")) {
            String name = declaration.split(":", -1)[0];
            Gateway lax = cells.start(cells.config("us").with("relation", declaration));
            Awaitility.await()
                    .untilAsserted(() -> assertThat(lax.status().toString())
                            .contains("(expected: relation " + name + ":target=user", "on this gateway too"));
            assertThat(lax.status().cells()).allMatch(cell -> cell.linksUp() == 0);
        }
    }

    @Test
    void gatewayCanMakeARelationPrivateBeforeItsNodes() throws Exception {
        cells.cell("a", config -> config.with("relation", "follows"), "us");

        Gateway ready = cells.gateway(cells.config("us").with("relation", "follows:list=private", "bookmarks"));

        assertThat(ready.status().settingMismatches())
                .singleElement()
                .asString()
                .startsWith("relation follows is");
    }

    @Test
    void removingACredentialClosesOnlyTheLinksThatUseIt() throws Exception {
        String old = "the-old-admin-token\n";
        String newer = "the-new-admin-token\n";
        String newLine = TestCredentials.line("gateway", "gateway", newer);
        Path ofNode = Files.writeString(dir.resolve("node"), TestCredentials.line("gateway", "gateway", old) + newLine);
        Path ofStale = Files.writeString(dir.resolve("stale"), old);
        Path ofRotated = Files.writeString(dir.resolve("rotated"), newer);
        cells.cell("a", config -> config.with("admin-credentials-file", ofNode.toString()), "us");
        Gateway stale = cells.gateway(cells.config("us").with("cell-token-file", ofStale.toString()));
        Gateway rotated = cells.gateway(cells.config("us").with("cell-token-file", ofRotated.toString()));
        assertThat(like(stale, "p", "ann").status()).isEqualTo(201);
        List<CellLink> links = List.copyOf(rotated.client().cells().links().all());

        Files.writeString(ofNode, newLine);

        await().untilAsserted(
                        () -> assertThat(stale.view().notReady().orElse("")).contains("401", "cell-token-file"));
        assertThat(like(stale, "p", "bob").status()).isEqualTo(503);
        assertThat(like(rotated, "p", "cy").status()).isEqualTo(201);
        assertThat(links).isNotEmpty().allMatch(CellLink::isUp);

        Files.writeString(ofStale, newer);
        await().until(() -> stale.view().notReady().isEmpty());
        assertThat(like(stale, "p", "bob").status()).isEqualTo(201);
    }

    @Test
    void linkRequiresACredentialAndMatchingCellName() throws Exception {
        Path token = Files.writeString(dir.resolve("token"), "a-token-of-the-admin-port\n");
        Node node = cells.cell(
                        "a",
                        config -> config.with("admin-credentials-file", TestCredentials.of(token, "gateway")),
                        "us")
                .get("us");

        Gateway without = cells.start(cells.config("us"));
        Gateway misnamed = cells.start(cells.config("us")
                .with("cell-token-file", token.toString())
                .with("cell-url", "z=" + TestCells.adminUrl(node)));

        await().untilAsserted(() -> {
            assertThat(without.view().notReady().orElse("")).contains("401", "cell-token-file");
            assertThat(misnamed.view().notReady().orElse("")).contains("the node's cell setting is a");
        });
        assertThat(count(without, "p", null).whole().body()).doesNotContain("127.0.0.1");
        Gateway with = cells.gateway(cells.config("us").with("cell-token-file", token.toString()));
        assertThat(like(with, "p", "ann").status()).isEqualTo(201);
    }
}
