package dev.likewise.node.ops.metrics;

import com.sun.management.OperatingSystemMXBean;
import dev.likewise.node.api.NodeStats;
import dev.likewise.node.http.server.Dispatcher.RequestObserver;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.ops.admin.Scraper;
import dev.likewise.node.runtime.engine.EngineListener;
import dev.likewise.node.telemetry.LogStream;
import dev.likewise.node.telemetry.MetricSamples.MetricSample;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.lang.management.ManagementFactory;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** All metrics of a node or gateway: those of its components, latencies, and JVM statistics. Thread-safe. */
public final class ProcessMetrics implements Scraper, AutoCloseable {
    private static final String OPEN_METRICS = "application/openmetrics-text; version=1.0.0";
    private static final String TEXT = "text/plain; version=0.0.4";
    private static final double NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics gcMetrics = new JvmGcMetrics();
    private final HttpCounters counters = new HttpCounters();
    private final RequestTimers requests;
    private final Monitored components;
    private final BooleanSupplier isStrict;
    private final Clock clock;
    private volatile Optional<StepTimers> steps = Optional.empty();

    /**
     * @param components are read on each scrape
     * @param isStrict whether writes require a second copy
     */
    public ProcessMetrics(Monitored components, BooleanSupplier isStrict, Clock clock) {
        this.components = components;
        this.isStrict = isStrict;
        this.clock = clock;
        MultiCollector collector = () -> new MetricSnapshots(collect().snapshots());
        registry.getPrometheusRegistry().register(collector);
        // These names violate the Prometheus conventions. processorTime() exports the same values.
        registry.config().meterFilter(MeterFilter.denyNameStartsWith("process.cpu.time"));
        registry.config().meterFilter(MeterFilter.denyNameStartsWith("system.cpu.count"));
        requests = new RequestTimers(registry, counters.sheds(), isStrict);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ClassLoaderMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        processorTime();
        new UptimeMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        gcMetrics.bindTo(registry);
    }

    /**
     * CPU time is the most stable measure on a busy machine. Its rate divided by the tap rate is the cost of one tap.
     */
    private void processorTime() {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
            FunctionCounter.builder("process.cpu.seconds", system, bean -> bean.getProcessCpuTime() / NANOS_PER_SECOND)
                    .description("CPU time used by this process.")
                    .register(registry);
        }
        Gauge.builder("system.cpus", Runtime.getRuntime(), Runtime::availableProcessors)
                .description("CPUs available to this process.")
                .register(registry);
    }

    private MetricWriter collect() {
        MetricWriter out = new MetricWriter(clock.instant());
        components.writeMetrics(out);
        out.gauge(
                        "likewise_acks_strict",
                        "1 if writes require a second copy, which relaxes their latency objective, else 0.")
                .is(isStrict.getAsBoolean() ? 1 : 0);
        out.counter(
                        "likewise_logging_dropped_total",
                        "Log entries that were dropped because standard error was blocked or failed, by log.")
                .each("log", LogStream.DROPPED);
        return out;
    }

    /** Returns the counters that the HTTP servers increment. */
    public HttpCounters counters() {
        return counters;
    }

    /** Returns the recorder of responses. */
    public RequestObserver requests() {
        return requests;
    }

    /** Returns the component that checks the error budgets of requests. */
    public Monitored errorBudgets() {
        return requests;
    }

    /** Registers the histograms of commits and syncs, which only a node has, and returns their recorder. */
    public EngineListener timeSteps() {
        StepTimers timers = new StepTimers(registry);
        steps = Optional.of(timers);
        return timers;
    }

    /** Samples the components' gauges and counters, and the request counts of the error budgets. Accesses the disk. */
    public List<MetricSample> samples() {
        List<MetricSample> samples = new ArrayList<>(requests.budgets());
        samples.addAll(collect().samples());
        return samples;
    }

    @Override
    public NodeStats stats() {
        List<MetricSample> samples = samples();
        return new NodeStats(
                steps.flatMap(StepTimers::meanCommitSeconds),
                steps.flatMap(StepTimers::meanSyncSeconds),
                gauge(samples, "likewise_log_bytes"),
                gauge(samples, "likewise_disk_free_bytes"),
                gauge(samples, "likewise_live_sockets"));
    }

    private static Optional<Long> gauge(List<MetricSample> samples, String name) {
        return samples.stream()
                .filter(sample -> sample.name().equals(name))
                .map(sample -> (long) sample.value())
                .findFirst();
    }

    @Override
    public String scrape(boolean openMetrics) {
        return registry.scrape(openMetrics ? OPEN_METRICS : TEXT);
    }

    @Override
    public void close() {
        gcMetrics.close();
        registry.close();
    }
}
