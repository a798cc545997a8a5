package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.ForkTips;
import java.util.Map;
import java.util.Set;

/**
 * A peer's report of one shard.
 *
 * @param applied how much of each origin's log the peer has durably applied
 * @param purged the peer's purged vector
 * @param includedUntil all writes that the peer's clock stamped up to this time are in its log, up to its own position
 *     in {@code applied}
 * @param pending whether the peer is fetching or merging a snapshot
 * @param unapplied positions in other logs that the peer knows of but has not applied
 * @param forks the peer's tips of forked logs
 * @param retired the replicas that the peer knows to be retired
 * @param allPeersContacted whether the peer has contacted all its configured peers, in which case it has also reported
 *     their members
 * @param forwardsTo the siblings to which the peer forwards the deltas of other regions
 * @param receivedUntil for other origins, a time up to which {@code applied} covers all their writes
 */
public record PeerView(
        VersionVector applied,
        VersionVector purged,
        HybridTimestamp includedUntil,
        boolean pending,
        VersionVector unapplied,
        ForkTips forks,
        Set<ReplicaId> retired,
        boolean allPeersContacted,
        Set<ReplicaId> forwardsTo,
        Map<ReplicaId, HybridTimestamp> receivedUntil) {
    /** The view before the first report. */
    public static final PeerView NOTHING =
            new PeerView(VersionVector.EMPTY, VersionVector.EMPTY, HybridTimestamp.ZERO, false, Set.of(), false);

    /** A peer that is not pending, knows no retired replica, and has contacted all its peers. */
    public PeerView(VersionVector applied, VersionVector purged, HybridTimestamp includedUntil) {
        this(applied, purged, includedUntil, false, Set.of(), true);
    }

    /** A peer that knows no forks and no positions beyond its applied vector. */
    public PeerView(
            VersionVector applied,
            VersionVector purged,
            HybridTimestamp includedUntil,
            boolean pending,
            Set<ReplicaId> retired,
            boolean allPeersContacted) {
        this(
                applied,
                purged,
                includedUntil,
                pending,
                VersionVector.EMPTY,
                ForkTips.NONE,
                retired,
                allPeersContacted,
                Set.of(),
                Map.of());
    }

    public PeerView {
        retired = Set.copyOf(retired);
        forwardsTo = Set.copyOf(forwardsTo);
        receivedUntil = Map.copyOf(receivedUntil);
    }

    /** Returns a copy with the peer's updated membership information. */
    public PeerView withMembership(Set<ReplicaId> nowRetired, boolean nowAllPeersContacted) {
        return new PeerView(
                applied,
                purged,
                includedUntil,
                pending,
                unapplied,
                forks,
                nowRetired,
                nowAllPeersContacted,
                forwardsTo,
                receivedUntil);
    }

    /** Whether the peer is new and accepts only a snapshot. */
    public boolean awaitsFirstSnapshot() {
        return pending && applied.equals(VersionVector.EMPTY);
    }
}
