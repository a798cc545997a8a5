package dev.likewise.node.feature.relations;

import static dev.likewise.node.feature.comments.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.ThroughGateway;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.contract.VisitorCases;
import dev.likewise.node.feature.comments.Site;
import dev.likewise.node.feature.comments.Site.UserClient;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.json.Json;
import dev.likewise.node.redis.RedisSocket;
import dev.likewise.node.testing.TestNodes;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests named relations on one real node that verifies tokens. Each test has its own targets. */
class RelationsTest {
    private static Site site;
    private static Node node;

    private final String star = "star-" + UUID.randomUUID();
    private final String fanId = "fan-" + UUID.randomUUID();
    private final UserClient fan = site.as(node, fanId);
    private final UserClient bob = site.as(node, "bob");
    private final UserClient anyone = site.as(node, "");
    private final UserClient backEnd = site.as(node, "app", "relations:read", "posts:write");

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        site = new Site(dir);
        node = site.start(
                "us",
                "us-1",
                config -> config.with("relation", "follows", "mutes:target=user", "reposts:list=public")
                        .with("redis", "127.0.0.1:0")
                        .with("live-tick", "100ms"));
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    private static JsonNode add(UserClient user, String relation, String target) {
        return user.call("PUT", "/v1/me/relations/" + relation + "/" + target).is(201);
    }

    private static List<String> allPages(UserClient reader, String path, String member) {
        List<String> ids = new ArrayList<>();
        for (String cursor = ""; cursor != null; ) {
            JsonNode page = reader.get(path + "?limit=3&cursor=" + cursor);
            ids.addAll(page.findValuesAsText(member));
            cursor = page.get("next_cursor").textValue();
        }
        return ids;
    }

    private void hideCounts(String post) {
        backEnd.call("PUT", "/v1/posts/" + post + "/settings", Map.of("author", "bob", "hide_count", true))
                .is(200);
    }

    private static RedisSocket redis(String scopes) throws IOException {
        return new RedisSocket(ThroughGateway.redis(node))
                .send("AUTH " + TestTokens.longLived("app", scopes))
                .expect("+OK");
    }

    @Test
    void followersAreCountedOnceAndListed() {
        List<String> users = IntStream.range(0, 8).mapToObj(i -> "u" + i).toList();
        users.forEach(user -> add(site.as(node, user), "follows", star));
        JsonNode repeated = site.as(node, "u1")
                .call("PUT", "/v1/me/relations/follows/" + star)
                .is(200);
        JsonNode removed = site.as(node, "u0")
                .call("DELETE", "/v1/me/relations/follows/" + star)
                .is(200);

        assertThat(repeated.toString()).contains("\"active\":true,\"changed\":false,\"count\":8");
        assertThat(removed.toString()).contains("\"active\":false,\"changed\":true,\"count\":7");
        assertThat(allPages(bob, "/v1/relations/follows/" + star + "/users", "user"))
                .containsExactly("u7", "u6", "u5", "u4", "u3", "u2", "u1");
        JsonNode lookup = site.as(node, "u1").get("/v1/relations/follows?targets=nobody," + star);
        assertThat(lookup.findValuesAsText("count")).containsExactly("0", "7");
        assertThat(lookup.findValuesAsText("active")).containsExactly("false", "true");
    }

    @Test
    void usersCannotTargetThemselvesButMaySaveAPostWithTheirId() {
        fan.call("PUT", "/v1/me/relations/follows/" + fanId).isProblem(400, "bad-request");

        fan.call("DELETE", "/v1/me/relations/follows/" + fanId).is(200);
        add(fan, "saves", fanId);
    }

    private void assertFollowers(String... expected) {
        assertThat(allPages(bob, "/v1/relations/follows/" + star + "/users", "user"))
                .containsExactly(expected);
        assertThat(anyone.get("/v1/relations/follows/" + star).get("count").asInt())
                .isEqualTo(expected.length);
    }

    @Test
    void removedFollowerCanFollowAgain() {
        List.of("u0", "u1", "u2", "u3").forEach(user -> add(site.as(node, user), "follows", star));

        List.of("u0", "u1", "u2", "stranger")
                .forEach(user -> site.as(node, star)
                        .call("DELETE", "/v1/me/followers/" + user)
                        .is(204));

        assertFollowers("u3");
        add(site.as(node, "u0"), "follows", star);
        assertFollowers("u0", "u3");
    }

    @Test
    void blockEndsAFollowAndNoWayOfWritingRestoresIt() throws IOException {
        List<String> blocked = List.of("u0", "u1", "u2", "u3");
        List.of("u0", "u1", "friend").forEach(user -> add(site.as(node, user), "follows", star));
        blocked.forEach(user ->
                site.as(node, star).call("PUT", "/v1/me/blocked/" + user).is(204));
        assertFollowers("friend");

        for (String user : blocked) {
            assertThat(site.as(node, user)
                            .call("PUT", "/v1/me/relations/follows/" + star, Map.of(), "Idempotency-Key", star)
                            .is(200)
                            .toString())
                    .contains("\"active\":false,\"changed\":false,\"count\":1");
        }
        String key = "~follows:" + star;
        try (RedisSocket redis = redis("likes:batch")) {
            redis.send("SADD " + key + " u0 u1 new u2 u3|SADD " + key + " brief|SREM " + key + " brief|MULTI|SADD "
                            + key + " u0|SCARD " + key + "|EXEC")
                    .expect(":1|:1|:1|+OK|+QUEUED|+QUEUED|*2|:0|:2");
            redis.send("SADD " + key + " other " + star)
                    .expect("-ERR target: the user's own id (expected: another user)");
        }
        assertFollowers("new", "friend");

        site.as(node, star).call("DELETE", "/v1/me/blocked/u0").is(204);
        assertFollowers("new", "friend");
        add(site.as(node, "u0"), "follows", star);
    }

    @Test
    void followThatGotPastABlockIsRemoved() {
        Relation follows = Relation.named("follows", Relation.IdType.USER);
        for (String user : List.of("u0", "u1", "u2", "u3")) {
            site.as(node, star).call("PUT", "/v1/me/blocked/" + user).is(204);
            TestCluster.write(
                            ThroughGateway.cellOf(node, user), new RegisterKey(new Subject(follows, star), user), true)
                    .join();
        }

        eventually(this::assertFollowers);
    }

    @Test
    void blockingFirstTakesNoPrivateRelationFromTheBlockedUser() {
        add(bob, "mutes", star);
        List.of("bob", fanId)
                .forEach(user -> site.as(node, star)
                        .call("PUT", "/v1/me/blocked/" + user)
                        .is(204));
        backEnd.call("PUT", "/v1/posts/" + star + "/settings", Map.of("author", star, "hide_count", false))
                .is(200);

        add(fan, "mutes", star);
        add(fan, "saves", star);
        site.as(node, star).call("DELETE", "/v1/me/followers/bob").is(204);

        assertThat(allPages(backEnd, "/v1/relations/mutes/" + star + "/users", "user"))
                .containsExactly(fanId, "bob");
        assertThat(allPages(backEnd, "/v1/relations/saves/" + star + "/users", "user"))
                .containsExactly(fanId);
    }

    @Test
    void adoptionObeysBlocksAndAddsNoUserToThemselves(@TempDir Path dir) throws IOException {
        try (Site other = new Site(dir)) {
            Node open = other.start(
                    "us",
                    "us-1",
                    config -> config.with("relation", "follows")
                            .with("auth", "jwt,visitor")
                            .with("visitor-key-file", TestNodes.VISITOR_KEY.toString()));
            other.as(open, "ann").call("PUT", "/v1/me/blocked/tom").is(204);
            for (String target : List.of("ann", "tom", "cy")) {
                other.as(open, "")
                        .call(
                                "PUT",
                                "/v1/me/relations/follows/" + target,
                                Map.of(),
                                "Authorization",
                                "Bearer " + VisitorCases.TOKEN)
                        .is(201);
            }

            other.as(open, "tom")
                    .call("POST", "/v1/me/adopt", Map.of("visitor_token", VisitorCases.TOKEN, "posts", List.of()))
                    .is(200);

            assertThat(other.as(open, "")
                            .get("/v1/relations/follows?targets=ann,tom,cy")
                            .findValuesAsText("count"))
                    .containsExactly("0", "0", "1");
        }
    }

    @Test
    void methodOverrideIsRejected() {
        fan.call("PUT", "/v1/me/relations/follows/" + star, Map.of(), "X-HTTP-Method-Override", "DELETE")
                .isProblem(400, "bad-request");
    }

    @Test
    void limitOnNewTargetsSparesFollowedUsersAndRevealsNoPrivateRelation(@TempDir Path dir) throws IOException {
        try (Site limited = new Site(dir)) {
            Node other = limited.start(
                    "us",
                    "us-1",
                    config -> config.with("relation", "follows", "mutes:target=user")
                            .with("rate-new-posts", "1"));
            // Leaves two new targets of the burst.
            IntStream.range(0, 14).forEach(i -> add(limited.as(other, "ann"), "follows", "friend" + i));
            add(limited.as(other, "ann"), "follows", "famous");
            add(limited.as(other, "ann"), "mutes", "loud");
            UserClient next = limited.as(other, "cy");

            add(next, "follows", "famous");
            next.call("PUT", "/v1/me/relations/follows/invented").is(429);
            next.call("DELETE", "/v1/me/relations/mutes/quiet").is(429);
            next.call("DELETE", "/v1/me/relations/mutes/loud").is(429);
            next.call("PUT", "/v1/me/blocked/troll").is(204);
            next.call("DELETE", "/v1/me/followers/bore").is(204);
        }
    }

    @Test
    void targetsOfAUserAreCountedAndListedNewestFirst() {
        List.of("c", "a", "d", "b").forEach(target -> add(fan, "follows", target));
        add(fan, "mutes", "e");
        String path = "/v1/users/" + fanId + "/relations/follows";

        assertThat(allPages(bob, path, "target"))
                .containsExactly("b", "d", "a", "c")
                .isEqualTo(allPages(fan, "/v1/me/relations/follows", "target"));
        assertThat(anyone.get(path + "/count")).hasToString("{\"count\":4,\"more\":false}");
    }

    @Test
    @Slow
    void countOfTargetsSaysWhenItStopsAtItsLimit() throws Exception {
        Relation follows = Relation.named("follows", Relation.IdType.USER);
        HybridTimestamp now = HybridTimestamp.ofMicros(System.currentTimeMillis() * 1_000);
        BackdatedWrites.write(
                ThroughGateway.cellOf(node, fanId).writes(),
                IntStream.range(0, 10_000)
                        .mapToObj(i ->
                                new BackdatedWrite(new RegisterKey(new Subject(follows, "t" + i), fanId), 1, now))
                        .toList());
        String path = "/v1/users/" + fanId + "/relations/follows/count";

        assertThat(anyone.get(path)).hasToString("{\"count\":10000,\"more\":false}");
        add(fan, "follows", star);
        assertThat(anyone.get(path)).hasToString("{\"count\":10000,\"more\":true}");
    }

    @Test
    void retryWithAnIdempotencyKeyDoesNotUndoALaterRemoval() {
        String path = "/v1/me/relations/follows/" + star;
        fan.call("PUT", path, Map.of(), "Idempotency-Key", "k").is(201);
        fan.call("DELETE", path).is(200);

        assertThat(fan.call("PUT", path, Map.of(), "Idempotency-Key", "k")
                        .is(201)
                        .get("current"))
                .hasToString("false");
        assertThat(anyone.get("/v1/relations/follows/" + star).get("count")).hasToString("0");
        fan.call("PUT", "/v1/me/relations/mutes/" + star, Map.of(), "Idempotency-Key", "k")
                .isProblem(422, "idempotency-key-reused");
    }

    @Test
    void privateRelationIsVisibleOnlyToItsUserAndToTheScope() {
        UserClient muted = site.as(node, star);
        String ofTarget = "/v1/relations/mutes/" + star;
        String ofUser = "/v1/users/" + fanId + "/relations/mutes";

        assertThat(add(fan, "mutes", star).has("count")).isFalse();
        for (String path : List.of(ofTarget, "/v1/relations/mutes?targets=" + star, ofUser + "/count")) {
            assertThat(muted.get(path).findValues("count")).isEmpty();
            assertThat(backEnd.get(path).findValuesAsText("count")).containsExactly("1");
        }
        for (String path : List.of(ofTarget + "/users", ofUser)) {
            muted.call("GET", path).isProblem(403, "insufficient-scope");
            anyone.call("GET", path).is(401);
            assertThat(backEnd.get(path).findValues("at")).hasSize(1);
        }
        muted.call("GET", ofTarget + "/stream").is(400);
        assertThat(fan.get(ofUser).findValuesAsText("target")).containsExactly(star);
        assertThat(fan.get(ofUser + "/count").get("count")).hasToString("1");
    }

    @Test
    void feedPageHasPublicCountsAndTheViewersOwnState() {
        add(bob, "shares", star);
        add(fan, "saves", star);

        JsonNode relations = fan.get("/v1/likes?with=relations&posts=" + star).findValue("relations");

        assertThat(relations.fieldNames()).toIterable().containsExactly("reposts", "saves", "shares");
        assertThat(relations.get("saves")).hasToString("{\"hidden\":true,\"active\":true}");
        assertThat(relations.get("shares"))
                .hasToString("{\"count\":1,\"display\":\"1\",\"approx\":false,\"active\":false}");
    }

    @Test
    void authorHidesTheRelationsOfAPostButNotOfAUserWithTheSameId() {
        hideCounts(star);
        String reposts = "/v1/relations/reposts/" + star;

        assertThat(add(fan, "reposts", star).has("count")).isFalse();
        assertThat(fan.get(reposts).has("count")).isFalse();
        assertThat(fan.get("/v1/likes?with=relations&posts=" + star).findValues("count"))
                .isEmpty();
        assertThat(fan.get(reposts + "/users")).hasToString("{\"users\":[],\"next_cursor\":null,\"hidden\":true}");
        assertThat(bob.get(reposts + "/users").get("users")).hasSize(1);
        assertThat(add(fan, "follows", star).get("count")).hasToString("1");
    }

    @Test
    void unknownRelationNamesTheDeclaredOnesAndTheSetting() {
        assertThat(fan.call("PUT", "/v1/me/relations/folows/" + star)
                        .is(404)
                        .get("detail")
                        .asText())
                .contains("follows, mutes, reposts, saves, shares", "--relation");
    }

    @Test
    void redisKeysSelectARelation() throws IOException {
        try (RedisSocket plain = redis("likes:batch");
                RedisSocket scoped = redis("likes:batch relations:read")) {
            plain.send("SADD ~follows:" + star + " u0 u1 u2 u0|SREM ~follows:" + star + " u1")
                    .expect(":3|:1");
            plain.send("MGET " + star + " ~follows:" + star).expect("*2|$1|0|$1|2");
            plain.send("SMEMBERS ~follows:" + star).expect("*2|$2|u0|$2|u2");
            for (String query : List.of(
                    "SADD ~mutes:" + star + " u0",
                    "SCARD ~mutes:" + star,
                    "SISMEMBER ~mutes:" + star + " u0",
                    "EXISTS ~mutes:" + star)) {
                plain.send(query).expect("-NOPERM the token lacks the scope relations:read");
                scoped.send(query).expect(":1");
            }
            assertThat(plain.send("SADD ~folows:x u0").line())
                    .startsWith("-ERR")
                    .contains("relation: not declared");
            assertThat(plain.send("SUBSCRIBE mutes:x").line()).startsWith("-ERR no such channel");
        }
    }

    @Test
    void redisChannelPublishesACount() throws IOException {
        try (RedisSocket socket = redis("likes:batch")) {
            socket.send("SUBSCRIBE follows:x").expect("*3|$9|subscribe|$9|follows:x|:1");
            add(fan, "follows", "x");
            // A gateway may first publish the count that it received with its own subscription.
            String message = "*3|$7|message|$9|follows:x|$1";
            if (!socket.expect(message).line().equals("1")) {
                socket.expect(message + "|1");
            }
        }
    }

    @Test
    void socketPushesCountsOfTargetsAndHidesThemWithTheirPost() {
        List<String> received = new CopyOnWriteArrayList<>();
        WebSocket socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .subprotocols("likewise.v1", "likewise.anonymous")
                .buildAsync(
                        URI.create("ws://127.0.0.1:" + ThroughGateway.http(node).getPort() + "/v1/live"),
                        new WebSocket.Listener() {
                            @Override
                            public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
                                received.add(text.toString());
                                from.request(1);
                                return null;
                            }
                        })
                .join();
        String follows = "\"relation\":\"follows\",\"target\":\"" + star + "\",";
        String shares = follows.replace("follows", "shares");
        try {
            for (String relation : List.of("follows", "shares", "saves")) {
                socket.sendText(
                                Json.text(Map.of("type", "subscribe", "relation", relation, "targets", List.of(star))),
                                true)
                        .join();
            }
            eventually(() -> assertThat(String.join("", received))
                    .contains(follows + "\"count\":0", shares + "\"count\":0", "saves are private"));
            IntStream.range(0, 8).forEach(i -> add(site.as(node, "u" + i), "follows", star));
            eventually(() -> assertThat(String.join("", received)).contains(follows + "\"count\":8"));
            hideCounts(star);
            eventually(() -> assertThat(String.join("", received)).contains(shares + "\"hidden\":true"));
        } finally {
            socket.abort();
        }
    }
}
