package dev.likewise.node.feature.comments;

import static dev.likewise.node.feature.comments.Site.comments;
import static dev.likewise.node.feature.comments.Site.eventually;
import static dev.likewise.node.feature.comments.Site.textsIn;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Node;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.feature.comments.Site.Response;
import dev.likewise.node.feature.comments.Site.UserClient;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a post with 100,000 comments. They are written without HTTP, which is ten times as fast. */
@Slow
class ManyCommentsTest {
    private static final int OLD = 100_000;
    private static final long FIRST_MILLIS =
            System.currentTimeMillis() - Duration.ofHours(1).toMillis();
    private static final List<String> IDS = new ArrayList<>();

    private static Site site;
    private static Node node;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        site = new Site(dir);
        node = site.start("us");
        IDS.addAll(write("big", OLD, CommentStatus.VISIBLE));
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    private static List<String> write(String post, int comments, CommentStatus status) throws InterruptedException {
        HybridTimestamp now = HybridTimestamp.ofMicros(System.currentTimeMillis() * 1_000);
        Body body = new Comment(status, "writer", "text")
                .add(now)
                .apply(LwwRegister.NEVER, new Stamp(now, node.view().self()))
                .orElseThrow()
                .body();
        List<String> ids = IntStream.range(0, comments)
                .mapToObj(i -> Site.idAt(FIRST_MILLIS + i))
                .toList();
        BackdatedWrites.write(
                node.writes(),
                ids.stream()
                        .map(id -> new BackdatedWrite(
                                new RegisterKey(Subject.comments(post), id), 1, now, status.kind(), body))
                        .toList());
        return ids;
    }

    private final UserClient reader = site.as(node, "");

    @Test
    void paginationListsEachOldCommentOnceDuringConcurrentWrites() {
        List<CompletableFuture<Response>> arriving = new ArrayList<>();
        List<String> seen = new ArrayList<>();
        // The ranked page comes first, so its comments must not be repeated.
        JsonNode page = reader.get(comments("big") + "?limit=50");
        while (!page.get("next_cursor").isNull()) {
            page.get("comments").forEach(one -> seen.add(one.get("id").asText()));
            if (arriving.size() < 1_000) {
                // Half of the new comments sort among the old ones, as they would after a network partition.
                String id = arriving.size() % 2 == 0 ? Site.newId() : Site.idAt(FIRST_MILLIS + 97L * arriving.size());
                arriving.add(site.as(node, "late").send("POST", comments("big"), Map.of("id", id, "text", "new")));
            }
            page = reader.get(comments("big") + "?limit=50&cursor="
                    + page.get("next_cursor").asText());
        }
        page.get("comments").forEach(one -> seen.add(one.get("id").asText()));

        arriving.forEach(response -> response.join().is(201));
        Set<String> distinct = new HashSet<>(seen);
        assertThat(seen.size()).isEqualTo(distinct.size());
        assertThat(IDS.stream().filter(id -> !distinct.contains(id))).isEmpty();
        assertThat(reader.count("big")).isEqualTo(OLD + 1_000);
    }

    @Test
    void scanRanksOldCommentWithManyLikesFirst() throws Exception {
        String oldest = write("scanned", 3_000, CommentStatus.VISIBLE).get(0);
        site.as(node, "fan")
                .call("PUT", comments("scanned") + "/" + oldest + "/like")
                .is(201);
        // The like predates the ranking, so only a scan can find it.
        assertThat(reader.get(comments("scanned")).at("/comments/0/id").asText())
                .isNotEqualTo(oldest);

        eventually(() -> assertThat(
                        reader.get(comments("scanned")).at("/comments/0/id").asText())
                .isEqualTo(oldest));
    }

    @Test
    void floodOfHiddenCommentsYieldsShortPagesAndPaginationTerminates() throws Exception {
        write("flooded", 2_500, CommentStatus.FILTERED);
        site.as(node, "alice").comment("flooded", "real");

        List<List<String>> pages = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page = reader.get(comments("flooded") + "?sort=old&cursor=" + cursor);
            pages.add(textsIn(page));
            cursor = page.get("next_cursor").asText("");
        } while (!cursor.isEmpty());

        assertThat(pages).containsExactly(List.of(), List.of(), List.of("real"));
    }
}
