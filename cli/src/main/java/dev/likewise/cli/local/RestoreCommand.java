package dev.likewise.cli.local;

import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.base.Confirmation;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Text;
import dev.likewise.node.runtime.disk.Restore;
import dev.likewise.node.runtime.disk.Restore.Restorable;
import dev.likewise.node.runtime.disk.Restore.Restored;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise restore}. */
@Command(
        name = "restore",
        description = "Restores a backup into a data directory where no node runs. The node then starts as a new"
                + " replica and retires the backup's replica. It fetches the cluster's data and recovers the"
                + " taps that only the backup has. An interrupted restore can be repeated.",
        footer = {
            "",
            "Examples:",
            "  likewise restore eu-2026-11-29 --backup-dir /var/backups --data /var/lib/likewise/data --dry-run",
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
            description = "Use this if all other nodes are lost. It retires them permanently, so the node keeps the"
                    + " backup's data and does not wait for them.")
    boolean onlyMember;

    @Mixin
    Confirmation confirmation;

    public RestoreCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(Output output) {
        rejectUnless(!source.contains("/"), "if the backup is given as a directory", "--backup-dir");
        Path backup = backup();
        Restorable restorable = new Restore(backup, data, false).preview();
        output.target(restorable.cluster().map(name -> "cluster " + name + ", ").orElse("") + "node "
                + restorable.replica().fullName() + " in " + data.toAbsolutePath());
        if (confirmation.isDryRun()) {
            print(output, restorable);
            return ExitCode.OK;
        }
        confirmation.require(shell, describe(restorable), "yes", "nothing was restored");
        Restored restored = new Restore(backup, data, onlyMember).run();
        if (output.isJson()) {
            output.json(json(restored));
        } else {
            print(output, restored);
        }
        return ExitCode.OK;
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
                + "; its node continues as a new replica"
                + (onlyMember ? ", and all other members are retired permanently." : ".");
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
        json.put("retired", retired(restored));
        return json;
    }

    private static List<String> retired(Restored restored) {
        return restored.retired().stream().map(Object::toString).collect(Collectors.toList());
    }

    private void print(Output output, Restored restored) {
        output.line("restored " + restored.replica() + " of cluster " + restored.cluster() + " as of " + restored.at()
                + " into " + Text.printable(data.toString()) + ": " + Text.bytes(restored.bytes()));
        if (!restored.retired().isEmpty()) {
            output.line("retired " + String.join(", ", retired(restored)));
        }
        output.note("Start the node " + restored.replica().fullName() + " with this directory: "
                + (onlyMember
                        ? "it continues as a new replica, with this data."
                        : "it continues as a new replica, joins the others and recovers what only the backup has."));
    }
}
