package dev.likewise.node.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.likewise.replication.region.Region.SiblingStatus;
import dev.likewise.replication.replica.ShardView.TombstoneGauges;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A summary of a node's state: the response of {@code /v1/admin/status}.
 *
 * @param clusterId the identity of the cluster's data; empty until an empty node has met or founded a cluster
 * @param cell empty if the cluster has no cell map
 * @param ready whether the node accepts reads and writes
 * @param reasons why the node is not ready
 * @param warnings problems that need an operator even though the node is ready
 * @param asOf the counts include all writes that any region acknowledged before this time, if one is known
 * @param behind the regions from which the node has not heard recently
 * @param stalenessMillis the age of the counts, by region
 * @param acks the {@code acks} setting
 * @param durability the durability that a write on this node can currently expect, if it is acknowledged
 * @param siblings the other nodes of the region whose link is up
 * @param unsentDeltas this node's deltas that no peer has acknowledged
 * @param pendingShards shards that are waiting for a snapshot or finishing work after a restart
 * @param tombstones totals over all shards
 */
public record NodeStatus(
        String cluster,
        @JsonInclude(NON_EMPTY) String clusterId,
        @JsonInclude(NON_EMPTY) String cell,
        String region,
        String node,
        String replica,
        String version,
        Instant startedAt,
        long uptimeMillis,
        boolean ready,
        List<String> reasons,
        List<String> warnings,
        int shards,
        int spread,
        Optional<Instant> asOf,
        List<String> behind,
        Map<String, Long> stalenessMillis,
        Links peers,
        MemberList members,
        String acks,
        String durability,
        List<SiblingStatus> siblings,
        long unsentDeltas,
        long pendingShards,
        TombstoneGauges tombstones,
        Audits.Summary audit) {
    /** The number of links in each state. */
    public record Links(long up, long down, long rejected) {}

    /** The numbers of active and retired replicas. */
    public record MemberList(long active, long retired) {}

    /**
     * A current or former cluster member, as one node sees it: an entry of {@code /v1/admin/members}.
     *
     * @param replica its replica id
     * @param gossip its addresses for peers
     * @param http its URLs for clients
     */
    public record MemberStatus(
            String replica,
            String region,
            String node,
            String incarnation,
            List<String> gossip,
            List<String> http,
            boolean retired) {}
}
