package dev.likewise.node.metrics;

import dev.likewise.node.api.Audits;
import dev.likewise.node.api.Divisions;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.budget.Usage;
import dev.likewise.node.engine.Engine;
import dev.likewise.node.engine.EngineCounters.StepObserver;
import dev.likewise.node.health.Readings.Reading;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.peer.SiblingLinks;
import dev.likewise.node.security.TlsKeyPair.CertificateTerm;
import dev.likewise.node.store.RocksNodeStore;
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
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** All metrics of one node. Safe for all threads; ends with {@link #close}. */
public final class NodeMetrics extends ProcessMetrics {
    private final StepTimers steps;
    private final MultiCollector collector;

    /** Registers all metrics. Their values are read at each scrape. */
    public NodeMetrics(Sources sources) {
        super(sources.counters());
        steps = new StepTimers(registry);
        TrafficMetrics traffic = new TrafficMetrics(sources.counters(), sources.budgets());
        ReplicaMetrics replica = new ReplicaMetrics(sources.view(), sources.cell(), sources.engine());
        LinkMetrics links = new LinkMetrics(sources.view(), sources.wallMicros());
        UpkeepMetrics upkeep = new UpkeepMetrics(sources);
        collector = () -> {
            MetricWriter out = new MetricWriter();
            traffic.writeNode(out, sources.engine().counters(), sources.engine().hotPosts());
            replica.write(out);
            links.write(out);
            links.writeRegion(out, sources);
            upkeep.write(out);
            return new MetricSnapshots(out.snapshots());
        };
        registry.getPrometheusRegistry().register(collector);
    }

    /** The observer that times commits and syncs. */
    public StepObserver steps() {
        return steps;
    }

    /** The node's own gauges and counters now, and what the error budgets count. Touches the disk. */
    public List<Reading> readings() {
        List<Reading> readings = new ArrayList<>(requests.budgets());
        for (MetricSnapshot metric : collector.collect()) {
            String name = metric.getMetadata().getName();
            for (DataPointSnapshot point : metric.getDataPoints()) {
                Map<String, String> labels =
                        point.getLabels().stream().collect(Collectors.toMap(Label::getName, Label::getValue));
                if (point instanceof GaugeDataPointSnapshot gauge) {
                    readings.add(new Reading(name, labels, gauge.getValue()));
                } else if (point instanceof CounterDataPointSnapshot counter) {
                    readings.add(new Reading(name + "_total", labels, counter.getValue()));
                }
            }
        }
        return readings;
    }

    /**
     * The parts of a node that a scrape reads.
     *
     * @param auditEveryMillis how often the whole store is audited; 0 for never
     * @param store the current store
     * @param dir the data directory
     * @param logBytesMax the size limit of all logs together
     * @param certificates the certificates that this node presents
     * @param unusableFiles how many sets of changed key or certificate files are unusable
     * @param backedUp the time of the newest backup; empty before the first
     * @param backupFailed whether the last backup failed
     * @param damagedFiles how many store files are missing or truncated
     * @param incompleteRecoveries how many quarantined stores are not fully recovered
     * @param wallMicros the wall clock that stamps use
     * @param clock the clock for all other times
     */
    public record Sources(
            NodeView view,
            String cell,
            Engine engine,
            SiblingLinks siblings,
            HttpCounters counters,
            Supplier<List<Usage>> budgets,
            Audits audits,
            Divisions divisions,
            long auditEveryMillis,
            Supplier<RocksNodeStore> store,
            Path dir,
            LongSupplier logBytesMax,
            Supplier<List<CertificateTerm>> certificates,
            IntSupplier unusableFiles,
            Supplier<Optional<Instant>> backedUp,
            BooleanSupplier backupFailed,
            Supervisor supervisor,
            IntSupplier damagedFiles,
            IntSupplier incompleteRecoveries,
            LongSupplier wallMicros,
            Clock clock) {}

    /** How long commits and syncs take, and how many taps share a commit. Safe for all threads. */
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
                    .description("How many taps share a write.")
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
