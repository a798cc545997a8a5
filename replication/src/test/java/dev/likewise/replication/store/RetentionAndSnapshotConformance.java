package dev.likewise.replication.store;

import static dev.likewise.replication.store.CommitBuilder.liked;
import static dev.likewise.replication.store.CommitBuilder.unliked;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.replication.store.Commit.StageWrite;
import dev.likewise.replication.store.ShardReader.LogExtent;
import dev.likewise.replication.store.ShardReader.StagedSnapshot;
import dev.likewise.replication.store.ShardReader.Tombstone;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Trimmed logs, the purge queue, staged snapshots, and read snapshots. */
abstract class RetentionAndSnapshotConformance extends CounterEntryAndLogConformance {
    @Test
    void trimErasesTheFrontOfOneOriginsLogInOneShard() {
        deltasOf(0, A, 10, 20);
        deltasOf(0, B, 3, 20);
        deltasOf(1, A, 3, 20);
        draft(0).trim(A, 6).commit();
        assertThat(store.shard(0).logExtent(A).firstSeq()).isEqualTo(7);
        assertThat(store.shard(0).deltas(A, 5, 1000)).isEmpty();
        assertThat(seqs(store.shard(0).deltas(A, 6, 1000))).containsExactly(7L, 8L, 9L, 10L);
        assertThat(store.shard(0).logExtent(B).firstSeq()).isEqualTo(1);
        assertThat(store.shard(1).logExtent(A).firstSeq()).isEqualTo(1);
        draft(0).trim(A, 10).commit();
        assertThat(store.shard(0).logExtent(A)).isEqualTo(LogExtent.NONE);
        draft(0).delta(A, 20).commit();
        store = reopen(store);
        assertThat(store.shard(0).logExtent(A).firstSeq()).isEqualTo(11);
    }

    @Test
    void trimAlsoErasesWhatItsOwnCommitAdds() {
        draft(0).delta(A, 20).delta(A, 20).trim(A, 1).commit();
        assertThat(store.shard(0).logExtent(A).firstSeq()).isEqualTo(2);
    }

    @Test
    void logExtentEstimatesTheSize() {
        assertThat(store.shard(0).logExtent(A)).isEqualTo(LogExtent.NONE);
        deltasOf(0, A, 50, 10_000);
        assertThat(store.shard(0).logExtent(A).bytes()).isBetween(100_000L, 2_000_000L);
    }

    /** Otherwise a log at its size limit is trimmed again and again, until a compaction frees the space. */
    @Test
    void logExtentExcludesTrimmedDeltas() {
        deltasOf(0, A, 50, 10_000);
        store = reopen(store);
        long before = store.shard(0).logExtent(A).bytes();
        draft(0).trim(A, 40).commit();
        assertThat(store.shard(0).logExtent(A).bytes()).isBetween(before / 10, before / 2);
    }

    @Test
    void tombstonesAreReadInTheOrderOfTheirDeltas() {
        RegisterKey late = RegisterKey.like("a", "late");
        RegisterKey early = RegisterKey.like("z", "early");
        RegisterKey earlyToo = RegisterKey.like("z", "early2");
        draft(0).put(late, unliked(A, 1, 300))
                .put(early, unliked(A, 2, 7))
                .put(earlyToo, unliked(A, 3, 7))
                .put(KEY, unliked(B, 4, 1))
                .put(RegisterKey.like("p", "present"), liked(A, 5))
                .commit();
        ShardReader shard = store.shard(0);
        List<Tombstone> all = List.of(new Tombstone(7, early), new Tombstone(7, earlyToo), new Tombstone(300, late));
        assertThat(shard.tombstones(A, Optional.empty(), 0, 300, 10)).isEqualTo(all);
        assertThat(shard.tombstones(A, Optional.empty(), 0, 299, 10)).isEqualTo(all.subList(0, 2));
        assertThat(shard.tombstones(A, Optional.empty(), 0, 300, 1)).isEqualTo(all.subList(0, 1));
        assertThat(shard.tombstones(A, Optional.of(all.get(0)), 0, 300, 10)).isEqualTo(all.subList(1, 3));
        assertThat(shard.tombstones(A, Optional.empty(), 7, 300, 10)).isEqualTo(all);
        assertThat(shard.tombstones(A, Optional.empty(), 8, 300, 10)).isEqualTo(all.subList(2, 3));
        assertThat(shard.tombstones(C, Optional.empty(), 0, 300, 10)).isEmpty();
        draft(0).erase(early).commit();
        assertThat(shard.tombstones(A, Optional.empty(), 0, 300, 10)).isEqualTo(all.subList(1, 3));
    }

    @Test
    void stageIsKeptUntilItIsErased() {
        draft(1).stage(new StageWrite.Put(-5, 0, new byte[] {1}))
                .stage(new StageWrite.Put(-5, 1, new byte[] {2}))
                .stage(new StageWrite.Put(-5, 2, new byte[] {3}))
                .commit();
        store.sync();
        store = crash(store);
        StagedSnapshot staged = store.shard(1).staged().orElseThrow();
        assertThat(staged.id()).isEqualTo(-5);
        assertThat(staged.metadata()).containsExactly(1);
        assertThat(staged.first()).isEqualTo(1);
        assertThat(staged.last()).isEqualTo(2);
        assertThat(store.shard(1).stagedChunk(-5, 2)).containsExactly(3);
        assertThat(store.shard(1).stagedChunk(-5, 3)).isNull();
        assertThat(store.shard(0).staged()).isEmpty();
        draft(1).stage(new StageWrite.Erase(-5, 1, 1)).commit();
        assertThat(store.shard(1).staged().orElseThrow().first()).isEqualTo(2);
        draft(1).stage(new StageWrite.Erase(-5, 0, Integer.MAX_VALUE)).commit();
        assertThat(store.shard(1).staged()).isEmpty();
        assertThat(store.shard(1).stagedChunk(-5, 2)).isNull();
    }

    @Test
    void readSnapshotIsAPointInTimeView() {
        draft(0).put(KEY, liked(A, 1))
                .counterEntry(POST, A, new CounterEntry(1, 0))
                .delta(A, 20)
                .commit();
        ShardState before = store.shard(0).state();
        try (ShardReadSnapshot readSnapshot = store.shard(0).readSnapshot()) {
            draft(0).erase(KEY)
                    .put(RegisterKey.like("post", "other"), liked(A, 2))
                    .counterEntry(POST, A, new CounterEntry(9, 9))
                    .delta(A, 20)
                    .commit();
            assertThat(readSnapshot.state()).isEqualTo(before);
            assertThat(readSnapshot.registers(Optional.empty(), 10))
                    .containsExactly(new ShardReadSnapshot.KeyedRegister(KEY, liked(A, 1)));
            assertThat(readSnapshot.counterEntries(Optional.empty(), 10))
                    .containsExactly(
                            new ShardReadSnapshot.SubjectCounter(POST, PnVector.EMPTY.with(A, new CounterEntry(1, 0))));
        }
    }

    @Test
    void readSnapshotThatIsClosedShowsNothing() {
        ShardReadSnapshot readSnapshot = store.shard(0).readSnapshot();
        ShardReadSnapshot other = store.shard(0).readSnapshot();
        readSnapshot.close();
        readSnapshot.close();
        assertThatThrownBy(() -> readSnapshot.registers(Optional.empty(), 1)).isInstanceOf(IllegalStateException.class);
        store.close();
        assertThatThrownBy(other::state).isInstanceOf(IllegalStateException.class);
        other.close();
        store = reopen(store);
    }
}
