package dev.likewise.crdt;

import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A version vector, which records how far a replica has applied the delta log of each origin. Each component is a
 * {@link LogPosition} instead of a plain counter, so that forked logs can be detected. Immutable, and sorted by origin.
 *
 * <p>Source: Parker et al., "Detection of mutual inconsistency in distributed systems", IEEE TSE 9(3), 1983.
 */
public final class VersionVector {
    /** The vector of a replica that has applied no deltas. */
    public static final VersionVector EMPTY = new VersionVector(new TreeMap<>());

    private final NavigableMap<ReplicaId, LogPosition> positions;

    private VersionVector(NavigableMap<ReplicaId, LogPosition> positions) {
        this.positions = positions;
    }

    /** Creates a vector from these positions, omitting those at the start of their log. */
    public static VersionVector of(Map<ReplicaId, LogPosition> positions) {
        NavigableMap<ReplicaId, LogPosition> kept = new TreeMap<>(positions);
        kept.values().removeIf(position -> position.seq() == 0);
        return new VersionVector(kept);
    }

    /** Returns the position in one origin's log, or {@link LogPosition#START} if nothing of it is applied. */
    public LogPosition of(ReplicaId origin) {
        return positions.getOrDefault(origin, LogPosition.START);
    }

    /** Returns the sequence number of the last applied delta of one origin, or 0 if there is none. */
    public long seq(ReplicaId origin) {
        return of(origin).seq();
    }

    /** Returns a copy with one origin's position replaced. */
    public VersionVector with(ReplicaId origin, LogPosition position) {
        NavigableMap<ReplicaId, LogPosition> changed = new TreeMap<>(positions);
        if (position.seq() == 0) {
            changed.remove(origin);
        } else {
            changed.put(origin, position);
        }
        return new VersionVector(changed);
    }

    /** Returns the component-wise maximum. For equal sequence numbers, the larger chain wins. */
    public static VersionVector merge(VersionVector a, VersionVector b) {
        if (b.positions.isEmpty()) {
            return a;
        }
        NavigableMap<ReplicaId, LogPosition> merged = new TreeMap<>(a.positions);
        b.positions.forEach((origin, position) -> merged.merge(origin, position, VersionVector::further));
        return new VersionVector(merged);
    }

    private static LogPosition further(LogPosition a, LogPosition b) {
        if (a.seq() != b.seq()) {
            return a.seq() > b.seq() ? a : b;
        }
        // Different chains indicate a fork, which is detected elsewhere. The merge only has to be deterministic.
        return Long.compareUnsigned(a.chain(), b.chain()) >= 0 ? a : b;
    }

    /** Whether this vector dominates the other one, which means that none of its sequence numbers is smaller. */
    public boolean covers(VersionVector other) {
        for (Map.Entry<ReplicaId, LogPosition> entry : other.positions.entrySet()) {
            if (seq(entry.getKey()) < entry.getValue().seq()) {
                return false;
            }
        }
        return true;
    }

    /** Returns an unmodifiable view of all positions, sorted by origin. */
    public NavigableMap<ReplicaId, LogPosition> asMap() {
        return Collections.unmodifiableNavigableMap(positions);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof VersionVector that && positions.equals(that.positions);
    }

    @Override
    public int hashCode() {
        return positions.hashCode();
    }

    @Override
    public String toString() {
        return positions.toString();
    }
}
