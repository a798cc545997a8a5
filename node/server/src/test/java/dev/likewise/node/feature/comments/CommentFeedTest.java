package dev.likewise.node.feature.comments;

import static dev.likewise.node.feature.comments.Site.comments;
import static dev.likewise.node.feature.comments.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.feature.comments.Site.UserClient;
import dev.likewise.node.testing.TestJson;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the change feed and exports say about comments. */
@Slow
class CommentFeedTest {
    private static final String CHANGES = "/v1/changes?of=everything";

    private static Site site;
    private static Node us;
    private static Node eu;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        site = new Site(dir);
        us = site.start("us");
        eu = site.start("eu");
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    private final String post = site.post(us, "owner");

    /** Returns the lines that name this test's post or comment. */
    private static List<JsonNode> lines(Node node, String target, String naming) {
        UserClient consumer = site.as(node, "consumer", "events:everything");
        StringBuilder all = new StringBuilder();
        for (String after = ""; after != null; ) {
            var page = consumer.call("GET", target + after);
            page.is(200);
            all.append(page.response().body());
            var headers = page.response().headers();
            after = headers.firstValue("Likewise-More").orElseThrow().equals("true")
                    ? "&after=" + headers.firstValue("Likewise-Cursor").orElseThrow()
                    : null;
        }
        return all.toString()
                .lines()
                .filter(line -> line.contains(naming))
                .map(TestJson::tree)
                .toList();
    }

    private static String summary(JsonNode line) {
        return Stream.of(
                        "record_type",
                        "author",
                        "value/text",
                        "value/reason",
                        "value/status",
                        "post_author",
                        "parent_author",
                        "reply_to_author",
                        "comment_author")
                .filter(field -> !line.at("/" + field).isMissingNode())
                .map(field -> field + "=" + line.at("/" + field).asText())
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @ValueSource(strings = {CHANGES, "/v1/export?of=everything"})
    void linesHaveTheTextAndNameThePostAndTheAuthors(String target) {
        String top = site.as(us, "ann").comment(post, "Schön, \"你好\"\n😀");
        String reply = site.as(us, "bob").reply(post, top, "reply");
        site.as(us, "cy").reply(post, reply, "to the reply");
        site.as(us, "dan").call("PUT", comments(post) + "/" + reply + "/like").is(201);
        site.as(us, "dan")
                .call("POST", comments(post) + "/" + reply + "/reports", Map.of("reason", "rude"))
                .is(204);
        site.cluster.awaitConverged();

        assertThat(lines(eu, target, "\"post\":\"" + post))
                .extracting(CommentFeedTest::summary)
                .containsExactlyInAnyOrder(
                        "record_type=comment author=ann value/text=Schön, \"你好\"\n😀 value/status=visible post_author=owner",
                        "record_type=comment author=bob value/text=reply value/status=visible post_author=owner parent_author=ann",
                        "record_type=report value/reason=rude",
                        "record_type=reported_text author=bob value/text=reply",
                        "record_type=comment author=cy value/text=to the reply value/status=visible post_author=owner parent_author=ann reply_to_author=bob",
                        "record_type=comment_like post_author=owner comment_author=bob");
        assertThat(lines(eu, target, "\"subject\":\"" + reply))
                .extracting(CommentFeedTest::summary)
                .contains(
                        "record_type=report value/reason=rude",
                        "record_type=reported_text author=bob value/text=reply");
    }

    @Test
    void replyDoesNotNameTheAuthorOfADeletedComment() {
        String top = site.as(us, "ann").comment(post, "top");
        site.as(us, "bob").reply(post, top, "reply");
        site.as(us, "ann").delete(post, top).is(204);

        assertThat(lines(us, CHANGES, "\"subject\":\"" + top))
                .allMatch(line -> line.get("parent_status").asText().equals("deleted"))
                .extracting(CommentFeedTest::summary)
                .containsExactly(
                        "record_type=comment author=bob value/text=reply value/status=visible post_author=owner");
    }

    @Test
    void likeThatOvertakesItsCommentWaitsForIt() throws Exception {
        site.cluster.awaitConverged();
        Site.partition(eu, "us");
        String id;
        try {
            id = site.as(us, "ann").comment(post, "top");
            TestCluster.write(eu, new RegisterKey(Subject.likesOfComment(post, id), "bob"), true)
                    .get();
            assertThat(lines(eu, CHANGES, id)).isEmpty();
        } finally {
            Site.heal(eu, "us");
        }

        eventually(() -> assertThat(lines(eu, CHANGES, "\"subject\":\"" + id))
                .extracting(CommentFeedTest::summary)
                .containsExactly("record_type=comment_like post_author=owner comment_author=ann"));
    }

    @Test
    void likeOfALostCommentDoesNotStallTheFeed() throws Exception {
        String id = Site.newId();
        TestCluster.write(us, new RegisterKey(Subject.likesOfComment(post, id), "bob"), true)
                .get();

        eventually(() -> assertThat(lines(us, CHANGES, id))
                .extracting(CommentFeedTest::summary)
                .containsExactly("record_type=comment_like post_author=owner"));
    }
}
