package dev.likewise.node.runtime.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.replication.link.GossipSettings;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.wire.Build;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import io.netty.util.LeakPresenceDetector;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PeerLinksTest {
    @AfterEach
    void nothingLeaks() {
        LeakPresenceDetector.check();
    }

    @Test
    void twoNodesConnectWhenOneKnowsTheOther() {
        try (TestNode eu = TestNode.start("eu/eu-1/a");
                TestNode us = TestNode.start("us/us-1/b", eu.address)) {
            await().until(() -> eu.isUpTo(us) && us.isUpTo(eu));

            assertThat(eu.inputs).anyMatch(Input.PeerUp.class::isInstance);
            PeerStatus seen = us.statusOf(eu);
            assertThat(seen.region()).isEqualTo("eu");
            assertThat(seen.address()).isEqualTo(eu.address);
            assertThat(seen.dialed()).isTrue();
            assertThat(seen.reason()).isEmpty();
            assertThat(eu.statusOf(us).dialed()).isFalse();
        }
    }

    @Test
    void clockComparisonCompletesWhenAllReachablePeersHaveReported() throws IOException {
        try (TestNode eu = TestNode.start("eu/eu-1/a");
                TestNode us = TestNode.start("us/us-1/b", eu.address)) {
            assertThat(us.links.awaitClockCompared(Waits.TIMEOUT.toMillis())).isTrue();
            assertThat(us.statusOf(eu).roundTripMicros()).isNotNegative();
        }
    }

    @Test
    @SuppressWarnings("try") // closed early, so that the peer rejects from then on
    void silentPeerIsAwaitedButRejectingPeerIsNot() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                TestNode us = TestNode.start("us/us-1/b", "127.0.0.1:" + silent.getLocalPort())) {
            assertThat(us.links.awaitClockCompared(100)).isFalse();
            silent.close();
            assertThat(us.links.awaitClockCompared(Waits.TIMEOUT.toMillis())).isTrue();
        }
    }

    @Test
    void deltasArriveInOrder() {
        try (TestNode eu = TestNode.start("eu/eu-1/a");
                TestNode us = TestNode.start("us/us-1/b", eu.address)) {
            await().until(() -> eu.isUpTo(us));

            eu.sendDeltas(us, 1_000, 1, 2, 3);
            eu.sendDeltas(us, 100_000, 4, 5);

            await().untilAsserted(() -> assertThat(us.received()).containsExactly(1L, 2L, 3L, 4L, 5L));
            await().until(() -> eu.statusOf(us).bytesOut() > 200_000);
            await().until(() -> us.statusOf(eu).bytesIn() > 200_000);
            assertThat(eu.links.droppedFrames()).isZero();
        }
    }

    @Test
    void peerLagIsReportedInDeltasAndSeconds() {
        try (TestNode eu = TestNode.start("eu/eu-1/a");
                TestNode us = TestNode.start("us/us-1/b", eu.address)) {
            await().until(() -> eu.isUpTo(us));
            assertThat(eu.statusOf(us).lagDeltas()).isZero();

            eu.logEndsAt(7);

            await().until(() -> eu.statusOf(us).lagDeltas() == 7);
            await().until(() -> eu.statusOf(us).lagSeconds() > 0.1);
        }
    }

    @Test
    void stoppingNodeFlushesItsOutputAndNotifiesPeers() {
        try (TestNode eu = TestNode.start("eu/eu-1/a");
                TestNode us = TestNode.start("us/us-1/b", eu.address)) {
            await().until(() -> eu.isUpTo(us));
            long[] many = LongStream.rangeClosed(1, 300).toArray();

            eu.sendDeltas(us, 10_000, many);
            eu.links.stop(Waits.TIMEOUT.toMillis());

            await().until(() -> us.noted(LinkEvent.Kind.DOWN) == 1);
            assertThat(us.received()).hasSize(many.length);
            assertThat(us.notes)
                    .anyMatch(note -> note.kind() == LinkEvent.Kind.PEER_STOPPING
                            && note.detail().contains("is shutting down"));
        }
    }

    @Test
    void stoppingTwiceIsFineAndLeavesNoThread() {
        TestNode eu = TestNode.start("eu/eu-1/a");
        eu.links.stop(Waits.TIMEOUT.toMillis());
        eu.links.stop(Waits.TIMEOUT.toMillis());
        eu.links.send(List.of());
        eu.links.redialNow();

        await().untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().startsWith("likewise-gossip")));
    }

    @Test
    void addressInUseIsReported() {
        try (TestNode eu = TestNode.start("eu/eu-1/a")) {
            PeerSettings taken = atAddressOf(eu);

            assertThatThrownBy(() -> TestNode.start("us/us-1/b", TestNode.HASTY, taken))
                    .hasCauseInstanceOf(IOException.class)
                    .hasMessageContaining("gossip: " + eu.address + " is in use");
        }
    }

    private static PeerSettings atAddressOf(TestNode node) {
        PeerSettings any = TestNode.settings();
        return new PeerSettings(
                node.socketAddress(),
                any.tls(),
                any.frameBytesMax(),
                any.writeBytesMax(),
                any.inboxBytesMax(),
                any.acceptedMax(),
                any.connectMillis(),
                any.closeMillis(),
                any.tickMillis(),
                any.maxClockDriftMicros(),
                any.faultSeed());
    }

    @Test
    void unreachableNodeIsDownWithTheReason() {
        TestNode gone = TestNode.start("eu/eu-1/a");
        gone.close();

        try (TestNode us = TestNode.start("us/us-1/b", gone.address, "no-such-host.invalid:1", "nonsense")) {
            await().untilAsserted(() -> assertThat(us.links.status())
                    .anyMatch(peer ->
                            peer.address().equals(gone.address) && peer.reason().equals("connection refused"))
                    .anyMatch(peer ->
                            peer.address().equals("nonsense") && peer.reason().contains("expected: host:port"))
                    .anyMatch(peer -> peer.address().startsWith("no-such-host")
                            && peer.reason().startsWith("DNS lookup failed: no-such-host.invalid"))
                    .allMatch(peer -> peer.state().equals("down")));
            assertThat(us.failedDials).contains(gone.address + " connection refused");
        }
    }

    @Test
    void anotherClusterIsRejected() {
        GossipSettings other = new GossipSettings(
                Build.current("test"),
                "other",
                TestNode.PLACEMENT,
                new TreeMap<>(),
                List.of(),
                20,
                TestNode.TIMEOUT_MILLIS,
                5,
                50);
        try (TestNode eu = TestNode.start("eu/eu-1/a");
                TestNode us = TestNode.start("us/us-1/b", other, TestNode.settings(), eu.address)) {
            await().untilAsserted(() -> assertThat(us.links.status())
                    .anyMatch(peer -> peer.address().equals(eu.address)
                            && peer.state().equals("rejected")
                            && peer.reason().contains("cluster")));
        }
    }

    @Test
    void connectionChurnLeaksNothing() throws IOException {
        try (TestNode eu = TestNode.start("eu/eu-1/a")) {
            for (int i = 0; i < 100; i++) {
                try (RawPeer peer = new RawPeer(eu).hello("us/us-1/b")) {
                    assertThat(peer.read()).isPresent();
                }
            }

            await().until(() ->
                    eu.noted(LinkEvent.Kind.UP) == eu.noted(LinkEvent.Kind.DOWN) && eu.links.openConnections() == 0);
        }
    }

    @Test
    @Slow
    void linkChurnLeaksNothing() {
        // A new peer may get the port of an earlier one. A redial of that port would make a second link to it.
        try (TestNode eu = TestNode.start("eu/eu-1/a", TestNode.NO_REDIALS, TestNode.settings())) {
            for (int i = 0; i < 100; i++) {
                try (TestNode us = TestNode.start("us/us-" + i + "/b", eu.address)) {
                    await().pollInterval(1, TimeUnit.MILLISECONDS).until(() -> us.noted(LinkEvent.Kind.UP) == 1);
                }
            }

            await().until(() -> eu.links.openConnections() == 0);
            assertThat(eu.noted(LinkEvent.Kind.UP)).isEqualTo(100);
            assertThat(eu.noted(LinkEvent.Kind.DOWN)).isEqualTo(100);
        }
    }
}
