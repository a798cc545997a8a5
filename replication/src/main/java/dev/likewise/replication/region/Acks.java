package dev.likewise.replication.region;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome.WriteReply;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Delays the responses of one shard until other nodes have the writes on disk.
 *
 * <p>A peer is <i>in sync</i> if it has all local deltas that are older than the timeout. A response waits for all
 * in-sync siblings, because any of them may become the user's next home node, but not for the others. A hung sibling
 * therefore delays responses only once, rather than until its link is closed.
 *
 * <p>With a {@linkplain Durability#isStrict strict} level, a response also waits for the second copy, and fails at the
 * timeout. A write that has changed nothing, such as a replay, vouches for the register that it has found. It therefore
 * also waits for a copy of the log that carried that register. One that {@linkplain
 * dev.likewise.replication.replica.Input.LocalWrite#awaitsAllWrites awaits all writes} waits for every log of every shard.
 *
 * <p>Source: the in-sync replicas of Apache Kafka, and its {@code min.insync.replicas}. Here each node keeps its own set
 * and no controller is needed, because no leader is elected from the set.
 */
final class Acks {
    /**
     * Once a write has its second copy, the response waits for further siblings only for the timeout divided by this.
     * A request for an acknowledgment is repeated at the same interval.
     */
    private static final int STRAGGLER_DIVISOR = 5;

    /** The connection to the rest of the {@link Region}. */
    interface Owner {
        /** Whether a sibling was in sync in all shards when that was last checked. */
        boolean isAwaited(ReplicaId sibling);

        void respond(List<WriteReply> replies, Durability durability);

        /** Fails writes whose second copy has not been confirmed. */
        void fail(List<WriteReply> replies);

        /** Calls {@link #holdForAllLogs} on all shards. */
        void holdInAllShards(Responses responses, long ticks);

        /** Asks the peers how much they have of another replica's log, which they report only once per heartbeat. */
        void requestAcks(ReplicaId origin);
    }

    /** Responses that are sent when all their waits have ended, or fail with the first wait that does. */
    static final class Responses {
        private final List<WriteReply> replies;
        private int waits;
        private boolean failed;

        Responses(List<WriteReply> replies) {
            this.replies = replies;
        }
    }

    /** The end of the local log after a step, and the time at which that step became durable. */
    private record End(long chain, long ticks) {}

    /**
     * One wait.
     *
     * @param seq the end of the local log
     * @param originSeq the end of the log that carried the registers of the responses
     */
    private record Held(long seq, long originSeq, long ticks, Responses responses) {}

    private final ReplicaId self;
    private final Durability required;
    private final long timeoutMillis;
    private final Owner owner;

    /** The log ends within the timeout, and the last one before it, which an in-sync peer must have. By seq. */
    private final NavigableMap<Long, End> ends = new TreeMap<>();

    /** For each connected peer, the last of these ends that it has acknowledged. */
    private final NavigableMap<ReplicaId, Long> acked = new TreeMap<>();

    /** For each connected peer that can hold the second copy, how much it has of the other logs. */
    private final NavigableMap<ReplicaId, VersionVector> applied = new TreeMap<>();

    /** By the origin of their registers, so that responses that wait for another log do not delay the others. */
    private final NavigableMap<ReplicaId, ArrayDeque<Held>> held = new TreeMap<>();

    /** For each origin, when {@link Owner#requestAcks} was last called. */
    private final NavigableMap<ReplicaId, Long> requestedAt = new TreeMap<>();

    Acks(ReplicaId self, Region.Settings settings, Owner owner) {
        this.self = self;
        this.required = settings.acks();
        this.timeoutMillis = settings.acksTimeoutMillis();
        this.owner = owner;
    }

    /** Records that the local log is durable up to this position. */
    void durableUpTo(LogPosition end, long ticks) {
        if (ends.isEmpty() || end.seq() > ends.firstKey()) {
            ends.putIfAbsent(end.seq(), new End(end.chain(), ticks));
        }
    }

    /** Holds the responses of a durable step, which has left the shard with this view. */
    void hold(List<WriteReply> replies, ShardView view, long ticks) {
        if (required.isStrict()) {
            holdByOrigin(replies, view, ticks);
        } else {
            enqueue(self, new Responses(replies), view, ticks);
        }
        release(ticks);
    }

    private void holdByOrigin(List<WriteReply> replies, ShardView view, long ticks) {
        NavigableMap<ReplicaId, List<WriteReply>> byOrigin = new TreeMap<>();
        for (WriteReply reply : replies) {
            WriteResult result = reply.result();
            if (result.kind().isRejection() || reply.write().recovered().isPresent()) {
                // Neither is an acknowledgment, and a recovery must be able to finish on the last node of a cluster.
                owner.respond(List.of(reply), Durability.NODE);
            } else if (reply.write().awaitsAllWrites()) {
                owner.holdInAllShards(new Responses(List.of(reply)), ticks);
            } else {
                ReplicaId origin = result.register().isNever()
                        ? self
                        : result.register().stamp().replica();
                byOrigin.computeIfAbsent(origin, first -> new ArrayList<>()).add(reply);
            }
        }
        byOrigin.forEach((origin, group) -> enqueue(origin, new Responses(group), view, ticks));
    }

    /** Adds a wait for each log of this shard. Call {@link #release} only once all shards have added theirs. */
    void holdForAllLogs(Responses responses, ShardView view, long ticks) {
        Set<ReplicaId> origins = new TreeSet<>(
                VersionVector.merge(view.applied(), view.unapplied()).asMap().keySet());
        origins.add(self);
        origins.forEach(origin -> enqueue(origin, responses, view, ticks));
    }

    private void enqueue(ReplicaId origin, Responses responses, ShardView view, long ticks) {
        responses.waits++;
        requestedAt.remove(origin);
        // During a snapshot merge, registers are ahead of the applied vector.
        long originSeq = Math.max(
                view.applied().seq(origin), view.pending() ? view.unapplied().seq(origin) : 0);
        held.computeIfAbsent(origin, first -> new ArrayDeque<>())
                .addLast(new Held(view.applied().seq(self), originSeq, ticks, responses));
    }

    /**
     * Records that a peer has some logs up to these positions. The chain of the local log must match, because after a
     * rollback of this node's disk the peer has different deltas under the same sequence numbers.
     */
    void acknowledged(ReplicaId peer, VersionVector positions, long ticks) {
        LogPosition own = positions.of(self);
        End end = ends.get(own.seq());
        if (end != null && end.chain() == own.chain()) {
            acked.merge(peer, own.seq(), Math::max);
        }
        if (required.acceptsCopyAt(peer, self)) {
            applied.merge(peer, positions, VersionVector::merge);
        }
        release(ticks);
    }

    /** Stops waiting for a peer whose link is down, and no longer counts its copies. */
    void removePeer(ReplicaId peer, long ticks) {
        acked.remove(peer);
        applied.remove(peer);
        release(ticks);
    }

    /** Clears the log ends, which are not tracked while there is nothing to wait for. */
    void reset() {
        ends.clear();
    }

    boolean isInSync(ReplicaId peer) {
        return acked.containsKey(peer) && acked.get(peer) >= ends.firstKey();
    }

    boolean isWaiting() {
        return held.values().stream().anyMatch(queue -> !queue.isEmpty());
    }

    /** Releases the responses that no longer need to wait, in order for each origin. */
    void release(long ticks) {
        while (ends.size() > 1
                && ticks - ends.higherEntry(ends.firstKey()).getValue().ticks() >= timeoutMillis) {
            ends.pollFirstEntry();
        }
        held.forEach((origin, queue) -> release(origin, queue, ticks));
    }

    private void release(ReplicaId origin, ArrayDeque<Held> queue, long ticks) {
        while (!queue.isEmpty()) {
            Held first = queue.peekFirst();
            Durability reached = durabilityOf(origin, first);
            long waited = ticks - first.ticks();
            if (reached == required) {
                if (awaitsSibling(first) && waited < timeoutMillis / STRAGGLER_DIVISOR) {
                    return;
                }
            } else if (waited < timeoutMillis && (required.isStrict() || awaitsSibling(first))) {
                requestAcksIfDue(origin, first, ticks);
                return;
            }
            queue.removeFirst();
            if (reached != required && required.isStrict()) {
                fail(first.responses());
            } else if (--first.responses().waits == 0) {
                owner.respond(first.responses().replies, reached);
            }
        }
    }

    private void fail(Responses responses) {
        if (!responses.failed) {
            responses.failed = true;
            owner.fail(responses.replies);
        }
    }

    /** Returns the required level if the writes have reached it, and otherwise {@link Durability#NODE}. */
    private Durability durabilityOf(ReplicaId origin, Held writes) {
        for (Map.Entry<ReplicaId, Long> peer : acked.entrySet()) {
            if (peer.getValue() >= writes.seq() && (!required.isStrict() || applied.containsKey(peer.getKey()))) {
                return isCopied(origin, writes) ? required : Durability.NODE;
            }
        }
        return Durability.NODE;
    }

    /** Whether the log of another origin has its second copy, which may be the origin's own. */
    private boolean isCopied(ReplicaId origin, Held writes) {
        return origin.equals(self)
                || applied.containsKey(origin)
                || applied.values().stream().anyMatch(vector -> vector.seq(origin) >= writes.originSeq());
    }

    private boolean awaitsSibling(Held writes) {
        for (Map.Entry<ReplicaId, Long> peer : acked.entrySet()) {
            long seq = peer.getValue();
            if (seq < writes.seq() && seq >= ends.firstKey() && owner.isAwaited(peer.getKey())) {
                return true;
            }
        }
        return false;
    }

    private void requestAcksIfDue(ReplicaId origin, Held writes, long ticks) {
        Long last = requestedAt.get(origin);
        if (!isCopied(origin, writes) && (last == null || ticks - last >= timeoutMillis / STRAGGLER_DIVISOR)) {
            requestedAt.put(origin, ticks);
            owner.requestAcks(origin);
        }
    }

    /** Fails all responses that still wait, because no further acknowledgment will come. */
    void abandon() {
        for (ArrayDeque<Held> queue : held.values()) {
            while (!queue.isEmpty()) {
                fail(queue.removeFirst().responses());
            }
        }
    }
}
