package dev.likewise.cli.shell;

import dev.likewise.cli.shell.Output.Paint;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** A table of text. Columns are two spaces apart, and numbers are aligned right. */
public final class Table {
    private static final String GAP = "  ";
    /** A column is never truncated below this width, because the remainder would be useless. */
    private static final int MIN_WIDTH = 9;

    private final List<String> headings;
    private final List<List<String>> rows = new ArrayList<>();

    /** @param headings strings, or collections of them */
    public Table(Object... headings) {
        this.headings = flatten(headings);
    }

    /** Adds a row, in which a collection fills one column for each element. Control characters are made harmless. */
    public Table row(Object... cells) {
        List<String> row = flatten(cells);
        if (row.size() != headings.size()) {
            throw new IllegalArgumentException("row: " + row.size() + " cells (expected: " + headings.size() + ")");
        }
        rows.add(row);
        return this;
    }

    private static List<String> flatten(Object[] cells) {
        return Stream.of(cells)
                .<Object>flatMap(cell -> cell instanceof Collection<?> several ? several.stream() : Stream.of(cell))
                .map(cell -> cell instanceof Long || cell instanceof Integer
                        ? Text.grouped(((Number) cell).longValue())
                        : Text.printable(cell.toString()))
                .toList();
    }

    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /** The lines without a limit on their width. */
    List<String> lines(boolean color) {
        return lines(color, Integer.MAX_VALUE);
    }

    /**
     * Returns the lines, without trailing spaces. The headings come first, unless all are empty.
     *
     * <p>If the table is too wide, the widest cells are truncated in the middle, where ids differ least. Numbers and
     * short cells are never truncated. A table without headings holds prose, which the terminal wraps.
     *
     * @param maxWidth the maximum width of a line, in terminal cells
     */
    public List<String> lines(boolean color, int maxWidth) {
        int[] widths = new int[headings.size()];
        boolean[] right = new boolean[headings.size()];
        for (int column = 0; column < widths.length; column++) {
            measure(column, widths, right);
        }
        List<String> lines = new ArrayList<>();
        if (headings.stream().anyMatch(heading -> !heading.isEmpty())) {
            fit(widths, right, maxWidth);
            lines.add(Paint.BOLD.on(line(headings, widths, right), color));
        }
        for (List<String> row : rows) {
            lines.add(line(row, widths, right));
        }
        return lines;
    }

    private void measure(int column, int[] widths, boolean[] right) {
        widths[column] = Text.width(headings.get(column));
        right[column] = !rows.isEmpty();
        for (List<String> row : rows) {
            String cell = row.get(column);
            widths[column] = Math.max(widths[column], Text.width(cell));
            right[column] &= cell.matches("[+−-]?[0-9][0-9,.]*( [+−-]?[0-9][0-9,.]*)*|-?");
        }
    }

    /** Narrows the widest columns of text, until all fit or none can be narrowed any more. */
    private void fit(int[] widths, boolean[] right, int most) {
        int excess = Arrays.stream(widths).sum() + GAP.length() * (widths.length - 1) - most;
        while (excess > 0) {
            int widest = -1;
            for (int column = 0; column < widths.length; column++) {
                int least = Math.max(MIN_WIDTH, Text.width(headings.get(column)));
                if (!right[column] && widths[column] > least && (widest < 0 || widths[column] > widths[widest])) {
                    widest = column;
                }
            }
            if (widest < 0) {
                return;
            }
            widths[widest]--;
            excess--;
        }
    }

    private static String line(List<String> cells, int[] widths, boolean[] right) {
        StringBuilder line = new StringBuilder();
        for (int column = 0; column < widths.length; column++) {
            String cell = Text.truncate(cells.get(column), widths[column]);
            String blanks = " ".repeat(widths[column] - Text.width(cell));
            line.append(column == 0 ? "" : GAP).append(right[column] ? blanks + cell : cell + blanks);
        }
        return line.toString().stripTrailing();
    }
}
