/**
 * One shard on one node. {@link dev.likewise.replication.replica.Replica} takes a batch of {@code Input} and returns an
 * {@code Outcome}. It routes each input to one of these parts, which collect their changes in a {@code StepState}:
 *
 * <ul>
 *   <li>Writing: {@code LocalTaps} and {@code RemoteRecords} replace registers through {@code Counting}. {@code OwnLog}
 *       makes the own records.
 *   <li>Sending: {@code Peers}, with one {@code PeerState} for each peer.
 *   <li>Catching up: {@code CountLaneSender}, {@code CountLaneValues}, {@code SnapshotSource}, {@code SnapshotSink}.
 *   <li>Freeing space: {@code Trimming} for logs, {@code Purging} for tombstones.
 *   <li>Lost and damaged disks: {@code RollbackDetector}, {@code ForkDetector}, {@code RetiredColumns},
 *       {@code Digests}.
 * </ul>
 */
package dev.likewise.replication.replica;
