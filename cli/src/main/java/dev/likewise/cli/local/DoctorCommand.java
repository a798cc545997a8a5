package dev.likewise.cli.local;

import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.UrlOption;
import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.node.api.NodeStatus;
import dev.likewise.node.runtime.disk.DataInspection;
import dev.likewise.node.runtime.disk.DataInspection.DirectoryMarker;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code likewise doctor}. */
@Command(
        name = "doctor",
        description = "Checks whether this machine can run a node: Java, ports, open files, clock and disk."
                + " --data also checks a data directory, and --admin shows a running node's warnings. Suggests"
                + " remedies. Exits with status 1 if it finds a problem.",
        footer = {
            "",
            "It changes nothing. To time syncs it writes and removes a small file. Without --data it uses the"
                    + " temporary directory, where dev and demo keep their data.",
            "",
            "Examples:",
            "  likewise doctor",
            "  likewise doctor --data /var/lib/likewise/data --url http://127.0.0.1:8081",
            "  likewise doctor --admin http://127.0.0.1:7080",
            "  likewise doctor --ports 8080,7080 --json"
        })
public final class DoctorCommand extends ClientCommand {
    private static final int PORT_MAX = 65_535;

    @Option(names = "--data", paramLabel = "DIR", description = "A node's data directory; it need not exist yet.")
    Path data;

    @Option(
            names = "--ports",
            paramLabel = "PORT",
            split = ",",
            defaultValue = "8080,7080,9080",
            description = "The ports to check, separated by commas (default: ${DEFAULT-VALUE}).")
    List<Integer> ports = new ArrayList<>();

    @Mixin
    UrlOption urls;

    @Mixin
    AdminOptions admins;

    public DoctorCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(Output output) {
        rejectUnless(!admins.chosen().isEmpty(), "without --admin", "--admin-token-file");
        for (int port : ports) {
            if (port < 1 || port > PORT_MAX) {
                throw Failure.usage("--ports: " + port + " (expected: 1 to " + PORT_MAX + ")");
            }
        }
        List<Finding> findings = findings();
        boolean healthy = findings.stream().noneMatch(finding -> finding.level() == Finding.Level.WRONG);
        if (output.isJson()) {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("well", healthy);
            json.put("findings", findings);
            output.json(json);
        } else {
            print(output, findings, healthy);
        }
        return healthy ? ExitCode.OK : ExitCode.NO;
    }

    private List<Finding> findings() {
        Clock clock = Clock.systemUTC();
        List<Finding> findings = new ArrayList<>();
        findings.add(MachineChecks.java());
        ports.stream().distinct().forEach(port -> findings.add(MachineChecks.port(port)));
        findings.add(MachineChecks.openFiles());
        findings.add(MachineChecks.clock(clock));
        urls.chosen().forEach(url -> findings.add(MachineChecks.clockAgainst(url, trust(), clock)));
        admins.chosen().forEach(node -> findings.addAll(warnings(node)));
        findings.addAll(MachineChecks.disk(data == null ? Path.of(System.getProperty("java.io.tmpdir")) : data));
        if (data != null) {
            findings.addAll(DataCheck.of(data));
        }
        return findings;
    }

    /** The warnings of a running node. */
    private static List<Finding> warnings(AdminClient node) {
        String check = "node " + node.url().getAuthority();
        try {
            NodeStatus status = node.status().value();
            List<Finding> findings = new ArrayList<>();
            status.warnings().forEach(warning -> findings.add(Finding.wrong(check, warning, "")));
            if (!status.durability().equals(status.acks()) && hasSibling(node, status)) {
                findings.add(Finding.wrong(
                        check,
                        "no other node of " + status.region() + " is in sync, so taps are on one disk",
                        "find the missing node with 'likewise status'"));
            }
            return findings.isEmpty() ? List.of(Finding.ok(check, "has no warnings")) : findings;
        } catch (Failure e) {
            return List.of(Finding.wrong(check, e.getMessage(), ""));
        }
    }

    private static boolean hasSibling(AdminClient node, NodeStatus status) {
        return node.members().stream()
                .anyMatch(member -> !member.retired()
                        && member.region().equals(status.region())
                        && !member.node().equals(status.node()));
    }

    private static void print(Output output, List<Finding> findings, boolean healthy) {
        Table table = new Table("", "", "");
        for (Finding finding : findings) {
            if (!output.isQuiet() || finding.level() == Finding.Level.WRONG) {
                table.row(name(finding), finding.check(), finding.found());
                if (!finding.remedy().isEmpty()) {
                    table.row("", "", "→ " + finding.remedy());
                }
            }
        }
        output.table(table);
        long wrong = findings.stream()
                .filter(finding -> finding.level() == Finding.Level.WRONG)
                .count();
        output.verdict(healthy, healthy ? "no problems found" : Text.count(wrong, "problem") + " found");
    }

    private static String name(Finding finding) {
        return finding.level().name().toLowerCase(Locale.ROOT);
    }

    /**
     * The result of one check.
     *
     * @param check the name of the check
     * @param remedy what to do; may be empty
     */
    record Finding(String check, Level level, String found, String remedy) {
        enum Level {
            OK,
            /** Worth knowing, but a node will work. */
            NOTE,
            /** Something will not work. */
            WRONG
        }

        static Finding ok(String check, String found) {
            return new Finding(check, Level.OK, found, "");
        }

        static Finding note(String check, String found, String remedy) {
            return new Finding(check, Level.NOTE, found, remedy);
        }

        static Finding wrong(String check, String found, String remedy) {
            return new Finding(check, Level.WRONG, found, remedy);
        }
    }

    /** Checks a data directory without changing it. */
    private static final class DataCheck {
        private static final String CHECK = "data";

        private DataCheck() {}

        static List<Finding> of(Path directory) {
            DataInspection inspection = DataInspection.of(directory);
            List<Finding> findings = new ArrayList<>();
            switch (inspection.state()) {
                case MISSING ->
                    findings.add(Finding.ok(CHECK, directory + " does not exist: a node creates it on startup"));
                case NO_DIRECTORY ->
                    findings.add(
                            Finding.wrong(CHECK, directory + " is not a directory", "specify a directory with --data"));
                case EMPTY -> findings.add(empty(directory, inspection));
                case STORE -> addStore(findings, directory, inspection);
            }
            inspection.marks().forEach(mark -> findings.add(mark(mark, directory)));
            return findings;
        }

        private static Finding empty(Path directory, DataInspection inspection) {
            if (inspection.unreadable().isPresent()) {
                return Finding.wrong(
                        CHECK,
                        directory + " cannot be read ("
                                + inspection.unreadable().get() + ")",
                        "check its owner and the disk");
            }
            return inspection.others().isEmpty()
                    ? Finding.ok(CHECK, directory + " is empty: start a node there with --bootstrap or --peer")
                    : Finding.wrong(
                            CHECK,
                            directory + " has no store, but contains '"
                                    + inspection.others().get(0) + "'",
                            "specify an empty directory, or the node's previous directory");
        }

        private static void addStore(List<Finding> findings, Path directory, DataInspection inspection) {
            if (inspection.holder().isPresent()) {
                long process = inspection.holder().getAsLong();
                findings.add(Finding.note(
                        "lock",
                        "in use by " + (process > 0 ? "process " + process : "another process"),
                        "if that is not your node, stop it before you start the node"));
            } else {
                findings.add(Finding.ok("lock", "no process has the store open"));
            }
            if (inspection.store().isPresent()) {
                DataInspection.Store store = inspection.store().get();
                findings.add(Finding.ok(
                        CHECK,
                        directory + " belongs to " + store.replica() + " in cluster " + store.cluster() + ", "
                                + store.shards() + " shards, spread " + store.spread()));
            } else if (inspection.holder().isPresent()) {
                findings.add(Finding.note(
                        CHECK, directory + " cannot be read while it is being written", "try again in a moment"));
            } else {
                findings.add(Finding.wrong(
                        CHECK,
                        inspection.unreadable().orElse(directory + " cannot be read"),
                        "read docs/how-to/operate/runbooks/disks.md#a-disk-is-lost before you do anything else"));
            }
        }

        private static Finding mark(DirectoryMarker mark, Path directory) {
            return switch (mark) {
                case JOINING ->
                    Finding.note(
                            "joining",
                            "the node does not have its cluster's data yet",
                            "start it with a reachable peer");
                case REBOOTSTRAPPING ->
                    Finding.note("rebootstrapping", "the node will start as a new replica", "start the node");
                case RESTORING ->
                    Finding.wrong(
                            "restoring",
                            "a restore is unfinished, so a node cannot start in this directory",
                            "run 'likewise restore' again");
                case UNSENT ->
                    Finding.note(
                            "unsent",
                            "writes from a previous incarnation have not been recovered yet",
                            "run the node to recover them");
                case QUARANTINED ->
                    Finding.note(
                            "quarantined",
                            "quarantined stores use disk space",
                            "see 'likewise salvage --data " + directory + "'");
                case STORE_UNFINISHED ->
                    Finding.note(
                            "db.new",
                            "the node was interrupted while creating the store",
                            "start the node: it creates the store again");
                case BACKUP_UNFINISHED ->
                    Finding.note(
                            "backup.new",
                            "a backup is in progress, or was interrupted",
                            "if no backup is running, the node removes it on its next start");
            };
        }
    }
}
