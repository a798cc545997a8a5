package dev.likewise.replication.feed;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardSlice;
import dev.likewise.replication.feed.ClusterPosition.OriginPosition;
import dev.likewise.replication.feed.ClusterReader.GoneException;
import dev.likewise.replication.feed.HighWaterMarks.Mark;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.Chain;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Compares a cursor with the logs of this node, to detect that its consumer has read writes that no longer exist (ADR
 * 0035). Methods block on disk I/O.
 */
final class CursorVerifier {
    /** What this node knows about the delta at a mark. */
    private enum Verdict {
        PRESENT,
        NOT_RECEIVED,
        TRIMMED,
        LOST
    }

    private final ReplicaId self;
    private final SortedSet<ReplicaId> origins;
    private final List<ShardReader> shards;
    private final List<ShardView> durable;

    /** @param origins all replicas that this node knows of */
    CursorVerifier(ReplicaId self, SortedSet<ReplicaId> origins, List<ShardReader> shards, List<ShardView> durable) {
        this.self = self;
        this.origins = origins;
        this.shards = shards;
        this.durable = durable;
    }

    static GoneException lostData() {
        return new GoneException("a disk was rolled back, and has lost changes that were read before");
    }

    /** Whether the position at which a consumer resumes is on a lost branch of a log. */
    boolean hasLostPosition(ClusterPosition cursor) {
        return origins.stream().filter(cursor::isOpen).anyMatch(origin -> isReplaced(cursor, origin));
    }

    /** Whether this node has another branch of an open log than the consumer has read. */
    boolean isReplaced(ClusterPosition cursor, ReplicaId origin) {
        return durable.stream().anyMatch(view -> isReplaced(cursor, origin, view));
    }

    /** Compares chains. A delta that is trimmed or has not arrived yet cannot be compared. */
    private boolean isReplaced(ClusterPosition cursor, ReplicaId origin, ShardView view) {
        OriginPosition seen = cursor.positionIn(origin, view.shard());
        OriginPosition end = OriginPosition.of(view.applied().of(origin));
        if (seen.seq() > end.seq()) {
            return origin.equals(self);
        }
        if (seen.seq() == 0 || seen.seq() == end.seq()) {
            return seen.seq() > 0 && !seen.equals(end);
        }
        return delta(origin, view.shard(), seen.seq())
                .filter(delta -> !OriginPosition.of(delta.position()).equals(seen))
                .isPresent();
    }

    /** Whether a disk rollback has erased a delta that the consumer may have read. */
    boolean hasLostMark(HighWaterMarks marks) {
        return markedOrigins(marks).stream()
                .anyMatch(origin -> verdicts(origin, marks).contains(Verdict.LOST));
    }

    /** Whether the marks include deltas of another node that this node has not received. */
    boolean awaits(HighWaterMarks marks) {
        return markedOrigins(marks).stream()
                .anyMatch(origin -> verdicts(origin, marks).contains(Verdict.NOT_RECEIVED));
    }

    /**
     * Marks the current ends of this node's logs, and clears the marks of deltas that it has, because it would itself
     * reveal a rollback of their origin.
     *
     * @param slice the shards that the consumer reads. A mark in another log would expire when that log is trimmed.
     * @throws GoneException if a marked delta is lost
     */
    HighWaterMarks update(HighWaterMarks marks, ShardSlice slice) {
        SortedMap<Long, Mark> updated = new TreeMap<>(marks.byOrigin());
        boolean expired = marks.expired();
        for (ReplicaId origin : markedOrigins(marks)) {
            List<Verdict> verdicts = verdicts(origin, marks);
            if (verdicts.contains(Verdict.LOST)) {
                throw lostData();
            }
            expired |= verdicts.contains(Verdict.TRIMMED);
            updated.computeIfPresent(ClusterPosition.hash(origin), (hash, mark) -> notReceived(mark, verdicts));
        }
        Mark own = ownMark(slice);
        // While the logs are idle the old time remains valid, so that the cursor does not change.
        Mark old = marks.byOrigin().get(ClusterPosition.hash(self));
        updated.put(ClusterPosition.hash(self), old != null && old.ends().equals(own.ends()) ? old : own);
        updated.values().removeIf(Mark::isEmpty);
        return new HighWaterMarks(updated, expired);
    }

    /** Reads the store instead of the views, because registers and counts can be ahead of the views. */
    private Mark ownMark(ShardSlice slice) {
        List<ShardState> states = shards.stream().map(ShardReader::state).toList();
        return new Mark(
                Collections.max(states.stream().map(ShardState::clock).toList()),
                IntStream.range(0, states.size())
                        .mapToObj(shard -> slice.contains(shard)
                                ? states.get(shard).applied().of(self)
                                : LogPosition.START)
                        .toList());
    }

    private static Mark notReceived(Mark mark, List<Verdict> verdicts) {
        List<LogPosition> ends = new ArrayList<>();
        for (int shard = 0; shard < verdicts.size(); shard++) {
            ends.add(verdicts.get(shard) == Verdict.NOT_RECEIVED ? mark.ends().get(shard) : LogPosition.START);
        }
        return new Mark(mark.time(), ends);
    }

    private List<ReplicaId> markedOrigins(HighWaterMarks marks) {
        return origins.stream()
                .filter(origin -> marks.byOrigin().containsKey(ClusterPosition.hash(origin)))
                .toList();
    }

    private List<Verdict> verdicts(ReplicaId origin, HighWaterMarks marks) {
        Mark mark = marks.byOrigin().get(ClusterPosition.hash(origin));
        return durable.stream().map(view -> verdict(origin, mark, view)).toList();
    }

    private Verdict verdict(ReplicaId origin, Mark mark, ShardView view) {
        LogPosition marked = mark.ends().get(view.shard());
        LogPosition end = shards.get(view.shard()).state().applied().of(origin);
        if (marked.seq() == 0 || marked.equals(end)) {
            return Verdict.PRESENT;
        }
        if (marked.seq() > end.seq()) {
            // A log never shrinks, so whoever has all of it up to a later time must have the marked delta.
            HybridTimestamp completeUntil = view.receivedUntil().getOrDefault(origin, HybridTimestamp.ZERO);
            return origin.equals(self) || completeUntil.compareTo(mark.time()) > 0
                    ? Verdict.LOST
                    : Verdict.NOT_RECEIVED;
        }
        if (marked.seq() == end.seq()) {
            return Verdict.LOST;
        }
        // If the marked delta is the last one that was trimmed, the next one shows whether it extends the same chain.
        return delta(origin, view.shard(), marked.seq())
                .map(delta -> delta.chain() == marked.chain())
                .or(() -> delta(origin, view.shard(), marked.seq() + 1)
                        .map(next -> next.chain() == Chain.next(marked.chain(), next.bytes(), Long.BYTES)))
                .map(matches -> matches ? Verdict.PRESENT : Verdict.LOST)
                .orElse(Verdict.TRIMMED);
    }

    private Optional<StoredDelta> delta(ReplicaId origin, int shard, long seq) {
        return shards.get(shard).deltas(origin, seq - 1, 1).stream().findFirst();
    }
}
