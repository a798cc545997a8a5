package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.ForkTips;
import dev.likewise.replication.wire.Message;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A replica checks every position that a peer reports for its log, however that position arrives. */
class RollbackDetectorTest {
    private static final ReplicaId B = TestReplica.id("b");
    private static final LogPosition OTHER = new LogPosition(2, 99);
    private static final LogPosition BEYOND = new LogPosition(4, 1);

    private final TestReplica a = TestReplica.of("a");
    private long millis;

    RollbackDetectorTest() {
        for (String user : List.of("u", "v", "w")) {
            step(Steps.like("p", user));
        }
    }

    private StepOutcome step(Input... inputs) {
        millis++;
        return a.step(Steps.at(millis), inputs);
    }

    private VersionVector at(LogPosition position) {
        return VersionVector.EMPTY.with(a.id, position);
    }

    private LogPosition right(long seq) {
        return Steps.log(a, a.id).get((int) seq - 1).position();
    }

    private List<StepOutcome.ReplicaFault.Kind> faultsAfter(Input... inputs) {
        return step(inputs).faults().stream()
                .map(StepOutcome.ReplicaFault::kind)
                .toList();
    }

    private Input reportOfKnown(LogPosition position) {
        return new Input.PeerReport(
                B,
                new PeerView(
                        VersionVector.EMPTY,
                        VersionVector.EMPTY,
                        HybridTimestamp.ZERO,
                        false,
                        at(position),
                        ForkTips.NONE,
                        Set.of(),
                        true,
                        Set.of(),
                        Map.of()));
    }

    @Test
    void reportsAcknowledgmentsAndKnownPositionsAreChecked() {
        for (LogPosition wrong : List.of(OTHER, BEYOND)) {
            assertThat(faultsAfter(new Input.PeerUp(B, Steps.view(at(wrong)))))
                    .containsExactly(StepOutcome.ReplicaFault.Kind.LOG_LOST);
            assertThat(faultsAfter(new Input.PeerReport(B, Steps.view(at(wrong)))))
                    .containsExactly(StepOutcome.ReplicaFault.Kind.LOG_LOST);
            assertThat(faultsAfter(new Input.Received(B, new Message.Ack(at(wrong)))))
                    .containsExactly(StepOutcome.ReplicaFault.Kind.LOG_LOST);
            assertThat(faultsAfter(reportOfKnown(wrong))).containsExactly(StepOutcome.ReplicaFault.Kind.LOG_LOST);
        }
        assertThat(faultsAfter(
                        new Input.PeerUp(B, Steps.view(at(right(2)))),
                        new Input.Received(B, new Message.Ack(at(right(3)))),
                        reportOfKnown(right(1))))
                .isEmpty();
    }

    @Test
    void aRestartComparesWithWhatIsOnTheDisk() {
        a.restart();

        assertThat(faultsAfter(
                        new Input.Received(B, new Message.Ack(at(right(1)))),
                        new Input.Received(B, new Message.Ack(at(right(2))))))
                .isEmpty();
        assertThat(faultsAfter(new Input.Received(B, new Message.Ack(at(OTHER)))))
                .containsExactly(StepOutcome.ReplicaFault.Kind.LOG_LOST);
    }

    @Test
    void trimmedPositionsCannotBeCompared() {
        a.draft().trim(a.id, 2).commit();
        a.restart();

        assertThat(faultsAfter(new Input.Received(B, new Message.Ack(at(OTHER)))))
                .isEmpty();
        assertThat(faultsAfter(new Input.Received(B, new Message.Ack(at(BEYOND)))))
                .containsExactly(StepOutcome.ReplicaFault.Kind.LOG_LOST);
    }

    /** The peer has purged a tombstone that this replica never had, because it did not know of this replica. */
    @Test
    void peerPurgingWithoutThisReplicaCausesQuarantine() {
        VersionVector purged = VersionVector.EMPTY.with(B, new LogPosition(1, 0));
        PeerView view = new PeerView(VersionVector.EMPTY, purged, HybridTimestamp.ZERO);

        assertThat(faultsAfter(new Input.PeerUp(B, view))).containsExactly(StepOutcome.ReplicaFault.Kind.PURGED_BEYOND);
    }

    @Test
    void knownPositionsAreReportedUntilApplied() {
        LogPosition end = new LogPosition(5, 7);
        step(new Input.PeerUp(B, PeerView.NOTHING));
        StepOutcome ahead = step(new Input.Received(B, new Message.CountLane(end, new TreeMap<>())));

        assertThat(ahead.view().unapplied().of(B)).isEqualTo(end);
    }
}
