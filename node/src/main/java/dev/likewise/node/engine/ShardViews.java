package dev.likewise.node.engine;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.replication.replica.ShardView;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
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
        Map<String, HybridTimestamp> byRegion = new TreeMap<>();
        for (ReplicaId replica : members.active()) {
            if (!replica.equals(self)) {
                HybridTimestamp heard =
                        least(shards, shard -> shard.heardUntil().getOrDefault(replica, HybridTimestamp.ZERO));
                asOf = HybridTimestamp.min(asOf, heard);
                byRegion.merge(replica.region(), heard, HybridTimestamp::min);
            }
        }
        byRegion.remove(self.region());

        Map<String, Long> lagMillis = new TreeMap<>();
        SortedSet<String> behind = new TreeSet<>();
        byRegion.forEach((region, heard) -> {
            long lag = Math.max(0, TimeUnit.MICROSECONDS.toMillis(nowMicros - heard.micros()));
            lagMillis.put(region, lag);
            if (lag > BEHIND_MILLIS) {
                behind.add(region);
            }
        });
        return new Freshness(Instant.EPOCH.plus(asOf.micros(), ChronoUnit.MICROS), behind, lagMillis);
    }

    private static HybridTimestamp least(Collection<ShardView> shards, Function<ShardView, HybridTimestamp> of) {
        return shards.stream().map(of).reduce(HybridTimestamp::min).orElse(HybridTimestamp.ZERO);
    }
}
