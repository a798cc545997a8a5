package dev.likewise.node.engine;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.NodeView.Freshness;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The durable views of all shards, and what they show: whether the node has joined, and the age of its data. Safe for
 * all threads; never blocks.
 */
final class ShardViews {
    private static final long BEHIND_MILLIS = 5_000;
    private static final long KEPT_MILLIS = 100;

    private record Kept(long ticks, Freshness freshness) {}

    private final AtomicReferenceArray<ShardView> views;
    private volatile Runnable joined;
    private volatile Kept kept;

    ShardViews(int shards) {
        views = new AtomicReferenceArray<>(shards);
    }

    int size() {
        return views.length();
    }

    /** Publishes a view; its content is durable. */
    void publish(ShardView view) {
        views.set(view.shard(), view);
    }

    /** The newest views, by shard number. */
    List<ShardView> all() {
        return IntStream.range(0, size()).mapToObj(views::get).toList();
    }

    /** Whether all shards have published a view. */
    boolean complete() {
        return IntStream.range(0, size()).allMatch(shard -> views.get(shard) != null);
    }

    /**
     * Sets what {@link #checkJoined} calls, once, when each shard of an empty node has its first snapshot, or knows
     * that no peer has one.
     */
    void whenJoined(Runnable action) {
        joined = action;
    }

    /** Checks whether the node has joined. The sync stage calls this after it published views. */
    void checkJoined() {
        Runnable action = joined;
        if (action != null && all().stream().noneMatch(ShardView::pending)) {
            action.run();
            joined = null;
        }
    }

    /**
     * The time up to which each region's taps are included here. Every answer with a count needs it, so a result is
     * kept for 100 ms. An older result is safe: included taps stay included.
     */
    Freshness freshness(ReplicaId self, MemberTable members, SystemClock clock) {
        long ticks = clock.ticks();
        Kept last = kept;
        if (last == null || ticks - last.ticks() >= KEPT_MILLIS) {
            // Two threads may compute it at once; both results are right.
            last = new Kept(ticks, measure(self, members, clock.wallMicros()));
            kept = last;
        }
        return last.freshness();
    }

    private Freshness measure(ReplicaId self, MemberTable members, long nowMicros) {
        Collection<ShardView> shards = all();
        HybridTimestamp asOf = least(shards, ShardView::includedUntil);
        Map<String, Map<ReplicaId, HybridTimestamp>> regions = new HashMap<>();
        for (ReplicaId replica : members.active()) {
            if (!replica.equals(self)) {
                HybridTimestamp heard =
                        least(shards, shard -> shard.heardUntil().getOrDefault(replica, HybridTimestamp.ZERO));
                // Also a node that seems dead counts here: it may be cut off, and still take taps.
                asOf = HybridTimestamp.min(asOf, heard);
                regions.computeIfAbsent(replica.region(), first -> new TreeMap<>())
                        .put(replica, heard);
            }
        }
        Map<String, Long> lagMillis = new TreeMap<>();
        SortedSet<String> behind = new TreeSet<>();
        regions.forEach((region, nodes) -> {
            boolean own = region.equals(self.region());
            ReplicaId witness = own ? self : Collections.max(nodes.keySet(), Comparator.comparing(nodes::get));
            long lag = 0;
            for (Map.Entry<ReplicaId, HybridTimestamp> node : nodes.entrySet()) {
                if (node.getKey().equals(witness) || !isGone(node.getKey(), witness, own, shards)) {
                    lag = Math.max(
                            lag,
                            TimeUnit.MICROSECONDS.toMillis(
                                    nowMicros - node.getValue().micros()));
                }
            }
            if (lag > BEHIND_MILLIS) {
                behind.add(region);
            }
            if (!own || lag > BEHIND_MILLIS) {
                lagMillis.put(region, lag);
            }
        });
        return new Freshness(Instant.EPOCH.plus(asOf.micros(), ChronoUnit.MICROS), behind, lagMillis);
    }

    /**
     * Whether a node's region goes on without the node, and all known records of the node are here. Such a node does
     * not make its region behind: this node has all that the region itself has.
     *
     * @param witness the node that speaks for the region: this node, or the node with the newest data here
     */
    private static boolean isGone(ReplicaId node, ReplicaId witness, boolean ownRegion, Collection<ShardView> shards) {
        boolean lost = false;
        for (ShardView shard : shards) {
            long applied = shard.applied().seq(node);
            if (shard.peers().values().stream().anyMatch(peer -> peer.reported().seq(node) > applied)) {
                return false;
            }
            PeerProgress said = shard.peers().get(witness);
            lost |= ownRegion
                    ? !shard.passesTo().contains(node)
                    : said != null && !said.passesTo().contains(node);
        }
        return lost;
    }

    private static HybridTimestamp least(Collection<ShardView> shards, Function<ShardView, HybridTimestamp> of) {
        return shards.stream().map(of).reduce(HybridTimestamp::min).orElse(HybridTimestamp.ZERO);
    }
}
