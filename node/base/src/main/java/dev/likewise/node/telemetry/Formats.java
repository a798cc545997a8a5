package dev.likewise.node.telemetry;

import dev.likewise.common.ShellWords;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Formats values for messages and commands. Numbers are rounded coarsely, so that a message does not change constantly.
 */
public final class Formats {
    private static final List<String> PREFIXES = List.of("", "Ki", "Mi", "Gi", "Ti");

    private Formats() {}

    /** Quotes the absolute form of a path. */
    public static String path(Path path) {
        return ShellWords.quoted(path.toAbsolutePath().normalize());
    }

    /** Formats a duration in a single unit: {@code 3 days}, {@code 30 h}, {@code 5 min} or {@code 12 s}. */
    public static String duration(double seconds) {
        if (Double.isInfinite(seconds)) {
            return "an unknown time";
        }
        Duration duration = Duration.ofSeconds(Math.max(0, (long) seconds));
        if (duration.toDays() >= 2) {
            return duration.toDays() + " days";
        }
        if (duration.toHours() >= 2) {
            return duration.toHours() + " h";
        }
        return duration.toMinutes() >= 2 ? duration.toMinutes() + " min" : duration.toSeconds() + " s";
    }

    /** Formats a number of bytes with a binary prefix but without the unit: {@code 1.5 Gi}. */
    public static String binaryPrefixed(double bytes) {
        int prefix = 0;
        double left = bytes;
        for (; left >= 1024 && prefix < PREFIXES.size() - 1; prefix++) {
            left /= 1024;
        }
        return decimal(left) + " " + PREFIXES.get(prefix);
    }

    public static String percent(double share) {
        return decimal(100 * share) + "%";
    }

    /** Formats a number with one decimal place, which is omitted if it is 0. */
    public static String decimal(double number) {
        return String.format(Locale.ROOT, "%.1f", number).replace(".0", "");
    }

    /**
     * Returns the command that runs the CLI on this machine. The launcher passes its own path if it is not on the PATH.
     */
    public static String program() {
        return ShellWords.quoted(System.getProperty("likewise.program", "likewise"));
    }

    /** Returns whether this is the main process of a systemd service. */
    public static boolean isSystemdService() {
        return Long.toString(ProcessHandle.current().pid()).equals(System.getenv("SYSTEMD_EXEC_PID"));
    }

    /** Lets a command read this process's files. A service has its own user, under which nobody logs in. */
    public static String asOwnUser(String command) {
        return isSystemdService()
                ? "sudo -u " + ShellWords.quoted(System.getProperty("user.name")) + " " + command
                : command;
    }
}
