package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Peers are told that all writes up to a time are in the log, so no later write may get an earlier stamp. */
class IncludedUntilTest {
    private static final ReplicaId SELF = ReplicaId.of("eu", "n1", "1");
    private static final long NOON = 1_750_000_000_000_000L;
    private static final long SECOND = 1_000_000;

    private MemoryNodeStore store = MemoryNodeStore.create(1);
    private Replica replica = replica();

    @Test
    void watermarkHoldsAfterRestartWithTheClockSetBackASecond() {
        HybridTimestamp promised = step(NOON, new Input.Tick()).view().includedUntil();
        store.sync();
        store = store.crash(0);
        replica = replica();
        assertThat(replica.view().includedUntil()).isEqualTo(promised);

        WriteResult result = step(NOON - SECOND, like()).replies().get(0).result();
        assertThat(result.register().stamp().time()).isGreaterThan(promised);
    }

    @Test
    void watermarkAndStampsFollowACorrectedClock() {
        HybridTimestamp wrong =
                step(NOON + 60 * SECOND, new Input.Tick()).view().includedUntil();
        replica = replica();

        assertThat(step(NOON, new Input.Tick()).view().includedUntil().micros()).isEqualTo(NOON);
        WriteResult result = step(NOON + SECOND, like()).replies().get(0).result();
        assertThat(result.register().stamp().time().micros()).isEqualTo(NOON + SECOND);
        assertThat(store.shard(0).state().clock())
                .as("cursors need an upper bound")
                .isEqualTo(wrong);
    }

    @Test
    void watermarkHoldsIfOnlyTheUncommittedClockIsFarAhead() {
        HybridTimestamp promised = step(NOON, like()).view().includedUntil();
        Input lateUnlike =
                new Input.LocalWrite(RegisterKey.like("post", "user"), false, HybridTimestamp.ZERO, 120 * SECOND);
        assertThat(step(NOON + 60 * SECOND, lateUnlike).commit()).isEmpty();

        Input like = new Input.LocalWrite(RegisterKey.like("post", "other"), true, HybridTimestamp.ZERO, 0);
        WriteResult result = step(NOON - SECOND, like).replies().get(0).result();
        assertThat(result.register().stamp().time()).isEqualTo(promised.next());
    }

    @Test
    void idleShardWritesItsClockOnceASecond() {
        assertThat(step(NOON, new Input.Tick()).commit()).isPresent();
        assertThat(step(NOON + SECOND / 2, new Input.Tick()).commit()).isEmpty();
        StepOutcome later = step(NOON + SECOND, new Input.Tick());
        assertThat(later.commit()).isPresent();
        assertThat(later.view().includedUntil()).isEqualTo(HybridTimestamp.ofMicros(NOON + SECOND));
        assertThat(later.commit().orElseThrow().deltas()).isEmpty();
    }

    @Test
    void watermarkNeverExceedsThePersistedClock() {
        HybridTimestamp promised = step(NOON, like()).view().includedUntil();
        assertThat(step(NOON + SECOND / 2).view().includedUntil()).isEqualTo(promised);
        assertThat(store.shard(0).state().clock()).isEqualTo(promised);
    }

    @Test
    void implausibleClockIsNotPersisted() {
        assertThat(step(5 * SECOND, new Input.Tick()).commit()).isEmpty();
        assertThat(replica.view().includedUntil()).isEqualTo(HybridTimestamp.ZERO);
    }

    @Test
    void implausibleClockDoesNotLowerTheWatermarkOfAPeerThatGoesDown() {
        ReplicaId peer = ReplicaId.of("us", "n1", "1");
        HybridTimestamp reported = HybridTimestamp.ofMicros(NOON);
        step(NOON, new Input.PeerUp(peer, new PeerView(VersionVector.EMPTY, VersionVector.EMPTY, reported)));
        step(NOON + SECOND, new Input.Tick());

        assertThat(step(5 * SECOND, new Input.PeerDown(peer)).view().receivedUntil())
                .containsEntry(peer, reported);
    }

    private static Input.LocalWrite like() {
        return new Input.LocalWrite(RegisterKey.like("post", "user"), true, HybridTimestamp.ZERO, 0);
    }

    private Replica replica() {
        return new Replica(ReplicaSettings.STANDARD, SELF, 0, MemberTable.EMPTY, store.shard(0), StartMode.INITIALIZED);
    }

    private StepOutcome step(long wallMicros, Input... inputs) {
        StepOutcome outcome = replica.step(new Now(wallMicros, 0), List.of(inputs));
        outcome.commit().ifPresent(commit -> store.commit(List.of(commit)));
        return outcome;
    }
}
