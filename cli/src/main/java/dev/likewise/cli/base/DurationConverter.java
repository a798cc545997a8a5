package dev.likewise.cli.base;

import dev.likewise.common.Units;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a duration in an option with the syntax of the settings, see {@link Units#DURATION}. */
public class DurationConverter implements ITypeConverter<Duration> {
    /** Commands calculate deadlines in nanoseconds, which overflow after 292 years. */
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private final Units units;
    private final String examples;

    /** For an option that may be months long, see {@link Units#PERIOD}. */
    public static final class LongPeriod extends DurationConverter {
        public LongPeriod() {
            super(Units.PERIOD, Units.PERIOD_EXAMPLES);
        }
    }

    public DurationConverter() {
        this(Units.DURATION, "such as 500ms, 10s, 2m, 1h or 7d");
    }

    private DurationConverter(Units units, String examples) {
        this.units = units;
        this.examples = examples;
    }

    @Override
    public Duration convert(String text) {
        Duration duration;
        try {
            duration = Duration.ofMillis(units.parse(text));
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException("'" + text + "' (expected: a duration " + examples + ")");
        }
        if (duration.compareTo(LONGEST) > 0) {
            throw new TypeConversionException("'" + text + "' (expected: at most " + LONGEST.toDays() + "d)");
        }
        return duration;
    }
}
