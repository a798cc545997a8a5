package dev.likewise.cli.base;

import dev.likewise.cli.shell.Output;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;

/** A command that only holds subcommands, such as {@code likewise cluster}. */
@Command(synopsisSubcommandLabel = "COMMAND", commandListHeading = "%nCommands:%n")
public abstract class CommandGroup extends BaseCommand {

    @Override
    protected final int run(Output output) {
        throw new ParameterException(spec.commandLine(), "no command given");
    }
}
