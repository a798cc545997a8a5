package dev.likewise.node.telemetry;

import dev.likewise.node.telemetry.MetricSamples.MetricSample;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Label;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Collects the metrics of one scrape. Several components may write to one metric, and samples with equal labels are
 * added up. Not thread-safe.
 */
public final class MetricWriter {
    private static final String TOTAL = "_total";
    private static final String INFO = "_info";

    private final Map<String, Metric> gauges = new HashMap<>();
    private final Map<String, Metric> counters = new HashMap<>();
    private final List<MetricSnapshot> infos = new ArrayList<>();
    private final Instant now;

    /** @param now the time of the scrape */
    public MetricWriter(Instant now) {
        this.now = now;
    }

    /** Returns the age of an event at the time of the scrape, which is negative if it lies ahead. */
    public double secondsSince(Instant event) {
        return seconds(Duration.between(event, now));
    }

    /** Adds a gauge. */
    public Metric gauge(String name, String help) {
        return gauges.computeIfAbsent(name, first -> new Metric(help, new TreeMap<>()));
    }

    /**
     * Adds a monotonic counter.
     *
     * @param name must end with {@code _total}
     */
    public Metric counter(String name, String help) {
        return counters.computeIfAbsent(removeSuffix(name, TOTAL), first -> new Metric(help, new TreeMap<>()));
    }

    /**
     * Adds an info metric, whose value is 1 and whose labels carry the information.
     *
     * @param name must end with {@code _info}
     * @param labels alternating names and values
     */
    public void info(String name, String help, String... labels) {
        infos.add(InfoSnapshot.builder()
                .name(removeSuffix(name, INFO))
                .help(help)
                .dataPoint(InfoDataPointSnapshot.builder()
                        .labels(Labels.of(labels))
                        .build())
                .build());
    }

    private static String removeSuffix(String name, String suffix) {
        if (!name.endsWith(suffix)) {
            throw new IllegalArgumentException(name + " (expected: a name that ends with " + suffix + ")");
        }
        return name.substring(0, name.length() - suffix.length());
    }

    /** Returns all metrics that have been added. */
    public List<MetricSnapshot> snapshots() {
        List<MetricSnapshot> all = new ArrayList<>(infos);
        gauges.forEach((name, gauge) -> {
            GaugeSnapshot.Builder family = GaugeSnapshot.builder().name(name).help(gauge.help());
            gauge.values()
                    .forEach((labels, value) -> family.dataPoint(new GaugeDataPointSnapshot(value, labels, null)));
            all.add(family.build());
        });
        counters.forEach((name, counter) -> {
            CounterSnapshot.Builder family =
                    CounterSnapshot.builder().name(name).help(counter.help());
            counter.values()
                    .forEach((labels, value) -> family.dataPoint(new CounterDataPointSnapshot(value, labels, null, 0)));
            all.add(family.build());
        });
        return all;
    }

    /** Returns the samples of all gauges and counters. */
    public List<MetricSample> samples() {
        List<MetricSample> all = new ArrayList<>();
        gauges.forEach((name, gauge) -> addSamples(name, gauge.values(), all));
        counters.forEach((name, counter) -> addSamples(name + TOTAL, counter.values(), all));
        return all;
    }

    private static void addSamples(String name, Map<Labels, Double> values, List<MetricSample> to) {
        values.forEach((labels, value) -> to.add(new MetricSample(
                name, labels.stream().collect(Collectors.toMap(Label::getName, Label::getValue)), value)));
    }

    /** The samples of one gauge or counter. */
    public record Metric(String help, Map<Labels, Double> values) {
        /** Adds one sample for each constant, under this label. */
        public void each(String label, EnumCounters<?> counters) {
            counters.forEach((constant, count) -> is(count, label, label(constant)));
        }

        /**
         * Adds a sample.
         *
         * @param labels alternating names and values
         */
        public Metric is(Number value, String... labels) {
            values.merge(Labels.of(labels), value.doubleValue(), Double::sum);
            return this;
        }
    }

    /** Adds the lookups of one cache to the metric that all caches share. */
    public void cache(String name, long hits, long misses) {
        counter("likewise_cache_requests_total", "Cache lookups, by cache and outcome.")
                .is(hits, "cache", name, "outcome", "hit")
                .is(misses, "cache", name, "outcome", "miss");
    }

    /** Returns the label value for an enum constant. */
    public static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Returns a duration in the base unit of Prometheus, to the millisecond. */
    public static double seconds(Duration duration) {
        return duration.toMillis() / 1_000.0;
    }
}
