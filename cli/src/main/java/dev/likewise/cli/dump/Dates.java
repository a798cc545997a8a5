package dev.likewise.cli.dump;

import dev.likewise.node.feature.transfer.DumpLine;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats the dates in dumps, as microseconds since 1970. */
public final class Dates {

    /** A formatter with this many optional sections takes as long as all the other work on a row. */
    private static final Pattern TIMESTAMP = Pattern.compile("(\\d{4})-(\\d\\d)-(\\d\\d)"
            + "(?:[T ](\\d\\d?):(\\d\\d)(?::(\\d\\d)(?:\\.(?<fraction>\\d{1,9}))?)? ?(?<zone>Z|UTC|[+-][\\d:]+)?)?");

    /**
     * Fewer digits are a rank or a day like 20240131. Redis writes large scores with e+, whereas E+ is a spreadsheet's
     * rounding.
     */
    private static final Pattern UNIX_TIME =
            Pattern.compile("[1-9][0-9]{8,18}(\\.[0-9]{1,20})?|[1-9](\\.[0-9]{1,20})?e\\+(0?9|1[0-8])");

    /** A timestamp like 202401310930, which as Unix time would be in 1976. */
    private static final Pattern COMPACT = Pattern.compile("(19|20)[0-9]{10}([0-9]{2}|[0-9]{5})?");

    private Dates() {}

    /**
     * Parses RFC 3339, an SQL timestamp, a day, or Unix time in a unit from seconds to nanoseconds.
     *
     * @param zone for a date without an offset
     * @throws IllegalArgumentException with a message for the user
     */
    public static long parse(String text, ZoneId zone) {
        if (UNIX_TIME.matcher(text).matches() && !COMPACT.matcher(text).matches()) {
            BigDecimal number = new BigDecimal(text);
            int digits = number.precision() - number.scale();
            return number.movePointRight(digits <= 11 ? 6 : digits <= 14 ? 3 : digits <= 17 ? 0 : -3)
                    .longValue();
        }
        try {
            Matcher parts = TIMESTAMP.matcher(text);
            if (!parts.matches()) {
                throw new DateTimeException("not a timestamp");
            }
            String nanos = (Objects.toString(parts.group("fraction"), "") + "000000000").substring(0, 9);
            return micros(LocalDate.of(number(parts, 1), number(parts, 2), number(parts, 3))
                    .atTime(number(parts, 4), number(parts, 5), number(parts, 6), Integer.parseInt(nanos))
                    .atZone(parts.group("zone") == null ? zone : ZoneId.of(parts.group("zone")))
                    .toInstant());
        } catch (DateTimeException e) {
            throw new Rejection(
                    "date: " + Rejection.shown(text) + " (expected: like 2024-01-31T09:30:00Z, or Unix time)",
                    "write dates as yyyy-mm-dd hh:mm:ss, which is also the name of that format in a spreadsheet");
        }
    }

    private static int number(Matcher parts, int group) {
        return Integer.parseInt(Objects.toString(parts.group(group), "0"));
    }

    /** Formats as RFC 3339 in UTC, always with six fractional digits, so that the strings sort by time. */
    public static String text(long micros) {
        return DumpLine.DATE_FORMAT.format(Instant.EPOCH.plus(micros, ChronoUnit.MICROS));
    }

    /** Microseconds since 1970. */
    public static long micros(Instant instant) {
        return instant.getEpochSecond() * 1_000_000 + instant.getLong(ChronoField.MICRO_OF_SECOND);
    }
}
