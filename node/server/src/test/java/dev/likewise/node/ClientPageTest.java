package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.browser.Browser;
import dev.likewise.node.browser.PageServer;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.testkit.Repository;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests cross-origin pages with a like button in a browser, against two regions. */
@Slow
class ClientPageTest {
    private static final Path DOCUMENT = Repository.ROOT.resolve("docs/how-to/integrate/web.md");
    private static final Pattern JS_FOR_IDS = Pattern.compile("```js\\R(const canonical.*?)```", Pattern.DOTALL);
    private static final String BUTTON = "document.querySelector('like-button').shadowRoot.querySelector('button')";

    private static final String NEVER_POLLED = "pollMs: 6e6, livePollMs: 6e6";

    @RegisterExtension
    static final Browser browser = new Browser();

    @TempDir
    Path dir;

    private TestCluster cluster;
    private PageServer pages;
    private Node us;
    private Node eu;

    @BeforeEach
    void start() {
        pages = new PageServer("likewise");
        cluster = new TestCluster(dir);
        us = start("us");
        eu = start("eu");
        for (Node node : new Node[] {us, eu}) {
            await().until(() -> node.view().members().active().size() == 2
                    && node.view().freshness().behind().isEmpty());
        }
    }

    private Node start(String region) {
        return cluster.bootstrap(cluster.config(region).with("cors-origins", pages.origin()));
    }

    @AfterEach
    void stop() {
        cluster.close();
        pages.close();
    }

    private static String url(Node node) {
        return "http://127.0.0.1:" + node.httpAddress().getPort();
    }

    /**
     * Opens a page with a button for {@code p1}. The module is loaded from the given node, even if that fails later.
     */
    private void open(Node module, String options) {
        browser.open(pages.put("/", """
                <!doctype html>
                <link rel=icon href=data:,>
                <script type=module>
                  import { Likewise, defineLikeButton } from '%s/likewise.js';
                  globalThis.client = new Likewise({ user: 'u1', %s });
                  defineLikeButton(client);
                </script>
                <like-button post=p1></like-button>
                """.formatted(url(module), options)));
    }

    private static void awaitLabel(String label, boolean pressed) {
        browser.awaitTrue(BUTTON + ".ariaLabel === '" + label + "'");
        browser.awaitTrue(BUTTON + ".ariaPressed === '" + pressed + "'");
    }

    private static void awaitCount(Node node, long count) {
        await().until(() -> TestCluster.count(node, "p1") == count);
    }

    @Test
    void documentedSnippetDerivesThePostIdOfAPage() throws IOException {
        Matcher snippet = JS_FOR_IDS.matcher(Files.readString(DOCUMENT));
        assertThat(snippet.find()).isTrue();
        String path = "/" + "あ".repeat(40);
        URI page = pages.put(path, "<!doctype html><link rel=icon href=data:,>");
        browser.open(URI.create(page.toASCIIString() + "?utm_source=a#top"));
        assertThat(browser.script(snippet.group(1) + "return post")).isEqualTo(path);

        browser.script("document.head.insertAdjacentHTML('beforeend', '<link rel=canonical href=\"/%E3%81%82?x=1\">')");
        assertThat(browser.script(snippet.group(1) + "return post")).isEqualTo("/あ");
    }

    @Test
    void invalidPostIdDoesNotAffectOtherButtons() throws Exception {
        browser.open(pages.put("/", """
                <!doctype html>
                <meta charset=utf-8>
                <link rel=icon href=data:,>
                <script type=module>
                  import { Likewise, defineLikeButton } from '%s/likewise.js';
                  globalThis.client = new Likewise({ user: 'u1', url: '%1$s', regions: false, %s });
                  for (const post of ['あ'.repeat(43), 'Great news 🎉'.slice(0, 12), 'a,b', 'p1']) {
                    document.body.prepend(Object.assign(document.createElement('like-button'), { id: post }));
                    document.body.firstChild.setAttribute('post', post);
                  }
                  defineLikeButton(client);
                </script>
                <body>
                """.formatted(url(us), NEVER_POLLED)));
        awaitLabel("Like, 0 likes", false);
        browser.awaitTrue("client.state('a,b').count === 0");

        TestCluster.tap(eu, "p1", "u2", true).get();
        TestCluster.tap(eu, "a,b", "u2", true).get();

        awaitLabel("Like, 1 like", false);
        browser.awaitTrue("client.state('a,b').count === 1");
        assertThat(browser.script("return client.like('あ'.repeat(43)).then(({ error }) => error.title)"))
                .isEqualTo("post: 129 bytes of UTF-8 (expected: 1 to 128)");
        browser.clickLikeButton();
        awaitLabel("Like, 2 likes", true);
        awaitCount(us, 2);
    }

    /** Starts a third region that accepts only tokens. */
    private Node startWithTokens(String secret) throws IOException {
        Path key = Files.writeString(dir.resolve("secret"), secret);
        Path jwt = Files.writeString(dir.resolve("jwt"), "auth=jwt\njwt-secret-file=" + key);
        return cluster.bootstrap(
                cluster.config("ap").with("cors-origins", pages.origin()).with("config", jwt.toString()));
    }

    @Test
    void tapWaitsUntilTheNodeHasTheKeyOfItsToken() throws Exception {
        browser.expectError("401|WebSocket connection");
        Node ap = startWithTokens("the key that was good until a moment ago");
        open(ap, "url: '" + url(ap) + "', regions: false, token: () => '" + TestTokens.longLived("u1", "") + "'");
        awaitLabel("Like, 0 likes", false);
        browser.clickLikeButton();
        browser.awaitTrue("performance.getEntriesByType('resource').filter(({ responseStatus, name }) =>"
                + " responseStatus === 401 && !name.endsWith(':lookup')).length > 2");
        awaitLabel("Like, 1 like", true);

        Files.writeString(dir.resolve("secret"), TestTokens.SECRET);

        awaitCount(ap, 1);
        browser.awaitTrue("!client.state('p1').pending");
        awaitLabel("Like, 1 like", true);
    }

    @Test
    void anonymousUserSeesCountsAndCanLikeAfterSignIn() throws Exception {
        Node ap = startWithTokens(TestTokens.SECRET);
        TestCluster.tap(us, "p1", "u2", true).get();
        awaitCount(ap, 1);
        // No request may be rejected meanwhile, because that would be an error in the console.
        open(ap, "url: '" + url(ap) + "', regions: false, livePollMs: 200, token: () => globalThis.token ?? null");
        awaitLabel("Like, 1 like", false);
        TestCluster.tap(us, "p1", "u3", true).get();
        awaitLabel("Like, 2 likes", false);

        browser.script("globalThis.token = arguments[0]", TestTokens.longLived("u1", ""));
        browser.clickLikeButton();

        awaitLabel("Like, 3 likes", true);
        awaitCount(us, 3);
    }

    @Test
    void clientToleratesClockJumps() throws Exception {
        open(us, "url: '" + url(us) + "', livePollMs: 200, regions: false, sockets: false");
        awaitLabel("Like, 0 likes", false);
        browser.script("globalThis.rightNow = Date.now; Date.now = () => rightNow() - 3_600_000");

        TestCluster.tap(eu, "p1", "u2", true).get();

        awaitLabel("Like, 1 like", false);
        browser.script("client.like('p1'); Date.now = () => rightNow() + 2 * 86_400_000");
        awaitLabel("Like, 2 likes", true);
        awaitCount(us, 2);
    }

    @Test
    void countsInFocusArePushed() throws Exception {
        open(us, "url: '" + url(us) + "', regions: false, " + NEVER_POLLED);
        awaitLabel("Like, 0 likes", false);

        // That was the only read, so all later updates are pushed.
        TestCluster.tap(eu, "p1", "u2", true).get();

        awaitLabel("Like, 1 like", false);
        browser.clickLikeButton();
        awaitLabel("Like, 2 likes", true);
    }

    @Test
    void likeFromAnotherDeviceFillsTheHeart() throws Exception {
        open(us, "url: '" + url(us) + "', regions: false, " + NEVER_POLLED);
        awaitLabel("Like, 0 likes", false);
        TestCluster.tap(eu, "p1", "u2", true).get();
        awaitLabel("Like, 1 like", false);

        // The socket works, and nothing is polled.
        TestCluster.tap(eu, "p1", "u1", true).get();

        awaitLabel("Like, 2 likes", true);
    }

    @Test
    void liveUpdatesContinueAfterFailover() throws Exception {
        browser.expectError("net::ERR_|WebSocket connection");
        open(us, "url: ['" + url(us) + "', '" + url(eu) + "'], regions: false, " + NEVER_POLLED);
        awaitLabel("Like, 0 likes", false);
        cluster.stop("us");
        // This tap is the only request to the region us meanwhile, so it is what detects the failure.
        browser.clickLikeButton();
        awaitCount(eu, 1);

        TestCluster.tap(eu, "p1", "u2", true).get();

        awaitLabel("Like, 2 likes", true);
    }

    @Test
    void remoteTapsUpdateTheCountWithoutASocket() throws Exception {
        open(us, "url: '" + url(us) + "', livePollMs: 200, regions: false, sockets: false");
        awaitLabel("Like, 0 likes", false);
        browser.clickLikeButton();
        awaitLabel("Like, 1 like", true);

        TestCluster.tap(eu, "p1", "u2", true).get();

        awaitLabel("Like, 2 likes", true);
        browser.clickLikeButton();
        awaitLabel("Like, 1 like", false);
        awaitCount(eu, 1);
    }

    @Test
    void clientFailsOverFromADeadRegion() {
        browser.expectError("net::ERR_CONNECTION|net::ERR_EMPTY_RESPONSE");
        open(us, "url: '" + url(us) + "', sockets: false");
        awaitLabel("Like, 0 likes", false);
        // Detected by its pings. On one machine, either region may turn out to be the nearer one.
        browser.awaitTrue("performance.getEntriesByType('resource').filter(({ name }) => name === '" + url(eu)
                + "/v1/ping').length >= 2");
        boolean asksUs = browser.script("return client.region").equals(url(us));
        cluster.stop(asksUs ? "us" : "eu");

        browser.clickLikeButton();

        awaitLabel("Like, 1 like", true);
        browser.awaitTrue("!client.state('p1').pending");
        awaitCount(asksUs ? eu : us, 1);
        assertThat(browser.script("return client.region")).isEqualTo(url(asksUs ? eu : us));
    }

    @Test
    void tapWithoutItsSecondCopyStaysPendingAndCountsOnce() {
        cluster.stop("us");
        us = cluster.bootstrap(cluster.config("us")
                .with("cors-origins", pages.origin())
                .with("acks", "two-regions")
                .with("acks-timeout", "1s"));
        browser.expectError("status of 503");
        open(us, "url: '" + url(us) + "', regions: false, retryMaxMs: 500");
        awaitLabel("Like, 0 likes", false);
        us.faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION);

        browser.clickLikeButton();

        browser.awaitTrue("client.state('p1').delayed && client.state('p1').count === 1");
        // The socket and the polls already show the like, which must not pass for an acknowledgment.
        await().during(Duration.ofSeconds(3))
                .until(() -> browser.script("return client.state('p1').pending && client.state('p1').count === 1")
                        .equals(true));
        us.faults().orElseThrow().healLink("eu");
        browser.awaitTrue("!client.state('p1').pending && !client.state('p1').error");
        assertThat(TestCluster.count(eu, "p1")).isEqualTo(1);
        awaitLabel("Like, 1 like", true);
    }

    @Test
    void ownTapIsVisibleInTheOtherRegionDuringAPartition() {
        us.faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION);
        open(us, "url: '" + url(us) + "', regions: false, sockets: false, keepSession: true");
        awaitLabel("Like, 0 likes", false);
        browser.clickLikeButton();
        browser.awaitTrue("client.session !== null && !client.state('p1').pending && client.state('p1').liked");

        open(us, "url: '" + url(eu) + "', regions: false, sockets: false, keepSession: true");

        awaitLabel("Like, 1 like", true);
        assertThat(TestCluster.count(eu, "p1")).isZero();
    }

    @Test
    void ownLikeIsCountedWhileTheHeartIsFull() throws Exception {
        TestCluster.tap(us, "p1", "u2", true).get();
        awaitCount(eu, 1);
        us.faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION);
        open(us, "url: '" + url(us) + "', regions: false, keepSession: true");
        awaitLabel("Like, 1 like", false);
        browser.clickLikeButton();
        browser.awaitTrue("client.session !== null && !client.state('p1').pending && client.state('p1').liked");

        // Here both the socket and the polls report a count that lacks the user's like.
        open(us, "url: '" + url(eu) + "', regions: false, keepSession: true, livePollMs: 200");
        awaitLabel("Like, 2 likes", true);
        browser.script("globalThis.seen = new Set(); client.watch('p1', ({ count }) => seen.add(count))");
        TestCluster.tap(eu, "p1", "u3", true).get();
        awaitLabel("Like, 3 likes", true);
        browser.awaitTrue(
                "performance.getEntriesByType('resource').filter(({ name }) => name.endsWith(':lookup')).length > 9");
        assertThat(browser.script("return [...seen]")).isEqualTo(List.of(2L, 3L));

        us.faults().orElseThrow().healLink("eu");
        awaitCount(eu, 3);
        TestCluster.tap(eu, "p1", "u4", true).get();
        awaitLabel("Like, 4 likes", true);
        assertThat(browser.script("return [...seen]")).isEqualTo(List.of(2L, 3L, 4L));
    }

    @Test
    void tapIsDeliveredAfterLeavingThePage() {
        open(us, "url: '" + url(us) + "', regions: false, sockets: false, debounceMs: 60_000");
        awaitLabel("Like, 0 likes", false);
        browser.clickLikeButton();
        assertThat(TestCluster.count(us, "p1")).isZero();

        browser.open(pages.put("/other", "<!doctype html><link rel=icon href=data:,>"));

        awaitCount(us, 1);
    }

    @Test
    void pollsOfUnchangedCountsHaveNoBody() {
        // Uses a document of the node's own origin, because other origins cannot see response sizes. It has no icon.
        browser.expectError("/favicon.ico");
        browser.open(URI.create(url(us) + "/v1/regions"));
        browser.script("return import('/likewise.js').then(({ Likewise }) => {"
                + " const client = new Likewise({ user: 'u1', regions: false, sockets: false, livePollMs: 200 });"
                + " client.watch('p1', () => {}); client.focus('p1'); })");

        // A browser reports 300 bytes for a response that only revalidates its cached copy.
        browser.awaitTrue("performance.getEntriesByType('resource').filter(({ name, transferSize, encodedBodySize }) =>"
                + " name.endsWith('/v1/posts/p1/likes') && transferSize === 300 && encodedBodySize > 0).length > 1");
    }
}
