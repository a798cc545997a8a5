package dev.likewise.cli;

import dev.likewise.cli.backup.BackupCommand;
import dev.likewise.cli.backup.ListBackupsCommand;
import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.base.CommandGroup;
import dev.likewise.cli.base.DurationConverter;
import dev.likewise.cli.base.HelpLayout;
import dev.likewise.cli.command.AuditCommand;
import dev.likewise.cli.command.CellsCommand;
import dev.likewise.cli.command.ChangesCommand;
import dev.likewise.cli.command.CompletionCommand;
import dev.likewise.cli.command.CountCommand;
import dev.likewise.cli.command.EraseCommand;
import dev.likewise.cli.command.ExplainCommand;
import dev.likewise.cli.command.ExportCommand;
import dev.likewise.cli.command.FaultCommand;
import dev.likewise.cli.command.ImportCommand;
import dev.likewise.cli.command.JoinCommand;
import dev.likewise.cli.command.LikedCommand;
import dev.likewise.cli.command.ListCommand;
import dev.likewise.cli.command.MembersCommand;
import dev.likewise.cli.command.PeersCommand;
import dev.likewise.cli.command.RetireCommand;
import dev.likewise.cli.command.SplitCommand;
import dev.likewise.cli.command.StatusCommand;
import dev.likewise.cli.command.TapCommand;
import dev.likewise.cli.command.VectorCommand;
import dev.likewise.cli.command.WaitCommand;
import dev.likewise.cli.consumer.archive.ArchiveCommand;
import dev.likewise.cli.consumer.notify.NotifyCommand;
import dev.likewise.cli.local.CertificatesCommand;
import dev.likewise.cli.local.CredentialCommand;
import dev.likewise.cli.local.DemoCommand;
import dev.likewise.cli.local.DevCommand;
import dev.likewise.cli.local.GatewayCommand;
import dev.likewise.cli.local.NodeCommand;
import dev.likewise.cli.local.RestoreCommand;
import dev.likewise.cli.local.SalvageCommand;
import dev.likewise.cli.local.TokenCommand;
import dev.likewise.cli.local.VerifyBackupCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The root command, which lists all others. */
@Command(name = "likewise", description = Likewise.DESCRIPTION)
public final class Likewise extends CommandGroup {
    static final String DESCRIPTION = "An active-active like counter that stays exact across network partitions.";

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Print the version.")
    boolean version;

    private Likewise() {}

    /** Builds the command tree, which can be executed once. */
    public static CommandLine commandLine(Shell shell) {
        Map<String, List<CommandLine>> sections = sections();
        CommandLine line = new CommandLine(new Likewise());
        line.getCommandSpec().version(Version.Versions.current().line());
        sections.values().forEach(commands -> commands.forEach(line::addSubcommand));
        HelpLayout.apply(line)
                .getCommandSpec()
                .usageMessage()
                .sectionMap(Map.of(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> overview(help, sections)));
        boolean color = shell.outIsTerminal() && !shell.colorIsForbidden();
        return line.setOut(shell.out())
                .setErr(shell.err())
                .registerConverter(Duration.class, new DurationConverter())
                .setColorScheme(CommandLine.Help.defaultColorScheme(
                        color ? CommandLine.Help.Ansi.ON : CommandLine.Help.Ansi.OFF))
                // Otherwise the id "@ann" would be replaced by the contents of the file "ann".
                .setExpandAtFiles(false)
                .setExecutionStrategy(parsed -> execute(parsed, shell))
                .setParameterExceptionHandler(new ErrorReport(shell)::usageError)
                .setExecutionExceptionHandler(new ErrorReport(shell)::failed);
    }

    /** Returns all commands by the section of the help that lists them. */
    public static Map<String, List<CommandLine>> sections() {
        Map<String, List<CommandLine>> sections = new LinkedHashMap<>();
        sections.put(
                "Run",
                List.of(
                        command(new DevCommand(), "Run a local multi-region cluster for development"),
                        command(new DemoCommand(), "Watch three regions converge after a network partition"),
                        command(new NodeCommand(), "Run a node"),
                        command(new GatewayCommand(), "Run a gateway in front of several cells")));
        sections.put(
                "Use",
                List.of(
                        command(new TapCommand.Like(), "Like a post"),
                        command(new TapCommand.Unlike(), "Remove a like"),
                        command(new CountCommand(), "Show the like counts of posts"),
                        command(new LikedCommand(), "Check whether a user likes posts"),
                        command(new ListCommand.Likers(), "List the users who like a post"),
                        command(new ListCommand.Likes(), "List the posts that a user likes")));
        sections.put(
                "Inspect",
                List.of(
                        command(new StatusCommand(), "Show the health of the cluster and the state of a node"),
                        command(new VectorCommand(), "Show the PN-counter vector of a post, or compare nodes"),
                        command(new ExplainCommand(), "Explain which tap decides whether a user likes a post")));
        sections.put(
                "Stream",
                List.of(
                        command(new ChangesCommand(), "Print the change feed"),
                        command(new NotifyCommand(), "Notify authors of new likes, by webhook"),
                        command(new ArchiveCommand(), "Archive exports and changes to a directory or S3")));
        sections.put(
                "Data",
                List.of(
                        command(new ImportCommand(), "Import likes from a dump or an archive"),
                        command(new ExportCommand(), "Export likes, comments and settings"),
                        command(new EraseCommand(), "Erase users or posts in all regions"),
                        command(new BackupCommand(), "Back up a running node, or list and verify backups")
                                .addSubcommand(command(new ListBackupsCommand(), "List backups and their expiry"))
                                .addSubcommand(command(new VerifyBackupCommand(), "Check every file of a backup")),
                        command(new RestoreCommand(), "Restore a backup into a data directory"),
                        command(new SalvageCommand(), "List or remove quarantined stores")));
        sections.put(
                "Cluster",
                List.of(
                        command(cluster(), "Manage the replicas: members, peers, retire, join, audit, wait"),
                        command(cells(), "Manage the cells: list, split, status, abort, recover, urls")));
        sections.put("Test", testCommands());
        sections.put(
                "Other",
                List.of(
                        command(new CertificatesCommand(), "Create or renew the TLS certificates of nodes"),
                        command(new CredentialCommand(), "Create a token for the admin port"),
                        command(new TokenCommand(), "Sign a token for development"),
                        command(new CompletionCommand(), "Print a completion script for bash or zsh"),
                        command(new Version(), "Print the version")));
        return sections;
    }

    private static CommandLine cluster() {
        return new CommandLine(new ClusterGroup())
                .addSubcommand(command(new MembersCommand(), "List the current and former cluster members"))
                .addSubcommand(command(new PeersCommand(), "Show a node's links and replication lag"))
                .addSubcommand(command(new RetireCommand(), "Remove a replica permanently"))
                .addSubcommand(command(new JoinCommand(), "Merge a node into another cluster"))
                .addSubcommand(command(new AuditCommand(), "Verify stored data, or confirm an erasure"))
                .addSubcommand(command(new WaitCommand(), "Wait until nodes have converged"));
    }

    private static CommandLine cells() {
        return new CommandLine(new CellsGroup())
                .addSubcommand(command(new CellsCommand(), "Show the cell map"))
                .addSubcommand(command(new SplitCommand.StartSplit(), "Move half of a cell's users to a new cell"))
                .addSubcommand(command(new SplitCommand.Status(), "Show the progress of a split"))
                .addSubcommand(command(new SplitCommand.Abort(), "Abort a split"))
                .addSubcommand(command(new SplitCommand.Recover(), "Replace a lost cell"))
                .addSubcommand(command(new CellsCommand.Urls(), "Replace the URLs of a cell"));
    }

    private static List<CommandLine> testCommands() {
        List<CommandLine> commands = new ArrayList<>();
        ServiceLoader.load(CommandProvider.class).forEach(provider -> commands.addAll(provider.testCommands()));
        commands.add(command(new FaultCommand(), "Inject a network fault into a link, or heal it"));
        return commands;
    }

    /** Attaches the one-line summary that command lists and man pages show. */
    public static CommandLine command(Object command, String summary) {
        CommandLine line = command instanceof CommandLine given ? given : new CommandLine(command);
        line.getCommandSpec().usageMessage().header(summary);
        return line;
    }

    /** Renders the top-level help. Section titles share a line with a command, so that it fits on one screen. */
    private static String overview(CommandLine.Help help, Map<String, List<CommandLine>> sections) {
        StringBuilder text = new StringBuilder("Usage: likewise COMMAND [OPTIONS]\n" + DESCRIPTION
                + "\nStart with 'likewise demo'. For options and examples, run 'likewise COMMAND --help'.\n\n");
        sections.forEach((title, commands) -> {
            for (int i = 0; i < commands.size(); i++) {
                CommandSpec command = commands.get(i).getCommandSpec();
                text.append("%-9s".formatted(i == 0 ? title : ""))
                        .append(help.colorScheme().commandText("%-14s".formatted(command.name())))
                        .append(command.usageMessage().header()[0])
                        .append('\n');
            }
        });
        return text.toString();
    }

    /**
     * Runs the last command on the line. Options that the parser assigned to a parent command are rejected, because the
     * subcommand would silently ignore them.
     */
    private static int execute(ParseResult parsed, Shell shell) {
        Integer help = CommandLine.executeHelpRequest(parsed);
        if (help != null) {
            return help;
        }
        for (ParseResult outer = parsed; outer.hasSubcommand(); outer = outer.subcommand()) {
            if (!outer.matchedOptions().isEmpty()) {
                CommandSpec inner = outer.subcommand().commandSpec();
                throw new ParameterException(
                        inner.commandLine(),
                        outer.matchedOptions().get(0).longestName() + " must come after '" + inner.name() + "'");
            }
        }
        parsed.asCommandLineList()
                .forEach(line -> line.<BaseCommand>getCommand().setShell(shell));
        return new CommandLine.RunLast().execute(parsed);
    }

    @Command(
            name = "cluster",
            description = "Inspects and manages the replicas of a cluster through a node's admin port.",
            footer = {"", "Examples:", "  likewise cluster members", "  likewise cluster audit"})
    private static final class ClusterGroup extends CommandGroup {}

    @Command(
            name = "cells",
            description = "Inspects and splits the cells among which the users are sharded (preview).",
            footer = {"", "Examples:", "  likewise cells list --admin a-eu:7080"})
    private static final class CellsGroup extends CommandGroup {}

    /** {@code likewise version}. */
    @Command(
            name = "version",
            description = "Prints the versions of Likewise and of the Java runtime.",
            footer = {"", "Examples:", "  likewise version", "  likewise version --json"})
    private static final class Version extends BaseCommand {

        private record Versions(String version, String java) {

            static Versions current() {
                String version = Likewise.class.getPackage().getImplementationVersion();
                return new Versions(
                        version == null ? "(development)" : version,
                        Runtime.version().toString());
            }

            String line() {
                return "likewise " + version + ", Java " + java;
            }
        }

        @Override
        protected int run(Output output) {
            Versions versions = Versions.current();
            output.result(versions, versions.line());
            return ExitCode.OK;
        }
    }
}
