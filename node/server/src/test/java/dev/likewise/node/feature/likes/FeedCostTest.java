package dev.likewise.node.feature.likes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.testing.RunningNode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A feed reads counts and single registers only, so its cost does not grow with the comments of a post. */
public class FeedCostTest {
    @Test
    void feedOfTwentyPostsWithTwoCommentsEachNeedsNoScanOnceItsListsExist() {
        List<String> posts = IntStream.range(0, 20).mapToObj(i -> "p" + i).toList();
        String feed = "/v1/likes?with=reactions,comments,relations&posts=" + String.join(",", posts);
        try (RunningNode running = new RunningNode()) {
            for (String post : posts) {
                for (int i = 0; i < 3; i++) {
                    running.call(
                            "POST",
                            running.uri("/v1/posts/" + post + "/comments"),
                            "{\"text\":\"hi\"}",
                            "X-User-Id",
                            "u" + i,
                            "Content-Type",
                            "application/json");
                }
            }
            int beforeLists = running.node.memberScans.get();
            running.get(feed);
            int withLists = running.node.memberScans.get();

            String page = running.get(feed, "X-User-Id", "u0").body();

            assertThat(page.split("\"text\":\"hi\"", -1)).hasSize(2 * posts.size() + 1);
            // For each list: the newest comments, and the post's author.
            assertThat(withLists - beforeLists).isEqualTo(2 * posts.size());
            assertThat(running.node.memberScans).hasValue(withLists);
        }
    }
}
