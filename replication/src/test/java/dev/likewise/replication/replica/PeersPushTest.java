package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeersPushTest {
    private static final ReplicaId B = TestReplica.id("b");
    private static final Now NOW = new Now(TestCluster.START_MICROS, 0);
    private static final int DELTAS = 10;

    private final TestReplica a = TestReplica.of("a");
    private final PeerState peer = new PeerState(B, a.id);
    private final List<StoredDelta> log = new ArrayList<>();

    PeersPushTest() {
        for (int i = 0; i < DELTAS; i++) {
            a.step(NOW, Steps.like("p", "u" + i));
        }
        log.addAll(a.reader().deltas(a.id, 0, Integer.MAX_VALUE));
        peer.up(PeerView.NOTHING);
    }

    private List<Long> pushed(ReplicaSettings settings, List<StoredDelta> fresh, long end) {
        StepState step = Steps.begin(a, NOW);
        new Peers(a.id, 0, settings, new Rules(), a.reader()).push(step, peer, peer.own(), fresh, end);
        return step.sends.stream()
                .flatMap(send -> ((Message.Deltas) send.message()).stored().stream())
                .map(StoredDelta::seq)
                .toList();
    }

    private static ReplicaSettings settings(int windowBytes, int pullBytes) {
        return new ReplicaSettings(500_000, windowBytes, pullBytes, 2_000, 3_000, 1 << 18);
    }

    @Test
    void everythingGoesOutInOrderAndOnce() {
        assertThat(pushed(ReplicaSettings.STANDARD, List.of(), DELTAS))
                .containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L);
        assertThat(pushed(ReplicaSettings.STANDARD, List.of(), DELTAS)).isEmpty();
    }

    @Test
    void smallBatchesSumUpToTheWindow() {
        int bytes = log.get(0).bytes().length;
        assertThat(pushed(settings(3 * bytes, 1), List.of(), DELTAS)).containsExactly(1L, 2L, 3L);
    }

    @Test
    void messagesPerStepAreLimited() {
        ReplicaSettings small = settings(1 << 20, 1);
        assertThat(pushed(small, List.of(), DELTAS)).containsExactly(1L, 2L, 3L, 4L);
        assertThat(pushed(small, List.of(), DELTAS)).containsExactly(5L, 6L, 7L, 8L);
        assertThat(pushed(small, List.of(), DELTAS)).containsExactly(9L, 10L);
    }

    @Test
    void windowIsExceededByAtMostOneDelta() {
        int bytes = log.get(0).bytes().length;
        assertThat(pushed(settings(bytes + 1, Integer.MAX_VALUE), List.of(), DELTAS))
                .containsExactly(1L, 2L);
    }

    @Test
    void freshDeltasFollowStoredOnes() {
        List<StoredDelta> fresh = List.of(fresh(11), fresh(12));
        assertThat(pushed(ReplicaSettings.STANDARD, fresh, 12)).hasSize(12).isSorted();
    }

    @Test
    void peerThatHasSomeOfTheFreshDeltasGetsTheRest() {
        peer.ack(VersionVector.EMPTY.with(a.id, new LogPosition(11, 0)), 0);
        assertThat(pushed(ReplicaSettings.STANDARD, List.of(fresh(11), fresh(12)), 12))
                .containsExactly(12L);
    }

    private StoredDelta fresh(long seq) {
        return new StoredDelta(a.id, seq, new byte[20]);
    }

    @Test
    void nothingGoesToAPeerThatIsDown() {
        peer.down();
        assertThat(pushed(ReplicaSettings.STANDARD, List.of(), DELTAS)).isEmpty();
    }

    @Test
    void nothingIsSentToAPeerBeyondTheEndOfTheLog() {
        peer.ack(VersionVector.EMPTY.with(a.id, new LogPosition(Long.MAX_VALUE, 0)), 0);
        assertThat(pushed(ReplicaSettings.STANDARD, List.of(), DELTAS)).isEmpty();
    }

    @Test
    void trimmedDeltasEndThePush() {
        assertThat(pushed(ReplicaSettings.STANDARD, List.of(), DELTAS + 5)).hasSize(DELTAS);
    }

    @Test
    void tapsOfOneStepAreOneDelta() {
        StepOutcome outcome = a.step(NOW, Steps.like("p", "x"), Steps.like("p", "y"), Steps.like("q", "x"));
        assertThat(outcome.commit().orElseThrow().deltas()).hasSize(1);
        assertThat(a.register(RegisterKey.like("q", "x")).present()).isTrue();
        assertThat(outcome.view().applied().seq(a.id)).isEqualTo(DELTAS + 1);
        assertThat(outcome.view().includedUntil()).isGreaterThan(HybridTimestamp.ZERO);
    }
}
