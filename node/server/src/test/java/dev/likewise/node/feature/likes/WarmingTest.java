package dev.likewise.node.feature.likes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.prometheus.Scrape;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code POST /v1/posts:warm} at a real node. */
class WarmingTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void firstReadOfAWarmedPostHasNoCacheMiss(@TempDir Path dir) throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node before = cluster.bootstrap("us");
            TestCluster.likes(before, 0, 20);
            post(before, "/v1/posts/p0/comments", "{\"text\":\"first\"}");
            post(before, "/v1/posts/p1/comments", "{\"text\":\"second\"}");
            TestCluster.await(IntStream.range(0, 1_000)
                    .mapToObj(post -> TestCluster.tap(before, "other-" + post, "ann", true))
                    .toList());
            cluster.stop("us");
            // The cache is too small to be preloaded with all posts.
            Node node = cluster.bootstrap(cluster.config("us").with("memory-budget", "32KiB"));
            double coldMisses = misses(node);

            assertThat(post(node, "/v1/posts:warm", "{\"posts\":[\"p0\",\"p1\",\"p0\"]}"))
                    .isEqualTo("{\"posts\":2,\"nodes\":1,\"nodes_failed\":0}");

            double misses = misses(node);
            assertThat(misses).isGreaterThan(coldMisses);
            assertThat(node.reads().registersInMemory(List.of(RegisterKey.hideCount("p0"))))
                    .doesNotContainNull();
            assertThat(post(node, "/v1/likes:lookup?with=reactions,comments,relations", "{\"posts\":[\"p0\",\"p1\"]}"))
                    .contains("\"count\":4", "first", "second");
            assertThat(misses(node)).isEqualTo(misses);
        }
    }

    @Test
    void countsThatFitInTheCacheAreInMemoryAfterARestart(@TempDir Path dir) throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            TestCluster.likes(cluster.bootstrap("us"), 0, 20);
            cluster.stop("us");
            Node node = cluster.bootstrap("us");

            assertThat(node.reads().publishedEntries(Subject.post("p0")).count())
                    .isEqualTo(4);
            assertThat(node.reads().publishedEntries(Subject.post("unknown")).count())
                    .isZero();
            assertThat(misses(node)).isZero();
        }
    }

    private static double misses(Node node) {
        return Scrape.of(node.adminAddress())
                .sum("likewise_cache_requests_total", "cache", "counts", "outcome", "miss");
    }

    private static String post(Node node, String path, String json) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + node.httpAddress().getPort() + path))
                .header("Content-Type", "application/json")
                .header("X-User-Id", "ann")
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build();
        HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
        return response.body();
    }
}
