package dev.likewise.cli.command;

import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.Answer;
import dev.likewise.cli.client.CellNodes;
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
import dev.likewise.node.api.AuditReport.AuditedShard;
import dev.likewise.node.api.AuditReport.State;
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

/** {@code likewise audit}. */
@Command(
        name = "audit",
        description = "Checks that the columns, users' lists and counts of nodes match their stored likes. Exit"
                + " code 0 if they do, 1 if something was wrong, even if it was repaired.",
        footer = {
            "",
            "After Ctrl-C or --timeout the node continues the audit.",
            "",
            "Examples:",
            "  likewise audit",
            "  likewise audit p1 p2 --repair",
            "  likewise audit --receipts bots.txt.receipts",
            "  likewise audit --json --admin http://127.0.0.1:7080 --admin http://127.0.0.1:7081"
        })
public final class AuditCommand extends ClientCommand {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(50);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

    @Parameters(
            paramLabel = "POST",
            arity = "0..*",
            description = "The posts to audit, with their comments (default: all).")
    List<String> posts = new ArrayList<>();

    @Option(names = "--repair", description = "Repair the node's own columns and its users' lists.")
    boolean repair;

    @Mixin
    ReceiptAudit receipts;

    @Mixin
    AdminOptions admins;

    public AuditCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(Output output) {
        if (receipts.isWanted()) {
            if (!posts.isEmpty()) {
                throw Failure.usage("audit: give posts or receipts, not both");
            }
            List<AdminClient> given = admins.clients();
            CellNodes cells = admins.cellsAround(given.get(0));
            announce(Stream.concat(given.stream(), cells.parts().stream().map(CellNodes.Part::node)), output);
            return receipts.run(given, cells, repair, timeoutOr(Duration.ofHours(2)), output);
        }
        List<String> names = checkPosts(posts);
        if (names.size() > Audits.POSTS_MAX) {
            throw Failure.usage("audit: " + names.size() + " posts (expected: at most " + Audits.POSTS_MAX
                    + "): name fewer, or none for everything");
        }
        List<AdminClient> nodes = admins.clients();
        announce(nodes.stream(), output);
        List<Answer<AuditReport>> audits = new ArrayList<>();
        nodes.forEach(node -> audits.add(node.startAudit(names, repair)));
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
        if (repair) {
            nodes.distinct().map(AdminClient::describe).forEach(output::target);
        }
    }

    /** Asks for the reports until no audit runs. */
    private void await(List<AdminClient> nodes, List<Answer<AuditReport>> audits, Output output) {
        long start = shell.time().nanos();
        Duration pause = FIRST_PAUSE;
        while (audits.stream().anyMatch(AuditCommand::isRunning)) {
            giveUpIfTooLate(audits, start);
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

    private static boolean isRunning(Answer<AuditReport> audit) {
        return audit.value().state() == State.RUNNING;
    }

    private void giveUpIfTooLate(List<Answer<AuditReport>> audits, long start) {
        long waitedNanos = shell.time().nanos() - start;
        if (Thread.currentThread().isInterrupted() || (timeout != null && waitedNanos >= timeout.toNanos())) {
            Answer<AuditReport> slow =
                    audits.stream().filter(AuditCommand::isRunning).findFirst().orElseThrow();
            throw Failure.refused("the audit goes on: look at " + slow.url() + "/v1/admin/audits/"
                    + slow.value().id() + ", or give a longer --timeout");
        }
    }

    private static String progress(List<Answer<AuditReport>> audits) {
        List<String> parts = new ArrayList<>();
        for (Answer<AuditReport> audit : audits) {
            AuditReport.Progress progress = audit.value().progress();
            parts.add(audit.label() + ": " + progress.phase() + ", " + progress.shardsDone() + " of "
                    + Text.count(progress.shards(), "shard") + ", " + Text.count(progress.rows(), "row"));
        }
        return String.join("   ", parts);
    }

    private static int report(List<Answer<AuditReport>> audits, Output output) {
        boolean clean = audits.stream().allMatch(audit -> audit.value().isClean());
        if (output.isJson()) {
            output.json(json(audits, clean));
        } else {
            print(audits, output);
        }
        for (Answer<AuditReport> audit : audits) {
            AuditReport report = audit.value();
            if (report.state() != State.DONE) {
                throw Failure.refused("the audit at " + audit.label() + " "
                        + report.state().name().toLowerCase(Locale.ROOT) + " (" + report.detail()
                        + "): look into the log of " + audit.url().getAuthority() + " and audit again");
            }
        }
        return clean ? ExitCode.OK : ExitCode.NO;
    }

    private static Map<String, Object> json(List<Answer<AuditReport>> audits, boolean clean) {
        List<Map<String, Object>> all = new ArrayList<>();
        for (Answer<AuditReport> audit : audits) {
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

    /** A row for each finding, then the reasons why errors were not repaired, then a verdict for each node. */
    private static void print(List<Answer<AuditReport>> audits, Output output) {
        boolean several = audits.size() > 1;
        Table table = several
                ? new Table("NODE", "POST", "WHAT", "EXPECTED", "FOUND", "REPAIRED")
                : new Table("POST", "WHAT", "EXPECTED", "FOUND", "REPAIRED");
        Set<String> reasons = new LinkedHashSet<>();
        for (Answer<AuditReport> audit : audits) {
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
                .filter(audit -> audit.value().state() == State.DONE)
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
            case OWN_COLUMN, FOREIGN_COLUMN, DERIVED_COLUMN -> column(finding);
            case MEMBER_ROW_MISSING -> "missing in the list of " + finding.user();
            case MEMBER_ROW_STRAY -> "left over in the list of " + finding.user();
            case DAMAGED_COMMENT -> "damaged";
            case COUNT, UNREADABLE -> finding.kind().name().toLowerCase(Locale.ROOT);
        };
    }

    private static String kind(AuditFinding finding) {
        return switch (finding.kind()) {
            case OWN_COLUMN -> "own column";
            case MEMBER_ROW_MISSING, MEMBER_ROW_STRAY -> "list";
            default -> what(finding);
        };
    }

    private static String column(AuditFinding finding) {
        return "column of " + finding.replica().map(ReplicaId::toString).orElse("?");
    }

    private static String verdict(Answer<AuditReport> audit) {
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
