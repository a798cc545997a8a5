package dev.likewise.node.metrics;

import dev.likewise.node.http.server.Dispatcher.RequestObserver;
import dev.likewise.node.http.server.HttpCounters.ReasonCounters;
import dev.likewise.node.http.server.HttpCounters.ShedReason;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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

    @Override
    public void shed(ShedReason reason) {
        sheds.count(reason);
    }
}
