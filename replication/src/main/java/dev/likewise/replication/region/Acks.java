package dev.likewise.replication.region;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.Outcome;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Holds the answers of one shard until the siblings have their taps on disk.
 *
 * <p>A sibling is <i>in sync</i> if it has all own records that are older than the timeout. An answer waits for all
 * siblings that are in sync, because any of them may be the user's next home. It does not wait for the others. So a
 * sibling that hangs delays answers once, and not until its link is closed.
 *
 * <p>Source: the in-sync replicas of Apache Kafka. Here each node keeps its own set, and no controller is needed,
 * because no node is elected from the set.
 */
final class Acks {
    /** Once one sibling has a tap, its answer waits for the others only for the timeout divided by this. */
    private static final int STRAGGLER_DIVISOR = 5;

    /** A place at which a step has ended the own log, and when that step became durable. */
    private record End(long chain, long ticks) {}

    private record Held(long seq, long ticks, List<Outcome.Reply> replies) {}

    private final long timeoutMillis;
    private final Predicate<ReplicaId> awaited;
    private final BiConsumer<List<Outcome.Reply>, Durability> answers;

    /** The ends within the timeout, by record number, and the last one before them. A sibling in sync has the first. */
    private final NavigableMap<Long, End> ends = new TreeMap<>();

    /** For each linked sibling, the last of these ends that it is known to have. */
    private final NavigableMap<ReplicaId, Long> acked = new TreeMap<>();

    private final ArrayDeque<Held> held = new ArrayDeque<>();

    /** @param awaited whether a sibling was in sync in all shards when that was last checked */
    Acks(long timeoutMillis, Predicate<ReplicaId> awaited, BiConsumer<List<Outcome.Reply>, Durability> answers) {
        this.timeoutMillis = timeoutMillis;
        this.awaited = awaited;
        this.answers = answers;
    }

    /** The own log is durable up to here. */
    void ended(LogPosition end, long ticks) {
        if (ends.isEmpty() || end.seq() > ends.firstKey()) {
            ends.putIfAbsent(end.seq(), new End(end.chain(), ticks));
        }
    }

    /** Takes the answers of a durable step that ended the own log at this record. */
    void hold(List<Outcome.Reply> replies, long seq, long ticks) {
        held.addLast(new Held(seq, ticks, replies));
        release(ticks);
    }

    /**
     * A sibling has the own log up to a position. The chain must match: if this node runs on an older disk, the sibling
     * has other records under the same numbers.
     */
    void acknowledged(ReplicaId sibling, LogPosition position, long ticks) {
        End end = ends.get(position.seq());
        if (end != null && end.chain() == position.chain()) {
            acked.merge(sibling, position.seq(), Math::max);
            release(ticks);
        }
    }

    /** The link to a sibling is down. */
    void forget(ReplicaId sibling, long ticks) {
        acked.remove(sibling);
        release(ticks);
    }

    /** Forgets the ends. They are not followed while no sibling is linked. */
    void reset() {
        ends.clear();
    }

    boolean isInSync(ReplicaId sibling) {
        return acked.containsKey(sibling) && acked.get(sibling) >= ends.firstKey();
    }

    boolean isWaiting() {
        return !held.isEmpty();
    }

    /** Gives the answers that need not wait any longer, in their order. */
    void release(long ticks) {
        while (ends.size() > 1
                && ticks - ends.higherEntry(ends.firstKey()).getValue().ticks() >= timeoutMillis) {
            ends.pollFirstEntry();
        }
        while (!held.isEmpty()) {
            Held first = held.peekFirst();
            boolean someHas = false;
            boolean someAwaited = false;
            for (Map.Entry<ReplicaId, Long> sibling : acked.entrySet()) {
                long seq = sibling.getValue();
                someHas |= seq >= first.seq();
                someAwaited |= seq < first.seq() && seq >= ends.firstKey() && awaited.test(sibling.getKey());
            }
            if (someAwaited && ticks - first.ticks() < (someHas ? timeoutMillis / STRAGGLER_DIVISOR : timeoutMillis)) {
                return;
            }
            answers.accept(held.removeFirst().replies(), someHas ? Durability.REGION : Durability.NODE);
        }
    }
}
