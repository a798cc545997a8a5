package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.replication.driver.Effects.ShardSend;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.Commit;
import java.util.List;

/**
 * Connects an {@link Engine} to the rest of its node. No method is called before {@link Engine#start}. Unless stated
 * otherwise, methods run within a group commit and must not block. For each durable step, they are called in the order
 * in which they are declared here.
 */
public interface EngineListener {
    /**
     * A commit is durable, but none of its effects is visible yet.
     *
     * @param number increases with each commit of the shard; see {@link Engine#withSnapshot}
     * @param counts must be notified if this call changes a count
     */
    default void commitDurable(long number, Commit commit, CountWatch counts) {}

    /** The counts of a shard's step are published, but its writes are not acknowledged yet. */
    default void stepDurable(StepOutcome outcome) {}

    /** Returns true to delay the acknowledgments of these steps, until it calls {@link Engine#respond}. */
    default boolean holdResponses(List<StepOutcome> outcomes) {
        return false;
    }

    /** Sends messages, such as deltas, to peers. */
    default void send(List<ShardSend> messages) {}

    /** A joining node has its first snapshot of every shard. Called once, before writes are accepted. */
    default void onInitialSyncComplete() {}

    /** The log of a replica has forked, so it must be retired. May be called repeatedly. */
    default void forked(ReplicaId origin) {}

    /** This replica is retired or has lost data, and must not continue. Called at most once, on any thread. */
    default void quarantined(String reason) {}

    /**
     * A member table is durable, and the shards are about to receive it. Called on the thread that has saved it.
     *
     * @param counts must be notified if this call changes a count
     */
    default void membersSaved(MemberTable members, CountWatch counts) {}

    /** The store was reopened after a failure, and may contain commits that were not reported. */
    default void reopened() {}

    /** A writer has committed a step with this many writes, which took this long. Called on that writer. */
    default void committed(long nanos, int writes) {}

    /** A sync has made commits durable, which took this long. */
    default void synced(long nanos) {}
}
