package dev.likewise.kafka.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.client.Likewise;
import dev.likewise.crdt.UserRange;
import dev.likewise.kafka.Readers;
import dev.likewise.kafka.Topic;
import dev.likewise.kafka.system.Deployment.Program;
import dev.likewise.testkit.Slow;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Follows "Read a feed without asking every cell" in {@code docs/reference/cells.md}, with two cells. */
@Slow
@Tag("exclusive")
class FeedRecipeTest {
    /** Each kind of post has an id in either cell's range. */
    private static final List<String> POSTS = Stream.of("open", "hidden", "hidden-unliked", "unliked")
            .flatMap(kind -> Stream.of(idIn(0, kind), idIn(1, kind)))
            .toList();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private Deployment deployment;
    private Program gateway;

    @BeforeEach
    void start() {
        deployment = new Deployment(dir);
    }

    @AfterEach
    void stop() {
        deployment.close();
    }

    private static String idIn(int cell, String prefix) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> prefix + i)
                .filter(id -> UserRange.positionOf(id) / UserRange.ALL.middle() == cell)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void pageCallsOnlyTheViewersCellAndShowsAllCountsThatAreNotHidden() throws Exception {
        List<Program> cells = List.of(deployment.node("a", "us"), deployment.node("b", "us"));
        gateway = deployment.gateway(cells.toArray(Program[]::new));
        try (Likewise likes = Likewise.builder()
                .seed(gateway.url())
                .discovery(false)
                .timeout(Deployment.TIMEOUT)
                .build()) {
            for (int cell = 0; cell < 2; cell++) {
                likes.setAuthor(idIn(cell, "hidden"), idIn(cell, "author"), true);
                likes.setAuthor(idIn(cell, "hidden-unliked"), idIn(cell, "author"), true);
                for (String post : POSTS.subList(0, 4)) {
                    likes.as(idIn(cell, "fan")).like(post);
                }
                String settings = gateway.http + "/v1/me/settings?user=" + idIn(cell, "shy");
                assertThat(Deployment.call("PUT", settings, Map.of("hide_counts", true))
                                .statusCode())
                        .isEqualTo(200);
            }
            // The connector's requests must not be counted as those of pages.
            Program feed = deployment.gateway(cells.toArray(Program[]::new));
            deployment.application("dev", "dev", "likewise.urls=" + feed.url());
            deployment.eventually(() -> assertThat(page(null)).isEqualTo("2 2 - - - - 0 0"));
            assertThat(deployment.readers.values(Topic.COUNTS))
                    .filteredOn(record -> record.get("post").asText().startsWith("hidden"))
                    .as("the records of the initial load")
                    .allMatch(record -> record.get("hidden").asBoolean());

            for (int own = 0; own < 2; own++) {
                assertPagesOf(own);
                Program other = cells.get(1 - own);
                other.kill();
                assertPagesOf(own);
                assertThat(page(idIn(1 - own, "fan"))).isEqualTo("- - - - - - - -");

                String late = idIn(own, "late");
                likes.as(late).like(idIn(0, "open"));
                other.start().awaitReady();
                deployment.eventually(() -> assertThat(page(late)).isEqualTo("3* 2 - - - - 0 0"));
                likes.as(late).unlike(idIn(0, "open"));
                String returned = idIn(1 - own, "fan");
                deployment.eventually(() -> assertThat(page(returned)).isEqualTo("2* 2* -* -* - - 0 0"));
            }

            for (int cell = 0; cell < 2; cell++) {
                likes.setAuthor(idIn(cell, "open"), "heir", true);
                likes.setAuthor(idIn(cell, "hidden"), "heir", false);
                likes.setAuthor(idIn(cell, "hidden-unliked"), "heir", true);
            }
            deployment.eventually(() -> {
                assertThat(page(idIn(0, "author"))).isEqualTo("- - 2 2 - - 0 0");
                assertThat(page("heir")).isEqualTo("2 2 2 2 0 0 0 0");
            });
        }
    }

    private void assertPagesOf(int cell) throws Exception {
        long calls = callsToCells();

        assertThat(page(null)).isEqualTo("2 2 - - - - 0 0");
        assertThat(page(idIn(cell, "fan"))).isEqualTo("2* 2* -* -* - - 0 0");
        assertThat(page(idIn(cell, "author"))).isEqualTo(cell == 0 ? "2 2 2 - 0 - 0 0" : "2 2 - 2 - 0 0 0");
        assertThat(page(idIn(cell, "shy"))).isEqualTo("- - - - - - - -");

        assertThat(callsToCells() - calls)
                .as("calls for three signed-in viewers")
                .isEqualTo(3);
    }

    private long callsToCells() throws Exception {
        return Deployment.call("GET", gateway.admin + "/metrics", null)
                .body()
                .lines()
                .filter(line -> line.startsWith("likewise_gateway_calls_total"))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    /**
     * Returns each post's count, or "-" if none is shown, followed by "*" if the viewer likes it.
     *
     * @param viewer {@code null} for an anonymous reader
     */
    private String page(String viewer) throws Exception {
        Map<String, JsonNode> cache = deployment.readers.table(Topic.COUNTS);
        HttpResponse<String> response = viewer == null
                ? null
                : Deployment.call(
                        "GET",
                        gateway.http + "/v1/me/liked?posts=" + String.join(",", POSTS) + "&user=" + viewer,
                        null);
        JsonNode own = Readers.json(response == null ? "{}" : response.body());
        boolean showsNone = (response != null && response.statusCode() != 200)
                || own.path("hide_counts").asBoolean();
        return POSTS.stream()
                .map(post -> (showsNone ? "-" : count(cache.get(post), viewer))
                        + (own.path("liked").path(post).asBoolean() ? "*" : ""))
                .collect(Collectors.joining(" "));
    }

    private static String count(JsonNode entry, String viewer) {
        if (entry == null) {
            return "0";
        }
        boolean isAuthor = entry.path("author").asText().equals(viewer);
        return !entry.get("hidden").asBoolean() || isAuthor ? entry.get("count").asText() : "-";
    }
}
