package dev.likewise.node.browser;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.regex.Pattern;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.Logs;

/**
 * Collects what a page has written to the browser's console since the last read: its own errors and warnings, uncaught
 * exceptions, and failed requests.
 */
final class ConsoleLines {
    private final Logs logs;
    private final List<Pattern> expected = new ArrayList<>();

    ConsoleLines(Logs logs) {
        this.logs = logs;
    }

    /** Ignores errors that contain a match of the regular expression. */
    void expect(String regex) {
        expected.add(Pattern.compile(regex));
    }

    /** Returns and clears the errors that the test did not expect. */
    List<String> unexpectedErrors() {
        List<String> errors = new ArrayList<>();
        for (LogEntry line : logs.get(LogType.BROWSER)) {
            String text = line.getMessage();
            boolean foreseen =
                    expected.stream().anyMatch(one -> one.matcher(text).find());
            if (line.getLevel().intValue() >= Level.SEVERE.intValue() && !foreseen) {
                errors.add(text);
            }
        }
        return errors;
    }

    /** Discards the expectations and the remaining lines of the previous test. */
    void reset() {
        expected.clear();
        logs.get(LogType.BROWSER);
    }
}
