package dev.likewise.node.ops.admin;

import dev.likewise.node.api.NodeStats;

/** Renders the metrics of this process; see {@code docs/reference/metrics.md}. Thread-safe; may block briefly. */
@FunctionalInterface
public interface Scraper {
    /** @param openMetrics whether to write OpenMetrics 1.0 rather than Prometheus text 0.0.4 */
    String scrape(boolean openMetrics);

    /** Returns the metrics that {@code likewise status} shows. */
    default NodeStats stats() {
        return NodeStats.EMPTY;
    }
}
