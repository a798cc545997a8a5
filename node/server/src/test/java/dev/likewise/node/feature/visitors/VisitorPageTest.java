package dev.likewise.node.feature.visitors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.browser.Browser;
import dev.likewise.node.browser.PageServer;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.testing.TestCertificate;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.Repository;
import dev.likewise.testkit.Slow;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the page of {@code docs/tutorials/like-button.md} on a blog, against a node with visitors on a public address. Both
 * use HTTPS and have their own host names, which the browsers map to this machine.
 */
@Slow
class VisitorPageTest {
    private static final Path GUIDE = Repository.ROOT.resolve("docs/tutorials/like-button.md");

    /** The first address on the blog's pages, at which nothing listens. */
    private static final String DOWN = "https://down.test:" + FreePorts.next();

    private static final String POST = "dev-sunrise";
    private static final String PARTS = "document.querySelector('like-button').shadowRoot";
    private static final String[] FLAGS = {
        "--host-resolver-rules=MAP *.test 127.0.0.1", "--ignore-certificate-errors", "--no-proxy-server"
    };

    @RegisterExtension
    static final Browser ann = new Browser(FLAGS);

    @RegisterExtension
    static final Browser bob = new Browser(FLAGS);

    @TempDir
    static Path keys;

    private static PageServer blog;

    @TempDir
    Path dir;

    private TestCluster cluster;
    private Node node;
    private URI page;

    @BeforeAll
    static void startTheBlog() throws IOException {
        TestCertificate certificate = TestCertificate.make(Algorithm.ecp256).write(TestCertificate.files(keys));
        blog = new PageServer("likewise", certificate.serving());
        Path client = Repository.ROOT.resolve("clients/web");
        try (Stream<Path> files = Files.walk(client)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".js")).toList()) {
                blog.put("/" + client.relativize(file), Files.readString(file));
            }
        }
        Files.writeString(keys.resolve("secret"), TestTokens.SECRET);
    }

    @AfterAll
    static void stopTheBlog() {
        blog.close();
    }

    @BeforeEach
    void prepare() {
        cluster = new TestCluster(dir);
        ann.expectError("/favicon.ico|down.test");
        bob.expectError("/favicon.ico|down.test");
    }

    @AfterEach
    void stop() {
        ann.open(URI.create("about:blank"));
        bob.open(URI.create("about:blank"));
        cluster.close();
    }

    private static String blogOrigin() {
        return blog.origin().replace("127.0.0.1", "blog.test");
    }

    private String nodeUrl() {
        return "https://likes.test:" + node.httpAddress().getPort();
    }

    /** Starts the node with these lines of settings, and publishes the guide's page for it. */
    private void start(int port, String... settings) throws IOException {
        // All in one file, because they are only valid together.
        Path file = Files.writeString(
                dir.resolve("settings"), """
                tls-cert-file=%1$s/cert.pem
                tls-key-file=%1$s/key.pem
                cors-origins=%2$s
                """.formatted(keys, blogOrigin()) + String.join("\n", settings));
        NodeConfig config = cluster.config("us")
                .with("chaos", "false")
                .with("config", file.toString())
                .with("http", "0.0.0.0:" + port);
        node = cluster.bootstrap(config);
        Matcher lines =
                Pattern.compile("```html[^\\n]*\\n(.*?)```", Pattern.DOTALL).matcher(Files.readString(GUIDE));
        assertThat(lines.find()).isTrue();
        String html = lines.group(1).replace("http://127.0.0.1:8081", nodeUrl());
        blog.put("/", html.replace("http://127.0.0.1:8080", DOWN));
        page = URI.create(blogOrigin() + "/");
    }

    private static void awaitHeart(Browser browser, int count, boolean full) {
        String button = PARTS + ".querySelector('button')";
        browser.awaitTrue(button + ".textContent === '" + count + "' && " + button + ".ariaPressed === '" + full + "'");
    }

    private void awaitCount(long count) {
        await().until(() -> TestCluster.count(node, POST) == count);
    }

    /** Taps, and waits until page and node agree on the result. */
    private void tap(Browser browser, int count, boolean full) {
        // A tap within 300 ms after the heart has changed applies to its previous state.
        browser.script("return new Promise((seen) => setTimeout(seen, 350))");
        browser.clickLikeButton();
        awaitHeart(browser, count, full);
        awaitCount(count);
    }

    /** Opens the page that the blog has for people who have signed in. */
    private void signIn(Browser browser, String account) {
        blog.put("/account", """
                <!doctype html>
                <script type=module>
                  import { Likewise, defineLikeButton } from '/likewise.js';
                  defineLikeButton(new Likewise({ url: ['%s', '%s'], token: async () => '%s' }));
                </script>
                <like-button post=%s></like-button>
                """.formatted(DOWN, nodeUrl(), TestTokens.longLived(account, ""), POST));
        browser.open(page.resolve("/account"));
        browser.awaitTrue("localStorage.length === 0");
    }

    @Test
    void documentedTagsShowTheCorrectStateAfterEachUserAction() throws IOException {
        start(0, "auth=visitor");
        ann.open(page);
        awaitHeart(ann, 0, false);
        assertThat(ann.script("return localStorage.length"))
                .as("a reader stores nothing")
                .isEqualTo(0L);
        tap(ann, 1, true);
        ann.reload();
        awaitHeart(ann, 1, true);

        bob.open(page);
        awaitHeart(bob, 1, false);
        tap(bob, 2, true);
        awaitHeart(ann, 2, true);

        // Bob is a new visitor now. His old like remains, and he cannot undo it.
        bob.script("localStorage.clear()");
        bob.reload();
        awaitHeart(bob, 2, false);
        tap(bob, 3, true);

        // The blog introduces accounts. Visitors keep their identities.
        ann.open(URI.create("about:blank"));
        bob.open(URI.create("about:blank"));
        int port = node.httpAddress().getPort();
        cluster.stop("us");
        start(port, "auth=jwt,visitor", "jwt-secret-file=" + keys.resolve("secret"));
        signIn(ann, "ann");
        awaitHeart(ann, 3, true);
        assertThat(TestCluster.count(node, POST)).isEqualTo(3);

        // The other browser was Ann's too: her two likes become one.
        signIn(bob, "ann");
        awaitHeart(bob, 2, true);
        awaitCount(2);
        tap(bob, 1, false);
        awaitHeart(ann, 1, false);
    }

    @Test
    void twoTabsShareOneVisitorAndTheNextVisitorSeesTheLimit() throws IOException {
        ann.expectError("/v1/visitors.*403");
        bob.expectError("/v1/visitors.*(403|429)");
        start(0, "auth=visitor", "visitor-work-bits=10", "rate-visitors=1");
        // Leaves one visitor of the burst.
        for (int i = 0; i < 4; i++) {
            ann.open(page);
            awaitHeart(ann, 0, false);
            ann.clickLikeButton();
            awaitCount(1);
            ann.clickLikeButton();
            awaitCount(0);
            ann.script("localStorage.clear()");
        }
        ann.open(page);
        awaitHeart(ann, 0, false);
        ann.script("globalThis.other = open(location.href)");
        ann.awaitTrue("other." + PARTS + ".querySelector('button').textContent === '0'");

        ann.script("for (const tab of [window, other]) tab." + PARTS + ".querySelector('button').click()");

        awaitCount(1);
        awaitHeart(ann, 1, true);
        ann.awaitTrue("other." + PARTS + ".querySelector('button').ariaPressed === 'true'");
        ann.script("other.close()");

        bob.open(page);
        awaitHeart(bob, 1, false);
        bob.clickLikeButton();
        bob.awaitTrue("/^Not counted: too many new visitors. Try again in \\d+ minutes.$/.test(" + PARTS
                + ".querySelector('[part=note]').innerText)");
        awaitHeart(bob, 1, false);
        assertThat(TestCluster.count(node, POST)).isEqualTo(1);
    }

    @Test
    void rejectedTokenIsReplacedAndADuplicateTagIsHarmless() throws IOException {
        ann.expectError("401|WebSocket connection");
        start(0, "auth=visitor");
        ann.open(page);
        awaitHeart(ann, 0, false);
        tap(ann, 1, true);
        ann.awaitTrue("localStorage[localStorage.key(0)].includes('session')");
        ann.script("const name = localStorage.key(0), kept = JSON.parse(localStorage[name]);"
                + " localStorage[name] = JSON.stringify({ ...kept, token: 'not.a.token' })");
        ann.reload();
        ann.script(
                "return new Promise((onload) => document.head.append("
                        + "Object.assign(document.createElement('script'), { type: 'module', src: arguments[0], onload })))"
                        + ".then(() => null)",
                nodeUrl() + "/likewise.js?again");

        awaitHeart(ann, 1, false);
        tap(ann, 2, true);
    }
}
