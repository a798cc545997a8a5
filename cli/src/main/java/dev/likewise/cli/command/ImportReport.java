package dev.likewise.cli.command;

import dev.likewise.cli.command.Transfer.Comparison;
import dev.likewise.cli.dump.Dates;
import dev.likewise.cli.dump.Dump;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.node.feature.transfer.DumpLine;
import dev.likewise.node.feature.transfer.DumpLine.ImportOutcome;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The result of an import, as tables and as JSON.
 *
 * @param names of the nodes, in the order of the tallies
 */
record ImportReport(Dump dump, long added, List<String> names, Comparison found, Duration writing, Duration comparing) {
    /** Returns the highest count of an outcome on any node. */
    long maxCount(ImportOutcome outcome) {
        return Collections.max(counts(outcome));
    }

    private List<Long> counts(ImportOutcome outcome) {
        return found.tallies().stream().map(tally -> tally.count(outcome)).toList();
    }

    /** The first rows as they would be imported. */
    Table samples() {
        Table table = new Table("LINE", "POST", "USER", "DATE", "READ AS");
        for (Dump.Entry entry : dump.contents().samples()) {
            DumpLine line = entry.line();
            table.row(entry.number(), line.post(), line.user(), Dates.text(line.dateMicros()), meaning(line));
        }
        return table;
    }

    private static String meaning(DumpLine line) {
        if (line.isBase()) {
            return "base count of " + Text.grouped(line.baseCount());
        }
        return (line.isLike() ? "like" : line.recordType())
                + (line.relation().isNamed() && line.post().isEmpty() ? " " + line.recordKey() : "")
                + (line.reactionKind() == 0 ? "" : " with reaction " + line.reactionKind());
    }

    /** @param hasLines whether the user has a file in which to look lines up */
    Table table(boolean dryRun, boolean hasLines) {
        Table table = new Table("LINES", names, "");
        for (ImportOutcome outcome : ImportOutcome.values()) {
            if (maxCount(outcome) > 0 || outcome == ImportOutcome.UNCHANGED) {
                boolean usual = outcome == ImportOutcome.ADDED || outcome == ImportOutcome.UNCHANGED;
                table.row(label(outcome, dryRun), counts(outcome), usual || !hasLines ? "" : examples(outcome));
            }
        }
        return table;
    }

    private static String label(ImportOutcome outcome, boolean dryRun) {
        return switch (outcome) {
            case ADDED -> "added";
            case MISSING -> dryRun ? "would be added" : "missing";
            case UNCHANGED -> "already present";
            case OTHER_DATE -> "present with a different date";
            case SUPERSEDED -> "superseded by a newer tap";
            case CONFLICT -> "conflicting count with the same date";
            case ERASED -> "erased user or post";
            case TOO_OLD -> "too old to add";
            case FUTURE -> "rejected: in the future";
            case ORPHAN -> "rejected: no such comment";
            case NOT_ALLOWED -> "skipped: blocked, or the user's own id";
        };
    }

    private String examples(ImportOutcome outcome) {
        return found.tallies().stream()
                .flatMap(tally -> tally.firstLines(outcome).stream())
                .distinct()
                .sorted()
                .limit(5)
                .map(String::valueOf)
                .collect(Collectors.joining(", ", "see line ", ""));
    }

    Map<String, Object> json(boolean correct) {
        Map<String, Object> nodes = new LinkedHashMap<>();
        for (int i = 0; i < names.size(); i++) {
            Map<String, Long> counts = new LinkedHashMap<>();
            for (ImportOutcome outcome : ImportOutcome.values()) {
                counts.put(outcome.label(), found.tallies().get(i).count(outcome));
            }
            nodes.put(names.get(i), counts);
        }
        Dump.Contents contents = dump.contents();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("correct", correct);
        json.put("lines", contents.lines());
        json.put("rejected", dump.findings().rejected());
        json.put("filtered", contents.filtered());
        json.put("superseded", contents.superseded());
        json.put("undated", contents.undated());
        json.put("columns", dump.columns().uses());
        json.put("warnings", dump.findings().warnings());
        json.put("added", added);
        json.put("differing", found.differing());
        json.put("nodes", nodes);
        json.put("write_ms", writing.toMillis());
        json.put("compare_ms", comparing.toMillis());
        return json;
    }
}
