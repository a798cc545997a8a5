/**
 * Runs replicas: inputs → step → commit → sync → effects. The node and the simulator use these same classes, each with
 * its own threads, store and effects.
 *
 * <p>{@link dev.likewise.replication.driver.ReplicaDriver} steps the shards and commits their changes. It returns a
 * {@link dev.likewise.replication.driver.CommittedStep}, which waits for a sync and then calls
 * {@link dev.likewise.replication.driver.Effects}. {@link dev.likewise.replication.store} states the contract.
 */
package dev.likewise.replication.driver;
