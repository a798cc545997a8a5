/**
 * {@code likewise bench}. A {@code Workload} gets its {@code Server}s from the {@code Lab}, and lets them take turns in
 * a {@code Contest}. The {@code Generator} sends {@code Traffic} in a {@code Protocol}. The figures go to a
 * {@code Result}. See docs/benchmarks.md.
 */
package dev.likewise.simulations.bench;
