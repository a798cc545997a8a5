package dev.likewise.cli.local;

import dev.likewise.cli.backup.BackupCommand;
import dev.likewise.cli.backup.BackupLocation;
import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.base.Confirmation;
import dev.likewise.cli.base.TrustOption;
import dev.likewise.cli.consumer.archive.ArchiveOptions;
import dev.likewise.cli.consumer.archive.ArchiveStorage;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Text;
import dev.likewise.common.Trees;
import dev.likewise.node.runtime.disk.Restore;
import dev.likewise.node.runtime.disk.Restore.Restorable;
import dev.likewise.node.runtime.disk.Restore.Restored;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise restore}. */
@Command(
        name = "restore",
        description = "Restores a backup into a data directory where no node runs. The data becomes a new"
                + " cluster, which cannot affect the one that made the backup until 'likewise cluster join' merges them. The copy is verified,"
                + " and a failed or interrupted restore can be repeated.",
        footer = {
            "",
            "Examples:",
            "  likewise restore /var/backups/monday --data /srv/likewise",
            "  likewise restore s3://cold/backups/monday --data /var/lib/likewise/data --yes"
        })
public final class RestoreCommand extends BaseCommand {
    @Parameters(
            paramLabel = "BACKUP",
            description =
                    "The directory of a backup, or s3://BUCKET/PATH, which is downloaded into --data first. A location"
                            + " above the backups lists them. If all members wait for each other, it can also be a quarantined"
                            + " store: DIR/quarantined/INCARNATION.")
    String source;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            required = true,
            description = "The node's data directory; it must be empty or missing.")
    Path data;

    @Mixin
    Confirmation confirmation;

    @Mixin
    ArchiveOptions s3 = new ArchiveOptions();

    @Mixin
    TrustOption trust;

    @Override
    protected int run(Output output) {
        boolean remote = source.contains("://");
        rejectUnless(remote, "without an s3:// backup", ArchiveOptions.names());
        rejectUnless(remote, "without an s3:// backup", "--ca-file");
        if (!remote) {
            return restore(Path.of(source), output);
        }
        try (ArchiveStorage storage = s3.open(BackupCommand.LOCATION, source, trust.read(shell), shell.environment())) {
            BackupLocation location = new BackupLocation(storage);
            List<String> files = location.files();
            Path download = Restore.downloadDirectory(data);
            try {
                Trees.remove(download);
                for (String file : files) {
                    output.progress("downloading " + file);
                    location.download(file, download);
                }
                return restore(download, output);
            } catch (IOException e) {
                throw Failure.usage(
                        "cannot download " + source + " into " + data + " (" + Trees.reason(e)
                                + "): check the connection, and that the disk has room for twice the backup",
                        e);
            } finally {
                Trees.remove(download);
            }
        } catch (IOException e) {
            throw ArchiveOptions.unusable(BackupCommand.LOCATION, source, e);
        }
    }

    private int restore(Path backup, Output output) {
        Restore restore = new Restore(backup, data);
        Restorable restorable = restore.preview();
        output.target(restorable.cluster().map(name -> "cluster " + name + ", ").orElse("") + "node "
                + restorable.replica().fullName() + " in " + data.toAbsolutePath());
        if (confirmation.isDryRun()) {
            Restore.requireIntact(backup);
            print(output, restorable);
            return ExitCode.OK;
        }
        confirmation.require(shell, describe(restorable), "yes", "nothing was restored");
        Restored restored = restore.run();
        if (output.isJson()) {
            output.json(json(restored));
        } else {
            print(output, restored);
        }
        return ExitCode.OK;
    }

    private String describe(Restorable restorable) {
        return "would restore " + restorable.replica() + " as of " + restorable.at() + " into "
                + Text.printable(data.toString()) + ": " + Text.bytes(restorable.bytes())
                + "; it starts a new cluster.";
    }

    private void print(Output output, Restorable restorable) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("replica", restorable.replica().toString());
        json.put("at", restorable.at().toString());
        json.put("bytes", restorable.bytes());
        json.put("data", data.toString());
        json.put("dry_run", true);
        output.result(json, describe(restorable));
    }

    private Map<String, Object> json(Restored restored) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("cluster", restored.cluster());
        json.put("replica", restored.replica().toString());
        json.put("at", restored.at().toString());
        json.put("bytes", restored.bytes());
        json.put("data", data.toString());
        json.put("cluster_id", restored.clusterId().toString());
        return json;
    }

    private void print(Output output, Restored restored) {
        output.line("restored " + restored.replica() + " of cluster " + restored.cluster() + " as of " + restored.at()
                + " into " + Text.printable(data.toString()) + ": " + Text.bytes(restored.bytes()));
        output.note("Start the node " + restored.replica().fullName()
                + " with this directory: it is the only member of the new cluster " + restored.clusterId()
                + ". To merge it into a running cluster, then run 'likewise cluster join' on it.");
    }
}
