package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.JsonObject;
import dev.likewise.cli.RunningCommand;
import dev.likewise.node.browser.Browser;
import dev.likewise.node.browser.PageServer;
import dev.likewise.testkit.Slow;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.interactions.Actions;

/** Reactions and comments in a browser, against the regions of {@code likewise dev}: elements, example and console. */
@Slow
class CommentsPageTest {
    private static final String HOSTILE = "<img src=x onerror=\"globalThis.ran=1\"><script>globalThis.ran=1</script>";

    /** What the tests use in a page. {@code all} looks into shadow roots, and finds only what can be seen. */
    private static final String HELPERS = """
            const roots = () => [document, ...[...document.querySelectorAll('*')].flatMap((e) => e.shadowRoot ?? [])];
            globalThis.all = (selector, within) => (within ? [document.querySelector(within).shadowRoot] : roots())
                .flatMap((root) => [...root.querySelectorAll(selector)]).filter((e) => e.checkVisibility());
            globalThis.texts = (...where) => all(...where).map((e) => e.textContent).join('|');
            globalThis.focused = () => document.activeElement.shadowRoot?.activeElement ?? document.activeElement;
            globalThis.call = async (user, method, path, body) => {
              const headers = { 'X-User-Id': user, 'Content-Type': 'application/json' };
              const response = await fetch(arguments[0] + path, { method, headers, body: JSON.stringify(body) });
              if (!response.ok) throw new Error(await response.text());
              return response.json().catch(() => null);
            };
            globalThis.add = async (user, post, text, parent) =>
                (await call(user, 'POST', `/v1/posts/${post}/comments`, { text, parent })).id;""";

    @RegisterExtension
    static final Browser browser = new Browser();

    private static RunningCommand dev;
    private static List<JsonObject> nodes;
    private static PageServer pages;

    @BeforeAll
    static void start() {
        dev = new RunningCommand("dev", "--port", "0", "--regions", "us,eu", "--quiet-start", "--json");
        nodes = dev.json().list("nodes");
        pages = new PageServer("likewise");
    }

    @AfterAll
    static void stop() {
        pages.close();
        dev.close();
    }

    private static String us() {
        return nodes.get(0).text("http");
    }

    private static void open(URI page) {
        browser.driver().get("about:blank");
        browser.open(page);
        browser.script(HELPERS, us());
    }

    /** Runs statements that may await, in a page that may call the nodes. */
    private static void given(String statements) {
        open(pages.put("/", "<!doctype html><link rel=icon href=data:,>"));
        browser.script("return (async () => {" + statements + "})()");
    }

    /** A page of another origin, as a user. */
    private static void openAs(String user, String elements) {
        open(pages.put("/", """
                <!doctype html>
                <html lang=en>
                <link rel=icon href=data:,>
                <script type=module>
                  import { Likewise, defineCommentList, defineLikeButton, defineLikerList } from '%s/likewise.js';
                  const client = new Likewise({ user: '%s', regions: false });
                  defineLikeButton(client);
                  defineCommentList(client);
                  defineLikerList(client);
                </script>
                %s
                """.formatted(us(), user, elements)));
    }

    private static void awaitValue(String expression, Object expected) {
        await(expression)
                .ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(browser.script("return " + expression)).isEqualTo(expected));
    }

    private static void awaitTexts(String selector, String expected) {
        awaitValue("texts('" + selector + "')", expected);
    }

    private static void click(String expression) {
        browser.awaitTrue(expression);
        ((WebElement) browser.script("return " + expression)).click();
    }

    private static void clickButton(String text) {
        click("all('button').find((button) => button.textContent === '" + text + "')");
    }

    private static void press(CharSequence... keys) {
        new Actions(browser.driver()).sendKeys(keys).perform();
    }

    private static void send(String text) {
        new Actions(browser.driver())
                .sendKeys(text)
                .keyDown(Keys.CONTROL)
                .sendKeys(Keys.ENTER)
                .keyUp(Keys.CONTROL)
                .perform();
    }

    private static Map<String, Object> command(String name, Map<String, Object> parameters) {
        return ((ChromeDriver) browser.driver()).executeCdpCommand(name, parameters);
    }

    /** Nothing is wider than a phone, and each control has a name in the tree that screen readers get. */
    private static void assertFitsAPhoneAndHasNames() {
        command(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", 390, "height", 844, "deviceScaleFactor", 1, "mobile", false));
        try {
            browser.awaitTrue("innerWidth === 390 && document.documentElement.scrollWidth <= 390");
        } finally {
            command("Emulation.clearDeviceMetricsOverride", Map.of());
        }
        assertThat(browser.script(
                        """
                        return arguments[0].filter(({ role }) => /^(button|textbox|combobox|menu.*)$/.test(role?.value))
                            .map(({ role, name }) => name?.value ? 'named' : role.value)
                            .filter((each, i, found) => found.indexOf(each) === i)""", command("Accessibility.getFullAXTree", Map.of()).get("nodes")))
                .isEqualTo(List.of("named"));
    }

    @Test
    void namesMayBeAsynchronousAndAreRequestedOnce() {
        given("await add('u7', 'named', 'one'); await add('u7', 'named', 'two')");
        openAs("al", "<comment-list post=named></comment-list>");
        awaitTexts("[part=name]", "u7|u7");

        browser.script("""
                const { Likewise, defineCommentList } = await import(arguments[0] + '/likewise.js');
                globalThis.asked = 0;
                const profiles = async () => ({ u7: { name: `Ann ${asked += 1}` } });
                defineCommentList(new Likewise({ regions: false, profiles }));""".transform(body -> "return (async () => {" + body + "})()"), us());

        awaitTexts("[part=name]", "Ann 1|Ann 1");
    }

    @Test
    void aReactionIsChosenAndChangedByTheKeyboardAlone() {
        given("await call('bo', 'POST', '/v1/posts/keys/likes', { reaction: '❤️' })");
        openAs("al", "<like-button post=keys reactions></like-button>");
        awaitTexts("[part~=reaction]", "👍|❤️1");

        press(Keys.TAB, Keys.TAB, Keys.TAB, Keys.ENTER);
        awaitValue("focused().role + focused().textContent", "menuitemradio👍");
        assertFitsAPhoneAndHasNames();
        press(Keys.ESCAPE);
        awaitValue("focused().ariaLabel + focused().ariaExpanded", "Choose a reactionfalse");
        press(Keys.ENTER, Keys.ARROW_RIGHT, Keys.SPACE);
        awaitValue("all('[aria-pressed=true]')[0].ariaLabel", "❤️, 2 people");
        press(Keys.ENTER, Keys.HOME, Keys.ENTER);

        awaitValue("call('al', 'GET', '/v1/posts/keys/likes?with=reactions').then(({ mine }) => `${mine}`)", "👍");
        awaitTexts("[part~=reaction]", "👍1|❤️1");
        browser.script("return call('bo', 'DELETE', '/v1/posts/keys/likes')");
        awaitTexts("[part~=reaction]", "👍1");
        browser.script("return call('al', 'POST', '/v1/posts/keys/likes', { reaction: '❤️' })");
        awaitTexts("[part~=mine]", "❤️1");
    }

    @Test
    void likersAreFilteredAndPagedByKeyboard() {
        given("""
                for (let i = 10; i < 35; i++) {
                  await call('u' + i, 'POST', '/v1/posts/listed/likes', { reaction: i % 10 === 3 ? '❤️' : '👍' });
                }""");
        openAs("al", "<title>Likers</title><main><liker-list post=listed></liker-list></main>");
        awaitTexts("[part~=filter]", "All 25|👍 22|❤️ 3");
        awaitValue("all('[part=liker]').length", 20L);
        browser.assertAccessible("likers");

        press(Keys.TAB, Keys.TAB, Keys.TAB, Keys.TAB, Keys.ENTER);
        awaitValue("all('[part=liker]').length + focused().textContent", "25u14👍");
        browser.script("all('[part~=filter]')[0].focus()");
        press(Keys.TAB, Keys.TAB, Keys.SPACE);
        awaitTexts("[part=liker]", "u33❤️|u23❤️|u13❤️");
        awaitValue("focused().ariaLabel + focused().ariaPressed", "❤️, 3 peopletrue");

        browser.script("return call('u10', 'POST', '/v1/posts/listed/likes', { reaction: '❤️' })");
        awaitTexts("[part=liker]", "u33❤️|u23❤️|u13❤️|u10❤️");
    }

    @Test
    void commentIsWrittenEditedRepliedToAndDeletedByKeyboard() {
        openAs("cy", "<comment-list post=own></comment-list>");
        browser.awaitTrue("all('textarea').length === 1 && texts('[part=hint]') === 'No comments yet.'");

        press(Keys.TAB);
        send("helo");
        awaitTexts("[part=title], [part=text], .unseen", "1 comment|helo|Your comment is posted.");
        press(Keys.TAB, Keys.TAB, Keys.TAB, Keys.SPACE);
        awaitValue("focused().ariaLabel", "Like, 1 like");

        press(Keys.TAB, Keys.TAB, Keys.ENTER, Keys.ESCAPE);
        awaitValue("focused().textContent", "Edit");
        press(Keys.ENTER, Keys.END);
        send(" there");
        awaitValue("texts('[part=text]') + focused().textContent", "helo thereEdit");

        clickButton("Reply");
        send("an answer");
        awaitValue("focused().querySelector('[part=text]').textContent", "an answer");
        assertFitsAPhoneAndHasNames();

        clickButton("Delete");
        press(Keys.ENTER);
        awaitTexts("[part=title], [part=status], [part=text]", "1 comment|This comment was deleted.|an answer");
        awaitValue("focused().localName", "article");

        openAs("cy", "<comment-list post=own></comment-list>");
        clickButton("Show 1 reply");
        awaitTexts("[part=status], [part=text]", "This comment was deleted.|an answer");
    }

    @Test
    void aVisitorNeedsOneTagReadsAllPagesAndSeesHostileTextAsText() {
        given("""
                const first = await add('<b>eve</b>', 'long', `%s`);
                for (let i = 0; i < 5; i++) await add('r' + i, 'long', 'reply ' + i, first);
                await add('w', 'long', 'w'.repeat(500));
                await add('rtl', 'long', 'שלום עולם!');
                for (let i = 0; i < 20; i++) await add('u' + i, 'long', 'comment ' + i);""".formatted(HOSTILE));
        open(pages.put(
                "/",
                "<!doctype html><link rel=icon href=data:,><script type=module src=" + us()
                        + "/likewise.js></script><comment-list post=long sort=old></comment-list>"));

        awaitTexts(
                "[part=title], [part=hint]:has(slot)", "28 comments|Only people with an account can write comments.");
        awaitValue(
                "all('[part=name], [part=text]').slice(0, 2).map((e) => e.textContent)",
                List.of("<b>eve</b>", HOSTILE));
        awaitValue("all('textarea, img, b, [part~=reply]').length + (globalThis.ran ?? 0)", 0L);
        awaitValue("all('[part=text]:dir(rtl)').length", 1L);
        assertFitsAPhoneAndHasNames();

        clickButton("Show more comments");
        awaitValue("all('[part=text]').length + focused().querySelector('[part=text]').textContent", "23comment 17");
        clickButton("Show 5 replies");
        awaitTexts("[part=replies] [part=text]", "reply 0|reply 1|reply 2");
        clickButton("Show more replies");
        awaitTexts("[part=replies] [part=text]", "reply 0|reply 1|reply 2|reply 3|reply 4");
        click("all('[part~=like]')[0]");
        awaitValue(
                "call('x', 'GET', '/v1/posts/long/comments?sort=old').then(({ comments }) => comments[0].likes)", 1L);

        browser.script("all('select')[0].focus()");
        press(Keys.ARROW_UP);
        awaitValue("all('[part=text]')[0].textContent", "comment 19");
        browser.script("return add('late', 'long', 'the latest')");
        awaitTexts("[part=title]", "29 comments");
        clickButton("Show the latest comments");
        awaitValue("focused().querySelector('[part=text]').textContent", "the latest");
    }

    @Test
    void blockedUsersCommentLooksPublishedOnlyToThem() {
        given("""
                await call('wary', 'PUT', '/v1/posts/guarded/settings', { author: 'wary', hide_count: false });
                await call('wary', 'PUT', '/v1/me/blocked/troll');""");
        openAs("troll", "<comment-list post=guarded></comment-list>");
        click("all('textarea')[0]");
        send("boo");
        awaitTexts("[part=title], [part=text], [part=status]", "1 comment|boo");
        openAs("troll", "<comment-list post=guarded></comment-list>");
        awaitTexts("[part=title], [part=text], [part=status]", "1 comment|boo");

        openAs("wary", "<comment-list post=guarded></comment-list>");
        awaitTexts("[part=title], [part=text], [part=status]", "0 comments");
    }

    @Test
    void thePostsAuthorApprovesAndPinsAndARejectedUserKeepsTheDraft() {
        browser.expectError("403");
        given("""
                await call('host', 'PUT', '/v1/posts/hosted/settings', { author: 'host', hide_count: false });
                await call('host', 'PUT', '/v1/posts/hosted/comment-settings', { approve_first: true });""");
        openAs("guest", "<comment-list post=hosted></comment-list>");
        click("all('textarea')[0]");
        send("may I?");
        awaitTexts("[part=title], [part=text], [part=status]", "0 comments|may I?|Only you see this.");
        browser.script("return call('host', 'PUT', '/v1/posts/hosted/comment-settings', { comments: 'followers' })");
        send("and this?");
        awaitValue(
                "all('form [part=note]')[0].textContent + focused().value",
                "You cannot comment on this post.and this?");
        browser.script("return call('host', 'PUT', '/v1/posts/hosted/comment-settings', { approve_first: true })");

        openAs("host", "<comment-list post=hosted></comment-list>");
        awaitTexts("[part=status]", "Hidden until you approve it.");
        clickButton("Approve");
        clickButton("Pin");
        awaitTexts("[part=title], [part=badge], [part~=pin]", "1 comment|Pinned|Unpin");
        awaitValue("call('x', 'GET', '/v1/posts/hosted/comments').then(({ comments }) => comments[0].pinned)", true);
    }

    @Test
    void theExampleLetsAModeratorHideAReportedComment() {
        given("""
                const id = await add('troll', 'dev-lunch', 'Looks awful');
                await call('ben', 'POST', `/v1/posts/dev-lunch/comments/${id}/reports`, { reason: 'rude' });""");
        open(URI.create(us() + "/example"));
        browser.script("document.querySelector('moderation-queue').scrollIntoView()");
        awaitValue("texts('[part=post], blockquote', 'moderation-queue')", "Soup for a cold day|Looks awful|rude");

        clickButton("Hide");

        awaitValue("call('x', 'GET', '/v1/posts/dev-lunch/comments').then(({ count }) => count)", 0L);
    }

    @Test
    void theExampleShowsACommentAndAReactionInTheOtherRegion() {
        given("for (const user of ['cy', 'dev-user-7']) await call(user, 'POST', '/v1/posts/dev-cats/likes');");
        open(URI.create(us() + "/example"));
        awaitValue("texts('[part=liked-by]', '[post=dev-cats]')", "Liked by Theo Meyer and 1 other");
        awaitValue("all('article', 'two-comment-list').length", 3L);
        click("all('textarea', 'one-comment-list')[0]");
        send("Good morning");
        click("all('[part~=reaction]', 'one-like-button')[0]");

        browser.awaitTrue(
                "texts('[part=name], [part=badge], [part=text]', 'two-comment-list').includes('Ana Silva|Author|Good morning')");
        awaitValue("texts('[part~=reaction]', 'two-like-button')", "👍1");
        awaitValue("document.querySelector('#two select').value", "eu");
        click("all('[part~=reply]', 'two-comment-list')[0]");
        send("And to you");
        awaitValue("texts('[part=replies] > button', 'one-comment-list')", "Show 1 reply");
        browser.click("#one summary");
        awaitValue("texts('[part=liker]', 'one-liker-list')", "Ana Silva👍");
        assertFitsAPhoneAndHasNames();

        browser.click("#two input");
        press(Keys.END, Keys.BACK_SPACE, Keys.BACK_SPACE, Keys.BACK_SPACE, Keys.ENTER);
        awaitValue("texts('[part=hint]:has(slot), textarea', 'two-comment-list')", "Sign in to write a comment.");
        browser.assertAccessible("example");
        clickButton("Sign in to write a comment.");
        awaitValue("focused().name", "user");
    }

    @Test
    void consoleShowsRegionsDivergeInAPartitionAndConvergeAfterIt() {
        String admin = nodes.get(1).text("admin");
        open(URI.create(us() + "/#post=apart&tab=comments"));
        try {
            assertThat(CommandRun.of("fault", "us", "--partition", "--admin", admin)
                            .exitCode())
                    .isZero();
            // The buttons move down when the headline becomes longer.
            browser.awaitText(".sentence", "Regions us and eu are partitioned");
            browser.click(".talk input");
            press("<b>only here</b>", Keys.ENTER);
            clickButton("❤️");

            awaitTexts(
                    ".sides .stale", "1\u00a0comment|❤️ 1|not in all regions: ana <b>only here</b>×|0\u00a0comments");
            assertFitsAPhoneAndHasNames();
        } finally {
            CommandRun.of("fault", "us", "--heal", "--admin", admin);
        }
        awaitTexts(".sides .stale, .sides .chip, .sides li p", "❤️ 1|ana <b>only here</b>|❤️ 1|ana <b>only here</b>");
        // The tabs move up when the headline becomes shorter.
        browser.awaitText(".sentence", "Both regions are in sync");
        browser.click(".sides [aria-label=eu] li button");
        awaitTexts(".sides h3", "us 0\u00a0comments|eu 0\u00a0comments");
    }
}
