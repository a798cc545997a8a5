package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.ShardView.PeerProgress;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * Holds the latest durable view of each shard, and derives from them whether the initial sync is complete and how fresh
 * the node's data is. Thread-safe, and never blocks.
 */
final class ShardViews {
    private static final long BEHIND_MILLIS = 5_000;
    private static final long FRESHNESS_CACHE_MILLIS = 100;

    private record CachedFreshness(long ticks, Freshness freshness) {}

    private final AtomicReferenceArray<ShardView> views;

    /** When each member was first found without a report. Its staleness counts from then, for lack of a better time. */
    private final Map<ReplicaId, Long> awaitedSinceMicros = new ConcurrentHashMap<>();

    private volatile CachedFreshness cached;

    ShardViews(int shards) {
        views = new AtomicReferenceArray<>(shards);
    }

    int size() {
        return views.length();
    }

    /** Publishes a view, whose content must be durable. */
    void publish(ShardView view) {
        views.set(view.shard(), view);
    }

    /** Returns the latest views, indexed by shard. */
    List<ShardView> all() {
        return IntStream.range(0, size()).mapToObj(views::get).toList();
    }

    /** Returns whether every shard has published a view. */
    boolean complete() {
        return IntStream.range(0, size()).allMatch(shard -> views.get(shard) != null);
    }

    /** Returns whether any shard is waiting for, fetching or merging a snapshot. */
    boolean isAnyPending() {
        return all().stream().anyMatch(ShardView::pending);
    }

    void writeMetrics(MetricWriter out) {
        out.gauge("likewise_unsent_deltas", "Local deltas that no peer is known to have.")
                .is(sum(ShardView::unsentDeltas));
        out.gauge("likewise_pending_shards", "Shards that are waiting for, fetching or merging a snapshot.")
                .is(sum(shard -> shard.pending() ? 1 : 0));
        out.gauge(
                        "likewise_tombstones",
                        "Stored unlikes. Live ones are waiting to expire, credited ones for another node to settle them.")
                .is(sum(shard -> shard.tombstones().live()), "state", "live")
                .is(sum(shard -> shard.tombstones().credited()), "state", "credited");
        out.counter("likewise_tombstones_purged_total", "Tombstones removed by garbage collection.")
                .is(sum(shard -> shard.tombstones().purged()));
    }

    private long sum(ToLongFunction<ShardView> of) {
        return all().stream().mapToLong(of).sum();
    }

    /**
     * Returns the time up to which this node has the writes of each region. Every response with a count needs it, so
     * the result is cached for 100 ms. A stale result is safe, because it only understates what the node has.
     */
    Freshness freshness(ReplicaId self, MemberTable members, SystemClock clock) {
        long ticks = clock.ticks();
        CachedFreshness last = cached;
        if (last == null || ticks - last.ticks() >= FRESHNESS_CACHE_MILLIS) {
            // Two threads may compute this concurrently, and either result is valid.
            last = new CachedFreshness(ticks, measure(self, members, clock.wallMicros()));
            cached = last;
        }
        return last.freshness();
    }

    private Freshness measure(ReplicaId self, MemberTable members, long nowMicros) {
        Collection<ShardView> shards = all();
        HybridTimestamp asOf = earliest(shards, ShardView::includedUntil);
        Map<String, Map<ReplicaId, HybridTimestamp>> regions = new HashMap<>();
        for (ReplicaId replica : members.active()) {
            if (!replica.equals(self)) {
                HybridTimestamp receivedUntil =
                        earliest(shards, shard -> shard.receivedUntil().getOrDefault(replica, HybridTimestamp.ZERO));
                // Include nodes that appear to be down, because they may be partitioned and still accept writes.
                asOf = HybridTimestamp.min(asOf, receivedUntil);
                regions.computeIfAbsent(replica.region(), first -> new TreeMap<>())
                        .put(replica, receivedUntil);
            }
        }
        awaitedSinceMicros.keySet().removeIf(replica -> !members.isActive(replica));
        Map<String, Long> stalenessMillis = new TreeMap<>();
        SortedSet<String> behind = new TreeSet<>();
        regions.forEach((region, nodes) -> {
            boolean own = region.equals(self.region());
            ReplicaId witness = own ? self : Collections.max(nodes.keySet(), Comparator.comparing(nodes::get));
            long lag = 0;
            for (Map.Entry<ReplicaId, HybridTimestamp> node : nodes.entrySet()) {
                if (node.getKey().equals(witness) || !isGone(node.getKey(), witness, own, shards)) {
                    boolean hasReported = !node.getValue().equals(HybridTimestamp.ZERO);
                    long sinceMicros = hasReported
                            ? node.getValue().micros()
                            : awaitedSinceMicros.computeIfAbsent(node.getKey(), first -> nowMicros);
                    long age = TimeUnit.MICROSECONDS.toMillis(nowMicros - sinceMicros);
                    lag = Math.max(lag, age);
                    if (!hasReported || age > BEHIND_MILLIS) {
                        behind.add(region);
                    }
                }
            }
            if (!own || behind.contains(region)) {
                stalenessMillis.put(region, lag);
            }
        });
        return new Freshness(Instant.EPOCH.plus(asOf.micros(), ChronoUnit.MICROS), behind, stalenessMillis);
    }

    /**
     * Returns whether a node's region continues without it, and all of its known deltas have arrived here. Such a node
     * does not make its region count as behind, because this node has everything that the region itself has.
     *
     * @param witness the node whose report represents the region: this node for its own region, and otherwise the node
     *     whose data here is the most recent
     */
    private static boolean isGone(ReplicaId node, ReplicaId witness, boolean ownRegion, Collection<ShardView> shards) {
        boolean lost = false;
        for (ShardView shard : shards) {
            long applied = shard.applied().seq(node);
            if (shard.peers().values().stream().anyMatch(peer -> peer.reported().seq(node) > applied)) {
                return false;
            }
            PeerProgress reported = shard.peers().get(witness);
            lost |= ownRegion
                    ? !shard.forwardsTo().contains(node)
                    : reported != null && !reported.forwardsTo().contains(node);
        }
        return lost;
    }

    private static HybridTimestamp earliest(Collection<ShardView> shards, Function<ShardView, HybridTimestamp> timeOf) {
        return shards.stream().map(timeOf).reduce(HybridTimestamp::min).orElse(HybridTimestamp.ZERO);
    }
}
