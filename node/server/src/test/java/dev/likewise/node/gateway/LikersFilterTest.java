package dev.likewise.node.gateway;

import static dev.likewise.node.gateway.Client.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.testkit.Slow;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The reactions in the list of likers, on a real node and through a gateway with two cells. */
@Slow
class LikersFilterTest {
    private static final String HEART = "reaction=" + URLEncoder.encode("❤️", StandardCharsets.UTF_8);

    private TestCells cells;
    private InetSocketAddress port;
    private Function<String, Node> nodeOfUser;

    @BeforeEach
    void setUp(@TempDir Path dir) {
        cells = new TestCells(dir);
    }

    @AfterEach
    void tearDown() {
        cells.close();
    }

    private void start(boolean throughGateway) {
        Node first = cells.cell("a", "us").get("us");
        port = first.httpAddress();
        nodeOfUser = user -> first;
        if (throughGateway) {
            cells.cell("b", "us");
            Gateway gateway = cells.gateway("us");
            port = gateway.httpAddress();
            nodeOfUser = user -> cells.get(
                            gateway.map().cellOf(UserRange.positionOf(user)).name())
                    .get("us");
        }
    }

    private Client as(String user) {
        return new Client(port, user);
    }

    private static String user(int number) {
        return "u%05d".formatted(number);
    }

    /** A user with a higher number has liked later. Kind 0 is 👍, and kind 1 is ❤️. */
    private void importLikes(int users, IntUnaryOperator kindOf) throws InterruptedException {
        long start = 1_000 * (System.currentTimeMillis() - 60_000);
        Map<Node, List<BackdatedWrite>> writes = IntStream.range(0, users)
                .mapToObj(i -> new BackdatedWrite(
                        RegisterKey.like("p", user(i)),
                        1,
                        HybridTimestamp.ofMicros(start + i),
                        kindOf.applyAsInt(i),
                        Body.NONE))
                .collect(Collectors.groupingBy(
                        write -> nodeOfUser.apply(write.key().element())));
        for (Map.Entry<Node, List<BackdatedWrite>> ofNode : writes.entrySet()) {
            BackdatedWrites.write(ofNode.getKey().writes(), ofNode.getValue());
        }
    }

    /** Returns each page as its users and their reactions. */
    private List<String> pages(String viewer, String query) {
        List<String> pages = new ArrayList<>();
        for (String cursor = ""; cursor != null; ) {
            JsonNode page = as(viewer).get("/v1/posts/p/likers?" + query + "&cursor=" + cursor);
            pages.add(page.required("likers")
                    .valueStream()
                    .map(liker -> liker.required("user").textValue()
                            + liker.required("reaction").textValue())
                    .collect(Collectors.joining(" ")));
            cursor = page.required("next_cursor").textValue();
        }
        return pages;
    }

    private String firstCursor(String viewer, String query) {
        return as(viewer)
                .get("/v1/posts/p/likers?" + query)
                .required("next_cursor")
                .textValue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void likersHaveTheirCurrentReactionAndArePagedByIt(boolean throughGateway) throws Exception {
        start(throughGateway);
        importLikes(6, i -> i % 2);
        as(user(0)).ok("POST", "/v1/posts/p/likes", "{\"reaction\":\"❤️\"}");
        as(user(3)).ok("DELETE", "/v1/posts/p/likes", "");

        assertThat(pages("me", "limit=3")).containsExactly("u00005❤️ u00004👍 u00002👍", "u00001❤️ u00000❤️");
        assertThat(pages("me", HEART + "&limit=2")).containsExactly("u00005❤️ u00001❤️", "u00000❤️");
        assertThat(pages("me", "reaction=%F0%9F%91%8D&limit=2")).containsExactly("u00004👍 u00002👍");
        assertThat(as("me").call("GET", "/v1/posts/p/likers?cursor=" + firstCursor("me", HEART + "&limit=1"), "")
                        .body())
                .contains("cursor: does not belong to this list");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void longestSortedListBeginsWithTheNewest(boolean throughGateway) throws Exception {
        start(throughGateway);
        importLikes(5_000, i -> i % 2_000 == 999 ? 1 : 0);

        assertThat(pages("me", HEART + "&limit=2")).containsExactly("u04999❤️ u02999❤️", "u00999❤️");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rareReactionIsFoundInBoundedStepsWhoseCursorsRevealNoBlockedUser(boolean throughGateway) throws Exception {
        start(throughGateway);
        importLikes(10_010, i -> List.of(7, 4_999, 5_000, 10_009).contains(i) ? 1 : 0);
        assertThat(pages("me", HEART)).containsExactly("u00007❤️ u04999❤️", "u05000❤️", "u10009❤️");
        assertThat(pages("me", "reaction=%F0%9F%98%A1")).containsExactly("", "", "");

        as("ann").ok("PUT", "/v1/posts/p/settings", "{\"author\":\"ann\",\"hide_count\":false}");
        as("ann").ok("PUT", "/v1/me/blocked/" + user(4_999), "");
        as("me").ok("PUT", "/v1/me/blocked/" + user(7), "");

        eventually(() -> assertThat(pages("me", HEART)).containsExactly("u05000❤️", "", "u10009❤️"));
        // The 5,000th visible liker, which is where the page would also end if the two had never liked the post.
        assertThat(new String(Base64.getUrlDecoder().decode(firstCursor("me", HEART)), StandardCharsets.ISO_8859_1))
                .contains(user(5_001));
        assertThat(pages(user(4_999), HEART)).startsWith("u00007❤️ u04999❤️");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void filterRevealsNoFurtherLikerOfAHiddenCount(boolean throughGateway) throws Exception {
        start(throughGateway);
        importLikes(8, i -> i % 2);
        as("ann").ok("PUT", "/v1/posts/p/settings", "{\"author\":\"ann\",\"hide_count\":true}");

        eventually(() -> assertThat(pages("me", "")).containsExactly("u00000👍 u00001❤️ u00002👍"));
        assertThat(pages("me", HEART)).containsExactly("u00001❤️");
        assertThat(pages("ann", HEART)).containsExactly("u00007❤️ u00005❤️ u00003❤️ u00001❤️");
    }
}
