/**
 * A node: the server around the state machines of {@code replication}. {@link dev.likewise.node.Node} starts and stops
 * it; {@link dev.likewise.node.NodeInstance} puts its parts together.
 *
 * <ul>
 *   <li>{@code api}: the interface between the node and its HTTP side, values only
 *   <li>{@code engine}: writer threads, durability, published counts
 *   <li>{@code store}: RocksDB
 *   <li>{@code disk}: the data directory, backups, starting over
 *   <li>{@code peer}: links to other nodes over TCP
 *   <li>{@code audit}: checks the store against the rules of counting
 *   <li>{@code http}: the public API and the admin port
 *   <li>{@code metrics}: metrics for Prometheus
 *   <li>{@code config}: settings
 *   <li>{@code security}: keys, certificates, safe logging
 * </ul>
 */
package dev.likewise.node;
