package dev.likewise.client;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.UserRange;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * The values of {@link AdminClient}. Sentences in them are meant for people, and may change. If a newer node reports a
 * state that an enum lacks, it is read as one that claims no success, such as {@link Level#WARNING}.
 */
public final class Admin {
    private Admin() {}

    /** The state of whichever server listens on an admin port. */
    public sealed interface ServerStatus {}

    /**
     * The state of one node.
     *
     * @param clusterId the identity of the cluster's data; empty until the node has met or founded a cluster
     * @param reasons why it is not ready
     * @param asOf it has the writes of all regions up to this time; empty if it knows no such time
     * @param behind the regions whose writes are late
     * @param durability what a write can expect now
     * @param stalenessMs the age of the counts, by region
     * @param acks the durability that the node's settings ask for
     * @param siblings the other nodes of the region whose link is up
     * @param unsentDeltas the node's deltas that no peer has acknowledged
     * @param pendingShards the shards that await a snapshot, or are finishing work after a restart
     */
    public record NodeStatus(
            String cluster,
            Optional<String> clusterId,
            Optional<String> cell,
            String region,
            String node,
            String replica,
            String version,
            Instant startedAt,
            long uptimeMs,
            boolean ready,
            List<String> reasons,
            List<String> warnings,
            Optional<Instant> asOf,
            List<String> behind,
            Durability durability,
            Map<String, Long> stalenessMs,
            Durability acks,
            MemberCounts members,
            List<Sibling> siblings,
            long unsentDeltas,
            long pendingShards,
            Tombstones tombstones,
            AuditSummary audit)
            implements ServerStatus {
        /** Whether some member's writes of the last ten seconds or more may be missing, as during an outage. */
        public boolean lacksWrites() {
            Instant now = startedAt.plusMillis(uptimeMs);
            return !behind.isEmpty()
                    || asOf.map(time -> time.plusSeconds(10).isBefore(now)).orElse(true);
        }
    }

    /** The numbers of active and retired replicas. */
    public record MemberCounts(long active, long retired) {}

    /** Another node of the same region. */
    public record Sibling(String replica, boolean serving, boolean inSync) {}

    /** The numbers of a node's tombstones. The credited ones are among the live ones. */
    public record Tombstones(long live, long credited, long purged) {}

    /** The posts with unrepaired errors, and the time since which everything has been audited. */
    public record AuditSummary(long driftPosts, Optional<Instant> checkedAt, boolean running) {}

    /**
     * The state of a gateway.
     *
     * @param healthy whether it can write to all cells, has no failing worker, and shares the settings of its nodes
     * @param reasons why it is not ready
     * @param mapVersion 0 if it has no cell map
     */
    public record GatewayStatus(
            String gateway,
            String region,
            boolean ready,
            boolean healthy,
            List<String> reasons,
            List<String> cellsNotReached,
            List<String> readOnlyCells,
            List<String> workerFailures,
            List<String> budgetWarnings,
            List<String> settingMismatches,
            long mapVersion,
            List<CellLinks> cells)
            implements ServerStatus {}

    /** A gateway's links to a cell, which owns a share of all users from 0 to 1. */
    public record CellLinks(String name, String clusterId, double share, List<CellLink> links) {}

    /** A gateway's link to a node. The issue, if not empty, says why it is down or why the node rejects writes. */
    public record CellLink(String url, String region, String node, boolean up, String issue) {}

    /** A few of a node's metrics. Durations are means since its start, and what it has not measured is empty. */
    public record Stats(
            OptionalDouble commitSeconds,
            OptionalDouble syncSeconds,
            OptionalLong logBytes,
            OptionalLong diskFreeBytes,
            OptionalLong liveSockets) {}

    /** The digests of a node's shards, which are incomplete while it is joining. */
    public record Digests(String replica, Optional<String> clusterId, boolean joining, List<ShardDigest> shards) {}

    /** The digests of a shard, which are equal on nodes that have converged, and its number of registers. */
    public record ShardDigest(String registersDigest, String counterEntriesDigest, long registers) {}

    /** One node's assessment of its cluster, with the most severe issue first. */
    public record Health(
            String seenBy,
            Level level,
            Danger danger,
            String headline,
            String data,
            List<Issue> issues,
            List<NodeHealth> nodes) {}

    /** A member, whether the assessment includes its own report, and the URL of its admin port if that is known. */
    public record NodeHealth(String node, String replica, boolean reporting, String admin) {}

    /**
     * A health issue.
     *
     * @param alert the name of the Prometheus alert; empty if there is none
     * @param data the impact on the data
     * @param runbook the anchor of its section in the runbooks
     */
    public record Issue(
            String alert,
            Level level,
            List<String> nodes,
            String summary,
            String detail,
            String data,
            String advice,
            List<Step> steps,
            String runbook) {}

    /** A command for a POSIX shell, with where and why to run it. */
    public record Step(String what, String command) {}

    /** The severity of a health issue. */
    public enum Level {
        HEALTHY,
        @JsonEnumDefaultValue
        WARNING,
        CRITICAL
    }

    /** Whether data is safe, is in an unknown state, could be lost with one more failure, or is wrong. */
    public enum Danger {
        SAFE,
        @JsonEnumDefaultValue
        UNKNOWN,
        AT_RISK,
        DAMAGED
    }

    /**
     * A cluster member.
     *
     * @param replica the id of the node's copy of the data, which changes when its disk is replaced
     * @param http the URLs of its public port
     */
    public record Member(
            String replica, String region, String node, List<String> gossip, List<String> http, boolean retired) {}

    /**
     * A link to another node, with its replication lag.
     *
     * @param replica the peer's id, or its address while that is unknown
     * @param reason why the link is not up
     * @param version the peer's release; empty unless the link is up
     * @param protocol the negotiated protocol version; 0 unless the link is up
     * @param roundTripUs negative while it is unknown
     * @param clockOffsetUs the peer's clock minus this node's
     */
    public record Peer(
            String replica,
            String region,
            String address,
            LinkState state,
            String reason,
            String version,
            int protocol,
            long lagDeltas,
            double lagSeconds,
            long roundTripUs,
            long clockOffsetUs,
            long bytesIn,
            long bytesOut) {
        /** Returns whether the link is up. */
        public boolean isUp() {
            return state == LinkState.UP;
        }

        /** Returns whether the peer's id is known. The lag of a peer that has never connected is unknown. */
        public boolean isIdentified() {
            return replica.contains("/");
        }
    }

    /** The state of a link. */
    public enum LinkState {
        UP,
        @JsonEnumDefaultValue
        DOWN,
        REJECTED
    }

    /**
     * A node's cell, and the cell map.
     *
     * @param range the users whose writes the node accepts
     * @param cells empty if the cluster is not a cell
     * @param outdated why gateways do not use the node's copy of the cell's data; empty if they do
     */
    public record Cells(
            String cell,
            UserRange range,
            boolean splitting,
            long version,
            List<CellMap.CellAssignment> cells,
            String outdated) {
        /** Returns whether the node's cluster has a cell map. */
        public boolean hasMap() {
            return version > 0;
        }

        /** Returns the map that the entries form. */
        public CellMap map() {
            return CellMap.of(cells);
        }
    }

    /**
     * The writes for other cells' users that the recovery of a cell has found.
     *
     * @param importable the number of lines in {@code file}, a path on the node
     * @param other the number of writes that no import can express, which {@code report} lists
     * @param imported the number of rows that were deleted unsaved, because they came from an import
     * @param asOf the time of the oldest write; empty if nothing was saved
     */
    public record SavedWrites(long importable, long other, long imported, String file, String report, String asOf) {}

    /**
     * The result of searching a node for erased ids.
     *
     * @param quarantined the number of quarantined stores on the node, which are neither erased nor searched
     * @param scrubBy when removed rows will have left the store's files
     */
    public record ErasureAudit(List<ErasureTraces> erasures, int quarantined, Instant scrubBy) {}

    /** What a node still stores of an erased id. */
    public record ErasureTraces(String proof, ErasureState state, long likes, long rows) {}

    /** The stages of an erasure, which {@code docs/how-to/operate/erasure.md} explains. */
    public enum ErasureState {
        UNKNOWN,
        @JsonEnumDefaultValue
        OPEN,
        REMOVED,
        IN_FILES,
        GONE
    }

    /**
     * A retired replica.
     *
     * @param knownBy the other members that have confirmed it
     * @param safe whether the retirement would survive the loss of this node's disk
     */
    public record Retirement(String replica, List<String> knownBy, boolean safe) {}

    /**
     * A backup that a node offers.
     *
     * @param at when it started, by the node's clock
     * @param files in the order in which to copy them, so that only a complete copy has the last one
     */
    public record Backup(String id, String clusterId, String replica, Instant at, List<BackupFile> files) {}

    /** A file of a backup, named by its path in the backup's directory. */
    public record BackupFile(String name, long bytes, String sha256) {}

    /**
     * A check of counters against likes.
     *
     * @param detail why it has failed or stopped
     * @param drift the first 1,000 errors
     * @param inFlight the first 1,000 differences that deltas in flight can explain
     */
    public record Audit(
            String id,
            AuditState state,
            String detail,
            AuditProgress progress,
            AuditTotals totals,
            List<AuditedShard> shards,
            List<Finding> drift,
            List<Finding> inFlight) {
        /** Returns whether the audit has finished without finding an error. */
        public boolean isClean() {
            return state == AuditState.DONE && totals.drift == 0;
        }
    }

    /** How many shards and rows an audit has read. */
    public record AuditProgress(String phase, int shardsDone, int shards, long rows) {}

    /** A shard that an audit has read completely, with the sum of its base counts. */
    public record AuditedShard(int shard, long registers, long baseLikes) {}

    /** How many errors an audit has found and repaired, including those that it does not list. */
    public record AuditTotals(long driftPosts, long drift, long repaired, long inFlight) {}

    /** The state of an audit. */
    public enum AuditState {
        RUNNING,
        DONE,
        FAILED,
        @JsonEnumDefaultValue
        STOPPED
    }

    /**
     * An error that an audit has found.
     *
     * @param kind such as {@code own_entry}; {@code docs/openapi.yaml} lists all
     * @param of what is counted, such as {@code visible comments}; empty for likes
     * @param user the user whose list has a wrong row
     * @param replica the owner of a wrong counter entry
     */
    public record Finding(
            String kind,
            Optional<String> post,
            Optional<String> of,
            Optional<String> user,
            Optional<String> replica,
            long expected,
            long found,
            boolean repaired,
            String detail) {}

    /**
     * One user's data.
     *
     * @param records JSON objects, as {@code docs/openapi.yaml} describes them for {@code /v1/admin/users:export}
     * @param complete false if a node lacked recent writes of another one, or had unreadable rows
     */
    public record UserExport(List<String> records, boolean complete) {}

    /**
     * The progress of a split.
     *
     * @param step {@code none}, {@code handing-over}, {@code dropping}, {@code ending} or {@code aborting}
     * @param scanned the number of rows read in this step
     * @param idleSeconds how long no member has made progress
     */
    public record Split(String step, String from, String into, List<String> waitsFor, long scanned, long idleSeconds) {
        /** Returns whether a split or a recovery is in progress. */
        public boolean isRunning() {
            return !step.equals("none");
        }
    }

    /**
     * A fault in a link.
     *
     * @param direction {@code in}, {@code out} or {@code both}
     * @param loss the probability of packet loss, from 0 to 1
     * @param duration after which the link heals by itself
     */
    public record LinkFault(
            String direction,
            boolean partitioned,
            Optional<Duration> delay,
            Optional<Double> loss,
            Optional<Duration> duration) {
        /** A network partition. */
        public static final LinkFault PARTITION =
                new LinkFault("both", true, Optional.empty(), Optional.empty(), Optional.empty());

        @JsonValue
        Map<String, Object> toJson() {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("direction", direction);
            json.put("state", partitioned ? "partitioned" : "open");
            delay.ifPresent(time -> json.put("delay_ms", time.toMillis()));
            loss.ifPresent(share -> json.put("loss", share));
            duration.ifPresent(time -> json.put("for_ms", time.toMillis()));
            return json;
        }
    }
}
