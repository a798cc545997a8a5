package dev.likewise.cli.dump;

import dev.likewise.cli.shell.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Chooses the reader for a file by its first line. */
final class Format {
    static final String RECIPES = "see docs/how-to/migrate/prepare-a-file.md";

    private static final int DETECTION_CHARS = 4_096;

    /** The first name of a header and the delimiter after it. SQL comments and JSON arrays do not match. */
    private static final Pattern HEADER = Pattern.compile("(?!--|/\\*|\\[|sep=)(?:\"[^\"]*\"|[^\\p{Cc},;]*)([,;\\t])");

    private Format() {}

    /**
     * Reads a whole file, and returns the name of its format.
     *
     * @param rows receives the well-formed rows in the order of the file; the others are rejected in {@code findings}
     * @throws Failure if the format is not supported, or the file is malformed as a whole
     */
    static String read(Path file, Columns columns, Findings findings, Consumer<Row> rows) throws IOException {
        try (TextFile in = TextFile.open(file)) {
            String first = in.peek(DETECTION_CHARS)
                    .lines()
                    .filter(line -> !line.isBlank())
                    .findFirst()
                    .orElseThrow(() -> Failure.usage(Dump.NO_LIKES));
            if (first.contains("\0")) {
                throw Failure.usage(
                        "the file is not UTF-8 text. To convert UTF-16, a workbook or a database, " + RECIPES);
            }
            if (first.stripLeading().startsWith("{")) {
                JsonReader.read(in, columns, findings, rows);
                return "NDJSON";
            }
            if (RedisReader.ECHO.matcher(first).matches()) {
                RedisReader.read(in, columns, findings, rows);
                return "redis-cli output";
            }
            Matcher header = HEADER.matcher(first);
            if (header.lookingAt()) {
                new TableReader(header.group(1).charAt(0), columns, findings, rows).read(in);
                return header.group(1).equals("\t") ? "TSV" : "CSV";
            }
            throw Failure.usage("the file begins with " + Rejection.shown(first)
                    + " (expected: a CSV or TSV header, NDJSON or redis-cli output). To convert it, " + RECIPES);
        }
    }
}
