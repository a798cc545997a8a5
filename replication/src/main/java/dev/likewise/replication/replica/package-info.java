/**
 * The state machine of one shard on one node. {@link dev.likewise.replication.replica.Replica} consumes a batch of
 * {@code Input}s and returns a {@code StepOutcome}. It routes each input to one of the following components, which
 * accumulate their changes in a {@code StepState}:
 *
 * <ul>
 *   <li>Updating the CRDTs: {@code WriteApplier} (local writes) and {@code RemoteDeltas} (deltas from peers) replace LWW
 *       registers through {@code Counting}, which keeps the PN-counters in step with them.
 *   <li>Delta propagation: {@code DeltaLog} batches local changes into deltas, and {@code Peers} sends them, with one
 *       {@code PeerState} per peer.
 *   <li>Catch-up: {@code CountLaneSender} and {@code CountLaneValues} deliver counts ahead of a backlog, and
 *       {@code SnapshotSource} and {@code SnapshotSink} transfer the full state.
 *   <li>Garbage collection: {@code Trimming} for delta logs, and {@code Purging} for tombstones.
 *   <li>Anti-entropy: {@code AntiEntropyScheduler} starts one {@code AntiEntropySession} at a time.
 *   <li>Recovery from lost and rolled-back disks: {@code RollbackDetector}, {@code ForkDetector},
 *       {@code RetiredCounterEntries} and {@code LostWrites}.
 * </ul>
 *
 * <p>The <i>origin</i> of a delta is the replica that wrote it. The <i>applied vector</i> is the version vector of the
 * deltas that a shard has merged, and its <i>horizon</i> is the latest timestamp of any tombstone that it has purged.
 */
package dev.likewise.replication.replica;
