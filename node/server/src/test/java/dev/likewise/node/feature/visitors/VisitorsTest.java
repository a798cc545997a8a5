package dev.likewise.node.feature.visitors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.common.Trees;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.ThroughGateway;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.api.Session;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.runtime.disk.FileDamage;
import dev.likewise.node.runtime.disk.Restore;
import dev.likewise.node.service.SessionToken;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Visitors and their adoption, on two real regions. Each test has its own posts and accounts. */
@Slow
class VisitorsTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    static Path dir;

    private static TestCluster cluster;
    private static Node us;
    private static Node eu;

    private record Response(int status, JsonNode body, String session) {
        int adopted() {
            assertThat(status).as("%s", body).isEqualTo(200);
            return body.get("adopted").asInt();
        }
    }

    @BeforeAll
    static void start() throws Exception {
        Files.writeString(dir.resolve("jwt"), TestTokens.SECRET);
        Files.writeString(dir.resolve("key"), "k".repeat(32));
        Files.writeString(
                dir.resolve("accounts"),
                "auth=jwt,visitor\njwt-secret-file=" + dir.resolve("jwt") + "\nvisitor-key-file=" + dir.resolve("key"));
        cluster = new TestCluster(dir);
        us = ThroughGateway.start(cluster, config("us"));
        eu = ThroughGateway.start(cluster, config("eu"));
    }

    private static NodeConfig config(String region) {
        return cluster.config(region)
                .with("config", dir.resolve("accounts").toString())
                .with("rate-user", "0")
                .with("rate-address", "0");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void heal() {
        ThroughGateway.cells(us).forEach(node -> node.faults().orElseThrow().healLink("eu"));
    }

    private static void partition() {
        ThroughGateway.awaitConverged(cluster);
        ThroughGateway.cells(us).forEach(node -> node.faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION));
    }

    private static Response call(Node node, String method, String path, String token, Map<String, ?> body) {
        try {
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(
                            "http://127.0.0.1:" + ThroughGateway.http(node).getPort() + path))
                    .header("Content-Type", "application/json")
                    .method(method, HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)));
            if (!token.isEmpty()) {
                request.header("Authorization", "Bearer " + token);
            }
            HttpResponse<String> response = CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return new Response(
                    response.statusCode(),
                    JSON.readTree(response.body()),
                    response.headers().firstValue("Likewise-Session").orElse(""));
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static Response get(Node node, String path, String token) {
        return call(node, "GET", path, token, Map.of());
    }

    private static String visitor(Node node) {
        Response response = call(node, "POST", "/v1/visitors", "", Map.of());
        assertThat(response.status()).isEqualTo(201);
        return response.body().get("token").asText();
    }

    private static String idOf(String token) {
        return get(us, "/v1/me/settings", token).body().get("user").asText();
    }

    private static String account(String name) {
        return TestTokens.longLived(name, "");
    }

    private static Response tap(Node node, String token, String post, boolean like) {
        Response response = call(node, like ? "POST" : "DELETE", "/v1/posts/" + post + "/likes", token, Map.of());
        assertThat(response.status()).as("%s", response.body()).isIn(200, 201);
        return response;
    }

    private static Response adopt(Node node, String account, String visitor) {
        return call(node, "POST", "/v1/me/adopt", account(account), Map.of("visitor_token", visitor));
    }

    private static Response adopt(Node node, String account, String visitor, String session, String... posts) {
        Map<String, ?> body = Map.of("visitor_token", visitor, "visitor_session", session, "posts", List.of(posts));
        return call(node, "POST", "/v1/me/adopt", account(account), body);
    }

    /**
     * Asserts that after convergence exactly these users like the post, and that the count matches, in both regions.
     */
    private void assertConvergedLikers(String post, String... users) {
        heal();
        ThroughGateway.awaitConverged(cluster);
        for (Node node : List.of(us, eu)) {
            assertThat(ThroughGateway.cells(node))
                    .flatMap(cell -> cell.reads().elementsAfter(Subject.post(post), "", 100))
                    .extracting(liker -> liker.element())
                    .containsExactlyInAnyOrder(users);
            await().until(() -> ThroughGateway.count(node, post) == users.length);
        }
    }

    @Test
    void adoptionKeepsTheReaction() throws Exception {
        String token = visitor(us);
        BackdatedWrites.change(
                ThroughGateway.cellOf(us, idOf(token)).writes(),
                Map.of(RegisterKey.like("loved", idOf(token)), CountingRule.put(1, Body.NONE)));

        assertThat(adopt(us, "lover", token).adopted()).isOne();

        assertConvergedLikers("loved", "lover");
        assertThat(ThroughGateway.cellOf(us, "lover")
                        .reads()
                        .counterEntries(Subject.post("loved"))
                        .count(1))
                .isOne();
    }

    @Test
    void sharesSavesAndSettingsMoveToTheAccountAndCountOnce() {
        String token = visitor(us);
        String account = account("fay");
        for (String path : List.of("shares/engaging", "saves/engaging", "saves/dropped")) {
            call(us, "PUT", "/v1/me/relations/" + path, token, Map.of());
        }
        call(us, "PUT", "/v1/me/settings", token, Map.of("hide_counts", true));
        call(us, "PUT", "/v1/me/relations/shares/engaging", account, Map.of());
        call(us, "DELETE", "/v1/me/relations/saves/dropped", account, Map.of());

        Response response = adopt(us, "fay", token);

        assertThat(response.adopted()).isEqualTo(4);
        assertThat(SessionToken.decode("session", response.session(), "fay").taps())
                .isEmpty();
        assertThat(get(us, "/v1/me/relations/saves", account).body().findValuesAsText("target"))
                .containsExactly("engaging");
        assertThat(get(us, "/v1/me/relations/saves", token).body().findValuesAsText("target"))
                .isEmpty();
        await().until(() ->
                get(eu, "/v1/me/settings", account).body().get("hide_counts").asBoolean());
        await().until(() -> get(us, "/v1/posts/engaging/likes?with=relations", "")
                        .body()
                        .at("/relations/shares/count")
                        .asInt()
                == 1);
        assertThat(adopt(us, "fay", token).adopted()).isZero();
    }

    @Test
    void adoptionMovesEveryRelationThatAVisitorCanAddToAPost() throws Exception {
        String token = visitor(us);
        String id = idOf(token);
        List<Subject> subjects = Stream.concat(
                        Relation.all().stream(), Stream.of(Relation.named("saves", Relation.IdType.POST)))
                .filter(relation -> relation.placement() == Relation.Placement.BY_ELEMENT)
                .map(relation -> new Subject(relation, "everything"))
                .toList();
        for (Subject subject : subjects) {
            BackdatedWrites.change(
                    ThroughGateway.cellOf(us, id).writes(),
                    Map.of(new RegisterKey(subject, id), CountingRule.put(0, Body.NONE)));
        }

        assertThat(adopt(us, "gus", token).adopted()).isEqualTo(subjects.size());

        ThroughGateway.awaitConverged(cluster);
        assertThat(subjects)
                .isNotEmpty()
                .allSatisfy(subject -> assertThat(ThroughGateway.cells(eu))
                        .flatMap(cell -> cell.reads().elementsAfter(subject, "", 100))
                        .extracting(present -> present.element())
                        .containsExactly("gus"));
    }

    @Test
    void visitorKeepsItsIdAcrossRegionsAndRenewals() {
        String token = visitor(us);
        tap(us, token, "same", true);
        Response renewed = call(eu, "POST", "/v1/visitors", token, Map.of());
        assertThat(renewed.status()).isEqualTo(200);
        assertThat(Instant.parse(renewed.body().get("expires_at").asText()))
                .isAfter(Instant.now().plus(Duration.ofDays(364)));
        tap(eu, renewed.body().get("token").asText(), "same", true);

        assertConvergedLikers("same", idOf(token));
        assertThat(idOf(visitor(us))).isNotEqualTo(idOf(token));
    }

    @Test
    void visitorIdAloneDoesNotAllowImpersonation() {
        String token = visitor(us);
        String id = idOf(token);
        tap(us, token, "mine", true);
        String[] other = visitor(us).split("\\.", -1);
        String swapped = other[0] + "." + token.split("\\.", -1)[1] + "." + other[2];

        for (String forged : List.of(account(id), TestTokens.longLived(id, "likes:batch"), swapped)) {
            assertThat(call(us, "DELETE", "/v1/posts/mine/likes", forged, Map.of())
                            .status())
                    .isEqualTo(401);
            assertThat(adopt(us, "thief", forged).body().get("field").asText()).isEqualTo("visitor_token");
        }
        assertThat(adopt(us, "thief", account("victim")).status()).isEqualTo(400);
        assertThat(call(us, "DELETE", "/v1/posts/mine/likes?user=" + id, "", Map.of())
                        .status())
                .isEqualTo(401);
        assertConvergedLikers("mine", id);
    }

    @Test
    void visitorHasNoScopeAndIsNotAnAccount() {
        String token = visitor(us);

        for (String path : List.of("/v1/posts/p/vector", "/v1/changes", "/v1/posts/p/likers")) {
            assertThat(get(us, path, token).status()).as(path).isEqualTo(403);
        }
        assertThat(call(us, "POST", "/v1/me/adopt", token, Map.of("visitor_token", visitor(us)))
                        .status())
                .isEqualTo(403);
    }

    @Test
    void listsAndTheirCursorsOmitVisitors() {
        List<String> accounts = List.of("anna", "~a", "~visitor;", "émile");
        accounts.forEach(name -> tap(us, account(name), "listed", true));
        IntStream.range(0, 5).forEach(i -> tap(us, visitor(us), "listed", true));

        JsonNode count = get(us, "/v1/posts/listed/likes?with=sample", "").body();
        assertThat(count.get("count").asInt()).isEqualTo(9);
        assertThat(count.get("sample"))
                .map(liker -> liker.get("user").asText())
                .containsExactly("émile", "~visitor;", "~a");
        for (int limit = 1; limit <= 5; limit++) {
            List<String> listed = new ArrayList<>();
            String cursor = "";
            do {
                JsonNode page = get(us, "/v1/posts/listed/likers?limit=" + limit + "&cursor=" + cursor, account("anna"))
                        .body();
                listed.addAll(page.findValuesAsText("user"));
                cursor = page.get("next_cursor").asText("");
                assertThat(new String(Base64.getUrlDecoder().decode(cursor), StandardCharsets.ISO_8859_1))
                        .doesNotContain("~visitor:");
            } while (!cursor.isEmpty());
            assertThat(listed).containsExactly("émile", "~visitor;", "~a", "anna");
        }
    }

    @Test
    void likesMoveToTheAccountOnceAndKeepTheirTime() {
        String token = visitor(us);
        String version = tap(us, token, "only", true).body().get("version").asText();
        tap(us, token, "both", true);
        tap(us, account("ada"), "both", true);
        tap(us, token, "gone", true);
        tap(us, token, "gone", false);
        partition();

        Response first = adopt(us, "ada", token);

        assertThat(first.body().toString()).isEqualTo("{\"adopted\":2,\"more\":false}");
        assertThat(SessionToken.decode("session", first.session(), "ada")
                        .tapOn("only")
                        .liked())
                .isTrue();
        assertThat(get(us, "/v1/posts/only/likers/ada", TestTokens.longLived("ada", "inspect"))
                        .body()
                        .get("version")
                        .asText())
                .as("the time of the version; the account may be in another cell, with other replicas")
                .startsWith(version.substring(0, version.indexOf('@') + 1));
        assertThat(adopt(us, "ada", token).adopted()).isZero();
        assertConvergedLikers("only", "ada");
        assertConvergedLikers("both", "ada");
        assertConvergedLikers("gone");
    }

    @Test
    void adoptionInAPartitionedRegionDoesNotUndoAnUnlike() {
        String token = visitor(us);
        tap(us, token, "kept", true);
        tap(us, token, "regretted", true);
        partition();

        assertThat(adopt(us, "bea", token).adopted()).isEqualTo(2);
        tap(us, account("bea"), "regretted", false);
        assertThat(adopt(eu, "bea", token).adopted()).isEqualTo(2);

        assertConvergedLikers("kept", "bea");
        assertConvergedLikers("regretted");
    }

    @Test
    void onlyOneOfConcurrentOrLaterAdoptionsGetsTheLikes() {
        String token = visitor(us);
        tap(us, token, "wanted", true);

        List<CompletableFuture<Integer>> tries = IntStream.range(0, 8)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> adopt(us, "ring" + i, token).adopted(), task -> new Thread(task).start()))
                .toList();
        List<Integer> adopted = tries.stream().map(CompletableFuture::join).toList();

        assertThat(adopted).containsOnlyOnce(1);
        String winner = "ring" + adopted.indexOf(1);
        tap(us, token, "wanted", true);
        ThroughGateway.awaitConverged(cluster);
        assertThat(adopt(eu, "late", token).adopted()).isZero();
        assertThat(adopt(eu, winner, token).adopted()).isEqualTo(1);
        assertConvergedLikers("wanted", winner);
    }

    @Test
    void adoptionIncludesUnreplicatedTapsFromTheSession() {
        String token = visitor(us);
        tap(us, token, "taken-back", true);
        partition();
        String liked = tap(us, token, "on-its-way", true).session();
        String unliked = tap(us, token, "taken-back", false).session();

        assertThat(adopt(eu, "cleo", token, unliked, "taken-back").adopted()).isZero();
        assertThat(adopt(eu, "cleo", token, liked, "on-its-way", "never-liked").adopted())
                .isEqualTo(1);
        assertThat(adopt(eu, "cleo", token, liked, "on-its-way").adopted()).isZero();

        assertConvergedLikers("on-its-way", "cleo");
        assertConvergedLikers("taken-back");
        assertConvergedLikers("never-liked");
    }

    @Test
    void adoptionIgnoresAnOldOrCorruptSession() {
        String token = visitor(us);
        long micros = TimeUnit.MILLISECONDS.toMicros(
                Instant.now().minus(Duration.ofHours(25)).toEpochMilli());
        Session old =
                Session.EMPTY.after(new Session.Tap(SubjectHash.of("old"), HybridTimestamp.ofMicros(micros), true));

        assertThat(adopt(us, "dora", token, SessionToken.encode(idOf(token), old), "old")
                        .adopted())
                .isZero();
        assertThat(adopt(us, "dora", token, "damaged", "old").adopted()).isZero();
    }

    @Test
    void longListIsAdoptedInPages() throws Exception {
        String token = visitor(us);
        String id = idOf(token);
        TestCluster.await(IntStream.range(0, 250)
                .mapToObj(i -> TestCluster.tap(ThroughGateway.cellOf(us, id), "long" + i, id, true))
                .toList());

        assertThat(adopt(us, "eve", token).body().toString()).isEqualTo("{\"adopted\":200,\"more\":true}");
        assertThat(adopt(us, "eve", token).body().toString()).isEqualTo("{\"adopted\":50,\"more\":false}");
        assertThat(get(us, "/v1/me/likes?limit=1000", account("eve")).body().get("likes"))
                .hasSize(250);
        assertThat(get(us, "/v1/me/likes", token).body().get("likes")).isEmpty();
    }

    @Test
    void nodeWithoutPeersGeneratesAndPersistsItsKey(@TempDir Path home) throws Exception {
        try (TestCluster blog = new TestCluster(home)) {
            NodeConfig config = blog.config("us").with("auth", "visitor");
            String token = visitor(blog.bootstrap(config));
            blog.stop("us");
            Node again = blog.bootstrap(config);

            tap(again, token, "p", true);
            assertThat(Files.getPosixFilePermissions(config.data().resolve("visitor.key")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            assertThat(get(again, "/v1/me/likes", account("anna")).status()).isEqualTo(401);
            assertThat(get(us, "/v1/me/likes", token).status()).isEqualTo(401);
        }
    }

    @Test
    void restoredNodeAcceptsTheTokensOfItsGeneratedKey(@TempDir Path home) throws Exception {
        try (TestCluster blog = new TestCluster(home)) {
            NodeConfig config = blog.config("us").with("auth", "visitor");
            Node node = blog.bootstrap(config);
            String token = visitor(node);
            tap(node, token, "p", true);
            Path backup = dir.resolve("monday");
            TestCluster.backUp(node, backup);
            blog.stop("us");
            Trees.remove(config.data());

            new Restore(backup, config.data()).run();
            Node restored = blog.bootstrap(config);

            await().until(() -> restored.view().notReady().isEmpty());
            assertThat(get(restored, "/v1/me/likes", token).body().path("likes"))
                    .hasSize(1);
            for (Path dir : List.of(backup, config.data())) {
                assertThat(Files.getPosixFilePermissions(dir.resolve("visitor.key")))
                        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            }
        }
    }

    @Test
    void damagedKeyIsRepairedButAReplacedOneIsNot(@TempDir Path home) throws Exception {
        try (TestCluster blog = new TestCluster(home)) {
            NodeConfig config = blog.config("us").with("auth", "visitor");
            Path key = config.data().resolve("visitor.key");
            String token = visitor(blog.bootstrap(config));
            for (FileDamage damage : FileDamage.values()) {
                blog.stop("us");
                damage.apply(key, new Random(1));
                assertThat(get(blog.bootstrap(config), "/v1/me/likes", token).status())
                        .as("%s", damage)
                        .isEqualTo(200);
            }

            Files.writeString(key, "the key that replaces a stolen one\n");
            await().until(() -> get(blog.get("us"), "/v1/me/likes", token).status() == 401);
            blog.stop("us");
            Files.delete(key);
            assertThat(get(blog.bootstrap(config), "/v1/me/likes", token).status())
                    .isEqualTo(401);
        }
    }
}
