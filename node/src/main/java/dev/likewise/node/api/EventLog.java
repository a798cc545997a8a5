package dev.likewise.node.api;

import dev.likewise.replication.feed.ClusterReader;
import java.util.function.Function;

/** The durable logs of all origins at this node, for the change feed. Safe for all threads. */
public interface EventLog {
    /** The number of records that are durable here, of all origins and shards, including trimmed ones. Never blocks. */
    long progress();

    /**
     * Reads the logs of all origins, or the registers. Returns when all that the function may have seen is durable, so a
     * power failure cannot take it back.
     *
     * @throws dev.likewise.replication.store.StoreException if the disk cannot be read
     */
    <T> T readCluster(Function<ClusterReader, T> reading);

    /** As {@link #readCluster}, but returns at once. It therefore also works while the disk accepts no writes. */
    <T> T readClusterUnsynced(Function<ClusterReader, T> reading);
}
