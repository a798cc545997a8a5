package dev.likewise.cli.local;

import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.base.Confirmation;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.runtime.disk.QuarantinedStore;
import dev.likewise.node.runtime.disk.QuarantinedStore.RecoveryReport;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise salvage}. */
@Command(
        name = "salvage",
        description = "Lists the stores that a node quarantined when it re-bootstrapped: replica, reason, size and"
                + " recovered taps. The node may be running. It deletes those that are undamaged and fully recovered"
                + " by itself.",
        footer = {
            "",
            "Examples:",
            "  likewise salvage /var/lib/likewise/data",
            "  likewise salvage /var/lib/likewise/data --json",
            "  likewise salvage /var/lib/likewise/data --remove homq35v4xu1s4cjc1t34n3b --dry-run"
        })
public final class SalvageCommand extends BaseCommand {
    @Parameters(paramLabel = "DIR", arity = "0..1", description = "The node's data directory.")
    Path directory;

    @Option(names = "--data", paramLabel = "DIR", description = "The same as DIR.")
    Path data;

    @Option(
            names = "--remove",
            paramLabel = "INCARNATION",
            description = "Delete this store and its report permanently. Rejected until its taps are recovered, and if"
                    + " only it has some unlikes or erasures.")
    String remove;

    @Mixin
    Confirmation confirmation;

    @Override
    protected int run(Output output) {
        if ((directory == null) == (data == null)) {
            throw Failure.usage(
                    "DIR: " + (data == null ? "missing" : "given twice") + " (expected: a data directory, once)");
        }
        rejectUnless(remove != null, "without --remove", "--dry-run", "--yes");
        data = data == null ? directory : data;
        if (remove == null) {
            list(output, QuarantinedStore.all(data));
        } else {
            remove(output, QuarantinedStore.removable(data, remove));
        }
        return ExitCode.OK;
    }

    private void list(Output output, List<QuarantinedStore> all) {
        if (output.isJson()) {
            output.json(Map.of("quarantined", all.stream().map(this::json).toList()));
            return;
        }
        if (all.isEmpty()) {
            output.line("no quarantined stores in " + Text.printable(data.toString()));
            return;
        }
        Table table = new Table("INCARNATION", "REPLICA", "SIZE", "RECOVERED", "REASON");
        all.forEach(one -> table.row(
                one.incarnation(),
                one.replica().map(ReplicaId::fullName).orElse("?"),
                Text.bytes(one.bytes()),
                recoveryState(one),
                one.reason().isEmpty() ? "?" : one.reason()));
        output.table(table);
        all.stream()
                .flatMap(one -> one.report().stream())
                .forEach(report ->
                        output.note("Report of " + report.file().getParent().getFileName() + ": "
                                + Text.printable(report.file().toString())));
        all.stream()
                .flatMap(one -> one.report().stream())
                .filter(report -> report.unreplicated() > 0)
                .forEach(report -> output.note("To accept the unreplicated writes, although users may have removed"
                        + " some of them: likewise import --force "
                        + Text.printable(report.unreplicatedFile().toString())));
    }

    private static String recoveryState(QuarantinedStore one) {
        return switch (one.recovery()) {
            case NOT_YET -> "not yet";
            case UNKNOWN -> "?";
            case DONE -> one.report().map(SalvageCommand::describe).orElse("yes");
        };
    }

    private static String describe(RecoveryReport report) {
        return Text.count(report.recovered(), "write")
                + ifAny(report.superseded(), "superseded")
                + ifAny(report.withheld(), "withheld")
                + ifAny(report.unreplicated(), "unreplicated")
                + ifAny(report.unverifiedDeltas(), "unverified")
                + ifAny(report.skipped(), "skipped")
                + ifAny(report.lost(), "lost");
    }

    private static String ifAny(long count, String outcome) {
        return count == 0 ? "" : ", " + Text.grouped(count) + " " + outcome;
    }

    private Map<String, Object> json(QuarantinedStore one) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("incarnation", one.incarnation());
        json.put("replica", one.replica());
        json.put("why", one.reason());
        json.put("bytes", one.bytes());
        json.put("recovery", one.recovery());
        json.put("report", one.report());
        return json;
    }

    private void remove(Output output, QuarantinedStore one) {
        output.target("the store of " + name(one) + " that is quarantined in " + data.toAbsolutePath());
        if (confirmation.isDryRun()) {
            printDryRun(output, one);
            return;
        }
        confirmation.require(shell, describe(one), one.incarnation(), "nothing was removed");
        QuarantinedStore.remove(data, one.incarnation());
        Map<String, Object> json = json(one);
        json.put("removed", true);
        output.result(json, "removed " + name(one) + ": " + Text.bytes(one.bytes()));
    }

    private static String name(QuarantinedStore one) {
        return one.replica().map(Object::toString).orElse(one.incarnation());
    }

    private static String describe(QuarantinedStore one) {
        return "would remove the quarantined store of " + name(one) + " (" + Text.bytes(one.bytes()) + ", recovered: "
                + recoveryState(one) + "), with its report, permanently.";
    }

    private void printDryRun(Output output, QuarantinedStore one) {
        Map<String, Object> json = json(one);
        json.put("dry_run", true);
        output.result(json, describe(one));
    }
}
