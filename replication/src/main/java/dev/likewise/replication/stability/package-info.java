/**
 * Causal stability: what a node can conclude about the data of all other members from their reports (ADR 0048).
 * {@link dev.likewise.replication.stability.Stability} is that knowledge at one moment, and
 * {@link dev.likewise.replication.stability.CausalBarrier} waits until a state of this node is stable.
 */
package dev.likewise.replication.stability;
