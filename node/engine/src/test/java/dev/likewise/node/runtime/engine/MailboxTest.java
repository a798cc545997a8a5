package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.budget.DelayLimit;
import dev.likewise.node.runtime.engine.Mailbox.ShardInput;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import dev.likewise.replication.wire.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class MailboxTest {
    private static final ReplicaId PEER = ReplicaId.parse("us/us-1/a");

    private final Mailbox mailbox =
            new Mailbox(ReplicaId.parse("eu/eu-1/a"), 3, () -> 0, new Wakeup(), input -> prefetch());
    private final List<Input> taken = new ArrayList<>();
    private CompletableFuture<Void> loaded = CompletableFuture.completedFuture(null);
    private int prefetches;

    private CompletableFuture<Void> prefetch() {
        prefetches++;
        return loaded;
    }

    @Test
    void backlogIsPrefetchedOnlyALittleAheadAndLetsTheWriterSleep() {
        loaded = new CompletableFuture<>();
        for (int i = 0; i < 100; i++) {
            mailbox.put(deltas(16 << 10));
        }

        mailbox.drainFromPeers(next -> taken.add(next.input()), 10, 1);
        assertThat(taken).isEmpty();
        assertThat(prefetches).isEqualTo(4);
        assertThat(mailbox.hasNoReadyInput()).isTrue();
        assertThat(mailbox.hasReadyDeltas()).isFalse();

        loaded.complete(null);
        assertThat(mailbox.hasReadyDeltas()).isTrue();
        mailbox.drainFromPeers(next -> taken.add(next.input()), 10, 1);
        assertThat(taken).hasSize(1);
        assertThat(prefetches).isEqualTo(5);
    }

    @Test
    void fullMailboxRejectsWritesButNotPeerInputs() {
        assertThat(List.of(offer(), offer(), offer(), offer())).containsExactly(true, true, true, false);
        for (int i = 0; i < 5_000; i++) {
            mailbox.put(deltas(1));
        }

        assertThat(mailbox.size()).isEqualTo(5_003);
    }

    @Test
    void drainRespectsByteLimitButReturnsAtLeastOneInput() {
        mailbox.put(deltas(1_000));
        mailbox.put(deltas(30));
        mailbox.put(deltas(30));
        mailbox.put(deltas(50));
        assertThat(mailbox.deltaBytes()).isEqualTo(1_110);

        mailbox.drainFromPeers(next -> taken.add(next.input()), 10, 40);
        assertThat(taken).hasSize(1);
        mailbox.drainFromPeers(next -> taken.add(next.input()), 10, 40);
        assertThat(taken).hasSize(3);
        assertThat(mailbox.deltaBytes()).isEqualTo(50);
    }

    @Test
    void drainRespectsCountLimit() {
        for (int i = 0; i < 5; i++) {
            mailbox.put(new ShardInput(0, new Input.PeerDown(PEER)));
        }
        mailbox.drainFromPeers(next -> taken.add(next.input()), 3, 1_000);

        assertThat(taken).hasSize(3);
    }

    @Test
    void drainKeepsWriteGroupsTogetherAndFreesCapacity() {
        mailbox.reserveWrite();
        mailbox.reserveWrite();
        mailbox.putWrites(List.of(tap(), tap()));
        offer();
        assertThat(mailbox.drainWrites(next -> {}, 1)).isEqualTo(2);
        assertThat(List.of(offer(), offer(), offer())).containsExactly(true, true, false);
    }

    @Test
    void siblingDeltasOvertakeThoseOfOtherRegions() {
        ReplicaId sibling = ReplicaId.parse("eu/eu-2/a");
        Input awaited = new Input.Received(sibling, new Message.Deltas(sibling, 1, List.of(new byte[1])));
        mailbox.put(deltas(1));
        mailbox.put(new ShardInput(0, awaited));
        mailbox.drainUrgent(next -> taken.add(next.input()), 10, 1_000);
        assertThat(taken).containsExactly(awaited);
    }

    @Test
    void writesAndPeerInputsAreDrainedIndependently() {
        mailbox.put(deltas(1));
        offer();
        mailbox.drainWrites(next -> taken.add(next.input()), 10);

        assertThat(taken).hasOnlyElementsOfType(Input.LocalWrite.class).hasSize(1);
        assertThat(mailbox.isEmpty()).isFalse();
    }

    @Test
    void countLaneOvertakesDeltasAndIsNotThrottled() {
        mailbox.put(deltas(1_000));
        mailbox.put(lane());
        mailbox.put(deltas(1_000));
        mailbox.put(lane());
        assertThat(mailbox.deltaBytes()).isEqualTo(2_000 + 2 * CountLaneSettings.ROW_BYTES);
        mailbox.drainUrgent(next -> taken.add(next.input()), 10, 1_000);
        mailbox.drainFromPeers(next -> taken.add(next.input()), 10, 1_000);

        assertThat(taken).hasSize(3);
        assertThat(taken.subList(0, 2))
                .allMatch(input -> ((Input.Received) input).message() instanceof Message.CountLane);
        assertThat(mailbox.deltaBytes()).isEqualTo(1_000);
        assertThat(mailbox.size()).isEqualTo(1);
    }

    @Test
    void singleAndBulkWritesKeepTheirOrder() {
        List<ShardInput> writes = List.of(tap(), tap(), tap());
        writes.forEach(write -> mailbox.reserveWrite());
        mailbox.putWrite(writes.get(0));
        mailbox.putWrites(List.of(writes.get(1)));
        mailbox.putWrite(writes.get(2));

        List<ShardInput> drained = new ArrayList<>();
        mailbox.drainWrites(drained::add, 10);
        assertThat(drained).isEqualTo(writes);
    }

    @Test
    void standingQueueOfSingleWritesIsOverloadedUntilItIsShort() {
        Mailbox slow = withStandingQueue(DelayLimit.SHORT_QUEUE + 1, 0);
        assertThat(slow.isOverloaded()).isTrue();

        slow.drainWrites(next -> {}, 2);
        assertThat(slow.isOverloaded()).isFalse();
    }

    @Test
    void standingQueueOfBulkWritesIsNotOverloaded() {
        assertThat(withStandingQueue(1_000, 10_000).isOverloaded()).isFalse();
    }

    /** Returns a mailbox that has held these numbers of writes for ten seconds. */
    private static Mailbox withStandingQueue(int single, int bulk) {
        AtomicLong nanos = new AtomicLong();
        Mailbox slow = new Mailbox(PEER, single + bulk, nanos::get, new Wakeup(), input -> new CompletableFuture<>());
        for (int i = 0; slow.reserveWrite(); i++) {
            if (i < bulk) {
                slow.putWrites(List.of(tap()));
            } else {
                slow.putWrite(tap());
            }
        }
        for (int i = 0; i < 10; i++) {
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
            slow.drainWrites(next -> {}, 0);
        }
        return slow;
    }

    private static ShardInput lane() {
        NavigableMap<Subject, PnVector> entries =
                new TreeMap<>(Map.of(Subject.post("p"), PnVector.of(PEER, new CounterEntry(1, 0))));
        return new ShardInput(0, new Input.Received(PEER, new Message.CountLane(new LogPosition(1, 1), entries)));
    }

    private boolean offer() {
        boolean hasRoom = mailbox.reserveWrite();
        if (hasRoom) {
            mailbox.putWrites(List.of(tap()));
        }
        return hasRoom;
    }

    private static ShardInput tap() {
        return new ShardInput(0, new TestTap().like("p", "u"));
    }

    private static ShardInput deltas(int bytes) {
        return new ShardInput(0, new Input.Received(PEER, new Message.Deltas(PEER, 1, List.of(new byte[bytes]))));
    }
}
