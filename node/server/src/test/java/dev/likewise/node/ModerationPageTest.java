package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.node.browser.Browser;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;
import org.openqa.selenium.interactions.Actions;

/** Uses {@code <moderation-queue>} as a moderator would. {@code ClientModuleTest} covers failures of the nodes. */
@Slow
class ModerationPageTest {
    private static final String HOSTILE = "<img src=x onerror=\"globalThis.ran=1\"> https://evil.example/";
    private static final String EMPTY = "No comments to review. New ones appear here automatically.";
    private static final String RESULT = "dialog > [role=status]";
    private static final String STATE = "[part=hint][role=status]";

    @RegisterExtension
    static final Browser browser = new Browser();

    private TokenSite site;

    @BeforeEach
    void start(@TempDir Path dir) throws IOException {
        site = new TokenSite(browser, dir);
    }

    @AfterEach
    void stop() {
        site.close();
    }

    private void openAs(String user) {
        site.open(user, "lang=en", "<moderation-queue></moderation-queue>");
    }

    private List<String> textsAt(String path) {
        return site.call("mod", "GET", path, Map.of()).findValuesAsText("text");
    }

    private int statusOfAComment(String user) {
        return site.send(user, "POST", "/v1/posts/other/comments", Map.of("text", "again"))
                .statusCode();
    }

    @Test
    void judgesAReportedReplyInContext() {
        String reply = site.reply("ben", site.comment("ann", "sunrise", "What a view!"), HOSTILE);
        site.report("ann", reply, "<i>rude</i>");
        openAs("mod");

        site.awaitTexts(
                "[part~=badge], bdi, blockquote",
                "1 report|Visible|About sunrise|Ann Lee|What a view!|Ben Okafor|" + HOSTILE + "|<i>rude</i>");
        site.awaitValue(
                "all('a, img, i').map((e) => e.getAttribute('href'))",
                List.of(
                        "/posts/sunrise#comment-" + reply.replaceAll(".*/", "") + "/sunrise",
                        "/users/ann",
                        "/users/ben"));
        site.assertAccessible("reply");

        browser.expectError("409");
        site.call("ben", "PATCH", reply, Map.of("text", "edited"));
        site.click("[part~=approve]");
        site.awaitValue("focused().querySelector('[part=text]').textContent", "edited");
        assertThat((String) browser.script("return focused().textContent"))
                .contains("Text when it was reported:" + HOSTILE, "decide again");

        site.click("[part~=hide]");
        site.awaitTexts(STATE, EMPTY);
        site.call("ben", "POST", reply + "/appeal", Map.of("reason", "I have changed it"));
        site.awaitTexts(
                "[part~=badge], [part=quote], [part~=hide]",
                "1 report|Appealed|Hidden|What a view!|<i>rude</i>|I have changed it|Keep hidden");
        site.click("[part~=approve]");
        site.awaitTexts(STATE, EMPTY);
        assertThat(site.call("ann", "GET", reply, Map.of()).get("status").asText())
                .isEqualTo("visible");
    }

    @Test
    void removesThirtyCopiesOfAnAdvertisementBansTheirAuthorsAndLiftsABan() {
        site.comment("ann", "p0", "What a view!");
        for (int i = 0; i < 30; i++) {
            site.comment("bot" + i, "p" + i % 10, "Cheap watches for $" + i + " at https://watches.example/" + i);
        }
        int held = textsAt("/v1/moderation/queue?limit=50").size();
        assertThat(held).as("the first copies are public").isBetween(2, 29);
        openAs("mod");
        site.awaitTexts(
                "[part=item] > article [part~=reason], summary",
                "Held: repeated text|" + (held - 1) + " more copies in this list");
        site.assertAccessible("group");

        site.click("[part~=action][part~=copies]");
        site.awaitTexts("fieldset [role=status]", "Copies: 30. Still visible: " + (30 - held) + ". Posts: 10.");
        site.click("dialog label");
        site.awaitTexts("dialog label, [part~=confirm]", "Also ban the commenters (30)|Delete 30 comments");
        site.assertAccessible("copies");
        site.click("[part~=confirm]");

        site.awaitTexts(RESULT, "Comments removed: 30. Users banned: 30.");
        site.assertAccessible("result");
        site.click("[part~=cancel]");
        site.awaitTexts("dialog, " + STATE, EMPTY);
        assertThat(textsAt("/v1/moderation/comments")).containsExactly("What a view!");
        assertThat(site.call("mod", "GET", "/v1/moderation/bans?limit=50", Map.of())
                        .get("bans"))
                .hasSize(30);
        site.click("[value=bans]");
        site.awaitValue("all('article').length", 30L);
        site.assertAccessible("bans");
        String user = (String) browser.script("return all('[part=name]')[0].textContent");
        assertThat(statusOfAComment(user)).isEqualTo(403);
        site.click("[part~=lift]");
        site.awaitValue("all('article').length", 29L);
        assertThat(statusOfAComment(user)).isEqualTo(201);
    }

    @ParameterizedTest
    @CsvSource({"[part~=action][part~=copies], deleted", "[part~=ban], filtered"})
    void aBulkActionLeavesUnseenReportsAndAppealsInTheQueue(String action, String status) {
        String text = "Buy at https://coins.example";
        String edited = site.comment("ben", "p1", "a threat");
        site.report("ann", edited, "afraid");
        site.call("ben", "PATCH", edited, Map.of("text", text));
        String appealed = site.comment("ben", "p2", text);
        String version =
                site.call("mod", "GET", appealed, Map.of()).get("version").asText();
        site.call("mod", "PUT", appealed + "/status", Map.of("status", "filtered", "version", version));
        site.call("ben", "POST", appealed + "/appeal", Map.of("reason", "it is my shop"));
        site.comment("ben", "p3", text);
        openAs("mod");
        site.click("[value=recent]");
        site.awaitTexts("[part=post]", "About p3|About p2|About p1");

        site.click(action);
        site.click("dialog label");
        site.click("[part~=confirm]");

        site.awaitTexts(
                RESULT,
                "Comments removed: 2. Users banned: 1. Still to review because of an earlier report or an appeal: 2");
        JsonNode queue = site.call("mod", "GET", "/v1/moderation/queue", Map.of());
        assertThat(queue.findValuesAsText("status")).containsExactly(status, "filtered");
        assertThat(queue.toString()).contains("a threat", "afraid", "it is my shop");
    }

    @Test
    void worksThroughALongQueueWithTheKeyboard() {
        site.call("backend", "PUT", "/v1/posts/p/settings", Map.of("author", "ann", "hide_count", false));
        site.call("ann", "PUT", "/v1/me/hidden-words", Map.of("words", List.of("spam")));
        for (int i = 0; i < 52; i++) {
            site.comment("s" + i, "p", "spam " + (char) ('a' + i / 26) + (char) ('a' + i % 26));
        }
        openAs("mod");
        site.awaitValue("all('article').length", 50L);
        site.awaitValue("all('[part~=reason]')[0].textContent", "Held: the post’s author hides a word in it");

        site.click("[part=more]");
        site.awaitValue("all('article').length + focused().querySelector('[part=text]').textContent", "52spam by");
        site.click("[part~=delete]");
        site.click("[part~=confirm]");
        site.awaitValue("focused().querySelector('[part=text]').textContent", "spam ab");
        // Past the links to the post and the profile, to Approve.
        new Actions(browser.driver())
                .sendKeys(Keys.TAB, Keys.TAB, Keys.TAB, Keys.ENTER)
                .perform();
        site.awaitValue("all('article').length + focused().querySelector('[part=text]').textContent", "50spam ac");
        browser.script("all('[part~=hide]').forEach((button) => button.click())");

        site.awaitTexts(STATE, EMPTY);
        assertThat(textsAt("/v1/moderation/queue")).isEmpty();
        assertThat(site.call("ben", "GET", "/v1/posts/p/comments", Map.of()).findValuesAsText("text"))
                .containsExactly("spam ab");
    }

    @Test
    void readsAReportedCommentThatItsAuthorHasDeleted() {
        String comment = site.comment("ben", "p", "a threat");
        site.report("ann", comment, "afraid");
        site.call("ben", "DELETE", comment, Map.of());
        openAs("mod");
        site.awaitTexts(
                "[part~=badge], blockquote, [part~=approve], [part~=delete], [part~=ban]",
                "1 report|Deleted after the report|a threat|afraid|Close reports|Ban");

        site.click("[part~=delete]");
        site.click("[part~=confirm]");

        site.awaitTexts(STATE, EMPTY);
        assertThat(textsAt("/v1/moderation/queue")).isEmpty();
    }

    @Test
    void findsUnreportedSpamAndBansItsAuthorWithAllComments() {
        String spammer = "a&b/#1";
        List.of("one", "two", "three").forEach(text -> site.comment(spammer, text, text));
        openAs("mod");
        site.click("[value=recent]");
        site.click("[part~=hide]");
        site.awaitTexts("[part~=badge], [part=text]", "Hidden|three|two|one");

        site.click("[part~=author]");
        site.awaitTexts("[part=title], [part=text]", "Comments by " + spammer + "|three|two|one");
        site.click("[part~=ban]");
        site.click("dialog label");
        site.assertAccessible("ban");
        site.click("[part~=confirm]");

        site.awaitTexts(RESULT, "Comments removed: 2. Users banned: 1.");
        site.click("[part~=cancel]");
        site.awaitTexts("dialog, [part~=badge]", "Hidden|Banned user|Hidden|Banned user|Hidden|Banned user");
        assertThat(statusOfAComment(spammer)).isEqualTo(403);
        site.click("[value=bans]");
        site.awaitTexts("[part=name]", spammer);
        site.click("[part~=lift]");
        site.awaitTexts(STATE, "Nobody is banned.");
        assertThat(statusOfAComment(spammer)).isEqualTo(201);
    }

    @Test
    void othersAreToldWhyTheyCannotModerate() {
        browser.expectError("401|403");
        openAs("");
        site.awaitTexts("a, button", "Sign in to moderate comments.");
        site.assertAccessible("signed-out");

        openAs("ann");
        site.awaitTexts(
                "a, button, " + STATE, "Your account is not a moderator. Ask the site’s administrator for access.");
    }
}
