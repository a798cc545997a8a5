/**
 * The store that a driver provides to its replicas. Replicas need nothing else: time and messages are arguments.
 *
 * <p>The driver's contract, for each shard:
 *
 * <ol>
 *   <li>Call {@code Replica.step} with the waiting inputs, always on the same thread.
 *   <li>Give the outcome's {@link dev.likewise.replication.store.Commit} to
 *       {@link dev.likewise.replication.store.NodeStore#commit} before the next step.
 *   <li>Wait for a {@link dev.likewise.replication.store.NodeStore#sync} that began after that commit. Then run the
 *       outcome's effects, in the order of the steps.
 * </ol>
 *
 * <p>If a commit or a sync fails, no effect of that step or a later one may happen. The driver discards the replica and
 * loads it again from the store.
 */
package dev.likewise.replication.store;
