package dev.likewise.cli.dump;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.likewise.cli.shell.Failure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the output of {@code redis-cli --csv}, in which an ECHO of the command and the post precedes each reply. This
 * is not CSV: it has the escapes of C, and one line may hold millions of users.
 */
final class RedisReader {
    static final Pattern ECHO = Pattern.compile("\"(SMEMBERS|ZRANGE|GET) (.*)\"");

    /** A run of bytes beyond ASCII, such as {@code \xc3\xab}, or one escaped character. */
    private static final Pattern ESCAPE = Pattern.compile("((?:\\\\x\\p{XDigit}{2})++)|\\\\(.)");

    private static final Map<String, List<String>> COLUMNS = Map.of(
            "SMEMBERS", List.of("post", "user"),
            "ZRANGE", List.of("post", "user", "date"),
            "GET", List.of("post", "total"));

    /** The reply for a counter that was deleted during the dump. */
    private static final String DELETED = "NULL";

    private RedisReader() {}

    static void read(TextFile in, Columns columns, Findings findings, Consumer<Row> rows) throws IOException {
        long line = 1;
        for (String text = in.readLine(); text != null; text = in.readLine(), line++) {
            Matcher echo = ECHO.matcher(text);
            if (echo.matches()) {
                line++;
                if (!reply(in, line, unescaped(echo.group(2)), columns.bind(COLUMNS.get(echo.group(1))), rows)) {
                    String rest = Objects.requireNonNullElse(in.readLine(), "");
                    findings.reject(
                            line,
                            rest.isEmpty()
                                    ? "the reply is truncated, or lacks a score"
                                    : "not a reply with values: " + Rejection.shown(rest));
                }
            } else if (!text.isEmpty()) {
                findings.reject(line, "not an ECHO (expected: \"SMEMBERS post\", \"ZRANGE post\" or \"GET post\")");
            }
        }
    }

    /** Reads a reply with its line break. Returns false if it stopped at something else. */
    private static boolean reply(TextFile in, long line, String post, List<Column> bound, Consumer<Row> rows)
            throws IOException {
        if (in.peek(DELETED.length()).equals(DELETED)) {
            return DELETED.equals(in.readLine());
        }
        List<String> fields = new ArrayList<>(List.of(post));
        while (in.consume('"')) {
            StringBuilder value = new StringBuilder();
            for (int c = in.read(); c != '"'; c = in.read()) {
                if (c == TextFile.END || c == '\n' || value.length() > TextFile.ROW_CHARS_MAX) {
                    throw Failure.usage("line " + line + ": a value is truncated or too long: take the dump again");
                }
                value.append((char) c);
                if (c == '\\') {
                    value.append((char) in.read());
                }
            }
            in.consume(',');
            fields.add(unescaped(value));
            if (fields.size() == bound.size()) {
                rows.accept(new Row(line, bound, fields, index -> false));
                fields = new ArrayList<>(List.of(post));
            }
        }
        in.consume('\r');
        return fields.size() == 1 && in.consume('\n');
    }

    private static String unescaped(CharSequence text) {
        return ESCAPE.matcher(text).replaceAll(escape -> {
            if (escape.group(1) != null) {
                return Matcher.quoteReplacement(
                        decoded(HexFormat.of().withPrefix("\\x").parseHex(escape.group(1))));
            }
            // Any other escape is a control character. No id may have one, so it does not matter which.
            return "\"\\".contains(escape.group(2)) ? "$2" : "\0";
        });
    }

    private static String decoded(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        return Arrays.equals(text.getBytes(UTF_8), bytes) ? text : TextFile.UNDECODABLE;
    }
}
