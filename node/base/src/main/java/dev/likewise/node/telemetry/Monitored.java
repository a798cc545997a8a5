package dev.likewise.node.telemetry;

/** A component that reports its own metrics and health. Both methods may read the disk. */
public interface Monitored {
    /** Adds its metrics to a scrape, omitting any value that it cannot currently read. Called on any thread. */
    default void writeMetrics(MetricWriter out) {}

    /** Raises its current issues. A node calls this once a second, and never concurrently. A gateway does not call it. */
    default void checkHealth(HealthCheck check) {}
}
