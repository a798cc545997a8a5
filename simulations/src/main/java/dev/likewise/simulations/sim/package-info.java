/**
 * The deterministic simulator: it runs whole clusters on virtual time. The seed decides everything, so the same seed
 * gives the same schedule, event by event.
 *
 * <p>A {@link dev.likewise.simulations.sim.Simulation} plays a {@link dev.likewise.simulations.sim.Plan} in a {@link
 * dev.likewise.simulations.sim.World}. Under test are the production {@link dev.likewise.replication.replica.Replica},
 * {@link dev.likewise.replication.driver.ReplicaDriver} and {@link dev.likewise.replication.link.Gossip}. Simulated are
 * threads, network, disks and clocks ({@link dev.likewise.simulations.sim.SimProcess}, {@link
 * dev.likewise.simulations.sim.StepScheduler}). {@link dev.likewise.simulations.sim.Laws} check each step, and a {@link
 * dev.likewise.simulations.sim.Mutation} shows that a law can fail.
 *
 * <p>Code in this package reads no clock, starts no thread, and takes random numbers only from {@link
 * dev.likewise.simulations.sim.Seeded}.
 */
package dev.likewise.simulations.sim;
