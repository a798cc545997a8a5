package dev.likewise.node.feature.comments;

import static dev.likewise.node.feature.comments.Site.comments;
import static dev.likewise.node.feature.comments.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.node.Node;
import dev.likewise.node.ThroughGateway;
import dev.likewise.node.feature.comments.Site.UserClient;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.redis.RedisSocket;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a ban stops besides comments, on every protocol. */
@Slow
class BansTest {
    private static Site site;
    private static Node node;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        site = new Site(dir);
        node = site.start(
                "us",
                "us-1",
                config -> config.with("relation", "follows", "shares", "saves").with("redis", "127.0.0.1:0"));
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    private final String name = "troll-" + Site.newId();
    private final String ban = "/v1/moderation/bans/" + name;
    private final String post = site.post(node, "ann");
    private final String likes = "/v1/posts/" + post + "/likes";
    private final UserClient troll = site.as(node, name);
    private final UserClient moderator = site.as(node, "mod", "moderate");

    private long count() {
        return site.as(node, "ann").get(likes).get("count").asLong();
    }

    @Test
    void bannedUserCanAddOnlyWhatNobodyElseSees() {
        String liked = "/v1/posts/" + post + "-earlier/likes";
        troll.call("POST", liked, Map.of(), "Idempotency-Key", "before").is(201);
        troll.call("PUT", "/v1/me/relations/follows/bob").is(201);
        moderator.call("PUT", ban).is(200);

        troll.call("POST", likes).isProblem(403, "banned");
        troll.call("POST", likes, Map.of(), "Idempotency-Key", "after").isProblem(403, "banned");
        troll.call("POST", liked, Map.of("reaction", "😂")).isProblem(403, "banned");
        troll.call("PUT", "/v1/me/relations/follows/ann").isProblem(403, "banned");
        troll.call("PUT", "/v1/me/relations/shares/" + post).isProblem(403, "banned");
        assertThat(count()).isZero();

        // The retry of a like that preceded the ban must not claim that it failed.
        troll.call("POST", liked, Map.of(), "Idempotency-Key", "before").is(201);
        troll.call("PUT", "/v1/me/relations/saves/" + post).is(201);
        troll.call("PUT", "/v1/me/blocked/ann").is(204);
        troll.call("DELETE", "/v1/me/relations/follows/bob").is(200);
        troll.call("DELETE", liked).is(200);
        assertThat(troll.get("/v1/me/settings").get("ban")).hasToString("{}");

        moderator.call("DELETE", ban).is(204);
        troll.call("POST", likes).is(201);
        assertThat(troll.get("/v1/me/settings").has("ban")).isFalse();
    }

    @Test
    void backEndCannotLikeForABannedUser() throws IOException {
        moderator.call("PUT", ban).is(200);

        String line = "{\"user\":\"%s\",\"post\":\"" + post + "\",\"action\":\"like\"}\n";
        JsonNode batch = site.as(node, "app", "likes:batch")
                .postLines("/v1/likes:batch", line.formatted("bob") + line.formatted(name))
                .is(200);
        assertThat(batch.get("accepted").asInt()).isOne();
        assertThat(batch.at("/rejected/0/type").asText()).isEqualTo("/problems/banned");
        try (RedisSocket redis = new RedisSocket(ThroughGateway.redis(node))) {
            redis.send("AUTH " + TestTokens.longLived("app", "likes:batch")).expect("+OK");
            assertThat(redis.send("SADD " + post + " " + name).line()).startsWith("-BANNED");
            assertThat(redis.send("SADD " + post + " " + name + " cy").line()).startsWith("-BANNED");
            redis.send("SREM " + post + " " + name).expect(":0");
        }
        assertThat(count()).isEqualTo(2);
    }

    @Test
    void viewsOfABannedUserAreNotCounted() {
        moderator.call("PUT", ban).is(200);

        assertThat(troll.postLines("/v1/views", "{\"post\":\"" + post + "\"}\n")
                        .is(202)
                        .get("accepted")
                        .asInt())
                .isZero();
    }

    @Test
    void bannedAuthorCannotPinOrApproveAndIsOfferedNoAppeal() {
        String own = site.post(node, name);
        String pinned = site.as(node, "bob").comment(own, "abuse by a second account");
        troll.call("PUT", "/v1/me/restricted/cy").is(204);
        String waiting = site.as(node, "cy").comment(own, "abuse by a third account");
        String hidden = troll.comment(post, "abuse");
        moderator.moderate(post, hidden, "filtered").is(200);
        assertThat(troll.get(comments(post) + "/" + hidden).path("appeal").asText())
                .isEqualTo("available");

        moderator.call("PUT", ban).is(200);

        troll.call("PUT", comments(own) + "/" + pinned + "/pin").isProblem(403, "banned");
        troll.call("PUT", "/v1/posts/" + own + "/comment-settings", Map.of("deleted", "marker"))
                .isProblem(403, "banned");
        troll.moderate(own, waiting, "visible").isProblem(403, "banned");
        assertThat(troll.get(comments(post)).at("/comments/0").has("appeal")).isFalse();
        troll.delete(own, pinned).is(204);
    }

    @Test
    void likesWorkAgainWhenTheBanEnds() {
        moderator.call("PUT", ban, Map.of("until", "2100-01-01T00:00:00Z")).is(200);
        troll.call("POST", likes).isProblem(403, "banned");

        eventually(() -> moderator
                .call("PUT", ban, Map.of("until", Instant.now().plusMillis(300).toString()))
                .is(200));

        eventually(() -> troll.call("POST", likes).is(201));
    }
}
