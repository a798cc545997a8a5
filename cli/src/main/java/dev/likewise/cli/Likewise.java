package dev.likewise.cli;

import dev.likewise.cli.command.AuditCommand;
import dev.likewise.cli.command.BackupCommand;
import dev.likewise.cli.command.BaseCommand;
import dev.likewise.cli.command.CellsCommand;
import dev.likewise.cli.command.ChangesCommand;
import dev.likewise.cli.command.CommentCommand;
import dev.likewise.cli.command.CommentsCommand;
import dev.likewise.cli.command.CompareCommand;
import dev.likewise.cli.command.CompletionCommand;
import dev.likewise.cli.command.CountCommand;
import dev.likewise.cli.command.DurationConverter;
import dev.likewise.cli.command.EraseCommand;
import dev.likewise.cli.command.ExplainCommand;
import dev.likewise.cli.command.ExportCommand;
import dev.likewise.cli.command.ImportCommand;
import dev.likewise.cli.command.LikedCommand;
import dev.likewise.cli.command.LinkCommand;
import dev.likewise.cli.command.ListCommand;
import dev.likewise.cli.command.MembersCommand;
import dev.likewise.cli.command.ModerateCommand;
import dev.likewise.cli.command.PeersCommand;
import dev.likewise.cli.command.RetireCommand;
import dev.likewise.cli.command.StatusCommand;
import dev.likewise.cli.command.TapCommand;
import dev.likewise.cli.command.TrendingCommand;
import dev.likewise.cli.command.VectorCommand;
import dev.likewise.cli.command.ViewCommand;
import dev.likewise.cli.command.WaitCommand;
import dev.likewise.cli.consumer.archive.ArchiveCommand;
import dev.likewise.cli.consumer.kafka.SinkCommand;
import dev.likewise.cli.consumer.notify.NotifyCommand;
import dev.likewise.cli.local.DemoCommand;
import dev.likewise.cli.local.DevCommand;
import dev.likewise.cli.local.DoctorCommand;
import dev.likewise.cli.local.GatewayCommand;
import dev.likewise.cli.local.NodeCommand;
import dev.likewise.cli.local.RestoreCommand;
import dev.likewise.cli.local.SalvageCommand;
import dev.likewise.cli.local.TokenCommand;
import dev.likewise.cli.replay.ReplayCommand;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code likewise} without a command. */
@Command(
        name = "likewise",
        description = "A like counter for several regions that stays exact through cuts.",
        versionProvider = Likewise.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        commandListHeading = "%nCommands:%n",
        footer = {
            "",
            "Exit codes: 0 fine, 1 the answer is no, 2 wrong use, 3 no node reached, 4 refused, 70 a bug.",
            "",
            "Examples:",
            "  likewise demo",
            "  likewise dev",
            "  likewise like p1 --user u1",
            "  likewise vector p1 --url http://127.0.0.1:8080 --url http://127.0.0.1:8081"
        })
final class Likewise extends BaseCommand {
    /** A system property that the launcher sets in a checkout. */
    static final String LAUNCHED = "likewise.launcher";

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Print the version.")
    boolean version;

    private Likewise(Shell shell) {
        super(shell);
    }

    /** The whole command line, ready to be executed once. */
    static CommandLine commandLine(Shell shell) {
        CommandLine line = new CommandLine(new Likewise(shell))
                .addSubcommand(new NodeCommand(shell))
                .addSubcommand(new GatewayCommand(shell))
                .addSubcommand(new DevCommand(shell))
                .addSubcommand(new DemoCommand(shell))
                .addSubcommand(new TapCommand.Like(shell))
                .addSubcommand(new TapCommand.Unlike(shell))
                .addSubcommand(new CountCommand(shell))
                .addSubcommand(new LikedCommand(shell))
                .addSubcommand(new ListCommand.Likers(shell))
                .addSubcommand(new ListCommand.Likes(shell))
                .addSubcommand(new ViewCommand(shell))
                .addSubcommand(new TrendingCommand(shell))
                .addSubcommand(new CommentCommand(shell))
                .addSubcommand(new CommentsCommand(shell))
                .addSubcommand(new ModerateCommand(shell))
                .addSubcommand(new VectorCommand(shell))
                .addSubcommand(new ExplainCommand(shell))
                .addSubcommand(new CompareCommand(shell))
                .addSubcommand(new ChangesCommand(shell))
                .addSubcommand(new NotifyCommand(shell))
                .addSubcommand(SinkCommand.commandLine(shell))
                .addSubcommand(new WaitCommand(shell))
                .addSubcommand(new LinkCommand(shell))
                .addSubcommand(new AuditCommand(shell))
                .addSubcommand(new StatusCommand(shell))
                .addSubcommand(new PeersCommand(shell))
                .addSubcommand(new MembersCommand(shell))
                .addSubcommand(CellsCommand.commandLine(shell))
                .addSubcommand(new RetireCommand(shell))
                .addSubcommand(new EraseCommand.Forget(shell))
                .addSubcommand(new EraseCommand.VoidUsers(shell))
                .addSubcommand(new BackupCommand(shell))
                .addSubcommand(new RestoreCommand(shell))
                .addSubcommand(new SalvageCommand(shell))
                .addSubcommand(new ImportCommand(shell))
                .addSubcommand(new ExportCommand(shell))
                .addSubcommand(new ArchiveCommand(shell))
                .addSubcommand(new ReplayCommand(shell))
                .addSubcommand(new TokenCommand(shell))
                .addSubcommand(new DoctorCommand(shell))
                .addSubcommand(new CompletionCommand(shell));
        if (Boolean.getBoolean(LAUNCHED)) {
            line.addSubcommand(OtherJar.command(
                    "sim", "Simulates whole clusters on virtual time, one schedule per seed, and checks laws."));
            line.addSubcommand(
                    OtherJar.command("chaos", "Puts faults into real processes and judges what clients saw."));
            line.addSubcommand(
                    OtherJar.command("bench", "Measures nodes on this machine, beside Redis and PostgreSQL."));
        }
        boolean colour = shell.outIsTerminal() && !shell.colourIsForbidden();
        return line.setOut(shell.out())
                .setErr(shell.err())
                .registerConverter(Duration.class, new DurationConverter())
                .setColorScheme(CommandLine.Help.defaultColorScheme(
                        colour ? CommandLine.Help.Ansi.ON : CommandLine.Help.Ansi.OFF))
                // Else the comment "@ann" would publish the file "ann".
                .setExpandAtFiles(false)
                .setUsageHelpWidth(100)
                .setUsageHelpAutoWidth(false)
                .setExecutionStrategy(Likewise::execute)
                .setParameterExceptionHandler(new ErrorReport(shell)::wrongUse)
                .setExecutionExceptionHandler(new ErrorReport(shell)::failed);
    }

    /** Only the last command of a line runs, so it would not see an option that the parser gave to one before it. */
    private static int execute(ParseResult parsed) {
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
        return new CommandLine.RunLast().execute(parsed);
    }

    @Override
    protected int run(Output output) {
        throw new ParameterException(spec.commandLine(), "no command given");
    }

    /** The text of {@code --version}. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            String version = Likewise.class.getPackage().getImplementationVersion();
            return new String[] {
                "likewise " + (version == null ? "(development)" : version) + ", Java " + Runtime.version()
            };
        }
    }

    /**
     * A command of another jar, for the help only. The launcher looks at the first word and starts the right jar.
     * In an installed copy there is no such command.
     */
    private record OtherJar(String name) implements Callable<Integer> {
        static CommandLine command(String name, String description) {
            CommandSpec spec =
                    CommandSpec.wrapWithoutInspection(new OtherJar(name)).name(name);
            spec.usageMessage().description(description);
            spec.parser().stopAtUnmatched(true).unmatchedArgumentsAllowed(true);
            return new CommandLine(spec);
        }

        @Override
        public Integer call() {
            throw Failure.usage(name + " has to be the first word: see 'likewise " + name + " --help'");
        }
    }
}
