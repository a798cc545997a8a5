package dev.likewise.node.metrics;

/** What one part of a node has to show. */
@FunctionalInterface
interface MetricSource {
    /** Writes them down. Called by one scrape at a time; must not take long. */
    void write(MetricWriter sheet);
}
