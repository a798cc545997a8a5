package dev.likewise.node.runtime.audit;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.Replica;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.ShardView.PeerProgress;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.CommitBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Real replicas on an in-memory store. Every delivered input is processed immediately. */
final class FakeAuditedNode {
    static final ReplicaId SELF = ReplicaId.of("us", "us-1", "0a");
    static final ReplicaId OTHER = ReplicaId.of("eu", "eu-1", "0b");

    private static final long START_MICROS = 1_700_000_000_000_000L;

    final MemoryNodeStore store = MemoryNodeStore.create(4);

    private final List<Replica> replicas = new ArrayList<>();
    volatile boolean deaf;
    volatile double indexSample = 1;
    volatile MemberTable members = MemberTable.EMPTY.with(SELF, ClusterMember.UNKNOWN);
    private long ticks;

    FakeAuditedNode() {
        restart();
    }

    /** Recreates the replicas, so that they see what was written directly to the store. */
    void restart() {
        replicas.clear();
        for (int shard = 0; shard < store.shards(); shard++) {
            replicas.add(new Replica(
                    ReplicaSettings.STANDARD, SELF, shard, members, store.shard(shard), StartMode.INITIALIZED));
        }
    }

    /** Likes a post. */
    void like(String post, String user) {
        RegisterKey key = RegisterKey.like(post, user);
        step(placement().shardOf(key), new Input.LocalWrite(key, true, HybridTimestamp.ZERO, 0));
    }

    void write(RegisterKey key, RegisterMutator change) {
        step(placement().shardOf(key), new Input.LocalWrite(key, true, HybridTimestamp.ZERO, 0, Optional.of(change)));
    }

    synchronized void step(int shard, Input input) {
        ticks++;
        StepOutcome outcome = replicas.get(shard).step(new Now(START_MICROS + 1_000 * ticks, ticks), List.of(input));
        outcome.commit().ifPresent(commit -> store.commit(List.of(commit)));
    }

    /** Changes a key's shard directly in the store, bypassing the replica. */
    CommitBuilder draft(RegisterKey key) {
        return CommitBuilder.of(store, placement().shardOf(key));
    }

    ShardPlacement placement() {
        return new ShardPlacement(4, 1);
    }

    AuditedNode parts() {
        return new AuditedNode(
                SELF,
                placement(),
                () -> store,
                () -> members,
                this::peers,
                () -> indexSample,
                pace -> true,
                this::deliver);
    }

    private synchronized Map<ReplicaId, PeerProgress> peers(int shard) {
        return replicas.get(shard).view().peers();
    }

    private void deliver(int shard, Input repair) {

        if (!deaf) {
            step(shard, repair);
        }
    }
}
