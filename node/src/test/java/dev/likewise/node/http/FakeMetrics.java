package dev.likewise.node.http;

import dev.likewise.node.api.HotPosts;
import dev.likewise.node.api.HotPosts.HotPost;
import dev.likewise.node.http.Observed.Scraper;
import dev.likewise.node.http.server.Dispatcher.RequestObserver;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.http.server.HttpCounters.ShedReason;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** What a node would make of its counts: some lines, and what it was told of answers. */
final class FakeMetrics implements Scraper, HotPosts, RequestObserver {
    static final List<HotPost> HOT = List.of(new HotPost("p1", 12.5), new HotPost("p2", 3));

    /** Route, method and status of each answer. */
    final Queue<String> answers = new ConcurrentLinkedQueue<>();

    private final HttpCounters counters;

    FakeMetrics(HttpCounters counters) {
        this.counters = counters;
    }

    Observed observed() {
        return new Observed(counters, this, this, this);
    }

    @Override
    public String scrape(boolean openMetrics) {
        return "# HELP likes All.\n# TYPE likes gauge\nlikes 1\n" + (openMetrics ? "# EOF\n" : "");
    }

    @Override
    public List<HotPost> top(int n) {
        return HOT.subList(0, Math.min(n, HOT.size()));
    }

    @Override
    public Trends trends() {
        return new Trends(
                List.of(new Trend("p1", 700, 100), new Trend("p2", 30, 50)),
                Instant.parse("2026-01-31T09:30:00Z"),
                true);
    }

    @Override
    public void answered(String route, HttpMethod method, HttpResponseStatus status, long nanos) {
        answers.add(route + " " + method + " " + status.code());
    }

    @Override
    public void shed(ShedReason reason) {
        counters.sheds().count(reason);
    }
}
