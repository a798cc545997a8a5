package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.browser.Browser;
import dev.likewise.node.browser.PageServer;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.proxy.Proxy;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.Repository;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.WindowType;

/**
 * Tests pages with a like button in two browsers, behind common proxies that are configured as in
 * {@code docs/how-to/operate/proxies.md}.
 */
@Slow
class ProxiedPageTest {
    private static final Path DOCUMENT = Repository.ROOT.resolve("docs/how-to/operate/proxies.md");
    private static final String BUTTON = "document.querySelector('like-button').shadowRoot.querySelector('button')";
    /** Disables polling, so that every update must have come through a socket. */
    private static final String NEVER_POLLED = "pollMs: 6e6, livePollMs: 6e6, ";

    private static final String BROKEN = "net::ERR_|WebSocket connection|status of 50[234]";

    @RegisterExtension
    static final Browser browser = new Browser();

    @RegisterExtension
    static final Browser other = new Browser();

    @TempDir
    Path dir;

    private final List<Proxy> proxies = new ArrayList<>();
    private final PageServer pages = new PageServer("likewise");
    private final int port = FreePorts.next();
    private TestCluster cluster;

    @BeforeEach
    void prepare() {
        cluster = new TestCluster(dir.resolve("nodes"));
    }

    @AfterEach
    void stop() {
        proxies.forEach(Proxy::close);
        cluster.close();
        pages.close();
    }

    /** Starts a node, always on the same port, that sends a heartbeat every two seconds. */
    private Node start() {
        return start(Map.of());
    }

    private Node start(Map<String, String> more) {
        NodeConfig config = cluster.config("us")
                .with("http", "127.0.0.1:" + port)
                .with("live-heartbeat", "2s")
                .with("cors-origins", pages.origin());
        // Applied together, because some settings are only valid in combination.
        Map<String, List<String>> flags = new HashMap<>();
        config.effective().forEach((name, value) -> flags.put(name, List.of(value)));
        flags.values().removeIf(List.of("")::equals);
        more.forEach((name, value) -> flags.put(name, List.of(value)));
        return cluster.bootstrap(NodeConfig.parse(flags, Map.of()));
    }

    /**
     * @param begin a regular expression that matches the language and the start of the code block
     */
    private static String documented(String begin) {
        try {
            Matcher snippet = Pattern.compile("```" + begin + ".*?(?=```)", Pattern.DOTALL)
                    .matcher(Files.readString(DOCUMENT));
            assertThat(snippet.find()).as("an example of " + begin).isTrue();
            return snippet.group().lines().skip(1).collect(Collectors.joining("\n", "", "\n"));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private Proxy inFrontOf(int upstream, String kind) {
        Path home = dir.resolve("proxy-" + proxies.size());
        assertThat(home.toFile().mkdir()).isTrue();
        String config = documented(kind).replaceAll("(127\\.0\\.0\\.1|us-[12]):8080", "127.0.0.1:" + upstream);
        Proxy proxy = kind.equals("nginx")
                ? Proxy.nginx(home, config.replace("listen 80;", "listen 127.0.0.1:PORT;"))
                : Proxy.haproxy(home, config.replace("bind :80", "bind 127.0.0.1:PORT"));
        proxies.add(proxy);
        return proxy;
    }

    /** Opens a page that has its own origin. */
    private void open(Browser where, String url, String post, String options) {
        where.open(pages.put("/" + where.hashCode(), """
                <!doctype html>
                <link rel=icon href=data:,>
                <script type=module>
                  import { Likewise, defineLikeButton } from '%1$s/likewise.js';
                  globalThis.client = new Likewise({ url: '%1$s', regions: false, %3$s });
                  defineLikeButton(client);
                </script>
                <like-button post="%2$s"></like-button>
                """.formatted(url, post, options)));
    }

    private static void awaitLabel(Browser where, String label, boolean pressed) {
        where.awaitTrue(BUTTON + ".ariaLabel === '" + label + "'");
        where.awaitTrue(BUTTON + ".ariaPressed === '" + pressed + "'");
    }

    private static void awaitCount(Node node, String post, long count) {
        await().until(() -> TestCluster.count(node, post) == count);
    }

    private static String userOption(String user, boolean signedIn) {
        return signedIn ? "token: '" + TestTokens.longLived(user, "") + "'" : "user: '" + user + "'";
    }

    @ParameterizedTest
    @CsvSource({"nginx, false", "nginx, true", "haproxy, false", "haproxy, true"})
    void likesAndCountsPassThroughAProxyAndSurviveItsRestart(String kind, boolean signedIn) throws IOException {
        browser.expectError(BROKEN);
        other.expectError(BROKEN);
        Path secret = Files.writeString(dir.resolve("secret"), TestTokens.SECRET);
        Node node = signedIn ? start(Map.of("auth", "jwt", "jwt-secret-file", secret.toString())) : start();
        Proxy proxy = inFrontOf(port, kind);
        open(browser, proxy.origin(), "p1", userOption("u1", signedIn));
        open(other, proxy.origin(), "p1", NEVER_POLLED + userOption("u2", signedIn));
        awaitLabel(browser, "Like, 0 likes", false);
        awaitLabel(other, "Like, 0 likes", false);

        browser.clickLikeButton();
        awaitLabel(browser, "Like, 1 like", true);
        awaitLabel(other, "Like, 1 like", false);

        proxy.close();
        other.clickLikeButton();
        other.awaitTrue("client.state('p1').pending");
        assertThat(TestCluster.count(node, "p1")).isEqualTo(1);
        proxy.start();

        awaitCount(node, "p1", 2);
        awaitLabel(browser, "Like, 2 likes", true);
        browser.clickLikeButton();
        awaitCount(node, "p1", 1);
        // This must have come through a new socket, because the page never polls.
        awaitLabel(other, "Like, 1 like", true);
    }

    /** nginx decodes paths if {@code proxy_pass} has a path, so the node receives {@code /v1/posts/a/b/likes}. */
    @Test
    void postWithASlashIsLikedBehindAProxyThatDecodesPaths() {
        Node node = start();
        Path home = dir.resolve("decoding");
        assertThat(home.toFile().mkdir()).isTrue();
        Proxy proxy = Proxy.nginx(home, """
                server {
                  listen 127.0.0.1:PORT;
                  location /likes/ {
                    proxy_pass http://127.0.0.1:%d/;
                    proxy_set_header Host $http_host;
                  }
                  location = /page {
                    default_type text/html;
                    return 200 '<!doctype html><link rel=icon href=data:,><like-button post="a/b"></like-button>';
                  }
                }
                """.formatted(port));
        proxies.add(proxy);
        String url = proxy.origin() + "/likes";
        String polls = "sockets: false, livePollMs: 200, ";
        open(browser, url, "a/b", polls + "user: 'u1'");
        other.open(URI.create(proxy.origin() + "/page"));
        other.script("return import('/likes/likewise.js').then(({ Likewise, defineLikeButton }) => defineLikeButton("
                + "new Likewise({ url: '/likes', regions: false, " + polls + "user: 'u2' })))");
        awaitLabel(browser, "Like, 0 likes", false);
        awaitLabel(other, "Like, 0 likes", false);

        browser.clickLikeButton();
        awaitCount(node, "a/b", 1);
        awaitLabel(other, "Like, 1 like", false);
        other.clickLikeButton();
        awaitCount(node, "a/b", 2);
        awaitLabel(browser, "Like, 2 likes", true);
        other.clickLikeButton();
        awaitCount(node, "a/b", 1);
        awaitLabel(browser, "Like, 1 like", true);
    }

    @Test
    void socketStalledByAProxyIsReplaced() throws Exception {
        Node node = start();
        // Sockets go through a second proxy, which can stall while everything else works.
        Proxy second = inFrontOf(port, "haproxy");
        Path home = dir.resolve("first");
        assertThat(home.toFile().mkdir()).isTrue();
        Proxy first = Proxy.nginx(home, """
                server {
                  listen 127.0.0.1:PORT;
                  proxy_http_version 1.1;
                  proxy_set_header Host $http_host;
                  location / { proxy_pass http://127.0.0.1:%d; }
                  location /v1/live {
                    proxy_pass %s;
                    proxy_set_header Upgrade $http_upgrade;
                    proxy_set_header Connection upgrade;
                  }
                }
                """.formatted(port, second.origin()));
        proxies.add(first);
        open(browser, first.origin(), "p1", """
                user: 'u1', timeoutMs: 2_000, livePollMs: 200,
                WebSocket: class extends WebSocket {
                  constructor(...address) {
                    super(...address);
                    globalThis.opened = (globalThis.opened ?? 0) + 1;
                    globalThis.received = false;
                    this.addEventListener('message', () => { globalThis.received = true; });
                  }
                }""");
        awaitLabel(browser, "Like, 0 likes", false);
        browser.awaitTrue("received");

        second.suspend();
        try {
            browser.awaitTrue("opened > 1 && !received");
            TestCluster.tap(node, "p1", "u2", true).get();
            awaitLabel(browser, "Like, 1 like", false);
        } finally {
            second.resume();
        }

        browser.awaitTrue("received");
        TestCluster.tap(node, "p1", "u3", true).get();
        awaitLabel(browser, "Like, 2 likes", false);
    }

    @Test
    void heartUpdatesInAnotherWindowAndOnAnotherDevice() {
        Node node = start();
        Proxy proxy = inFrontOf(port, "nginx");
        String options = NEVER_POLLED + "user: 'u1'";
        open(other, proxy.origin(), "p1", options);
        open(browser, proxy.origin(), "p1", options);
        String first = browser.driver().getWindowHandle();
        browser.driver().switchTo().newWindow(WindowType.WINDOW);
        String second = browser.driver().getWindowHandle();
        try {
            // This page has no socket, so its updates come from the other window.
            open(browser, proxy.origin(), "p1", options + ", sockets: false");
            awaitLabel(browser, "Like, 0 likes", false);
            awaitLabel(other, "Like, 0 likes", false);

            browser.driver().switchTo().window(first);
            browser.clickLikeButton();
            awaitCount(node, "p1", 1);
            awaitLabel(other, "Like, 1 like", true);
            browser.driver().switchTo().window(second);
            awaitLabel(browser, "Like, 1 like", true);

            other.clickLikeButton();
            awaitCount(node, "p1", 0);
            browser.driver().switchTo().window(first);
            awaitLabel(browser, "Like, 0 likes", false);

            browser.clickLikeButton();
            awaitCount(node, "p1", 1);
            awaitLabel(other, "Like, 1 like", true);
        } finally {
            browser.driver().switchTo().window(second).close();
            browser.driver().switchTo().window(first);
        }
    }

    @Test
    void documentedSnippetReopensAStreamAfter502() throws Exception {
        browser.expectError(BROKEN + "|CORS policy");
        start();
        Proxy proxy = inFrontOf(port, "nginx");
        browser.open(
                pages.put(
                        "/stream",
                        "<!doctype html><link rel=icon href=data:,><p></p><script>"
                                + documented("js\\R/\\*\\* Calls `show`") + "const url = '" + proxy.origin()
                                + "/v1/likes/stream?posts=p1';"
                                + "globalThis.plain = new EventSource(url);"
                                + "follow(url, ({ display }) => { document.querySelector('p').textContent = display; });</script>"));
        browser.awaitText("p", "0");

        cluster.stop("us");
        // The browser does not reconnect by itself.
        browser.awaitTrue("plain.readyState === EventSource.CLOSED");
        Node again = start();

        TestCluster.tap(again, "p1", "u1", true).get();
        browser.awaitText("p", "1");
    }
}
