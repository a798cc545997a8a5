package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures the traffic that real nodes send from one region to another. */
@Slow
class CrossRegionTrafficTest {
    private static final int LIKES = 4_000;

    /** The maximum number of likes in flight. A slow machine may send them twice. */
    private static final int IN_FLIGHT_MAX = 500;

    private final List<Node> nodes = new ArrayList<>();

    @TempDir
    Path dir;

    @AfterEach
    void stop() {
        nodes.forEach(Node::close);
    }

    @Test
    void secondNodeInEachRegionAddsNoDeltasBetweenRegions() throws Exception {
        Node us = start("us", 1);
        start("eu", 1);
        long withOne = bytesOfLikes(us, 0);
        start("us", 2);
        start("eu", 2);
        await().until(() -> us.view().shards().stream()
                .allMatch(shard -> shard.peers().values().stream()
                                .filter(peer -> !peer.forwardsTo().isEmpty())
                                .count()
                        == 3));
        long withTwo = bytesOfLikes(us, LIKES);

        assertThat(toEu(PeerStatus::registersOut))
                .as("likes sent in deltas")
                .isBetween(2L * LIKES, 2L * LIKES + 2 * IN_FLIGHT_MAX);
        assertThat(withTwo).as("bytes sent, including reports").isLessThan(withOne * 3 / 2);
        assertThat(us.view().peers())
                .as("each node is the bridgehead of some shards")
                .filteredOn(peer -> peer.replica().startsWith("eu/eu-2"))
                .singleElement()
                .satisfies(peer -> assertThat(peer.registersOut()).isBetween(1L, LIKES - 1L));
    }

    /** Likes posts, waits until no peer lags, and returns the bytes that went from us to eu meanwhile. */
    private long bytesOfLikes(Node at, int before) throws Exception {
        // Reports newer than this instant show that the peers have completed their initial sync.
        Instant joined = Instant.now();
        await().until(() -> at.view().freshness().asOf().isAfter(joined));
        long bytes = toEu(PeerStatus::bytesOut);
        for (int first = before; first < before + LIKES; first += IN_FLIGHT_MAX) {
            // Long ids make the deltas much larger than the reports, even on a slow machine.
            TestCluster.await(IntStream.range(first, first + IN_FLIGHT_MAX)
                    .mapToObj(user -> TestCluster.tap(at, "p" + user % 5, user + "u".repeat(58), true))
                    .toList());
            int total = first + IN_FLIGHT_MAX;
            await().pollInterval(Duration.ofMillis(10))
                    .until(() -> nodes.stream().allMatch(node -> TestCluster.total(node) == total));
        }
        await().until(() -> toEu(PeerStatus::registersOut) >= before + LIKES && toEu(PeerStatus::lagDeltas) == 0);
        return toEu(PeerStatus::bytesOut) - bytes;
    }

    private long toEu(ToLongFunction<PeerStatus> figure) {
        return nodes.stream()
                .filter(node -> node.view().self().region().equals("us"))
                .flatMap(node -> node.view().peers().stream())
                .filter(peer -> peer.region().equals("eu"))
                .mapToLong(figure)
                .sum();
    }

    /** The timeouts are so long that only a bridgehead can deliver a delta to its sibling. */
    private Node start(String region, int number) {
        String name = region + "-" + number;
        NodeConfig config = new TestCluster(dir.resolve(name))
                .config(region)
                .with("name", name)
                .with("heartbeat", "300ms")
                .with("relay-grace", "2min")
                .with(
                        "peer",
                        nodes.stream()
                                .map(node -> "127.0.0.1:" + node.gossipAddress().getPort())
                                .toArray(String[]::new));
        Node node = Node.start(TestCluster.foundIfFirst(config));
        nodes.add(node);
        await().until(() -> node.view().notReady().isEmpty());
        return node;
    }
}
