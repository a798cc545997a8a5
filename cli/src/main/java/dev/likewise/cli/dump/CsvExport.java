package dev.likewise.cli.dump;

import dev.likewise.cli.dump.IdDamage.LongIds;
import dev.likewise.node.feature.transfer.DumpLine;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The CSV that {@code likewise export} writes. An id that an import would find suspicious, such as {@code NULL}, is
 * quoted. An import trusts these quotes under the export's header, because spreadsheets and data frames drop them when
 * they save a file. For one thread.
 */
public final class CsvExport {
    static final List<String> COLUMNS =
            List.of("post", "user", "date", "base_count", "record_type", "reaction_kind", "record_key", "record_value");

    private static final List<String> ESCAPED_COLUMNS = Stream.concat(
                    COLUMNS.stream(), Stream.of(Role.FORMULAS_ESCAPED.label()))
            .toList();

    /** A spreadsheet that expects semicolons as delimiters also begins a cell after each semicolon. */
    private static final String CELL_START = "(^|;)";

    /** The characters of OWASP's page on CSV injection, with their full-width forms. */
    private static final String FORMULA_START = "[\\s\\p{Z}\"]*+[=+\\-@\\uFF1D\\uFF0B\\uFF0D\\uFF20]";

    private static final Pattern FORMULA = Pattern.compile(CELL_START + FORMULA_START);

    /** An apostrophe is escaped as well, which makes the escaping reversible. */
    private static final Pattern TO_ESCAPE = Pattern.compile(CELL_START + "(?='|" + FORMULA_START + ")");

    private static final Pattern ESCAPE = Pattern.compile(CELL_START + "'");

    private final boolean escapes;
    private long formulas;

    /** @param escapes whether formulas get an apostrophe; a further column then tells an import to remove it */
    public CsvExport(boolean escapes) {
        this.escapes = escapes;
    }

    static boolean isHeader(List<String> names) {
        return names.equals(COLUMNS) || names.equals(ESCAPED_COLUMNS);
    }

    /** The first line, without a line break. */
    public String header() {
        return String.join(",", escapes ? ESCAPED_COLUMNS : COLUMNS);
    }

    /** One row, without a line break. */
    public String row(DumpLine line) {
        return String.join(
                        ",",
                        id(line.post()),
                        id(line.user()),
                        Dates.text(line.dateMicros()),
                        line.isBase() ? Long.toString(line.baseCount()) : "",
                        line.recordType(),
                        line.reactionKind() == 0 ? "" : Integer.toString(line.reactionKind()),
                        id(line.recordKey()),
                        field(line.recordValue(), false))
                + (escapes ? ",yes" : "");
    }

    /** How many of the fields written so far a spreadsheet might evaluate as formulas. */
    public long unescapedFormulas() {
        return formulas;
    }

    private String id(String id) {
        return field(id, IdDamage.of(id).isPresent() || IdDamage.PLACEHOLDERS.contains(id) || LongIds.isRound(id));
    }

    private String field(String text, boolean quote) {
        String safe = text;
        if (!text.isEmpty() && (!Character.isLetterOrDigit(text.charAt(0)) || text.indexOf(';') >= 0)) {
            if (escapes) {
                safe = TO_ESCAPE.matcher(text).replaceAll("$1'");
            } else if (FORMULA.matcher(text).find()) {
                formulas++;
            }
        }
        boolean special = safe.indexOf(',') >= 0 || safe.indexOf('"') >= 0;
        return quote || special ? '"' + safe.replace("\"", "\"\"") + '"' : safe;
    }

    /** Reverses the escaping of formulas. */
    static String unescaped(String field) {
        return field.indexOf('\'') < 0 ? field : ESCAPE.matcher(field).replaceAll("$1");
    }
}
