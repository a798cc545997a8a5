/**
 * Determines what is wrong in the cluster, whether data is at risk, and which commands to run. See ADR 0032.
 *
 * <pre>
 * the components  ---->  HealthCheck -+-> HealthReport -> peers -> ClusterChecks -> Health
 *                                     +-> warnings -> status response, log
 * </pre>
 *
 * <p>{@code Alert} declares the conditions, and {@link dev.likewise.node.ops.health.HealthMonitor} runs the evaluation.
 */
package dev.likewise.node.ops.health;
