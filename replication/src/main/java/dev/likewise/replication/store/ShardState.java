package dev.likewise.replication.store;

import dev.likewise.crdt.CellState;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.crdt.VersionVector;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The metadata of a shard. A commit that changes it writes all of it.
 *
 * @param applied the version vector of the deltas that the registers and counter entries contain; the local component
 *     is the end of the local log
 * @param purged for each origin, the last delta from which a tombstone was purged; the chains are 0
 * @param horizon the latest timestamp of a purged tombstone
 * @param clock an upper bound of all timestamps that the shard's clock has issued
 * @param derived the retired replicas whose counter entries are derived from the registers
 * @param forks the tips of forked logs
 * @param unproven positions in the logs of active replicas from which a snapshot advanced the applied vector; each may
 *     be on an unknown branch
 * @param held the {@linkplain CellState#held held users} as of the last completed drop of moved registers
 * @param pass the progress of anti-entropy
 * @param receivedUntil for other origins, a time up to which {@code applied} covers all their writes
 */
public record ShardState(
        VersionVector applied,
        VersionVector purged,
        HybridTimestamp horizon,
        HybridTimestamp clock,
        Set<ReplicaId> derived,
        ForkTips forks,
        ForkTips unproven,
        UserRange held,
        Pass pass,
        Map<ReplicaId, HybridTimestamp> receivedUntil) {
    /**
     * How far anti-entropy has compared the shard with its peers.
     *
     * @param next where the pass in progress continues; empty between passes
     * @param begun the applied vector when the pass in progress began
     * @param compared the same for the last complete pass
     * @param endedMillis the wall time at which that pass ended, or at which the shard first had something to compare
     */
    public record Pass(Optional<Subject> next, VersionVector begun, VersionVector compared, long endedMillis) {
        /** The state of a shard without data or without peers. */
        public static final Pass NONE = ended(VersionVector.EMPTY, 0);

        /** Returns the state between two passes. */
        public static Pass ended(VersionVector compared, long millis) {
            return new Pass(Optional.empty(), VersionVector.EMPTY, compared, millis);
        }
    }

    /** The state of a new shard. */
    public static final ShardState EMPTY = new ShardState(
            VersionVector.EMPTY, VersionVector.EMPTY, HybridTimestamp.ZERO, HybridTimestamp.ZERO, Set.of());

    /** Creates a state without forks or splits. */
    public ShardState(
            VersionVector applied,
            VersionVector purged,
            HybridTimestamp horizon,
            HybridTimestamp clock,
            Set<ReplicaId> derived) {
        this(
                applied,
                purged,
                horizon,
                clock,
                derived,
                ForkTips.NONE,
                ForkTips.NONE,
                UserRange.ALL,
                Pass.NONE,
                Map.of());
    }

    public ShardState {
        derived = derived.isEmpty() ? Set.of() : Collections.unmodifiableSet(new TreeSet<>(derived));
        receivedUntil = Map.copyOf(receivedUntil);
    }

    /** A copy with another applied vector and clock. */
    public ShardState with(VersionVector newApplied, HybridTimestamp newClock) {
        return new ShardState(
                newApplied, purged, horizon, newClock, derived, forks, unproven, held, pass, receivedUntil);
    }

    /** A copy with the purged vector and the horizon advanced. Both are monotonic. */
    public ShardState withPurged(VersionVector more, HybridTimestamp higher) {
        VersionVector all = VersionVector.merge(purged, more);
        HybridTimestamp latest = HybridTimestamp.max(horizon, higher);
        return new ShardState(applied, all, latest, clock, derived, forks, unproven, held, pass, receivedUntil);
    }

    /** A copy with tips added and the unproven positions replaced. */
    public ShardState withForks(ForkTips more, ForkTips nowUnproven) {
        ForkTips all = ForkTips.merge(forks, more);
        return new ShardState(applied, purged, horizon, clock, derived, all, nowUnproven, held, pass, receivedUntil);
    }

    /** A copy for a stand-in, which has no data but must know what its store had purged and heard. */
    public ShardState withoutData() {
        return new ShardState(
                VersionVector.EMPTY,
                purged,
                horizon,
                clock,
                Set.of(),
                ForkTips.NONE,
                ForkTips.NONE,
                held,
                Pass.NONE,
                receivedUntil);
    }

    /** A copy with other progress of anti-entropy. */
    public ShardState withPass(Pass progress) {
        return new ShardState(applied, purged, horizon, clock, derived, forks, unproven, held, progress, receivedUntil);
    }
}
