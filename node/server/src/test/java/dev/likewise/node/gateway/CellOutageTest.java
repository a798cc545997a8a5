package dev.likewise.node.gateway;

import static dev.likewise.node.gateway.Client.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.node.Gateway;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.redis.RedisSocket;
import dev.likewise.node.testing.TestJson;
import dev.likewise.testkit.Slow;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** While a cell is down, a gateway returns what it knows, and names the rest. Cell {@code a} has all posts. */
@Slow
class CellOutageTest {
    private static final String PAGE = "/v1/likes?posts=seen,cold,secret";
    private static final String HIDE = "{\"author\":\"cy\",\"hide_count\":true}";

    @TempDir
    Path dir;

    private TestCells cells;
    private Gateway gateway;
    private Client anybody;
    private Client ofA;
    private Client ofB;
    private int adminPortOfB;

    /** Users of both cells like three posts, of which the gateway under test has read only {@code seen}. */
    @BeforeEach
    void like() {
        cells = new TestCells(dir);
        cells.cell("a", "us");
        adminPortOfB = cells.cell("b", "us").get("us").adminAddress().getPort();
        Gateway other = cells.gateway("us");
        for (String post : List.of("seen", "cold", "secret")) {
            Client.of(other, "a", 0).like(post);
            Client.of(other, "b", 0).like(post);
        }
        new Client(other.httpAddress(), "app").ok("PUT", "/v1/posts/secret/settings", HIDE);
        gateway = cells.gateway(config());
        anybody = Client.of(gateway);
        ofA = Client.of(gateway, "a", 0);
        ofB = Client.of(gateway, "b", 0);
        // A cell that has just been bootstrapped has no as_of yet.
        awaitAsOfAfter(Instant.EPOCH);
        anybody.get("/v1/posts/seen/likes");
    }

    @AfterEach
    void stop() {
        cells.close();
    }

    private GatewayConfig config() {
        return cells.config("us").with("count-cache", "200ms").with("redis", "127.0.0.1:0");
    }

    private void stop(String cell) {
        cells.get(cell).stop("us");
        eventually(() -> assertThat(gateway.view().freshness().behind()).contains("us"));
    }

    /** Makes the gateway subscribe to a post, so that its flag is current when an outage begins. */
    private void watch(String post) {
        new Client(gateway.httpAddress(), "app").ok("POST", "/v1/posts:warm", "{\"posts\":[\"" + post + "\"]}");
        eventually(() -> assertThat(gateway.client().isMapConverged()).isTrue());
        awaitAsOfAfter(Instant.now());
    }

    private void awaitAsOfAfter(Instant time) {
        eventually(() -> assertThat(gateway.view().freshness().asOf()).isAfter(time));
    }

    private static void assertJson(JsonNode actual, String expected) {
        assertThat(actual).isEqualTo(TestJson.tree(expected));
    }

    private static Instant asOf(JsonNode response) {
        return Instant.parse(response.required("as_of").textValue());
    }

    private static String caching(HttpResponse<String> response) {
        return response.headers().firstValue("Cache-Control").orElseThrow();
    }

    @Test
    void pageHasTheKnownCountsAndTheViewersLikesUntilTheCellReturns() {
        stop("b");

        assertJson(ofA.get(PAGE).required("posts"), """
                {"seen":{"count":2,"display":"2","approx":false,"liked":true},
                 "cold":{"unavailable":["count"],"liked":true},
                 "secret":{"hidden":true,"liked":true}}""");
        assertThat(caching(anybody.ok("GET", PAGE, ""))).isEqualTo("no-store");
        assertThat(caching(anybody.ok("GET", "/v1/likes?posts=seen", ""))).contains("public", "stale-if-error");

        TestCluster b = cells.get("b");
        b.start(b.config("us").with("cell", "b").with("admin", "127.0.0.1:" + adminPortOfB));
        eventually(() -> assertThat(ofA.get(PAGE).toString()).doesNotContain("unavailable"));
        assertThat(ofA.get(PAGE).at("/posts/cold/count").asLong()).isEqualTo(2);
    }

    @Test
    void responsesAboutOnePostOmitOnlyItsCount() {
        stop("b");

        for (JsonNode response :
                List.of(ofA.get("/v1/posts/cold/likes"), ofA.json("POST", "/v1/posts/cold/likes", ""))) {
            assertThat(TestJson.members(response))
                    .containsEntry("liked", true)
                    .containsEntry("unavailable", List.of("count"))
                    .doesNotContainKeys("count", "display", "hidden");
        }
        assertThat(anybody.status("/v1/posts/cold/likes"))
                .as("nothing is known, so a cache should keep its copy")
                .isEqualTo(503);
    }

    @Test
    void extrasAreOmittedOneByOne() {
        stop("b");

        JsonNode posts = ofA.get(PAGE + "&with=reactions,comments,viewers,sample,relations")
                .required("posts");

        assertThat(TestJson.members(posts.required("seen")))
                .containsEntry("unavailable", List.of("viewers"))
                .containsKeys("count", "reactions", "mine", "comment_count", "sample", "relations")
                .doesNotContainKey("viewers_approx");
        assertThat(TestJson.members(posts.required("cold")))
                .containsEntry("unavailable", List.of("count", "viewers"))
                .containsEntry("mine", List.of("👍"))
                .containsKey("comment_count")
                .doesNotContainKeys("count", "reactions", "viewers_approx");
        assertJson(posts.at("/cold/relations/shares"), "{\"unavailable\":[\"count\"],\"active\":false}");
        HttpResponse<String> withSample = anybody.ok("GET", "/v1/posts/seen/likes?with=sample", "");
        assertThat(caching(withSample)).isEqualTo("no-store");
        assertThat(withSample.headers().firstValue("ETag")).isEmpty();
    }

    @Test
    void relationsKeepTheViewersState() {
        ofA.ok("PUT", "/v1/me/relations/shares/cy", "");
        stop("b");

        JsonNode targets = ofA.get("/v1/relations/shares?targets=cy,dan").required("targets");

        assertThat(targets.at("/cy/active").asBoolean()).isTrue();
        assertJson(targets.required("dan"), "{\"unavailable\":[\"count\"],\"active\":false}");
        assertThat(anybody.status("/v1/relations/shares/dan")).isEqualTo(503);
    }

    @Test
    void withoutThePostsCellOnlyCountsThatAreKnownToBeVisibleAppear() {
        anybody.get("/v1/posts/cold/likes");
        Gateway other = cells.gateway("us");
        new Client(other.httpAddress(), "app").ok("PUT", "/v1/posts/cold/settings", HIDE);
        watch("seen");
        stop("a");

        assertJson(ofB.get(PAGE + "&with=reactions,comments").required("posts"), """
                {"seen":{"count":2,"display":"2","approx":false,"unavailable":["comments"],"liked":true,
                          "reactions":{"👍":2},"mine":["👍"]},
                 "cold":{"unavailable":["count","comments"],"liked":true,"mine":["👍"]},
                 "secret":{"unavailable":["count","comments"],"liked":true,"mine":["👍"]}}""");
        assertThat(TestJson.members(ofB.json("POST", "/v1/posts/cold/likes", "")))
                .containsEntry("unavailable", List.of("count"))
                .doesNotContainKey("count");
    }

    @Test
    void viewerWhoseCellIsDownGetsNoGuesses() {
        ofB.ok("PUT", "/v1/me/settings", "{\"hide_counts\":true}");
        awaitAsOfAfter(Instant.now().plusMillis(200));
        stop("b");

        assertJson(
                ofB.get("/v1/likes?posts=seen&with=reactions,comments").at("/posts/seen"),
                "{\"unavailable\":[\"count\",\"liked\"],\"comment_count\":0,\"comments\":[]}");
        assertJson(
                ofB.get("/v1/relations/shares?targets=cy").at("/targets/cy"),
                "{\"unavailable\":[\"count\",\"active\"]}");
        assertThat(ofB.status("/v1/posts/seen/comments")).isEqualTo(200);
        assertThat(ofB.status("/v1/me/liked?posts=seen")).isEqualTo(503);
    }

    @Test
    void eachResponseIsAsOldAsItsOldestPart() {
        Gateway other = cells.gateway("us");
        Instant missed = Instant.now();
        Client.of(other, "b", 1).like("seen");
        watch("cold");
        Instant watched = gateway.view().freshness().asOf();
        stop("b");
        Instant down = Instant.now();

        JsonNode stale = anybody.get("/v1/posts/seen/likes");
        assertThat(stale.required("count").asLong()).isEqualTo(2);
        assertThat(asOf(stale)).isBetween(missed.minusSeconds(60), missed);
        assertThat(asOf(anybody.get("/v1/posts/cold/likes"))).isBetween(watched.minusMillis(1), down);
    }

    @Test
    @Timeout(60)
    void responsesWithoutAsOfOmitAnOutdatedCount() throws Exception {
        Client.of(cells.gateway("us"), "b", 1).like("seen");
        watch("cold");
        stop("b");

        try (RedisSocket redis = new RedisSocket(gateway.redisAddress().orElseThrow())) {
            redis.send("MGET seen cold|SCARD seen|EXISTS seen").expect("*2|$-1|$1|2");
            assertThat(List.of(redis.line(), redis.line())).allMatch(line -> line.startsWith("-TRYAGAIN"));
        }
        try (Stream<String> lines = anybody.stream("/v1/likes/stream?posts=seen,cold")) {
            assertThat(lines.filter(line -> line.startsWith("data:")).iterator().next())
                    .contains("\"post\":\"cold\"");
        }
        assertThat(TestJson.members(ofA.json("POST", "/v1/posts/seen/likes", "")))
                .containsEntry("unavailable", List.of("count"));
    }

    @Test
    void gatewayThatStartsDuringTheOutageDatesItsResponses() {
        Instant before = Instant.now().minusSeconds(60);
        stop("b");
        Gateway restarted = cells.start(config().with("count-cache", "1min"));
        eventually(() -> assertThat(restarted.view().notReady()).isEmpty());

        JsonNode page = Client.of(restarted, "a", 0).get(PAGE);

        assertThat(asOf(page)).isAfter(before);
        assertJson(page.at("/posts/seen"), "{\"unavailable\":[\"count\"],\"liked\":true}");
    }

    @Test
    @Timeout(60)
    void streamStartsWithTheKnownCountsAndSendsTheOthersLater() {
        watch("seen");
        stop("b");

        try (Stream<String> lines = anybody.stream("/v1/likes/stream?posts=cold,seen")) {
            Iterator<String> events =
                    lines.filter(line -> line.startsWith("data:")).iterator();
            assertThat(events.next()).contains("\"post\":\"seen\",\"count\":2");

            TestCluster b = cells.get("b");
            b.start(b.config("us").with("cell", "b").with("admin", "127.0.0.1:" + adminPortOfB));
            assertThat(Stream.generate(events::next)
                            .filter(event -> event.contains("cold"))
                            .findFirst()
                            .orElseThrow())
                    .contains("\"count\":2");
        }
    }

    @Test
    void redisReturnsTheKnownCountsOfSeveralKeys() throws Exception {
        watch("seen");
        stop("b");

        try (RedisSocket redis = new RedisSocket(gateway.redisAddress().orElseThrow())) {
            redis.send("MGET seen cold|GET cold").expect("*2|$1|2|$-1");
            assertThat(redis.line()).startsWith("-TRYAGAIN no node of cell b");
        }
    }
}
