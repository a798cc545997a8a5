package dev.likewise.node;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ShardView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Protects a node that was started with {@code --bootstrap} and no peers, and that therefore waits for no other node.
 * If an existing cluster connects to it while it is still empty, it must not serve counts until it has caught up with
 * that peer. A node whose name that cluster already knows does not get this far, because it re-bootstraps (ADR 0047).
 *
 * <p>Used only on the links' event loop.
 */
final class LoneBootstrap {
    private final Supplier<List<ShardView>> views;
    /** The version vector of the first peer, for each shard that has not reached it yet. */
    private final Map<Integer, VersionVector> catchUpTargets = new HashMap<>();

    private boolean alone;

    /**
     * @param initialized whether the node started without waiting for a snapshot
     */
    LoneBootstrap(ReplicaId self, MemberTable members, boolean initialized, Supplier<List<ShardView>> views) {
        this.views = views;
        this.alone = initialized && members.asMap().keySet().stream().allMatch(self::equals);
    }

    /**
     * Records that a peer has connected and has applied these deltas of a shard.
     *
     * @return whether this call has revealed that the node is behind
     */
    boolean peerConnected(int shard, VersionVector applied) {
        if (!alone || hasApplied(shard, applied) || !belongsToExistingCluster()) {
            return false;
        }
        boolean first = catchUpTargets.isEmpty();
        catchUpTargets.putIfAbsent(shard, applied);
        return first;
    }

    /** A node that has its own writes is a cluster in its own right, and keeps serving. */
    private boolean belongsToExistingCluster() {
        return !catchUpTargets.isEmpty()
                || views.get().stream().allMatch(view -> view.applied().asMap().isEmpty());
    }

    private boolean hasApplied(int shard, VersionVector wanted) {
        ShardView view = views.get().get(shard);
        return wanted.asMap().keySet().stream()
                .allMatch(origin -> view.applied().seq(origin) >= wanted.seq(origin));
    }

    /** Returns whether all shards have caught up. Poll this after {@link #peerConnected} has returned true. */
    boolean hasCaughtUp() {
        catchUpTargets
                .entrySet()
                .removeIf(entry -> hasApplied(entry.getKey(), entry.getValue())
                        && !views.get().get(entry.getKey()).pending());
        alone = !catchUpTargets.isEmpty();
        return !alone;
    }
}
