package dev.likewise.cli.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.client.NodeNames;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.Admin.Audit;
import dev.likewise.client.Admin.AuditProgress;
import dev.likewise.client.Admin.AuditState;
import dev.likewise.client.Admin.AuditTotals;
import dev.likewise.client.Admin.AuditedShard;
import dev.likewise.client.Admin.Finding;
import dev.likewise.client.AdminClient;
import dev.likewise.client.CellNodes;
import dev.likewise.client.NodeResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise cluster audit}. */
@Command(
        name = "audit",
        description = "Checks that each node's counter entries, per-user lists and counts match its stored likes,"
                + " and has them repaired, as the background audit does. Without posts, it first verifies all files."
                + " Exits with status 1 if there was any drift, even if it was repaired. The audit continues"
                + " in the node after Ctrl-C or --timeout.",
        footer = {
            "",
            "Examples:",
            "  likewise cluster audit",
            "  likewise cluster audit p1 p2",
            "  likewise cluster audit --proofs bots.txt.proofs",
            "  likewise cluster audit --json --admin http://127.0.0.1:7080 --admin http://127.0.0.1:7081"
        })
public final class AuditCommand extends ClientCommand {
    private static final int POSTS_MAX = 1_000;

    /** An audit may take days, but it ends when its node stops. */
    private static final Duration LONGEST_OUTAGE = Duration.ofMinutes(1);

    @Parameters(
            paramLabel = "POST",
            arity = "0..*",
            description = "The posts to audit, with their comments (default: all).")
    List<String> posts = new ArrayList<>();

    @Option(
            names = "--accept-loss",
            description = "On a node without peers, remove lost likes from the counts and lists that still show them.")
    boolean acceptLoss;

    @Mixin
    ProofAudit proofAudit;

    @Mixin
    AdminOptions admins;

    @Override
    protected int run(Output output) {
        if (proofAudit.isWanted() ? acceptLoss : proofAudit.scrub) {
            throw Failure.usage("audit: specify --scrub only with proofs, and --accept-loss only without them");
        }
        if (proofAudit.isWanted()) {
            if (!posts.isEmpty()) {
                throw Failure.usage("audit: specify posts or proofs, not both");
            }
            List<AdminClient> given = admins.clients();
            CellNodes cells = admins.discoverCells(given.get(0));
            announce(Stream.concat(given.stream(), cells.parts().stream().map(CellNodes.Part::node)), output);
            return proofAudit.run(given, cells, timeoutOr(Duration.ofHours(2)), output);
        }
        List<String> names = checkPosts(posts);
        if (names.size() > POSTS_MAX) {
            throw Failure.usage("audit: " + names.size() + " posts (expected: at most " + POSTS_MAX
                    + "): specify fewer, or none to audit all posts");
        }
        List<AdminClient> nodes = admins.clients();
        announce(nodes.stream(), output);
        List<NodeResponse<Audit>> audits = new ArrayList<>();
        nodes.forEach(node -> audits.add(node.startAudit(names, acceptLoss)));
        try {
            new Polling(shell.time(), timeoutOr(Polling.FOREVER), LONGEST_OUTAGE)
                    .until(Optional::isEmpty, () -> refresh(nodes, audits, output))
                    .ifPresent(slow -> {
                        throw Failure.rejected("the audit is still running: see " + slow.url() + "/v1/admin/audits/"
                                + slow.value().id() + ", or specify a longer --timeout");
                    });
        } finally {
            output.progress("");
        }
        return report(audits, output);
    }

    private void announce(Stream<AdminClient> nodes, Output output) {
        if (acceptLoss || proofAudit.scrub) {
            nodes.distinct().map(NodeNames::describe).forEach(output::target);
        }
    }

    /** Replaces the reports of the audits that are running, and returns one that still is. */
    private static Optional<NodeResponse<Audit>> refresh(
            List<AdminClient> nodes, List<NodeResponse<Audit>> audits, Output output) {
        output.progress(progress(audits));
        for (int i = 0; i < nodes.size(); i++) {
            if (isRunning(audits.get(i))) {
                audits.set(i, nodes.get(i).audit(audits.get(i).value().id()));
            }
        }
        return audits.stream().filter(AuditCommand::isRunning).findFirst();
    }

    private static boolean isRunning(NodeResponse<Audit> audit) {
        return audit.value().state() == AuditState.RUNNING;
    }

    private static String progress(List<NodeResponse<Audit>> audits) {
        List<String> parts = new ArrayList<>();
        for (NodeResponse<Audit> audit : audits) {
            AuditProgress progress = audit.value().progress();
            parts.add(audit.label() + ": " + progress.phase() + ", " + progress.shardsDone() + " of "
                    + Text.count(progress.shards(), "shard") + ", " + Text.count(progress.rows(), "row"));
        }
        return String.join("   ", parts);
    }

    private static int report(List<NodeResponse<Audit>> audits, Output output) {
        boolean clean = audits.stream().allMatch(audit -> audit.value().isClean());
        if (output.isJson()) {
            output.json(
                    new Result(clean, audits.stream().map(NodeNames::withOrigin).toList()));
        } else {
            print(audits, output);
        }
        for (NodeResponse<Audit> audit : audits) {
            Audit report = audit.value();
            if (report.state() != AuditState.DONE) {
                throw Failure.rejected("the audit at " + audit.label() + " "
                        + report.state().name().toLowerCase(Locale.ROOT) + " (" + report.detail()
                        + "): check the log of " + audit.url().getAuthority() + " and audit again");
            }
        }
        return clean ? ExitCode.OK : ExitCode.NO;
    }

    private record Result(boolean clean, List<ObjectNode> audits) {}

    /** Prints a row for each finding, then the reasons why some were not repaired, then a verdict for each node. */
    private static void print(List<NodeResponse<Audit>> audits, Output output) {
        boolean several = audits.size() > 1;
        Table table = new Table(several ? "NODE" : List.of(), "POST", "CHECK", "EXPECTED", "FOUND", "REPAIRED");
        Set<String> reasons = new LinkedHashSet<>();
        for (NodeResponse<Audit> audit : audits) {
            List<String> node = several ? List.of(audit.label()) : List.of();
            for (Finding finding : audit.value().drift()) {
                addRow(table, node, finding, finding.repaired() ? "yes" : "no", reasons);
            }
            for (Finding finding : audit.value().inFlight()) {
                addRow(table, node, finding, "in flight", reasons);
            }
        }
        if (!table.isEmpty() && !output.isQuiet()) {
            output.table(table);
            reasons.forEach(output::line);
        }
        audits.stream()
                .filter(audit -> audit.value().state() == AuditState.DONE)
                .forEach(audit -> output.verdict(audit.value().isClean(), verdict(audit)));
    }

    /** @param node empty in a table without a column for it */
    private static void addRow(Table table, List<String> node, Finding finding, String repaired, Set<String> reasons) {
        String check = finding.of().map(of -> of + ": ").orElse("") + what(finding);
        table.row(node, finding.post().orElse("-"), check, finding.expected(), finding.found(), repaired);
        if (!finding.detail().isEmpty()) {
            reasons.add("  " + Text.printable(kind(finding) + ": " + finding.detail()));
        }
    }

    private static String what(Finding finding) {
        return switch (finding.kind()) {
            case "own_entry", "foreign_entry", "derived_entry" -> counterEntry(finding);
            case "element_row_missing" ->
                "missing from the list of " + finding.user().orElse("?");
            case "element_row_stray" ->
                "stale entry in the list of " + finding.user().orElse("?");
            case "damaged_comment" -> "damaged";
            default -> finding.kind();
        };
    }

    private static String kind(Finding finding) {
        return switch (finding.kind()) {
            case "own_entry" -> "own counter entry";
            case "element_row_missing", "element_row_stray" -> "list";
            default -> what(finding);
        };
    }

    private static String counterEntry(Finding finding) {
        return "counter entry of " + finding.replica().orElse("?");
    }

    private static String verdict(NodeResponse<Audit> audit) {
        Audit report = audit.value();
        AuditTotals totals = report.totals();
        long registers =
                report.shards().stream().mapToLong(AuditedShard::registers).sum();
        long base = report.shards().stream().mapToLong(AuditedShard::baseLikes).sum();
        String read = Text.count(registers, "register") + " in "
                + Text.count(report.shards().size(), "shard")
                + (base == 0 ? "" : ", " + Text.count(base, "like") + " in base counts")
                + (totals.inFlight() == 0 ? "" : ", " + totals.inFlight() + " in flight");
        if (report.isClean()) {
            return audit.label() + " is clean: " + read;
        }
        String repaired = totals.repaired() == totals.drift()
                ? "all"
                : totals.repaired() == 0 ? "none" : Text.grouped(totals.repaired());
        return audit.label() + " has drift: " + Text.count(totals.drift(), "finding") + " in "
                + Text.count(totals.driftPosts(), "post") + ", " + repaired + " repaired (" + read + ")";
    }
}
