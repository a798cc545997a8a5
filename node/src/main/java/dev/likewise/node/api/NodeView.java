package dev.likewise.node.api;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.json.JsonText.Omit;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.ShardView;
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

/** The state of a node, for the admin port and for readers. Safe for all threads; only {@link #digests} blocks on a node. */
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

    /** What is wrong in the whole cluster, and what to do. */
    Health health();

    /**
     * Whether the node is new and still fetches the cluster's data, or has started and lacks what its siblings have.
     */
    boolean isJoining();

    /** The largest age of a late tap, in milliseconds. */
    long tapAgeLimitMillis();

    /** How new this node's data is. Call it before you read the data, or it may promise taps that the read lacks. */
    Freshness freshness();

    MemberTable members();

    List<PeerStatus> peers();

    RegionStatus region();

    /** The durable views of all shards, by number. */
    List<ShardView> shards();

    /**
     * How far the log of each replica is applied in the shards of a post: one number for each shard, with commas. At a
     * gateway it blocks.
     */
    default SortedMap<String, String> applied(Subject post) {
        List<ShardView> all = shards();
        List<VersionVector> applied = IntStream.of(placement().shardsOf(post))
                .mapToObj(shard -> all.get(shard).applied())
                .toList();
        SortedMap<String, String> texts = new TreeMap<>();
        applied.stream()
                .flatMap(vector -> vector.asMap().keySet().stream())
                .forEach(origin -> texts.put(
                        origin.toString(),
                        applied.stream()
                                .map(vector -> Long.toString(vector.seq(origin)))
                                .collect(Collectors.joining(","))));
        return texts;
    }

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

    /**
     * The age of this node's data.
     *
     * @param asOf every region's acknowledged taps before this time are included, as far as this node knows
     * @param behind regions whose data here is older than 5 s; a node that its own region has lost does not count
     * @param lagMillis age of the data of each other region, and of the own region while that is behind
     */
    record Freshness(Instant asOf, SortedSet<String> behind, Map<String, Long> lagMillis) {
        /** {@link #asOf}, to compare it with stamps. */
        public HybridTimestamp asOfTimestamp() {
            return HybridTimestamp.ofMicros(ChronoUnit.MICROS.between(Instant.EPOCH, asOf));
        }
    }

    /**
     * One link: an entry of {@code /v1/admin/peers}.
     *
     * @param replica the peer's id, or its address while the id is unknown
     * @param region the peer's region; empty while unknown
     * @param address the address that was dialled, or that the peer connected from
     * @param state {@code up}, {@code down} or {@code refused}
     * @param reason why the link is not up; else empty
     * @param dialled whether this side dialled
     * @param lagRecords own records that the peer has not confirmed, over all shards
     * @param lagSeconds age of the oldest of these records; 0 if there are none
     * @param roundTripMicros the shortest of the last pings; −1 if there was none
     * @param clockOffsetMicros the peer's wall clock minus this node's; 0 while unknown
     * @param edgesIn taps in records that were received on this link, known or new
     * @param edgesOut taps in records that were sent; taps that are sent again count again
     */
    record PeerStatus(
            String replica,
            String region,
            String address,
            String state,
            String reason,
            boolean dialled,
            long lagRecords,
            double lagSeconds,
            long roundTripMicros,
            long clockOffsetMicros,
            long bytesIn,
            long bytesOut,
            @Omit(always = true) long edgesIn,
            @Omit(always = true) long edgesOut) {
        public boolean isUp() {
            return state.equals("up");
        }

        /** Whether the peer's id is known. The lag of a peer that never connected is unknown. */
        public boolean isMet() {
            return replica.indexOf('/') >= 0;
        }
    }

    /**
     * The other nodes of this region.
     *
     * @param acks the setting: {@code region} or {@code node}
     * @param siblings those whose link is up
     */
    record RegionStatus(String acks, List<Region.SiblingStatus> siblings) {
        /** What a tap that this node writes now can expect: {@code region} or {@code node}. */
        public String durability() {
            return siblings.stream().anyMatch(Region.SiblingStatus::inSync) ? acks : "node";
        }
    }

    /** The digests of all shards: the answer of {@code /v1/admin/state}. */
    record Digests(String replica, List<ShardDigest> shards) {}
}
