package dev.likewise.cli.local;

import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.base.Confirmation;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Text;
import dev.likewise.crdt.ClusterId;
import dev.likewise.node.runtime.disk.Restore;
import dev.likewise.node.runtime.disk.Restore.Restorable;
import dev.likewise.node.runtime.disk.Restore.Restored;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise restore}. */
@Command(
        name = "restore",
        description = "Restores a backup into a data directory where no node runs. Use --only-member"
                + " to test a backup or to rebuild a lost cluster, and --join to replace one lost node. The copy is verified,"
                + " and a failed or interrupted restore can be repeated.",
        footer = {
            "",
            "Examples:",
            "  likewise restore monday --backup-dir /var/backups --data /srv/likewise --join 5f0c2a9e41d7b863",
            "  likewise restore /mnt/copied/eu-2026-11-29 --data /var/lib/likewise/data --only-member --yes"
        })
public final class RestoreCommand extends BaseCommand {
    private static final String BACKUP_DIR_VARIABLE = "LIKEWISE_BACKUP_DIR";

    @Parameters(
            paramLabel = "NAME|DIR",
            description = "The name of a backup in --backup-dir, or the directory of a backup. A value with '/' is a"
                    + " directory. If all members wait for each other, it can also be a quarantined store:"
                    + " DIR/quarantined/INCARNATION.")
    String source;

    @Option(
            names = "--backup-dir",
            paramLabel = "DIR",
            description = "The node's directory for backups. Default: LIKEWISE_BACKUP_DIR, else the current directory.")
    Path backupDir;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            required = true,
            description = "The node's data directory; it must be empty or missing.")
    Path data;

    @Option(
            names = "--only-member",
            description = "Start a new cluster with the backup's data. It gets a new id, so it cannot affect the"
                    + " cluster that made the backup.")
    boolean onlyMember;

    @Option(
            names = "--join",
            paramLabel = "CLUSTER_ID",
            description = "Replace the backup's node in a running cluster, whose id 'likewise status' shows. The node"
                    + " copies that cluster's data and adds the taps that only the backup has.")
    String join;

    @Mixin
    Confirmation confirmation;

    @Override
    protected int run(Output output) {
        rejectUnless(!source.contains("/"), "if the backup is given as a directory", "--backup-dir");
        Path backup = backup();
        Restore restore = new Restore(backup, data, Optional.ofNullable(join).map(RestoreCommand::clusterId));
        Restorable restorable = restore.preview();
        if (onlyMember == (join != null)) {
            throw Failure.usage("specify either --only-member, to start a new cluster with this data, or --join "
                    + restorable.clusterId().map(ClusterId::toString).orElse("CLUSTER_ID")
                    + ", to replace the lost node " + restorable.replica().fullName() + " in its running cluster");
        }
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

    private static ClusterId clusterId(String text) {
        try {
            return ClusterId.parse(text);
        } catch (IllegalArgumentException e) {
            throw Failure.usage(e.getMessage());
        }
    }

    private Path backup() {
        Optional<Path> below = Optional.ofNullable(backupDir)
                .or(() -> Optional.ofNullable(shell.environment().get(BACKUP_DIR_VARIABLE))
                        .filter(text -> !text.isEmpty())
                        .map(Path::of));
        return source.contains("/") || below.isEmpty()
                ? Path.of(source)
                : below.get().resolve(source);
    }

    private String describe(Restorable restorable) {
        return "would restore " + restorable.replica() + " as of " + restorable.at() + " into "
                + Text.printable(data.toString()) + ": " + Text.bytes(restorable.bytes())
                + (onlyMember
                        ? "; it starts a new cluster."
                        : "; it replaces that node in cluster " + join
                                + restorable
                                        .clusterId()
                                        .filter(id -> !id.toString().equals(join))
                                        .map(id -> ", and adds the data of another cluster, " + id + ", to it.")
                                        .orElse("."));
    }

    private void print(Output output, Restorable restorable) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("replica", restorable.replica().toString());
        json.put("at", restorable.at().toString());
        json.put("bytes", restorable.bytes());
        json.put("data", data.toString());
        json.put("only_member", onlyMember);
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
        json.put("only_member", onlyMember);
        json.put("cluster_id", restored.clusterId().toString());
        return json;
    }

    private void print(Output output, Restored restored) {
        output.line("restored " + restored.replica() + " of cluster " + restored.cluster() + " as of " + restored.at()
                + " into " + Text.printable(data.toString()) + ": " + Text.bytes(restored.bytes()));
        output.note("Start the node " + restored.replica().fullName() + " with this directory: "
                + (onlyMember
                        ? "it is the only member of the new cluster " + restored.clusterId() + "."
                        : "it joins cluster " + join + " and recovers what only the backup has."));
    }
}
