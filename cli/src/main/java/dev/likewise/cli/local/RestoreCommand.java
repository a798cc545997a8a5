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
import dev.likewise.node.runtime.disk.Loss;
import dev.likewise.node.runtime.disk.Restore;
import dev.likewise.node.runtime.disk.Restore.Restorable;
import dev.likewise.node.runtime.disk.Restore.Restored;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise restore}. */
@Command(
        name = "restore",
        description =
                "Restores a backup, or the data directory of a stopped node. The data becomes a new cluster, which"
                        + " cannot affect the original until 'likewise cluster join' merges them. Of a damaged data directory, it"
                        + " restores what is readable, fills the rest from BACKUP, and counts what is still lost before it changes"
                        + " anything. A failed or interrupted restore can be repeated.",
        footer = {
            "",
            "Examples:",
            "  likewise restore /var/backups/monday --data /srv/likewise",
            "  likewise restore s3://cold/backups/monday --data /var/lib/likewise/data --yes",
            "  likewise restore /srv/likewise /var/backups/monday --data /srv/likewise --dry-run"
        })
public final class RestoreCommand extends BaseCommand {
    @Parameters(
            index = "0",
            paramLabel = "SOURCE",
            description = "A backup, a data directory, or one of its quarantined stores. A backup is a directory or"
                    + " s3://BUCKET/PATH, which is downloaded into --data first.")
    String source;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "BACKUP",
            description = "A backup of the same cluster that fills what a damaged SOURCE has lost.")
    String backup;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            required = true,
            description = "The node's data directory. It must be empty or missing, unless it is or contains SOURCE; its"
                    + " store is then quarantined.")
    Path data;

    @Option(
            names = "--accept-loss",
            description = "Restore a damaged SOURCE although writes are lost. That can make private data visible.")
    boolean acceptLoss;

    @Mixin
    Confirmation confirmation;

    @Mixin
    ArchiveOptions s3 = new ArchiveOptions();

    @Mixin
    TrustOption trust;

    @Override
    protected int run(Output output) {
        String last = backup == null ? source : backup;
        boolean remote = last.contains("://");
        rejectUnless(remote, "without an s3:// backup", ArchiveOptions.names());
        rejectUnless(remote, "without an s3:// backup", "--ca-file");
        Optional<Restore> damaged = Optional.ofNullable(backup).map(any -> new Restore(Path.of(source), data));
        if (damaged.flatMap(restore -> restore.preview().cluster()).isPresent()) {
            throw Failure.usage("SOURCE and BACKUP are both backups: restore each on its own node, and merge them with"
                    + " 'likewise cluster join'");
        }
        if (!remote) {
            return restore(damaged, Path.of(last), output);
        }
        try (ArchiveStorage storage = s3.open(BackupCommand.LOCATION, last, trust.read(shell), shell.environment())) {
            BackupLocation location = new BackupLocation(storage);
            List<String> files = location.files();
            Path download = damaged.map(restore -> restore.downloadDirectory())
                    .orElseGet(() -> Restore.downloadDirectory(data));
            try {
                Trees.remove(download);
                for (String file : files) {
                    output.progress("downloading " + file);
                    location.download(file, download);
                }
                return restore(damaged, download, output);
            } catch (IOException e) {
                throw Failure.usage(
                        "cannot download " + last + " into " + data + " (" + Trees.reason(e)
                                + "): check the connection, and that the disk has room for twice the backup",
                        e);
            } finally {
                Trees.remove(download);
            }
        } catch (IOException e) {
            throw ArchiveOptions.unusable(BackupCommand.LOCATION, last, e);
        }
    }

    /**
     * @param damaged the restore of SOURCE, if a BACKUP follows it
     * @param last the directory of the last argument
     */
    private int restore(Optional<Restore> damaged, Path last, Output output) {
        Restore restore = damaged.orElseGet(() -> new Restore(last, data));
        Restorable restorable = restore.preview();
        output.target(restorable.cluster().map(name -> "cluster " + name + ", ").orElse("") + "node "
                + restorable.replica().fullName() + " in " + data.toAbsolutePath());
        if (confirmation.isDryRun() && restorable.cluster().isPresent()) {
            Restore.requireIntact(last);
        }
        restore.run(damaged.map(any -> last), loss -> confirm(output, restorable, loss))
                .ifPresent(restored -> print(output, restored));
        return ExitCode.OK;
    }

    private boolean confirm(Output output, Restorable restorable, Loss loss) {
        if (confirmation.isDryRun()) {
            print(output, restorable, loss);
            return false;
        }
        if (!loss.isNone() && !acceptLoss) {
            throw Failure.usage("nothing was restored, because it would lose " + loss + ". Lost hidden counts, blocks,"
                    + " erasures and moderation make private data visible. To fill the loss, add "
                    + (backup == null ? "the newest backup after SOURCE" : "a newer BACKUP instead")
                    + ". To continue without these writes, add --accept-loss");
        }
        confirmation.require(shell, describe(restorable, loss), "yes", "nothing was restored");
        return true;
    }

    private String describe(Restorable restorable, Loss loss) {
        return "would restore " + restorable.replica() + " as of " + restorable.at() + " into "
                + Text.printable(data.toString()) + ": " + Text.bytes(restorable.bytes())
                + "; it starts a new cluster"
                + (loss.isNone() && restorable.cluster().isPresent()
                        ? ""
                        : ", and loses " + (loss.isNone() ? "nothing" : loss))
                + ".";
    }

    private void print(Output output, Restorable restorable, Loss loss) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("replica", restorable.replica().toString());
        json.put("at", restorable.at().toString());
        json.put("bytes", restorable.bytes());
        json.put("data", data.toString());
        json.put("loss", json(loss));
        json.put("dry_run", true);
        output.result(json, describe(restorable, loss));
    }

    private Map<String, Object> json(Restored restored) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("cluster", restored.cluster());
        json.put("replica", restored.replica().toString());
        json.put("at", restored.at().toString());
        json.put("bytes", restored.bytes());
        json.put("data", data.toString());
        json.put("cluster_id", restored.clusterId().toString());
        json.put("loss", json(restored.loss()));
        return json;
    }

    private static Map<String, Object> json(Loss loss) {
        return Map.of("counted", loss.counted(), "uncounted", loss.uncounted());
    }

    private void print(Output output, Restored restored) {
        if (output.isJson()) {
            output.json(json(restored));
            return;
        }
        output.line("restored " + restored.replica() + " of cluster " + restored.cluster() + " as of " + restored.at()
                + " into " + Text.printable(data.toString()) + ": " + Text.bytes(restored.bytes())
                + (restored.loss().isNone() ? "" : "; lost " + restored.loss()));
        output.note("Start the node " + restored.replica().fullName()
                + " with this directory: it is the only member of the new cluster " + restored.clusterId()
                + ". To merge it into a running cluster, then run 'likewise cluster join' on it.");
    }
}
