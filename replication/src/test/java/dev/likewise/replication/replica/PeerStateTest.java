package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.StoredDelta;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerStateTest {
    private static final ReplicaId A = TestReplica.id("a");
    private static final ReplicaId B = TestReplica.id("b");
    private static final int WINDOW_BYTES = 100;
    private static final int RESEND_MILLIS = 10;

    private final PeerState peer = new PeerState(B, A);

    @BeforeEach
    void up() {
        peer.up(PeerView.NOTHING);
    }

    private static StoredDelta delta(long seq, int bytes) {
        return new StoredDelta(A, seq, new byte[bytes]);
    }

    private static VersionVector has(long seq) {
        return VersionVector.EMPTY.with(A, new LogPosition(seq, 1));
    }

    @Test
    void oneDeltaIsAllowedWhenNothingIsInFlight() {
        assertThat(peer.own().availableBytes(0)).isEqualTo(1);
        peer.own().sent(delta(1, 500), 0);
        assertThat(peer.own().availableBytes(WINDOW_BYTES)).isNegative();
    }

    @Test
    void acknowledgmentMakesRoomForWhatItCovers() {
        peer.own().sent(delta(1, 40), 0);
        peer.own().sent(delta(2, 40), 0);
        assertThat(peer.own().availableBytes(WINDOW_BYTES)).isEqualTo(20);
        peer.ack(has(1), 1);
        assertThat(peer.own().availableBytes(WINDOW_BYTES)).isEqualTo(60);
        assertThat(peer.ackedSeq()).isEqualTo(1);
        assertThat(peer.own().sent()).isEqualTo(2);
    }

    @Test
    void staleAcknowledgmentIsIgnored() {
        peer.own().sent(delta(1, 10), 0);
        peer.own().sent(delta(2, 10), 0);
        peer.ack(has(2), 1);
        peer.ack(has(1), 2);
        peer.ack(VersionVector.EMPTY, 2);
        assertThat(peer.ackedSeq()).isEqualTo(2);
    }

    @Test
    void acknowledgmentBeyondWhatWasSentEmptiesTheWindow() {
        peer.own().sent(delta(1, 10), 0);
        peer.ack(has(Long.MAX_VALUE), 1);
        assertThat(peer.own().availableBytes(WINDOW_BYTES)).isEqualTo(WINDOW_BYTES);
        assertThat(peer.own().sent()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void acknowledgmentOfAnotherOriginIsNoProgress() {
        peer.own().sent(delta(1, 10), 0);
        peer.ack(VersionVector.EMPTY.with(B, new LogPosition(9, 9)), 5);
        peer.own().resendIfStuck(RESEND_MILLIS, 10);
        assertThat(peer.own().sent()).isZero();
        assertThat(peer.acked().seq(B)).isEqualTo(9);
    }

    @Test
    void retransmissionBacksOffExponentially() {
        long ticks = 0;
        for (int pause : new int[] {10, 20, 40, 80, 160, 160}) {
            peer.own().sent(delta(1, 10), ticks);
            peer.own().resendIfStuck(RESEND_MILLIS, ticks + pause - 1);
            assertThat(peer.own().sent()).as("before %d ms", pause).isEqualTo(1);
            ticks += pause;
            peer.own().resendIfStuck(RESEND_MILLIS, ticks);
            assertThat(peer.own().sent()).as("after %d ms", pause).isZero();
        }
    }

    @Test
    void progressResetsTheBackoff() {
        peer.own().sent(delta(1, 10), 0);
        peer.own().resendIfStuck(RESEND_MILLIS, 10);
        peer.own().sent(delta(1, 10), 10);
        peer.own().sent(delta(2, 10), 10);
        peer.ack(has(1), 15);
        peer.own().resendIfStuck(RESEND_MILLIS, 24);
        assertThat(peer.own().sent()).isEqualTo(2);
        peer.own().resendIfStuck(RESEND_MILLIS, 25);
        assertThat(peer.own().sent()).isEqualTo(1);
    }

    @Test
    void nothingIsResentWhenNothingIsInFlight() {
        peer.ack(has(5), 0);
        peer.own().resendIfStuck(RESEND_MILLIS, 1_000_000);
        assertThat(peer.own().sent()).isEqualTo(5);
    }

    /** A peer whose store has failed keeps its link, but drops deltas and stops advancing its watermark. */
    @Test
    void peerThatCommitsAgainIsSentItsDeltasWithoutWaitingForTheBackoff() {
        peer.own().sent(delta(1, 10), 0);
        peer.own().resendIfStuck(RESEND_MILLIS, RESEND_MILLIS);
        peer.own().sent(delta(1, 10), RESEND_MILLIS);
        peer.report(peer.view(), RESEND_MILLIS, RESEND_MILLIS + 1);
        assertThat(peer.own().sent()).isEqualTo(1);

        peer.report(committedAt(1), RESEND_MILLIS, RESEND_MILLIS + 2);
        assertThat(peer.own().sent()).isZero();

        // A peer that keeps committing is only slow.
        peer.own().sent(delta(1, 10), RESEND_MILLIS + 2);
        peer.report(committedAt(2), RESEND_MILLIS, RESEND_MILLIS + 3);
        assertThat(peer.own().sent()).isEqualTo(1);
    }

    private static PeerView committedAt(long micros) {
        return new PeerView(VersionVector.EMPTY, VersionVector.EMPTY, HybridTimestamp.ofMicros(micros));
    }

    @Test
    void newLinkResumesAtTheReportedPosition() {
        peer.own().sent(delta(1, 10), 0);
        peer.own().sent(delta(2, 10), 0);
        peer.ack(has(2), 0);
        peer.down();
        assertThat(peer.isUp()).isFalse();
        peer.up(new PeerView(has(1), VersionVector.EMPTY, HybridTimestamp.ZERO));
        assertThat(peer.isUp()).isTrue();
        assertThat(peer.own().sent()).as("the send position is rewound too").isEqualTo(1);
        assertThat(peer.ackedSeq()).isEqualTo(1);
    }

    @Test
    void newLinkDiscardsTheInFlightState() {
        peer.own().sent(delta(1, 90), 0);
        peer.up(PeerView.NOTHING);
        assertThat(peer.own().availableBytes(WINDOW_BYTES)).isEqualTo(WINDOW_BYTES);
        assertThat(peer.own().sent()).isZero();
    }
}
