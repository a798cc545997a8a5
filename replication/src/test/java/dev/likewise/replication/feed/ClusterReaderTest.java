package dev.likewise.replication.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.feed.ClusterPosition.OriginPosition;
import dev.likewise.replication.feed.ClusterReader.ChangeBatch;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.memory.MemoryNodeStore.MemoryFaults;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.stability.Stability;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.ForkTips;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.DeltaBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ClusterReaderTest {
    private static final ReplicaId SELF = ReplicaId.parse("us/us-1/a");
    private static final ReplicaId REMOTE = ReplicaId.parse("eu/eu-1/a");
    private static final ReplicaId UNKNOWN = ReplicaId.of("ap", "ap-1", "1");
    private static final Subject POST = Subject.post("sunrise");

    /** A sibling can relay a delta before it reports the member that wrote it. */
    @Test
    void cursorIsAcceptedIfItsOnlyOriginIsNotYetAKnownMember() {
        HybridTimestamp time = HybridTimestamp.ofMicros(1);
        DeltaBuilder builder = new DeltaBuilder(REMOTE);
        builder.reserveEntry(POST, 0);
        StoredDelta delta = builder.seal(1, 0, time, Map.of(POST, PnVector.of(REMOTE, new CounterEntry(1, 0))));
        ShardState state = ShardState.EMPTY.with(VersionVector.EMPTY.with(REMOTE, delta.position()), time);
        MemoryNodeStore store = MemoryNodeStore.create(1, MemoryFaults.NONE);
        store.commit(List.of(new Commit(0, List.of(), Map.of(), List.of(delta), state)));
        ShardView view = new ShardView(0, state.applied(), state.purged(), state.horizon(), time, Map.of(), 0);
        ClusterReader reader = new ClusterReader(SELF, MemberTable.EMPTY, List.of(store.shard(0)), List.of(view));

        ChangeBatch first = reader.page(ClusterPosition.START, 10);
        ChangeBatch second = reader.page(reader.checkpoint(first.next()), 10);

        assertThat(first.subjects()).containsExactly(POST);
        assertThat(second.subjects()).isEmpty();
    }

    @Test
    void onlyTheIssuingClusterAcceptsACursor() {
        MemberTable own = MemberTable.EMPTY.foundedBy(REMOTE);
        ClusterPosition position = cursor(Set.of(REMOTE), Set.of());
        byte[] cursor = reader(own).encode(position);

        assertThat(reader(own.withRetired(REMOTE)).decode(ByteBuffer.wrap(cursor)))
                .isEqualTo(position);
        for (MemberTable other : List.of(MemberTable.EMPTY, MemberTable.EMPTY.foundedBy(SELF), own.foundedBy(SELF))) {
            assertThatThrownBy(() -> reader(other).decode(ByteBuffer.wrap(cursor)))
                    .isInstanceOf(ClusterReader.WrongClusterException.class)
                    .hasMessageContainingAll(
                            own.cluster().toString(), other.cluster().toString());
        }
    }

    private static ClusterReader reader(MemberTable members) {
        return new ClusterReader(
                SELF,
                members,
                List.of(MemoryNodeStore.create(1, MemoryFaults.NONE).shard(0)),
                List.of());
    }

    @Test
    void exportDoesNotWaitForAMemberThatOnlyRetiredReplicasHaveMet() {
        ClusterPosition cursor = cursor(Set.of(REMOTE, UNKNOWN), Set.of());

        assertThat(awaitedBeforeExport(cursor, ClusterMember.UNKNOWN.asRetired(), VersionVector.EMPTY))
                .isEmpty();
        assertThat(awaitedBeforeExport(cursor, ClusterMember.UNKNOWN, VersionVector.EMPTY))
                .contains("the writes of a member that it has not met");
    }

    @Test
    void exportWaitsForAMemberThatMayHaveAClosedLogWhichThisNodeDoesNotKnow() {
        assertThat(awaitedBeforeExport(
                        cursor(Set.of(REMOTE), Set.of(UNKNOWN)), ClusterMember.UNKNOWN, VersionVector.EMPTY))
                .hasValueSatisfying(awaited -> assertThat(awaited).startsWith(REMOTE.toString()));
    }

    @Test
    void exportWaitsForAMemberThatMayHaveTheBranchWhichTheConsumerHasRead() {
        SortedMap<Long, List<OriginPosition>> open = new TreeMap<>();
        open.put(ClusterPosition.hash(REMOTE), List.of(new OriginPosition(1, (char) 1)));
        VersionVector otherBranch = VersionVector.EMPTY.with(REMOTE, new LogPosition(1, 2));

        assertThat(awaitedBeforeExport(
                        new ClusterPosition(open, new TreeSet<>(), 0), ClusterMember.UNKNOWN, otherBranch))
                .hasValueSatisfying(awaited -> assertThat(awaited).startsWith(REMOTE.toString()));
    }

    @Test
    void exportWaitsForARetirementUntilNewerReportsDenyIt() {
        HybridTimestamp closedAt = HybridTimestamp.ofMicros(1_000);
        ClusterPosition cursor = new ClusterPosition(
                new TreeMap<>(), cursor(Set.of(), Set.of(REMOTE)).closed(), 0, closedAt, HighWaterMarks.NONE);

        assertThat(awaitedBeforeExport(cursor, ClusterMember.UNKNOWN, VersionVector.EMPTY, Map.of(REMOTE, closedAt)))
                .contains("the retirement of " + REMOTE);
        assertThat(awaitedBeforeExport(
                        cursor, ClusterMember.UNKNOWN, VersionVector.EMPTY, Map.of(REMOTE, closedAt.next())))
                .isEmpty();
    }

    /** Returns a cursor at the start of the open logs. */
    private static ClusterPosition cursor(Set<ReplicaId> open, Set<ReplicaId> closed) {
        SortedMap<Long, List<OriginPosition>> positions = new TreeMap<>();
        open.forEach(origin -> positions.put(ClusterPosition.hash(origin), List.of(OriginPosition.NONE)));
        return new ClusterPosition(
                positions,
                new TreeSet<>(closed.stream().map(ClusterPosition::hash).toList()),
                closed.size());
    }

    /** Asks a node that has no link to the only other member that it knows. */
    private static Optional<String> awaitedBeforeExport(
            ClusterPosition cursor, ClusterMember remote, VersionVector applied) {
        return awaitedBeforeExport(cursor, remote, applied, Map.of());
    }

    /** @param reportedAt when each connected member last reported */
    private static Optional<String> awaitedBeforeExport(
            ClusterPosition cursor,
            ClusterMember remote,
            VersionVector applied,
            Map<ReplicaId, HybridTimestamp> reportedAt) {
        Map<ReplicaId, Stability.MemberReport> reports = new TreeMap<>();
        reportedAt
                .keySet()
                .forEach(
                        member -> reports.put(member, new Stability.MemberReport(0, false, List.of(PeerView.NOTHING))));
        MemberTable members =
                MemberTable.EMPTY.with(SELF, ClusterMember.UNKNOWN).with(REMOTE, remote);
        List<ShardView> views = List.of(new ShardView(
                0,
                applied,
                VersionVector.EMPTY,
                HybridTimestamp.ZERO,
                HybridTimestamp.ZERO,
                reportedAt,
                0,
                false,
                ShardView.TombstoneGauges.NONE,
                VersionVector.EMPTY,
                ForkTips.NONE,
                members.retired().size(),
                ShardView.CellProgress.NONE,
                Map.of()));
        return new ClusterReader(
                        SELF,
                        members,
                        List.of(MemoryNodeStore.create(1, MemoryFaults.NONE).shard(0)),
                        views)
                .awaitedBeforeExport(cursor, new Stability(SELF, members, views, Set.of(), reports));
    }
}
