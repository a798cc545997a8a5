/**
 * Says what is wrong in the cluster, whether data is in danger, and what to type. See ADR 0032.
 *
 * <pre>
 * metrics -> Readings -> OwnChecks -> Note -> links -> ClusterChecks -> Health
 * </pre>
 *
 * <p>{@link dev.likewise.node.health.Alert} has the words. {@link dev.likewise.node.health.HealthWatch} has the thread.
 */
package dev.likewise.node.health;
