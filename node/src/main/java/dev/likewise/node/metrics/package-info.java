/**
 * The node's Prometheus metrics. {@code NodeMetrics} reads the counters of other packages at each scrape, and receives
 * durations through observers. Only the code that starts a node depends on this package.
 *
 * <p>Label values come from routes, members and enums, so their number is bounded. No label holds a post or a user.
 */
package dev.likewise.node.metrics;
