package dev.likewise.cli.command;

import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Shell;
import picocli.CommandLine.Option;

/** The options of commands that are hard to undo. Such a command says what it would do, and asks first. */
public final class Confirmation {
    @Option(names = "--dry-run", description = "Only say what would happen.")
    boolean dryRun;

    @Option(names = "--yes", description = "Do not ask.")
    boolean yes;

    public boolean isDryRun() {
        return dryRun;
    }

    /**
     * Returns if the user confirms at the terminal, or gave {@code --yes}.
     *
     * @param words what would happen
     * @param answer what the user must type
     * @param otherwise the start of the error message
     * @throws Failure if the user types something else, or there is no terminal
     */
    public void require(Shell shell, String words, String answer, String otherwise) {
        boolean wanted = yes
                || shell.prompt()
                        .ask(words + "\nType " + answer + " to go on: ")
                        .map(typed -> typed.strip().equals(answer))
                        .orElse(false);
        if (!wanted) {
            throw Failure.usage(otherwise + ": answer with " + answer + " on a terminal, or give --yes");
        }
    }
}
