package dev.likewise.node;

import static dev.likewise.node.TestCluster.count;
import static dev.likewise.node.TestCluster.tap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.security.CapturedLog;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.testkit.Slow;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a real node with a wrong wall clock among nodes with correct clocks. */
@Slow
class WrongClockTest {
    private static final long DAY_MILLIS = 86_400_000;
    private static final long DRIFT_MICROS = 500_000;

    @TempDir
    Path dir;

    private static WriteResult like(Node node, String post, String user, boolean like) throws Exception {
        return tap(node, post, user, like).get();
    }

    private static boolean rejects(Node node) {
        return node.writes().rejection().map(reason -> reason.contains("clock")).orElse(false);
    }

    /** Otherwise it would timestamp some writes before it detects the offset. */
    @Test
    void nodeChecksItsClockDuringStartup() throws Exception {
        try (CapturedLog log = new CapturedLog();
                TestCluster cluster = new TestCluster(dir)) {
            cluster.bootstrap("us");
            long began = System.nanoTime();
            Node eu = cluster.bootstrap("eu");
            boolean gaveUp = System.nanoTime() - began >= 2e9 && log.holds("the clock is unverified");
            assertThat(eu.writes().rejection()).isEmpty();
            // Startup waits for only two seconds, and warns if that was not enough.
            assertThat(eu.view().peers()).isNotEmpty().allMatch(peer -> peer.roundTripMicros() >= 0 || gaveUp);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {DAY_MILLIS, -DAY_MILLIS})
    void wrongClockDoesNotSpreadItsWritesCanBeUndoneAndItsNodeRejectsWrites(long offMillis) throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node eu = cluster.bootstrap("eu");
            Node ap = cluster.bootstrap("ap");
            WriteResult before = like(us, "p", "before", true);
            cluster.awaitConverged();
            ap.faults().orElseThrow().setClockOffsetMillis(offMillis);
            WriteResult off = like(ap, "p", "u", true);
            cluster.awaitConverged();
            assertThat(count(us, "p")).isEqualTo(2);

            await().until(() -> rejects(ap));
            assertThat(ap.writes().rejection().orElseThrow())
                    .contains("which agree with each other: correct this node's clock");
            assertThat(rejects(us) || rejects(eu)).isFalse();
            assertThat(count(ap, "p")).as("reads still succeed").isEqualTo(2);

            WriteResult undone = like(us, "p", "u", false);
            assertThat(undone.register().stamp().isAfter(off.register().stamp()))
                    .isTrue();
            WriteResult other = like(us, "q", "v", true);
            assertThat(other.register().stamp().time().micros())
                    .as("the clock of us has advanced only by the elapsed time")
                    .isBetween(
                            before.register().stamp().time().micros(),
                            1_000 * (System.currentTimeMillis() + 1) + DRIFT_MICROS);
            cluster.awaitConverged();
            assertThat(count(ap, "p")).isEqualTo(1);

            ap.faults().orElseThrow().setClockOffsetMillis(0);
            await().until(() -> ap.writes().rejection().isEmpty());
            like(ap, "p", "after", true);
            cluster.awaitConverged();
            assertThat(count(eu, "p")).isEqualTo(2);
        }
    }

    /** A partitioned region must be able to start too. */
    @Test
    void nodeWithUnresponsivePeersAcceptsWritesAfterTwoSeconds() throws Exception {
        try (TestCluster cluster = new TestCluster(dir);
                ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            like(cluster.bootstrap("us"), "p", "before", true);
            cluster.stop("us");
            long begun = System.nanoTime();
            Node us = cluster.start(cluster.config("us").with("peer", "127.0.0.1:" + silent.getLocalPort()));
            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofSeconds(2));
            assertThat(like(us, "p", "u", true).kind()).isEqualTo(WriteResult.Kind.CHANGED);
        }
    }

    /** With two nodes, it is impossible to determine which clock is wrong. */
    @Test
    void twoNodesThatDisagreeBothAcceptWrites() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node eu = cluster.bootstrap("eu");
            like(us, "p", "u", true);
            cluster.awaitConverged();
            eu.faults().orElseThrow().setClockOffsetMillis(DAY_MILLIS);
            await().until(() ->
                    us.view().peers().stream().anyMatch(peer -> peer.clockOffsetMicros() > 1_000 * DAY_MILLIS / 2));
            like(us, "p", "v", true);
            like(eu, "p", "w", true);
            cluster.awaitConverged();
            assertThat(count(us, "p")).isEqualTo(3);
        }
    }
}
