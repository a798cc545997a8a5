package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Tracks, for each origin, the time up to which all its writes are applied in this shard. An origin that is down cannot
 * repeat its watermark, so every commit stores these times, and peers pass them on.
 */
final class Watermarks {
    /** A guarantee that all writes of an origin up to this time are in its log up to this sequence number. */
    private record Watermark(long seq, HybridTimestamp until) {}

    private final ReplicaId self;
    private final Rules rules;
    private final Map<ReplicaId, HybridTimestamp> reached;
    private final Map<ReplicaId, Watermark> pending = new HashMap<>();

    Watermarks(ReplicaId self, Rules rules, Map<ReplicaId, HybridTimestamp> stored) {
        this.self = self;
        this.rules = rules;
        this.reached = new HashMap<>(stored);
    }

    /** Records the watermarks in a peer's report: its own, and those that it has reached for other origins. */
    void report(StepState step, ReplicaId peer, PeerView view) {
        if (reachedOf(peer).micros() > step.now.wallMicros()) {
            // The peer's clock was ahead, and may have been corrected.
            limit(peer, view.includedUntil());
        }
        record(peer, new Watermark(view.applied().seq(peer), view.includedUntil()), step);
        view.receivedUntil().forEach((origin, until) -> {
            boolean isFuture = until.micros() > step.now.wallMicros();
            if (!origin.equals(self) && !isFuture && until.compareTo(reachedOf(origin)) > 0) {
                record(origin, new Watermark(rules.relayedSeq(view.applied().seq(origin)), until), step);
            }
        });
    }

    private HybridTimestamp reachedOf(ReplicaId origin) {
        return reached.getOrDefault(origin, HybridTimestamp.ZERO);
    }

    /** Lowers a watermark from a fast clock, which would otherwise cover writes that the origin has yet to accept. */
    void limit(ReplicaId origin, HybridTimestamp limit) {
        reached.computeIfPresent(origin, (same, until) -> HybridTimestamp.min(until, limit));
        pending.computeIfPresent(
                origin, (same, next) -> new Watermark(next.seq(), HybridTimestamp.min(next.until(), limit)));
    }

    /** Discards future watermarks. They cannot be lowered, because the true time of their report is unknown. */
    void discardAfter(HybridTimestamp now, Predicate<ReplicaId> exempt) {
        BiPredicate<ReplicaId, HybridTimestamp> keeps =
                (origin, until) -> exempt.test(origin) || rules.keepsWatermark(until.compareTo(now) > 0);
        reached.replaceAll((origin, until) -> keeps.test(origin, until) ? until : HybridTimestamp.ZERO);
        pending.entrySet()
                .removeIf(next -> !keeps.test(next.getKey(), next.getValue().until()));
    }

    /** An older pending watermark is kept, because under load the newest would always be ahead of the applied deltas. */
    private void record(ReplicaId origin, Watermark latest, StepState step) {
        if (latest.seq() <= step.applied.seq(origin)) {
            reached.merge(origin, latest.until(), HybridTimestamp::max);
        } else {
            pending.putIfAbsent(origin, latest);
        }
    }

    /** Records that more of an origin's log is applied. */
    void applied(StepState step, ReplicaId origin) {
        Watermark next = pending.remove(origin);
        if (next != null) {
            record(origin, next, step);
        }
    }

    /** Returns the time of each origin for which one is known. */
    Map<ReplicaId, HybridTimestamp> reached() {
        return reached;
    }

    /** Returns the times to store. None is later than the local clock, so that a peer's wrong clock is not preserved. */
    Map<ReplicaId, HybridTimestamp> toStore(HybridTimestamp clock) {
        Map<ReplicaId, HybridTimestamp> stored = new HashMap<>(rules.storesWatermarks() ? reached : Map.of());
        stored.replaceAll((origin, until) -> HybridTimestamp.min(until, clock));
        return stored;
    }
}
