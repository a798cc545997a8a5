package dev.likewise.cli.dump;

import dev.likewise.cli.shell.Text;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/**
 * Dates in dumps, as microseconds since 1970. An import reads each date up to four times. This class reads the digits
 * itself, because one {@link DateTimeFormatter} for all forms must try them in turn.
 */
public final class Dates {
    private static final long MICROS_PER_SECOND = 1_000_000;
    private static final int DAY_CHARS = "2024-01-31".length();
    private static final int MINUTE_CHARS = "2024-01-31T09:30".length();

    /** A smaller number would be before 1973. It is a rank or a day like 20240131, and no time. */
    private static final long SECONDS_MIN = 100_000_000;

    private static final DateTimeFormatter TEXT =
            new DateTimeFormatterBuilder().appendInstant(6).toFormatter(Locale.ROOT);

    private Dates() {}

    /**
     * Reads RFC 3339, the timestamps of SQL, a day alone, or a number since 1970. The size of a number tells its unit:
     * seconds, milliseconds, microseconds or nanoseconds.
     *
     * @param zone for a date without an offset
     * @throws IllegalArgumentException with a message for the user
     */
    public static long parse(String text, ZoneId zone) {
        try {
            return text.length() >= DAY_CHARS && text.charAt(4) == '-' ? calendar(text, zone) : number(text);
        } catch (DateTimeException | NumberFormatException | ArithmeticException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException(
                    "date: '" + Text.cut(Text.printable(text), 40)
                            + "' (expected: like 2024-01-31T09:30:00Z, or seconds or milliseconds since 1970)",
                    e);
        }
    }

    /** RFC 3339 in UTC, always with six digits of the second, so that the texts sort by time. */
    public static String text(long micros) {
        return TEXT.format(
                Instant.EPOCH.plusSeconds(micros / MICROS_PER_SECOND).plusNanos(micros % MICROS_PER_SECOND * 1_000));
    }

    /** Microseconds since 1970. */
    public static long micros(Instant instant) {
        return ChronoUnit.MICROS.between(Instant.EPOCH, instant);
    }

    private static long number(String text) {
        BigDecimal number = new BigDecimal(text);
        int digits = number.precision() - number.scale();
        if (digits < 1 || digits > 19 || number.longValue() < SECONDS_MIN) {
            throw new NumberFormatException();
        }
        int shift = digits <= 11 ? 6 : digits <= 14 ? 3 : digits <= 17 ? 0 : -3;
        return number.movePointRight(shift).longValue();
    }

    private static long calendar(String text, ZoneId zone) {
        int hour = 0;
        int minute = 0;
        int second = 0;
        long micros = 0;
        int at = DAY_CHARS;
        require(text.charAt(7) == '-');
        if (text.length() > DAY_CHARS) {
            require((text.charAt(at) == 'T' || text.charAt(at) == ' ') && text.charAt(13) == ':');
            hour = digits(text, 11, 2);
            minute = digits(text, 14, 2);
            at = MINUTE_CHARS;
            if (text.startsWith(":", at)) {
                second = digits(text, at + 1, 2);
                at += 3;
                if (text.startsWith(".", at)) {
                    long unit = MICROS_PER_SECOND;
                    for (at++; at < text.length() && isDigit(text.charAt(at)); at++) {
                        unit /= 10;
                        micros += unit * (text.charAt(at) - '0');
                    }
                }
            }
        }
        LocalDateTime local =
                LocalDateTime.of(digits(text, 0, 4), digits(text, 5, 2), digits(text, 8, 2), hour, minute, second);
        String offset = text.substring(at).trim();
        long seconds = offset.isEmpty()
                ? local.atZone(zone).toEpochSecond()
                : local.toEpochSecond(offset.equals("UTC") ? ZoneOffset.UTC : ZoneOffset.of(offset));
        return seconds * MICROS_PER_SECOND + micros;
    }

    private static int digits(String text, int from, int count) {
        int value = 0;
        for (int i = from; i < from + count; i++) {
            require(isDigit(text.charAt(i)));
            value = 10 * value + text.charAt(i) - '0';
        }
        return value;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static void require(boolean holds) {
        if (!holds) {
            throw new NumberFormatException();
        }
    }
}
