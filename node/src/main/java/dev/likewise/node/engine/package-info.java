/**
 * Gives the driver of {@link dev.likewise.replication.driver} its threads: writers, mailboxes, the sync stage, published counts,
 * and what the HTTP side asks.
 *
 * <p>Reading order: {@link dev.likewise.node.engine.Mailbox}, {@link dev.likewise.node.engine.Writer}, {@link
 * dev.likewise.node.engine.SyncStage}, {@link dev.likewise.node.engine.EngineEffects}; then what happens when a disk fails,
 * {@link dev.likewise.node.engine.Generation} and {@link dev.likewise.node.engine.Recovery}; then {@link
 * dev.likewise.node.engine.Engine}, which puts them together. The contract that all of it keeps is written in {@link
 * dev.likewise.replication.store}.
 *
 * <p>Only {@code replication}, {@code node.api}, slf4j, JCTools and Caffeine may come in: no RocksDB, no Netty.
 */
package dev.likewise.node.engine;
