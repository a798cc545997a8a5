/**
 * What a component needs to report its own metrics and health; start at {@link dev.likewise.node.telemetry.Monitored}.
 * {@code ops.metrics} and {@code ops.health} collect the reports.
 *
 * <p>Label values come from routes, members and enums, so their cardinality is bounded. No label contains a post or
 * user id.
 */
package dev.likewise.node.telemetry;
