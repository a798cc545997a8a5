package dev.likewise.node.config;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a file of {@code name=value} lines, whose values are literal. {@link java.util.Properties} would silently drop
 * the backslash of {@code \d}, and all but the last line with the same name.
 */
final class SettingsFile {
    private static final Pattern LINE = Pattern.compile("([^=\\s]+)\\s*=\\s*(.*)");

    /** What a Java programmer would mean as an escape or a continuation, and others would mean literally. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\(\\\\|u\\p{XDigit}{4}|[:=]|$)");

    private static final Pattern COMMENT = Pattern.compile("\\s#");
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private SettingsFile() {}

    /**
     * Returns the values by name, with one value for each line. Blocks.
     *
     * @throws IllegalArgumentException if the file cannot be read, or a line is malformed or ambiguous
     */
    static Map<String, List<String>> read(Path file) {
        Map<String, List<String>> values = new LinkedHashMap<>();
        List<String> lines = lines(file);
        for (int i = 0; i < lines.size(); i++) {
            String text = lines.get(i).strip();
            if (text.isEmpty() || text.startsWith("#")) {
                continue;
            }
            String where = "config: line " + (i + 1) + " of '" + file + "' ";
            Matcher line = LINE.matcher(text);
            require(line.matches(), where + "is not a setting (expected: name=value, or # and a comment)");
            require(
                    !COMMENT.matcher(text).find(),
                    where + "has a # after its name (expected: each comment on its own line)");
            require(
                    !ESCAPE.matcher(line.group(2)).find(),
                    where + "seems to use a backslash as an escape (expected: the value as it is, on one line, like"
                            + " post-\\d+)");
            values.computeIfAbsent(line.group(1), first -> new ArrayList<>()).add(line.group(2));
        }
        return values;
    }

    private static List<String> lines(Path file) {
        try {
            String text = Files.readString(file);
            return text.substring(text.startsWith(BYTE_ORDER_MARK) ? 1 : 0)
                    .lines()
                    .toList();
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "config: '" + file + "' cannot be read, " + reason(e) + " (expected: a file of name=value lines)",
                    e);
        }
    }

    /** Describes the cause, because the message of these exceptions is often only the file name. */
    private static String reason(IOException e) {
        if (e instanceof NoSuchFileException) {
            return "as there is no such file";
        }
        if (e instanceof CharacterCodingException) {
            return "as it is not in UTF-8";
        }
        return e instanceof AccessDeniedException ? "as permission is denied" : e.getMessage();
    }

    private static void require(boolean valid, String message) {
        if (!valid) {
            throw new IllegalArgumentException(message);
        }
    }
}
