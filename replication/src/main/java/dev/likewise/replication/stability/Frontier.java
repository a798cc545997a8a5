package dev.likewise.replication.stability;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.ForkTips;

/** The ends of all logs in one shard of one node, including all branches of forked logs. */
record Frontier(VersionVector applied, ForkTips forks) {
    static Frontier of(ShardView view) {
        return new Frontier(view.applied(), view.forks());
    }

    static Frontier of(PeerView view) {
        return new Frontier(view.applied(), view.forks());
    }

    /** Whether this shard has every delta of the other one. */
    boolean includes(Frontier other) {
        return other.applied.asMap().keySet().stream().allMatch(origin -> includes(other, origin));
    }

    boolean includes(Frontier other, ReplicaId origin) {
        LogPosition ours = applied.of(origin);
        LogPosition theirs = other.applied.of(origin);
        if (forks.isForked(origin) || other.forks.isForked(origin)) {
            // Sequence numbers say nothing about different branches.
            return theirs.seq() == 0
                    || (forks.of(origin).contains(theirs) && forks.of(origin).containsAll(other.forks.of(origin)));
        }
        return ours.seq() > theirs.seq() || ours.equals(theirs);
    }
}
