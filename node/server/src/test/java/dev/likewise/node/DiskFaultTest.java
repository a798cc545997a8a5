package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.api.Faults.DiskFault;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a real node with injected disk delays and failures. */
class DiskFaultTest {

    private TestCluster cluster;
    private Node node;

    @BeforeEach
    void start(@TempDir Path dir) {
        cluster = new TestCluster(dir);
        node = cluster.bootstrap(cluster.config("us").with("store-retry", "50ms"));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void put(DiskFault fault) {
        node.faults().orElseThrow().putDiskFault(fault);
    }

    private static void assertDelayed(CompletableFuture<WriteResult> tap) {
        assertThatThrownBy(() -> tap.get(300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
    }

    @Test
    void brokenDiskFailsTapsButNotReadsUntilItRecovers() throws Exception {
        TestCluster.likes(node, 0, 20);
        put(new DiskFault(0, true));

        CompletableFuture<WriteResult> lost = TestCluster.tap(node, "p0", "lost", true);
        assertThatThrownBy(lost::get)
                .isInstanceOf(ExecutionException.class)
                .hasMessageContainingAll("the store cannot", "injected disk fault");
        assertThat(node.writes().rejection())
                .hasValueSatisfying(why -> assertThat(why).contains("injected disk fault"));
        assertThat(TestCluster.total(node)).isEqualTo(20);
        assertThat(node.view().notReadable()).as("the node remains readable").isEmpty();

        put(DiskFault.NONE);
        await().until(() -> node.writes().rejection().isEmpty());
        TestCluster.tap(node, "p0", "found", true).get();
        assertThat(TestCluster.total(node)).isEqualTo(21);
    }

    @Test
    void storeIsNotReopenedWhileTheDiskIsBroken() throws Exception {
        TestCluster.likes(node, 0, 20);
        put(new DiskFault(0, true));
        TestCluster.tap(node, "p0", "lost", true)
                .handle((result, failure) -> failure)
                .get();

        // Recovery has hit the fault too, not only the tap, and it did so without closing the store.
        await().until(() -> node.writes().rejection().orElse("").contains("disk failure: injected disk fault"));
        assertThat(TestCluster.total(node)).isEqualTo(20);
    }

    @Test
    void slowDiskDelaysResponses() throws Exception {
        put(new DiskFault(300, false));
        long begun = System.nanoTime();
        TestCluster.tap(node, "p0", "u0", true).get();
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThanOrEqualTo(Duration.ofMillis(300));
    }

    @Test
    void waitingTapsCompleteWhenTheDiskDelayIsRemoved() throws Exception {
        put(new DiskFault(DiskFault.DELAY_MILLIS_MAX, false));
        long begun = System.nanoTime();
        CompletableFuture<WriteResult> tap = TestCluster.tap(node, "p0", "u0", true);
        assertDelayed(tap);
        put(DiskFault.NONE);
        tap.get();
        assertThat(Duration.ofNanos(System.nanoTime() - begun))
                .isLessThan(Duration.ofMillis(DiskFault.DELAY_MILLIS_MAX));
    }

    @Test
    void syncInProgressFailsWhenTheDiskBreaks() throws Exception {
        put(new DiskFault(DiskFault.DELAY_MILLIS_MAX, false));
        CompletableFuture<WriteResult> tap = TestCluster.tap(node, "p0", "u0", true);
        assertDelayed(tap);
        put(new DiskFault(0, true));
        assertThatThrownBy(tap::get).isInstanceOf(ExecutionException.class);
        assertThat(node.writes().rejection()).isPresent();
    }
}
