package dev.likewise.node.feature.comments;

import static dev.likewise.node.feature.comments.Site.comments;
import static dev.likewise.node.feature.comments.Site.eventually;
import static dev.likewise.node.feature.comments.Site.review;
import static dev.likewise.node.feature.comments.Site.textsIn;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.Comment;
import dev.likewise.node.Node;
import dev.likewise.node.feature.comments.Site.Response;
import dev.likewise.node.feature.comments.Site.UserClient;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests comments across two regions, one of which has two nodes, on a post whose comments are spread over shards. */
@Slow
class CommentsInRegionsTest {
    private static Site site;
    private static Node us;
    private static Node sibling;
    private static Node eu;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        site = new Site(dir);
        us = site.start("us", "us-1", config -> config.with("spread", "2"));
        sibling = site.start("us", "us-2", config -> config.with("spread", "2"));
        eu = site.start("eu", "eu-1", config -> config.with("spread", "2"));
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    private final String post = site.post(us, "owner");

    private static void duringPartition(Runnable work) {
        site.cluster.awaitConverged();
        Site.partition(eu, "us");
        try {
            work.run();
        } finally {
            Site.heal(eu, "us");
        }
        site.cluster.awaitConverged();
    }

    private void everywhere(long count, String... texts) {
        for (Node node : List.of(us, sibling, eu)) {
            eventually(() -> {
                assertThat(site.as(node, "").texts(post)).containsExactly(texts);
                assertThat(site.as(node, "").count(post)).isEqualTo(count);
            });
        }
    }

    @Test
    void repliesToACommentThatAnotherRegionHidesAreNotCounted() {
        String id = site.as(us, "alice").comment(post, "first");
        everywhere(1, "first");

        duringPartition(() -> {
            site.as(us, "mod", "moderate").moderate(post, id, "filtered").is(200);
            site.as(eu, "bob").reply(post, id, "one");
            site.as(eu, "cy").reply(post, id, "two");
            assertThat(site.as(eu, "").count(post)).isEqualTo(3);
        });
        everywhere(0);

        site.as(sibling, "mod", "moderate").moderate(post, id, "visible").is(200);
        everywhere(3, "first");
    }

    @Test
    void banStopsLikesInAnotherRegionAlsoAfterARestart(@TempDir Path dir) throws IOException {
        try (Site own = new Site(dir)) {
            own.as(own.start("us"), "mod", "moderate")
                    .call("PUT", "/v1/moderation/bans/troll")
                    .is(200);
            for (int run = 0; run < 2; run++) {
                own.as(own.start("eu"), "troll")
                        .call("POST", "/v1/posts/p/likes")
                        .isProblem(403, "banned");
                own.cluster.stop("eu");
            }
        }
    }

    @Test
    void deletionWinsOverLaterReplyEditAndApprovalInAnotherRegion() {
        String id = site.as(us, "alice").comment(post, "first");
        everywhere(1, "first");

        duringPartition(() -> {
            site.as(us, "alice").delete(post, id).is(204);
            site.as(eu, "bob").reply(post, id, "answer");
            site.as(eu, "alice").edit(post, id, "edited").is(200);
            site.as(eu, "mod", "moderate").moderate(post, id, "visible").is(200);
        });

        everywhere(1, "deleted");
        assertThat(textsIn(site.as(us, "").get(comments(post) + "/" + id + "/replies")))
                .containsExactly("answer");
    }

    @Test
    void reportOutlivesAConcurrentDeletionUntilItsAuthorIsErased() {
        String id = site.as(us, "abuser").comment(post, "a threat");
        duringPartition(() -> {
            site.as(eu, "victim")
                    .call("POST", comments(post) + "/" + id + "/reports")
                    .is(204);
            site.as(us, "abuser").delete(post, id).is(204);
        });
        everywhere(0);
        for (Node node : List.of(us, sibling, eu)) {
            assertThat(site.as(node, "mod", "moderate")
                            .get("/v1/moderation/queue")
                            .toString())
                    .contains(id, "abuser", "a threat");
        }

        site.as(us, "")
                .call("POST", "/v1/admin/erasures", Map.of("users", List.of("abuser")))
                .is(200);

        for (Node node : List.of(us, sibling, eu)) {
            UserClient moderator = site.as(node, "mod", "moderate");
            eventually(() -> {
                assertThat(moderator.get("/v1/moderation/queue").toString()).doesNotContain(id);
                assertThat(moderator.get(review(post, id)).toString()).doesNotContain("abuser", "a threat");
            });
        }
    }

    @Test
    void banReachesAllRegionsAfterThePartitionAndSoDoesItsLift() {
        String ban = "/v1/moderation/bans/spammer";
        duringPartition(() -> {
            site.as(us, "mod", "moderate").call("PUT", ban).is(200);
            site.as(us, "spammer").tryComment(post, "rejected").isProblem(403, "banned");
            site.as(eu, "spammer").comment(post, "concurrent");
        });
        for (Node node : List.of(us, sibling, eu)) {
            site.as(node, "spammer").tryComment(post, "rejected").isProblem(403, "banned");
            assertThat(site.as(node, "mod", "moderate")
                            .get("/v1/moderation/comments?limit=1")
                            .findValuesAsText("text"))
                    .containsExactly("concurrent");
        }

        duringPartition(() -> site.as(eu, "mod", "moderate").call("DELETE", ban).is(204));

        site.as(us, "spammer").comment(post, "back");
        everywhere(2, "concurrent", "back");
    }

    @Test
    void laterReleaseInAnotherRegionDoesNotUndoVerdict() {
        String id = site.as(us, "alice").comment(post, "spam");
        site.as(us, "mod", "moderate").moderate(post, id, "pending").is(200);
        duringPartition(() -> {
            site.as(us, "mod", "moderate").moderate(post, id, "filtered").is(200);
            site.as(eu, "filter", "moderate")
                    .call(
                            "PUT",
                            comments(post) + "/" + id + "/status",
                            Map.of("status", "visible", "version", Comment.versionOf("spam"), "if_pending", true))
                    .is(200);
        });
        everywhere(0);
    }

    @Test
    void editInAnotherRegionDoesNotUndoVerdict() {
        String id = site.as(us, "alice").comment(post, "spam");

        duringPartition(() -> {
            site.as(us, "mod", "moderate").moderate(post, id, "filtered").is(200);
            site.as(eu, "alice").edit(post, id, "more spam").is(200);
        });

        everywhere(0);
    }

    @Test
    void verdictPublishesOnlyReviewedTextAndWinsOverLaterApproval() {
        String edited = site.as(us, "alice").comment(post, "harmless");
        site.as(us, "owner")
                .call("PUT", "/v1/posts/" + post + "/comment-settings", Map.of("approve_first", true))
                .is(200);
        String restricted = site.as(us, "bob").comment(post, "rude");

        duringPartition(() -> {
            site.as(eu, "alice").edit(post, edited, "unseen").is(200);
            site.as(us, "mod", "moderate").moderate(post, edited, "visible").is(200);
            site.as(us, "mod", "moderate")
                    .moderate(post, restricted, "restricted")
                    .is(200);
            site.as(eu, "owner").moderate(post, restricted, "visible").is(200);
        });

        everywhere(1, "harmless");
        site.as(eu, "owner").moderate(post, restricted, "visible").is(403);
    }

    @Test
    void retryInAnotherRegionCreatesNoDuplicateAndKeepsEdit() {
        Map<String, String> body = Map.of("id", Site.newId(), "text", "once");

        duringPartition(() -> {
            String id = site.as(us, "alice").add(post, body);
            site.as(us, "alice").edit(post, id, "edited").is(200);
            site.as(eu, "alice").call("POST", comments(post), body).is(201);
        });

        everywhere(1, "edited");
    }

    @Test
    void retryFromAWrongClockCreatesNoDuplicateInAnotherRegion() {
        Map<String, String> body = Map.of("id", Site.idAt(System.currentTimeMillis() - 3_600_000), "text", "once");
        String id = site.as(us, "alice").add(post, body);
        site.cluster.awaitConverged();

        JsonNode again = site.as(eu, "alice").call("POST", comments(post), body).is(200);

        assertThat(again.get("id").asText()).isEqualTo(id);
        everywhere(1, "once");
    }

    @Test
    void commentCannotBeHijackedByReusingItsIdInAnotherRegion() {
        duringPartition(() -> {
            String id = site.as(us, "alice").comment(post, "mine");
            UserClient thief = site.as(eu, "eve");
            thief.delete(post, thief.add(post, Map.of("id", id, "text", "stolen")))
                    .is(204);
        });

        everywhere(1, "mine");
    }

    @Test
    void sessionCarriesOwnReactionAndDeletionAcrossPartition() {
        String old = site.as(us, "alice").comment(post, "old");
        site.as(us, "alice").call("POST", "/v1/posts/" + post + "/likes").is(201);

        duringPartition(() -> {
            UserClient here = site.as(us, "alice");
            UserClient there = site.as(eu, "alice");
            String header = "Likewise-Session";
            Response added = here.call(
                    "POST",
                    comments(post),
                    Map.of("text", "new"),
                    header,
                    here.delete(post, old).session());
            String session = here.call(
                            "POST", "/v1/posts/" + post + "/likes", Map.of("reaction", "😂"), header, added.session())
                    .session();

            assertThat(textsIn(there.get(comments(post), header, session))).isEmpty();
            assertThat(there.texts(post)).containsExactly("old");
            there.call("DELETE", comments(post) + "/" + added.json().get("id").asText(), Map.of(), header, session)
                    .isProblem(503, "not-readable");
            assertThat(there.get("/v1/posts/" + post + "/likes?with=reactions", header, session)
                            .get("reactions")
                            .toString())
                    .isEqualTo("{\"😂\":1}");
            // A plain like keeps the reaction, although in this region it exists only in the session.
            assertThat(there.call("POST", "/v1/posts/" + post + "/likes", Map.of(), header, session)
                            .is(200)
                            .get("mine")
                            .toString())
                    .isEqualTo("[\"😂\"]");
        });
    }

    @Test
    void reactionsFromBothSidesOfPartitionCountEachUserOnce() {
        duringPartition(() -> IntStream.range(0, 12).forEach(i -> {
            // Half of the users have the region's other node as their home node.
            JsonNode response = site.as(us, "u" + i)
                    .call("POST", "/v1/posts/" + post + "/likes", Map.of("reaction", "❤️"))
                    .is(201);
            assertThat(response.get("mine").toString()).isEqualTo("[\"❤️\"]");
            assertThat(response.at("/reactions/❤️").asLong()).isPositive();
            if (i % 3 == 0) {
                site.as(eu, "u" + i)
                        .call("POST", "/v1/posts/" + post + "/likes", Map.of("reaction", "😮"))
                        .is(201);
            }
        }));

        for (Node node : List.of(us, sibling, eu)) {
            eventually(() -> {
                JsonNode read = site.as(node, "").get("/v1/posts/" + post + "/likes?with=reactions");
                assertThat(read.get("count").asLong()).isEqualTo(12);
                assertThat(read.get("reactions").toString()).isEqualTo("{\"❤️\":8,\"😮\":4}");
            });
        }
    }

    @Test
    void writesConcurrentWithABlockAreHiddenEverywhereAfterThePartition() {
        duringPartition(() -> {
            site.as(us, "owner").call("PUT", "/v1/me/blocked/troll").is(204);
            site.as(us, "troll").comment(post, "after the block");
            site.as(eu, "troll").comment(post, "concurrent");
            site.as(us, "troll").call("POST", "/v1/posts/" + post + "/likes").is(201);
            site.as(eu, "troll").call("POST", "/v1/posts/" + post + "/likes").is(201);
            assertThat(site.as(eu, "").texts(post)).containsExactly("concurrent");
        });

        everywhere(1);
        for (Node node : List.of(us, sibling, eu)) {
            assertThat(site.as(node, "alice")
                            .get("/v1/posts/" + post + "/likers")
                            .get("likers"))
                    .isEmpty();
            eventually(() -> assertThat(site.as(node, "")
                            .get("/v1/posts/" + post + "/likes")
                            .get("count")
                            .asInt())
                    .isOne());
        }
    }
}
