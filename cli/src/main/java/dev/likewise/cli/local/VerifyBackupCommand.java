package dev.likewise.cli.local;

import dev.likewise.cli.backup.BackupCommand;
import dev.likewise.cli.backup.BackupLocation;
import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.base.TrustOption;
import dev.likewise.cli.consumer.archive.ArchiveOptions;
import dev.likewise.cli.consumer.archive.ArchiveStorage;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Text;
import dev.likewise.common.CheckedText;
import dev.likewise.node.runtime.disk.BackupFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
            "  likewise backup verify s3://cold/backups/monday --json"
        })
public final class VerifyBackupCommand extends BaseCommand {
    @Parameters(
            paramLabel = "BACKUP",
            description = "The directory of a backup or of a quarantined store, or s3://BUCKET/PATH.")
    String source;

    @Mixin
    ArchiveOptions s3 = new ArchiveOptions();

    @Mixin
    TrustOption trust;

    @Override
    protected int run(Output output) {
        boolean remote = source.contains("://");
        rejectUnless(remote, "without an s3:// backup", ArchiveOptions.names());
        rejectUnless(remote, "without an s3:// backup", "--ca-file");
        List<String> damage = remote ? damageInBucket() : BackupFiles.verify(Path.of(source));
        boolean intact = damage.isEmpty();
        if (output.isJson()) {
            output.json(new TreeMap<>(Map.of("path", source, "intact", intact, "damage", damage)));
        } else {
            damage.forEach(file -> output.line(Text.printable(file)));
            output.verdict(
                    intact,
                    Text.printable(source)
                            + (intact ? " is intact" : " is damaged: make a new backup, or use another one"));
        }
        return intact ? ExitCode.OK : ExitCode.NO;
    }

    /** Needs no disk. The node has verified the store from which it computed the sums. */
    private List<String> damageInBucket() {
        try (ArchiveStorage storage = s3.open(BackupCommand.LOCATION, source, trust.read(shell), shell.environment())) {
            BackupLocation location = new BackupLocation(storage);
            List<String> present = location.files();
            List<String> damaged = new ArrayList<>();
            if (storage.read(BackupLocation.MANIFEST)
                    .flatMap(CheckedText::decode)
                    .isEmpty()) {
                damaged.add(BackupLocation.MANIFEST);
            }
            List<String> sums = storage.read(BackupLocation.SUMS)
                    .flatMap(CheckedText::decode)
                    .orElse(List.of());
            if (sums.isEmpty()) {
                damaged.add(BackupLocation.SUMS);
            }
            for (String line : sums) {
                String[] sumAndName = line.split(" +", 2);
                if (!location.sha256(sumAndName[1]).equals(Optional.of(sumAndName[0]))) {
                    damaged.add(sumAndName[1]);
                }
            }
            return damaged.stream()
                    .map(name ->
                            storage + name + (present.contains(name) ? " does not match its checksum" : " is missing"))
                    .toList();
        } catch (IOException e) {
            throw ArchiveOptions.unusable(BackupCommand.LOCATION, source, e);
        }
    }
}
