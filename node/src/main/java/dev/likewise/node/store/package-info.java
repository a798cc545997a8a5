/**
 * The node's store: one RocksDB. No other package uses RocksDB.
 *
 * <p>A write passes {@code RocksNodeStore.commit}, {@code CommitEncoder}, {@code WritePath} and {@code Database}. Reads
 * pass {@code RocksShardReader}. {@code Keys} and {@code Values} are the format on disk, which {@code docs/storage.md}
 * explains.
 */
package dev.likewise.node.store;
