package dev.likewise.cli.shell;

import java.io.PrintWriter;

/** Where a command's results and notes go, according to {@code --json}, {@code -q} and {@code -v}. */
public final class Output {
    private final Shell shell;
    private final boolean json;
    private final boolean quiet;
    private final boolean verbose;
    private boolean inFrame;

    /** The rows of the terminal that the current frame occupies, including wrapped lines and notes. */
    private int frameRows;

    public Output(Shell shell, boolean json, boolean quiet, boolean verbose) {
        this.shell = shell;
        this.json = json;
        this.quiet = quiet;
        this.verbose = verbose;
    }

    /** Whether results are JSON. Then a command prints nothing else on standard output. */
    public boolean isJson() {
        return json;
    }

    public boolean isQuiet() {
        return quiet;
    }

    public boolean isVerbose() {
        return verbose;
    }

    private boolean color() {
        return shell.outIsTerminal() && !shell.colorIsForbidden();
    }

    /** Whether progress may be drawn and redrawn on standard error. */
    public boolean progressWanted() {
        return shell.errIsTerminal() && !shell.colorIsForbidden() && !quiet && !json;
    }

    /** Prints one JSON object on one line. */
    public void json(Object object) {
        line(Text.printableJson(CommandJson.text(object)));
    }

    /** Prints a result of one line: the object with {@code --json}, else the text. */
    public void result(Object object, String text) {
        if (json) {
            json(object);
        } else {
            line(text);
        }
    }

    public void line(String text) {
        printOut(text);
        shell.out().flush();
    }

    /** Prints a verdict in green or red. */
    public void verdict(boolean good, String text) {
        line((good ? Paint.GOOD : Paint.BAD).on(text, color()));
    }

    /** Prints a table that is no wider than the terminal. */
    public void table(Table table) {
        table.lines(color(), shell.columns().orElse(Integer.MAX_VALUE)).forEach(this::printOut);
        shell.out().flush();
    }

    /**
     * Begins a frame of a display that refreshes itself. On a terminal, the frame replaces everything that was printed
     * since the previous call, and the screen above it is preserved. Elsewhere, frames follow each other.
     */
    public void beginFrame() {
        if (frameRows > 0) {
            shell.out().print("\u001B[" + frameRows + "A\r\u001B[J");
        }
        frameRows = 0;
        inFrame = shell.outIsTerminal() && !shell.isDumbTerminal();
    }

    private void print(PrintWriter writer, boolean terminal, String text) {
        writer.println(text);
        if (inFrame && terminal) {
            int columns = shell.columns().orElse(Integer.MAX_VALUE);
            for (String line : text.replaceAll("\u001B\\[[0-9;]*m", "").split("\n", -1)) {
                frameRows += 1 + Math.max(0, Text.width(line) - 1) / columns;
            }
        }
    }

    private void printOut(String text) {
        print(shell.out(), shell.outIsTerminal(), text);
    }

    private void printErr(String text) {
        print(shell.err(), shell.errIsTerminal(), text);
    }

    /** Prints a hint on standard error, unless {@code -q} is given. */
    public void note(String text) {
        if (!quiet) {
            printErr(text);
        }
    }

    /** Prints a warning about the results on standard error, even with {@code -q}. */
    public void warning(String text) {
        printErr("likewise: " + Text.printable(text));
    }

    /** Names what a destructive command is about to change, on standard error; also with {@code -q}. */
    public void target(String description) {
        printErr("target: " + Text.printable(description));
    }

    /** Prints a detail on standard error if {@code -v} is given. */
    public void detail(String text) {
        if (verbose) {
            printErr(text);
        }
    }

    /** Draws over the current line of standard error, if {@link #progressWanted}. */
    public void progress(String text) {
        if (progressWanted()) {
            shell.err().print("\r\u001B[K" + text);
            shell.err().flush();
        }
    }

    /** An ANSI text style. */
    enum Paint {
        GOOD("32"),
        BAD("31"),

        BOLD("1");

        private final String code;

        Paint(String code) {
            this.code = code;
        }

        /** The text in this color, if color is wanted. */
        String on(String text, boolean wanted) {
            return wanted ? "\u001B[" + code + "m" + text + "\u001B[0m" : text;
        }
    }
}
