/**
 * The node's store: a write-ahead log and in-memory overlays in front of one RocksDB instance. No other package uses
 * RocksDB.
 *
 * <p>{@code RocksNodeStore} and {@code RocksShardReader} translate commits and reads into rows, whose format
 * {@code Keys} and {@code Values} define. {@code Database} stores those rows and knows nothing about likes.
 * {@code docs/internals/storage.md} describes both layers.
 */
package dev.likewise.node.runtime.store;
