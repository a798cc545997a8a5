package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.proxy.Proxy;
import dev.likewise.node.testing.TestJson;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that starts while a region is down reports a true {@code as_of}, and its counts stay cacheable. */
@Slow
class RestartDuringOutageTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String COUNT = "/v1/posts/p/likes";

    @TempDir
    Path dir;

    private TestCluster cluster;

    /** A time after the like in {@code eu}, up to which {@code us} has everything. */
    private Instant liked;

    @BeforeEach
    void likeInEurope() {
        cluster = new TestCluster(dir);
        cluster.bootstrap("us");
        liked = like(ready(cluster.start(cluster.config("eu"))), "ann");
        awaitSaved(cluster.get("us"), liked);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static Node ready(Node node) {
        await().until(() -> node.view().notReady().isEmpty());
        return node;
    }

    private static Instant like(Node node, String user) {
        TestCluster.tap(node, "p", user, true).join();
        return Instant.now();
    }

    /** Waits until a node has all writes up to a time, and each shard has committed since. */
    private static void awaitSaved(Node node, Instant time) {
        await().until(() -> node.view().freshness().asOf().isAfter(time));
        long nowMillis = System.currentTimeMillis();
        await().until(() -> node.view().shards().stream()
                .allMatch(shard -> shard.includedUntil().millis() > nowMillis));
    }

    private Node restartUs() {
        cluster.stop("us");
        return ready(cluster.start(cluster.config("us")));
    }

    private static HttpResponse<String> get(String url) throws IOException, InterruptedException {
        return HTTP.send(
                HttpRequest.newBuilder(URI.create(url)).timeout(Waits.TIMEOUT).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static String origin(Node node) {
        return "http://127.0.0.1:" + node.httpAddress().getPort();
    }

    private static void assertCacheableAsOf(Node node, Instant from, Instant to) {
        await().untilAsserted(() -> {
            for (String path :
                    List.of(COUNT, "/v1/likes?posts=p", "/v1/posts/p/comments", "/v1/relations/shares/ann")) {
                HttpResponse<String> response = get(origin(node) + path);
                assertThat(response.headers().firstValue("Cache-Control").orElseThrow())
                        .as(path)
                        .startsWith("public");
                String asOf = (String) TestJson.at(response.body(), "as_of");
                assertThat(asOf).as(path).isNotNull();
                assertThat(Instant.parse(asOf)).as(path).isBetween(from, to);
            }
        });
    }

    @Test
    void restartedNodeAndItsNewSiblingKeepTheBound() {
        cluster.stop("eu");
        Instant down = Instant.now();

        assertCacheableAsOf(restartUs(), liked, down);
        assertCacheableAsOf(ready(cluster.start(cluster.config("us", "us-2"))), liked, down);
    }

    @Test
    void olderCopyOfTheStoreClaimsOnlyWhatItHas() throws IOException {
        cluster.stop("us");
        cluster.saveDisk("us");
        Instant saved = Instant.now();
        Node us = ready(cluster.start(cluster.config("us")));
        awaitSaved(us, like(cluster.get("eu"), "bob"));
        cluster.stop("eu");
        cluster.stop("us");

        cluster.rollBack("us");
        Node restored = ready(cluster.start(cluster.config("us")));

        assertThat(TestCluster.count(restored, "p")).isEqualTo(1);
        assertCacheableAsOf(restored, liked, saved);
    }

    @Test
    void memberThatJoinedAndFailedInTheNodesAbsenceIsDatedByAPeer() {
        cluster.stop("us");
        Instant likedInAsia = like(ready(cluster.start(cluster.config("ap"))), "bob");
        awaitPeerHas(likedInAsia);
        cluster.stop("ap");
        Instant down = Instant.now();

        Node us = ready(cluster.start(cluster.config("us")));

        await().until(() -> us.view().members().active().size() == 3);
        await().until(() -> TestCluster.count(us, "p") == 2);
        assertCacheableAsOf(us, likedInAsia, down);
    }

    private void awaitPeerHas(Instant time) {
        await().until(() -> cluster.get("eu").view().shards().stream()
                .allMatch(shard -> shard.receivedUntil().values().stream()
                        .anyMatch(until -> until.millis() > time.toEpochMilli())));
    }

    @Test
    void nodeInItsInitialSyncServesNothingThatCanBeCached() throws Exception {
        cluster.stop("eu");
        cluster.stop("us");
        Node joining = cluster.start(cluster.config("ap").with("peer", "127.0.0.1:1"));

        for (String path : List.of(COUNT, "/v1/likes?posts=p", "/v1/posts/p/comments", "/v1/relations/shares/ann")) {
            HttpResponse<String> response = get(origin(joining) + path);
            assertThat(response.statusCode()).as(path).isEqualTo(503);
            assertThat(response.headers().firstValue("Cache-Control").orElseThrow())
                    .contains("no-store");
        }
    }

    @Test
    void nginxServesNearlyAllReadsOfAHotCountFromItsCache() throws Exception {
        cluster.stop("eu");
        Node us = restartUs();
        Path proxyDir = Files.createDirectory(dir.resolve("nginx"));
        try (Proxy nginx = Proxy.nginx(proxyDir, """
                proxy_cache_path %s/cache keys_zone=likewise:1m;
                server {
                  listen 127.0.0.1:PORT;
                  location / {
                    proxy_pass %s;
                    proxy_set_header Host $http_host;
                    proxy_cache likewise;
                    proxy_cache_lock on;
                    add_header X-Cache $upstream_cache_status always;
                  }
                }
                """.formatted(proxyDir, origin(us)))) {
            // Long enough for the entry to expire several times.
            long end = System.nanoTime() + Duration.ofSeconds(4).toNanos();
            int reads = 0;
            int hits = 0;
            for (; reads < 2_000 || System.nanoTime() - end < 0; reads++) {
                HttpResponse<String> response = get(nginx.origin() + COUNT);
                assertThat(response.body()).contains("\"count\":1,");
                hits += response.headers().firstValue("X-Cache").orElseThrow().equals("HIT") ? 1 : 0;
            }
            assertThat((double) hits / reads).as("%d of %d reads", hits, reads).isGreaterThanOrEqualTo(0.99);
        }
    }
}
