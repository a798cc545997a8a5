/**
 * {@code likewise bench}. A {@code Workload} gets its {@code Server}s from the {@code Testbed}, and measures them in
 * turns in a {@code Comparison}. The {@code Generator} sends {@code Traffic} in a {@code Protocol}, and the metrics go
 * to a {@code Result}, which is printed as a table and drawn as a {@code Chart}. See
 * docs/internals/benchmarks.md.
 */
package dev.likewise.simulations.bench;
