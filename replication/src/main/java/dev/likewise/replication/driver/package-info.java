/**
 * What runs replicas: inputs → step → commit → sync → effects. The node and the simulator run the same classes; each brings
 * its own threads (or none), its store and its effects.
 *
 * <p>{@link dev.likewise.replication.driver.ReplicaDriver} steps the shards and writes what they changed. It gives back a
 * {@link dev.likewise.replication.driver.CommittedStep}, which waits for a sync and then lets its {@link
 * dev.likewise.replication.driver.Effects} happen. The contract that both keep stands in {@link
 * dev.likewise.replication.store}.
 */
package dev.likewise.replication.driver;
