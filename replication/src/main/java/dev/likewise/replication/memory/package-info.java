/**
 * A store in memory for tests and the simulator. A crash loses the commits that were not synced. The store refuses
 * every commit that breaks the driver's contract.
 *
 * <p>A node never uses this package; {@code ArchitectureTest} checks that. It is main code because {@code likewise sim}
 * needs it at run time, and the launcher builds no test code.
 */
package dev.likewise.replication.memory;
