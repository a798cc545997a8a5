package dev.likewise.replication.replica;

import static dev.likewise.replication.replica.ForgetfulCluster.A;
import static dev.likewise.replication.replica.ForgetfulCluster.B;
import static dev.likewise.replication.replica.ForgetfulCluster.C;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.Outcome.TapResult.Kind;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.RecordReader;
import org.junit.jupiter.api.Test;

class ImportedTapsTest {
    private static final long AGE_MILLIS = 60_000;
    private static final RegisterKey LIKE = RegisterKey.like("p", "u");
    private static final RegisterKey BASE = RegisterKey.base("p");

    /** In 2014. */
    private static final HybridTimestamp LONG_AGO = HybridTimestamp.ofMicros(1_400_000_000_000_000L);

    private final ForgetfulCluster forgetful = new ForgetfulCluster(SnapshotSettings.STANDARD, 1_000 * AGE_MILLIS);
    private final TestCluster cluster = forgetful.cluster;

    ImportedTapsTest() {
        forgetful.add(A);
        forgetful.add(B);
        cluster.link(A, B);
    }

    private Outcome imported(ReplicaId at, RegisterKey key, int weight, HybridTimestamp date) {
        return cluster.step(at, new Input.Tap(new Input.Dated(key, weight, date)));
    }

    private static Kind kind(Outcome outcome) {
        return outcome.replies().get(0).result().kind();
    }

    @Test
    void aLikeKeepsItsDateAlsoBelowTheHorizonAndASecondImportWritesNothing() {
        forgetful.unlike(A, "other", "x");
        forgetful.settle();
        cluster.pass(AGE_MILLIS);
        HybridTimestamp horizon = cluster.get(A).reader().state().horizon();
        assertThat(horizon).isGreaterThan(LONG_AGO);

        assertThat(kind(imported(A, LIKE, 1, LONG_AGO))).isEqualTo(Kind.CHANGED);
        forgetful.settle();

        for (TestReplica replica : cluster.all()) {
            assertThat(replica.register(LIKE).since()).isEqualTo(LONG_AGO);
            assertThat(replica.register(LIKE).stamp().time()).isGreaterThan(horizon);
            assertThat(imported(replica.id, LIKE, 1, LONG_AGO).commit()).isEmpty();
        }
    }

    @Test
    void anUnlikeInAnotherRegionWinsOverAnImportThatComesLater() {
        cluster.cut(A, B);
        forgetful.unlike(B, "p", "u");
        cluster.pass(1_000);
        imported(A, LIKE, 1, LONG_AGO);
        cluster.link(A, B);
        forgetful.settle();

        assertThat(cluster.get(A).columns("p").raw()).isZero();
        assertThat(kind(imported(A, LIKE, 1, LONG_AGO))).isEqualTo(Kind.SUPERSEDED);
    }

    @Test
    void aBaseCountThatTwoRegionsImportCountsOnceAndReachesANewcomer() {
        cluster.cut(A, B);
        imported(A, BASE, 5_000, LONG_AGO);
        imported(B, BASE, 5_000, LONG_AGO);
        forgetful.like(A, "p", "u");
        cluster.link(A, B);
        forgetful.settle();
        forgetful.addNewcomer(C);
        cluster.link(A, C);
        forgetful.settle();

        for (TestReplica replica : cluster.all()) {
            assertThat(replica.columns("p").raw()).isEqualTo(5_001);
            replica.audit();
        }
    }

    @Test
    void aNewerBaseCountReplacesTheOldOneAndTheColumnMovesByTheDifference() {
        imported(A, BASE, 5_000, LONG_AGO);
        forgetful.settle();

        StoredRecord record = imported(B, BASE, 4_200, LONG_AGO.next())
                .commit()
                .orElseThrow()
                .records()
                .get(0);
        forgetful.settle();

        assertThat(RecordReader.read(record).columns().get(BASE.subject()).raw())
                .isEqualTo(-800);
        assertThat(cluster.get(A).columns("p").raw()).isEqualTo(4_200);
    }

    @Test
    void noUserCanChangeABaseCount() {
        imported(A, BASE, 5_000, LONG_AGO);

        forgetful.unlike(A, "p", BASE.member());
        forgetful.like(A, "p", BASE.member());

        assertThat(cluster.get(A).columns("p").raw()).isEqualTo(5_000);
    }

    @Test
    void aRecoveredTapKeepsDateAndWeight() {
        Register lost =
                imported(A, BASE, 5_000, LONG_AGO).replies().get(0).result().register();

        cluster.step(B, new Input.Tap(new LostTaps.Tap(BASE, lost)));

        assertThat(cluster.get(B).register(BASE).weight()).isEqualTo(5_000);
        assertThat(cluster.get(B).register(BASE).since()).isEqualTo(LONG_AGO);
    }
}
