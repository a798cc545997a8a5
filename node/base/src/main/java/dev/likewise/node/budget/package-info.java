/**
 * Limits the resources that clients can consume on a node or gateway. Each {@link dev.likewise.node.budget.Resource}
 * has a global limit, which is divided among addresses when scarce. The package is independent of any protocol; see ADR
 * 0040.
 */
package dev.likewise.node.budget;
