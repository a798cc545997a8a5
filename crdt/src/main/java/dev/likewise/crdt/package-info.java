/**
 * Pure values and their laws: stamps, registers, credits, columns, version vectors, members, and the placement of keys.
 *
 * <p>This package uses no system clock, threads, logging, randomness or I/O. All types are immutable, except
 * {@link dev.likewise.crdt.HybridClock}. {@link dev.likewise.crdt.Canonical} gives values one binary form.
 *
 * <p>Read in this order: {@link dev.likewise.crdt.HybridTimestamp}, {@link dev.likewise.crdt.Stamp},
 * {@link dev.likewise.crdt.Credits}, {@link dev.likewise.crdt.Register}, and then
 * {@link dev.likewise.crdt.CountingRule}, which makes the count exact.
 */
package dev.likewise.crdt;
