package dev.likewise.cli.dump;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Text;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/** Reads CSV and TSV with a header. Both are quoted as in RFC 4180, and a backslash is an ordinary character. */
final class TableReader extends AbstractBaseCsvCallbackHandler<Row> {
    private final char delimiter;
    private final Columns columns;
    private final Findings findings;
    private final Consumer<Row> rows;

    private List<String> header = List.of();
    private List<Column> bound = List.of();
    private boolean isExport;

    // The row that the parser is reading.
    private List<String> fields;
    private BitSet verbatim;
    private int chars;

    TableReader(char delimiter, Columns columns, Findings findings, Consumer<Row> rows) {
        this.delimiter = delimiter;
        this.columns = columns;
        this.findings = findings;
        this.rows = rows;
    }

    /** @throws Failure if a quote is misplaced, because the boundaries of all later rows are then unknown */
    void read(TextFile in) throws IOException {
        try {
            CsvReader.builder()
                    .fieldSeparator(delimiter)
                    .allowUnclosedQuote(false)
                    .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                    .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                    .maxBufferSize(TextFile.ROW_CHARS_MAX)
                    .build(this, in)
                    .forEach(this::take);
        } catch (CsvParseException e) {
            throw Failure.usage(
                    "line " + getStartingLineNumber() + ": a quote is not closed properly, or the row has more than "
                            + Text.grouped(TextFile.ROW_CHARS_MAX) + " characters. To write standard CSV, "
                            + Format.RECIPES,
                    e);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        if (!in.endsWithLineBreak()) {
            findings.warn("the last line has no line break: check that the file is not truncated");
        }
    }

    @Override
    protected void handleBegin(long line) {
        fields = new ArrayList<>();
        verbatim = new BitSet();
        chars = 0;
    }

    @Override
    protected void handleField(int index, char[] buffer, int offset, int length, boolean quoted) {
        chars += length + 1;
        if (chars > TextFile.ROW_CHARS_MAX) {
            throw new CsvParseException("the row is too long");
        }
        fields.add(new String(buffer, offset, length));
        verbatim.set(index, quoted && isExport);
    }

    @Override
    protected Row buildRecord() {
        return new Row(getStartingLineNumber(), bound, fields, verbatim::get);
    }

    private void take(Row row) {
        // Spreadsheets write rows of delimiters after the data.
        if (fields.stream().allMatch(String::isBlank)) {
            return;
        }
        if (header.isEmpty()) {
            header = fields;
            bound = columns.bind(header);
            isExport = CsvExport.isHeader(header);
        } else if (fields.size() != header.size()) {
            findings.reject(row.line(), Text.count(fields.size(), "field") + " (expected: " + header.size() + ")");
        } else if (repeatsHeader()) {
            findings.warn(row.line(), "the header is repeated and was skipped");
        } else {
            long enclosed =
                    isExport ? 0 : fields.stream().mapToLong(this::rowsIn).sum();
            if (enclosed > 0) {
                findings.warnEnclosed(row.line(), enclosed);
            }
            rows.accept(row);
        }
    }

    /** In concatenated files, each part may begin with a byte order mark. */
    private boolean repeatsHeader() {
        return fields.subList(1, fields.size()).equals(header.subList(1, header.size()))
                && fields.get(0)
                        .replace(String.valueOf(TextFile.BYTE_ORDER_MARK), "")
                        .equals(header.get(0));
    }

    private long rowsIn(String field) {
        if (!field.contains("\n")) {
            return 0;
        }
        return field.lines()
                .skip(1)
                .filter(line -> line.chars().filter(c -> c == delimiter).count() == header.size() - 1)
                .count();
    }
}
