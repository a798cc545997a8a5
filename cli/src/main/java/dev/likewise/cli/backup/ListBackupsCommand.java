package dev.likewise.cli.backup;

import dev.likewise.cli.backup.StoredBackup.State;
import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.base.TrustOption;
import dev.likewise.cli.consumer.archive.ArchiveOptions;
import dev.likewise.cli.consumer.archive.ArchiveStorage;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise backup list}. */
@Command(
        name = "list",
        description =
                "Lists the backups of all clusters in a location, oldest first, with the time, size, node and expiry"
                        + " of each. It needs no node and changes nothing.",
        footer = {
            "",
            "Examples:",
            "  likewise backup list /var/backups",
            "  likewise backup list s3://cold/backups --json"
        })
public final class ListBackupsCommand extends BaseCommand {
    @Parameters(paramLabel = "LOCATION", arity = "0..1", description = "A directory, or s3://BUCKET/PREFIX.")
    String location;

    @Option(names = "--to", paramLabel = "LOCATION", description = "The same as LOCATION.")
    String to;

    @Mixin
    ArchiveOptions s3 = new ArchiveOptions();

    @Mixin
    TrustOption trust;

    @Override
    protected int run(Output output) {
        if ((location == null) == (to == null)) {
            throw Failure.usage("LOCATION: " + (to == null ? "missing" : "given twice")
                    + " (expected: a directory or s3://BUCKET/PREFIX, once)");
        }
        String where = to == null ? location : to;
        boolean remote = where.contains("://");
        rejectUnless(remote, "without an s3:// location", ArchiveOptions.names());
        rejectUnless(remote, "without an s3:// location", "--ca-file");
        if (!remote && !ArchiveOptions.isArchive(where)) {
            throw Failure.usage("LOCATION: '" + where + "' (expected: an existing directory, or s3://BUCKET/PREFIX)");
        }
        try (ArchiveStorage storage = s3.open(BackupCommand.LOCATION, where, trust.read(shell), shell.environment())) {
            BackupLocation backups = new BackupLocation(storage);
            print(
                    backups.list("").stream()
                            .sorted(Comparator.comparing(backup -> backup.at().orElse(Instant.MIN)))
                            .map(backup -> backup.withPath(backups.address(backup.path())))
                            .toList(),
                    where,
                    output);
            return ExitCode.OK;
        } catch (IOException e) {
            throw ArchiveOptions.unusable(BackupCommand.LOCATION, where, e);
        }
    }

    private static void print(List<StoredBackup> backups, String where, Output output) {
        if (output.isJson() || backups.isEmpty()) {
            output.result(Map.of("backups", backups), "no backups in " + Text.printable(where));
            return;
        }
        Table table = new Table("TIME", "SIZE", "NODE", "EXPIRES", "BACKUP");
        for (StoredBackup backup : backups) {
            table.row(
                    seconds(backup.at()).orElse(backup.state().name().toLowerCase(Locale.ROOT)),
                    Text.bytes(backup.bytes()),
                    backup.node().orElse("-"),
                    seconds(backup.expires()).orElse(backup.state() == State.COMPLETE ? "never" : "unknown"),
                    backup.path());
        }
        // The addresses are there to be copied, so they are not truncated to the terminal's width.
        table.lines(false, Integer.MAX_VALUE).forEach(output::line);
    }

    private static Optional<String> seconds(Optional<Instant> time) {
        return time.map(instant -> instant.truncatedTo(ChronoUnit.SECONDS).toString());
    }
}
