package dev.likewise.common;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The syntax of quantities in settings and command-line options: a whole number, directly followed by a unit. This is
 * the only parser for them.
 */
public enum Units {
    /** A number without a unit. */
    COUNT(Map.of("", 1L)),
    /** Bytes: {@code KiB}, {@code MiB}, {@code GiB}, or no unit. */
    SIZE(Map.of("", 1L, "KiB", 1L << 10, "MiB", 1L << 20, "GiB", 1L << 30)),
    /** Milliseconds: {@code ms}, {@code s}, {@code min} or {@code m}, {@code h}, {@code d}. The unit is required. */
    DURATION(Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "min", 60_000L, "h", 3_600_000L, "d", 86_400_000L)),
    /** A {@link #DURATION} that may be months long. It has no unit {@code m}, which a writer may take for months. */
    PERIOD(Map.of("ms", 1L, "s", 1_000L, "min", 60_000L, "h", 3_600_000L, "d", 86_400_000L));

    /** Tells the writer of a rejected {@link #PERIOD} what to write instead. */
    public static final String PERIOD_EXAMPLES = "such as 180d for six months, 12h, or 6min for six minutes";

    private static final Pattern QUANTITY = Pattern.compile("([0-9]{1,18})([A-Za-z]*)");

    @SuppressWarnings("ImmutableEnumChecker") // Map.of is immutable
    private final Map<String, Long> factors;

    Units(Map<String, Long> factors) {
        this.factors = factors;
    }

    /**
     * Returns the quantity in bytes, in milliseconds, or as a plain count.
     *
     * @throws IllegalArgumentException if the string has another syntax, or the result does not fit a {@code long}
     */
    public long parse(String text) {
        Matcher quantity = QUANTITY.matcher(text);
        Long factor = quantity.matches() ? factors.get(quantity.group(2)) : null;
        if (factor == null || Long.parseLong(quantity.group(1)) > Long.MAX_VALUE / factor) {
            throw new IllegalArgumentException("not a " + name().toLowerCase(Locale.ROOT) + ": '" + text + "'");
        }
        return Long.parseLong(quantity.group(1)) * factor;
    }

    /** Formats a quantity in the largest unit that divides it, so that {@link #parse} reads it back. */
    public String format(long value) {
        Map.Entry<String, Long> unit = factors.entrySet().stream()
                .filter(one -> value == 0 ? one.getValue() == 1 : value % one.getValue() == 0)
                .max(Map.Entry.<String, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .orElseThrow();
        return value / unit.getValue() + unit.getKey();
    }
}
