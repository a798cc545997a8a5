package dev.likewise.node.feature.changes;

import static dev.likewise.node.TestCluster.likes;
import static dev.likewise.node.TestCluster.tap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.testing.TestJson;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code /v1/changes} and {@code /v1/export} with real nodes. */
@Slow
class ChangesRegionsTest {
    @TempDir
    Path dir;

    private final HttpClient http = HttpClient.newHttpClient();

    /** The lines of all pages, and the last cursor. */
    private record Read(String lines, String cursor) {
        List<JsonNode> changes() {
            return lines.lines().map(TestJson::tree).toList();
        }

        Map<String, Long> counts() {
            Map<String, Long> counts = new TreeMap<>();
            changes()
                    .forEach(line -> counts.put(
                            line.required("post").textValue(),
                            line.required("count").longValue()));
            return counts;
        }
    }

    private static RegisterKey key(JsonNode like) {
        return RegisterKey.like(
                like.required("post").textValue(), like.required("user").textValue());
    }

    private static boolean liked(JsonNode like) {
        return like.required("liked").booleanValue();
    }

    private HttpResponse<String> get(Node node, String target) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + node.httpAddress().getPort() + target);
        return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Reads one page from each node in turn. */
    private Read read(String target, String after, Node... nodes) throws IOException, InterruptedException {
        StringBuilder lines = new StringBuilder();
        String cursor = after;
        for (int page = 0; ; page++) {
            HttpResponse<String> response =
                    get(nodes[page % nodes.length], target + (cursor == null ? "" : "&after=" + cursor));
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            lines.append(response.body());
            cursor = response.headers().firstValue("Likewise-Cursor").orElseThrow();
            if (response.headers().firstValue("Likewise-More").orElseThrow().equals("false")) {
                return new Read(lines.toString(), cursor);
            }
        }
    }

    @Test
    void cursorReadsEachWriteOnceAcrossNodesAndExportHasEachLikeOnce() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node eu = cluster.bootstrap("eu");
            Node ap = cluster.bootstrap("ap");
            List<Node> nodes = List.of(us, eu, ap);
            for (int user = 0; user < 60; user++) {
                tap(nodes.get(user % 3), "p" + user % 7, "u" + user, true).get();
            }
            TestCluster.write(us, new RegisterKey(Subject.likesOfComment("p", "c"), "u0"), true)
                    .get();
            cluster.awaitConverged();

            List<JsonNode> hopping =
                    read("/v1/changes?limit=4", "0", us, eu, ap).changes();
            Read export = read("/v1/export?limit=4", null, ap, eu, us);
            Read counts = read("/v1/export?of=counts&limit=2", null, ap, eu, us);

            assertThat(hopping)
                    .hasSize(60)
                    .containsExactlyInAnyOrderElementsOf(
                            read("/v1/changes?of=likes", "0", ap).changes());
            assertThat(export.changes())
                    .extracting(ChangesRegionsTest::key)
                    .containsExactlyInAnyOrderElementsOf(
                            hopping.stream().map(ChangesRegionsTest::key).toList());
            assertThat(read("/v1/export?of=everything&limit=4", null, us).changes())
                    .hasSize(61);
            assertThat(counts.lines().lines()).hasSize(7);
            assertThat(counts.counts())
                    .allSatisfy((post, count) -> assertThat(count).isEqualTo(TestCluster.count(us, post)));

            tap(eu, "p0", "u0", false).get();
            cluster.awaitConverged();
            assertThat(read("/v1/changes?of=likes", export.cursor(), us).changes())
                    .singleElement()
                    .matches(change -> !liked(change)
                            && Stamp.parse(change.required("version").textValue())
                                    .replica()
                                    .equals(eu.view().self()));
            assertThat(read("/v1/changes?of=counts", counts.cursor(), us).counts())
                    .isEqualTo(Map.of("p0", 8L));
        }
    }

    @Test
    void countsFromALaggingNodeAreResentAfterItCatchesUp() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node eu = cluster.bootstrap("eu");
            likes(eu, 1, 2);
            cluster.awaitConverged();
            eu.faults().orElseThrow().putLinkFault("us", LinkFault.PARTITION);
            tap(us, "p", "ann", true).get();
            tap(eu, "p", "bob", true).get();

            Read behind = read(
                    "/v1/changes?of=counts",
                    read("/v1/changes?of=counts", "0", us).cursor(),
                    eu);
            eu.faults().orElseThrow().healLink("us");
            cluster.awaitConverged();

            assertThat(behind.counts()).isEqualTo(Map.of("p", 1L));
            assertThat(read("/v1/changes?of=counts", behind.cursor(), eu).counts())
                    .isEqualTo(Map.of("p", 2L));
        }
    }

    /** No peer had the erased like, so no replica is retired, and the log never reaches the cursor again. */
    @Test
    void everyNodeRejectsTheCursorOfAnExportThatIncludedARolledBackLike() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            cluster.bootstrap("us");
            Node eu = cluster.bootstrap("eu");
            tap(eu, "a", "ann", true).get();
            cluster.awaitConverged();
            eu.faults().orElseThrow().putLinkFault("us", LinkFault.PARTITION);
            cluster.stop("us");
            cluster.saveDisk("us");
            Node us = cluster.start(cluster.config("us"));
            String begun = get(us, "/v1/export?of=counts&limit=1")
                    .headers()
                    .firstValue("Likewise-Cursor")
                    .orElseThrow();
            tap(us, "b", "erased", true).get();
            Read export = read("/v1/export?of=counts", begun, us);
            assertThat(export.counts()).isEqualTo(Map.of("b", 1L));
            String changes = "/v1/changes?after=" + export.cursor();
            assertThat(get(eu, changes).headers().firstValue("Likewise-Behind-Cursor"))
                    .isPresent();

            cluster.stop("us");
            cluster.rollBack("us");
            Node rolledBack = cluster.start(cluster.config("us"));
            eu.faults().orElseThrow().healLink("us");

            assertThat(get(rolledBack, changes).statusCode()).isEqualTo(410);
            await().until(() -> get(eu, changes).statusCode() == 410);
            assertThat(read("/v1/export?of=counts&not_before=" + export.cursor(), null, eu)
                            .counts())
                    .isEqualTo(Map.of("a", 1L));
            assertThat(eu.view().members().retired()).isEmpty();
        }
    }

    @Test
    void exportWaitsForAMemberThatMayHaveMoreOfARetiredLog() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node ap = cluster.bootstrap("ap");
            Node eu = cluster.bootstrap("eu");
            ReplicaId lost = us.view().self();
            tap(us, "p", "ann", true).get();
            cluster.awaitConverged();
            eu.faults().orElseThrow().putLinkFault("us", LinkFault.PARTITION);
            eu.faults().orElseThrow().putLinkFault("ap", LinkFault.PARTITION);
            tap(us, "p", "bob", true).get();
            await().until(() -> read("/v1/export?of=likes", null, ap).changes().size() == 2);
            String cursor = read("/v1/changes?of=likes", "0", us).cursor();
            String export = "/v1/export?of=likes&not_before=" + cursor;
            cluster.stop("us");
            eu.retirements().retire(lost).toCompletableFuture().get();
            await().until(() -> get(eu, "/v1/changes?after=" + cursor).statusCode() == 410);

            HttpResponse<String> rejected = get(eu, export);
            eu.faults().orElseThrow().healLink("ap");

            assertThat(rejected.statusCode()).isEqualTo(503);
            assertThat(rejected.body()).contains("waiting for " + ap.view().self());
            await().until(() -> get(eu, export).statusCode() == 200);
            assertThat(read(export, null, eu).changes()).hasSize(2);
        }
    }

    /** The consumer may have dropped the unlike, or its export lacked it. */
    @Test
    void likeIsOmittedIfTheWinningUnlikePrecedesTheCursor() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node eu = cluster.bootstrap("eu");
            likes(eu, 1, 2);
            cluster.awaitConverged();
            String before = read("/v1/changes?of=likes", "end", eu).cursor();
            eu.faults().orElseThrow().putLinkFault("us", LinkFault.PARTITION);
            tap(us, "p", "ann", true).get();
            tap(eu, "p", "ann", false).get();
            String afterUnlike = read("/v1/changes?of=likes", before, eu).cursor();
            eu.faults().orElseThrow().healLink("us");
            cluster.awaitConverged();

            assertThat(read("/v1/changes?of=likes", afterUnlike, eu).changes()).isEmpty();
            assertThat(read("/v1/changes?of=likes", before, eu).changes())
                    .extracting(ChangesRegionsTest::liked)
                    .containsExactly(true, false);
        }
    }

    @Test
    void likeIsOmittedIfItsUnlikeIsPurged() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap(
                    cluster.config("us").with("tap-age-limit", "1s").with("purge-interval", "50ms"));
            tap(us, "p", "ann", true).get();
            tap(us, "p", "ann", false).get();
            List<RegisterKey> key = List.of(RegisterKey.like("p", "ann"));
            await().until(() -> us.reads().registers(key).get(0).isNone());

            assertThat(read("/v1/changes?of=likes", "0", us).changes())
                    .extracting(ChangesRegionsTest::liked)
                    .containsExactly(false);
        }
    }
}
