package dev.likewise.cli.command;

import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import java.util.List;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code likewise completion}. */
@Command(
        name = "completion",
        description = "Prints a script for Tab completion in bash or zsh.",
        footer = {
            "",
            "For this shell only, in bash: source <(likewise completion bash)",
            "In zsh, after compinit:       source <(likewise completion zsh)",
            "",
            "Examples:",
            "  likewise completion bash",
            "  likewise completion zsh"
        })
public final class CompletionCommand extends BaseCommand {
    private static final List<String> SHELLS = List.of("bash", "zsh");
    /** Lets zsh run bash's completions. The script itself detects the shell. */
    private static final String ZSH = """
            autoload -Uz compinit bashcompinit
            (( $+functions[compdef] )) || compinit
            (( $+functions[complete] )) || bashcompinit
            """;

    @Parameters(paramLabel = "SHELL", description = "bash or zsh.")
    String name;

    @Override
    protected int run(Output output) {
        if (!SHELLS.contains(name)) {
            throw Failure.usage("SHELL: '" + name + "' (expected: " + String.join(" or ", SHELLS) + ")");
        }
        String script = AutoComplete.bash("likewise", spec.root().commandLine());
        String whole = name.equals("zsh") ? ZSH + script : script;
        record Result(String shell, String script) {}
        output.result(new Result(name, whole), whole.stripTrailing());
        return ExitCode.OK;
    }
}
