/**
 * The deterministic simulator, which runs whole clusters on virtual time. The seed determines every event, so the same
 * seed always produces the same schedule.
 *
 * <p>A {@link dev.likewise.simulations.sim.Simulation} runs a {@link dev.likewise.simulations.sim.Plan} in a
 * {@link dev.likewise.simulations.sim.World}. The code under test is the production
 * {@link dev.likewise.replication.replica.Replica}, {@link dev.likewise.replication.driver.ReplicaDriver} and
 * {@link dev.likewise.replication.link.Gossip}. Threads, the network, disks and clocks are simulated
 * ({@link dev.likewise.simulations.sim.SimProcess}, {@link dev.likewise.simulations.sim.StepScheduler}).
 * {@link dev.likewise.simulations.sim.Invariants} checks each step, and each
 * {@link dev.likewise.simulations.sim.Mutation} proves that an invariant can fail.
 *
 * <p>Code in this package reads no clock, starts no thread, and draws random numbers only from
 * {@link dev.likewise.simulations.sim.SeededRandom}.
 */
package dev.likewise.simulations.sim;
