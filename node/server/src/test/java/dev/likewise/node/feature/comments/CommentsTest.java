package dev.likewise.node.feature.comments;

import static dev.likewise.node.feature.comments.Site.comments;
import static dev.likewise.node.feature.comments.Site.eventually;
import static dev.likewise.node.feature.comments.Site.textsIn;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.node.feature.comments.Site.Response;
import dev.likewise.node.feature.comments.Site.UserClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests writing and reading comments on one node. */
class CommentsTest extends SingleNodeFixture {
    /** A back end that writes for Alice, and may state the time of a comment. */
    private final UserClient application = site.as(node, "alice", "posts:write");

    @Test
    void newCommentIsImmediatelyListedAndCountedWithTextUnchanged() {
        String text = "<b>\"ünï\"</b>\n\t👍";
        JsonNode made = alice.tryComment(post, text).is(201);

        assertThat(made.get("author").asText()).isEqualTo("alice");
        assertThat(made.get("status").asText()).isEqualTo("visible");
        for (String sort : List.of("top", "new", "old")) {
            JsonNode page = reader.get(comments(post) + "?sort=" + sort);
            assertThat(textsIn(page)).containsExactly(text);
            assertThat(page.get("count").asLong()).isEqualTo(1);
            assertThat(page.get("next_cursor").isNull()).isTrue();
        }
    }

    @Test
    void textMustBePlainAndWithinByteLimit() {
        alice.tryComment(post, "é".repeat(5_000)).is(201);

        for (String text : List.of("é".repeat(5_000) + "x", "", " \n", "bell\u0007", "\u001b[2J")) {
            alice.tryComment(post, text).isProblem(400, "bad-request");
        }
        assertThat(reader.count(post)).isEqualTo(1);
    }

    @Test
    void retryWithSameIdIsIdempotentEvenAfterEditOrDeletion() {
        Map<String, String> body = Map.of("id", Site.newId(), "text", "first");
        String id = alice.add(post, body);
        alice.edit(post, id, "second").is(200);

        assertThat(alice.call("POST", comments(post), body).is(200).get("text").asText())
                .isEqualTo("second");
        alice.delete(post, id).is(204);
        assertThat(alice.call("POST", comments(post), body)
                        .is(200)
                        .get("status")
                        .asText())
                .isEqualTo("deleted");
        assertThat(reader.count(post)).isZero();
    }

    @Test
    void idIsUniqueWithinItsPostAndOnlyApplicationChoosesIds() {
        String sent = Site.newId();
        Map<String, String> body = Map.of("id", sent, "text", "twin");
        assertThat(List.of(sent, alice.add(post, body), alice.add("another", body), bob.add(post, body)))
                .doesNotHaveDuplicates();

        assertThat(site.as(node, "alice", "posts:write").add(post, body)).isEqualTo(sent);
        site.as(node, "bob", "posts:write").call("POST", comments(post), body).isProblem(409, "conflict");
        assertThat(site.as(node, "bob", "posts:write").add("another", body)).isEqualTo(sent);
    }

    @Test
    void concurrentRequestsWithSameIdempotencyKeyCreateOneComment() {
        List<Response> responses = IntStream.range(0, 8)
                .mapToObj(i -> alice.send("POST", comments(post), Map.of("text", "once"), "Idempotency-Key", post))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();

        assertThat(responses).extracting(Response::status).containsOnlyOnce(201).containsOnly(200, 201);
        assertThat(reader.texts(post)).containsExactly("once");
        alice.call("POST", comments(post), Map.of("text", "other"), "Idempotency-Key", post)
                .isProblem(422, "idempotency-key-reused");
    }

    private static String idIn(Duration offset) {
        return Site.idAt(System.currentTimeMillis() + offset.toMillis());
    }

    @Test
    void applicationsIdFromSkewedClockIsRejected() {
        for (Duration off : List.of(Duration.ofMinutes(5), Duration.ofDays(-2))) {
            application
                    .call("POST", comments(post), Map.of("id", idIn(off), "text", "x"))
                    .isProblem(400, "bad-request");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-P400D", "-PT23H", "-PT2M", "PT50S", "P2D"})
    void commentWithAnIdFromAnotherTimeIsDatedOnArrivalAndWrittenOnce(Duration offset) {
        bob.comment(post, "before");
        Map<String, String> body = Map.of("id", idIn(offset), "text", "mine");
        long start = System.currentTimeMillis();

        List<Response> responses =
                IntStream.range(0, 4).mapToObj(i -> alice.send("POST", comments(post), body)).toList().stream()
                        .map(CompletableFuture::join)
                        .toList();

        assertThat(responses).extracting(Response::status).containsOnlyOnce(201).containsOnly(200, 201);
        JsonNode made = responses.get(0).json();
        assertThat(Instant.parse(made.get("at").asText()).toEpochMilli()).isBetween(start, System.currentTimeMillis());
        bob.comment(post, "after");
        assertThat(reader.texts(post)).containsExactly("before", "mine", "after");
        alice.edit(post, made.get("id").asText(), "edited").is(200);
        alice.delete(post, made.get("id").asText()).is(204);
        alice.call("POST", comments(post), body).is(200);
        assertThat(reader.texts(post)).containsExactly("before", "after");
    }

    @Test
    void replyIsNeverDatedBeforeItsParent() {
        String top = application.add(post, Map.of("id", idIn(Duration.ofSeconds(30)), "text", "ahead"));
        List<String> thread = new ArrayList<>(List.of(top, bob.reply(post, top, "without an id")));
        for (UserClient user : List.of(bob, application)) {
            for (Duration offset : List.of(Duration.ofHours(-23), Duration.ofSeconds(-20))) {
                Map<String, String> body =
                        Map.of("id", idIn(offset), "text", "x", "parent", thread.get(thread.size() - 1));
                thread.add(user.add(post, body));
                assertThat(user.call("POST", comments(post), body).is(200).get("id"))
                        .hasToString('"' + thread.get(thread.size() - 1) + '"');
            }
        }

        assertThat(thread).isSorted();
        assertThat(reader.get(comments(post) + "/" + top + "/replies?limit=10").findValuesAsText("id"))
                .isEqualTo(thread.subList(1, thread.size()));
    }

    @Test
    void onlyAuthorCanEditAndOnlyWithinEditWindow() {
        String id = alice.comment(post, "tpyo");
        String old = application.add(
                post,
                Map.of(
                        "id",
                        Site.idAt(System.currentTimeMillis()
                                - Duration.ofMinutes(16).toMillis()),
                        "text",
                        "old"));

        bob.edit(post, id, "mine").isProblem(403, "not-allowed");
        alice.edit(post, old, "late").isProblem(403, "not-allowed");
        assertThat(alice.edit(post, id, "typo").is(200).has("edited_at")).isTrue();
        assertThat(reader.texts(post)).containsExactly("old", "typo");
    }

    @Test
    void commentAuthorOrPostAuthorCanDelete() {
        String one = alice.comment(post, "one");
        String two = alice.comment(post, "two");

        bob.delete(post, one).isProblem(403, "not-allowed");
        alice.delete(post, one).is(204);
        alice.delete(post, one).is(204);
        author.delete(post, two).is(204);

        alice.edit(post, one, "back").isProblem(404, "not-found");
        assertThat(alice.texts(post)).isEmpty();
    }

    @Test
    void deletedReplyIsNoLongerMentioned() {
        String top = alice.comment(post, "top");
        String first = bob.reply(post, top, "1");
        alice.reply(post, first, "2");

        bob.delete(post, first).is(204);

        JsonNode page = reader.get(comments(post) + "/" + top + "/replies");
        assertThat(textsIn(page)).containsExactly("2");
        assertThat(page.toString()).doesNotContain("bob");
    }

    @Test
    void replyToReplyJoinsThreadAndMentionsItsAuthor() {
        String top = alice.comment(post, "top");
        String first = bob.reply(post, top, "1");
        for (String text : List.of("2", "3", "4")) {
            alice.reply(post, first, text);
        }

        JsonNode page = reader.get(comments(post) + "/" + top + "/replies");
        assertThat(textsIn(page)).containsExactly("1", "2", "3");
        assertThat(page.at("/comments/0").has("mention")).isFalse();
        assertThat(page.at("/comments/1/mention").asText()).isEqualTo("bob");
        assertThat(page.at("/comments/1/parent").asText()).isEqualTo(top);
        assertThat(textsIn(reader.get(comments(post) + "/" + top + "/replies?cursor="
                        + page.get("next_cursor").asText())))
                .containsExactly("4");
        assertThat(reader.get(comments(post)).at("/comments/0/replies").asLong())
                .isEqualTo(4);
        assertThat(reader.count(post)).isEqualTo(5);
    }

    @Test
    void commentCannotBeReachedThroughAnotherPost() {
        String top = alice.comment(post, "top");
        String reply = alice.reply(post, top, "reply");
        String own = site.post(node, "bob");

        for (String id : List.of(top, reply)) {
            bob.delete(own, id).isProblem(404, "not-found");
            bob.call("POST", comments(own), Map.of("text", "x", "parent", id)).isProblem(404, "not-found");
        }
    }

    @Test
    void deletedParentLeavesMarkerOrHidesThread() {
        String top = alice.comment(post, "top");
        String reply = bob.reply(post, top, "reply");
        alice.delete(post, top).is(204);

        JsonNode page = reader.get(comments(post));
        assertThat(textsIn(page)).containsExactly("deleted");
        assertThat(page.toString()).doesNotContain("alice");
        assertThat(page.get("count").asLong()).isOne();
        assertThat(textsIn(reader.get(comments(post) + "/" + top + "/replies"))).containsExactly("reply");

        author.call("PUT", "/v1/posts/" + post + "/comment-settings", Map.of("deleted", "hide"))
                .is(200);
        assertThat(reader.texts(post)).isEmpty();
        reader.call("GET", comments(post) + "/" + top + "/replies").is(404);
        reader.call("GET", comments(post) + "/" + reply).is(404);
    }

    @Test
    void commentLikesAreCountedButNotListedAsLikedPosts() {
        String id = alice.comment(post, "good");
        UserClient fan = site.as(node, "fan-" + id);
        fan.call("PUT", comments(post) + "/" + id + "/like").is(201);

        JsonNode comment = fan.get(comments(post) + "/" + id);
        assertThat(comment.get("likes").asLong()).isEqualTo(1);
        assertThat(comment.get("liked").asBoolean()).isTrue();
        assertThat(fan.get("/v1/me/likes").get("likes")).isEmpty();
        fan.call("PUT", comments(post) + "/" + Site.newId() + "/like").is(404);
    }

    @Test
    void firstPageListsPinsThenOwnCommentsThenTopRanked() {
        String liked = alice.comment(post, "liked");
        String responded = alice.comment(post, "answered");
        String pinned = alice.comment(post, "pinned");
        bob.comment(post, "by bob");
        IntStream.range(0, 6).forEach(i -> alice.comment(post, "plain " + i));
        // The ranking is cached before the points arrive, so only a refresh can move the old comments to the top.
        reader.get(comments(post));
        IntStream.range(0, 2)
                .forEach(i -> site.as(node, "u" + i)
                        .call("PUT", comments(post) + "/" + liked + "/like")
                        .is(201));
        author.reply(post, responded, "thanks");
        bob.call("PUT", comments(post) + "/" + pinned + "/pin").is(403);
        author.call("PUT", comments(post) + "/" + pinned + "/pin").is(204);

        eventually(() -> assertThat(textsIn(reader.get(comments(post) + "?limit=4")))
                .containsExactly("pinned", "answered", "liked", "plain 5"));
        assertThat(textsIn(bob.get(comments(post) + "?limit=3"))).containsExactly("pinned", "by bob", "answered");
        assertThat(textsIn(reader.get(comments(post) + "?limit=4&follows=bob")))
                .containsExactly("pinned", "answered", "by bob", "liked");
        JsonNode feed = reader.get("/v1/likes?with=comments&posts=" + post).at("/posts/" + post);
        assertThat(textsIn(feed)).containsExactly("pinned", "answered");
        assertThat(feed.get("comment_count").asLong()).isEqualTo(11);
    }

    @Test
    void scoreHalvesEveryTwelveHours() {
        String old = application.add(
                post,
                Map.of(
                        "id",
                        Site.idAt(System.currentTimeMillis()
                                - Duration.ofHours(18).toMillis()),
                        "text",
                        "old"));
        alice.comment(post, "new");

        bob.call("PUT", comments(post) + "/" + old + "/like").is(201);
        assertThat(textsIn(reader.get(comments(post)))).containsExactly("new", "old");
        alice.call("PUT", comments(post) + "/" + old + "/like").is(201);
        assertThat(textsIn(reader.get(comments(post)))).containsExactly("old", "new");
    }

    @Test
    void postAllowsThreePinsAndDeletionFreesOne() {
        List<String> ids = IntStream.range(0, 6)
                .mapToObj(i -> alice.comment(post, "c" + i))
                .toList();
        List<Response> responses =
                ids.stream()
                        .map(id -> author.send("PUT", comments(post) + "/" + id + "/pin", Map.of()))
                        .toList()
                        .stream()
                        .map(CompletableFuture::join)
                        .toList();
        List<Integer> statuses = responses.stream().map(Response::status).toList();
        assertThat(statuses).containsExactlyInAnyOrder(204, 204, 204, 409, 409, 409);

        alice.delete(post, ids.get(statuses.indexOf(204))).is(204);
        author.call("PUT", comments(post) + "/" + ids.get(statuses.indexOf(409)) + "/pin")
                .is(204);
    }

    @Test
    void previewShowsFirstCommentsImmediatelyAndOmitsDeletedOnes() {
        String feed = "/v1/likes?with=comments,reactions,relations&posts=" + post;
        String first = alice.comment(post, "first");
        assertThat(textsIn(reader.get(feed).at("/posts/" + post))).containsExactly("first");
        alice.comment(post, "second");
        assertThat(textsIn(reader.get(feed).at("/posts/" + post))).containsExactlyInAnyOrder("first", "second");
        alice.delete(post, first).is(204);
        assertThat(textsIn(reader.get(feed).at("/posts/" + post))).containsExactly("second");
    }
}
