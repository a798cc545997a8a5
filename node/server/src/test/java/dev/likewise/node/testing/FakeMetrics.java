package dev.likewise.node.testing;

import dev.likewise.node.api.ShedReason;
import dev.likewise.node.feature.trending.HotPosts;
import dev.likewise.node.http.server.Dispatcher.RequestObserver;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.ops.admin.Scraper;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Stands in for a node's metrics: writes a few lines, and records the responses that are reported to it. */
public final class FakeMetrics implements Scraper, HotPosts, RequestObserver {
    /** The route, method and status of each response. */
    public final Queue<String> responses = new ConcurrentLinkedQueue<>();

    final HttpCounters counters = new HttpCounters();

    @Override
    public String scrape(boolean openMetrics) {
        return "# HELP likes All.\n# TYPE likes gauge\nlikes 1\n" + (openMetrics ? "# EOF\n" : "");
    }

    @Override
    public Trends trends() {
        return new Trends(
                List.of(new Trend("p1", 700, 100, 0), new Trend("p2", 30, 50, 3), new Trend("p3", 0, 0, 12.5)),
                Instant.parse("2026-01-31T09:30:00Z"),
                true);
    }

    @Override
    public void responded(String route, HttpMethod method, HttpResponseStatus status, long nanos) {
        responses.add(route + " " + method + " " + status.code());
    }

    @Override
    public void shed(ShedReason reason) {
        counters.sheds().count(reason);
    }
}
