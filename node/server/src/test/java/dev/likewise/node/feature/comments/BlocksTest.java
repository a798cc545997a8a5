package dev.likewise.node.feature.comments;

import static dev.likewise.node.feature.comments.Site.comments;
import static dev.likewise.node.feature.comments.Site.review;
import static dev.likewise.node.feature.comments.Site.textsIn;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.node.feature.comments.Site.Response;
import dev.likewise.node.feature.comments.Site.UserClient;
import dev.likewise.node.service.Visibility;
import dev.likewise.testkit.Slow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What a block hides from whom, and that the blocked user's responses do not change. */
@Slow
class BlocksTest extends SingleNodeFixture {
    private final UserClient troll = site.as(node, "troll");
    private final UserClient moderator = site.as(node, "mod", "moderate");

    /** A user who is not the post's author, and whose blocks affect no other test. */
    private final UserClient guest = site.as(node, "guest-" + Site.newId());

    private static void block(UserClient by, String user) {
        by.call("PUT", "/v1/me/blocked/" + user).is(204);
    }

    private static void unblock(UserClient by, String user) {
        by.call("DELETE", "/v1/me/blocked/" + user).is(204);
    }

    private JsonNode replies(UserClient viewer, String id) {
        return viewer.get(comments(post) + "/" + id + "/replies?limit=50");
    }

    @Test
    void blockedUserGetsTheSameResponsesAsWithoutTheBlock() {
        author.call("PUT", "/v1/me/hidden-words", Map.of("words", List.of("spam")))
                .is(200);
        List<String> expected = transcript(post);

        block(author, "troll");

        assertThat(transcript(site.post(node, owner))).containsExactlyElementsOf(expected);
    }

    @Test
    void pinsOfABlockedUserMakeRoomForOthers() {
        for (int i = 0; i < Discussion.PINS_MAX; i++) {
            author.call("PUT", comments(post) + "/" + troll.comment(post, "boo " + i) + "/pin")
                    .is(204);
        }
        String pin = comments(post) + "/" + guest.comment(post, "hello") + "/pin";
        author.call("PUT", pin).is(409);

        block(author, "troll");
        author.call("PUT", pin).is(204);

        unblock(author, "troll");
        assertThat(author.get(comments(post)).findValuesAsText("pinned")).containsOnlyOnce("true");
    }

    /** Makes every kind of write to a post, and returns the responses to them and to the reads that follow. */
    private List<String> transcript(String target) {
        String base = "/v1/posts/" + target;
        String thread = comments(target) + "/" + author.comment(target, "first");
        String parent = author.comment(target, "second");
        List<Response> responses = new ArrayList<>(List.of(troll.tryComment(target, "boo")));
        String own = responses.get(0).is(201).get("id").asText();
        responses.add(troll.edit(target, own, "hiss"));
        responses.add(troll.tryComment(target, "spam"));
        responses.add(troll.call("POST", comments(target), Map.of("text", "no", "parent", parent)));
        responses.add(troll.call("POST", comments(target), Map.of("text", "yes", "parent", own)));
        responses.add(troll.call("PUT", thread + "/like"));
        responses.add(troll.call("POST", thread + "/reports"));
        responses.add(troll.call("PUT", comments(target) + "/" + own + "/like"));
        responses.add(troll.call("PUT", comments(target) + "/" + parent + "/like"));
        responses.add(troll.call("POST", base + "/likes", Map.of("reaction", "😡")));
        responses.add(troll.call("PUT", "/v1/me/relations/shares/" + target));
        for (String read : List.of(
                "/likes?with=comments,reactions,relations",
                "/likers",
                "/comments",
                "/comments?sort=new",
                "/comments/" + own,
                "/comments/" + parent + "/replies")) {
            responses.add(troll.call("GET", base + read));
        }
        responses.add(troll.edit(target, own, "more spam"));
        responses.add(troll.delete(target, own));
        responses.add(troll.call("GET", base + "/comments?sort=old"));
        responses.add(troll.call("DELETE", base + "/likes"));
        assertThat(responses.stream().filter(response -> response.status() >= 300))
                .isEmpty();
        return responses.stream()
                .map(response -> response.status() + " "
                        + response.response().headers().map().keySet() + " "
                        + response.response()
                                .body()
                                .replaceAll("[0-9a-f]{8}-[0-9a-f-]{27}", "ID")
                                .replaceAll("\"(at|edited_at|as_of|version)\":\"[^\"]*\"", "$1")
                                .replace("\"as_of\":null", "as_of"))
                .toList();
    }

    @Test
    void commentDuringABlockIsNeverShownOrCountedForOthers() {
        block(author, "troll");
        String id = troll.comment(post, "boo");
        alice.comment(post, "nice");
        assertThat(author.get("/v1/me/blocked").get("users").toString()).isEqualTo("[\"troll\"]");
        unblock(author, "troll");
        troll.edit(post, id, "hiss").is(200);
        troll.comment(post, "sorry");

        for (UserClient viewer : List.of(author, alice, reader)) {
            assertThat(viewer.texts(post)).containsExactly("nice", "sorry");
            assertThat(viewer.count(post)).isEqualTo(2);
            viewer.call("GET", comments(post) + "/" + id).is(404);
        }
        assertThat(moderator.get(review(post, id)).get("status").asText()).isEqualTo("blocked");
    }

    @Test
    void authorsBlockHidesEarlierCommentsFromEverybodyUntilItEnds() {
        String top = alice.comment(post, "nice");
        bob.reply(post, troll.reply(post, top, "no"), "yes");
        author.call("PUT", comments(post) + "/" + troll.comment(post, "boo") + "/pin")
                .is(204);
        author.call("PUT", "/v1/me/restricted/troll").is(204);
        troll.comment(post, "waiting");

        block(author, "troll");

        for (UserClient viewer : List.of(author, alice, reader)) {
            assertThat(textsIn(viewer.get(comments(post)))).containsExactly("nice");
            assertThat(textsIn(viewer.get("/v1/posts/" + post + "/likes?with=comments")))
                    .containsExactly("nice");
            assertThat(replies(viewer, top).toString()).contains("yes").doesNotContain("troll");
        }
        assertThat(troll.texts(post)).containsExactly("nice", "boo", "waiting");
        unblock(author, "troll");
        assertThat(reader.texts(post)).containsExactly("nice", "boo");
    }

    @Test
    void previewFollowsTheBlocksOfANewAuthor() {
        String transferred = site.post(node, "alice");
        String preview = "/v1/posts/" + transferred + "/likes?with=comments";
        troll.comment(transferred, "boo");
        block(author, "troll");
        assertThat(textsIn(reader.get(preview))).containsExactly("boo");

        site.as(node, "app", "posts:write")
                .call("PUT", "/v1/posts/" + transferred + "/settings", Map.of("author", owner, "hide_count", false))
                .is(200);

        assertThat(textsIn(reader.get(preview))).isEmpty();
    }

    @Test
    void commentersBlockStopsRepliesToThemButCensorsNothingElse() {
        String own = guest.comment(post, "mine");
        String other = alice.comment(post, "hers");
        String ownReply = guest.reply(post, other, "agreed");
        troll.reply(post, own, "earlier");
        String edited = troll.reply(post, ownReply, "polite");

        block(guest, "troll");
        troll.reply(post, own, "later");
        troll.reply(post, ownReply, "wrong");
        troll.edit(post, edited, "rude").is(200);
        troll.reply(post, other, "to alice");
        troll.comment(post, "to all");

        assertThat(textsIn(replies(reader, own))).containsExactly("earlier");
        assertThat(textsIn(replies(reader, other))).containsExactly("agreed", "to alice");
        assertThat(reader.texts(post)).containsExactly("mine", "hers", "to all");
        assertThat(textsIn(replies(guest, own))).isEmpty();
        assertThat(textsIn(replies(guest, other))).containsExactly("agreed");
        assertThat(guest.texts(post)).containsExactly("mine", "hers");
    }

    @Test
    void commenterCannotSilenceTheAuthorOfThePost() {
        String id = guest.comment(post, "slander");
        block(guest, owner);

        author.reply(post, id, "not true");

        assertThat(textsIn(replies(reader, id))).containsExactly("not true");
        assertThat(textsIn(replies(guest, id))).isEmpty();
        assertThat(reportsAfter(author, id)).isOne();
    }

    @Test
    void reportReachesTheQueueWhoeverHasBlockedWhom() {
        String abuserId = "abuser-" + Site.newId();
        String victimId = "victim-" + Site.newId();
        UserClient abuser = site.as(node, abuserId);
        UserClient victim = site.as(node, victimId);
        String own = victim.comment(post, "mine");
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            ids.add(abuser.reply(post, own, "boo " + i));
        }
        ids.add(bob.reply(post, abuser.comment(post, "hiss"), "exactly"));

        block(abuser, victimId);
        assertThat(reportsAfter(victim, ids.get(0))).isOne();
        block(author, abuserId);
        assertThat(reportsAfter(victim, ids.get(1))).isOne();
        block(victim, abuserId);
        assertThat(reportsAfter(victim, ids.get(2))).isOne();
        abuser.edit(post, ids.get(3), "now it has the status blocked").is(200);
        assertThat(reportsAfter(victim, ids.get(3))).isOne();
        assertThat(reportsAfter(victim, ids.get(4))).isOne();

        assertThat(moderator.get("/v1/moderation/queue?limit=50").findValuesAsText("id"))
                .containsAll(ids);
    }

    @Test
    void blockingFirstDoesNotKeepAUserFromAnsweringAReplyToThem() {
        String own = alice.comment(post, "mine");
        String inOwnThread = guest.reply(post, own, "slander");
        String other = bob.comment(post, "his");
        String inOtherThread = guest.reply(post, alice.reply(post, other, "agreed"), "more slander");
        block(guest, "alice");

        alice.reply(post, inOwnThread, "not true");
        alice.reply(post, inOtherThread, "not true either");

        assertThat(textsIn(replies(reader, own))).containsExactly("slander", "not true");
        assertThat(textsIn(replies(reader, other))).containsExactly("agreed", "more slander", "not true either");
        assertThat(textsIn(replies(guest, other))).containsExactly("more slander");
    }

    private int reportsAfter(UserClient reporter, String id) {
        reporter.call("POST", comments(post) + "/" + id + "/reports").is(204);
        return moderator.get(review(post, id)).get("reports").asInt();
    }

    private static List<String> users(UserClient viewer, String path) {
        return viewer.get(path).findValuesAsText("user");
    }

    @Test
    void likersOmitTheBlocksOfAuthorAndViewerButStayCounted() {
        String base = "/v1/posts/" + post;
        alice.call("POST", base + "/likes").is(201);
        bob.call("POST", base + "/likes").is(201);
        block(author, "bob");
        block(author, "troll");
        block(guest, "alice");
        troll.call("POST", base + "/likes").is(201);

        assertThat(users(author, base + "/likers")).containsExactly("alice");
        assertThat(users(alice, base + "/likers")).containsExactly("alice");
        assertThat(users(troll, base + "/likers")).containsExactly("troll", "alice");
        assertThat(users(guest, base + "/likers")).isEmpty();
        assertThat(reader.get(base + "/likes").get("count").asInt()).isEqualTo(3);
        unblock(author, "troll");
        assertThat(users(author, base + "/likers")).containsExactly("troll", "alice");
    }

    @Test
    void pagesAreRefilledAndContinuePastALongRunOfBlockedUsers() {
        String likes = "/v1/posts/" + post + "/likes";
        site.as(node, "d").call("POST", likes).is(201);
        for (int batch = 0; batch < 1_100; batch += 20) {
            List<CompletableFuture<Response>> writes = new ArrayList<>();
            for (int i = batch; i < batch + 20; i++) {
                String bot = "c" + i;
                writes.add(author.send("PUT", "/v1/me/blocked/" + bot, Map.of()));
                writes.add(site.as(node, bot).send("POST", likes, Map.of()));
            }
            assertThat(writes).allMatch(write -> write.join().status() < 300);
        }
        List.of("b2", "b1", "a1", "a2", "a")
                .forEach(user -> site.as(node, user).call("POST", likes).is(201));
        block(author, "a1");
        block(author, "a2");

        List<List<String>> pages = new ArrayList<>();
        for (String cursor = ""; cursor != null; ) {
            JsonNode page = alice.get("/v1/posts/" + post + "/likers?limit=2" + cursor);
            pages.add(page.findValuesAsText("user"));
            cursor = page.hasNonNull("next_cursor")
                    ? "&cursor=" + page.get("next_cursor").asText()
                    : null;
        }

        assertThat(pages).containsExactly(List.of("a", "b1"), List.of("b2"), List.of("d"));
    }

    @Test
    void listsOfNamedRelationsFollowTheSameRule() {
        UserClient stalker = site.as(node, "stalker");
        UserClient fan = site.as(node, "fan");
        block(author, "stalker");
        for (UserClient user : List.of(stalker, fan)) {
            user.call("PUT", "/v1/me/relations/follows/" + owner).is(user == fan ? 201 : 200);
            user.call("PUT", "/v1/me/relations/shares/" + post).is(201);
        }
        fan.call("PUT", "/v1/me/relations/follows/stalker").is(201);
        author.call("PUT", "/v1/me/relations/follows/stalker").is(201);

        assertThat(users(alice, "/v1/relations/follows/" + owner + "/users")).containsExactly("fan");
        assertThat(users(site.as(node, "app", Visibility.RELATIONS_SCOPE), "/v1/relations/shares/" + post + "/users"))
                .containsExactly("fan");
        assertThat(follows(author, "stalker")).isEmpty();
        assertThat(follows(author, "fan")).containsExactly(owner);
        assertThat(follows(alice, "fan")).containsExactlyInAnyOrder(owner, "stalker");
        assertThat(follows(author, owner)).containsExactly("stalker");
    }

    private static List<String> follows(UserClient viewer, String user) {
        return viewer.get("/v1/users/" + user + "/relations/follows").findValuesAsText("target");
    }
}
