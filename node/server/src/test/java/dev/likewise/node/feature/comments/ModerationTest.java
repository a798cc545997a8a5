package dev.likewise.node.feature.comments;

import static dev.likewise.node.feature.comments.Site.comments;
import static dev.likewise.node.feature.comments.Site.review;
import static dev.likewise.node.feature.comments.Site.textsIn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Node;
import dev.likewise.node.ThroughGateway;
import dev.likewise.node.feature.comments.Site.UserClient;
import dev.likewise.replication.store.ShardReader.PresentElement;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests permissions to comment, the visibility of comments, and moderation. */
class ModerationTest extends SingleNodeFixture {
    private final UserClient moderator = site.as(node, "mod", "moderate");

    private void settings(Map<String, ?> settings) {
        author.call("PUT", "/v1/posts/" + post + "/comment-settings", settings).is(200);
    }

    /** Returns the queue entries that belong to this test's post. */
    private List<JsonNode> queue() {
        return moderator
                .get("/v1/moderation/queue?limit=50")
                .get("comments")
                .valueStream()
                .filter(one -> one.get("post").asText().equals(post))
                .toList();
    }

    @Test
    void hiddenCommentIsNotCountedButRemainsVisibleToItsAuthor() {
        String id = alice.comment(post, "hm");
        alice.moderate(post, id, "filtered").isProblem(403, "insufficient-scope");

        for (String status : List.of("pending", "filtered", "restricted")) {
            moderator.moderate(post, id, status).is(200);
            assertThat(reader.count(post)).isZero();
            assertThat(alice.texts(post)).containsExactly("hm");
            assertThat(textsIn(alice.get(comments(post)))).containsExactly("hm");
            assertThat(textsIn(bob.get(comments(post)))).isEmpty();
            assertThat(author.texts(post)).hasSize(status.equals("restricted") ? 1 : 0);
            bob.call("GET", comments(post) + "/" + id).is(404);
            bob.delete(post, id).is(404);
            bob.call("POST", comments(post), Map.of("text", "x", "parent", id)).is(404);
            assertThat(alice.get("/v1/likes?with=comments&posts=" + post).toString())
                    .doesNotContain(id);
        }
        moderator.moderate(post, id, "visible").is(200);
        assertThat(bob.count(post)).isEqualTo(1);
    }

    @Test
    void deletionIsFinal() {
        String id = alice.comment(post, "gone");
        assertThat(moderator.moderate(post, id, "deleted").is(200).has("text")).isFalse();
        moderator.moderate(post, id, "visible").isProblem(409, "conflict");
    }

    @Test
    void onlyTheAuthorClosesAPost() {
        bob.call("PUT", "/v1/posts/" + post + "/comment-settings", Map.of("comments", "off"))
                .is(403);
        settings(Map.of("comments", "off"));

        alice.tryComment(post, "x").isProblem(403, "comments-closed");
    }

    @Test
    void followerStatusComesFromTokenOrApplication() {
        settings(Map.of("comments", "followers"));
        Map<String, ?> vouched = Map.of("text", "x", "follower", true);

        alice.tryComment(post, "x").isProblem(403, "comments-closed");
        alice.call("POST", comments(post), vouched).isProblem(403, "insufficient-scope");
        site.as(node, "alice", "follows:another").tryComment(post, "x").is(403);
        site.as(node, "alice", "follows:" + owner).comment(post, "x");
        site.as(node, "alice", "posts:write")
                .call("POST", comments(post), vouched)
                .is(201);
        author.comment(post, "x");
    }

    @Test
    void followerStatusComesFromTheRelation() {
        settings(Map.of("comments", "followers"));
        String follow = "/v1/me/relations/follows/" + owner;

        // Behind a gateway, these users are in different cells.
        for (int i = 0; i < 8; i++) {
            UserClient fan = site.as(node, "follower" + i);
            fan.call("PUT", follow).is(201);
            fan.comment(post, "x");
            fan.call("DELETE", follow).is(200);
            fan.tryComment(post, "x").isProblem(403, "comments-closed");
        }
    }

    @Test
    void hiddenWordsFilterCommentsAndEditsAndEditingCannotUnhide() {
        author.call("PUT", "/v1/me/hidden-words", Map.of("words", List.of("spam")))
                .is(200);
        String disguised = alice.comment(post, "buy ＳＰＡＭ");
        String sneaky = bob.comment(post, "fine");
        author.comment(post, "no spam, please");

        assertThat(bob.edit(post, sneaky, "sp\u0430m").is(200).get("status").asText())
                .isEqualTo("filtered");
        alice.edit(post, disguised, "clean").isProblem(403, "not-allowed");
        assertThat(reader.texts(post)).containsExactly("no spam, please");
        assertThat(queue()).hasSize(2);
    }

    @Test
    void postAuthorCanApproveOnlyRestrictedComments() {
        author.call("PUT", "/v1/me/restricted/bob").is(204);
        String restricted = bob.comment(post, "restricted");
        settings(Map.of("approve_first", true));
        String filtered = alice.comment(post, "filtered");
        assertThat(reader.count(post)).isZero();
        moderator.moderate(post, filtered, "filtered").is(200);

        bob.moderate(post, restricted, "visible").is(403);
        author.moderate(post, filtered, "visible").is(404);
        author.moderate(post, restricted, "visible").is(200);
        assertThat(reader.texts(post)).containsExactly("restricted");
    }

    @Test
    void reportQueuesCommentOnceAndVerdictDequeuesIt() {
        String id = alice.reply(post, alice.comment(post, "top"), "rude");
        String reports = comments(post) + "/" + id + "/reports";
        bob.call("POST", reports, Map.of("reason", "rude")).is(204);
        bob.call("POST", reports, Map.of("reason", "rude")).is(204);
        author.call("POST", reports).is(204);

        bob.call("GET", "/v1/moderation/queue").is(403);
        assertThat(queue()).singleElement().satisfies(entry -> {
            assertThat(entry.get("reports").asLong()).isEqualTo(2);
            assertThat(entry.get("reasons").toString()).isEqualTo("[\"rude\"]");
        });
        moderator
                .call(
                        "PUT",
                        "/v1/moderation/comments/" + id + "/status?post=" + post,
                        Map.of("status", "visible", "version", Comment.versionOf("rude")))
                .is(200);
        bob.call("POST", reports).is(204);
        assertThat(queue()).isEmpty();
        moderator.moderate(post, id, "pending").is(200);
        assertThat(queue()).hasSize(1);
    }

    @Test
    void filteredCommentLeavesTheQueueWithALockingVerdict() {
        author.call("PUT", "/v1/me/hidden-words", Map.of("words", List.of("spam")))
                .is(200);
        String id = alice.comment(post, "spam");
        Map<String, ?> release = Map.of("status", "filtered", "version", Comment.versionOf("spam"), "locked", false);

        moderator.call("PUT", comments(post) + "/" + id + "/status", release).is(200);
        assertThat(queue()).hasSize(1);
        assertThat(moderator
                        .moderate(post, id, "filtered")
                        .is(200)
                        .get("locked")
                        .asBoolean())
                .isTrue();
        assertThat(queue()).isEmpty();
    }

    @Test
    void queuePagesListEachCommentOnceAndOldestFirst() {
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String id = alice.comment(post, "first");
            report(bob, id);
            alice.edit(post, id, "second").is(200);
            report(bob, id);
            moderator.moderate(post, id, "pending").is(200);
            ids.add(id);
        }

        List<String> listed = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page = moderator.get("/v1/moderation/queue?limit=1" + cursor);
            page.get("comments").forEach(comment -> listed.add(comment.get("id").asText()));
            cursor = page.hasNonNull("next_cursor")
                    ? "&cursor=" + page.get("next_cursor").asText()
                    : "";
        } while (!cursor.isEmpty());

        assertThat(listed).filteredOn(ids::contains).isEqualTo(ids);
    }

    @Test
    void hiddenCommentFreesItsPinAndLosesItToTheNextOne() {
        author.call("PUT", "/v1/me/hidden-words", Map.of("words", List.of("spam")))
                .is(200);
        List<String> ids = Stream.of("1", "2", "3", "4")
                .map(text -> alice.comment(post, text))
                .toList();
        ids.subList(0, 3)
                .forEach(id ->
                        author.call("PUT", comments(post) + "/" + id + "/pin").is(204));
        author.call("PUT", comments(post) + "/" + ids.get(3) + "/pin").is(409);

        alice.edit(post, ids.get(0), "spam").is(200);

        author.call("PUT", comments(post) + "/" + ids.get(3) + "/pin").is(204);
        assertThat(moderator.moderate(post, ids.get(0), "visible").is(200).has("pinned"))
                .isFalse();
    }

    private void report(UserClient reporter, String id) {
        reporter.call("POST", comments(post) + "/" + id + "/reports").is(204);
    }

    private List<String> reportedTexts() {
        assertThat(queue()).hasSize(1);
        return queue().get(0)
                .get("reported_texts")
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    private List<PresentElement> storedCopies(String id) {
        return ThroughGateway.cellOf(node, post).reads().elementsAfter(Subject.reportedTexts(post, id), "", 100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"visible", "deleted"})
    void verdictClosesNoReportThatItsModeratorHasNotRead(String status) {
        String id = alice.comment(post, "harmless");
        report(bob, id);
        String read = queue().get(0).get("version").asText();
        alice.edit(post, id, "threat").is(200);
        report(author, id);
        if (status.equals("deleted")) {
            alice.call("DELETE", comments(post) + "/" + id).is(204);
        } else {
            alice.edit(post, id, "harmless").is(200);
        }

        moderator.moderate(post, id, status, read).is(200);

        assertThat(queue().toString()).contains("threat");
        moderator
                .moderate(post, id, status, queue().get(0).get("version").asText())
                .is(200);
        assertThat(queue()).isEmpty();
    }

    @Test
    void verdictOnStaleVersionIsRejected() {
        author.call("PUT", "/v1/me/hidden-words", Map.of("words", List.of("spam")))
                .is(200);
        String id = alice.comment(post, "harmless");
        report(bob, id);
        String read = queue().get(0).get("version").asText();
        alice.edit(post, id, "spam").is(200);

        for (String status : List.of("visible", "deleted")) {
            moderator.moderate(post, id, status, read).isProblem(409, "conflict");
            moderator
                    .call(
                            "PUT",
                            "/v1/moderation/comments/" + id + "/status?post=" + post,
                            Map.of("status", status, "version", read))
                    .isProblem(409, "conflict");
        }
        moderator
                .call("PUT", comments(post) + "/" + id + "/status", Map.of("status", "visible"))
                .is(400);

        assertThat(reader.texts(post)).isEmpty();
        assertThat(reportedTexts()).containsExactly("harmless");
        moderator
                .moderate(post, id, "visible", queue().get(0).get("version").asText())
                .is(200);
        assertThat(reader.texts(post)).containsExactly("spam");
    }

    @Test
    void approvalOfStaleVersionIsRejected() {
        settings(Map.of("approve_first", true));
        String id = alice.comment(post, "harmless");
        String read = author.get(comments(post) + "/" + id).get("version").asText();
        moderator.moderate(post, id, "visible").is(200);
        alice.edit(post, id, "rude").is(200);

        author.moderate(post, id, "visible", read).isProblem(409, "conflict");

        assertThat(reader.texts(post)).isEmpty();
        author.moderate(post, id, "visible").is(200);
        assertThat(reader.texts(post)).containsExactly("rude");
    }

    @Test
    void postAuthorCannotPublishCommentRestrictedByModerator() {
        String id = alice.comment(post, "rude");
        assertThat(moderator
                        .moderate(post, id, "restricted")
                        .is(200)
                        .get("locked")
                        .asBoolean())
                .isTrue();

        author.moderate(post, id, "visible").isProblem(403, "not-allowed");

        assertThat(reader.texts(post)).isEmpty();
        Map<String, ?> referral = Map.of("status", "restricted", "version", Comment.versionOf("rude"), "locked", false);
        author.call("PUT", comments(post) + "/" + id + "/status", referral).isProblem(403, "insufficient-scope");
        moderator.call("PUT", comments(post) + "/" + id + "/status", referral).is(200);
        author.moderate(post, id, "visible").is(200);
        assertThat(reader.texts(post)).containsExactly("rude");
    }

    @Test
    void editAllowsNewReportEvenIfItRestoresReportedText() {
        String id = alice.comment(post, "rude");
        report(bob, id);
        alice.edit(post, id, "polite").is(200);
        assertThat(reportedTexts()).containsExactly("rude");
        moderator.moderate(post, id, "visible").is(200);
        assertThat(storedCopies(id)).isEmpty();

        alice.edit(post, id, "rude").is(200);
        report(bob, id);

        assertThat(queue())
                .singleElement()
                .satisfies(entry -> assertThat(entry.get("reports").asLong()).isOne());
    }

    @Test
    void reportsOfHarmlessVersionsDoNotDisplaceTheTextOfALaterReport() {
        String id = alice.comment(post, "first");
        report(bob, id);
        report(author, id);
        assertThat(storedCopies(id)).hasSize(1);
        for (int i = 0; i < CommentWrites.REPORTED_TEXTS_REVIEWED + 1; i++) {
            alice.edit(post, id, "edit " + i).is(200);
            report(bob, id);
        }
        alice.edit(post, id, "a threat").is(200);
        report(author, id);
        alice.edit(post, id, "kind words").is(200);

        List<String> reviewed = new ArrayList<>();
        for (int verdict = 0; verdict < 2; verdict++) {
            reviewed.addAll(reportedTexts());
            moderator.moderate(post, id, "visible").is(200);
        }

        assertThat(reviewed).contains("first", "a threat").hasSize(CommentWrites.REPORTED_TEXTS_REVIEWED + 3);
        assertThat(queue()).isEmpty();
        assertThat(storedCopies(id)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"commenter", "post author", "filter service"})
    void onlyAModeratorClosesTheReportsOfADeletedComment(String deleter) {
        String top = alice.comment(post, "top");
        String id = alice.reply(post, top, "a threat");
        String path = comments(post) + "/" + id;
        bob.call("POST", path + "/reports", Map.of("reason", "afraid")).is(204);

        if (deleter.equals("filter service")) {
            moderator.moderate(post, id, "pending").is(200);
            Map<String, ?> release =
                    Map.of("status", "deleted", "version", Comment.versionOf("a threat"), "if_pending", true);
            moderator.call("PUT", path + "/status", release).is(200);
        } else {
            (deleter.equals("commenter") ? alice : author).delete(post, id).is(204);
        }
        bob.delete(post, id).is(204);
        moderator.delete(post, top).is(204);

        assertThat(queue()).singleElement().satisfies(entry -> {
            assertThat(entry.get("status").asText()).isEqualTo("deleted");
            assertThat(entry.get("author").asText()).isEqualTo("alice");
            assertThat(entry.get("text").asText()).isEqualTo("a threat");
            assertThat(entry.get("reasons").toString()).isEqualTo("[\"afraid\"]");
            assertThat(moderator.get(review(post, id))).isEqualTo(entry);
        });
        for (UserClient other : List.of(alice, bob, author, reader)) {
            for (String read : List.of(path, comments(post), comments(post) + "/" + top + "/replies")) {
                assertThat(other.call("GET", read).response().body()).doesNotContain("threat", "alice");
            }
        }
        moderator.moderate(post, id, "visible").isProblem(409, "conflict");
        assertThat(queue()).hasSize(1);

        moderator.moderate(post, id, "deleted").is(200);

        assertThat(queue()).isEmpty();
        assertThat(storedCopies(id)).isEmpty();
        assertThat(moderator.get(review(post, id)).toString()).doesNotContain("threat", "alice");
    }

    @Test
    void onlyModeratorCanReadHiddenCommentOutsideQueue() {
        String id = alice.comment(post, "hidden");
        moderator.moderate(post, id, "filtered").is(200);

        assertThat(moderator.get(review(post, id)).get("text").asText()).isEqualTo("hidden");
        author.call("GET", review(post, id)).isProblem(403, "insufficient-scope");
    }

    @Test
    void commentOfInvisibleCharactersIsRejected() {
        alice.tryComment(post, "\u3164\u200b\u00a0").isProblem(400, "bad-request");
        alice.tryComment(post, "\u2800\ufffc\u0301").isProblem(400, "bad-request");
    }

    @Test
    void commentsAreRateLimitedPerUserAndAddress(@TempDir Path dir) throws IOException {
        try (Site strict = new Site(dir)) {
            Node limited = strict.start("us", "us-1", config -> config.with("rate-comments", "2"));
            strict.as(limited, "a").comment("p", "1");
            strict.as(limited, "a").comment("p", "2");
            strict.as(limited, "a").tryComment("p", "3").isProblem(429, "too-many-requests");
            strict.as(limited, "b").comment("p", "3");
            // The address may send 24 at once, and gains another one every 2.5 s.
            AtomicInteger sent = new AtomicInteger(3);
            await().pollInterval(Duration.ofMillis(1))
                    .untilAsserted(() -> strict.as(limited, "u" + sent.incrementAndGet())
                            .tryComment("p", "4")
                            .isProblem(429, "too-many-requests"));
            assertThat(sent).hasValueBetween(24, 50);
            strict.as(limited, "a").call("POST", "/v1/posts/p/likes").is(201);
        }
    }

    @Test
    void hiddenWordsAreRateLimitedBySize(@TempDir Path dir) throws IOException {
        List<String> longest =
                IntStream.range(0, 99).mapToObj(i -> "x".repeat(97) + i).toList();
        try (Site strict = new Site(dir)) {
            Node limited = strict.start("us", "us-1", config -> config.with("rate-comments", "2"));
            Site.UserClient flooder = strict.as(limited, "a");
            flooder.call("PUT", "/v1/me/hidden-words", Map.of("words", longest)).is(200);
            flooder.call("PUT", "/v1/me/hidden-words", Map.of("words", longest)).is(200);
            flooder.call("PUT", "/v1/me/hidden-words", Map.of("words", longest)).isProblem(429, "too-many-requests");
            flooder.comment("p", "comments have their own limit");

            // Someone who adds one word at a time saves far more often, but sends little.
            for (int words = 1; words <= 20; words++) {
                strict.as(limited, "b")
                        .call("PUT", "/v1/me/hidden-words", Map.of("words", longest.subList(0, 1 + words / 3)))
                        .is(200);
            }
        }
    }
}
