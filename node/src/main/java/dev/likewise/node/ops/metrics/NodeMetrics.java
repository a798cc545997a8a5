package dev.likewise.node.ops.metrics;

import dev.likewise.node.api.NodeStats;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.Splits;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.ops.health.MetricSamples.MetricSample;
import dev.likewise.node.runtime.audit.Auditor;
import dev.likewise.node.runtime.disk.FileVerifier;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.EngineCounters.StepObserver;
import dev.likewise.node.runtime.peer.SiblingLinks;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.security.TlsKeyPair.CertificateValidity;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.work.Supervisor;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Label;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** All metrics of one node. Thread-safe; must be closed. */
public final class NodeMetrics extends ProcessMetrics {
    private final StepTimers steps;
    private final MultiCollector collector;

    /** Registers all metrics. Their values are read on each scrape. */
    public NodeMetrics(MetricSources sources) {
        super(sources.counters());
        steps = new StepTimers(registry);

        ReplicaMetrics replica = new ReplicaMetrics(sources.view(), sources.cell(), sources.engine());
        LinkMetrics links = new LinkMetrics(sources.view(), sources.wallMicros());
        MaintenanceMetrics maintenance = new MaintenanceMetrics(sources);
        collector = () -> {
            MetricWriter out = new MetricWriter();
            sources.features().accept(out);
            replica.write(out);
            links.write(out);
            links.writeRegion(out, sources);
            maintenance.write(out);
            return new MetricSnapshots(out.snapshots());
        };
        registry.getPrometheusRegistry().register(collector);
    }

    /** Returns the observer that times commits and syncs. */
    public StepObserver steps() {
        return steps;
    }

    /** Samples the node's own gauges and counters, and the request counts of the error budgets. Accesses the disk. */
    public List<MetricSample> samples() {
        List<MetricSample> samples = new ArrayList<>(requests.budgets());
        for (MetricSnapshot metric : collector.collect()) {
            String name = metric.getMetadata().getName();
            for (DataPointSnapshot point : metric.getDataPoints()) {
                Map<String, String> labels =
                        point.getLabels().stream().collect(Collectors.toMap(Label::getName, Label::getValue));
                if (point instanceof GaugeDataPointSnapshot gauge) {
                    samples.add(new MetricSample(name, labels, gauge.getValue()));
                } else if (point instanceof CounterDataPointSnapshot counter) {
                    samples.add(new MetricSample(name + "_total", labels, counter.getValue()));
                }
            }
        }
        return samples;
    }

    @Override
    public NodeStats stats() {
        List<MetricSample> samples = samples();
        return new NodeStats(
                meanSeconds(steps.commits),
                meanSeconds(steps.syncs),
                gauge(samples, "likewise_log_bytes"),
                gauge(samples, "likewise_disk_free_bytes"),
                gauge(samples, "likewise_live_sockets"));
    }

    private static Optional<Double> meanSeconds(Timer timer) {
        return timer.count() == 0 ? Optional.empty() : Optional.of(timer.mean(TimeUnit.SECONDS));
    }

    private static Optional<Long> gauge(List<MetricSample> samples, String name) {
        return samples.stream()
                .filter(sample -> sample.name().equals(name))
                .map(sample -> (long) sample.value())
                .findFirst();
    }

    /**
     * The parts of a node that a scrape reads.
     *
     * @param auditIntervalMillis the interval between full audits; 0 if they are disabled
     * @param store the current store
     * @param dir the data directory
     * @param diskFreePercentMin the percentage of the disk that must be free
     * @param logBytesMax the combined size limit of all delta logs
     * @param certificates the certificates that this node presents
     * @param unusableFiles the number of changed sets of key or certificate files that cannot be loaded
     * @param lastBackupAt the time of the latest backup; empty before the first
     * @param backupFailed whether the last backup failed
     * @param verifier reads the store's files
     * @param incompleteRecoveries the number of quarantined stores that are not fully recovered
     * @param wallMicros the wall clock that timestamps are based on
     * @param clock the clock for everything else
     */
    public record MetricSources(
            NodeView view,
            String cell,
            Engine engine,
            SiblingLinks siblings,
            HttpCounters counters,
            Consumer<MetricWriter> features,
            Auditor audits,
            Splits splits,
            long auditIntervalMillis,
            long antiEntropyIntervalMillis,
            Supplier<RocksNodeStore> store,
            Path dir,
            int diskFreePercentMin,
            LongSupplier logBytesMax,
            Supplier<List<CertificateValidity>> certificates,
            IntSupplier unusableFiles,
            Supplier<Optional<Instant>> lastBackupAt,
            BooleanSupplier backupFailed,
            Supervisor supervisor,
            FileVerifier verifier,
            IntSupplier incompleteRecoveries,
            LongSupplier wallMicros,
            Clock clock) {}

    /** Records the duration of commits and syncs, and the number of taps per commit. Thread-safe. */
    private static final class StepTimers implements StepObserver {
        private static final double[] TAPS = {1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000};

        private final Timer commits;
        private final Timer syncs;
        private final DistributionSummary taps;

        StepTimers(MeterRegistry registry) {
            commits = timer(
                            "likewise.commit.duration",
                            "Duration of one step's write to the store, for all its shards.")
                    .register(registry);
            syncs = timer("likewise.sync.duration", "Duration of a sync, which makes writes durable.")
                    .register(registry);
            taps = DistributionSummary.builder("likewise.commit.taps")
                    .description("Number of taps per commit.")
                    .serviceLevelObjectives(TAPS)
                    .register(registry);
        }

        private static Timer.Builder timer(String name, String description) {
            Duration[] bounds = LongStream.of(
                            50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 1_000_000)
                    .mapToObj(micros -> Duration.ofNanos(TimeUnit.MICROSECONDS.toNanos(micros)))
                    .toArray(Duration[]::new);
            return Timer.builder(name).description(description).serviceLevelObjectives(bounds);
        }

        @Override
        public void committed(long nanos, int count) {
            commits.record(nanos, TimeUnit.NANOSECONDS);
            taps.record(count);
        }

        @Override
        public void synced(long nanos) {
            syncs.record(nanos, TimeUnit.NANOSECONDS);
        }
    }
}
