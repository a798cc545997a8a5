package dev.likewise.replication.replica;

import static dev.likewise.replication.replica.EagerGcCluster.A;
import static dev.likewise.replication.replica.EagerGcCluster.B;
import static dev.likewise.replication.replica.EagerGcCluster.C;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.replica.ShardView.TombstoneGauges;
import dev.likewise.replication.store.ForkTips;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class PurgingTest {
    private static final long AGE_MILLIS = 60_000;

    private final EagerGcCluster eagerGc = new EagerGcCluster(SnapshotSettings.STANDARD, 1_000 * AGE_MILLIS);
    private final TestCluster cluster = eagerGc.cluster;

    private void three() {
        eagerGc.add(A);
        eagerGc.add(B);
        eagerGc.add(C);
        cluster.link(A, B);
        cluster.link(B, C);
        cluster.link(A, C);
    }

    @Test
    void stableTombstoneIsPurgedAfterTheTapAgeLimit() {
        three();
        eagerGc.unlike(A, "p", "x");
        eagerGc.settle();
        assertThat(eagerGc.tombstones(B)).isOne();
        cluster.pass(AGE_MILLIS);
        for (TestReplica replica : cluster.all()) {
            assertThat(eagerGc.tombstones(replica.id)).isZero();
            assertThat(replica.reader().state().purged().seq(A)).isOne();
            assertThat(replica.reader().state().horizon()).isGreaterThan(HybridTimestamp.ZERO);
            assertThat(replica.view().tombstones().purged()).isOne();
        }
        cluster.assertAgreement();
    }

    @Test
    void likeAndUnlikeAtOneReplicaArePurgedCompletely() {
        three();
        for (int i = 0; i < 10; i++) {
            eagerGc.like(A, "p", "u" + i);
            eagerGc.settle();
            eagerGc.unlike(A, "p", "u" + i);
        }
        eagerGc.settle();
        cluster.pass(AGE_MILLIS + 30_000);
        assertThat(eagerGc.tombstones(C)).isZero();
        assertThat(cluster.get(C).counterEntries("p").raw()).isZero();
    }

    /** A sweep reads on the thread that accepts writes. */
    @Test
    void waitingTombstonesAreCountedButNotReread() {
        int unlikes = 1_000;
        TestReplica alone = new TestReplica(A, sweepingOften(), new Rules());
        alone.step(Steps.at(0), new Input.AllPeersContacted());
        for (int i = 0; i < unlikes; i++) {
            alone.step(Steps.at(i), Steps.unlike("p", "u" + i));
        }
        long before = alone.registersRead;
        int ticks = 50;
        for (int i = 1; i <= ticks; i++) {
            alone.step(Steps.at(unlikes + 100L * i), new Input.Tick(), new Input.Proceed());
        }
        assertThat(alone.registersRead - before).isLessThanOrEqualTo(32L * ticks);
        assertThat(alone.view().tombstones()).isEqualTo(new TombstoneGauges(unlikes, 0, 0));

        // The clock that counts is the durable one, of the step before.
        alone.step(Steps.at(AGE_MILLIS + unlikes / 2), new Input.Tick(), new Input.Proceed());
        alone.step(Steps.at(AGE_MILLIS + unlikes / 2 + 1), new Input.Tick(), new Input.Proceed());
        assertThat(alone.view().tombstones().purged()).isBetween(unlikes / 2L - 10, unlikes / 2L + 10);
        alone.step(Steps.at(AGE_MILLIS + 10L * unlikes), new Input.Tick(), new Input.Proceed());
        alone.step(Steps.at(AGE_MILLIS + 11L * unlikes), new Input.Tick(), new Input.Proceed());
        assertThat(alone.view().tombstones().purged()).isEqualTo(unlikes);
    }

    /** The store would have to skip the deleted rows one by one, on the thread that accepts writes. */
    @Test
    void sweepBeginsAfterThePurgedTombstones() {
        TestReplica alone = new TestReplica(A, sweepingOften(), new Rules());
        alone.step(Steps.at(0), new Input.AllPeersContacted());
        for (int i = 0; i < 10; i++) {
            alone.step(Steps.at(i), Steps.unlike("p", "old" + i));
        }
        alone.step(Steps.at(2 * AGE_MILLIS), Steps.unlike("p", "recent"));
        for (int i = 1; i <= 3; i++) {
            alone.step(Steps.at(2 * AGE_MILLIS + i), new Input.Tick(), new Input.Proceed());
        }

        assertThat(alone.view().tombstones()).isEqualTo(new TombstoneGauges(1, 0, 10));
        assertThat(alone.queueStart).isEqualTo(11);
    }

    /** All shards tick in one step, but they take turns to proceed. */
    @Test
    void tickOnlySchedulesTheSweep() {
        TestReplica alone = new TestReplica(A, sweepingOften(), new Rules());
        alone.step(Steps.at(0), new Input.AllPeersContacted(), Steps.unlike("p", "u"));
        assertThat(alone.step(Steps.at(1), new Input.Tick()).unfinished()).isTrue();
        assertThat(alone.queueReads).isZero();
        assertThat(alone.step(Steps.at(1), new Input.Proceed()).unfinished()).isFalse();
        assertThat(alone.queueReads).isOne();
    }

    @Test
    void tombstonesAreCountedOnceAndCorrectlyUnderConcurrentTaps() {
        TestReplica alone = new TestReplica(A, sweeping(5_000, 7), new Rules());
        SplittableRandom random = new SplittableRandom(1);
        alone.step(Steps.at(0), new Input.AllPeersContacted());
        for (int i = 0; i < 300; i += 2) {
            alone.step(Steps.at(0), Steps.unlike("p", "u" + i), Steps.unlike("p", "u" + (i + 1)));
        }
        for (int i = 1; i <= 100; i++) {
            alone.step(
                    Steps.at(i),
                    Steps.like("p", "u" + random.nextInt(400)),
                    Steps.unlike("p", "u" + random.nextInt(400)),
                    new Input.Tick(),
                    new Input.Proceed());
        }
        assertThat(alone.view().tombstones().live())
                .isEqualTo(alone.registers().values().stream()
                        .filter(LwwRegister::isTombstone)
                        .count());

        long before = alone.queueReads;
        for (int i = 0; i < 100; i++) {
            alone.step(Steps.at(6_000 + i), new Input.Tick(), new Input.Proceed());
        }
        assertThat(alone.queueReads - before).isOne();
    }

    /** With a sweep each tick. */
    private static ReplicaSettings sweepingOften() {
        return sweeping(1, 10_000);
    }

    private static ReplicaSettings sweeping(long everyMillis, int rows) {
        ReplicaSettings standard = ReplicaSettings.STANDARD;
        return new ReplicaSettings(
                standard.maxClockDriftMicros(),
                standard.windowBytes(),
                standard.pullBytes(),
                standard.relayGraceMillis(),
                standard.resendMillis(),
                standard.deltaBytes(),
                standard.retention(),
                new PurgeSettings(1_000 * AGE_MILLIS, everyMillis, rows),
                standard.snapshots(),
                standard.lane(),
                standard.digestMillis());
    }

    @Test
    void tombstoneWithCreditsIsSettledByItsWriterAndThenPurged() {
        three();
        eagerGc.like(A, "p", "x");
        eagerGc.settle();
        eagerGc.unlike(B, "p", "x");
        eagerGc.settle();
        cluster.freeze(B);
        cluster.pass(2 * AGE_MILLIS);
        assertThat(cluster.get(A).view().tombstones()).isEqualTo(new TombstoneGauges(0, 1, 0));
        cluster.thaw(B);
        eagerGc.settle();
        for (TestReplica replica : cluster.all()) {
            assertThat(replica.storedRegisters()).isEmpty();
            assertThat(replica.view().tombstones()).isEqualTo(new TombstoneGauges(0, 0, 1));
            assertThat(replica.counterEntry("p", A)).isEqualTo(new CounterEntry(1, 1));
            assertThat(replica.counterEntry("p", B)).isEqualTo(new CounterEntry(1, 1));
        }
        cluster.assertAgreement();
    }

    @Test
    void absentMemberHoldsUpPurging() {
        three();
        cluster.partition(A, C);
        cluster.partition(B, C);
        eagerGc.unlike(A, "p", "x");
        eagerGc.settle();
        cluster.pass(10 * AGE_MILLIS);
        assertThat(eagerGc.tombstones(A)).isOne();
        assertThat(eagerGc.tombstones(B)).isOne();
        assertThat(cluster.get(A).view().tombstones().live()).isOne();
        cluster.link(A, C);
        eagerGc.settle();
        assertThat(eagerGc.tombstones(A)).isZero();
    }

    @Test
    void memberThatHasNeverReportedHoldsUpPurging() {
        eagerGc.add(A);
        eagerGc.add(B);
        eagerGc.add(C);
        cluster.link(A, B);
        eagerGc.unlike(A, "p", "x");
        eagerGc.settle();
        cluster.pass(10 * AGE_MILLIS);
        assertThat(eagerGc.tombstones(A)).isOne();
    }

    @Test
    void unappliedDeltasInAReportBlockPurging() {
        three();
        eagerGc.unlike(A, "p", "x");
        eagerGc.settle();
        // B reports a delta of C that A does not have.
        VersionVector more = Steps.has(A, 1).with(C, new LogPosition(1, 1));
        cluster.step(A, new Input.PeerReport(B, Steps.view(more)));
        TestReplica a = cluster.get(A);
        a.step(
                new Now(cluster.now(A).wallMicros() + 10_000 * AGE_MILLIS, 10 * AGE_MILLIS),
                new Input.Tick(),
                new Input.Proceed());
        a.step(
                new Now(cluster.now(A).wallMicros() + 10_000 * AGE_MILLIS, 20 * AGE_MILLIS),
                new Input.Tick(),
                new Input.Proceed());
        assertThat(eagerGc.tombstones(A)).isOne();
    }

    @Test
    void memberThatHasNotSeenARetirementHoldsUpPurging() {
        three();
        eagerGc.unlike(A, "p", "x");
        eagerGc.settle();
        PeerView unaware = cluster.get(B).peerView();
        cluster.remove(C);
        cluster.retire(A, C);
        eagerGc.settle();

        assertThat(tombstonesAfterReport(unaware, 10)).isOne();
        assertThat(tombstonesAfterReport(unaware.withMembership(Set.of(C), true), 20))
                .isZero();
    }

    @Test
    void memberThatKnowsAnotherBranchHoldsUpPurging() {
        three();
        eagerGc.unlike(A, "p", "x");
        eagerGc.settle();
        cluster.remove(C);
        cluster.retire(A, C);
        eagerGc.settle();
        PeerView usual = cluster.get(B).peerView();
        ForkTips branch = ForkTips.NONE.with(C, new LogPosition(1, 1));
        PeerView forked = new PeerView(
                usual.applied(),
                usual.purged(),
                usual.includedUntil(),
                false,
                VersionVector.EMPTY,
                branch,
                Set.of(C),
                true,
                Set.of(),
                Map.of());

        assertThat(tombstonesAfterReport(forked, 10)).isOne();
    }

    /** Lets A sweep after the given multiple of the age limit, with this as the last report of B. */
    private long tombstonesAfterReport(PeerView ofB, int ages) {
        for (int age = ages; age < ages + 2; age++) {
            Now later = new Now(cluster.now(A).wallMicros() + 1_000 * AGE_MILLIS * age, AGE_MILLIS * age);
            cluster.get(A).step(later, new Input.PeerReport(B, ofB), new Input.Tick(), new Input.Proceed());
        }
        return eagerGc.tombstones(A);
    }

    @Test
    void lateTapUnderAPurgedUnlikeIsAboveTheHorizon() {
        three();
        eagerGc.unlike(A, "p", "x");
        eagerGc.settle();
        cluster.partition(A, C);
        cluster.partition(B, C);
        // C still has the tombstone. A and B purge it, because C has it too.
        cluster.pass(AGE_MILLIS);
        assertThat(eagerGc.tombstones(A)).isZero();
        HybridTimestamp horizon = cluster.get(A).reader().state().horizon();
        eagerGc.late(A, RegisterKey.like("p", "x"), true, 2 * AGE_MILLIS);
        assertThat(cluster.get(A).register(RegisterKey.like("p", "x")).stamp().time())
                .isGreaterThan(horizon);
        cluster.link(A, C);
        cluster.link(B, C);
        eagerGc.settle();
        cluster.assertAgreement();
    }

    @Test
    void itemThatWasPurgedAndLikedAgainCountsOnce() {
        three();
        eagerGc.like(A, "p", "x");
        eagerGc.settle();
        eagerGc.unlike(A, "p", "x");
        eagerGc.settle();
        cluster.pass(AGE_MILLIS);
        assertThat(eagerGc.tombstones(B)).isZero();
        eagerGc.like(B, "p", "x");
        eagerGc.settle();
        assertThat(cluster.get(C).counterEntries("p").count()).isOne();
        cluster.assertAgreement();
    }

    @Test
    void nothingIsPurgedBeforeAllConfiguredPeersWereMet() {
        TestReplica alone = eagerGc.add(A);
        eagerGc.unlike(A, "p", "x");
        cluster.pass(10 * AGE_MILLIS);
        assertThat(eagerGc.tombstones(A)).isOne();
        cluster.step(A, new Input.AllPeersContacted());
        cluster.pass(5_000);
        assertThat(eagerGc.tombstones(A)).isZero();
        assertThat(alone.view().tombstones().purged()).isOne();
    }

    /** B may be the only replica that knows of a member with a like for what is unliked here. */
    @Test
    void nothingIsPurgedUntilEveryMemberHasMetItsPeers() {
        eagerGc.add(A);
        TestReplica b = eagerGc.add(B);
        b.hasMetAll = false;
        cluster.link(A, B);
        eagerGc.unlike(A, "p", "x");
        eagerGc.settle();
        cluster.pass(10 * AGE_MILLIS);
        assertThat(eagerGc.tombstones(A)).isOne();
        b.hasMetAll = true;
        cluster.pass(5_000);
        assertThat(eagerGc.tombstones(A)).isZero();
    }
}
