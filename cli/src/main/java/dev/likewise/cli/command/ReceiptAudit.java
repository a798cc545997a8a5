package dev.likewise.cli.command;

import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.Answer;
import dev.likewise.cli.client.CellNodes;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.node.api.Erasure;
import dev.likewise.node.api.Erasures;
import dev.likewise.node.api.Erasures.ErasureAudit;
import dev.likewise.node.api.Erasures.State;
import dev.likewise.node.api.Erasures.Traces;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Option;

/** The part of {@code likewise audit} that confirms the receipts of {@code forget} and {@code void}. */
final class ReceiptAudit {
    /** The most receipts of one node that get a row of their own. */
    private static final int ROWS_MAX = 20;

    @Option(
            names = "--receipt",
            paramLabel = "RECEIPT",
            description = "Instead, confirm that the name behind this receipt of 'forget' is gone; repeatable. With"
                    + " --repair, a node rewrites its files now, not at its next scrub.")
    List<String> given = new ArrayList<>();

    @Option(names = "--receipts", paramLabel = "FILE", description = "The same for the receipts that 'void' wrote.")
    Path file;

    /** What one node has found. */
    private record Found(String node, List<Traces> erasures, ErasureAudit last) {
        List<Traces> notGone() {
            return erasures.stream().filter(one -> one.state() != State.GONE).toList();
        }

        boolean isClean() {
            return notGone().isEmpty() && last.setAside() == 0;
        }
    }

    boolean isWanted() {
        return !given.isEmpty() || file != null;
    }

    /**
     * Returns the exit code: 0 if each name is gone from each of the given nodes. If none of them is in some cell, this
     * asks a node of that cell too.
     */
    int run(List<AdminClient> given, CellNodes cells, boolean repair, Duration within, Output output) {
        List<String> receipts = receipts();
        Map<AdminClient, String> cellsByNode = new LinkedHashMap<>();
        given.forEach(node -> cellsByNode.put(node, node.status().value().cell()));
        for (CellNodes.Part part : cells.parts()) {
            if (!cellsByNode.containsValue(part.cell())) {
                cellsByNode.putIfAbsent(part.node(), part.cell());
            }
        }
        List<Found> all = new ArrayList<>();
        Set<String> unasked = new TreeSet<>();
        cells.parts().stream()
                .flatMap(part -> part.node().members().stream())
                .filter(member -> !member.retired())
                .forEach(member -> unasked.add(member.replica()));
        for (AdminClient node : cellsByNode.keySet()) {
            String cell = cellsByNode.get(node);
            unasked.remove(node.self());
            // One scrub serves all receipts, so only the first piece asks for it.
            List<Answer<ErasureAudit>> parts = EraseCommand.inPieces(
                    receipts,
                    Erasures.RECEIPTS_MAX,
                    piece -> node.auditErasures(piece, repair && piece.contains(receipts.get(0)), within));
            List<Traces> erasures = parts.stream()
                    .flatMap(part -> part.value().erasures().stream())
                    .toList();
            Answer<ErasureAudit> last = parts.get(parts.size() - 1);
            all.add(new Found(last.label() + (cell.isEmpty() ? "" : " in cell " + cell), erasures, last.value()));
        }
        boolean gone = all.stream().allMatch(Found::isClean);
        if (output.isJson()) {
            output.json(json(all, gone, unasked));
        } else {
            print(all, unasked, output);
        }
        return gone ? ExitCode.OK : ExitCode.NO;
    }

    private List<String> receipts() {
        List<String> all = new ArrayList<>(given);
        if (file != null) {
            EraseCommand.lines("--receipts", file).stream()
                    .filter(line -> !line.isBlank())
                    .forEach(all::add);
        }
        if (all.isEmpty() || !all.stream().allMatch(Erasure.RECEIPT.asMatchPredicate())) {
            throw Failure.usage(
                    "not a receipt (expected: user- or post-, then 32 hexadecimal digits, as 'forget' prints)");
        }
        return all.stream().distinct().toList();
    }

    private static Map<String, Object> json(List<Found> all, boolean gone, Set<String> unasked) {
        List<Map<String, Object>> nodes = new ArrayList<>();
        for (Found found : all) {
            Map<String, Object> one = new LinkedHashMap<>();
            one.put("node", found.node());
            one.put("set_aside", found.last().setAside());
            one.put("scrub_by", found.last().scrubBy());
            one.put("erasures", found.erasures());
            nodes.add(one);
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("gone", gone);
        json.put("not_asked", unasked);
        json.put("nodes", nodes);
        return json;
    }

    private static void print(List<Found> all, Set<String> unasked, Output output) {
        Table table = new Table("NODE", "RECEIPT", "LIKES", "ROWS", "STATE");
        for (Found found : all) {
            found.notGone().stream()
                    .limit(ROWS_MAX)
                    .forEach(one -> table.row(
                            List.of(found.node(), one.receipt(), one.likes(), one.rows(), words(one, found))));
        }
        if (!table.isEmpty() && !output.isQuiet()) {
            output.table(table);
        }
        for (Found found : all) {
            int names = found.erasures().size();
            output.verdict(
                    found.isClean(),
                    found.node() + ": " + Text.grouped(names - found.notGone().size()) + " of "
                            + Text.count(names, "name")
                            + " gone from the store"
                            + (found.last().setAside() == 0
                                    ? ""
                                    : "; a store that was set aside may keep names: see 'likewise salvage'"));
        }
        if (!unasked.isEmpty()) {
            output.line("not asked: " + String.join(", ", unasked) + "; give --admin of each node");
        }
    }

    private static String words(Traces one, Found found) {
        return switch (one.state()) {
            case UNKNOWN -> "this node has no such receipt";
            case OPEN -> "the order is open: it waits for a node that is away";
            case REMOVED -> one.likes() > 0 ? "the name has new likes" : "likes removed; tombstones and logs expire";
            case IN_FILES -> "only in files, until " + found.last().scrubBy() + " or --repair";
            case GONE -> "gone";
        };
    }
}
