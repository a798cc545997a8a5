package dev.likewise.replication.feed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.feed.ClusterReader.ChangeBatch;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.memory.MemoryNodeStore.MemoryFaults;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.DeltaBuilder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterReaderTest {
    private static final ReplicaId SELF = ReplicaId.parse("us/us-1/a");
    private static final ReplicaId REMOTE = ReplicaId.parse("eu/eu-1/a");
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
}
