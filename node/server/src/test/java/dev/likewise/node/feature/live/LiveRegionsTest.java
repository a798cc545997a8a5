package dev.likewise.node.feature.live;

import static dev.likewise.node.TestCluster.count;
import static dev.likewise.node.TestCluster.tap;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.testkit.Slow;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** A subscriber in one region sees the taps of another, and the converged count after a partition heals. */
@Slow
class LiveRegionsTest {
    private static final String COUNT = "\"count\":";

    @TempDir
    Path dir;

    private final HttpClient client = HttpClient.newHttpClient();

    /** Returns the counts that one subscriber receives. */
    private Iterator<Long> watch(Node node, String post) throws Exception {
        URI uri =
                URI.create("http://127.0.0.1:" + node.httpAddress().getPort() + "/v1/posts/" + post + "/likes/stream");
        return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofLines())
                .body()
                .filter(line -> line.startsWith("data: "))
                .map(LiveRegionsTest::countIn)
                .iterator();
    }

    private static long countIn(String data) {
        int from = data.indexOf(COUNT) + COUNT.length();
        return Long.parseLong(data.substring(from, data.indexOf(',', from)));
    }

    private static void await(Iterator<Long> watcher, long wanted) {
        List<Long> seen = new ArrayList<>();
        do {
            seen.add(watcher.next());
        } while (seen.get(seen.size() - 1) != wanted);
        // There were only likes, each by a different user, so a decreasing count would be wrong.
        assertThat(seen).isSorted();
    }

    private static Node withLongTick(TestCluster cluster, String region) {
        // Uses the default, long heartbeat interval, so that a heartbeat cannot be what delivers a delta.
        return cluster.bootstrap(cluster.config(region)
                .with("live-tick", "1min")
                .with("live-heartbeat", "5min")
                .with("heartbeat", "1s"));
    }

    /** Returns the sorted latencies, in milliseconds, from a tap on an idle post to its count in another region. */
    private long[] firstChanges(int posts, long delayMillis) throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = withLongTick(cluster, "us");
            Node eu = withLongTick(cluster, "eu");
            us.faults()
                    .orElseThrow()
                    .putLinkFault(
                            "eu",
                            new LinkFault(LinkFault.Direction.OUT, LinkFault.State.OPEN, delayMillis, 0, 0, 0, 0));
            long[] millis = new long[posts];
            for (int post = 0; post < posts; post++) {
                Iterator<Long> watcher = watch(eu, "p" + post);
                assertThat(watcher.next()).isZero();
                long begun = System.nanoTime();
                tap(us, "p" + post, "u1", true).get();
                await(watcher, 1);
                millis[post] = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
            }
            Arrays.sort(millis);
            return millis;
        }
    }

    /** If it had to wait for the tick, every subscriber but the first would wait a whole minute. */
    @Test
    void theFirstChangeReachesAnotherRegionWithoutTheTick() throws Exception {
        assertThat(firstChanges(10, 0)[5]).as("median latency").isLessThan(30_000);
    }

    /** Needs a quiet machine, so it runs only with {@code -Dmeasure=true}. */
    @Test
    @EnabledIfSystemProperty(named = "measure", matches = "true")
    void measureTheFirstChangeAcrossRegions() throws Exception {
        long delay = 40;
        long[] millis = firstChanges(500, delay);
        System.out.printf(
                "first change over a link of %d ms, %d posts: p50 %d ms, p99 %d ms, max %d ms%n",
                delay, millis.length, millis[249], millis[494], millis[499]);
        assertThat(millis[494]).isLessThanOrEqualTo(delay + 100);
    }

    @Test
    void countsArePushedInAllRegions() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            List<Node> nodes = List.of(cluster.bootstrap("us"), cluster.bootstrap("eu"));
            List<Iterator<Long>> watchers = List.of(watch(nodes.get(0), "p"), watch(nodes.get(1), "p"));
            for (Iterator<Long> watcher : watchers) {
                assertThat(watcher.next()).isZero();
            }
            tap(nodes.get(0), "p", "u1", true).get();
            for (Iterator<Long> watcher : watchers) {
                await(watcher, 1);
            }

            nodes.get(0).faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION);
            for (int user = 0; user < 50; user++) {
                tap(nodes.get(0), "p", "us-" + user, true).get();
                tap(nodes.get(1), "p", "eu-" + user, true).get();
            }
            for (Iterator<Long> watcher : watchers) {
                await(watcher, 51);
            }
            nodes.get(0).faults().orElseThrow().healLink("eu");
            for (Iterator<Long> watcher : watchers) {
                await(watcher, 101);
            }
            assertThat(count(nodes.get(0), "p")).isEqualTo(101);
        }
    }
}
