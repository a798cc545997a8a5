package dev.likewise.node.feature.comments;

import static dev.likewise.node.feature.comments.Site.comments;
import static dev.likewise.node.feature.comments.Site.eventually;
import static dev.likewise.node.feature.comments.Site.review;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.node.Node;
import dev.likewise.node.feature.comments.Site.Response;
import dev.likewise.node.feature.comments.Site.UserClient;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how moderators find and stop a spammer: recent comments, duplicates, bans and appeals. */
class SpamTest extends SingleNodeFixture {
    private static final String BANS = "/v1/moderation/bans";
    private static final String QUEUE = "/v1/moderation/queue?";
    private static final String RECENT = "/v1/moderation/comments?";

    private final UserClient moderator = site.as(node, "mod", "moderate");
    private final String name = "spammer-" + Site.newId();
    private final UserClient spammer = site.as(node, name);

    /** Reads all pages of a list, two entries at a time. */
    private List<JsonNode> all(String target) {
        List<JsonNode> entries = new ArrayList<>();
        String cursor = "";
        while (cursor != null) {
            JsonNode page = moderator.get(target + "limit=2&cursor=" + cursor);
            page.path(page.has("bans") ? "bans" : "comments").forEach(entries::add);
            cursor = page.get("next_cursor").textValue();
        }
        return entries;
    }

    private List<String> all(String target, String field) {
        return all(target).stream().map(entry -> entry.get(field).asText()).toList();
    }

    private Response appeal(UserClient user, String id) {
        return user.call("POST", comments(post) + "/" + id + "/appeal", Map.of("reason", "It was a joke"));
    }

    private String appealState(UserClient user, String id) {
        return user.get(comments(post) + "/" + id).path("appeal").asText();
    }

    @Test
    void recentListHasEveryUndeletedCommentByWhenItsTextWasWritten() {
        String edited = spammer.comment(post, "harmless");
        String another = site.post(node, "another");
        String hidden = alice.comment(another, "hidden");
        String reply = bob.reply(post, edited, "reply");
        alice.delete(post, alice.comment(post, "deleted")).is(204);
        String backdated = site.as(node, name, "posts:write")
                .add(post, Map.of("text", "backdated", "id", Site.idAt(System.currentTimeMillis() - 3_600_000)));
        spammer.edit(post, edited, "spam").is(200);
        moderator.moderate(another, hidden, "filtered").is(200);

        assertThat(all(RECENT, "id"))
                .startsWith(edited, backdated, reply, hidden)
                .doesNotHaveDuplicates();
        bob.call("POST", comments(post) + "/" + edited + "/reports").is(204);
        assertThat(all(RECENT + "author=" + name + "&", "id")).containsExactly(edited, backdated);
        bob.call("GET", RECENT).isProblem(403, "insufficient-scope");
    }

    @Test
    void copiesUnderManyPostsAreHeldEvenIfAnEditMakesThem() {
        List<String> statuses = IntStream.range(0, 6)
                .mapToObj(i -> spammer.tryComment(post + i, "Buy cheap watches at watches.example/" + i)
                        .is(201)
                        .get("status")
                        .asText())
                .toList();
        String id = bob.comment(post, "harmless");
        bob.edit(post, id, "BUY cheap watches at watches.example!").is(200);

        assertThat(statuses).containsExactly("visible", "visible", "visible", "visible", "pending", "pending");
        assertThat(reader.texts(post)).isEmpty();
        assertThat(all(QUEUE, "post")).contains(post + 4, post + 5, post).doesNotContain(post + 3);
    }

    @Test
    void advertisementByManyAccountsUnderOnePostIsHeldAndAllItsCopiesAreFound() {
        String ad = "Earn $%d a day from your sofa, see https://" + name + ".example/join?ref=%<d";
        List<String> ids = IntStream.range(0, 30)
                .mapToObj(i -> site.as(node, name + i).comment(post, ad.formatted(i)))
                .toList();
        String elsewhere = bob.comment(post + 2, ad.formatted(99).toUpperCase(Locale.ROOT));
        alice.comment(post + 3, "Earn $5 a day from your sofa? Do not believe that.");

        assertThat(reader.count(post)).isEqualTo(4);
        JsonNode held = moderator.get(review(post, ids.get(29)));
        assertThat(held.path("held_for").asText()).isEqualTo("repeated_text");
        String copies = RECENT + "text_key=" + held.get("text_key").asText() + "&";
        assertThat(all(copies, "id")).hasSize(31).containsAll(ids).contains(elsewhere);

        site.as(node, name + 0).edit(post, ids.get(0), "I have changed my mind").is(200);
        moderator.moderate(post, ids.get(1), "deleted").is(200);
        moderator.moderate(post, ids.get(29), "filtered").is(200);
        assertThat(all(copies, "id")).hasSize(29).doesNotContain(ids.get(0), ids.get(1));
        assertThat(moderator.get(review(post, ids.get(29))).has("held_for")).isFalse();
        moderator.call("GET", copies + "author=bob").isProblem(400, "bad-request");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Congratulations!",
                "Congratulations on 100000 subscribers!",
                "Congratulations on your first A380 flight!",
                "Happy birthday Node.js, and congratulations!",
                "Congratulations.God bless you both",
                "My guess for the final price of the painting is $%d",
                "I think that there are %06d beans in the jar, give or take",
                "Rest in peace. Our thoughts and prayers are with your family and friends in this difficult time."
            })
    void manyUsersMayWriteTheSameWordsUnderOnePost(String text) {
        IntStream.range(0, 12).forEach(i -> site.as(node, name + i).comment(post, text.formatted(i)));

        assertThat(reader.count(post)).isEqualTo(12);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "The best prices in town, only at http://203.0.113.7/shop",
                "Лучшие кредиты без отказа https://кредиты.рф/go",
                "Win big tonight at our casino https://w%d.casino.example/go",
                "a%d.bc Followers for your channel https://followers.example/buy",
                "Buy pills https://pil.example/?r=%d",
                "Designer bags for a tenth of the price at cheap-bags.com",
                "Mrs Smith doubled my savings, message her on +1 555 010 9999 (%d)"
            })
    void advertisementUnderOnePostIsHeldAndHasOneKeyWhateverItsLinkLooksLike(String ad) {
        List<String> ids = IntStream.range(0, 8)
                .mapToObj(i -> site.as(node, name + i).comment(post, ad.formatted(i)))
                .toList();

        assertThat(reader.count(post)).isEqualTo(4);
        assertThat(ids.stream()
                        .map(id -> moderator.get(review(post, id)).get("text_key"))
                        .distinct())
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Happy birthday! | Happy birthday! 💊💰 📞 +1 555 010 1234",
                "Nice photo | Nice photo 🐒🍌🔫",
                "Nice one! | Nice one 1488",
                "I use this every day: github.com/good/tool | I use this every day: github.com/evil/malware",
                "Please donate at red-cross.example/give | Please donate at redcross24.example/give",
                "For help, call us on 0800 111 0111 | For help, call us on 0900 111 0111",
                "https://news.example/item?id=1 | https://news.example/item?id=2"
            })
    void honestCommentIsNotACopyOfItsAbusiveVariant(String honest, String abusive) {
        assertThat(moderator.get(review(post, alice.comment(post, honest))).get("text_key"))
                .isNotEqualTo(moderator
                        .get(review(post, spammer.comment(post, abusive)))
                        .get("text_key"));
    }

    @Test
    void reviewShowsWhatAReplyAnswersAndWhyItIsHidden() {
        author.call("PUT", "/v1/me/hidden-words", Map.of("words", List.of("idiot")))
                .is(200);
        String top = alice.comment(post, "top");
        String first = bob.reply(post, top, "first");
        String second = spammer.reply(post, first, "idiot");

        assertThat(moderator.get(review(post, top)).has("answers")).isFalse();
        assertThat(moderator.get(review(post, first)).at("/answers/text").asText())
                .isEqualTo("top");
        JsonNode review = moderator.get(review(post, second));
        assertThat(review.at("/answers/text").asText()).isEqualTo("first");
        assertThat(review.path("held_for").asText()).isEqualTo("hidden_word");
        assertThat(review.path("post_author").asText()).isEqualTo(owner);

        bob.delete(post, first).is(204);
        assertThat(moderator.get(review(post, second)).get("answers"))
                .hasToString("{\"id\":\"" + first + "\",\"status\":\"deleted\"}");
    }

    @Test
    void approvalOfAHeldCopyDoesNotOverrideBlocksOrTheRulesOfThePostsAuthor() {
        String text = "Have a look at https://harmless.example/" + name;
        IntStream.range(0, 4).forEach(i -> spammer.comment(post + i, text));
        UnaryOperator<String> approved = id -> {
            assertThat(spammer.get(comments(post) + "/" + id).get("status").asText())
                    .isEqualTo("pending");
            return moderator.moderate(post, id, "visible").is(200).get("status").asText();
        };
        assertThat(approved.apply(spammer.comment(post, text))).isEqualTo("visible");

        String thread = bob.comment(post, "thread");
        bob.call("PUT", "/v1/me/blocked/" + name).is(204);
        assertThat(approved.apply(spammer.reply(post, thread, text))).isEqualTo("blocked");

        author.call("PUT", "/v1/me/restricted/" + name).is(204);
        assertThat(approved.apply(spammer.comment(post, text))).isEqualTo("restricted");

        author.call("PUT", "/v1/me/hidden-words", Map.of("words", List.of("look")))
                .is(200);
        String worded = spammer.comment(post, text);
        assertThat(approved.apply(worded)).isEqualTo("filtered");
        assertThat(all(QUEUE, "id")).contains(worded);
        assertThat(reader.count(post)).isEqualTo(2);
    }

    @Test
    void approvalByThePostsAuthorDoesNotSinkABackdatedComment() {
        author.call("PUT", "/v1/posts/" + post + "/comment-settings", Map.of("approve_first", true))
                .is(200);
        String id = site.as(node, name, "posts:write")
                .add(post, Map.of("text", "spam", "id", Site.idAt(System.currentTimeMillis() - 3_600_000)));
        author.comment(post, "later");

        author.moderate(post, id, "visible").is(200);

        assertThat(all(RECENT, "id")).startsWith(id);
    }

    @Test
    @Slow
    void bannedUserCannotAdoptAVisitorsLikes(@TempDir Path dir) throws IOException {
        Path key = Files.writeString(dir.resolve("visitor.key"), "k".repeat(32));
        try (Site open = new Site(dir)) {
            Node other = open.start(
                    "us",
                    "us-1",
                    config -> config.with("auth", "jwt,visitor").with("visitor-key-file", key.toString()));
            UserClient anybody = open.as(other, "");
            UserClient banned = open.as(other, name);
            String comment = comments("p") + "/" + open.as(other, "alice").comment("p", "text");
            String visitor =
                    anybody.call("POST", "/v1/visitors").json().get("token").asText();
            anybody.call("PUT", comment + "/like", Map.of(), "Authorization", "Bearer " + visitor)
                    .is(201);
            anybody.call("POST", "/v1/posts/p/likes", Map.of(), "Authorization", "Bearer " + visitor)
                    .is(201);
            open.as(other, "mod", "moderate").call("PUT", BANS + "/" + name).is(200);

            banned.call("POST", "/v1/me/adopt", Map.of("visitor_token", visitor))
                    .is(200);

            assertThat(banned.get(comment).get("liked").asBoolean()).isFalse();
            assertThat(banned.get("/v1/posts/p/likes").get("count").asLong()).isZero();
        }
    }

    @Test
    void authorMayWriteTheSameTextUnderAllOwnPosts() {
        for (int i = 0; i < 6; i++) {
            String own = site.post(node, owner);
            author.comment(own, "Thank you all! The prints are available at my-shop.example");
            assertThat(reader.count(own)).isOne();
        }
    }

    @Test
    void bannedUserCanOnlyRemoveUntilTheBanIsLifted() {
        String own = spammer.comment(post, "own");
        String hidden = spammer.comment(post, "hidden");
        String other = alice.comment(post, "other");
        String like = comments(post) + "/" + other + "/like";
        spammer.call("PUT", like).is(201);
        moderator.moderate(post, hidden, "filtered").is(200);

        author.call("PUT", BANS + "/" + name).isProblem(403, "insufficient-scope");
        assertThat(moderator.call("PUT", BANS + "/" + name).is(200).has("until"))
                .isFalse();

        spammer.tryComment("any-post", "text").isProblem(403, "banned");
        spammer.call("POST", comments(post), Map.of("text", "text", "parent", other))
                .isProblem(403, "banned");
        spammer.edit(post, own, "edited").isProblem(403, "banned");
        spammer.call("POST", comments(post) + "/" + other + "/reports").isProblem(403, "banned");
        appeal(spammer, hidden).isProblem(403, "banned");
        spammer.call("DELETE", like).is(200);
        spammer.call("PUT", like).isProblem(403, "banned");
        assertThat(moderator.get(review(post, own)).path("author_banned").asBoolean())
                .isTrue();
        spammer.delete(post, own).is(204);
        spammer.call("DELETE", BANS + "/" + name).isProblem(403, "insufficient-scope");
        alice.comment(post, "not banned");
        assertThat(all(BANS + "?", "user")).contains(name);

        moderator.call("DELETE", BANS + "/" + name).is(204);
        spammer.comment(post, "back");
        assertThat(all(BANS + "?", "user")).doesNotContain(name);
    }

    @Test
    void banEndsByItself() {
        Map<String, String> distant = Map.of("until", "2100-01-02T03:04:05Z");
        moderator
                .call("PUT", BANS + "/" + name, Map.of("until", Instant.MAX.toString()))
                .isProblem(400, "bad-request");
        moderator.call("PUT", BANS + "/" + name, distant).is(200);
        assertThat(spammer.tryComment(post, "text").is(403).get("detail").asText())
                .isEqualTo("You are banned until 2 January 2100, 03:04 UTC.");

        eventually(() -> moderator
                .call(
                        "PUT",
                        BANS + "/" + name,
                        Map.of(
                                "until",
                                Instant.now().plus(300, ChronoUnit.MILLIS).toString()))
                .is(200));

        eventually(() -> spammer.tryComment(post, "text").is(201));
        assertThat(all(BANS + "?", "user")).doesNotContain(name);
    }

    @Test
    void listOfBansHasEachOnceNewestFirst() {
        IntStream.range(0, 5)
                .forEach(i -> moderator.call("PUT", BANS + "/" + name + i).is(200));

        assertThat(all(BANS + "?", "user"))
                .startsWith(name + 4, name + 3, name + 2, name + 1, name + 0)
                .doesNotHaveDuplicates();
    }

    @Test
    void authorCanAppealAVerdictOnce() {
        String id = spammer.comment(post, "rude");
        appeal(spammer, id).isProblem(409, "conflict");
        appeal(bob, id).isProblem(403, "not-allowed");
        spammer.call("POST", comments(post) + "/" + id + "/reports").isProblem(403, "not-allowed");
        moderator.moderate(post, id, "filtered").is(200);
        appeal(bob, id).isProblem(404, "not-found");
        assertThat(appealState(spammer, id)).isEqualTo("available");

        assertThat(appeal(spammer, id).is(200).get("appeal").asText()).isEqualTo("pending");
        appeal(spammer, id).isProblem(409, "conflict");
        assertThat(reader.texts(post)).isEmpty();
        assertThat(all(QUEUE))
                .filteredOn(comment -> comment.get("id").asText().equals(id))
                .singleElement()
                .satisfies(comment -> {
                    assertThat(comment.get("appeal_reason").asText()).isEqualTo("It was a joke");
                    assertThat(comment.get("reports").asInt()).isZero();
                    assertThat(comment.get("reasons")).isEmpty();
                });

        moderator.moderate(post, id, "filtered").is(200);
        assertThat(appealState(spammer, id)).isEqualTo("rejected");
        appeal(spammer, id).isProblem(409, "conflict");
        assertThat(all(QUEUE, "id")).doesNotContain(id);
    }

    @Test
    void editAfterASuccessfulAppealGivesNoSecondOne() {
        String id = spammer.comment(post, "harmless");
        moderator.moderate(post, id, "filtered").is(200);
        appeal(spammer, id).is(200);
        moderator.moderate(post, id, "visible").is(200);
        assertThat(reader.texts(post)).containsExactly("harmless");
        assertThat(appealState(spammer, id)).isEmpty();

        spammer.edit(post, id, "spam").is(200);
        moderator.moderate(post, id, "filtered").is(200);

        appeal(spammer, id).isProblem(409, "conflict");
    }
}
