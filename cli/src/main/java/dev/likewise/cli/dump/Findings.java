package dev.likewise.cli.dump;

import dev.likewise.cli.shell.Text;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.ObjLongConsumer;

/** The rejected rows and warnings of one pass over a dump, in bounded memory. Not thread-safe. */
public final class Findings {
    private static final int LINES_MAX = 5;
    private static final int REMEDIES_MAX = 10;

    /** The rows that have the same warning. */
    private static final class Lines {
        final StringJoiner first = new StringJoiner(", ");
        long count;

        String prefix() {
            String more = count > LINES_MAX ? " and " + Text.grouped(count - LINES_MAX) + " more" : "";
            return count == 0 ? "" : (count == 1 ? "line " : "lines ") + first + more + ": ";
        }
    }

    private final ObjLongConsumer<String> listener;
    private final Set<String> remedies = new LinkedHashSet<>();
    private final Map<String, Lines> warnings = new LinkedHashMap<>();
    private long rejected;
    private long enclosed;

    /** @param listener receives the reason and the line number of each rejected row */
    Findings(ObjLongConsumer<String> listener) {
        this.listener = listener;
    }

    void reject(long line, String reason) {
        rejected++;
        listener.accept(reason, line);
    }

    void reject(long line, IllegalArgumentException reason) {
        reject(line, reason.getMessage());
        if (reason instanceof Rejection rejection && remedies.size() < REMEDIES_MAX) {
            remedies.add(rejection.remedy());
        }
    }

    /** @param what one of a fixed set of strings, because equal warnings are grouped */
    void warn(long line, String what) {
        Lines lines = warnings.computeIfAbsent(what, added -> new Lines());
        if (lines.count++ < LINES_MAX) {
            lines.first.add(Long.toString(line));
        }
    }

    /** Adds a warning that concerns the whole file. */
    void warn(String what) {
        warnings.putIfAbsent(what, new Lines());
    }

    /** Warns about lines that look like rows, but are inside a quoted field of the row that starts at this line. */
    void warnEnclosed(long line, long lines) {
        enclosed += lines;
        warn(
                line,
                "a quoted field contains lines that look like rows, which are not imported: if its quote is stray, remove it");
    }

    /** The number of lines that look like rows, but were read as part of a quoted field. */
    public long enclosed() {
        return enclosed;
    }

    /** The number of rejected rows. */
    public long rejected() {
        return rejected;
    }

    /** Returns the remedies for the rejected rows, one per kind. They may contain text from the file. */
    public List<String> remedies() {
        return List.copyOf(remedies);
    }

    /** Returns one message per kind of warning, prefixed with the first line numbers, if any. */
    public List<String> warnings() {
        return warnings.entrySet().stream()
                .map(warning -> warning.getValue().prefix() + warning.getKey())
                .toList();
    }
}
