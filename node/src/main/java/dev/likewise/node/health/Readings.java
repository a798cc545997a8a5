package dev.likewise.node.health;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/** The node's own metrics of the last minute. So the node judges the same numbers as the alerts. One thread. */
public final class Readings {
    private static final long WINDOW_MILLIS = 60_000;
    private static final double MILLIS_PER_SECOND = 1_000;

    /** One line of {@code /metrics}. */
    public record Reading(String name, Map<String, String> labels, double value) {
        String label(String label) {
            return labels.getOrDefault(label, "");
        }
    }

    private record Taken(long ticks, List<Reading> readings) {}

    private final ArrayDeque<Taken> window = new ArrayDeque<>();

    /** Adds the newest readings. Call it once before all other methods. */
    void add(long ticks, List<Reading> readings) {
        window.addLast(new Taken(ticks, readings));
        while (window.getFirst().ticks() < ticks - WINDOW_MILLIS) {
            window.removeFirst();
        }
    }

    /** The newest readings of a metric. */
    List<Reading> all(String name) {
        return window.getLast().readings().stream()
                .filter(reading -> reading.name().equals(name))
                .toList();
    }

    /** The newest value of a metric without labels; empty if the node does not have it now. */
    OptionalDouble value(String name) {
        return all(name).stream().mapToDouble(Reading::value).findFirst();
    }

    /** How much a counter grew in the window, with all its labels. */
    double growth(String name) {
        return all(name).stream().mapToDouble(this::growth).sum();
    }

    /** How much a counter grew in the window, where a label has one of these values. */
    double growth(String name, String label, String... values) {
        return all(name).stream()
                .filter(reading -> List.of(values).contains(reading.label(label)))
                .mapToDouble(this::growth)
                .sum();
    }

    private double growth(Reading now) {
        return now.value()
                - window.getFirst().readings().stream()
                        .filter(old ->
                                old.name().equals(now.name()) && old.labels().equals(now.labels()))
                        .mapToDouble(Reading::value)
                        .sum();
    }

    /** The growth a second. A node that has just started divides by the whole window too, so a burst is no trend. */
    double rate(Reading now) {
        return growth(now) * MILLIS_PER_SECOND / WINDOW_MILLIS;
    }
}
