package dev.likewise.node.metrics;

import dev.likewise.node.health.Readings.Reading;
import dev.likewise.node.http.server.Dispatcher.RequestObserver;
import dev.likewise.node.http.server.HttpCounters.ReasonCounters;
import dev.likewise.node.http.server.HttpCounters.ShedReason;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Times requests by route, method and status. The first answer of a kind creates its timer; later answers find it
 * without allocation. Routes, methods and statuses are fixed sets, so clients cannot add timers. Thread-safe.
 */
final class RequestTimers implements RequestObserver {
    private static final List<HttpMethod> METHODS = List.of(
            HttpMethod.GET, HttpMethod.HEAD, HttpMethod.POST, HttpMethod.PUT, HttpMethod.DELETE, HttpMethod.OPTIONS);
    private static final String OTHER = "other";
    /** The error budgets need the bounds of 50 and 100 ms. */
    private static final Duration[] BOUNDS = LongStream.of(1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000)
            .mapToObj(Duration::ofMillis)
            .toArray(Duration[]::new);

    /** The same requests and limits as in the alerts for error budgets. */
    private static final List<Budget> BUDGETS = List.of(
            new Budget(
                    "likewise:taps",
                    Set.of("/v1/posts/{post}/likes", "/v1/me/likes", "/v1/me/likes/{post}"),
                    Set.of(HttpMethod.POST, HttpMethod.PUT, HttpMethod.DELETE),
                    100),
            new Budget(
                    "likewise:reads",
                    Set.of(
                            "/v1/posts/{post}/likes",
                            "/v1/likes",
                            "/v1/me/liked",
                            "/v1/me/likes",
                            "/v1/me/likes/{post}",
                            "/v1/posts/{post}/likers"),
                    Set.of(HttpMethod.GET, HttpMethod.HEAD),
                    50));

    private record Budget(String name, Set<String> routes, Set<HttpMethod> methods, long millisMax) {}

    private final MeterRegistry registry;
    private final ReasonCounters<ShedReason> sheds;
    /** Timers by route, then by the method's index in {@link #METHODS}. Other methods share the last index. */
    private final Map<String, List<Map<HttpResponseStatus, Timer>>> routes = new ConcurrentHashMap<>();

    RequestTimers(MeterRegistry registry, ReasonCounters<ShedReason> sheds) {
        this.registry = registry;
        this.sheds = sheds;
    }

    @Override
    public void answered(String route, HttpMethod method, HttpResponseStatus status, long nanos) {
        List<Map<HttpResponseStatus, Timer>> byMethod = routes.get(route);
        if (byMethod == null) {
            byMethod = routes.computeIfAbsent(route, first -> noTimers());
        }
        int known = method == null ? -1 : METHODS.indexOf(method);
        Map<HttpResponseStatus, Timer> timers = byMethod.get(known < 0 ? METHODS.size() : known);
        Timer timer = timers.get(status);
        if (timer == null) {
            timer = timer(route, known < 0 ? OTHER : method.name(), status);
            timers.put(status, timer);
        }
        timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    private static List<Map<HttpResponseStatus, Timer>> noTimers() {
        return Stream.<Map<HttpResponseStatus, Timer>>generate(ConcurrentHashMap::new)
                .limit(METHODS.size() + 1L)
                .toList();
    }

    /** Threads may race here: the registry returns the same timer for the same name and labels. */
    private Timer timer(String route, String method, HttpResponseStatus status) {
        return Timer.builder("likewise.http.request.duration")
                .description("Time from the end of a request to its answer, or to the start of a stream.")
                .tags("route", route, "method", method, "status", Integer.toString(status.code()))
                .serviceLevelObjectives(BOUNDS)
                .register(registry);
    }

    /** For each error budget: the requests since the start, with the label {@code outcome}, good or bad. */
    List<Reading> budgets() {
        List<Reading> readings = new ArrayList<>();
        for (Budget budget : BUDGETS) {
            double all = 0;
            double good = 0;
            for (Timer timer : timersOf(budget)) {
                HistogramSnapshot snapshot = timer.takeSnapshot();
                all += snapshot.count();
                good += timer.getId().getTag("status").startsWith("5") ? 0 : within(snapshot, budget.millisMax());
            }
            readings.add(new Reading(budget.name(), Map.of("outcome", "good"), good));
            readings.add(new Reading(budget.name(), Map.of("outcome", "bad"), Math.max(0, all - good)));
        }
        return readings;
    }

    private List<Timer> timersOf(Budget budget) {
        return budget.routes().stream()
                .filter(routes::containsKey)
                .flatMap(route -> budget.methods().stream()
                        .flatMap(method -> routes.get(route).get(METHODS.indexOf(method)).values().stream()))
                .toList();
    }

    private static double within(HistogramSnapshot snapshot, long millis) {
        return Stream.of(snapshot.histogramCounts())
                .filter(bucket -> Math.round(bucket.bucket(TimeUnit.MILLISECONDS)) == millis)
                .mapToDouble(CountAtBucket::count)
                .sum();
    }

    @Override
    public void shed(ShedReason reason) {
        sheds.count(reason);
    }
}
