package dev.likewise.replication.store;

import static dev.likewise.replication.store.CommitBuilder.liked;
import static dev.likewise.replication.store.CommitBuilder.unliked;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.VersionVector;
import dev.likewise.crdt.invariants.Property;
import dev.likewise.crdt.invariants.Seeded;
import dev.likewise.testkit.Slow;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** What is left after closing and crashing. */
abstract class DurabilityConformance extends RetentionAndSnapshotConformance {
    private static final int RUNS = 10;
    private static final int EVENTS = 100;

    @Test
    void committedSurvivesClosing() {
        everything(0);
        store.close();
        store = reopen(store);
        assertEverything(0);
    }

    @Test
    void syncedSurvivesACrash() {
        everything(0);
        everything(1);
        store.sync();
        store = crash(store);
        assertEverything(0);
        assertEverything(1);
    }

    @Test
    void dataOfANewlyOpenedStoreIsDurable() {
        everything(0);
        store = reopen(store);
        store = crash(store);
        assertEverything(0);
        draft(1).delta(A, 20).commit();
        store = crash(store);
        long held = store.shard(1).state().applied().seq(A);
        store = crash(store);
        assertThat(store.shard(1).state().applied().seq(A)).isEqualTo(held);
    }

    @Test
    void crashKeepsAPrefixOfTheCommits() {
        for (int round = 1; round <= 8; round++) {
            int synced = 3 * round;
            NumberedCommits commits = new NumberedCommits(A, 0, 1);
            for (int i = 1; i <= synced + 5; i++) {
                commits.commit(store, i);
                if (i == synced) {
                    store.sync();
                }
            }
            store = crash(store);
            assertThat(commits.assertPrefix(store)).isBetween((long) synced, synced + 5L);
            store.close();
            store = create(SHARDS);
        }
    }

    @Test
    void storeIsUsableAfterACrash() {
        NumberedCommits commits = new NumberedCommits(A, 2, 0);
        Seeded random = new Seeded(1);
        long durable = 0;
        long next = 1;
        for (int round = 0; round < 10; round++) {
            int more = random.below(6);
            for (int i = 0; i < more; i++) {
                commits.commit(store, next++);
            }
            if (random.coin()) {
                store.sync();
                durable = next - 1;
            }
            store = crash(store);
            long held = commits.assertPrefix(store);
            assertThat(held).isBetween(durable, next - 1);
            durable = held;
            next = held + 1;
        }
    }

    @Test
    @Slow
    void randomOperationsMatchTheModel(TestInfo info) {
        Property.of(info).check(RUNS, random -> {
            store.close();
            store = create(SHARDS);
            store = new RandomOperations(random, store, this::reopen, this::crash).run(EVENTS);
        });
    }

    void everything(int shard) {
        draft(shard)
                .put(KEY, liked(A, 1))
                .put(RegisterKey.like("post", "gone"), unliked(B, 2, 7))
                .counterEntry(POST, A, new CounterEntry(2, 1))
                .delta(A, 20)
                .state(s -> new ShardState(
                        s.applied(), s.purged(), new HybridTimestamp(5), new HybridTimestamp(9), Set.of(C)))
                .commit();
    }

    void assertEverything(int shard) {
        assertThat(registers(shard))
                .isEqualTo(Map.of(KEY, liked(A, 1), RegisterKey.like("post", "gone"), unliked(B, 2, 7)));
        assertThat(counterEntries(shard)).isEqualTo(Map.of(POST, PnVector.EMPTY.with(A, new CounterEntry(2, 1))));
        assertThat(store.shard(shard).deltas(A, 0, 1000)).containsExactly(CommitBuilder.delta(A, 1, 20));
        assertThat(store.shard(shard).state())
                .isEqualTo(new ShardState(
                        VersionVector.of(Map.of(A, CommitBuilder.delta(A, 1, 20).position())),
                        VersionVector.EMPTY,
                        new HybridTimestamp(5),
                        new HybridTimestamp(9),
                        Set.of(C)));
    }
}
