package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.ForkTips;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The published state of a shard, valid once its step is durable. Immutable, so any thread may read it.
 *
 * @param shard the shard's number
 * @param applied how much of each origin's log is applied
 * @param purged for each origin, the last record of which a tombstone was purged
 * @param horizon the largest time of a purged tombstone
 * @param includedUntil all taps that the own clock stamped up to this time are in the own log, up to the own position
 *     in {@code applied}
 * @param heardUntil for each other origin, the time up to which all its taps are applied here
 * @param unsentRecords the number of own records that no peer is known to have
 * @param pending whether the shard waits for a snapshot or merges one
 * @param tombstones the result of the last sweep of the purge queue
 * @param heard positions in other logs that the shard knows of, but has not applied
 * @param forks the tips of forked logs
 * @param peers what each peer has applied, also while it is away; a peer is missing until its first link
 */
public record ShardView(
        int shard,
        VersionVector applied,
        VersionVector purged,
        HybridTimestamp horizon,
        HybridTimestamp includedUntil,
        Map<ReplicaId, HybridTimestamp> heardUntil,
        long unsentRecords,
        boolean pending,
        TombstoneGauges tombstones,
        VersionVector heard,
        ForkTips forks,
        Map<ReplicaId, PeerProgress> peers) {
    /** A shard that is not pending and knows no tombstones, forks or unapplied positions. */
    public ShardView(
            int shard,
            VersionVector applied,
            VersionVector purged,
            HybridTimestamp horizon,
            HybridTimestamp includedUntil,
            Map<ReplicaId, HybridTimestamp> heardUntil,
            long unsentRecords) {
        this(
                shard,
                applied,
                purged,
                horizon,
                includedUntil,
                heardUntil,
                unsentRecords,
                false,
                TombstoneGauges.NONE,
                VersionVector.EMPTY,
                ForkTips.NONE,
                Map.of());
    }

    public ShardView {
        heardUntil = Map.copyOf(heardUntil);
        peers = Map.copyOf(peers);
    }

    /** The siblings to which this shard passes on the records of other regions. */
    public SortedSet<ReplicaId> passesTo() {
        SortedSet<ReplicaId> siblings = new TreeSet<>(peers.keySet());
        siblings.removeIf(peer -> !peers.get(peer).servedSibling());
        return siblings;
    }

    /** A copy without the progress of the peers. */
    public ShardView withoutPeers() {
        return new ShardView(
                shard,
                applied,
                purged,
                horizon,
                includedUntil,
                heardUntil,
                unsentRecords,
                pending,
                tombstones,
                heard,
                forks,
                Map.of());
    }

    /**
     * What one peer has applied of this shard.
     *
     * @param ackedSeq the number of the last own record that the peer has, by its acknowledgements and reports
     * @param reported the applied vector of its last report. An acknowledgement is newer, but names only some origins.
     * @param servedSibling whether the peer is a sibling that has a link, and takes the records that this shard sends
     * @param passesTo the peer's own {@link ShardView#passesTo}, by its last report
     */
    public record PeerProgress(long ackedSeq, VersionVector reported, boolean servedSibling, Set<ReplicaId> passesTo) {}

    /**
     * The tombstones of one shard. The first two numbers are 0 until the first sweep has ended.
     *
     * @param live tombstones that wait for their age, or for a member
     * @param credited old tombstones with credits that another replica has yet to settle; as of the last sweep
     * @param purged tombstones purged since the replica was loaded
     */
    public record TombstoneGauges(long live, long credited, long purged) {
        /** Before the first sweep. */
        public static final TombstoneGauges NONE = new TombstoneGauges(0, 0, 0);
    }
}
