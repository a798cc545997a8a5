package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.node.browser.Browser;
import dev.likewise.node.browser.PageServer;
import dev.likewise.node.http.auth.TestTokens;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.openqa.selenium.WebElement;

/** A website with all elements, whose node requires tokens and has the default rate limits. */
final class TokenSite implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** In the page, {@code all} looks into shadow roots, and finds only what can be seen. */
    private static final String PAGE = """
            <!doctype html>
            <html %s>
            <meta name=viewport content="width=device-width">
            <title>Site</title>
            <link rel=icon href=data:,>
            <style>
              :root { color-scheme: light dark; --likewise-color: light-dark(#d11e55, #ff6b93) }
              body { max-width: 46rem; margin: auto; padding: 1rem; background: Canvas; font: 1rem/1.5 sans-serif }
            </style>
            <script type=module>
              import * as likewise from '%s/likewise.js';
              const names = { ann: 'Ann Lee', ben: 'Ben Okafor', layla: 'ليلى حداد', yuki: '田中ゆき' };
              const client = new likewise.Likewise({
                token: '%s',
                signIn: '/login',
                profiles: (users) => new Map(users.map((id) => [id, { name: names[id], url: `/users/${encodeURIComponent(id)}` }])),
              });
              likewise.defineLikeButton(client);
              likewise.defineLikerList(client);
              likewise.defineCommentList(client);
              likewise.defineModerationQueue(client, {
                posts: (ids) => new Map(ids.map((id) => [id, { title: `About ${id}`, url: `/posts/${id}` }])),
              });
              globalThis.all = (selector) => [...document.querySelectorAll('*')]
                  .flatMap((e) => [...e.shadowRoot?.querySelectorAll(selector) ?? []]).filter((e) => e.checkVisibility());
              globalThis.texts = (selector) => all(selector).map((e) => e.textContent).join('|');
              globalThis.focused = () => document.activeElement.shadowRoot.activeElement;
            </script>
            <main><h1>Site</h1>%s</main>
            """;

    private final HttpClient http = HttpClient.newHttpClient();
    private final PageServer pages = new PageServer("likewise");
    private final Browser browser;
    private final TestCluster cluster;
    private final String url;

    TokenSite(Browser browser, Path dir) throws IOException {
        this.browser = browser;
        Path key = Files.writeString(dir.resolve("secret"), TestTokens.SECRET);
        Path jwt = Files.writeString(dir.resolve("jwt"), "auth=jwt\njwt-secret-file=" + key);
        cluster = new TestCluster(dir);
        Node node = cluster.bootstrap(
                cluster.config("us").with("cors-origins", pages.origin()).with("config", jwt.toString()));
        url = "http://127.0.0.1:" + node.httpAddress().getPort();
    }

    /** The user {@code mod} is a moderator, and {@code backend} registers posts. */
    private static String tokenOf(String user) {
        return TestTokens.longLived(
                user, Map.of("mod", "moderate", "backend", "posts:write").getOrDefault(user, ""));
    }

    /** Opens a page as a user, or with an empty name as somebody who is not signed in. */
    void open(String user, String attributes, String elements) {
        browser.open(pages.put("/", PAGE.formatted(attributes, url, user.isEmpty() ? "" : tokenOf(user), elements)));
    }

    HttpResponse<String> send(String user, String method, String path, Map<String, ?> body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                .header("Authorization", "Bearer " + tokenOf(user))
                .header("Content-Type", "application/json")
                .method(
                        method,
                        body.isEmpty()
                                ? BodyPublishers.noBody()
                                : BodyPublishers.ofString(JSON.valueToTree(body).toString()))
                .build();
        // The test shares its address with the browser.
        return await().pollDelay(Duration.ZERO)
                .until(() -> http.send(request, BodyHandlers.ofString()), response -> response.statusCode() != 429);
    }

    /** Sends a request that must succeed. */
    JsonNode call(String user, String method, String path, Map<String, ?> body) {
        HttpResponse<String> response = send(user, method, path, body);
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        try {
            return JSON.readTree(response.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes a comment, and returns its path. */
    String comment(String user, String post, String text) {
        String comments = "/v1/posts/" + post + "/comments";
        return comments + "/"
                + call(user, "POST", comments, Map.of("text", text)).get("id").asText();
    }

    /** Replies to the comment with a path, and returns the reply's path. */
    String reply(String user, String comment, String text) {
        int slash = comment.lastIndexOf('/');
        String comments = comment.substring(0, slash);
        Map<String, String> body = Map.of("text", text, "parent", comment.substring(slash + 1));
        return comments + "/" + call(user, "POST", comments, body).get("id").asText();
    }

    void report(String user, String comment, String reason) {
        call(user, "POST", comment + "/reports", Map.of("reason", reason));
    }

    void awaitValue(String expression, Object expected) {
        await(expression)
                .ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(browser.script("return " + expression)).isEqualTo(expected));
    }

    /** Waits for the texts of the visible elements that match, separated by {@code |}. */
    void awaitTexts(String selector, String expected) {
        awaitValue("texts('" + selector + "')", expected);
    }

    /** Clicks the first visible element that matches. */
    void click(String selector) {
        String element = "all('" + selector + "')[0]";
        browser.awaitTrue(element);
        ((WebElement) browser.script("return " + element)).click();
    }

    /** Also fails for the minor violations that {@link Browser#assertAccessible} tolerates. */
    void assertAccessible(String name) {
        browser.assertAccessible(name);
        assertThat(browser.script("return axe.run().then(({ violations }) =>"
                        + " violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`)))"))
                .isEqualTo(List.of());
    }

    @Override
    public void close() {
        browser.open(URI.create("about:blank"));
        cluster.close();
        pages.close();
    }
}
