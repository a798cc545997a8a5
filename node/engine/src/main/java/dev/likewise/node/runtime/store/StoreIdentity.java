package dev.likewise.node.runtime.store;

import dev.likewise.crdt.ByteReader;
import dev.likewise.crdt.ByteWriter;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;

/**
 * The cluster and replica that a store belongs to. Only {@link RocksNodeStore#reassignTo} changes it.
 *
 * @param cluster the cluster's name
 * @param placement the cluster's shards and spread
 * @param replica the owner of the store
 */
public record StoreIdentity(String cluster, ShardPlacement placement, ReplicaId replica) {
    private static final int VERSION = 1;

    public StoreIdentity {
        if (cluster.isEmpty()) {
            throw new IllegalArgumentException("cluster: '' (expected: a name)");
        }
    }

    /** Version (1 byte), cluster (string), shards and spread (varints), replica (string). */
    byte[] toBytes() {
        return new ByteWriter(Keys.CAPACITY)
                .u8(VERSION)
                .text(cluster)
                .varint(placement.shards())
                .varint(placement.spread())
                .text(replica.toString())
                .toBytes();
    }

    /** Reads the bytes of {@link #toBytes}; throws {@link IllegalArgumentException} if they are damaged or null. */
    static StoreIdentity of(byte[] bytes) {
        if (bytes == null) {
            throw new IllegalArgumentException("its identity is missing");
        }
        ByteReader in = new ByteReader(bytes);
        int version = in.u8();
        if (version != VERSION) {
            throw new IllegalArgumentException("version " + version + " (expected: " + VERSION + ")");
        }
        String cluster = in.text();
        ShardPlacement placement = new ShardPlacement(in.smallVarint(), in.smallVarint());
        ReplicaId replica = ReplicaId.parse(in.text());
        in.end();
        return new StoreIdentity(cluster, placement, replica);
    }
}
