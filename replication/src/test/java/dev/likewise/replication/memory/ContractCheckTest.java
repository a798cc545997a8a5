package dev.likewise.replication.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.CommitBuilder;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Commits that violate the driver's contract are rejected atomically. */
class ContractCheckTest {
    private static final ReplicaId A = ReplicaId.of("eu", "n", "1");
    private static final RegisterKey KEY = RegisterKey.like("post", "user");

    private final MemoryNodeStore store = MemoryNodeStore.create(2);

    @BeforeEach
    void writeSomething() {
        draft().put(KEY, CommitBuilder.liked(A, 1))
                .counterEntry(KEY.subject(), A, new CounterEntry(5, 2))
                .delta(A, 20)
                .state(s -> new ShardState(
                        s.applied(), VersionVector.EMPTY, new HybridTimestamp(5), new HybridTimestamp(5), Set.of()))
                .commit();
    }

    @Test
    void registerReplacedMustBeTheOneHeld() {
        rejected(draft().put(KEY, StoredRegister.NONE, CommitBuilder.liked(A, 2)), "expected: StoredRegister[");
        rejected(draft().put(KEY, CommitBuilder.liked(A, 2), StoredRegister.NONE), "expected: StoredRegister[");
    }

    @Test
    void keyMustBeWrittenOnceACommit() {
        rejected(
                draft().put(KEY, CommitBuilder.liked(A, 2))
                        .put(KEY, CommitBuilder.liked(A, 2), CommitBuilder.liked(A, 3)),
                "once a commit");
    }

    @Test
    void entryMustBeAbsolute() {
        rejected(draft().counterEntry(KEY.subject(), A, new CounterEntry(1, 0)), "at least");
    }

    @Test
    void deltasMustContinueTheLog() {
        rejectedWith(CommitBuilder.delta(A, 1, 20));
        rejectedWith(CommitBuilder.delta(A, 3, 20));
        rejectedWith(CommitBuilder.delta(A, 2, 20), CommitBuilder.delta(A, 2, 20));
        rejectedWith(CommitBuilder.delta(A, 2, 20), CommitBuilder.delta(A, 4, 20));
    }

    @Test
    void appliedMustEndWithTheLastDelta() {
        rejected(draft().delta(A, 20).applied(A, new LogPosition(3, 9)), "applied of");
        rejected(draft().delta(A, 20).applied(A, new LogPosition(2, 9)), "applied of");
    }

    @Test
    void stateMustNotGoBack() {
        rejected(draft().state(s -> s.with(VersionVector.EMPTY, s.clock())), "applied");
        rejected(draft().state(s -> s.with(s.applied(), HybridTimestamp.ZERO)), "clock");
        rejected(
                draft().state(s ->
                        new ShardState(s.applied(), s.purged(), HybridTimestamp.ZERO, s.clock(), s.derived())),
                "horizon");
    }

    @Test
    void oneBadCommitRejectsAllOfTheCall() {
        Commit good =
                CommitBuilder.of(store, 1).put(KEY, CommitBuilder.liked(A, 1)).build();
        Commit bad =
                draft().put(KEY, StoredRegister.NONE, CommitBuilder.liked(A, 2)).build();
        int unsynced = store.unsynced();
        assertThatThrownBy(() -> store.commit(List.of(good, bad))).isInstanceOf(IllegalStateException.class);
        assertThat(store.shard(1).registers(List.of(KEY))).containsExactly(StoredRegister.NONE);
        assertThat(store.shard(1).state()).isEqualTo(ShardState.EMPTY);
        assertThat(store.unsynced()).isEqualTo(unsynced);
    }

    private CommitBuilder draft() {
        return CommitBuilder.of(store, 0);
    }

    private void rejectedWith(StoredDelta... deltas) {
        Commit valid = draft().build();
        StoredDelta last = deltas[deltas.length - 1];
        ShardState state = valid.state()
                .with(
                        valid.state().applied().with(A, last.position()),
                        valid.state().clock());
        rejected(new Commit(0, valid.registers(), valid.counters(), List.of(deltas), state), "delta of");
    }

    private void rejected(CommitBuilder draft, String message) {
        rejected(draft.build(), message);
    }

    private void rejected(Commit commit, String message) {
        List<Object> before = content();
        assertThatThrownBy(() -> store.commit(List.of(commit)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("shard 0")
                .hasMessageContaining(message);
        assertThat(content()).isEqualTo(before);
    }

    private List<Object> content() {
        List<Object> content = new ArrayList<>();
        store.shard(0).forEachRegister((key, stored) -> content.add(List.of(key, stored)));
        store.shard(0).forEachCounter((subject, entries) -> content.add(List.of(subject, entries)));
        content.add(store.shard(0).deltas(A, 0, 1000));
        content.add(store.shard(0).state());
        return content;
    }
}
