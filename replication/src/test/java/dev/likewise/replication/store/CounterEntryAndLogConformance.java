package dev.likewise.replication.store;

import static dev.likewise.replication.store.CommitBuilder.liked;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.crdt.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Counter entries, deltas, state and members. */
abstract class CounterEntryAndLogConformance extends ElementIndexConformance {
    @Test
    void entriesOfManyReplicasAreKept() {
        Map<ReplicaId, CounterEntry> expected = new TreeMap<>();
        CommitBuilder draft = draft(0);
        for (int i = 0; i < 100; i++) {
            ReplicaId replica = ReplicaId.of("region-" + i % 7, "node-" + i, "inc" + i);
            CounterEntry entry = new CounterEntry(1L << (i % 63), Long.MAX_VALUE >> (i % 63));
            expected.put(replica, entry);
            draft.counterEntry(POST, replica, entry);
        }
        draft.commit();
        assertThat(store.shard(0).counterEntries(POST).asMap()).isEqualTo(expected);
        store = reopen(store);
        assertThat(store.shard(0).counterEntries(POST).asMap()).isEqualTo(expected);
        assertThat(counterEntries(0).get(POST).asMap()).isEqualTo(expected);
    }

    @Test
    void entriesAreReplacedOneByOne() {
        draft(0).counterEntry(POST, A, new CounterEntry(1, 0))
                .counterEntry(POST, B, new CounterEntry(5, 1))
                .commit();
        draft(0).counterEntry(POST, A, new CounterEntry(3, 2)).commit();
        assertThat(store.shard(0).counterEntries(POST).asMap())
                .isEqualTo(Map.of(A, new CounterEntry(3, 2), B, new CounterEntry(5, 1)));
    }

    @Test
    void entryThatIsDerivedMayShrink() {
        draft(0).counterEntry(POST, A, new CounterEntry(10, 4)).commit();
        draft(0).state(s -> new ShardState(s.applied(), s.purged(), s.horizon(), s.clock(), Set.of(A)))
                .counterEntry(POST, A, CounterEntry.ofNet(-2))
                .commit();
        assertThat(store.shard(0).counterEntries(POST).counterEntry(A)).isEqualTo(new CounterEntry(0, 2));
    }

    @Test
    void zeroEntryIsTreatedAsAbsent() {
        draft(0).state(s -> new ShardState(s.applied(), s.purged(), s.horizon(), s.clock(), Set.of(A)))
                .counterEntry(POST, A, new CounterEntry(1, 0))
                .counterEntry(POST, B, CounterEntry.ZERO)
                .counterEntry(Subject.post("empty"), B, CounterEntry.ZERO)
                .commit();
        assertThat(counterEntries(0)).isEqualTo(Map.of(POST, PnVector.EMPTY.with(A, new CounterEntry(1, 0))));
        draft(0).counterEntry(POST, A, CounterEntry.ZERO).commit();
        assertThat(store.shard(0).counterEntries(POST)).isEqualTo(PnVector.EMPTY);
        assertThat(counterEntries(0)).isEmpty();
        store = reopen(store);
        assertThat(counterEntries(0)).isEmpty();
    }

    @Test
    void entriesAreVisitedInTheOrderOfTheSubjects() {
        CommitBuilder draft = draft(0);
        List<Subject> subjects = SampleIds.subjects();
        for (int i = subjects.size() - 1; i >= 0; i--) {
            draft.counterEntry(subjects.get(i), A, new CounterEntry(i, 1))
                    .counterEntry(subjects.get(i), C, new CounterEntry(i, 2));
        }
        draft.commit();
        List<Subject> visited = new ArrayList<>();
        store.shard(0).forEachCounter((subject, entries) -> {
            visited.add(subject);
            assertThat(entries).isEqualTo(store.shard(0).counterEntries(subject));
            assertThat(entries.asMap()).containsOnlyKeys(A, C);
        });
        assertThat(visited).isEqualTo(subjects.stream().sorted().toList());
    }

    @Test
    void entriesAndRegistersDoNotMix() {
        draft(0).put(KEY, liked(A, 1)).commit();
        draft(0).counterEntry(Subject.post("other"), A, new CounterEntry(1, 0)).commit();
        assertThat(counterEntries(0)).containsOnlyKeys(Subject.post("other"));
        assertThat(registers(0)).containsOnlyKeys(KEY);
        assertThat(store.shard(0).counterEntries(POST)).isEqualTo(PnVector.EMPTY);
        assertThat(registersOf(0, Subject.post("other"))).isEmpty();
    }

    @Test
    void deltasAreReadAfterASequenceNumber() {
        deltasOf(0, A, 5, 20);
        assertThat(seqs(store.shard(0).deltas(A, 0, 1000))).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(seqs(store.shard(0).deltas(A, 3, 1000))).containsExactly(4L, 5L);
        assertThat(store.shard(0).deltas(A, 5, 1000)).isEmpty();
        assertThat(store.shard(0).deltas(A, 6, 1000)).isEmpty();
        assertThat(store.shard(0).deltas(A, Long.MAX_VALUE, 1000)).isEmpty();
    }

    @Test
    void deltaReadStopsAtTheByteLimit() {
        deltasOf(0, A, 5, 100);
        assertThat(seqs(store.shard(0).deltas(A, 0, 300))).containsExactly(1L, 2L, 3L);
        assertThat(seqs(store.shard(0).deltas(A, 1, 299))).containsExactly(2L, 3L);
    }

    @Test
    void firstDeltaIsReadEvenAboveTheBudget() {
        deltasOf(0, A, 2, 100);
        assertThat(seqs(store.shard(0).deltas(A, 0, 99))).containsExactly(1L);
        assertThat(seqs(store.shard(0).deltas(A, 1, 1))).containsExactly(2L);
    }

    @Test
    void deltaReadStopsAtAGap() {
        deltasOf(0, A, 3, 20);
        draft(0).applied(A, new LogPosition(6, 66)).commit();
        deltasOf(0, A, 2, 20);
        assertThat(seqs(store.shard(0).deltas(A, 0, 1000))).containsExactly(1L, 2L, 3L);
        assertThat(store.shard(0).deltas(A, 3, 1000)).isEmpty();
        assertThat(store.shard(0).deltas(A, 5, 1000)).isEmpty();
        assertThat(seqs(store.shard(0).deltas(A, 6, 1000))).containsExactly(7L, 8L);
    }

    @Test
    void logThatBeganWithASnapshotHasNoDeltasBefore() {
        draft(0).applied(A, new LogPosition(1_000_000_000_000L, 1)).commit();
        assertThat(store.shard(0).deltas(A, 0, 1000)).isEmpty();
        deltasOf(0, A, 1, 20);
        assertThat(store.shard(0).deltas(A, 0, 1000)).isEmpty();
        assertThat(seqs(store.shard(0).deltas(A, 1_000_000_000_000L, 1000))).containsExactly(1_000_000_000_001L);
    }

    @Test
    void deltaReadStaysWithinOneOrigin() {
        deltasOf(0, A, 2, 20);
        deltasOf(0, B, 3, 30);
        deltasOf(0, C, 4, 40);
        for (ReplicaId origin : List.of(A, B, C)) {
            assertThat(store.shard(0).deltas(origin, 1, 10_000))
                    .isNotEmpty()
                    .allMatch(delta -> delta.origin().equals(origin));
        }
        assertThat(store.shard(0).deltas(B, 3, 1000)).isEmpty();
    }

    @Test
    void manyDeltasStayInOrder() {
        CommitBuilder draft = draft(0);
        for (int i = 0; i < 1000; i++) {
            draft.delta(A, 8 + i % 3);
        }
        draft.commit();
        List<StoredDelta> read = store.shard(0).deltas(A, 0, 1 << 20);
        assertThat(read).hasSize(1000);
        for (int i = 0; i < 1000; i++) {
            assertThat(read.get(i)).isEqualTo(CommitBuilder.delta(A, i + 1, 8 + i % 3));
        }
    }

    @Test
    void largestAndSmallestDeltasAreKept() {
        draft(0).delta(A, StoredDelta.MAX_BYTES).delta(A, Long.BYTES).commit();
        store.sync();
        store = crash(store);
        StoredDelta largest = CommitBuilder.delta(A, 1, StoredDelta.MAX_BYTES);
        StoredDelta smallest = CommitBuilder.delta(A, 2, Long.BYTES);
        assertThat(store.shard(0).deltas(A, 0, Integer.MAX_VALUE)).containsExactly(largest, smallest);
        assertThat(store.shard(0).deltas(A, 0, 1000)).containsExactly(largest);
    }

    @Test
    void stateIsKeptWithAllItsFields() {
        ShardState full = new ShardState(
                VersionVector.of(Map.of(A, new LogPosition(1, -1), B, new LogPosition(Long.MAX_VALUE, Long.MIN_VALUE))),
                VersionVector.of(Map.of(B, new LogPosition(7, 0), C, new LogPosition(8, 0))),
                new HybridTimestamp(Long.MAX_VALUE - 1),
                new HybridTimestamp(Long.MAX_VALUE),
                Set.of(C, A),
                ForkTips.NONE,
                ForkTips.NONE,
                UserRange.ALL,
                ShardState.Pass.NONE,
                Map.of(B, new HybridTimestamp(7), C, HybridTimestamp.ZERO));
        draft(1).state(s -> full).commit();
        assertThat(store.shard(1).state()).isEqualTo(full);
        assertThat(store.shard(0).state()).isEqualTo(ShardState.EMPTY);
        store = reopen(store);
        assertThat(store.shard(1).state()).isEqualTo(full);
        assertThat(store.shard(1).state().derived()).containsExactly(A, C);
    }

    @Test
    void derivedSetCanBecomeSmaller() {
        draft(0).state(s -> new ShardState(s.applied(), s.purged(), s.horizon(), s.clock(), Set.of(A, B)))
                .commit();
        draft(0).state(s -> new ShardState(s.applied(), s.purged(), s.horizon(), s.clock(), Set.of(B)))
                .commit();
        store = reopen(store);
        assertThat(store.shard(0).state().derived()).containsExactly(B);
    }

    @Test
    void membersAreDurableWhenSaved() {
        MemberTable table = MemberTable.EMPTY
                .with(A, new ClusterMember(3, List.of("a:1", "b:2"), List.of("http://a"), false))
                .with(B, ClusterMember.UNKNOWN)
                .with(C, ClusterMember.UNKNOWN.asRetired());
        store.saveMembers(table);
        assertThat(store.members()).isEqualTo(table);
        store = crash(store);
        assertThat(store.members()).isEqualTo(table);
        store.saveMembers(MemberTable.EMPTY.with(A, ClusterMember.UNKNOWN));
        store = crash(store);
        assertThat(store.members()).isEqualTo(MemberTable.EMPTY.with(A, ClusterMember.UNKNOWN));
    }

    @Test
    void progressOfAntiEntropyIsStored() {
        VersionVector begun = VersionVector.EMPTY.with(A, new LogPosition(300, 0));
        VersionVector compared = VersionVector.EMPTY.with(B, new LogPosition(2, 0));
        for (ShardState.Pass pass : List.of(
                new ShardState.Pass(Optional.of(Subject.comments("pöst")), begun, compared, 7),
                ShardState.Pass.ended(begun, 8),
                ShardState.Pass.NONE)) {
            draft(0).state(state -> state.withPass(pass)).commit();

            assertThat(store.shard(0).state().pass()).isEqualTo(pass);
        }
    }
}
