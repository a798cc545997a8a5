/**
 * Runs the replicas of all shards on real threads, with group commit and recovery from disk failures. Start at
 * {@link dev.likewise.node.runtime.engine.Engine}.
 *
 * <p>A write passes through four classes:
 *
 * <ol>
 *   <li>{@code LocalWrites} accepts it on the caller's thread. If rows that it needs are not in memory, a {@code Prefetch}
 *       loads them first.
 *   <li>It waits in the {@code Mailbox} of the writer that owns its shard.
 *   <li>The {@code Writer} applies it in a step, together with other waiting inputs, and commits the step to the store.
 *   <li>A writer syncs the store in {@code GroupCommit}. Only then does it publish the counts, complete the write and
 *       send the deltas to peers.
 * </ol>
 *
 * <p>Reads bypass the writers: {@code NodeReads} serves them from the store, through {@code PublishedCounts}. If a
 * commit or a sync fails, {@code StoreRecovery} rejects writes until the store works again.
 *
 * <p>The order of step, commit, sync and effects is defined in {@link dev.likewise.replication.driver}, and the
 * contract of the store in {@link dev.likewise.replication.store}. This package does not depend on RocksDB.
 */
package dev.likewise.node.runtime.engine;
