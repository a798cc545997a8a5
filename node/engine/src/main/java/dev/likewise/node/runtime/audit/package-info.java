/**
 * Verifies counter entries and the element index against the registers. An audit reads shard snapshots at a limited
 * rate on its own thread. Repairs go through the writers.
 *
 * <p>{@code Auditor} schedules audits, {@code AuditRun} is one audit, and {@code CreditSum} holds the invariants. The package
 * sees the node only through {@link dev.likewise.node.runtime.audit.AuditedNode}.
 */
package dev.likewise.node.runtime.audit;
