package dev.likewise.node.runtime.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.AuditReport.AuditFinding.FindingKind;
import dev.likewise.node.runtime.audit.AuditRun.Position;
import dev.likewise.node.runtime.audit.CreditSum.Difference;
import dev.likewise.node.runtime.audit.KnownDrift.ShardSubject;
import dev.likewise.node.runtime.audit.Pacer.CanceledException;
import dev.likewise.node.runtime.audit.Pacer.Cancellation;
import dev.likewise.node.runtime.disk.DataFiles;
import dev.likewise.node.work.TimeShare;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Unit tests of the audit's helper classes. */
class AuditComponentsTest {
    private static final ReplicaId A = ReplicaId.of("ap", "n", "1");
    private static final ReplicaId B = ReplicaId.of("eu", "n", "1");
    private static final ReplicaId C = ReplicaId.of("us", "n", "1");
    private static final Subject POST = Subject.post("p1");
    private static final Instant NOON = Instant.parse("2026-01-31T12:00:00Z");

    @TempDir
    Path dir;

    private static LwwRegister register(boolean present, Credits credits) {
        return new LwwRegister(new Stamp(HybridTimestamp.ofMicros(1), A), present, credits);
    }

    @Test
    void entriesAreComparedWithCreditsAndTheirSumWithPresentRegisters() {
        CreditSum sum = new CreditSum();
        sum.add(register(true, Credits.of(A, 1)));
        sum.add(register(true, Credits.of(B, 2).plus(A, -1)));
        sum.add(register(false, Credits.of(C, 1).plus(A, -1)));
        PnVector right = PnVector.EMPTY
                .with(A, new CounterEntry(5, 6))
                .with(B, new CounterEntry(2, 0))
                .with(C, new CounterEntry(3, 2));
        assertThat(sum.against(right, A, Set.of())).isEmpty();
        assertThat(sum.registers()).isEqualTo(3);

        PnVector wrong = right.with(A, new CounterEntry(6, 6)).with(B, new CounterEntry(0, 1));
        assertThat(sum.against(wrong, A, Set.of(B)))
                .containsExactly(
                        new Difference(FindingKind.OWN_ENTRY, Optional.of(A), 0, -1, 0),
                        new Difference(FindingKind.DERIVED_ENTRY, Optional.of(B), 0, 2, -1),
                        new Difference(FindingKind.COUNT, Optional.empty(), 0, 2, 0));
        assertThat(sum.against(PnVector.EMPTY, C, Set.of()))
                .contains(
                        new Difference(FindingKind.FOREIGN_ENTRY, Optional.of(A), 0, -1, 0),
                        new Difference(FindingKind.OWN_ENTRY, Optional.of(C), 0, 1, 0));
    }

    @Test
    void pacerPausesInProportionToItsWork() {
        AtomicLong clock = new AtomicLong();
        Pacer pacer = new Pacer(TimeShare.UPKEEP, clock::get, new Cancellation(), rows -> {});
        long start = System.nanoTime();

        for (int i = 0; i < 100; i++) {
            clock.addAndGet(100_000);
            pacer.read(1);
        }

        assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(19 * clock.get());
    }

    private BackgroundRound round(long everyMillis, KnownDrift drift) {
        return new BackgroundRound(everyMillis, drift, new DataFiles(dir), new SplittableRandom(1), 0);
    }

    @Test
    void backgroundRoundContinuesAtOnceAfterARestart() {
        BackgroundRound round = round(1_000_000, new KnownDrift(1));
        round.audited(NOON, Optional.empty(), true, 0);
        Position position = new Position(POST, Ids.LAST, HybridTimestamp.ofMicros(7));
        round.audited(NOON.plusSeconds(1), Optional.of(position), true, 0);
        round.save();

        KnownDrift drift = new KnownDrift(1);
        BackgroundRound restarted = round(1_000_000, drift);

        assertThat(restarted.isDue(0)).isTrue();
        assertThat(restarted.scope()).isEqualTo(round.scope());
        assertThat(drift.checkedAt()).isEmpty();
        restarted.audited(NOON.plusSeconds(2), Optional.empty(), true, 0);
        assertThat(drift.checkedAt()).contains(NOON);
    }

    @Test
    void damagedPositionIsIgnored() {
        new DataFiles(dir).write("audited", List.of("", "", "7"));

        assertThat(round(1_000, new KnownDrift(1)).slot()).isBetween(0, 1);
    }

    @Test
    void cancellationInterruptsAPause() throws InterruptedException {
        Cancellation cancellation = new Cancellation();
        Pacer pacer = new Pacer(TimeShare.UPKEEP, System::nanoTime, cancellation, rows -> {});
        Thread other = new Thread(() -> cancellation.cancel("enough"));
        other.start();
        assertThatThrownBy(() -> pacer.pause(1_000_000))
                .isInstanceOf(CanceledException.class)
                .hasMessage("enough");
        other.join();
    }

    @Test
    void backgroundRoundGoesThroughAllSlotsEvenly() {
        long hour = TimeUnit.HOURS.toNanos(1);
        BackgroundRound round = round(TimeUnit.HOURS.toMillis(5), new KnownDrift(4));
        Set<Integer> slots = new TreeSet<>();
        long now = 0;
        assertThat(round.millisUntilDue(now)).isBetween(1L, TimeUnit.HOURS.toMillis(1));
        for (int i = 0; i < 5; i++) {
            assertThat(round.isDue(now + hour)).isTrue();
            now += hour;
            slots.add(round.slot());
            round.audited(NOON, Optional.empty(), true, now);
            assertThat(round.isDue(now + hour - 1)).isFalse();
        }
        assertThat(slots).containsExactly(0, 1, 2, 3, 4);
    }

    @Test
    void unfinishedSlotIsRetriedAfterADelay() {
        BackgroundRound round = round(TimeUnit.DAYS.toMillis(1), new KnownDrift(4));
        int slot = round.slot();
        round.failed(0);
        assertThat(round.slot()).isEqualTo(slot);
        assertThat(round.isDue(TimeUnit.SECONDS.toNanos(59))).isFalse();
        assertThat(round.isDue(TimeUnit.SECONDS.toNanos(60))).isTrue();
    }

    @Test
    void zeroIntervalDisablesBackgroundRounds() {
        BackgroundRound round = round(0, new KnownDrift(4));
        assertThat(round.isDue(Long.MAX_VALUE / 2)).isFalse();
        assertThat(round.millisUntilDue(0)).isPositive();
    }

    @Test
    void knownDriftCountsEachPostOnceAndReportsTheOldestCheck() {
        KnownDrift drift = new KnownDrift(2);
        Set<ShardSubject> spread = Set.of(new ShardSubject(0, POST), new ShardSubject(1, POST));
        Set<ShardSubject> other = Set.of(new ShardSubject(0, Subject.post("p2")));
        drift.update(Set.of(), spread);
        drift.update(Set.of(), other);
        drift.checked(0, NOON);
        drift.checked(1, NOON.plusSeconds(1));
        assertThat(drift.checkedAt()).isEmpty();
        drift.checked(drift.rowsSlot(), NOON.plusSeconds(2));
        assertThat(drift.posts()).isEqualTo(2);
        assertThat(drift.checkedAt()).contains(NOON);

        drift.update(spread, List.of());
        assertThat(drift.posts()).isEqualTo(1);
        drift.checked(0, NOON.plusSeconds(3));
        drift.update(other, List.of());
        assertThat(drift.posts()).isZero();
        assertThat(drift.checkedAt()).contains(NOON.plusSeconds(1));
    }

    @Test
    void knownDriftIsBounded() {
        KnownDrift drift = new KnownDrift(1);
        List<ShardSubject> many = new ArrayList<>();
        for (int i = 0; i < 100_001; i++) {
            many.add(new ShardSubject(0, Subject.post("p" + i)));
        }
        drift.update(Set.of(), many);
        assertThat(drift.posts()).isEqualTo(100_000);
    }
}
