package dev.likewise.node.runtime.disk;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the restore of a damaged store could not recover.
 *
 * @param counted the number of lost writes of each kind, such as "blocks" or "reactions"
 * @param uncounted the kinds of which an unknown number may be lost
 */
public record Loss(SortedMap<String, Long> counted, List<String> uncounted) {
    /** Provably nothing is lost. */
    public static final Loss NONE = new Loss(new TreeMap<>(), List.of());

    public boolean isNone() {
        return equals(NONE);
    }

    @Override
    public String toString() {
        return isNone()
                ? "nothing"
                : Stream.concat(
                                counted.entrySet().stream().map(kind -> kind.getKey() + ": " + kind.getValue()),
                                uncounted.stream().map(kind -> kind + ": unknown"))
                        .collect(Collectors.joining(", "));
    }
}
