package dev.likewise.node.feature.comments;

import static dev.likewise.node.feature.comments.Site.comments;
import static dev.likewise.node.feature.comments.Site.textsIn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.ThroughGateway;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the number of comments and replies under a post, and the rank of followed users. */
@Slow
class CommentCountTest extends SingleNodeFixture {
    private void assertCount(long expected) {
        assertThat(reader.count(post)).isEqualTo(expected);
        assertThat(reader.get("/v1/posts/" + post + "/likes?with=comments")
                        .get("comment_count")
                        .asLong())
                .isEqualTo(expected);
    }

    @Test
    void repliesCountWhileTheirThreadIsShown() {
        Site.UserClient moderator = site.as(node, "mod", "moderate");
        String first = alice.comment(post, "first");
        String reply = bob.reply(post, first, "reply");
        alice.reply(post, reply, "answer");
        assertCount(3);
        bob.reply(post, bob.comment(post, "second"), "reply");
        assertCount(5);

        moderator.moderate(post, first, "filtered").is(200);
        assertCount(2);
        moderator.moderate(post, first, "visible").is(200);
        bob.delete(post, reply).is(204);
        assertCount(4);

        alice.delete(post, first).is(204);
        assertCount(3);
        author.call("PUT", "/v1/posts/" + post + "/comment-settings", Map.of("deleted", "hide"))
                .is(200);
        assertCount(2);
    }

    @Test
    void firstReadCountsAllThreadsOfOnlyItsPost() {
        for (String under : List.of(post, post + "-longer")) {
            IntStream.range(0, 70).forEach(i -> bob.reply(under, alice.comment(under, "top"), "reply"));
        }

        assertCount(140);
    }

    @Test
    void blockedUserCountsTheirOwnReplies() {
        String top = author.comment(post, "top");
        author.call("PUT", "/v1/me/blocked/bob").is(204);
        bob.reply(post, top, "reply");

        assertCount(1);
        assertThat(bob.count(post)).isEqualTo(2);
    }

    @Test
    void liveCountFollowsReplies() throws IOException {
        String top = alice.comment(post, "top");
        URLConnection stream = URI.create("http://127.0.0.1:"
                        + ThroughGateway.http(node).getPort() + "/v1/posts/" + post + "/likes/stream?with=comments")
                .toURL()
                .openConnection();
        stream.setRequestProperty("Accept", "text/event-stream");
        stream.setReadTimeout((int) Waits.TIMEOUT.toMillis());
        try (BufferedReader events =
                new BufferedReader(new InputStreamReader(stream.getInputStream(), StandardCharsets.UTF_8))) {
            awaitCount(events, 1);
            bob.reply(post, top, "reply");
            awaitCount(events, 2);
            site.as(node, "mod", "moderate").moderate(post, top, "filtered").is(200);
            awaitCount(events, 0);
        }
    }

    private static void awaitCount(BufferedReader events, int count) {
        assertThat(events.lines().limit(12).anyMatch(line -> line.endsWith("\"comment_count\":" + count + "}")))
                .as("an event with %d comments", count)
                .isTrue();
    }

    @Test
    void commentsOfFollowedUsersComeFirstUnlessTheRequestNamesOthers() {
        Site.UserClient fan = site.as(node, "fan-" + Site.newId());
        alice.comment(post, "alice");
        bob.comment(post, "bob");
        site.as(node, "cy").comment(post, "cy");
        assertThat(textsIn(fan.get(comments(post)))).containsExactly("cy", "bob", "alice");

        fan.call("PUT", "/v1/me/relations/follows/alice").is(201);

        assertThat(textsIn(fan.get(comments(post)))).containsExactly("alice", "cy", "bob");
        assertThat(textsIn(fan.get(comments(post) + "?follows=bob"))).containsExactly("bob", "cy", "alice");
    }
}
