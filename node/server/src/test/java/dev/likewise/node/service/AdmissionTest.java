package dev.likewise.node.service;

import static dev.likewise.node.testing.TestSettings.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.likewise.common.AddressBlock;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.ShedReason;
import dev.likewise.node.config.CommentSettings;
import dev.likewise.node.config.NewPostSettings;
import dev.likewise.node.config.RateSettings;
import dev.likewise.node.contract.ApiCase;
import dev.likewise.node.contract.ApiCases;
import dev.likewise.node.contract.ApiDriver;
import dev.likewise.node.contract.VisitorCases;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.json.Json;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.SocketClient;
import dev.likewise.node.testing.TestJson;
import dev.likewise.node.testing.TestNodes;
import dev.likewise.node.testing.TestSettings;
import dev.likewise.replication.store.StoreException;
import dev.likewise.testkit.Slow;
import io.netty.handler.codec.http.HttpMethod;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Every write by an end user passes admission. A new write route fails here until it does, or is listed as exempt. */
@Slow
public class AdmissionTest {
    /** The burst size at one new post per minute. */
    private static final int BURST = 16;

    /** These use POST, but write nothing. */
    private static final Set<String> READ_ONLY_POSTS = Set.of(
            "POST /v1/likes:lookup", "POST /v1/posts:warm", "POST /v1/visitors", "POST /v1/changes", "POST /v1/export");

    /** These need a scope. The example for views is also sent by a back end. */
    private static final Set<String> BACK_END_ROUTES = Set.of(
            "POST /v1/likes:batch",
            "POST /v1/views",
            "PUT /v1/moderation/bans/{account}",
            "DELETE /v1/moderation/bans/{account}",
            "PUT /v1/posts/{post}/settings",
            "PUT /v1/posts/{post}/comment-settings");

    private static final Set<String> OWN_SETTINGS = Set.of(
            "PUT /v1/me/settings",
            "PUT /v1/me/hidden-words",
            "PUT /v1/me/blocked/{other}",
            "DELETE /v1/me/blocked/{other}",
            "PUT /v1/me/restricted/{other}",
            "DELETE /v1/me/restricted/{other}");

    private static final Set<String> MODERATION = Set.of(
            "PUT /v1/posts/{post}/comments/{id}/pin",
            "PUT /v1/posts/{post}/comments/{id}/status",
            "PUT /v1/moderation/comments/{id}/status",
            "POST /v1/posts/{post}/comments/{id}/appeal",
            "POST /v1/posts/{post}/comments/{id}/reports");

    private static final String SENDER =
            ",\"address\":\"127.0.0.1\",\"user_agent\":\"Java-http-client/" + System.getProperty("java.version") + "\"";

    private static final NewPostSettings ONLY_OK = new NewPostSettings(Optional.of("ok-[0-9]+"), 0);

    private final Queue<String> hookRequests = new ConcurrentLinkedQueue<>();
    private final AtomicInteger writes = new AtomicInteger();
    private volatile Predicate<String> rejects = hookRequest -> false;
    private HttpServer hook;

    @BeforeEach
    void startHook() throws IOException {
        hook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        hook.createContext("/", call -> {
            String hookRequest = new String(call.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            if (!hookRequest.contains("likewise-probe")) {
                hookRequests.add(hookRequest.contains(SENDER) ? hookRequest.replace(SENDER, "") : "no sender");
            }
            byte[] verdict = Json.bytes(Map.of("verdict", rejects.test(hookRequest) ? "reject" : "pass"));
            call.sendResponseHeaders(200, verdict.length);
            call.getResponseBody().write(verdict);
            call.close();
        });
        hook.start();
    }

    @AfterEach
    void stopHook() {
        hook.stop(0);
    }

    /** @param tokens whether accounts need tokens; otherwise every caller with a name has all scopes */
    private RunningNode start(boolean tokens, boolean filtered, NewPostSettings newPosts) {
        CommentSettings usual = CommentSettings.DEFAULT;
        Optional<String> url =
                Optional.of("http://127.0.0.1:" + hook.getAddress().getPort());
        List<AddressBlock> proxies =
                tokens ? List.of(new AddressBlock(InetAddress.getLoopbackAddress(), 32)) : List.of();
        return new RunningNode(TestSettings.with(
                TestSettings.authWithVisitors(
                        tokens ? Optional.of(TestNodes.JWT) : Optional.empty(), TestNodes.VISITOR_KEY, 0),
                new RateSettings(0, 0, proxies, 0, newPosts),
                filtered
                        ? new CommentSettings(
                                usual.reactions(),
                                usual.editMillis(),
                                0,
                                usual.duplicatePosts(),
                                url,
                                Optional.empty(),
                                LONG,
                                "reject",
                                "reject")
                        : usual));
    }

    private void countWrites(RunningNode node) {
        writes.set(0);
        node.node.deliverBy((tap, completion) -> {
            writes.incrementAndGet();
            tap.executor().execute(completion);
        });
    }

    /** A successful example of each route in the public table that is not a GET and not exempt. */
    private static List<ApiCase> writeRoutes(RunningNode node, Predicate<String> exempt) {
        Map<String, ApiCase> examples =
                ApiCases.firstByOperation(ApiCases.handwritten().toList());
        List<String> operations = node.http.routes(Feature::routes).toList().stream()
                .filter(spec -> !spec.method().equals(HttpMethod.GET))
                .map(spec -> spec.method() + " " + spec.template())
                .filter(operation -> Stream.of(READ_ONLY_POSTS, BACK_END_ROUTES, OWN_SETTINGS)
                        .noneMatch(set -> set.contains(operation)))
                .filter(exempt.negate())
                .toList();
        assertThat(examples.keySet()).containsAll(operations);
        return operations.stream().map(examples::get).toList();
    }

    @Test
    void noRouteWritesWhatTheFilterRejects() {
        List<ApiCase> routes;
        try (RunningNode node = new RunningNode()) {
            routes = writeRoutes(node, operation -> operation.startsWith("DELETE") || MODERATION.contains(operation));
        }
        for (ApiCase route : routes) {
            try (RunningNode node = start(false, true, NewPostSettings.OFF)) {
                rejects = hookRequest -> false;
                route.given().accept(node);
                rejects = hookRequest -> true;
                hookRequests.clear();
                countWrites(node);

                ApiDriver.HTTP_1_1.execute(node.http.httpAddress(), route.call());

                assertThat(hookRequests)
                        .as("admission checks of %s", route.operation())
                        .hasSize(1);
                assertThat(writes).as("writes of %s", route.operation()).hasValue(0);
            }
        }
    }

    @Test
    void noRouteWritesToAnUnknownPostThatDoesNotMatchThePattern() {
        try (RunningNode node = start(false, false, ONLY_OK)) {
            countWrites(node);
            // Their tombstones belong to a comment, or need the post's author.
            Set<String> exempt =
                    Set.of("DELETE /v1/posts/{post}/comments/{id}/like", "DELETE /v1/posts/{post}/comments/{id}/pin");
            for (ApiCase route : writeRoutes(node, exempt::contains)) {
                ApiDriver.HTTP_1_1.execute(node.http.httpAddress(), route.call());

                assertThat(writes).as("writes of %s", route.operation()).hasValue(0);
            }
        }
    }

    private static HttpResponse<String> send(
            RunningNode node, String user, String request, String body, String... more) {
        String[] parts = request.split(" ", 2);
        String type = parts[1].equals("/v1/views") || parts[1].endsWith(":batch")
                ? "application/x-ndjson"
                : "application/json";
        String token = TestTokens.longLived(user, user.equals("app") ? "likes:batch views:write posts:write" : "");
        String[] headers = Stream.concat(
                        Stream.of("Authorization", "Bearer " + token, "Content-Type", type), Stream.of(more))
                .toArray(String[]::new);
        return node.call(parts[0], node.uri(parts[1]), body, headers);
    }

    private static int like(RunningNode node, String post, String address) {
        return send(node, "ann", "POST /v1/posts/" + post + "/likes", "", "X-Forwarded-For", address)
                .statusCode();
    }

    private static HttpResponse<String> view(RunningNode node, String user, String... posts) {
        String lines =
                Stream.of(posts).map(post -> Json.text(Map.of("post", post))).collect(Collectors.joining("\n"));
        return send(node, user, "POST /v1/views", lines);
    }

    private static String sessionWithLikes(String user, int reaction, List<String> posts) {
        HybridTimestamp now = HybridTimestamp.ofMicros(TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()));
        return SessionToken.encode(
                user,
                new Session(posts.stream()
                        .map(post -> new Session.Tap(SubjectHash.of(post), now, true, reaction))
                        .toList()));
    }

    private static HttpResponse<String> adoptForged(RunningNode node, String account, List<String> posts) {
        String session = sessionWithLikes(VisitorCases.VISITOR, 0, posts);
        return send(
                node,
                account,
                "POST /v1/me/adopt",
                Json.text(Map.of("visitor_token", VisitorCases.TOKEN, "visitor_session", session, "posts", posts)));
    }

    private static SocketClient socket(RunningNode node, String user) {
        SocketClient socket = SocketClient.to(node, "", "likewise.v1");
        socket.send(Json.text(Map.of("type", "auth", "token", TestTokens.longLived(user, ""))))
                .next("hello");
        return socket;
    }

    @Test
    void forgedVisitorSessionDoesNotBypassTheFilter() {
        rejects = hookRequest -> hookRequest.contains("\"bot\"") || hookRequest.contains("\"p3\"");
        List<String> posts =
                IntStream.range(0, Session.TAPS_MAX).mapToObj(i -> "p" + i).toList();
        try (RunningNode node = start(true, true, NewPostSettings.OFF)) {
            countWrites(node);

            assertThat(adoptForged(node, "bot", posts).body()).isEqualTo("{\"adopted\":0,\"more\":false}");
            assertThat(hookRequests).hasSize(16).contains("{\"type\":\"tap\",\"post\":\"p0\",\"user\":\"bot\"}");
            assertThat(writes).hasValue(0);

            assertThat(adoptForged(node, "ann", posts).body()).isEqualTo("{\"adopted\":15,\"more\":false}");
            assertThat(posts)
                    .filteredOn(post -> !node.node.register(post, "ann").present())
                    .containsExactly("p3");
        }
    }

    @Test
    void filterDecidesOnEachAdoptedRelation() {
        try (RunningNode node = start(true, true, NewPostSettings.OFF)) {
            for (String path : List.of("/v1/me/relations/saves/p", "/v1/me/relations/shares/p")) {
                node.call("PUT", node.uri(path), "", "Authorization", "Bearer " + VisitorCases.TOKEN);
            }
            hookRequests.clear();
            rejects = hookRequest -> hookRequest.contains("share");

            assertThat(adoptForged(node, "ann", List.of("p")).body()).isEqualTo("{\"adopted\":2,\"more\":false}");
            assertThat(hookRequests)
                    .containsExactlyInAnyOrder(
                            "{\"type\":\"tap\",\"post\":\"p\",\"user\":\"ann\"}",
                            "{\"type\":\"relation\",\"relation\":\"saves\",\"target\":\"p\",\"user\":\"ann\"}",
                            "{\"type\":\"relation\",\"relation\":\"shares\",\"target\":\"p\",\"user\":\"ann\"}");
        }
    }

    @Test
    void filterSeesAReactionThatOnlyTheSessionNames() {
        rejects = hookRequest -> hookRequest.contains("😂") || hookRequest.contains("\\uD83D\\uDE02");
        try (RunningNode node = start(true, true, NewPostSettings.OFF)) {
            String forged = sessionWithLikes("bot", 2, List.of("p"));

            assertThat(send(node, "bot", "POST /v1/posts/p/likes", "", "Likewise-Session", forged)
                            .statusCode())
                    .isEqualTo(403);
        }
    }

    @Test
    void filterAppliesToSocketTapsAndViewsButNotBackEnds() {
        rejects = hookRequest -> true;
        try (RunningNode node = start(true, true, NewPostSettings.OFF);
                SocketClient socket = socket(node, "bot")) {
            assertThat(socket.tap("like", "p", "1").next("error").toString()).contains("rejected-by-filter");
            assertThat(view(node, "bot", "p", "q", "p").statusCode()).isEqualTo(403);
            assertThat(hookRequests)
                    .hasSize(2)
                    .contains("{\"type\":\"views\",\"posts\":[\"p\",\"q\"],\"user\":\"bot\"}");

            assertThat(view(node, "app", "p").statusCode()).isEqualTo(202);
            assertThat(batchLike(node, "p").body()).contains("\"accepted\":1");
            assertThat(hookRequests).hasSize(2);
        }
    }

    private static HttpResponse<String> batchLike(RunningNode node, String post) {
        return send(
                node, "app", "POST /v1/likes:batch", Json.text(Map.of("post", post, "user", "bob", "action", "like")));
    }

    @Test
    void patternAppliesOnlyToPostsThatAreUnknown() {
        try (RunningNode node = start(true, false, ONLY_OK);
                SocketClient socket = socket(node, "ann")) {
            assertThat(like(node, "ok-1", "10.0.0.1")).isEqualTo(201);
            assertThat(like(node, "ok-1x", "10.0.0.1")).isEqualTo(400);
            assertThat(view(node, "ann", "ok-2", "junk").body()).contains("new-post-pattern");
            assertThat(adoptForged(node, "ann", List.of("junk")).body()).contains("new-post-pattern");
            assertThat(socket.tap("like", "junk", "1").next("error").toString()).contains("new-post-pattern");

            batchLike(node, "legacy");
            send(node, "app", "PUT /v1/posts/named/settings", "{\"author\":\"bob\",\"hide_count\":false}");
            assertThat(like(node, "legacy", "10.0.0.1")).isEqualTo(201);
            assertThat(like(node, "named", "10.0.0.1")).isEqualTo(201);
        }
    }

    /** A backtracking matcher would need years for this id. */
    @Test
    void hostileIdCannotMakeThePatternBacktrack() {
        try (RunningNode node = start(true, false, new NewPostSettings(Optional.of("(.*a){30}b"), 0))) {
            assertThat(like(node, "a".repeat(Ids.MAX_BYTES), "10.0.0.1")).isEqualTo(400);
        }
    }

    private static String[] posts(int count) {
        return IntStream.range(0, count).mapToObj(i -> "new" + i).toArray(String[]::new);
    }

    private void likeNewPosts(RunningNode node, int count, String address) {
        Stream.of(posts(count)).forEach(post -> like(node, post + "-" + address, address));
    }

    @Test
    void addressThatHasUsedItsShareCanWriteOnlyToKnownPosts() {
        try (RunningNode node = start(true, false, new NewPostSettings(Optional.empty(), 1))) {
            likeNewPosts(node, BURST - 2, "10.0.0.1");
            assertThat(Stream.of("a", "b", "c", "a").map(post -> like(node, post, "10.0.0.1")))
                    .containsExactly(201, 201, 429, 200);
            assertThat(like(node, "c", "10.0.0.2")).isEqualTo(201);
            assertThat(node.counters.newPosts().get(NewPostOutcome.ADMITTED)).isEqualTo(BURST + 1);
            assertThat(node.counters.newPosts().get(NewPostOutcome.RATE_LIMITED))
                    .isEqualTo(1);

            node.nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
            assertThat(Stream.of("d", "e").map(post -> like(node, post, "10.0.0.1")))
                    .containsExactly(201, 429);
        }
    }

    @Test
    void viewsCommentsAndRemovalsCountAsNewPosts() {
        try (RunningNode node = start(true, false, new NewPostSettings(Optional.empty(), 1))) {
            assertThat(view(node, "ann", posts(BURST + 1)).statusCode())
                    .as("more than the burst")
                    .isEqualTo(429);
            assertThat(view(node, "ann", posts(BURST - 1)).statusCode()).isEqualTo(202);
            assertThat(view(node, "ann", "a", "a").statusCode()).isEqualTo(202);
            assertThat(view(node, "ann", "a").statusCode())
                    .as("not written yet, but admitted")
                    .isEqualTo(202);
            assertThat(view(node, "ann", "b").statusCode()).isEqualTo(429);

            // Behind a gateway, each process has its own share, so the second write is the one that must fail.
            likeNewPosts(node, BURST, "127.0.0.1");
            for (String request : List.of(
                    // These four posts are in one cell.
                    "POST /v1/posts/bd%/comments",
                    "DELETE /v1/posts/q%/likes",
                    "DELETE /v1/posts/bd1/comments/015b5a3c-7e21-7a40-8c55-0d1f6b2e9a1%/like")) {
                String body = request.startsWith("POST") ? "{\"text\":\"hi\"}" : "";
                // Uses up what this request's process has saved while the earlier requests went to another.
                Stream.of("3", "4").forEach(id -> send(node, "ann", request.replace("%", id), body));
                node.nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
                assertThat(send(node, "ann", request.replace("%", "1"), body).statusCode())
                        .as(request)
                        .isBetween(200, 201);
                assertThat(send(node, "ann", request.replace("%", "2"), body).statusCode())
                        .as(request)
                        .isEqualTo(429);
            }
        }
    }

    @Test
    void networkAndAllVisitorsTogetherHaveLimitsToo() {
        try (RunningNode node = start(true, false, new NewPostSettings(Optional.empty(), 1))) {
            IntStream.range(0, 4).forEach(i -> likeNewPosts(node, BURST - 1, "10.0.0." + i));
            assertThat(IntStream.range(0, 5).mapToObj(i -> like(node, "p" + i, "10.0.0." + i)))
                    .containsExactly(201, 201, 201, 201, 429);
            assertThat(node.counters.sheds().get(ShedReason.NEW_POSTS)).isZero();

            String visitor = "Bearer "
                    + TestJson.at(
                            node.call("POST", node.uri("/v1/visitors"), "").body(), "token");
            assertThat(IntStream.rangeClosed(1, 101)
                            .mapToObj(i -> node.call(
                                    "POST",
                                    node.uri("/v1/posts/q" + i + "/likes"),
                                    "",
                                    "Authorization",
                                    visitor,
                                    "X-Forwarded-For",
                                    "10.0." + i + ".1")))
                    .map(HttpResponse::statusCode)
                    .containsOnly(201, 429)
                    .containsOnlyOnce(429)
                    .endsWith(429);
            assertThat(like(node, "r", "10.0.3.1")).as("an account").isEqualTo(201);
            assertThat(node.counters.sheds().get(ShedReason.NEW_POSTS)).isEqualTo(1);
        }
    }

    @Test
    void likeOfAPostInMemoryReadsNothingFromDisk() {
        try (RunningNode node = start(true, false, ONLY_OK)) {
            node.node.mergeRemote("hot", "bob", true, HybridTimestamp.ofMicros(1));
            AtomicInteger reads = new AtomicInteger();
            node.node.beforeReads = reads::incrementAndGet;

            assertThat(like(node, "hot", "10.0.0.1")).isEqualTo(201);
            assertThat(reads).hasValue(0);

            node.node.published = false;
            assertThat(like(node, "hot", "10.0.0.1")).isEqualTo(200);
            assertThat(like(node, "hot", "10.0.0.1")).isEqualTo(200);
            assertThat(reads).as("one lookup after the count has left memory").hasValue(1);
        }
    }

    @Test
    void failedLookupCountsThePostAsNewButNeverRejectsItsId() {
        try (RunningNode node = start(true, false, ONLY_OK)) {
            node.node.published = false;
            node.node.readFault = new StoreException("the disk is broken", null);

            assertThat(like(node, "ok-1", "10.0.0.1")).isEqualTo(201);
            assertThat(like(node, "legacy", "10.0.0.1")).isEqualTo(503);
            assertThat(node.counters.newPosts().get(NewPostOutcome.ADMITTED)).isEqualTo(1);
        }
    }

    @Test
    void slowLookupDoesNotDelayALike() {
        CountDownLatch disk = new CountDownLatch(1);
        try (RunningNode node = start(true, false, ONLY_OK)) {
            node.node.published = false;
            node.node.beforeReads = disk::await;
            node.startTimers();
            try {
                assertThat(like(node, "ok-1", "10.0.0.1")).isEqualTo(201);
            } finally {
                disk.countDown();
            }
        }
    }
}
