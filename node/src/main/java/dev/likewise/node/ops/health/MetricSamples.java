package dev.likewise.node.ops.health;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.Collectors;

/**
 * The node's own metrics over the last minute, so that it evaluates the same numbers as the Prometheus rules. Not
 * thread-safe.
 */
public final class MetricSamples {
    private static final long WINDOW_MILLIS = 60_000;
    private static final double MILLIS_PER_SECOND = 1_000;

    /** One sample, which corresponds to one line of {@code /metrics}. */
    public record MetricSample(String name, Map<String, String> labels, double value) {
        String label(String label) {
            return labels.getOrDefault(label, "");
        }
    }

    private record Snapshot(long ticks, Map<String, List<MetricSample>> byName) {
        List<MetricSample> all(String name) {
            return byName.getOrDefault(name, List.of());
        }
    }

    private final ArrayDeque<Snapshot> window = new ArrayDeque<>();

    /** Adds the latest samples. Must be called at least once before any other method. */
    void add(long ticks, List<MetricSample> samples) {
        window.addLast(new Snapshot(ticks, samples.stream().collect(Collectors.groupingBy(MetricSample::name))));
        while (window.getFirst().ticks() < ticks - WINDOW_MILLIS) {
            window.removeFirst();
        }
    }

    long oldestTicks() {
        return window.getFirst().ticks();
    }

    long latestTicks() {
        return window.getLast().ticks();
    }

    /** Returns the latest samples of a metric. */
    List<MetricSample> all(String name) {
        return window.getLast().all(name);
    }

    /** Returns the latest value of a metric without labels, or empty if the node does not currently export it. */
    OptionalDouble value(String name) {
        return all(name).stream().mapToDouble(MetricSample::value).findFirst();
    }

    /** Returns a counter's increase over the window, summed over all labels. */
    double increase(String name) {
        return all(name).stream().mapToDouble(this::increase).sum();
    }

    /** Returns a counter's increase over the window, summed over the series whose label has one of the given values. */
    double increase(String name, String label, String... values) {
        return all(name).stream()
                .filter(sample -> List.of(values).contains(sample.label(label)))
                .mapToDouble(this::increase)
                .sum();
    }

    private double increase(MetricSample now) {
        for (MetricSample old : window.getFirst().all(now.name())) {
            if (old.labels().equals(now.labels())) {
                return now.value() - old.value();
            }
        }
        return now.value();
    }

    /**
     * Returns the increase per second. Even a node that has just started divides by the whole window, so that a burst
     * does not look like a sustained rate.
     */
    double rate(MetricSample now) {
        return increase(now) * MILLIS_PER_SECOND / WINDOW_MILLIS;
    }

    /** Scales an increase over this class's window to a window of another length. */
    static double extrapolate(double increase, Duration window) {
        return increase * window.toMillis() / WINDOW_MILLIS;
    }
}
