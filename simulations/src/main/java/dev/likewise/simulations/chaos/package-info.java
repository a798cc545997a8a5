/**
 * {@code likewise chaos}: plays workloads against real nodes, injects faults, and judges what the clients saw.
 *
 * <p>A {@code Run} plays each {@code Workload} against a {@code Cluster}, while a {@code Nemesis} injects one {@code
 * Fault} after the other. The clients use plain HTTP and none of the node's code. They record a history, which the
 * package {@code check} judges and {@code ReportPage} draws.
 */
package dev.likewise.simulations.chaos;
