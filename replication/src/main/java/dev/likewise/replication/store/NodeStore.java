package dev.likewise.replication.store;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.Relation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * One node's store: all shards and the member table.
 *
 * <p>Two threads may commit different shards at the same time. Another thread may call {@link #sync} meanwhile. All
 * data in a newly opened store is durable.
 */
public interface NodeStore extends AutoCloseable {
    /** Returns the number of shards, which was fixed when the store was created. */
    int shards();

    /** Returns the reader of one shard, from 0 to {@link #shards} − 1. */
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
     * Reads rows of the element index from all shards, in order. Each call uses its own read snapshot, so a scan may
     * miss rows that change between calls. Throws like the methods of {@link ShardReader}.
     *
     * @param after the last row of the previous call; empty to begin
     * @param limit the maximum number of rows, at least 1
     * @return empty at the end
     */
    List<ElementRow> elementRows(Optional<ElementRow> after, int limit);

    /**
     * Like {@link #elementRows(Optional, int)}, for one element and one relation, newest first.
     *
     * @param after the last row of the previous call for this list; empty to begin
     */
    List<ElementRow> elementRows(String element, Relation relation, Optional<ElementRow> after, int limit);

    /** Sets the states of the shards of a store on which no replica has run, by number. Durable on return. */
    default void initialize(List<ShardState> states) {
        commit(IntStream.range(0, states.size())
                .mapToObj(shard -> new Commit(shard, List.of(), Map.of(), List.of(), states.get(shard)))
                .toList());
        sync();
    }

    /** Returns all replicas known to this node. */
    MemberTable members();

    /** Replaces the member table, which is durable on return. */
    void saveMembers(MemberTable members);

    /** Ends all reads and closes the store, keeping everything that was committed. Idempotent. */
    @Override
    void close();
}
