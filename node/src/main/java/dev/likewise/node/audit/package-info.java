/**
 * Checks columns and member rows against the registers. An audit reads pinned shards slowly, on its own thread. Repairs
 * go through the writers.
 *
 * <p>{@code Auditor} schedules audits, {@code AuditRun} is one audit, and {@code CreditSum} holds the laws. The package
 * sees the node only through {@link dev.likewise.node.audit.AuditedNode}.
 */
package dev.likewise.node.audit;
