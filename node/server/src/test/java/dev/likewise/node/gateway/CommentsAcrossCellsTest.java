package dev.likewise.node.gateway;

import static dev.likewise.node.gateway.Client.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.feature.comments.CommentIds;
import dev.likewise.testkit.Slow;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Discussions whose posts, authors, viewers and commenters are spread over three cells. */
@Slow
class CommentsAcrossCellsTest {
    private static final List<String> CELLS = List.of("a", "b", "c");
    private static final String SPAM = "Buy the finest replica watches today at https://watches.example/now";

    @TempDir
    Path dir;

    private TestCells cells;
    private Gateway gateway;
    private Client app;

    @BeforeEach
    void start() {
        cells = new TestCells(dir);
        CELLS.forEach(cell -> cells.cell(cell, "us"));
        use(cells.config("us").with("count-cache", "0ms"));
    }

    private void use(GatewayConfig config) {
        gateway = cells.gateway(config);
        app = new Client(gateway.httpAddress(), "app");
    }

    @AfterEach
    void stop() {
        cells.close();
    }

    private void stop(String cell) {
        cells.get(cell).stop("us");
        eventually(() -> assertThat(gateway.status().cellsNotReached()).isNotEmpty());
    }

    private Client user(String cell, int number) {
        return Client.of(gateway, cell, number);
    }

    /** Posts are hashed like users. */
    private String postIn(String cell, int number) {
        return user(cell, 1_000 + number).user();
    }

    private String postIn(String cell, int number, Client author) {
        String post = postIn(cell, number);
        app.ok("PUT", "/v1/posts/" + post + "/settings", "{\"author\":\"" + author.user() + "\",\"hide_count\":false}");
        return post;
    }

    private static String comments(String post) {
        return "/v1/posts/" + post + "/comments";
    }

    private static HttpResponse<String> tryComment(Client user, String post, String text) {
        return user.call("POST", comments(post), "{\"text\":\"" + text + "\"}");
    }

    private static JsonNode comment(Client user, String post, String text) {
        return user.json("POST", comments(post), "{\"text\":\"" + text + "\"}");
    }

    private static List<String> texts(JsonNode page) {
        return page.required("comments").findValuesAsText("text");
    }

    private static void block(Client blocker, Client user) {
        blocker.ok("PUT", "/v1/me/blocked/" + user.user(), "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "c"})
    void outageFailsOnlyTheDiscussionsThatNeedTheCellAndRevealsNobody(String down) {
        Client polite = user("a", 1);
        Client blockedByAuthors = user("b", 1);
        Client blockedByViewers = user("c", 1);
        Map<String, List<String>> cellsOfPosts = new LinkedHashMap<>();
        for (String ofPost : CELLS) {
            for (String ofAuthor : CELLS) {
                String post = postIn(ofPost, cellsOfPosts.size(), user(ofAuthor, 0));
                cellsOfPosts.put(post, List.of(ofPost, ofAuthor));
                for (Client user : List.of(polite, blockedByAuthors, blockedByViewers)) {
                    comment(user, post, user.equals(polite) ? "polite" : "rude");
                    user.like(post);
                }
            }
        }
        for (String cell : CELLS) {
            block(user(cell, 0), blockedByAuthors);
            block(user(cell, 2), blockedByViewers);
        }

        stop(down);

        for (String ofViewer : CELLS) {
            Client viewer = user(ofViewer, 2);
            JsonNode feed =
                    viewer.get("/v1/likes?with=comments,sample&posts=" + String.join(",", cellsOfPosts.keySet()));
            assertThat(feed.toString())
                    .doesNotContain("rude", '"' + blockedByAuthors.user() + '"', '"' + blockedByViewers.user() + '"');
            cellsOfPosts.forEach((post, needed) -> {
                JsonNode preview = feed.required("posts").required(post);
                if (needed.contains(down) || ofViewer.equals(down)) {
                    assertThat(viewer.status(comments(post))).isEqualTo(503);
                    assertThat(preview.required("unavailable").toString()).contains("comments");
                    assertThat(preview.has("comments")).isFalse();
                    assertThat(preview.required("sample")).isEmpty();
                } else {
                    assertThat(texts(viewer.get(comments(post)))).containsExactly("polite");
                    assertThat(texts(preview)).containsExactly("polite");
                    assertThat(preview.required("sample").findValuesAsText("user"))
                            .isEqualTo(down.equals("a") ? List.of() : List.of(polite.user()));
                }
            });
        }
        cellsOfPosts.forEach((post, needed) -> {
            for (Client writer : List.of(user("b", 3), blockedByAuthors)) {
                HttpResponse<String> written = tryComment(writer, post, "later");
                boolean fails = needed.contains(down) || down.equals("b");
                assertThat(written.statusCode()).isEqualTo(fails ? 503 : 201);
                assertThat(written.body()).contains(fails ? "not-writable" : "\"visible\"");
            }
        });
    }

    @Test
    void rulesOfUsersInOtherCellsDecideTheStatusOfAComment() {
        Client author = user("b", 0);
        String post = postIn("a", 0, author);
        author.ok("PUT", "/v1/me/hidden-words", "{\"words\":[\"rain\"]}");
        author.ok("PUT", "/v1/me/restricted/" + user("c", 1).user(), "");
        block(author, user("c", 2));
        app.ok("PUT", "/v1/moderation/bans/" + user("c", 3).user(), "{}");
        user("c", 0).ok("PUT", "/v1/me/settings", "{\"hide_counts\":true}");

        JsonNode filtered = comment(user("c", 0), post, "rain");
        assertThat(filtered.required("status").asText()).isEqualTo("filtered");
        assertThat(filtered.has("likes")).isFalse();
        assertThat(comment(user("c", 1), post, "sun").required("status").asText())
                .isEqualTo("restricted");
        assertThat(comment(user("c", 2), post, "sun").required("likes").asInt()).isZero();
        assertThat(tryComment(user("c", 3), post, "sun").body()).contains("banned");
        assertThat(Client.of(gateway).get(comments(post)).required("count").asInt())
                .isZero();
    }

    /** One attempt for each blocked comment would exceed the limit of attempts. */
    @Test
    void pageIsFoundBehindALongRunOfBlockedComments() {
        Client author = user("b", 0);
        Client viewer = user("c", 0);
        String post = postIn("a", 0, author);
        comment(user("a", 0), post, "polite");
        for (int i = 1; i <= 80; i++) {
            comment(user("a", i), post, "rude");
            block(i % 2 == 0 ? author : viewer, user("a", i));
        }

        for (String sort : List.of("top", "new", "old")) {
            assertThat(texts(viewer.get(comments(post) + "?limit=1&sort=" + sort)))
                    .containsExactly("polite");
        }
        assertThat(viewer.get("/v1/posts/" + post + "/likes?with=comments").toString())
                .doesNotContain("rude", "unavailable");
    }

    @Test
    void limitsSpanAllCellsAndDoNotChargeARetry() {
        use(cells.config("us").with("rate-comments", "3").with("duplicate-posts", "2"));
        Client user = user("a", 0);
        String retried = "{\"text\":\"" + SPAM + "\",\"id\":\"" + CommentIds.generate(Instant.now()) + "\"}";

        assertThat(user.call("POST", comments(postIn("a", 0)), retried).statusCode())
                .isEqualTo(201);
        assertThat(comment(user, postIn("b", 0), SPAM).required("status").asText())
                .isEqualTo("visible");
        assertThat(comment(user, postIn("c", 0), SPAM).required("status").asText())
                .isEqualTo("pending");
        assertThat(tryComment(user, postIn("b", 1), "more").statusCode()).isEqualTo(429);
        assertThat(user.call("POST", comments(postIn("a", 0)), retried).statusCode())
                .isEqualTo(200);
    }

    private List<String> readAll(String path, String field) {
        List<String> values = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page = app.get(path + "?limit=2&cursor=" + cursor);
            assertThat(page.findValuesAsText(field)).hasSizeLessThanOrEqualTo(2);
            values.addAll(page.findValuesAsText(field));
            cursor = page.required("next_cursor").textValue();
        } while (cursor != null);
        return values;
    }

    @Test
    void moderatorsSeeAllCellsInOneOrderAndAreToldWhichAreMissing() {
        List<String> ids = new ArrayList<>();
        List<String> banned = new ArrayList<>();
        for (String cell : List.of("a", "b", "b", "b", "c", "a", "c")) {
            Client writer = user(CELLS.get(ids.size() % 3), ids.size());
            String post = postIn(cell, 0);
            ids.add(comment(writer, post, "rude").required("id").asText());
            app.ok("POST", comments(post) + "/" + ids.get(ids.size() - 1) + "/reports", "{}");
            app.ok("PUT", "/v1/moderation/bans/" + writer.user(), "{}");
            banned.add(0, writer.user());
        }

        assertThat(readAll("/v1/moderation/queue", "id")).isEqualTo(ids);
        assertThat(readAll("/v1/moderation/queue", "author_banned")).hasSameSizeAs(ids);
        assertThat(readAll("/v1/moderation/bans", "user")).isEqualTo(banned);
        List<String> recent = readAll("/v1/moderation/comments", "id");
        Collections.reverse(recent);
        assertThat(recent).isEqualTo(ids);
        assertThat(app.get("/v1/moderation/queue").has("missing_cells")).isFalse();
        assertThat(app.status("/v1/moderation/comments/" + CommentIds.generate(Instant.now()) + "?post=p"))
                .isEqualTo(404);

        stop("b");

        assertThat(readAll("/v1/moderation/queue", "id"))
                .containsExactly(ids.get(0), ids.get(4), ids.get(5), ids.get(6));
        for (String list : List.of("queue", "comments", "bans")) {
            assertThat(app.get("/v1/moderation/" + list)
                            .required("missing_cells")
                            .toString())
                    .isEqualTo("[\"b\"]");
        }
        assertThat(app.status("/v1/moderation/comments/" + ids.get(1) + "?post=" + postIn("b", 0)))
                .isEqualTo(503);
        String review = "/v1/moderation/comments/" + ids.get(4);
        app.ok(
                "PUT",
                review + "/status?post=" + postIn("c", 0),
                "{\"status\":\"filtered\",\"version\":"
                        + app.get(review + "?post=" + postIn("c", 0)).required("version") + "}");
        app.ok("DELETE", "/v1/moderation/bans/" + banned.get(0), "");
        assertThat(app.get("/v1/moderation/queue").findValuesAsText("id"))
                .containsExactly(ids.get(0), ids.get(5), ids.get(6));
        assertThat(app.get("/v1/moderation/bans").findValuesAsText("user"))
                .isNotEmpty()
                .doesNotContain(banned.get(0));
    }

    @Test
    void commentsWithOneIdUnderManyPostsAreDistinct() {
        use(cells.config("us").with("duplicate-posts", "2"));
        String id = CommentIds.generate(Instant.now().plusSeconds(30));

        List<String> posts = new ArrayList<>(
                IntStream.range(0, 110).mapToObj(i -> postIn("a", i)).toList());
        // The last two are unsafe in a path.
        posts.addAll(List.of(postIn("b", 0), postIn("c", 0), "a%2Fb%20c%2Bd", "%2E%2E"));
        for (String post : posts) {
            String parent = comment(app, post, "top").required("id").asText();
            app.ok(
                    "POST",
                    comments(post),
                    "{\"text\":\"" + SPAM + "\",\"parent\":\"" + parent + "\",\"id\":\"" + id + "\"}");
        }

        for (String post : posts) {
            JsonNode review = app.get("/v1/moderation/comments/" + id + "?post=" + post);
            assertThat(review.required("status").asText()).isEqualTo(posts.indexOf(post) < 2 ? "visible" : "pending");
            app.ok(
                    "PUT",
                    "/v1/moderation/comments/" + id + "/status?post=" + post,
                    "{\"status\":\"deleted\",\"version\":" + review.required("version") + "}");
        }
        assertThat(app.get("/v1/moderation/queue").required("comments")).isEmpty();
        assertThat(app.status("/v1/moderation/comments/" + id)).isEqualTo(400);
    }

    @Test
    void overlappingRetriesAreChargedOnce() {
        use(cells.config("us").with("rate-comments", "2"));
        Client user = user("a", 0);
        String post = postIn("b", 0, user("c", 0));
        String retried = "{\"text\":\"hi\",\"id\":\"" + CommentIds.generate(Instant.now()) + "\"}";

        List<CompletableFuture<Integer>> statuses = Stream.generate(() -> CompletableFuture.supplyAsync(
                        () -> user.call("POST", comments(post), retried).statusCode(),
                        call -> new Thread(call).start()))
                .limit(16)
                .toList();

        assertThat(statuses).map(CompletableFuture::join).containsOnly(200, 201);
        assertThat(tryComment(user, post, "more").statusCode()).isEqualTo(201);
    }

    @Test
    void cellWithoutCommentsIsMissingAndDoesNotFailTheOthers() {
        cells.close();
        cells = new TestCells(dir.resolve("rollout"));
        cells.cell("a", "us");
        cells.cell("b", config -> config.with("features", "likes"), "us");
        use(cells.config("us"));
        comment(user("a", 0), postIn("a", 0), "polite");

        JsonNode feed = Client.of(gateway)
                .get("/v1/likes?with=comments&posts=" + postIn("a", 0) + "," + postIn("b", 0))
                .required("posts");
        JsonNode recent = app.get("/v1/moderation/comments");

        assertThat(texts(feed.required(postIn("a", 0)))).containsExactly("polite");
        assertThat(feed.required(postIn("b", 0)).required("unavailable")).hasToString("[\"comments\"]");
        assertThat(texts(recent)).containsExactly("polite");
        assertThat(recent.required("missing_cells")).hasToString("[\"b\"]");
    }

    @Test
    void nodeOfOneCellShowsClientsNoComments() {
        String post = postIn("a", 0, user("b", 0));
        comment(user("a", 1), post, "rude");
        block(user("b", 0), user("a", 1));
        Node node = cells.get("a").get("us");
        Client direct = new Client(node.httpAddress(), user("a", 0).user());

        assertThat(direct.status(comments(post))).isEqualTo(421);
        assertThat(direct.status("/v1/moderation/queue")).isEqualTo(421);
        assertThat(direct.get("/v1/posts/" + post + "/likes?with=comments").toString())
                .contains("unavailable")
                .doesNotContain("rude");
    }

    @Test
    void nodeRejectsReadingTheSettingsOfAnotherCellsPost() {
        String path = "/v1/posts/" + postIn("a", 0, user("b", 0)) + "/settings";

        assertThat(new Client(cells.get("a").get("us").httpAddress(), "")
                        .get(path)
                        .required("author")
                        .asText())
                .isEqualTo(user("b", 0).user());
        assertThat(new Client(cells.get("b").get("us").httpAddress(), "").status(path))
                .isEqualTo(421);
    }
}
