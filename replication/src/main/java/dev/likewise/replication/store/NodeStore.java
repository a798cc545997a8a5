package dev.likewise.replication.store;

import dev.likewise.crdt.MemberTable;
import java.util.List;
import java.util.Optional;

/**
 * One node's store: all shards and the member table.
 *
 * <p>Two threads may commit different shards at the same time. Another thread may call {@link #sync} meanwhile. All
 * data in a newly opened store is durable.
 */
public interface NodeStore extends AutoCloseable {
    /** How many shards there are; fixed when the store was created. */
    int shards();

    /** Reads one shard, 0 to {@link #shards} − 1. */
    ShardReader shard(int shard);

    /**
     * Writes some commits, of one shard or several, atomically. On return they are visible to readers, but not durable.
     *
     * @throws StoreException if nothing was written
     */
    void commit(List<Commit> commits);

    /**
     * Blocks until all commits that returned before the call are durable.
     *
     * @throws StoreException if they may not be durable. The caller must not acknowledge any commit since the last
     *     successful sync, and must open the store again before the next commit.
     */
    void sync();

    /**
     * Reads rows of members' lists from all shards, in their order. Each call sees its own moment, so a scan may miss
     * rows that change between calls. Throws like the methods of {@link ShardReader}.
     *
     * @param after the last row of the previous call; empty to begin
     * @param limit the most rows to return, at least 1
     * @return empty at the end
     */
    List<MemberRow> memberRows(Optional<MemberRow> after, int limit);

    /**
     * Like {@link #memberRows(Optional, int)}, for one member and one relation, newest first.
     *
     * @param after the last row of the previous call for this list; empty to begin
     */
    List<MemberRow> memberRows(String member, int relation, Optional<MemberRow> after, int limit);

    /** All replicas this node has heard of. */
    MemberTable members();

    /** Replaces the member table, durably on return. */
    void saveMembers(MemberTable members);

    /** Ends all reads and closes; what was committed stays committed. Closing twice does nothing. */
    @Override
    void close();
}
