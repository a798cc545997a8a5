package dev.likewise.replication.stability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.memory.MemoryNodeStore.MemoryFaults;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.stability.Stability.MemberReport;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.ShardState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The cut is the fifth delta of this node's log, in a cluster with one other member. */
class CausalBarrierTest {
    private static final ReplicaId SELF = ReplicaId.of("us", "us-1", "1");
    private static final ReplicaId PEER = ReplicaId.of("eu", "eu-1", "1");
    private static final MemberTable MEMBERS =
            MemberTable.EMPTY.with(SELF, ClusterMember.UNKNOWN).with(PEER, ClusterMember.UNKNOWN);
    private static final VersionVector CUT = has(5, 0);

    private CausalBarrier barrier;
    private long ticks;

    @BeforeEach
    void takeCut() {
        MemoryNodeStore store = MemoryNodeStore.create(1, MemoryFaults.NONE);
        ShardState state = ShardState.EMPTY.with(CUT, HybridTimestamp.ZERO);
        store.commit(List.of(new Commit(0, List.of(), Map.of(), List.of(), state)));
        barrier = new CausalBarrier(store);
    }

    private static VersionVector has(long own, long peers) {
        return VersionVector.of(Map.of(SELF, new LogPosition(own, own), PEER, new LogPosition(peers, peers)));
    }

    private MemberReport report(VersionVector applied) {
        return new MemberReport(
                ++ticks, false, List.of(new PeerView(applied, VersionVector.EMPTY, HybridTimestamp.ZERO)));
    }

    private static Stability stability(VersionVector own, Set<String> unmet, Map<ReplicaId, MemberReport> reports) {
        ShardView view =
                new ShardView(0, own, VersionVector.EMPTY, HybridTimestamp.ZERO, HybridTimestamp.ZERO, Map.of(), 0);
        return new Stability(SELF, MEMBERS, List.of(view), unmet, reports);
    }

    private Set<ReplicaId> awaited(VersionVector own, MemberReport report) {
        return barrier.awaited(stability(own, Set.of(), Map.of(PEER, report)));
    }

    @Test
    void passesWithTheSecondReportThatIncludesTheCut() {
        assertThat(barrier.awaited(stability(CUT, Set.of(), Map.of()))).containsExactly(PEER);
        assertThat(awaited(CUT, report(has(4, 0)))).containsExactly(PEER);
        MemberReport first = report(CUT);
        assertThat(awaited(CUT, first)).containsExactly(PEER);
        assertThat(awaited(CUT, first)).containsExactly(PEER);

        assertThat(awaited(CUT, report(CUT))).isEmpty();
    }

    @Test
    void passesAlthoughTheMemberStaysAheadOfThisNode() {
        awaited(CUT, report(has(5, 1)));
        assertThat(awaited(has(5, 1), report(has(5, 2)))).containsExactly(PEER);

        assertThat(awaited(has(5, 2), report(has(5, 3)))).isEmpty();
    }

    @Test
    void doesNotWaitForDeltasThatARollbackHasErased() {
        awaited(CUT, report(has(5, 2)));
        awaited(has(5, 1), report(has(5, 2)));

        assertThat(awaited(has(5, 1), report(has(5, 1)))).isEmpty();
    }

    @Test
    void anotherBranchOfTheSameLengthIsNotTheCut() {
        VersionVector branch = CUT.with(SELF, new LogPosition(5, 99));
        awaited(CUT, report(branch));

        assertThat(awaited(CUT, report(branch))).containsExactly(PEER);
    }

    @Test
    void ignoresAMemberThatMayStillAcceptDeltasOfARetiredReplica() {
        awaited(CUT, report(CUT));

        assertThat(awaited(CUT, new MemberReport(++ticks, true, report(CUT).shards())))
                .containsExactly(PEER);
    }

    @Test
    void waitsForAMemberThatHasNotMetAllItsPeers() {
        PeerView view = report(CUT).shards().get(0).withMembership(Set.of(), false);
        awaited(CUT, new MemberReport(++ticks, false, List.of(view)));
        Stability now = stability(CUT, Set.of(), Map.of(PEER, new MemberReport(++ticks, false, List.of(view))));

        assertThat(barrier.awaited(now)).containsExactly(PEER);
        assertThat(now.mayKnowOtherMembers()).containsExactly(PEER.toString());
    }

    @Test
    void waitsForThisNodeUntilTheCutIsDurableAndAllPeersAreMet() {
        awaited(CUT, report(CUT));
        Stability unmet = stability(CUT, Set.of("ap-1:7090"), Map.of(PEER, report(CUT)));

        assertThat(awaited(has(4, 0), report(CUT))).contains(SELF);
        assertThat(barrier.awaited(unmet)).containsExactly(SELF);
        assertThat(unmet.unreachable()).containsExactly("ap-1:7090");
    }
}
