package dev.likewise.node.host;

import dev.likewise.node.api.NodeStats;
import dev.likewise.node.http.server.Dispatcher.RequestObserver;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.work.Supervisor;

/**
 * How a process observes its HTTP servers.
 *
 * @param requests is notified of every response
 * @param supervisor provides all threads, and records their failures
 */
public record Observability(HttpCounters counters, RequestObserver requests, Scraper scraper, Supervisor supervisor) {
    /** Returns an instance that exports nothing. */
    public static Observability none() {
        return new Observability(new HttpCounters(), RequestObserver.NONE, Scraper.NONE, new Supervisor());
    }

    /**
     * Renders the metrics of this process; see {@code docs/reference/metrics.md}. Thread-safe; may block for a few milliseconds.
     */
    @FunctionalInterface
    public interface Scraper {
        /** Exports no metrics. */
        Scraper NONE = openMetrics -> openMetrics ? "# EOF\n" : "";

        /**
         * @param openMetrics whether to write OpenMetrics 1.0 rather than Prometheus text 0.0.4
         */
        String scrape(boolean openMetrics);

        /** Returns the metrics that {@code likewise status} shows. */
        default NodeStats stats() {
            return NodeStats.EMPTY;
        }
    }
}
