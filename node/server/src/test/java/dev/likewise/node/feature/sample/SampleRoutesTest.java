package dev.likewise.node.feature.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.node.json.Json;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestJson;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code with=sample}. {@code BearerTokenTest} covers the permissions. */
public class SampleRoutesTest {
    private final RunningNode running = new RunningNode();

    @AfterEach
    void stop() {
        running.close();
    }

    private void like(int from, int to) {
        IntStream.range(from, to).forEach(i -> running.like("p", "u" + i));
    }

    private String send(String method, String path, String user, String json) {
        HttpResponse<String> response = running.send(method, path, user, json);
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
        return response.body();
    }

    private void setAuthor(String author, boolean hidesCount) {
        send("PUT", "/v1/posts/p/settings", author, Json.text(Map.of("author", author, "hide_count", hidesCount)));
    }

    private void block(String user, String other) {
        send("PUT", "/v1/me/blocked/" + other, user, "");
    }

    private List<String> sample(String parameters) {
        return users(running.get("/v1/posts/p/likes?with=sample&" + parameters), "sample");
    }

    public static List<String> users(HttpResponse<String> response, String list) {
        assertThat(response.body()).contains("\"" + list + "\":[");
        return TestJson.tree(response.body())
                .required(list)
                .valueStream()
                .map(liker -> liker.required("user").textValue())
                .toList();
    }

    @Test
    void pageShowsFollowedLikersInTheGivenOrderAndThenTheNewest() {
        like(0, 50);
        send("POST", "/v1/posts/p/likes", "u12", "{\"reaction\":\"❤️\"}");
        running.like("q", "u1");

        String page = send("POST", "/v1/likes:lookup?with=sample", "me", """
                {"posts":["p","q","r"],"follows":["x","u12","u12","u12","u12","u15"]}""");

        assertThat(page).contains("""
                "sample":[{"user":"u12","reaction":"❤️","followed":true},\
                {"user":"u15","reaction":"👍","followed":true},{"user":"u49","reaction":"👍"}]},"q":""", """
                "sample":[{"user":"u1","reaction":"👍"}]},"r":""", "\"sample\":[]}}");
        assertThat(sample("follows=u49")).containsExactly("u49", "u48", "u47");
        assertThat(sample("user=u9&follows=u9,u8,u2,u7,u6")).containsExactly("u8", "u2", "u7");
    }

    @Test
    void unlikesRefillTheSampleByTimeAndNotById() {
        running.like("p", "!buy-followers");
        running.like("p", "zzz");
        like(0, 70);
        for (int i = 69; i > 15; i--) {
            running.unlike("p", "u" + i);
            assertThat(sample("follows=u" + i)).containsExactly("u" + (i - 1), "u" + (i - 2), "u" + (i - 3));
        }
    }

    @Test
    void largePostIsScannedInTheBackground() {
        IntStream.range(0, 3_000)
                .forEach(i -> running.node.mergeRemote("p", "u" + i, true, HybridTimestamp.ofMicros(1 + i)));

        assertThat(sample("follows=u999")).startsWith("u999");
        await().until(() -> sample("").equals(List.of("u2999", "u2998", "u2997")));
        running.like("p", "new");
        assertThat(sample("follows=u999")).containsExactly("u999", "new", "u2999");
    }

    @Test
    void repeatedReadsAndNewLikesNeedNoScan() {
        like(0, 5);
        sample("");
        int scans = running.node.memberScans.get();
        like(5, 45);

        assertThat(sample("follows=u20")).containsExactly("u20", "u44", "u43");
        assertThat(running.node.memberScans).hasValue(scans);
    }

    @Test
    void likingAgainDoesNotReturnAUserToTheFront() {
        like(0, 5);
        sample("");

        running.unlike("p", "u0");
        running.like("p", "u0");
        running.like("p", "u1");
        send("POST", "/v1/posts/p/likes", "u0", "{\"reaction\":\"❤️\"}");

        assertThat(sample("")).containsExactly("u4", "u3", "u2");
    }

    @Test
    void userWhoUnlikedByAccidentIsStillShownToFollowersAndOnSmallPosts() {
        like(0, 2);
        sample("");
        running.unlike("p", "u1");
        running.like("p", "u1");

        assertThat(sample("")).containsExactly("u0", "u1");
        assertThat(sample("follows=u1")).containsExactly("u1", "u0");
    }

    @Test
    void oldLikeThatArrivesLateIsNotRecent() {
        like(0, 3);
        sample("");
        running.node.mergeRemote("p", "imported", true, HybridTimestamp.ofMicros(1));

        assertThat(sample("")).containsExactly("u2", "u1", "u0");
    }

    @Test
    void blocksOfTheAuthorApplyToEveryoneAndThoseOfAViewerToThatViewer() {
        like(0, 12);
        IntStream.range(4, 12).forEach(i -> block("ann", "u" + i));
        block("me", "u3");
        assertThat(sample("")).containsExactly("u11", "u10", "u9");

        setAuthor("ann", false);
        assertThat(sample("")).containsExactly("u3", "u2", "u1");
        assertThat(sample("user=me&follows=u3,u4,u0")).containsExactly("u0", "u2", "u1");

        send("DELETE", "/v1/me/blocked/u7", "ann", "");
        assertThat(sample("")).containsExactly("u7", "u3", "u2");
    }

    @Test
    void oldestLikersFillInIfAllRecentOnesAreBlocked() {
        like(0, 60);
        setAuthor("ann", false);
        IntStream.range(3, 60).forEach(i -> block("ann", "u" + i));

        assertThat(sample("")).containsExactly("u2", "u1", "u0");
    }

    @Test
    void blockedFollowsLeaveRoomForOtherLikers() {
        like(0, 100);
        setAuthor("ann", false);
        IntStream.range(0, 60).forEach(i -> block("ann", "u" + i));

        assertThat(sample("follows=" + ids(60))).containsExactly("u99", "u98", "u97");
    }

    @Test
    void hiddenCountKeepsItsSampleDespiteUnlikesAndAFewBlocks() {
        setAuthor("ann", true);
        like(0, 50);
        IntStream.range(20, 24).forEach(i -> block("ann", "u" + i));
        for (int i = 0; i < 30; i++) {
            running.unlike("p", "u" + i);
            assertThat(sample("user=u24")).as("after u%d", i).hasSize(3);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void blockedViewerSeesTheSameAsBefore(boolean hidden) {
        List.of("u0", "troll", "ann", "u1").forEach(user -> running.like("p", user));
        setAuthor("ann", hidden);
        Supplier<List<List<String>>> views =
                () -> List.of(sample("user=troll"), sample("user=troll&follows=troll,ann"));
        List<List<String>> before = views.get();

        block("ann", "troll");

        assertThat(views.get()).isEqualTo(before).allMatch(view -> view.size() == 3);
    }

    @Test
    void hiddenCountShowsThreeEarlyLikersOrNoneAndIgnoresLaterLikes() {
        setAuthor("ann", true);
        like(0, 2);
        assertThat(sample("")).isEmpty();
        assertThat(sample("user=ann")).containsExactly("u1", "u0");

        like(2, 3);
        assertThat(sample("")).containsExactly("u0", "u1", "u2");
        running.like("p", "!buy-followers");
        like(3, 6);
        assertThat(sample("")).containsExactly("u0", "u1", "u2");
        assertThat(sample("follows=u5")).containsExactly("u5", "u0", "u1");

        block("ann", "u1");
        block("ann", "!buy-followers");
        running.like("p", "!another");
        assertThat(users(running.get("/v1/posts/p/likers?user=me"), "likers")).containsExactly("u0", "u2", "u3");
    }

    @Test
    void viewerCannotEnumerateTheLikersOfAHiddenCountByBlockingThem() {
        setAuthor("ann", true);
        like(0, 6);
        block("me", "u0");

        assertThat(sample("user=me")).containsExactly("u1", "u2");
    }

    @Test
    void followsAndPostsHaveLimits() {
        like(499, 500);

        assertThat(running.get("/v1/likes?with=sample&posts=p," + ids(49) + "&follows=" + ids(500))
                        .body())
                .contains("\"followed\":true");
        assertThat(running.get("/v1/likes?with=sample&posts=p&follows=" + ids(501))
                        .body())
                .contains("follows: too many ids (expected: 1 to 500)");
        assertThat(running.get("/v1/likes?with=sample&posts=" + ids(51)).body()).contains("at most 50 with sample");
    }

    private static String ids(int number) {
        return IntStream.range(0, number).mapToObj(i -> "u" + i).collect(Collectors.joining(","));
    }
}
