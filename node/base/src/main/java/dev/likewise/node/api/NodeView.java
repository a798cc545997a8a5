package dev.likewise.node.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.telemetry.Health;
import dev.likewise.replication.link.MembershipStatus;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.stability.Stability;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The state of a node, for the admin port and for read routes. Thread-safe; only {@link #digests} blocks. */
public interface NodeView extends ServerView {

    ReplicaId self();

    @Override
    default String regionName() {
        return self().region();
    }

    @Override
    default String name() {
        return self().node();
    }

    @Override
    default List<String> neverSeen(String region) {
        return members().active().stream()
                .filter(member -> member.region().equals(region) && !member.equals(self()))
                .filter(member -> shards().stream()
                        .anyMatch(shard -> !shard.receivedUntil().containsKey(member)))
                .map(ReplicaId::toString)
                .toList();
    }

    ShardPlacement placement();

    /** Returns problems that need an operator even though the node is ready. Each message includes the remedy. */
    List<String> warnings();

    /** Returns the health issues of the whole cluster, and their remedies. */
    Health health();

    RegionStatus region();

    /** Returns the durable views of all shards, indexed by shard. */
    List<ShardView> shards();

    /** Returns what this node and the other members are known to have. */
    Stability stability();

    /** Returns whether writes of a quarantined store have yet to be recovered. Reads a file. */
    boolean isRecoveringWrites();

    /** Returns the problems with this node's membership that may need an operator. */
    MembershipStatus membershipStatus();

    @Override
    default SortedMap<String, String> applied(Subject post, Reads read) {
        return applied(post);
    }

    /** Returns, for each replica, a comma-separated list of its applied sequence numbers in the shards of a post. */
    default SortedMap<String, String> applied(Subject post) {
        List<ShardView> all = shards();
        List<VersionVector> applied = IntStream.of(placement().shardsOf(post))
                .mapToObj(shard -> all.get(shard).applied())
                .toList();
        SortedMap<String, String> byOrigin = new TreeMap<>();
        applied.stream()
                .flatMap(vector -> vector.asMap().keySet().stream())
                .forEach(origin -> byOrigin.put(
                        origin.toString(),
                        applied.stream()
                                .map(vector -> Long.toString(vector.seq(origin)))
                                .collect(Collectors.joining(","))));
        return byOrigin;
    }

    /** Returns the digests of all shards, indexed by shard. Reads the whole store and may take seconds. */
    List<ShardDigest> digests();

    /**
     * The digests of one shard: an entry of {@code /v1/admin/state}. Nodes with equal vectors have equal digests.
     *
     * @param vector the deltas that had been applied when the digests were computed, or just before
     * @param registersDigest the hex SHA-256 of the canonical encoding of all registers that are present or have
     *     credits, in key order
     * @param counterEntriesDigest the hex SHA-256 of the canonical encoding of all counter entries, in subject order
     * @param registers the number of registers that the digest covers
     */
    record ShardDigest(
            int shard, VersionVector vector, String registersDigest, String counterEntriesDigest, long registers) {}

    /**
     * Describes how up to date this node's data is.
     *
     * @param asOf as far as this node knows, it has all writes that any region acknowledged before this time. It
     *     is the epoch if no such time is known, so show {@link #knownAsOf} instead.
     * @param behind the regions whose data here is more than 5 s old, ignoring nodes that their own region has lost
     * @param stalenessMillis the age of the data from each other region, and from the local region while that is behind
     */
    record Freshness(Instant asOf, SortedSet<String> behind, Map<String, Long> stalenessMillis) {
        /** Returns {@link #asOf}, or empty if the node is joining or has never had a report from some member. */
        public Optional<Instant> knownAsOf() {
            return asOf.equals(Instant.EPOCH) ? Optional.empty() : Optional.of(asOf);
        }

        /** Returns {@link #asOf} in a form that can be compared with the timestamps of registers. */
        public HybridTimestamp asOfTimestamp() {
            return HybridTimestamp.ofMicros(ChronoUnit.MICROS.between(Instant.EPOCH, asOf));
        }
    }

    /**
     * The state of one link: an entry of {@code /v1/admin/peers}.
     *
     * @param replica the peer's id, or its address while the id is unknown
     * @param region the peer's region; empty while unknown
     * @param address the address that was dialed, or that the peer connected from
     * @param state {@code up}, {@code down} or {@code rejected}
     * @param reason why the link is not up; otherwise empty
     * @param version the peer's release; empty unless the link is up
     * @param protocol the negotiated protocol version; 0 unless the link is up
     * @param dialed whether this side opened the connection
     * @param lagDeltas this node's deltas that the peer has not acknowledged, over all shards
     * @param lagSeconds the age of the oldest of these deltas, or 0 if there is none
     * @param roundTripMicros the shortest round trip of the recent pings, or −1 if there was none
     * @param clockOffsetMicros the peer's wall clock minus this node's, or 0 while unknown
     * @param registersIn the registers received in deltas on this link, including duplicates
     * @param registersOut the registers sent in deltas on this link, including retransmissions
     */
    record PeerStatus(
            String replica,
            String region,
            String address,
            String state,
            String reason,
            String version,
            int protocol,
            boolean dialed,
            long lagDeltas,
            double lagSeconds,
            long roundTripMicros,
            long clockOffsetMicros,
            long bytesIn,
            long bytesOut,
            @JsonIgnore long registersIn,
            @JsonIgnore long registersOut) {
        public boolean isUp() {
            return state.equals("up");
        }

        /** Returns whether the peer is reachable, but one side has rejected the other. */
        public boolean isRejected() {
            return state.equals("rejected");
        }

        /** Returns whether the peer's id is known. The lag of a peer that has never connected is unknown. */
        public boolean isIdentified() {
            return replica.indexOf('/') >= 0;
        }
    }

    /**
     * The state of the other nodes in this region.
     *
     * @param acks the {@code acks} setting
     * @param siblings the siblings whose link is up
     */
    record RegionStatus(Durability acks, List<Region.SiblingStatus> siblings) {
        /** Returns the durability that a write on this node can currently expect, if it is acknowledged. */
        public Durability durability() {
            return acks.isStrict() || siblings.stream().anyMatch(Region.SiblingStatus::inSync) ? acks : Durability.NODE;
        }
    }

    /** The digests of all shards: the response of {@code /v1/admin/state}. */
    record Digests(
            String replica,
            @JsonInclude(NON_EMPTY) String clusterId,
            @JsonInclude(NON_DEFAULT) boolean joining,
            List<ShardDigest> shards) {}

    String cluster();

    @Override
    default String cursorScope() {
        return cluster();
    }
}
