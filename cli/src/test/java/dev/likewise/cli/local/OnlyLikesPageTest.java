package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.JsonObject;
import dev.likewise.cli.RunningCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.node.browser.Browser;
import dev.likewise.node.browser.PageServer;
import dev.likewise.testkit.Slow;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The elements and the pages that nodes serve, in a browser, against nodes that have only likes enabled. */
@Slow
class OnlyLikesPageTest {
    private static final String REJECTED = "status of 403";
    private static final String COMMENTS_OFF = "Comments are turned off on this site.";

    @RegisterExtension
    static final Browser browser = new Browser();

    private static RunningCommand dev;
    private static JsonObject node;

    @BeforeAll
    static void start() {
        dev = new RunningCommand(
                "dev", "--port", "0", "--regions", "us,eu", "--set=features=likes", "--quiet-start", "--json");
        node = dev.json().list("nodes").get(0);
    }

    @AfterAll
    static void stop() {
        dev.close();
    }

    private static void awaitPart(String element, String part, String text) {
        browser.awaitTrue("document.querySelector('%s').shadowRoot.querySelector('[part~=%s]').textContent === '%s'"
                .formatted(element, part, text));
    }

    private static void like(String post, String user) {
        CommandRun run = CommandRun.withNodes("like", post, "--user", user, "--url", node.text("http"));
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.OK);
    }

    @Test
    void elementsSayWhatIsOffWhileLikesStayLive() {
        browser.expectError(REJECTED);
        like("p1", "ann");
        try (PageServer pages = new PageServer("likewise")) {
            browser.open(pages.put("/", """
                    <!doctype html>
                    <html lang=en>
                    <title>All elements</title>
                    <meta name=viewport content="width=device-width">
                    <link rel=icon href=data:,>
                    <script type=module>
                      import { Likewise, defineCommentList, defineLikeButton, defineLikerList } from '%s/likewise.js';
                      globalThis.warnings = [];
                      console.warn = (text) => warnings.push(text);
                      const client = new Likewise({ user: 'u1', regions: false, pollMs: 6e6, livePollMs: 6e6 });
                      for (const define of [defineLikeButton, defineCommentList, defineLikerList]) define(client);
                    </script>
                    <main style="font-family: sans-serif">
                      <p><like-button post=p1></like-button>
                      <p><like-button post=p1 id=full likers reactions></like-button>
                      <liker-list post=p1></liker-list>
                      <comment-list post=p1></comment-list>
                    </main>
                    """.formatted(node.text("http"))));
            awaitPart("comment-list", "hint", COMMENTS_OFF);
            awaitPart("#full", "liked-by", "“Liked by” is turned off.");
            awaitPart("liker-list", "name", "ann");

            browser.clickLikeButton();
            awaitPart("like-button", "count", "2");
            // The page never polls, so only the socket can deliver these counts.
            for (int count = 3; count <= 4; count++) {
                like("p1", "user" + count);
                awaitPart("like-button", "count", Integer.toString(count));
            }

            assertThat((List<?>) browser.script("return warnings.sort()"))
                    .map(Object::toString)
                    .satisfiesExactly(
                            warning -> assertThat(warning).contains("add comments to the setting features"),
                            warning -> assertThat(warning).contains("add sample to the setting features"));
            browser.assertAccessible("elements");
        }
    }

    @Test
    void examplePageSaysThatCommentsAreOff() {
        browser.expectError(REJECTED);
        browser.open(URI.create(node.text("http") + "/example"));
        awaitPart("one-comment-list", "hint", COMMENTS_OFF);
        awaitPart("two-comment-list", "hint", COMMENTS_OFF);

        like("dev-cats", "ann");

        awaitPart("[post=dev-cats]", "count", "1");
        browser.assertAccessible("example");
    }

    @Test
    void consoleShowsReactionsWithoutRequestingComments() {
        like("talk", "ann");
        browser.open(URI.create(node.text("http") + "/#tab=comments&post=talk"));

        browser.awaitTrue("document.querySelectorAll('.talk .chip').length === 2");
        assertThat(browser.find(".talk").getText()).contains("Comments are turned off");
        assertThat(browser.all(".talk form")).isEmpty();
        browser.assertAccessible("console");
    }

    @Test
    void operatorPageShowsHotPosts() {
        browser.open(URI.create(node.text("admin") + "/#tab=hot"));

        browser.find(".tab:not([hidden]) tbody td");
    }
}
