package dev.likewise.cli.dump;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One column of a dump, and how it is used.
 *
 * @param samples receives the first distinct values
 */
record Column(String name, Optional<Role> role, Optional<Filter> filter, boolean ignored, Set<String> samples) {
    private static final int SAMPLES_MAX = 32;
    private static final int SAMPLE_CHARS_MAX = 100;

    private static final Set<String> MISSING = Set.of("NULL", "null", "\\N", "NaN", "NaT", "<NA>");
    private static final String MYSQL_ZERO_DATE = "0000-00-00";
    private static final Set<String> TRUE = Set.of("t", "true", "1", "1.0", "y", "yes");
    private static final Set<String> FALSE = Set.of("f", "false", "0", "0.0", "n", "no");

    static boolean isMissing(String value) {
        return value.isEmpty() || MISSING.contains(value) || value.startsWith(MYSQL_ZERO_DATE);
    }

    static boolean isTrue(String value) {
        return TRUE.contains(value.toLowerCase(Locale.ROOT));
    }

    static boolean isFalse(String value) {
        return FALSE.contains(value.toLowerCase(Locale.ROOT));
    }

    boolean is(Role wanted) {
        return role.isPresent() && role.get() == wanted;
    }

    /** Whether the values of this column affect the import. */
    boolean isUsed() {
        return role.isPresent() || filter.isPresent();
    }

    boolean isUnknown() {
        return !isUsed() && !ignored;
    }

    /** The role and the filter, or else {@code ignored} or {@code ?}. */
    String use() {
        Stream<String> uses = Stream.concat(role.map(Role::label).stream(), filter.map(Filter::describe).stream());
        return isUsed() ? uses.collect(Collectors.joining(", ")) : ignored ? "ignored" : "?";
    }

    void sample(String value) {
        if (samples.size() < SAMPLES_MAX) {
            samples.add(value.isEmpty() ? "(empty)" : value.substring(0, Math.min(value.length(), SAMPLE_CHARS_MAX)));
        }
    }
}
