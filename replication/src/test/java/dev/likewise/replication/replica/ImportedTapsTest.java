package dev.likewise.replication.replica;

import static dev.likewise.replication.replica.EagerGcCluster.A;
import static dev.likewise.replication.replica.EagerGcCluster.B;
import static dev.likewise.replication.replica.EagerGcCluster.C;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.DeltaReader;
import org.junit.jupiter.api.Test;

class ImportedTapsTest {
    private static final long AGE_MILLIS = 60_000;
    private static final RegisterKey LIKE = RegisterKey.like("p", "u");
    private static final RegisterKey BASE = RegisterKey.base("p");

    /** In 2014. */
    private static final HybridTimestamp LONG_AGO = HybridTimestamp.ofMicros(1_400_000_000_000_000L);

    private final EagerGcCluster eagerGc = new EagerGcCluster(SnapshotSettings.STANDARD, 1_000 * AGE_MILLIS);
    private final TestCluster cluster = eagerGc.cluster;

    ImportedTapsTest() {
        eagerGc.add(A);
        eagerGc.add(B);
        cluster.link(A, B);
    }

    private StepOutcome imported(ReplicaId at, RegisterKey key, int weight, HybridTimestamp date) {
        return cluster.step(at, new Input.LocalWrite(new Input.BackdatedWrite(key, weight, date)));
    }

    private static WriteResult.Kind kind(StepOutcome outcome) {
        return outcome.replies().get(0).result().kind();
    }

    @Test
    void aLikeKeepsItsDateAlsoBelowTheHorizonAndASecondImportWritesNothing() {
        eagerGc.unlike(A, "other", "x");
        eagerGc.settle();
        cluster.pass(AGE_MILLIS);
        HybridTimestamp horizon = cluster.get(A).reader().state().horizon();
        assertThat(horizon).isGreaterThan(LONG_AGO);

        assertThat(kind(imported(A, LIKE, 1, LONG_AGO))).isEqualTo(WriteResult.Kind.CHANGED);
        eagerGc.settle();

        for (TestReplica replica : cluster.all()) {
            assertThat(replica.register(LIKE).since()).isEqualTo(LONG_AGO);
            assertThat(replica.register(LIKE).stamp().time()).isGreaterThan(horizon);
            assertThat(imported(replica.id, LIKE, 1, LONG_AGO).commit()).isEmpty();
        }
    }

    @Test
    void anUnlikeInAnotherRegionWinsOverAnImportThatComesLater() {
        cluster.partition(A, B);
        eagerGc.unlike(B, "p", "u");
        cluster.pass(1_000);
        imported(A, LIKE, 1, LONG_AGO);
        cluster.link(A, B);
        eagerGc.settle();

        assertThat(cluster.get(A).counterEntries("p").raw()).isZero();
        assertThat(kind(imported(A, LIKE, 1, LONG_AGO))).isEqualTo(WriteResult.Kind.SUPERSEDED);
    }

    @Test
    void aBaseCountThatTwoRegionsImportCountsOnceAndReachesANewcomer() {
        cluster.partition(A, B);
        imported(A, BASE, 5_000, LONG_AGO);
        imported(B, BASE, 5_000, LONG_AGO);
        eagerGc.like(A, "p", "u");
        cluster.link(A, B);
        eagerGc.settle();
        eagerGc.addNewcomer(C);
        cluster.link(A, C);
        eagerGc.settle();

        for (TestReplica replica : cluster.all()) {
            assertThat(replica.counterEntries("p").raw()).isEqualTo(5_001);
            replica.audit();
        }
    }

    @Test
    void newerBaseCountAdjustsTheEntryByTheDifference() {
        imported(A, BASE, 5_000, LONG_AGO);
        eagerGc.settle();

        StoredDelta delta = imported(B, BASE, 4_200, LONG_AGO.next())
                .commit()
                .orElseThrow()
                .deltas()
                .get(0);
        eagerGc.settle();

        assertThat(DeltaReader.read(delta).counterEntries().get(BASE.subject()).raw())
                .isEqualTo(-800);
        assertThat(cluster.get(A).counterEntries("p").raw()).isEqualTo(4_200);
    }

    @Test
    void noUserCanChangeABaseCount() {
        imported(A, BASE, 5_000, LONG_AGO);

        eagerGc.unlike(A, "p", BASE.element());
        eagerGc.like(A, "p", BASE.element());

        assertThat(cluster.get(A).counterEntries("p").raw()).isEqualTo(5_000);
    }

    @Test
    void aRecoveredTapKeepsDateAndWeight() {
        LwwRegister lost =
                imported(A, BASE, 5_000, LONG_AGO).replies().get(0).result().register();

        cluster.step(B, new Input.LocalWrite(new LostWrites.LostWrite(BASE, lost, LostWrites.Finding.NEWER)));

        assertThat(cluster.get(B).register(BASE).weight()).isEqualTo(5_000);
        assertThat(cluster.get(B).register(BASE).since()).isEqualTo(LONG_AGO);
    }
}
