package dev.likewise.node.http;

import dev.likewise.node.api.HotPosts;
import dev.likewise.node.http.server.Dispatcher.RequestObserver;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.work.Supervisor;

/**
 * What the HTTP side counts, and the measurements of the whole node that it shows.
 *
 * @param requests is told of every answer
 * @param supervisor provides all threads, and records their failures
 */
public record Observed(
        HttpCounters counters, RequestObserver requests, Scraper scraper, HotPosts hotPosts, Supervisor supervisor) {
    /** Measures nothing. */
    public static Observed nothing() {
        return new Observed(new HttpCounters(), RequestObserver.NONE, Scraper.NONE, HotPosts.NONE, new Supervisor());
    }

    /**
     * This node's metrics as text, see {@code docs/metrics.md}. Safe for all threads; may block for some milliseconds.
     */
    @FunctionalInterface
    public interface Scraper {
        /** Has no metrics. */
        Scraper NONE = openMetrics -> openMetrics ? "# EOF\n" : "";

        /** @param openMetrics whether to write OpenMetrics 1.0; else Prometheus text 0.0.4 */
        String scrape(boolean openMetrics);
    }
}
