package dev.likewise.node.feature.likes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.testing.NodeFixtures;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestJson;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If the author or the viewer hides a count, no route shows or implies it. */
public class HiddenCountsTest {
    private final RunningNode running = new RunningNode();

    @BeforeEach
    void fiveLikes() {
        for (int user = 1; user <= 5; user++) {
            running.like("p", "u" + user);
        }
    }

    @AfterEach
    void stop() {
        running.close();
    }

    private HttpResponse<String> put(String path, String body) {
        return running.call("PUT", running.uri(path), body, "Content-Type", "application/json");
    }

    private void authorHides() {
        HttpResponse<String> put = put("/v1/posts/p/settings", "{\"author\":\"ann\",\"hide_count\":true}");
        assertThat(put.statusCode()).as(put.body()).isEqualTo(200);
    }

    private void viewerHides(String user) {
        assertThat(put("/v1/me/settings?user=" + user, "{\"hide_counts\":true}").statusCode())
                .isEqualTo(200);
    }

    /** Returns all responses to one user that involve the count of {@code p}. */
    private List<HttpResponse<String>> responses(String user) {
        return List.of(
                running.get("/v1/posts/p/likes?user=" + user),
                running.get("/v1/likes?posts=p&user=" + user),
                running.call(
                        "POST",
                        running.uri("/v1/likes:lookup?user=" + user),
                        "{\"posts\":[\"p\"]}",
                        "Content-Type",
                        "application/json"),
                running.get("/v1/posts/p/vector?user=" + user),
                running.like("p", user),
                running.like("p", user, "Idempotency-Key", "k"),
                running.like("p", user, "Idempotency-Key", "k"),
                running.unlike("p", user));
    }

    private static void assertHidden(HttpResponse<String> response) {
        assertThat(response.statusCode()).isBetween(200, 201);
        assertThat(response.body())
                .contains("\"hidden\":true")
                .doesNotContain("\"count\"", "\"display\"", "\"approx\"", "\"raw\"", "\"net\"", "\"sample\"");
    }

    private static void assertShown(HttpResponse<String> response) {
        assertThat(response.body()).contains("\"count\":").doesNotContain("\"hidden\"");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void countHiddenByTheAuthorIsHiddenFromEveryoneElse(boolean inMemory) {
        running.node.likesInMemory = inMemory;
        responses("viewer").forEach(HiddenCountsTest::assertShown);
        authorHides();

        responses("viewer").forEach(HiddenCountsTest::assertHidden);
        responses("ann").forEach(HiddenCountsTest::assertShown);
        assertHidden(running.get("/v1/posts/p/likes"));
        assertHidden(running.get("/v1/likes?posts=p"));
        assertShown(running.get("/v1/posts/q/likes"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void userWhoHidesCountsSeesNone(boolean inMemory) {
        running.node.likesInMemory = inMemory;
        viewerHides("viewer");

        responses("viewer").forEach(HiddenCountsTest::assertHidden);
        responses("another").forEach(HiddenCountsTest::assertShown);
        assertShown(running.get("/v1/posts/p/likes"));
    }

    @Test
    void likedPostsSayWhetherTheUserHidesCounts() {
        viewerHides("u1");

        assertThat(running.get("/v1/me/liked?posts=p&user=u1").body())
                .isEqualTo("{\"liked\":{\"p\":true},\"hide_counts\":true}");
        assertThat(running.get("/v1/me/liked?posts=p&user=u2").body()).isEqualTo("{\"liked\":{\"p\":true}}");
    }

    @Test
    void pageShowsOnlyVisibleCounts() {
        authorHides();
        running.like("q", "u");
        Map<?, ?> posts = (Map<?, ?>)
                TestJson.object(running.get("/v1/likes?posts=p,q&user=u").body())
                        .get("posts");

        assertThat(posts.get("p")).isEqualTo(Map.of("hidden", true, "liked", false));
        assertThat(posts.get("q")).isEqualTo(Map.of("count", 1L, "display", "1", "approx", false, "liked", true));
        Map<?, ?> authors = (Map<?, ?>)
                TestJson.object(running.get("/v1/likes?posts=p,q&user=ann").body())
                        .get("posts");
        assertThat(authors.get("p").toString()).contains("count=5");
    }

    @Test
    void etagOfAHiddenCountDoesNotRevealChanges() {
        authorHides();
        String before =
                running.get("/v1/posts/p/likes").headers().firstValue("ETag").orElseThrow();
        running.like("p", "u9");

        assertThat(running.get("/v1/posts/p/likes", "If-None-Match", before).statusCode())
                .isEqualTo(304);
    }

    @Test
    void fewLikersOfAHiddenCountAreNotListed() {
        NodeFixtures.hidden(running);
        running.like("p1", "u1");
        running.like("p1", "u2");

        assertThat(running.get("/v1/posts/p1/likers?user=viewer").body())
                .isEqualTo("{\"likers\":[],\"next_cursor\":null}");
        assertThat(running.get("/v1/posts/p1/likers?user=ann").body()).contains("u1", "u2");
    }

    @Test
    void likersOfAHiddenCountAreASampleThatDoesNotRevealTheTotal() {
        authorHides();
        Map<String, Object> likers = TestJson.object(
                running.get("/v1/posts/p/likers?user=viewer&limit=100").body());

        assertThat((List<?>) likers.get("likers")).hasSize(3);
        assertThat(likers).containsEntry("next_cursor", null);
        assertThat((List<?>) TestJson.object(running.get("/v1/posts/p/likers?user=ann&limit=100")
                                .body())
                        .get("likers"))
                .hasSize(5);
    }

    @Test
    void settingsAreReadAsTheyWereWritten() {
        assertThat(running.get("/v1/posts/p/settings").body())
                .isEqualTo("{\"post\":\"p\",\"author\":null,\"hide_count\":false}");
        authorHides();
        assertThat(running.get("/v1/posts/p/settings").body())
                .isEqualTo("{\"post\":\"p\",\"author\":\"ann\",\"hide_count\":true}");
        put("/v1/posts/p/settings", "{\"author\":\"bob\",\"hide_count\":true}");
        assertHidden(running.get("/v1/posts/p/likes?user=ann"));
        assertShown(running.get("/v1/posts/p/likes?user=bob"));
        put("/v1/posts/p/settings", "{\"author\":null,\"hide_count\":false}");
        assertThat(running.get("/v1/posts/p/settings").body())
                .isEqualTo("{\"post\":\"p\",\"author\":null,\"hide_count\":false}");
        assertShown(running.get("/v1/posts/p/likes"));

        assertThat(running.get("/v1/me/settings?user=u").body()).isEqualTo("{\"user\":\"u\",\"hide_counts\":false}");
        viewerHides("u");
        assertThat(running.get("/v1/me/settings?user=u").body()).isEqualTo("{\"user\":\"u\",\"hide_counts\":true}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{\"author\":\"a\"}",
                "{\"hide_count\":true}",
                "{\"author\":1,\"hide_count\":true}",
                "{\"author\":\"\",\"hide_count\":true}",
                "{\"author\":\"a\",\"hide_count\":null}",
                "{\"author\":\"a\",\"hide_count\":true,\"more\":1}",
                "[]",
                ""
            })
    void incompleteOrUnknownSettingsAreRejected(String body) {
        assertThat(put("/v1/posts/p/settings", body).statusCode()).isEqualTo(400);
        assertThat(running.get("/v1/posts/p/settings").body()).contains("\"author\":null,\"hide_count\":false");
    }

    @Test
    void settingsAreNotListedAsLikes() {
        authorHides();
        viewerHides("ann");

        assertThat(running.get("/v1/me/likes?user=ann").body()).isEqualTo("{\"likes\":[],\"next_cursor\":null}");
        assertThat(running.get("/v1/me/likes?user=yes").body()).isEqualTo("{\"likes\":[],\"next_cursor\":null}");
    }
}
