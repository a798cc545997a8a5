package dev.likewise.cli.local;

import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Text;
import dev.likewise.node.runtime.disk.BackupFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code likewise backup verify}. */
@Command(
        name = "verify",
        description = "Compares every file of a backup with its checksum, and names those that are damaged or missing."
                + " It needs no node and changes nothing. Exits with status 1 if the backup is damaged.",
        footer = {
            "",
            "Examples:",
            "  likewise backup verify /var/backups/monday",
            "  likewise backup verify /mnt/copied/monday --json"
        })
public final class VerifyBackupCommand extends BaseCommand {
    @Parameters(paramLabel = "DIR", description = "The directory of a backup or of a quarantined store.")
    Path dir;

    @Override
    protected int run(Output output) {
        List<String> damage = BackupFiles.verify(dir);
        boolean intact = damage.isEmpty();
        if (output.isJson()) {
            output.json(new TreeMap<>(Map.of("path", dir.toString(), "intact", intact, "damage", damage)));
        } else {
            damage.forEach(file -> output.line(Text.printable(file)));
            output.verdict(
                    intact,
                    Text.printable(dir.toString())
                            + (intact ? " is intact" : " is damaged: make a new backup, or use another one"));
        }
        return intact ? ExitCode.OK : ExitCode.NO;
    }
}
