package dev.likewise.cli.base;

import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Shell;
import picocli.CommandLine.Option;

/** The options of commands that are hard to undo, and therefore describe their effect and ask for confirmation. */
public final class Confirmation {
    @Option(names = "--dry-run", description = "Only show what would happen.")
    boolean dryRun;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    boolean yes;

    public boolean isDryRun() {
        return dryRun;
    }

    /**
     * Returns if the user confirms at the terminal, or gave {@code --yes}.
     *
     * @param words what would happen
     * @param response what the user must type
     * @param otherwise the start of the error message
     * @throws Failure if the user types something else, or there is no terminal
     */
    public void require(Shell shell, String words, String response, String otherwise) {
        boolean wanted = yes
                || shell.prompt()
                        .ask(words + "\nType " + response + " to continue: ")
                        .map(typed -> typed.strip().equals(response))
                        .orElse(false);
        if (!wanted) {
            throw Failure.usage(otherwise + ": confirm by typing '" + response + "' on a terminal, or use --yes");
        }
    }
}
