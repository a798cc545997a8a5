package dev.likewise.replication.replica;

import static dev.likewise.replication.replica.EagerGcCluster.A;
import static dev.likewise.replication.replica.EagerGcCluster.B;
import static dev.likewise.replication.replica.EagerGcCluster.C;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.store.ShardReader.LogExtent;
import dev.likewise.replication.wire.Message;
import org.junit.jupiter.api.Test;

class TrimmingTest {
    private static final long HOUR_MILLIS = 3_600_000;

    private EagerGcCluster eagerGc = new EagerGcCluster(SnapshotSettings.STANDARD, 0);

    private void three() {
        eagerGc.add(A);
        eagerGc.add(B);
        eagerGc.add(C);
        eagerGc.cluster.link(A, B);
        eagerGc.cluster.link(B, C);
        eagerGc.cluster.link(A, C);
    }

    private long firstSeq(ReplicaId at, ReplicaId origin) {
        return eagerGc.cluster.get(at).reader().logExtent(origin).firstSeq();
    }

    @Test
    void deltasThatAllMembersHaveAreTrimmed() {
        three();
        eagerGc.like(A, "p", "x");
        eagerGc.settle();
        for (ReplicaId at : new ReplicaId[] {A, B, C}) {
            assertThat(eagerGc.cluster.get(at).reader().logExtent(A)).isEqualTo(LogExtent.NONE);
        }
        eagerGc.like(A, "p", "y");
        eagerGc.settle();
        assertThat(eagerGc.cluster.get(C).counterEntries("p").count()).isEqualTo(2);
        eagerGc.cluster.assertAgreement();
    }

    @Test
    void unreplicatedLocalDeltasAreRetainedBeyondTheLimits() {
        three();
        eagerGc.cluster.partition(A, B);
        eagerGc.cluster.partition(A, C);
        for (int i = 0; i < 5; i++) {
            eagerGc.like(A, "p", "u" + i);
            eagerGc.cluster.pass(10_000);
        }
        assertThat(firstSeq(A, A)).isEqualTo(1);
        eagerGc.cluster.link(A, B);
        eagerGc.settle();
        assertThat(eagerGc.cluster.get(B).counterEntries("p").count()).isEqualTo(5);
    }

    @Test
    void replicatedLocalDeltasAreTrimmedAtTheLimits() {
        three();
        eagerGc.cluster.partition(A, C);
        eagerGc.cluster.partition(B, C);
        eagerGc.like(A, "p", "x");
        eagerGc.settle();
        assertThat(firstSeq(A, A)).isZero();
        assertThat(firstSeq(B, A)).isZero();
    }

    @Test
    void deltasAreRetainedForEventConsumers() {
        eagerGc =
                new EagerGcCluster(new RetentionSettings(0, 0, 1 << 20, HOUR_MILLIS, 1), SnapshotSettings.STANDARD, 0);
        three();
        eagerGc.like(A, "p", "x");
        eagerGc.settle();
        assertThat(firstSeq(A, A)).isEqualTo(1);
        assertThat(firstSeq(B, A)).isEqualTo(1);
        eagerGc.cluster.pass(HOUR_MILLIS);
        assertThat(firstSeq(A, A)).isZero();
        assertThat(firstSeq(B, A)).isZero();
    }

    /** An import needs no timestamp from the hybrid clock, which is zero at first and old after a long stop. */
    @Test
    void aDeltaIsAsOldAsItsCommitAlthoughTheHybridClockIsOlder() {
        eagerGc =
                new EagerGcCluster(new RetentionSettings(0, 0, 1 << 20, HOUR_MILLIS, 1), SnapshotSettings.STANDARD, 0);
        eagerGc.add(A);
        RegisterKey key = Steps.like("p", "x").key();
        eagerGc.cluster.step(A, new Input.LocalWrite(new Input.BackdatedWrite(key, 1, HybridTimestamp.ofMicros(1))));
        eagerGc.settle();
        assertThat(firstSeq(A, A)).isEqualTo(1);
        eagerGc.cluster.pass(HOUR_MILLIS);
        assertThat(firstSeq(A, A)).isZero();
    }

    @Test
    void deltasThatAMemberLacksAreRetainedWithinLimits() {
        eagerGc =
                new EagerGcCluster(new RetentionSettings(1 << 20, HOUR_MILLIS, 0, 0, 1), SnapshotSettings.STANDARD, 0);
        three();
        eagerGc.cluster.partition(A, C);
        eagerGc.cluster.partition(B, C);
        eagerGc.like(A, "p", "x");
        eagerGc.settle();
        assertThat(firstSeq(A, A)).isEqualTo(1);
        assertThat(firstSeq(B, A)).isEqualTo(1);
        eagerGc.cluster.pass(HOUR_MILLIS);
        assertThat(firstSeq(B, A)).isZero();
    }

    @Test
    void oldestDeltasAreTrimmedBeyondTheLimits() {
        eagerGc = new EagerGcCluster(
                new RetentionSettings(300, HOUR_MILLIS, 300, HOUR_MILLIS, 1), SnapshotSettings.STANDARD, 0);
        three();
        eagerGc.cluster.partition(A, C);
        eagerGc.cluster.partition(B, C);
        for (int i = 0; i < 20; i++) {
            eagerGc.like(A, "p", "u" + i);
        }
        eagerGc.settle();
        assertThat(firstSeq(A, A)).isBetween(2L, 20L);
        assertThat(eagerGc.cluster.get(A).reader().logExtent(A).bytes()).isLessThanOrEqualTo(300);
    }

    /** The peer's log is equally long but on another branch, so the local deltas may exist only here. */
    @Test
    void peerPositionInAForkedLogDoesNotTrimLocalDeltas() {
        TestReplica a = eagerGc.add(A);
        a.step(
                Steps.at(1),
                new Input.MembersUpdate(
                        MemberTable.EMPTY.with(A, ClusterMember.UNKNOWN).with(B, ClusterMember.UNKNOWN)),
                new Input.PeerUp(B, Steps.view(VersionVector.EMPTY)),
                Steps.like("p", "x"));
        LogPosition own = a.reader().state().applied().of(A);
        Input contradicts = new Input.Received(
                B, new Message.Ack(VersionVector.EMPTY.with(A, new LogPosition(1, own.chain() + 1))));
        a.step(Steps.at(2), contradicts, new Input.Tick());
        assertThat(firstSeq(A, A)).isEqualTo(1);
        a.step(Steps.at(10_000), contradicts, new Input.Tick());
        assertThat(firstSeq(A, A)).isEqualTo(1);
        a.step(
                Steps.at(20_000),
                new Input.Received(B, new Message.Ack(VersionVector.EMPTY.with(A, own))),
                new Input.Tick());
        assertThat(firstSeq(A, A)).isZero();
    }
}
