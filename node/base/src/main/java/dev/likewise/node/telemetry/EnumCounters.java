package dev.likewise.node.telemetry;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/**
 * One counter for each constant of an enum. Thread-safe.
 *
 * @param <R> the enum, whose constants are the values of a metric label
 */
public final class EnumCounters<R extends Enum<R>> {
    private final Map<R, LongAdder> counts;

    public EnumCounters(Class<R> reasons) {
        counts = new EnumMap<>(reasons);
        Stream.of(reasons.getEnumConstants()).forEach(reason -> counts.put(reason, new LongAdder()));
    }

    /** Increments one counter; {@code null} is ignored. */
    public void count(R reason) {
        if (reason != null) {
            counts.get(reason).increment();
        }
    }

    public void add(R reason, long amount) {
        counts.get(reason).add(amount);
    }

    public long total() {
        return counts.values().stream().mapToLong(LongAdder::sum).sum();
    }

    public long get(R reason) {
        return counts.get(reason).sum();
    }

    void forEach(ObjLongConsumer<R> action) {
        counts.forEach((reason, count) -> action.accept(reason, count.sum()));
    }
}
