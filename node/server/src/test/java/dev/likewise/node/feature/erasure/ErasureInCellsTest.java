package dev.likewise.node.feature.erasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls the erasure route as a back end does, at real nodes of a cell that splits. */
@Slow
class ErasureInCellsTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    Path dir;

    private TestCells cells;
    private TestCluster cluster;
    private Node a;
    private Node b;

    @BeforeEach
    void start() throws Exception {
        cells = new TestCells(dir);
        cluster = cells.cell("a", "us");
        a = cluster.get("us");
        cells.gateway("us");
        b = join("us", "b");
        for (int user = 0; user < 20; user++) {
            TestCluster.tap(a, "p", "u" + user, true).get();
        }
    }

    @AfterEach
    void stop() {
        cells.close();
    }

    private Node join(String region, String cell) {
        Node node = cluster.start(cluster.config(region, region + "-" + cell).with("cell", cell));
        await().until(() -> node.view().notReady().isEmpty());
        return node;
    }

    /** Retries, because a split is rejected until the new nodes have announced themselves. */
    private void beginSplit() {
        await().ignoreExceptions()
                .untilAsserted(() -> a.splits()
                        .split("b", List.of(TestCells.adminUrl(b)))
                        .toCompletableFuture()
                        .get());
        await().until(() -> b.cell().range().from() > 0 && !a.cell().range().isAll());
    }

    private static HttpResponse<String> erase(Node node, String members) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(TestCells.adminUrl(node) + "/v1/admin/erasures"))
                .timeout(Waits.TIMEOUT)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{" + members + "}"))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private String userOf(String cell) {
        return "\"users\":[\""
                + TestCells.usersOf(a.cell().map(), cell).findFirst().orElseThrow() + "\"]";
    }

    private static String within(UserRange range) {
        return ",\"range_from\":" + range.from() + ",\"range_to\":" + range.to();
    }

    private static void assertMisdirected(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(421);
        assertThat(response.body()).contains("every cell", "range_from", "likewise erase");
    }

    private long likes() {
        return TestCluster.count(a, "p") + TestCluster.count(b, "p");
    }

    @Test
    void impossibleRangeIsABadRequest() throws Exception {
        HttpResponse<String> response = erase(a, "\"posts\":[\"p\"],\"range_from\":2,\"range_to\":1");

        assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
        assertThat(response.body()).contains("range_from", "from <= to");
    }

    @Test
    void cellAcceptsAnErasureOnlyIfItHasAllTheDataOrTheCallerKnowsItsRange() throws Exception {
        beginSplit();
        await().until(() -> !a.cell().isSplitting() && !b.cell().isSplitting());

        assertMisdirected(erase(a, userOf("b")));
        assertMisdirected(erase(a, userOf("b") + ",\"dry_run\":true"));
        assertMisdirected(erase(a, userOf("b") + within(UserRange.ALL)));
        assertMisdirected(erase(a, "\"posts\":[\"p\"]"));
        // The user's comments are in the cells of their posts.
        assertMisdirected(erase(b, userOf("b")));
        assertThat(erase(a, userOf("b") + within(a.cell().range()) + ",\"dry_run\":true")
                        .body())
                .contains("\"state\":\"unknown\"");

        // The user's followers are in every cell.
        assertMisdirected(erase(a, userOf("a")));
        Subject followers = new Subject(
                Relation.named("follows", Relation.IdType.USER),
                TestCells.usersOf(a.cell().map(), "a").findFirst().orElseThrow());
        String follower =
                TestCells.usersOf(a.cell().map(), "b").skip(1).findFirst().orElseThrow();
        TestCluster.write(b, new RegisterKey(followers, follower), true).get();
        for (Node node : List.of(a, b)) {
            assertThat(erase(node, userOf("a") + within(node.cell().range())).statusCode())
                    .isEqualTo(200);
            assertThat(erase(node, userOf("b") + within(node.cell().range())).statusCode())
                    .isEqualTo(200);
        }
        await().until(() -> likes() == 18 && b.reads().counterEntries(followers).count() == 0);
    }

    /** The region {@code ap} sorts first, and its absence also keeps the split from completing. */
    @Test
    void bothHalvesOfASplitEraseWhileAnotherRegionIsUnreachable() throws Exception {
        join("ap", "a");
        join("ap", "b");
        cluster.awaitConverged();
        cluster.stop("ap-a");
        beginSplit();
        cluster.stop("ap-b");
        await().until(() -> likes() == 20);

        assertThat(erase(a, "\"posts\":[\"p\"]" + within(a.cell().range())).statusCode())
                .isEqualTo(200);

        await().untilAsserted(() -> assertThat(likes()).isZero());
    }
}
