package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.browser.Browser;
import dev.likewise.node.browser.PageServer;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.testing.RawClient;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A feed on another origin, against a node with tokens and the default rate limits. A 429 fails a test, because the
 * browser logs it as an error. The page is in {@code resources/feed}.
 */
@Slow
class FeedPageTest {
    private static final int POSTS = 50;

    @RegisterExtension
    static final Browser browser = new Browser();

    @TempDir
    static Path dir;

    private static TestCluster cluster;
    private static PageServer site;
    private static String node;
    private static int readers;

    @BeforeAll
    static void start() throws IOException {
        site = new PageServer("feed");
        Path secret = Files.writeString(dir.resolve("secret"), TestTokens.SECRET);
        // All in one file, because they are only valid together.
        Path settings = Files.writeString(dir.resolve("settings"), """
                auth=jwt,visitor
                jwt-secret-file=%s
                cors-origins=%s
                """.formatted(secret, site.origin()));
        cluster = new TestCluster(dir);
        Node started = cluster.bootstrap(cluster.config("us").with("config", settings.toString()));
        node = "http://127.0.0.1:" + started.httpAddress().getPort();
        open("", "");
        run("for (let i = 0; i < %d; i++) await comment(`author${i}`, `p${i}`, `Comment ${i}`)".formatted(POSTS));
    }

    @AfterAll
    static void stop() {
        cluster.close();
        site.close();
    }

    private static String posts(int count, String style) {
        return IntStream.range(0, count).mapToObj(i -> """
                        <article style="%s"><h2>Post %d</h2><like-button post=p%<d likers reactions></like-button>
                        <comment-list post=p%<d></comment-list></article>""".formatted(style, i)).collect(Collectors.joining());
    }

    private static String feed() {
        return posts(POSTS, "padding-top: 150px");
    }

    /** Publishes a page for a new reader, whose rate limit is unused. */
    private static URI page(String content) {
        String reader = "reader" + ++readers;
        return site.put("/" + reader, """
                <!doctype html>
                <html lang=en data-node="%s" data-token="%s" data-back-end="%s" data-moderator="%s">
                <title>Feed</title>
                <meta name=viewport content="width=device-width">
                <meta name=color-scheme content="light dark">
                <link rel=icon href=data:,>
                <style>:root { --likewise-color: light-dark(#c2184b, #ff6b93); font-family: sans-serif; background: light-dark(#fff, #121212) }</style>
                <script type=module src=/page.js></script>
                <main><h1>Feed</h1>%s</main>
                """.formatted(
                        node,
                        TestTokens.longLived(reader, ""),
                        TestTokens.longLived("back-end", "users:act posts:write"),
                        TestTokens.longLived("moderator", "moderate"),
                        content));
    }

    private static void open(String content, String fragment) {
        browser.open(URI.create(page(content) + fragment));
        browser.awaitTrue("globalThis.requests");
    }

    private static Object run(String statements) {
        return browser.script("return (async () => {" + statements + "})()");
    }

    private static void awaitValue(String expression, Object expected) {
        await(expression)
                .ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(browser.script("return " + expression)).isEqualTo(expected));
    }

    private static long requests(String pathPattern) {
        return (Long)
                browser.script("return requests.filter(({ path }) => path.match(arguments[0])).length", pathPattern);
    }

    private static void assertNothingWasRejected() {
        assertThat(browser.script("return rejections")).isEqualTo(List.of());
    }

    /** From reading speed to a fling, in pixels per second. */
    @ParameterizedTest
    @ValueSource(ints = {1_500, 6_000, 30_000})
    void feedScrollsToTheBottomWithinTheDefaultLimits(int speed) {
        open(feed(), "");
        awaitValue("isComplete('p0')", true);
        assertThat(requests("/comments$"))
                .as("lists that load before scrolling")
                .isLessThan(8);

        run("await scrollToBottom(%d)".formatted(speed));

        awaitValue("incompleteInView()", List.of());
        awaitValue("isComplete('p49')", true);
        assertNothingWasRejected();
        assertThat(requests("settings$")).isEqualTo(1);
        assertThat(browser.script("return extraListReads()")).isEqualTo(List.of());
        assertThat(requests("lookup$")).isLessThan(8);
    }

    @Test
    void jumpsLoadWhatComesIntoView() {
        open(feed(), "");

        for (int post : new int[] {49, 25, 10, 40, 0, 33, 17, 45, 5, 29, 21, 37, 13}) {
            run("list('p%d').scrollIntoView()".formatted(post));
            awaitValue("isComplete('p%d')".formatted(post), true);
        }

        assertNothingWasRejected();
    }

    /** The lists are also polled 30 times as often as by default. */
    @ParameterizedTest
    @ValueSource(ints = {20, POSTS})
    void listsThatAreVisibleAtOnceLoadAndArePolled(int count) {
        open(
                "<div data-poll-ms=1000 style='zoom: .2'>" + posts(count, "display: inline-block; width: 9%")
                        + "</div>",
                "");

        awaitValue("posts().filter(isComplete).length", (long) count);
        await().until(() -> requests("/comments$") > count + 80);

        assertNothingWasRejected();
        assertThat(requests("settings$")).isEqualTo(1);
    }

    /** Uses up the limit of this machine's address, as the other users of a NAT would. */
    private static void flood(AtomicBoolean isOn, CompletableFuture<Void> exhausted) {
        int pipelined = 50;
        try (RawClient client = new RawClient(cluster.get("us").httpAddress())) {
            while (isOn.get()) {
                client.send("GET /v1/ping HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(pipelined));
                for (int i = 0; i < pipelined; i++) {
                    if (client.response().status() == 429) {
                        exhausted.complete(null);
                    }
                }
            }
        }
    }

    @Test
    void readersBehindOneAddressRecoverWhenItsLimitIsExhausted() {
        browser.expectError("429");
        String lists = "<div style='zoom: .2'>" + posts(10, "display: inline-block; width: 19%") + "</div>";
        open(
                IntStream.range(0, 3)
                        .mapToObj(i -> "<iframe height=200 src='%s?wait'></iframe>".formatted(page(lists)))
                        .collect(Collectors.joining()),
                "");
        browser.awaitTrue("[0, 1, 2].every((i) => frames[i].start)");
        run("await Promise.all([0, 1, 2].map((i) => frames[i].preload()))");

        AtomicBoolean isFlooding = new AtomicBoolean(true);
        CompletableFuture<Void> exhausted = new CompletableFuture<>();
        CompletableFuture<Void> flood = CompletableFuture.runAsync(() -> flood(isFlooding, exhausted));
        try {
            await().until(exhausted::isDone);
            run("for (const i of [0, 1, 2]) frames[i].start()");
            browser.awaitTrue("[0, 1, 2].every((i) => frames[i].rejections.length > 0)");
        } finally {
            isFlooding.set(false);
            flood.join();
        }

        awaitValue(
                "[0, 1, 2].map((i) => frames[i].posts().filter(frames[i].isComplete).length)", List.of(10L, 10L, 10L));
        assertThat((List<?>) browser.script("return [0, 1, 2].flatMap((i) => frames[i].rejections)"))
                .as("every rejection is a readable 429, and none a failed preflight")
                .allSatisfy(rejection -> assertThat(rejection).isEqualTo(Map.of("status", 429L, "retryAfter", "1")));
    }

    @Test
    void serverRenderedHeartNeverLooksEmpty() {
        open("<like-button post=rendered count=1 liked>♥ 1</like-button>", "?wait");
        run("await call('POST', '/v1/posts/rendered/likes')");

        Object seen = run(
                "return framesOf(document.querySelector('like-button'), () => requests.some(({ path, status }) => path.endsWith('lookup') && status))");

        assertThat(seen).isEqualTo(List.of("♥ 1"));
    }

    /** Returns the ids of an old comment of a post with two pages, and of the last of its many replies. */
    private static List<?> thread(String post) {
        open("", "");
        return (List<?>) run("""
                const top = await comment('ann', '%1$s', 'The first, see https://example.com/a_(b).');
                let reply;
                for (let i = 0; i < 8; i++) reply = await comment(`r${i}`, '%1$s', `Reply ${i}`, top);
                for (let i = 0; i < 25; i++) await comment(`c${i}`, '%1$s', `Later ${i}`);
                return [top, reply];""".formatted(post));
    }

    @Test
    void linkOpensAReplyBeyondTheFirstPageAtTheEndOfAFeed() {
        List<?> ids = thread("東京 #1");
        String fragment = "#comment-" + ids.get(1) + "/%E6%9D%B1%E4%BA%AC%20%231";

        open(feed() + "<comment-list post='東京 #1' sort=new></comment-list>", fragment);

        awaitValue("linked()", "Reply 7");
        awaitValue("incompleteInView()", List.of());
        assertThat(browser.script("return linked()")).isEqualTo("Reply 7");
        assertThat(browser.script("return focused().querySelector('[part=permalink]').hash"))
                .isEqualTo(fragment);
        assertThat(requests("/comments/"))
                .as("the reply, its parent and the first replies")
                .isEqualTo(3);
        assertThat(requests("/comments$")).isLessThan(10);
    }

    @Test
    void linkWithoutAPostWorksOnAChangeOfTheFragmentAndReportsARemovedComment() {
        browser.expectError("404");
        List<?> ids = thread("article");
        open(
                "<div style='height: 300vh'></div><details><summary>Comments</summary><comment-list post=article sort=new></comment-list></details>",
                "");

        run("location.hash = 'comment-%s'".formatted(ids.get(0)));
        awaitValue("linked()", "The first, see https://example.com/a_(b).");
        browser.assertAccessible("linked");

        run("await call('DELETE', '/v1/posts/article/comments/%s', null, 'r7'); location.hash = 'comment-%<s'"
                .formatted(ids.get(1)));
        awaitValue("linked()", "The linked comment is no longer available.");
        assertThat(browser.script("return parts('article', '[part=linked]').length"))
                .isEqualTo(0L);
        browser.assertAccessible("removed");
    }

    @Test
    void linkWithoutAPostDoesNotAskEveryListOfAFeed() {
        browser.expectError("404");
        open("", "");
        Object id = run("return (await call('GET', '/v1/posts/p2/comments')).comments[0].id");

        open(feed(), "#comment-" + id);

        awaitValue("linked()", "Comment 2");
        assertThat(requests("/comments/")).isLessThan(3);
    }

    @ParameterizedTest
    @CsvSource({"marker, 2 comments", "hide, 0 comments"})
    void countFollowsRepliesAndDeletions(String deleted, String remaining) {
        String post = "counted-" + deleted;
        open("<comment-list post=%s></comment-list>".formatted(post), "?wait");
        run("""
                await call('PUT', '/v1/posts/%s/settings', { author: 'host', hide_count: false }, 'back-end');
                await call('PUT', '/v1/posts/%<s/comment-settings', { deleted: '%s' }, 'back-end');
                globalThis.own = await comment(null, '%1$s', 'Mine');
                start();""".formatted(post, deleted));
        String title = "parts('%s', '[part=title]')[0].textContent".formatted(post);
        awaitValue("isComplete('%s') && %s".formatted(post, title), "1 comment");

        run("await comment('other-%s', '%<s', 'Theirs', own)".formatted(post));
        awaitValue(
                title + " + parts('%s', '[part=replies] > button')[0].textContent".formatted(post),
                "2 commentsShow 1 reply");
        long reads = requests("/comments$");
        run("act('%s', 'reply', 'Thanks')".formatted(post));
        awaitValue(title + " + parts('%s', 'article form').length".formatted(post), "3 comments0");
        run("act('%s', 'delete')".formatted(post));
        awaitValue(title, remaining);

        Object count = run("return (await call('GET', '/v1/posts/%s/comments')).count".formatted(post));
        assertThat(count + " comments").isEqualTo(remaining);
        assertThat(requests("/comments$")).as("only the reply has been sent").isEqualTo(reads + 1);
    }

    @Test
    void bannedUserSeesANoticeAndALikeIsRolledBack() {
        browser.expectError("403");
        open(posts(1, ""), "");
        awaitValue("isComplete('p0')", true);
        run("await call('PUT', '/v1/moderation/bans/reader%d', { until: '2099-03-01T12:00:00Z' }, 'moderator')"
                .formatted(readers));
        browser.reload();

        browser.awaitTrue(
                "/banned .* until March [12], 2099/.test(parts('p0', '[part=hint]').map((hint) => hint.textContent))");
        awaitValue("parts('p0', 'textarea, [part~=action]').map(({ part }) => part.value)", List.of("action like"));
        browser.awaitTrue("button('p0').querySelector('[part=reaction]')");
        run("button('p0').querySelector('[part=reaction]').click()");
        awaitValue("button('p0').querySelector('[part=note]').textContent", "Not counted: you are banned.");
        assertThat(browser.script("return button('p0').querySelector('[part~=mine]')"))
                .isNull();
        browser.assertAccessible("banned");
    }
}
