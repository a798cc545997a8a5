package dev.likewise.node.ops.metrics;

import dev.likewise.node.api.ShedReason;
import dev.likewise.node.http.server.Dispatcher.RequestObserver;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.EnumCounters;
import dev.likewise.node.telemetry.Formats;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricSamples.MetricSample;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.telemetry.Threshold;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Times requests by route, method and status. The first response with a given combination creates its timer, and later
 * ones find it without allocating. Routes, methods and statuses are fixed sets, so clients cannot create additional
 * timers. Thread-safe.
 */
final class RequestTimers implements RequestObserver, Monitored {
    private static final String SLOW_PEER = "Writes need a second copy, so the cause may be a peer that confirms them"
            + " late, which 'likewise cluster peers' shows as lag.";

    private static final List<HttpMethod> METHODS = List.of(
            HttpMethod.GET,
            HttpMethod.HEAD,
            HttpMethod.POST,
            HttpMethod.PUT,
            HttpMethod.PATCH,
            HttpMethod.DELETE,
            HttpMethod.OPTIONS);
    private static final String OTHER = "other";
    /** The histogram buckets, which must include the latency limit of each {@link ErrorBudget}. */
    private static final Duration[] BOUNDS = LongStream.of(1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000)
            .mapToObj(Duration::ofMillis)
            .toArray(Duration[]::new);

    private final MeterRegistry registry;
    private final BooleanSupplier isStrict;
    private final EnumCounters<ShedReason> sheds;
    /** Timers by route, then by the method's index in {@link #METHODS}. Other methods share the last index. */
    private final Map<String, List<Map<HttpResponseStatus, Timer>>> routes = new ConcurrentHashMap<>();

    /** @param isStrict whether writes require a second copy */
    RequestTimers(MeterRegistry registry, EnumCounters<ShedReason> sheds, BooleanSupplier isStrict) {
        this.isStrict = isStrict;
        this.registry = registry;
        this.sheds = sheds;
    }

    @Override
    public void responded(String route, HttpMethod method, HttpResponseStatus status, long nanos) {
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

    /** A race is harmless here, because the registry returns the same timer for the same name and labels. */
    private Timer timer(String route, String method, HttpResponseStatus status) {
        return Timer.builder("likewise.http.request.duration")
                .description("Time from the end of a request to its response, or to the start of a stream.")
                .tags("route", route, "method", method, "status", Integer.toString(status.code()))
                .serviceLevelObjectives(BOUNDS)
                .register(registry);
    }

    /** Returns each error budget's request counts since startup, by {@code outcome}: good, slow or failed. */
    List<MetricSample> budgets() {
        List<MetricSample> samples = new ArrayList<>();
        for (ErrorBudget budget : ErrorBudget.ALL) {
            double good = 0;
            double slow = 0;
            double failed = 0;
            for (Timer timer : timersOf(budget)) {
                HistogramSnapshot snapshot = timer.takeSnapshot();
                String status = timer.getId().getTag("status");
                if (status.startsWith("5")) {
                    failed += snapshot.count();
                } else if (status.startsWith("4")) {
                    // A client can make its own rejection arbitrarily slow.
                    good += snapshot.count();
                } else {
                    double inTime = within(snapshot, limitMillis(budget));
                    good += inTime;
                    slow += Math.max(0, snapshot.count() - inTime);
                }
            }
            samples.add(new MetricSample(budget.sampleName(), Map.of("outcome", "good"), good));
            samples.add(new MetricSample(budget.sampleName(), Map.of("outcome", "slow"), slow));
            samples.add(new MetricSample(budget.sampleName(), Map.of("outcome", "failed"), failed));
        }
        return samples;
    }

    @Override
    public void checkHealth(HealthCheck check) {
        for (ErrorBudget budget : ErrorBudget.ALL) {
            String cause = isStrict.getAsBoolean() && budget.isOfWrites() ? SLOW_PEER : "";
            checkBurnRate(check, budget, "failed", Alert.ERROR_BUDGET_FAST, cause);
            String objective = "The objective is " + limitMillis(budget) + " ms.";
            checkBurnRate(check, budget, "slow", Alert.LATENCY_HIGH, objective);
        }
    }

    private long limitMillis(ErrorBudget budget) {
        return (isStrict.getAsBoolean() ? budget.strictLatencyLimit() : budget.latencyLimit()).toMillis();
    }

    private static void checkBurnRate(
            HealthCheck check, ErrorBudget budget, String outcome, Alert alert, String detail) {
        double share = check.metrics().share(budget.sampleName(), "outcome", outcome);
        if (share > Threshold.FAST_BURN_RATE.value() * budget.allowedShare()) {
            check.raise(
                    alert, detail, List.of(check.latencyStep()), check.node(), Formats.percent(share), budget.label());
        }
    }

    private List<Timer> timersOf(ErrorBudget budget) {
        return budget.routes().stream()
                .filter(routes::containsKey)
                .flatMap(route -> budget.methods().stream()
                        .map(HttpMethod::valueOf)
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
