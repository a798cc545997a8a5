package dev.likewise.node.api;

import dev.likewise.node.json.JsonText.Omit;
import dev.likewise.replication.region.Region.SiblingStatus;
import dev.likewise.replication.replica.ShardView.TombstoneGauges;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * A node on one screen: the answer of {@code /v1/admin/status}.
 *
 * @param cell empty if the cluster has no map of cells
 * @param ready whether the node takes reads and writes
 * @param reasons why the node is not ready
 * @param warnings problems that an operator must solve although the node is ready
 * @param asOf every region's acknowledged taps before this time are included in the counts
 * @param behind regions that the node heard nothing from lately
 * @param lagMillis age of the counts, by region
 * @param acks the setting: {@code region} or {@code node}
 * @param durability what a tap that this node writes now can expect: {@code region} or {@code node}
 * @param siblings the other nodes of the region whose link is up
 * @param unsentRecords own records that no peer confirmed
 * @param pendingShards shards that wait for a snapshot or finish the work of a restart
 * @param tombstones sums over all shards
 */
public record NodeStatus(
        String cluster,
        @Omit(when = "") String cell,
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
        Instant asOf,
        List<String> behind,
        Map<String, Long> lagMillis,
        Links peers,
        Members members,
        String acks,
        String durability,
        List<SiblingStatus> siblings,
        long unsentRecords,
        long pendingShards,
        TombstoneGauges tombstones,
        Audits.Summary audit) {
    /** Numbers of links, by state. */
    public record Links(long up, long down, long refused) {}

    /** Numbers of replicas. */
    public record Members(long active, long retired) {}

    /**
     * A replica that is or was a member of the cluster, as a node knows it: an entry of {@code /v1/admin/members}.
     *
     * @param replica its id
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
