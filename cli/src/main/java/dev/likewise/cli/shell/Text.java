package dev.likewise.cli.shell;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats numbers and texts for a terminal. */
public final class Text {
    private static final int KIB = 1024;

    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");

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

    /** Replaces characters that control a terminal or reverse text. Use it on all text from outside. */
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
     * Escapes the same characters in one line of JSON, which then still means the same. JSON itself demands that only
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

    private static boolean isControl(char c) {
        return Character.isISOControl(c) || isBidiControl(c);
    }

    /** Embeddings, overrides, isolates and marks of the Unicode Bidirectional Algorithm (UAX #9, section 2). */
    private static boolean isBidiControl(char c) {
        return (c >= '\u202A' && c <= '\u202E')
                || (c >= '\u2066' && c <= '\u2069')
                || c == '\u200E'
                || c == '\u200F'
                || c == '\u061C';
    }

    /** Shortens a text to at most this many cells by replacing its middle with an ellipsis. */
    public static String cut(String text, int most) {
        if (width(text) <= most) {
            return text;
        }
        int[] all = text.codePoints().toArray();
        int head = 0;
        int tail = all.length;
        int left = most - 1;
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
    static List<String> wrapped(String line, int most) {
        List<String> lines = new ArrayList<>();
        int start = 0;
        int cells = 0;
        for (int at = 0; at < line.length(); at = line.offsetByCodePoints(at, 1)) {
            int next = width(line.codePointAt(at));
            while (cells + next > most && start < at) {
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

    /** How many cells of a terminal a text takes. */
    public static int width(String text) {
        return text.codePoints().map(Text::width).sum();
    }

    private static int width(int codePoint) {
        int type = Character.getType(codePoint);
        if (type == Character.NON_SPACING_MARK
                || type == Character.ENCLOSING_MARK
                || type == Character.FORMAT
                || type == Character.CONTROL) {
            return 0;
        }
        return isWide(codePoint) ? 2 : 1;
    }

    /** East Asian wide characters and pictures, by block; good enough for a table. */
    private static boolean isWide(int c) {
        return (c >= 0x1100 && c <= 0x115F)
                || (c >= 0x2E80 && c <= 0xA4CF)
                || (c >= 0xAC00 && c <= 0xD7A3)
                || (c >= 0xF900 && c <= 0xFAFF)
                || (c >= 0xFE30 && c <= 0xFE6F)
                || (c >= 0xFF00 && c <= 0xFF60)
                || (c >= 0xFFE0 && c <= 0xFFE6)
                || (c >= 0x1F300 && c <= 0x1F64F)
                || (c >= 0x1F680 && c <= 0x1F6FF)
                || (c >= 0x1F900 && c <= 0x1FAFF)
                || (c >= 0x20000 && c <= 0x3FFFD);
    }
}
