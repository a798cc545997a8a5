package dev.likewise.cli.shell;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.lang.UCharacterCategory;
import com.ibm.icu.lang.UProperty;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats numbers and strings for a terminal. */
public final class Text {
    private static final int ASCII_MAX = 0x7F;
    private static final int KIB = 1024;

    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private Text() {}

    /** {@code 1 like}, {@code 1,234 likes}. */
    public static String count(long n, String noun) {
        return grouped(n) + " " + (n == 1 ? noun : noun + "s");
    }

    public static String grouped(long n) {
        return String.format(Locale.ROOT, "%,d", n);
    }

    /** Seconds with one digit after the point, {@code 3.2 s}. */
    public static String seconds(double seconds) {
        return String.format(Locale.ROOT, "%.1f s", seconds);
    }

    public static String seconds(Duration duration) {
        return seconds(duration.toMillis() / 1e3);
    }

    /** {@code 2026-01-31T09:30:00.120Z}. */
    public static String time(Instant instant) {
        return TIME.format(instant);
    }

    /** A span of time in its two largest units: {@code 3 d 4 h}, {@code 2 min 5 s}, {@code 7 s}. */
    public static String span(long millis) {
        Duration span = Duration.ofMillis(millis);
        if (span.toDays() > 0) {
            return span.toDays() + " d " + span.toHoursPart() + " h";
        }
        if (span.toHours() > 0) {
            return span.toHours() + " h " + span.toMinutesPart() + " min";
        }
        return span.toMinutes() > 0
                ? span.toMinutes() + " min " + span.toSecondsPart() + " s"
                : span.toSeconds() + " s";
    }

    /** {@code 512 bytes}, {@code 3.2 KiB}, {@code 1.0 GiB}. */
    public static String bytes(long bytes) {
        if (bytes < KIB) {
            return count(bytes, "byte");
        }
        double value = bytes;
        int unit = -1;
        while (value >= KIB && unit + 1 < UNITS.size()) {
            value /= KIB;
            unit++;
        }
        return String.format(Locale.ROOT, "%.1f %s", value, UNITS.get(unit));
    }

    /** Replaces characters that control a terminal or reverse the text direction. Apply it to all untrusted text. */
    public static String printable(String text) {
        StringBuilder safe = null;
        for (int i = 0; i < text.length(); i++) {
            if (isControl(text.charAt(i))) {
                if (safe == null) {
                    safe = new StringBuilder(text);
                }
                safe.setCharAt(i, '\uFFFD');
            }
        }
        return safe == null ? text : safe.toString();
    }

    /**
     * Escapes the same characters in one line of JSON without changing its meaning. JSON itself requires escapes only
     * for the first 32 characters.
     */
    static String printableJson(String json) {
        StringBuilder safe = new StringBuilder(json.length());
        for (int i = 0; i < json.length(); i++) {
            char c = json.charAt(i);
            if (isControl(c)) {
                safe.append(String.format("\\u%04X", (int) c));
            } else {
                safe.append(c);
            }
        }
        return safe.toString();
    }

    /** Includes the controls of the bidirectional algorithm (UAX #9). Output in ASCII does not load ICU. */
    private static boolean isControl(char c) {
        return Character.isISOControl(c) || (c > ASCII_MAX && UCharacter.hasBinaryProperty(c, UProperty.BIDI_CONTROL));
    }

    /** Shortens a string to at most this many terminal cells by replacing its middle with an ellipsis. */
    public static String truncate(String text, int maxWidth) {
        if (width(text) <= maxWidth) {
            return text;
        }
        int[] all = text.codePoints().toArray();
        int head = 0;
        int tail = all.length;
        int left = maxWidth - 1;
        boolean atHead = true;
        while (head < tail) {
            int next = width(atHead ? all[head] : all[tail - 1]);
            if (next > left) {
                break;
            }
            left -= next;
            if (atHead) {
                head++;
            } else {
                tail--;
            }
            atHead = !atHead;
        }
        return new String(all, 0, head) + "…" + new String(all, tail, all.length - tail);
    }

    /** Breaks a line into lines of at most this many cells, after a space where there is one. */
    public static List<String> wrapped(String line, int maxWidth) {
        List<String> lines = new ArrayList<>();
        int start = 0;
        int cells = 0;
        for (int at = 0; at < line.length(); at = line.offsetByCodePoints(at, 1)) {
            int next = width(line.codePointAt(at));
            while (cells + next > maxWidth && start < at) {
                int afterSpace = line.lastIndexOf(' ', at - 1) + 1;
                int end = afterSpace > start ? afterSpace : at;
                lines.add(line.substring(start, end).stripTrailing());
                start = end;
                cells = width(line.substring(start, at));
            }
            cells += next;
        }
        lines.add(line.substring(start));
        return lines;
    }

    /** Returns the width of a string in terminal cells. */
    public static int width(String text) {
        return text.codePoints().map(Text::width).sum();
    }

    private static int width(int codePoint) {
        if (codePoint <= ASCII_MAX) {
            return Character.isISOControl(codePoint) ? 0 : 1;
        }
        int type = UCharacter.getType(codePoint);
        if (type == UCharacterCategory.NON_SPACING_MARK
                || type == UCharacterCategory.ENCLOSING_MARK
                || type == UCharacterCategory.FORMAT
                || type == UCharacterCategory.CONTROL) {
            return 0;
        }
        int width = UCharacter.getIntPropertyValue(codePoint, UProperty.EAST_ASIAN_WIDTH);
        return width == UCharacter.EastAsianWidth.WIDE || width == UCharacter.EastAsianWidth.FULLWIDTH ? 2 : 1;
    }
}
