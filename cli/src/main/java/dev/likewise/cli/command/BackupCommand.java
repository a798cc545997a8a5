package dev.likewise.cli.command;

import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.Confirmation;
import dev.likewise.cli.client.Unreachable;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.Admin.Backup;
import dev.likewise.client.AdminClient;
import dev.likewise.client.NodeResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code likewise backup}. */
@Command(
        name = "backup",
        description = "Copies a running node's store into a new directory in its backup-dir. The copy includes all"
                + " taps acknowledged so far, and is the input of 'likewise restore'. The copy shares no files with"
                + " the store, and is verified before it counts as a success. If the node has generated a"
                + " visitor.key, the backup includes that secret.",
        footer = {
            "",
            "The command waits for the backup. After Ctrl-C or --timeout the node continues it.",
            "",
            "Examples:",
            "  likewise backup us-2026-11-29 --dry-run",
            "  likewise backup eu-2026-11-29 --yes --json --admin http://127.0.0.1:7081",
            "  likewise backup verify /var/backups/eu-2026-11-29"
        })
public final class BackupCommand extends ClientCommand {
    private static final Duration NO_TIMEOUT = Duration.ofDays(20);

    @Parameters(
            paramLabel = "NAME",
            arity = "0..1",
            description = "A new name for the backup and its directory: letters, digits, '.', '_' and '-'.")
    String name;

    @Mixin
    Confirmation confirmation;

    @Mixin
    AdminOptions admins;

    @Override
    protected int run(Output output) {
        // The parser would also demand a required parameter before the subcommand.
        if (name == null) {
            throw Failure.usage("NAME is missing: see 'likewise backup --help'");
        }
        if (name.contains("/")) {
            throw Failure.usage("NAME: '" + Text.printable(name)
                    + "' (expected: a name without a path; backups are made in the node's own backup-dir)");
        }
        AdminClient node = admins.onlyClient("backup queries one node");
        // This first request has a short timeout to detect an unreachable node quickly, whereas the backup has none.
        String replica = node.status().value().replica();
        String backupRoot = backupDir(node);
        String description = "would back up the store of " + replica + " to " + Text.printable(name) + ", in "
                + Text.printable(backupRoot) + " on its machine.";
        if (confirmation.isDryRun()) {
            output.result(new Preview(replica, name, backupRoot, true), description);
        } else {
            confirmation.require(shell, description, "yes", "nothing was backed up");
            report(output, backUp(node));
        }
        return ExitCode.OK;
    }

    private static String backupDir(AdminClient node) {
        return node.setting("backup-dir")
                .value()
                .orElseThrow(
                        () -> Failure.rejected("the node has no backup directory: start it with --backup-dir DIR"));
    }

    private record Preview(String replica, String name, String backupDir, boolean dryRun) {}

    NodeResponse<Backup> backUp(AdminClient node) {
        try {
            return node.withTimeout(timeoutOr(NO_TIMEOUT)).backUp(name);
        } catch (Unreachable e) {
            if (e.getCause() instanceof HttpTimeoutException) {
                throw Failure.rejected("the backup is still running, and is complete when its directory '"
                        + Text.printable(name) + "' contains a file named 'backup'; or specify a longer --timeout");
            }
            throw e;
        }
    }

    private static void report(Output output, NodeResponse<Backup> made) {
        if (output.isJson()) {
            output.json(made.body());
        } else {
            Backup backup = made.value();
            output.line("backup of " + backup.replica() + " as of " + Text.time(backup.at()) + " in "
                    + Text.printable(backup.path()) + ": " + Text.bytes(backup.bytes()));
        }
    }
}
