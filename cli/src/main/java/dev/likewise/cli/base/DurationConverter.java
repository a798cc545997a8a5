package dev.likewise.cli.base;

import dev.likewise.common.Units;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a duration in an option with the syntax of the settings, see {@link Units#DURATION}. */
public final class DurationConverter implements ITypeConverter<Duration> {
    /** Commands calculate deadlines in nanoseconds, which overflow after 292 years. */
    private static final Duration LONGEST = Duration.ofDays(36_500);

    @Override
    public Duration convert(String text) {
        Duration duration;
        try {
            duration = Duration.ofMillis(Units.DURATION.parse(text));
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException("'" + text + "' (expected: a duration such as 500ms, 10s, 2m, 1h or 7d)");
        }
        if (duration.compareTo(LONGEST) > 0) {
            throw new TypeConversionException("'" + text + "' (expected: at most " + LONGEST.toDays() + "d)");
        }
        return duration;
    }
}
