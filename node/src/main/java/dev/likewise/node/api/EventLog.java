package dev.likewise.node.api;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.feed.ClusterReader;
import dev.likewise.replication.feed.FeedEvent.Topic;
import dev.likewise.replication.feed.FeedPage;
import dev.likewise.replication.feed.FeedPosition;
import java.util.Set;
import java.util.function.Function;

/**
 * The logs of this node as events; only durable records. Safe for all threads. All methods but {@link #end} may read
 * the disk, and throw {@link dev.likewise.replication.store.StoreException} if they cannot.
 */
public interface EventLog {
    /** The position after the last durable event of the own log. Never blocks. */
    FeedPosition end();

    /** The position before the oldest event that is kept. */
    FeedPosition oldest();

    /**
     * The events after a position that is not beyond {@link #end}.
     *
     * @param limit how many at most, at least 1
     * @throws dev.likewise.replication.feed.TrimmedException if the first of these events are no longer kept
     */
    FeedPage page(FeedPosition after, int limit, Set<Topic> topics);

    /** Retired replicas whose columns this node derives in all shards. Counts include what is left of their taps. */
    Set<ReplicaId> retired();

    /**
     * Reads the logs of all origins, or the registers. Returns when all that the function may have seen is durable, so a
     * power failure cannot take it back.
     */
    <T> T readCluster(Function<ClusterReader, T> reading);

    /** As {@link #readCluster}, but returns at once. It therefore also works while the disk accepts no writes. */
    <T> T readClusterUnsynced(Function<ClusterReader, T> reading);
}
