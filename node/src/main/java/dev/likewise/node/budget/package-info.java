/**
 * Limits what clients can make a node or gateway hold or do. Each {@link dev.likewise.node.budget.Resource} has a global
 * limit, of which one address can take only a share. The package knows no protocol; see ADR 0040.
 */
package dev.likewise.node.budget;
