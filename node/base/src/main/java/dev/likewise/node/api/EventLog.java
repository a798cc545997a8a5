package dev.likewise.node.api;

import dev.likewise.replication.feed.ClusterReader;
import java.util.function.Function;

/** Gives the change feed access to this node's durable delta logs of all origins. Thread-safe. */
public interface EventLog {
    /** Returns the number of durable deltas of all origins and shards, including trimmed ones. Never blocks. */
    long progress();

    /**
     * Runs a function that reads delta logs or registers. Returns only once everything that the function may have seen
     * is durable, so that a power failure cannot undo it.
     *
     * @throws dev.likewise.replication.store.StoreException if the disk cannot be read
     */
    <T> T readCluster(Function<ClusterReader, T> reader);

    /**
     * Like {@link #readCluster}, but does not wait for a sync, and therefore also works while the disk is read-only.
     */
    <T> T readClusterUnsynced(Function<ClusterReader, T> reader);
}
