package dev.likewise.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.engine.Mailbox.ShardInput;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Message;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MailboxTest {
    private static final ReplicaId PEER = ReplicaId.parse("us/us-1/a");

    private final Mailbox mailbox = new Mailbox(ReplicaId.parse("eu/eu-1/a"), 3, new Wakeup());
    private final List<Input> taken = new ArrayList<>();

    @Test
    void tapsAreRefusedBeyondTheBoundAndPeersNever() {
        assertThat(List.of(offer(), offer(), offer(), offer())).containsExactly(true, true, true, false);
        for (int i = 0; i < 5_000; i++) {
            mailbox.put(records(1));
        }

        assertThat(mailbox.size()).isEqualTo(5_003);
    }

    @Test
    void aStepTakesPeersUpToABoundInBytesButAtLeastOne() {
        mailbox.put(records(1_000));
        mailbox.put(records(30));
        mailbox.put(records(30));
        mailbox.put(records(50));
        assertThat(mailbox.recordBytes()).isEqualTo(1_110);

        mailbox.drainFromPeers(next -> taken.add(next.input()), 10, 40);
        assertThat(taken).hasSize(1);
        mailbox.drainFromPeers(next -> taken.add(next.input()), 10, 40);
        assertThat(taken).hasSize(3);
        assertThat(mailbox.recordBytes()).isEqualTo(50);
    }

    @Test
    void aStepTakesPeersUpToABoundInNumber() {
        for (int i = 0; i < 5; i++) {
            mailbox.put(new ShardInput(0, new Input.PeerDown(PEER)));
        }
        mailbox.drainFromPeers(next -> taken.add(next.input()), 3, 1_000);

        assertThat(taken).hasSize(3);
    }

    @Test
    void aStepNeverSplitsAGroupOfTapsAndFreesItsRoom() {
        mailbox.reserveTap();
        mailbox.reserveTap();
        mailbox.putTaps(List.of(tap(), tap()));
        offer();
        assertThat(mailbox.drainTaps(next -> {}, 1)).isEqualTo(2);
        assertThat(List.of(offer(), offer(), offer())).containsExactly(true, true, false);
    }

    @Test
    void theRecordsOfASiblingOvertakeThoseOfOtherRegions() {
        ReplicaId sibling = ReplicaId.parse("eu/eu-2/a");
        Input awaited = new Input.Received(sibling, new Message.Records(sibling, 1, List.of(new byte[1])));
        mailbox.put(records(1));
        mailbox.put(new ShardInput(0, awaited));
        mailbox.drainUrgent(next -> taken.add(next.input()), 10, 1_000);
        assertThat(taken).containsExactly(awaited);
    }

    @Test
    void neitherKindHasToWaitForTheOther() {
        mailbox.put(records(1));
        offer();
        mailbox.drainTaps(next -> taken.add(next.input()), 10);

        assertThat(taken).hasOnlyElementsOfType(Input.Tap.class).hasSize(1);
        assertThat(mailbox.isEmpty()).isFalse();
    }

    @Test
    void theCountLaneOvertakesRecordsAndWaitsForNoTurn() {
        mailbox.put(records(1_000));
        mailbox.put(lane());
        mailbox.put(records(1_000));
        mailbox.put(lane());
        assertThat(mailbox.recordBytes()).isEqualTo(2_000 + 2 * CountLaneSettings.ROW_BYTES);
        mailbox.drainUrgent(next -> taken.add(next.input()), 10, 1_000);
        mailbox.drainFromPeers(next -> taken.add(next.input()), 10, 1_000);

        assertThat(taken).hasSize(3);
        assertThat(taken.subList(0, 2))
                .allMatch(input -> ((Input.Received) input).message() instanceof Message.CountLane);
        assertThat(mailbox.recordBytes()).isEqualTo(1_000);
        assertThat(mailbox.size()).isEqualTo(1);
    }

    private static ShardInput lane() {
        NavigableMap<Subject, PnVector> columns =
                new TreeMap<>(Map.of(Subject.post("p"), PnVector.of(PEER, new PnCounter(1, 0))));
        return new ShardInput(0, new Input.Received(PEER, new Message.CountLane(new LogPosition(1, 1), columns)));
    }

    private boolean offer() {
        boolean hasRoom = mailbox.reserveTap();
        if (hasRoom) {
            mailbox.putTaps(List.of(tap()));
        }
        return hasRoom;
    }

    private static ShardInput tap() {
        return new ShardInput(0, new TestTap().like("p", "u"));
    }

    private static ShardInput records(int bytes) {
        return new ShardInput(0, new Input.Received(PEER, new Message.Records(PEER, 1, List.of(new byte[bytes]))));
    }
}
