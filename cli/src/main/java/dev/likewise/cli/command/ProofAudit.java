package dev.likewise.cli.command;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.Admin.ErasureAudit;
import dev.likewise.client.Admin.ErasureState;
import dev.likewise.client.Admin.ErasureTraces;
import dev.likewise.client.AdminClient;
import dev.likewise.client.CellNodes;
import dev.likewise.client.Erasure;
import dev.likewise.client.NodeResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Option;

/** The part of {@code likewise cluster audit} that confirms the erasure proofs of {@code erase}. */
final class ProofAudit {
    /** The maximum number of proofs that are listed for one node. */
    private static final int ROWS_MAX = 20;

    @Option(
            names = "--proof",
            paramLabel = "PROOF",
            description = "Instead, confirm that the id behind this proof from 'erase' is gone; repeatable.")
    List<String> given = new ArrayList<>();

    @Option(names = "--proofs", paramLabel = "FILE", description = "The same for a file that 'erase --users' wrote.")
    Path file;

    /** What one node has found. */
    private record Found(String node, @JsonUnwrapped ErasureAudit audit) {
        List<ErasureTraces> notGone() {
            return audit.erasures().stream()
                    .filter(one -> one.state() != ErasureState.GONE)
                    .toList();
        }

        boolean isClean() {
            return notGone().isEmpty() && audit.quarantined() == 0;
        }
    }

    @Option(names = "--scrub", description = "With proofs, rewrite the files now instead of at the next scrub.")
    boolean scrub;

    boolean isWanted() {
        return !given.isEmpty() || file != null;
    }

    /**
     * Returns exit status 0 if every id is gone from every given node. For each cell that none of them belongs to, one
     * of its nodes is audited too.
     */
    int run(List<AdminClient> given, CellNodes cells, Duration within, Output output) {
        List<String> proofs = proofs();
        Map<AdminClient, String> cellsByNode = new LinkedHashMap<>();
        given.forEach(node -> cellsByNode.put(node, node.status().value().cell().orElse("")));
        for (CellNodes.Part part : cells.parts()) {
            if (!cellsByNode.containsValue(part.cell())) {
                cellsByNode.putIfAbsent(part.node(), part.cell());
            }
        }
        List<Found> all = new ArrayList<>();
        Set<String> unasked = new TreeSet<>();
        cells.parts().stream()
                .flatMap(part -> part.node().members().value().stream())
                .filter(member -> !member.retired())
                .forEach(member -> unasked.add(member.replica()));
        for (AdminClient node : cellsByNode.keySet()) {
            String cell = cellsByNode.get(node);
            unasked.remove(node.status().value().replica());
            NodeResponse<ErasureAudit> audit = node.withTimeout(within).auditErasures(proofs, scrub);
            all.add(new Found(audit.label() + (cell.isEmpty() ? "" : " in cell " + cell), audit.value()));
        }
        boolean gone = all.stream().allMatch(Found::isClean);
        if (output.isJson()) {
            output.json(new Result(gone, unasked, all));
        } else {
            print(all, unasked, output);
        }
        return gone ? ExitCode.OK : ExitCode.NO;
    }

    private List<String> proofs() {
        List<String> all = new ArrayList<>(given);
        if (file != null) {
            all.addAll(ClientCommand.readValues("--proofs", file));
        }
        if (all.isEmpty() || !all.stream().allMatch(Erasure.PROOF.asMatchPredicate())) {
            throw Failure.usage(
                    "not an erasure proof (expected: user- or post-, then 32 hexadecimal digits, as 'erase' prints)");
        }
        return all.stream().distinct().toList();
    }

    private record Result(boolean gone, Set<String> notAsked, List<Found> nodes) {}

    private static void print(List<Found> all, Set<String> unasked, Output output) {
        Table table = new Table("NODE", "PROOF", "LIKES", "ROWS", "STATE");
        for (Found found : all) {
            found.notGone().stream()
                    .limit(ROWS_MAX)
                    .forEach(
                            one -> table.row(found.node(), one.proof(), one.likes(), one.rows(), describe(one, found)));
        }
        if (!table.isEmpty() && !output.isQuiet()) {
            output.table(table);
        }
        for (Found found : all) {
            int ids = found.audit().erasures().size();
            output.verdict(
                    found.isClean(),
                    found.node() + ": " + Text.grouped(ids - found.notGone().size()) + " of "
                            + Text.count(ids, "id")
                            + " fully erased"
                            + (found.audit().quarantined() == 0
                                    ? ""
                                    : "; a quarantined store may still contain erased ids: see 'likewise salvage'"));
        }
        if (!unasked.isEmpty()) {
            output.line("not audited: " + String.join(", ", unasked) + "; specify --admin for each node");
        }
    }

    private static String describe(ErasureTraces one, Found found) {
        return switch (one.state()) {
            case UNKNOWN -> "unknown proof on this node";
            case OPEN -> "not all nodes have confirmed the removal; 'erase' names them";
            case REMOVED ->
                one.likes() > 0 ? "the id has new likes" : "likes removed; tombstones and logs have not expired yet";
            case IN_FILES ->
                "remains only in data files, until " + found.audit().scrubBy() + " or --scrub";
            case GONE -> "fully erased";
        };
    }
}
