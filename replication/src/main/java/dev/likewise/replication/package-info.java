/**
 * The replica as a state machine without I/O. A step takes a batch of inputs. It returns one atomic commit, and effects
 * that may happen once the commit is durable. The protocol has no clock, thread, lock, logging or randomness of its
 * own, so the node and the simulator run the same code.
 *
 * <ul>
 *   <li>{@code replica}: one shard on one node. Start here.
 *   <li>{@code driver}: runs replicas, in the node and in the simulator.
 *   <li>{@code store}: the interface of a store, and the driver's contract.
 *   <li>{@code link}: the links of one node to its peers.
 *   <li>{@code wire}: records and messages as bytes.
 *   <li>{@code feed}: the logs of all origins as a change feed.
 *   <li>{@code memory}: a store in memory that can crash, for tests and the simulator.
 * </ul>
 */
package dev.likewise.replication;
