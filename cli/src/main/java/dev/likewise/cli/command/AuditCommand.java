package dev.likewise.cli.command;

import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.CellNodes;
import dev.likewise.cli.client.NodeResponse;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.AuditReport;
import dev.likewise.node.api.AuditReport.AuditFinding;
import dev.likewise.node.api.AuditReport.AuditState;
import dev.likewise.node.api.AuditReport.AuditedShard;
import dev.likewise.node.api.Audits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
                + " in the node if you interrupt the command.",
        footer = {
            "",
            "After Ctrl-C or --timeout the node continues the audit.",
            "",
            "Examples:",
            "  likewise cluster audit",
            "  likewise cluster audit p1 p2",
            "  likewise cluster audit --proofs bots.txt.proofs",
            "  likewise cluster audit --json --admin http://127.0.0.1:7080 --admin http://127.0.0.1:7081"
        })
public final class AuditCommand extends ClientCommand {
    private static final Duration NO_TIMEOUT = Duration.ofNanos(Long.MAX_VALUE);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(50);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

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

    public AuditCommand(Shell shell) {
        super(shell);
    }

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
        if (names.size() > Audits.POSTS_MAX) {
            throw Failure.usage("audit: " + names.size() + " posts (expected: at most " + Audits.POSTS_MAX
                    + "): specify fewer, or none to audit all posts");
        }
        List<AdminClient> nodes = admins.clients();
        announce(nodes.stream(), output);
        List<NodeResponse<AuditReport>> audits = new ArrayList<>();
        nodes.forEach(node -> audits.add(node.startAudit(names, acceptLoss)));
        try {
            await(nodes, audits, output);
        } finally {
            if (output.progressWanted()) {
                output.progress("");
            }
        }
        return report(audits, output);
    }

    private void announce(Stream<AdminClient> nodes, Output output) {
        if (acceptLoss || proofAudit.scrub) {
            nodes.distinct().map(AdminClient::describe).forEach(output::target);
        }
    }

    /** Polls the reports until all audits have ended. */
    private void await(List<AdminClient> nodes, List<NodeResponse<AuditReport>> audits, Output output) {
        long start = shell.time().nanos();
        Duration pause = FIRST_PAUSE;
        while (audits.stream().anyMatch(AuditCommand::isRunning)) {
            failIfTimedOut(audits, start);
            if (output.progressWanted()) {
                output.progress(progress(audits));
            }
            shell.time().pause(pause);
            pause = pause.multipliedBy(2).compareTo(LONGEST_PAUSE) < 0 ? pause.multipliedBy(2) : LONGEST_PAUSE;
            for (int i = 0; i < nodes.size(); i++) {
                if (isRunning(audits.get(i))) {
                    audits.set(i, nodes.get(i).audit(audits.get(i).value().id()));
                }
            }
        }
    }

    private static boolean isRunning(NodeResponse<AuditReport> audit) {
        return audit.value().state() == AuditState.RUNNING;
    }

    private void failIfTimedOut(List<NodeResponse<AuditReport>> audits, long start) {
        long waitedNanos = shell.time().nanos() - start;
        if (Thread.currentThread().isInterrupted()
                || waitedNanos >= timeoutOr(NO_TIMEOUT).toNanos()) {
            NodeResponse<AuditReport> slow =
                    audits.stream().filter(AuditCommand::isRunning).findFirst().orElseThrow();
            throw Failure.refused("the audit is still running: see " + slow.url() + "/v1/admin/audits/"
                    + slow.value().id() + ", or specify a longer --timeout");
        }
    }

    private static String progress(List<NodeResponse<AuditReport>> audits) {
        List<String> parts = new ArrayList<>();
        for (NodeResponse<AuditReport> audit : audits) {
            AuditReport.AuditProgress progress = audit.value().progress();
            parts.add(audit.label() + ": " + progress.phase() + ", " + progress.shardsDone() + " of "
                    + Text.count(progress.shards(), "shard") + ", " + Text.count(progress.rows(), "row"));
        }
        return String.join("   ", parts);
    }

    private static int report(List<NodeResponse<AuditReport>> audits, Output output) {
        boolean clean = audits.stream().allMatch(audit -> audit.value().isClean());
        if (output.isJson()) {
            output.json(json(audits, clean));
        } else {
            print(audits, output);
        }
        for (NodeResponse<AuditReport> audit : audits) {
            AuditReport report = audit.value();
            if (report.state() != AuditState.DONE) {
                throw Failure.refused("the audit at " + audit.label() + " "
                        + report.state().name().toLowerCase(Locale.ROOT) + " (" + report.detail()
                        + "): check the log of " + audit.url().getAuthority() + " and audit again");
            }
        }
        return clean ? ExitCode.OK : ExitCode.NO;
    }

    private static Map<String, Object> json(List<NodeResponse<AuditReport>> audits, boolean clean) {
        List<Map<String, Object>> all = new ArrayList<>();
        for (NodeResponse<AuditReport> audit : audits) {
            Map<String, Object> one = new LinkedHashMap<>();
            one.put("region", audit.region());
            one.put("node", audit.node());
            one.putAll(audit.body().members());
            all.add(one);
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("clean", clean);
        json.put("audits", all);
        return json;
    }

    /** Prints a row for each finding, then the reasons why some were not repaired, then a verdict for each node. */
    private static void print(List<NodeResponse<AuditReport>> audits, Output output) {
        boolean several = audits.size() > 1;
        Table table = several
                ? new Table("NODE", "POST", "CHECK", "EXPECTED", "FOUND", "REPAIRED")
                : new Table("POST", "CHECK", "EXPECTED", "FOUND", "REPAIRED");
        Set<String> reasons = new LinkedHashSet<>();
        for (NodeResponse<AuditReport> audit : audits) {
            String node = several ? audit.label() : "";
            for (AuditFinding finding : audit.value().drift()) {
                addRow(table, node, finding, finding.repaired() ? "yes" : "no", reasons);
            }
            for (AuditFinding finding : audit.value().inFlight()) {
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
    private static void addRow(Table table, String node, AuditFinding finding, String repaired, Set<String> reasons) {
        List<Object> cells = new ArrayList<>();
        if (!node.isEmpty()) {
            cells.add(node);
        }
        cells.add(finding.post().map(Subject::id).orElse("-"));
        cells.add(finding.of().isEmpty() ? what(finding) : finding.of() + ": " + what(finding));
        cells.add(finding.expected());
        cells.add(finding.found());
        cells.add(repaired);
        table.row(cells);
        if (!finding.detail().isEmpty()) {
            reasons.add("  " + Text.printable(kind(finding) + ": " + finding.detail()));
        }
    }

    private static String what(AuditFinding finding) {
        return switch (finding.kind()) {
            case OWN_ENTRY, FOREIGN_ENTRY, DERIVED_ENTRY -> counterEntry(finding);
            case ELEMENT_ROW_MISSING -> "missing from the list of " + finding.user();
            case ELEMENT_ROW_STRAY -> "stale entry in the list of " + finding.user();
            case DAMAGED_COMMENT -> "damaged";
            case COUNT, UNREADABLE -> finding.kind().name().toLowerCase(Locale.ROOT);
        };
    }

    private static String kind(AuditFinding finding) {
        return switch (finding.kind()) {
            case OWN_ENTRY -> "own counter entry";
            case ELEMENT_ROW_MISSING, ELEMENT_ROW_STRAY -> "list";
            default -> what(finding);
        };
    }

    private static String counterEntry(AuditFinding finding) {
        return "counter entry of " + finding.replica().map(ReplicaId::toString).orElse("?");
    }

    private static String verdict(NodeResponse<AuditReport> audit) {
        AuditReport report = audit.value();
        AuditReport.Totals totals = report.totals();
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
