package dev.likewise.replication.replica;

import dev.likewise.crdt.CellState;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.ForkTips;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The published state of a shard, valid once its step is durable. Immutable, so any thread may read it.
 *
 * @param shard the shard's number
 * @param applied how much of each origin's log is applied
 * @param purged for each origin, the last delta from which a tombstone was purged
 * @param horizon the latest timestamp of a purged tombstone
 * @param includedUntil all writes that the local clock stamped up to this time are in the local log, up to this
 *     replica's position in {@code applied}
 * @param receivedUntil for each other origin, the time up to which all its writes are applied here
 * @param unsentDeltas the number of local deltas that no peer is known to have
 * @param pending whether the shard is waiting for a snapshot or merging one
 * @param tombstones the result of the last sweep of the purge queue
 * @param unapplied positions in other logs that the shard knows of but has not applied
 * @param forks the tips of forked logs
 * @param retired the number of replicas that the shard knows to be retired, and from which it accepts nothing
 * @param cell the shard's part in a split
 * @param peers what each peer has applied, even while it is disconnected; a peer is missing until its first link
 */
public record ShardView(
        int shard,
        VersionVector applied,
        VersionVector purged,
        HybridTimestamp horizon,
        HybridTimestamp includedUntil,
        Map<ReplicaId, HybridTimestamp> receivedUntil,
        long unsentDeltas,
        boolean pending,
        TombstoneGauges tombstones,
        VersionVector unapplied,
        ForkTips forks,
        int retired,
        CellProgress cell,
        Map<ReplicaId, PeerProgress> peers) {
    /** A shard that is not pending and knows no tombstones, forks, retired replicas or unapplied positions. */
    public ShardView(
            int shard,
            VersionVector applied,
            VersionVector purged,
            HybridTimestamp horizon,
            HybridTimestamp includedUntil,
            Map<ReplicaId, HybridTimestamp> receivedUntil,
            long unsentDeltas) {
        this(
                shard,
                applied,
                purged,
                horizon,
                includedUntil,
                receivedUntil,
                unsentDeltas,
                false,
                TombstoneGauges.NONE,
                VersionVector.EMPTY,
                ForkTips.NONE,
                0,
                CellProgress.NONE,
                Map.of());
    }

    public ShardView {
        receivedUntil = Map.copyOf(receivedUntil);
        peers = Map.copyOf(peers);
    }

    /** Whether the shard is new and accepts only a snapshot. */
    public boolean awaitsFirstSnapshot() {
        return pending && applied.equals(VersionVector.EMPTY);
    }

    /** Returns the siblings to which this shard forwards the deltas of other regions. */
    public SortedSet<ReplicaId> forwardsTo() {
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
                receivedUntil,
                unsentDeltas,
                pending,
                tombstones,
                unapplied,
                forks,
                retired,
                cell,
                Map.of());
    }

    /** Returns the rows that these shards have scanned in the current step of a split. */
    public static long scanned(List<ShardView> views) {
        return views.stream().mapToLong(view -> view.cell.scanned()).sum();
    }

    /**
     * How far a shard has acted on the cell state.
     *
     * @param state the state by which it accepts writes and registers
     * @param busy whether it has yet to compare its registers with the other half, or after the cutover to drop moved
     *     registers and derive the counter entries of the other half
     * @param scanned the rows that it has scanned for that in this step of the split, or since it was loaded
     */
    public record CellProgress(CellState state, boolean busy, long scanned) {
        /** The progress of a shard whose cluster is not a cell. */
        public static final CellProgress NONE = new CellProgress(CellState.NONE, false, 0);
    }

    /**
     * What one peer has applied of this shard.
     *
     * @param ackedSeq the sequence number of the last local delta that the peer has acknowledged or reported
     * @param reported the applied vector of its last report; an acknowledgment is newer, but covers only some origins
     * @param servedSibling whether the peer is a connected sibling that is applying the deltas that this shard sends
     * @param forwardsTo the peer's own {@link ShardView#forwardsTo}, according to its last report
     */
    public record PeerProgress(
            long ackedSeq, VersionVector reported, boolean servedSibling, Set<ReplicaId> forwardsTo) {}

    /**
     * Tombstone statistics of one shard. The first two numbers are 0 until the first sweep has ended.
     *
     * @param live tombstones that are not old enough yet, or that a member has yet to receive
     * @param credited old tombstones with credits that another replica has yet to settle, as of the last sweep
     * @param purged tombstones purged since the replica was loaded
     */
    public record TombstoneGauges(long live, long credited, long purged) {
        /** Before the first sweep. */
        public static final TombstoneGauges NONE = new TombstoneGauges(0, 0, 0);
    }
}
