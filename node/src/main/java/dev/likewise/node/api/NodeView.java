package dev.likewise.node.api;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ShardView;
import java.util.List;
import java.util.Optional;

/** The state of a node, for the admin port and for readers. Safe for all threads; only {@link #digests} blocks. */
public interface NodeView {
    String cluster();

    ReplicaId self();

    ShardPlacement placement();

    /** Why the node does not take reads and writes; empty if it does. Does not depend on peers. */
    Optional<String> notReady();

    /** Why the node does not serve reads; empty if it does. Does not depend on writes or links. */
    Optional<String> notReadable();

    /** Problems that an operator must solve although the node is ready. Each sentence says what to do. */
    List<String> warnings();

    /** Whether the node is new and still fetches the cluster's data. */
    boolean isJoining();

    /** The largest age of a late tap, in milliseconds. */
    long tapAgeLimitMillis();

    Freshness freshness();

    MemberTable members();

    List<PeerStatus> peers();

    /** The durable views of all shards, by number. */
    List<ShardView> shards();

    /** Digests of all shards, by number. Reads the whole store and may take seconds. */
    List<ShardDigest> digests();

    /**
     * Digests of one shard: an entry of {@code /v1/admin/state}. Nodes with equal vectors have equal digests.
     *
     * @param vector the records that were applied at the moment of the digests, or just before
     * @param edges SHA-256, in hex, of the canonical bytes of all registers that are present or have credits, by key
     * @param columns SHA-256, in hex, of the canonical bytes of all columns, by subject
     * @param registers how many registers the digest covers
     */
    record ShardDigest(int shard, VersionVector vector, String edges, String columns, long registers) {}
}
