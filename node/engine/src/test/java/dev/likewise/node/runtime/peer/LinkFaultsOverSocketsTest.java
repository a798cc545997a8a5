package dev.likewise.node.runtime.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.api.Faults.LinkFault.Direction;
import dev.likewise.node.api.Faults.LinkFault.State;
import dev.likewise.replication.link.GossipSettings;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.testkit.Slow;
import io.netty.util.LeakPresenceDetector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two real nodes, with faults injected into only one of them. */
@Slow
class LinkFaultsOverSocketsTest {
    private TestNode eu;
    private TestNode us;

    private void connect(GossipSettings settings) {
        eu = TestNode.start("eu/eu-1/a", settings, TestNode.settings());
        us = TestNode.start("us/us-1/b", settings, TestNode.settings(), eu.address);
        await().until(() -> eu.isUpTo(us) && us.isUpTo(eu));
    }

    @AfterEach
    void nothingLeaks() {
        eu.close();
        us.close();
        LeakPresenceDetector.check();
    }

    private static LinkFault partition(Direction direction, long forMillis) {
        return new LinkFault(direction, State.PARTITIONED, 0, 0, 0, 0, forMillis);
    }

    /** Advances the clock repeatedly, because a frame that is still in flight restarts the timeout. */
    private static void awaitLinkTimeout(TestNode node) {
        await().until(() -> {
            node.aheadMillis.addAndGet(TestNode.TIMEOUT_MILLIS);
            return node.noted(LinkEvent.Kind.DOWN) == 1;
        });
    }

    private static void loseDelta(TestNode from, TestNode to) {
        from.sendDeltas(to, 10, 1);
        // Two consecutive messages in the other direction ensure that the first one has been sent in this one.
        to.sendDeltas(from, 10, 1);
        await().until(() -> from.received().size() == 1);
        to.sendDeltas(from, 10, 2);
        await().until(() -> from.received().size() == 2);
    }

    /**
     * Keeps sending, as a shard does. A link may drop a message just after a reconnect: the status can still describe the
     * old connection, and if both sides have dialed, one of the new connections is closed.
     */
    private static void assertOnlyLaterDeltasArrive(TestNode from, TestNode to) {
        AtomicLong seq = new AtomicLong(1);
        await().until(() -> {
            from.sendDeltas(to, 10, seq.incrementAndGet());
            return !to.received().isEmpty();
        });
        assertThat(to.received()).doesNotContain(1L).doesNotHaveDuplicates();
    }

    @Test
    void partitionBlocksReconnectsAndHealsImmediately() {
        connect(TestNode.NO_REDIALS);
        eu.sendDeltas(us, 10, 1);
        await().until(() -> us.received().size() == 1);

        eu.links.faults().put("us", partition(Direction.BOTH, 0));
        eu.sendDeltas(us, 10, 2);
        us.sendDeltas(eu, 10, 3);
        // Both time out and redial, but cannot connect.
        awaitLinkTimeout(eu);
        awaitLinkTimeout(us);
        eu.links.redialNow();
        us.links.redialNow();
        await().during(Duration.ofSeconds(2)).until(() -> {
            eu.aheadMillis.addAndGet(TestNode.TIMEOUT_MILLIS / 10);
            us.aheadMillis.addAndGet(TestNode.TIMEOUT_MILLIS / 10);
            return eu.noted(LinkEvent.Kind.UP) == 1 && us.noted(LinkEvent.Kind.UP) == 1;
        });
        eu.links.faults().heal("us");

        // Immediately, not after the backoff.
        await().until(() -> eu.isUpTo(us) && us.isUpTo(eu));
        eu.sendDeltas(us, 10, 4);
        us.sendDeltas(eu, 10, 5);
        await().until(() -> us.received().size() == 2 && eu.received().size() == 1);
        assertThat(us.received()).containsExactly(1L, 4L);
        assertThat(eu.received()).containsExactly(5L);
    }

    @Test
    void oneWayPartitionPassesTheOtherDirectionUntilTheLinkTimesOut() {
        connect(TestNode.NO_REDIALS);
        eu.links.faults().put("us", partition(Direction.OUT, 0));
        eu.sendDeltas(us, 10, 1);
        us.sendDeltas(eu, 10, 2);

        await().until(() -> eu.received().equals(List.of(2L)));
        awaitLinkTimeout(us);
        assertThat(us.received()).isEmpty();
    }

    @Test
    void shortPartitionHealsOnANewConnection() {
        connect(TestNode.HASTY);
        long ups = us.noted(LinkEvent.Kind.UP);
        eu.links.faults().put("us", partition(Direction.OUT, 0));
        loseDelta(eu, us);
        eu.links.faults().heal("us");

        await().until(() -> us.noted(LinkEvent.Kind.UP) > ups && us.isUpTo(eu) && eu.isUpTo(us));
        assertOnlyLaterDeltasArrive(eu, us);
    }

    @Test
    void timedPartitionHealsAutomatically() {
        connect(TestNode.HASTY);
        us.links.faults().put("eu-1", partition(Direction.OUT, TestNode.TIMEOUT_MILLIS / 2));
        loseDelta(us, eu);
        assertThat(us.links.faults().active()).containsOnlyKeys("eu/eu-1");

        us.aheadMillis.addAndGet(TestNode.TIMEOUT_MILLIS / 2);
        await().until(() -> eu.noted(LinkEvent.Kind.UP) >= 2 && us.isUpTo(eu) && eu.isUpTo(us));
        assertThat(us.links.faults().active()).isEmpty();
        assertOnlyLaterDeltasArrive(us, eu);
    }

    @Test
    void aDelayIsSeenInTheRoundTripAndKeepsTheOrder() {
        connect(TestNode.HASTY);
        eu.links.faults().put("us", new LinkFault(Direction.BOTH, State.OPEN, 80, 20, 0, 0, 0));
        long start = System.nanoTime();
        List<Long> sent = new ArrayList<>();
        for (long seq = 1; seq <= 50; seq++) {
            eu.sendDeltas(us, 10, seq);
            sent.add(seq);
        }

        await().until(() -> us.received().size() == sent.size());
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(80));
        assertThat(us.received()).isEqualTo(sent);
        await().until(() -> eu.statusOf(us).roundTripMicros() >= 160_000);
        assertThat(eu.noted(LinkEvent.Kind.DOWN)).isZero();
    }

    @Test
    void lossCostsFramesButNotTheLink() {
        connect(TestNode.HASTY);
        eu.links.faults().put("us", new LinkFault(Direction.OUT, State.OPEN, 0, 0, 0.5, 0, 0));
        for (long seq = 1; seq <= 400; seq++) {
            eu.sendDeltas(us, 10, seq);
        }
        eu.links.faults().heal("us");
        eu.sendDeltas(us, 10, 1_000);

        await().until(() -> us.received().contains(1_000L));
        assertThat(us.received().size()).isBetween(100, 401);
        assertThat(us.received()).isSorted();
        assertThat(eu.noted(LinkEvent.Kind.DOWN)).isZero();
    }
}
