package dev.likewise.node.audit;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.ShardView.PeerProgress;
import dev.likewise.replication.store.NodeStore;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The parts of a node that audits use. All are safe for all threads and do not block.
 *
 * @param self its replica
 * @param placement the shards of all keys
 * @param store the current store; after a disk failure another store replaces it and the old one is closed
 * @param members all replicas that the node knows
 * @param peers for a shard, what each peer has applied
 * @param repairs takes repairs for the replica of a shard
 */
public record AuditedNode(
        ReplicaId self,
        ShardPlacement placement,
        Supplier<NodeStore> store,
        Supplier<MemberTable> members,
        IntFunction<Map<ReplicaId, PeerProgress>> peers,
        Repairs repairs) {

    /** Takes repairs. */
    public interface Repairs {
        void deliver(int shard, Input repair);
    }
}
