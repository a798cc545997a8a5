/**
 * Supervised background work. Every thread of a node or a gateway comes from its {@link
 * dev.likewise.node.work.Supervisor}, which records failures for the log, the metrics and the health checks.
 */
package dev.likewise.node.work;
