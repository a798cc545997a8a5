/**
 * Gives the driver of {@link dev.likewise.replication.driver} its threads: writers, mailboxes, the sync stage,
 * published counts, and what the HTTP side asks.
 *
 * <p>A tap passes {@code Engine.submit}, {@code Mailbox}, {@code Writer} and {@code SyncStage}. Reads pass
 * {@code NodeReads} and {@code PublishedCounts}. {@code StoreRecovery} handles a failing disk. The contract with the
 * store is in {@link dev.likewise.replication.store}.
 *
 * <p>This package uses neither RocksDB nor Netty.
 */
package dev.likewise.node.engine;
