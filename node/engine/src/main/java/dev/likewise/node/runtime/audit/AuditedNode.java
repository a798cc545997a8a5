package dev.likewise.node.runtime.audit;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.runtime.disk.ActiveStore;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.ShardView.PeerProgress;
import dev.likewise.replication.store.NodeStore;
import java.io.IOException;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The parts of a node that audits use. All are thread-safe and, except for {@code files}, non-blocking.
 *
 * @param self its replica
 * @param placement maps keys to shards
 * @param store the current store; after a disk failure it is closed and replaced
 * @param members all replicas known to the node
 * @param peers for a shard, what each peer has applied
 * @param indexSample the fraction of the element index that a background round checks, up to 1
 * @param files verifies the checksums of the store's files
 * @param repairs delivers repairs to a shard's replica
 */
public record AuditedNode(
        ReplicaId self,
        ShardPlacement placement,
        Supplier<NodeStore> store,
        Supplier<MemberTable> members,
        IntFunction<Map<ReplicaId, PeerProgress>> peers,
        DoubleSupplier indexSample,
        FileCheck files,
        Repairs repairs) {

    /** Returns the parts of a running node. */
    public static AuditedNode of(ShardPlacement placement, Engine engine, ActiveStore store) {
        return new AuditedNode(
                engine.self(),
                placement,
                engine::store,
                engine::members,
                shard -> engine.views().get(shard).peers(),
                () -> store.current().load().auditSample(),
                pace -> store.current().files().verify(pace),
                engine::deliver);
    }

    /** Whether another active member has a copy of the registers, even if it is unreachable now. */
    boolean hasPeers() {
        return !members.get().active().stream().allMatch(self::equals);
    }

    /** Reads all files, passes the size of each read to {@code pace}, and reports any damage to the node. */
    public interface FileCheck {
        boolean areIntact(IntConsumer pace) throws IOException;
    }

    /** Delivers repairs to a shard. */
    public interface Repairs {
        void deliver(int shard, Input repair);
    }
}
