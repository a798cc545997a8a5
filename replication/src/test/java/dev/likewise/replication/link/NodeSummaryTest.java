package dev.likewise.replication.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.RunHistory;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.link.DecisionTable.Lineage;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.store.ForkTips;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The lineage of two nodes, and which of them is advised to join the other. */
class NodeSummaryTest {
    private static final String ADDRESS = "us:7";
    private static final ReplicaId LOST = ReplicaId.parse("us/n/1");
    private static final ReplicaId NEW = ReplicaId.parse("us/n/3");
    private static final ReplicaId EU = ReplicaId.parse("eu/n/1");
    private static final VersionVector SHARED = VersionVector.EMPTY.with(LOST, new LogPosition(1, 1));
    private static final VersionVector OWN = VersionVector.EMPTY.with(NEW, new LogPosition(1, 1));
    private static final MemberTable MEMBERS =
            MemberTable.EMPTY.foundedBy(EU).with(LOST, new ClusterMember(1, List.of(ADDRESS), List.of(), false));
    private static final RunHistory FIRST_RUN = RunHistory.NONE.then(1, new HybridTimestamp(10));
    private static final NodeSummary SURVIVOR = complete(EU, MEMBERS, SHARED, VersionVector.EMPTY);

    private static NodeSummary complete(
            ReplicaId id, MemberTable members, VersionVector applied, VersionVector purged) {
        return new NodeSummary(id, members, List.of(new PeerView(applied, purged, HybridTimestamp.ZERO)), false);
    }

    /** The member with the runs 1 and 2, the latter of which began on a store whose clock read {@code start}. */
    private static NodeSummary restartedAt(long start) {
        return complete(
                LOST,
                MEMBERS.withRuns(LOST, FIRST_RUN.then(2, new HybridTimestamp(start))),
                SHARED,
                VersionVector.EMPTY);
    }

    /** A peer that has heard from the member's first run until the time 50. */
    private static NodeSummary witness() {
        PeerView view = new PeerView(
                SHARED,
                VersionVector.EMPTY,
                HybridTimestamp.ZERO,
                false,
                VersionVector.EMPTY,
                ForkTips.NONE,
                Set.of(),
                false,
                Set.of(),
                Map.of(LOST, new HybridTimestamp(50)));
        return new NodeSummary(EU, MEMBERS.withRuns(LOST, FIRST_RUN), List.of(view), false);
    }

    @Test
    void storeWithTheLatestStateIsTheMember() {
        assertThat(witness().lineageOf(restartedAt(50))).isEqualTo(Lineage.SAME);
        assertThat(restartedAt(50).lineageOf(witness())).isEqualTo(Lineage.SAME);
    }

    @Test
    void olderStoreIsACopyAndOnlyItIsAdvisedToJoin() {
        NodeSummary copy = restartedAt(49);

        assertThat(witness().lineageOf(copy)).isEqualTo(Lineage.COPY);
        assertThat(copy.lineageOf(witness())).isEqualTo(Lineage.COPY);
        assertThat(copy.shouldJoin(witness())).isTrue();
        assertThat(witness().shouldJoin(copy)).isFalse();
    }

    @Test
    void unrelatedClusterWithTheSameNamesIsAnotherCluster() {
        NodeSummary staging = complete(NEW, MemberTable.EMPTY.foundedBy(NEW), OWN, OWN);

        assertThat(SURVIVOR.lineageOf(staging)).isEqualTo(Lineage.OTHER_CLUSTER);
        assertThat(SURVIVOR.shouldJoin(staging)).isFalse();
    }

    @Test
    void restoredCopyIsAdvisedToJoinUnlessOnlyItWouldLoseRemovals() {
        VersionVector both = VersionVector.merge(SHARED, OWN);
        NodeSummary purged = complete(NEW, MEMBERS.foundedBy(NEW), both, OWN);

        assertThat(complete(NEW, MEMBERS.foundedBy(NEW), both, VersionVector.EMPTY)
                        .shouldJoin(SURVIVOR))
                .isTrue();
        assertThat(purged.shouldJoin(SURVIVOR)).isFalse();
        assertThat(SURVIVOR.shouldJoin(purged)).isFalse();
    }
}
