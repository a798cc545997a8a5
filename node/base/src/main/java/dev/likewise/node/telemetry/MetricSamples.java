package dev.likewise.node.telemetry;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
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
        public String label(String label) {
            return labels.getOrDefault(label, "");
        }
    }

    private record Snapshot(long ticks, Map<String, List<MetricSample>> byName) {
        List<MetricSample> all(String name) {
            return byName.getOrDefault(name, List.of());
        }
    }

    private record LastChange(double value, long ticks) {}

    private final ArrayDeque<Snapshot> window = new ArrayDeque<>();

    /** When each counter that {@link #hasIncreased} was asked about reached its current value. */
    private final Map<String, LastChange> changes = new HashMap<>();

    /** Adds the latest samples. Must be called at least once before any other method. */
    public void add(long ticks, List<MetricSample> samples) {
        window.addLast(new Snapshot(ticks, samples.stream().collect(Collectors.groupingBy(MetricSample::name))));
        while (window.getFirst().ticks() < ticks - WINDOW_MILLIS) {
            window.removeFirst();
        }
    }

    public long oldestTicks() {
        return window.getFirst().ticks();
    }

    public long latestTicks() {
        return window.getLast().ticks();
    }

    /** Returns the latest samples of a metric. */
    public List<MetricSample> all(String name) {
        return window.getLast().all(name);
    }

    /** Returns the latest value of a metric without labels, or empty if the node does not currently export it. */
    public OptionalDouble value(String name) {
        return all(name).stream().mapToDouble(MetricSample::value).findFirst();
    }

    /** Returns a counter's increase over the window, summed over all labels. */
    public double increase(String name) {
        return all(name).stream().mapToDouble(this::increase).sum();
    }

    /** Returns a counter's increase over the window, summed over the series whose label has one of the given values. */
    public double increase(String name, String label, String... values) {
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
    public double rate(MetricSample now) {
        return increase(now) * MILLIS_PER_SECOND / WINDOW_MILLIS;
    }

    /** Scales an increase over this class's window to a window of another length. */
    public static double extrapolate(double increase, Duration window) {
        return increase * window.toMillis() / WINDOW_MILLIS;
    }

    /** Returns the share of a counter's increase that has these label values, or 0 if there are too few to matter. */
    public double share(String counter, String label, String... values) {
        double part = increase(counter, label, values);
        return part < Threshold.FAILED_REQUESTS.value() ? 0 : part / increase(counter);
    }

    /** Returns whether a counter has increased within a period of any length. Must be called in every evaluation. */
    public boolean hasIncreased(String counter, Duration within) {
        LastChange last = changes.merge(
                counter,
                new LastChange(value(counter).orElse(0), latestTicks()),
                (before, now) -> now.value() > before.value() ? now : before);
        return last.value() > 0 && latestTicks() - last.ticks() < within.toMillis();
    }
}
