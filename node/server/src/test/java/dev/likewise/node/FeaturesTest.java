package dev.likewise.node;

import static dev.likewise.node.feature.comments.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.config.FeatureName;
import dev.likewise.node.config.FeatureSettings;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.contract.openapi.ApiDocument;
import dev.likewise.node.contract.openapi.Operation;
import dev.likewise.node.feature.comments.Site;
import dev.likewise.node.redis.RedisSocket;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.SocketClient;
import dev.likewise.node.testing.TestNodes;
import dev.likewise.node.testing.TestSettings;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The setting {@code features}. {@code SharedSettingsTest} checks that a difference is reported. */
class FeaturesTest {
    private static final String DISABLED = "/problems/feature-disabled";

    @TempDir
    Path dir;

    @Test
    void onlyLikesAreEnabledByDefault() {
        assertThat(GatewayConfig.of("us").api().features().enabled()).containsExactly(FeatureName.LIKES);
    }

    @Test
    void allEnablesEveryFeature() {
        assertThat(GatewayConfig.of("us")
                        .with("features", "all")
                        .api()
                        .features()
                        .enabled())
                .containsExactly(FeatureName.values());
    }

    @Test
    void misspelledFeatureIsRejectedWithTheValidNames() {
        assertThatThrownBy(() -> GatewayConfig.of("us").with("features", "likes,coments"))
                .hasMessageContainingAll("features: 'coments'", "all, or some of likes, ", "comments");
    }

    /** Also shows that no feature needs another. */
    @ParameterizedTest
    @EnumSource(names = "LIKES", mode = EnumSource.Mode.EXCLUDE)
    void disablingAFeatureRejectsExactlyItsDocumentedOperations(FeatureName feature) {
        List<FeatureName> others = Stream.of(FeatureName.values())
                .filter(other -> other != feature)
                .toList();
        try (RunningNode node = new RunningNode(TestSettings.with(new FeatureSettings(others)))) {
            for (Operation operation : ApiDocument.fromSource().operations()) {
                boolean needsFeature =
                        operation.feature().filter(feature.label()::equals).isPresent();
                // An enabled stream would never end.
                if (needsFeature || !operation.template().endsWith("/stream")) {
                    String path = operation.template().replaceAll("\\{[a-z]+}", "saves");
                    URI uri = operation.isAdmin() ? node.adminUri(path) : node.uri(path);
                    String media = path.equals("/v1/views") ? "application/x-ndjson" : "application/json";
                    String body = node.call(operation.method(), uri, "", "X-User-Id", "ann", "Content-Type", media)
                            .body();

                    assertThat(body.startsWith("{\"type\":\"" + DISABLED))
                            .as("%s responded with %s", operation.name(), body)
                            .isEqualTo(needsFeature);
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "comments, /v1/likes?posts=p&with=comments",
        "comments, /v1/posts/p/likes/stream?with=comments",
        "relations, /v1/likes?posts=p&with=relations",
        "sample, /v1/posts/p/likes?with=sample",
        "viewers, /v1/posts/p/likes?with=viewers"
    })
    void extraOfADisabledFeatureIsRejected(String feature, String target) {
        try (RunningNode node = TestNodes.withOnlyLikes()) {
            HttpResponse<String> response = node.get(target);

            assertThat(response.statusCode()).isEqualTo(403);
            assertThat(response.body())
                    .contains(DISABLED, "\"feature\":\"" + feature, "add " + feature + " to the setting features");
        }
    }

    @Test
    void socketsAndRedisRejectDisabledFeaturesAndStillAcceptLikes() throws IOException {
        try (RunningNode node = TestNodes.withOnlyLikes();
                SocketClient socket = SocketClient.of(node, "ann");
                RedisSocket redis = new RedisSocket(node.startRedis().address().orElseThrow())) {
            socket.send("{\"type\":\"subscribe\",\"posts\":[\"p\"],\"with\":[\"comments\"]}");
            assertThat(socket.until("error").toString()).contains(DISABLED, "add comments to the setting features");
            socket.send("{\"type\":\"subscribe\",\"relation\":\"shares\",\"targets\":[\"p\"]}");
            assertThat(socket.until("error").toString()).contains(DISABLED, "add relations to the setting features");
            assertThat(redis.send("SADD ~saves:p ann\n").line())
                    .startsWith("-ERR")
                    .contains("add relations to the setting features");

            socket.subscribe("p");
            assertThat(redis.send("SADD p ann\n").line()).isEqualTo(":1");
            socket.untilCount(1);
        }
    }

    @Test
    void importRejectsCommentsUnlessTheyAreEnabled() {
        String line = """
                {"post":"p","user":"ann","date_us":1600000000000000,"record_type":"comment",\
                "record_key":"0174876e-8000-7000-8000-000000000000",\
                "record_value":"{\\"status\\":\\"visible\\",\\"text\\":\\"Hello\\"}"}
                """;
        try (RunningNode onlyLikes = TestNodes.withOnlyLikes();
                RunningNode all = new RunningNode()) {
            assertThat(importLine(onlyLikes, line).body()).contains(DISABLED, "add comments to the setting features");
            assertThat(importLine(all, line).statusCode()).isEqualTo(200);
            assertThat(all.get("/v1/posts/p/comments").body()).contains("Hello");
        }
    }

    private static HttpResponse<String> importLine(RunningNode node, String line) {
        return node.call("POST", node.adminUri("/v1/admin/import"), line, "Content-Type", "application/x-ndjson");
    }

    @Slow
    @Test
    void nodeWithOnlyLikesStartsNoWorkerOfAnotherFeature() throws Exception {
        List<String> optional = List.of("rankings", "sample-scans", "views");
        try (Site site = new Site(dir)) {
            Node all = site.start("us");
            Node onlyLikes = site.start("eu", "eu-1", config -> config.with("features"));
            site.as(all, "ann").comment("p", "first");
            site.as(onlyLikes, "bob").call("POST", "/v1/posts/p/likes").is(201);
            site.as(onlyLikes, "app", "posts:write")
                    .call("POST", "/v1/posts:warm", Map.of("posts", List.of("p")))
                    .is(200);
            site.cluster.awaitConverged();

            assertThat(workers(all)).containsAll(optional);
            assertThat(workers(onlyLikes)).contains("erasure").doesNotContainAnyElementsOf(optional);
        }
    }

    private static List<String> workers(Node node) throws Exception {
        return Pattern.compile("worker=\"(.+?)\"")
                .matcher(get(TestCells.adminUrl(node) + "/metrics"))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static String get(String url) throws Exception {
        return send(HttpRequest.newBuilder(URI.create(url))).body();
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    @Slow
    @Test
    void storedCommentsAreExportedAndErasedAfterTheFeatureIsDisabled() throws IOException {
        try (Site site = new Site(dir)) {
            Node before = site.start("us");
            site.as(before, "ann").comment("p", "Ann was here");
            site.as(before, "bob").comment("p", "Bob was here");
            site.cluster.stop("us");

            Node node = site.start("us", "us-1", config -> config.with("features"));
            Site.UserClient operator = site.as(node, "");
            site.as(node, "ann")
                    .call("POST", "/v1/posts/p/comments", Map.of("text", "again"))
                    .isProblem(403, "feature-disabled");
            assertThat(export(operator, "ann").toString())
                    .contains("Ann was here")
                    .doesNotContain("again");
            operator.call("POST", "/v1/admin/erasures", Map.of("users", List.of("ann")))
                    .is(200);
            eventually(() -> assertThat(export(operator, "ann").toString()).doesNotContain("Ann was here"));
            site.cluster.stop("us");

            JsonNode page = site.as(site.start("us"), "").get("/v1/posts/p/comments");
            assertThat(page.toString()).contains("Bob was here").doesNotContain("Ann was here");
        }
    }

    private static JsonNode export(Site.UserClient operator, String user) {
        return operator.call("POST", "/v1/admin/users:export", Map.of("user", user))
                .is(200);
    }

    @Slow
    @Test
    void nodeRelaysAndLaterServesTheDataOfADisabledFeature() throws IOException {
        try (Site site = new Site(dir)) {
            Node us = site.start("us");
            site.start("eu", "eu-1", config -> config.with("features"));
            site.as(us, "ann").comment("p", "Hello from the US");
            site.as(us, "ann").call("PUT", "/v1/me/relations/shares/p").is(201);
            site.cluster.awaitConverged();
            site.cluster.stop("us");
            site.cluster.stop("eu");

            Site.UserClient reader = site.as(site.start("eu"), "");
            assertThat(reader.get("/v1/posts/p/comments").toString()).contains("Hello from the US");
            assertThat(reader.get("/v1/relations/shares/p").path("count").asInt())
                    .isOne();
        }
    }

    @Slow
    @Test
    void routesOfLikesWorkAtAGatewayWithMoreFeaturesThanItsCell() throws Exception {
        try (TestCells cells = new TestCells(dir)) {
            Node node = cells.cell("a", config -> config.with("features"), "us").get("us");
            TestCluster.tap(node, "p", "ann", true).join();
            TestCluster.write(node, RegisterKey.hideCount("p"), true).join();
            String gateway =
                    "http://127.0.0.1:" + cells.gateway("us").httpAddress().getPort();

            HttpResponse<String> likers =
                    send(HttpRequest.newBuilder(URI.create(gateway + "/v1/posts/p/likers?user=bob")));
            assertThat(likers.statusCode()).as(likers.body()).isEqualTo(200);
            assertThat(likers.body()).doesNotContain("ann");
            HttpResponse<String> warmed = send(HttpRequest.newBuilder(URI.create(gateway + "/v1/posts:warm?user=bob"))
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString("{\"posts\":[\"p\"]}")));
            assertThat(warmed.statusCode()).as(warmed.body()).isEqualTo(200);
        }
    }

    @Slow
    @Test
    void gatewayPassesOnThatItsCellHasDisabledAFeature() throws Exception {
        try (TestCells cells = new TestCells(dir)) {
            cells.cell("a", config -> config.with("features"), "us");
            String gateway =
                    "http://127.0.0.1:" + cells.gateway("us").httpAddress().getPort();

            for (String target : List.of(
                    "/v1/posts/p/comments",
                    "/v1/trending",
                    "/v1/likes?posts=p&with=comments",
                    "/v1/likes?posts=p&with=viewers")) {
                assertThat(get(gateway + target)).as(target).contains(DISABLED, "\"feature\":");
            }
        }
    }
}
