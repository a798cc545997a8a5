package dev.likewise.node.health;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Words and numbers for sentences and commands. Numbers are coarse, so that a sentence does not change all the time. */
final class Words {
    private static final Pattern PLAIN = Pattern.compile("[\\w./:=@%,+-]+");
    private static final List<String> PREFIXES = List.of("", "Ki", "Mi", "Gi", "Ti");

    private Words() {}

    /** One word for a POSIX shell. */
    static String quoted(Object word) {
        String text = word.toString();
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /** A time in one unit: {@code 3 days}, {@code 30 h}, {@code 5 min}, {@code 12 s}. */
    static String span(double seconds) {
        Duration span = Duration.ofSeconds(Math.max(0, (long) seconds));
        if (span.toDays() >= 2) {
            return span.toDays() + " days";
        }
        if (span.toHours() >= 2) {
            return span.toHours() + " h";
        }
        return span.toMinutes() >= 2 ? span.toMinutes() + " min" : span.toSeconds() + " s";
    }

    /** A number of bytes without the B: {@code 1.5 Gi}. */
    static String binary(double bytes) {
        int prefix = 0;
        double left = bytes;
        for (; left >= 1024 && prefix < PREFIXES.size() - 1; prefix++) {
            left /= 1024;
        }
        return decimal(left) + " " + PREFIXES.get(prefix);
    }

    static String percent(double share) {
        return decimal(100 * share) + "%";
    }

    /** One digit after the point, unless it is 0. */
    static String decimal(double number) {
        return String.format(Locale.ROOT, "%.1f", number).replace(".0", "");
    }

    /** What starts the command line on this machine. The launcher names its own path if it is not on the PATH. */
    static String program() {
        return quoted(System.getProperty("likewise.program", "likewise"));
    }
}
