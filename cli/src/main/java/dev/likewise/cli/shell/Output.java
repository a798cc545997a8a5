package dev.likewise.cli.shell;

import dev.likewise.node.json.JsonText;

/** Where a command's results and notes go, according to {@code --json}, {@code -q} and {@code -v}. */
public final class Output {
    private final Shell shell;
    private final boolean json;
    private final boolean quiet;
    private final boolean verbose;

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

    private boolean colour() {
        return shell.outIsTerminal() && !shell.colourIsForbidden();
    }

    /** Whether progress may be drawn and redrawn on standard error. */
    public boolean progressWanted() {
        return shell.errIsTerminal() && !shell.colourIsForbidden() && !quiet && !json;
    }

    /** One JSON object on one line. */
    public void json(Object object) {
        line(Text.printableJson(JsonText.of(object)));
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
        shell.out().println(text);
        shell.out().flush();
    }

    /** A line that stands out. The text may come from outside. */
    public void heading(String text) {
        line(Paint.BOLD.on(Text.printable(text), colour()));
    }

    /**
     * People's words. Each line on the screen begins with the margin, so the words cannot pass for the command's own
     * output.
     */
    public void quote(String margin, String words) {
        int room = shell.columns().orElse(Integer.MAX_VALUE) - Text.width(margin);
        words.lines()
                .flatMap(line -> Text.wrapped(Text.printable(line.replace("\t", "    ")), room).stream())
                .forEach(line -> line(margin + line));
    }

    /** A verdict, in its colour. */
    public void verdict(boolean good, String text) {
        line((good ? Paint.GOOD : Paint.BAD).on(text, colour()));
    }

    /** A table, no wider than the terminal. */
    public void table(Table table) {
        table.lines(colour(), shell.columns().orElse(Integer.MAX_VALUE)).forEach(shell.out()::println);
        shell.out().flush();
    }

    /** Clears the screen, on a terminal. */
    public void clear() {
        if (colour()) {
            shell.out().print("\u001B[H\u001B[2J");
        }
    }

    /** A hint on standard error; not with {@code -q}. */
    public void note(String text) {
        if (!quiet) {
            shell.err().println(text);
        }
    }

    /** A warning about the results, on standard error; also with {@code -q}. */
    public void warning(String text) {
        shell.err().println("likewise: " + Text.printable(text));
    }

    /** Names what a destructive command is about to change, on standard error; also with {@code -q}. */
    public void target(String description) {
        shell.err().println("target: " + Text.printable(description));
    }

    /** A detail on standard error; only with {@code -v}. */
    public void detail(String text) {
        if (verbose) {
            shell.err().println(text);
        }
    }

    /** Draws over the current line of standard error; only where {@link #progressWanted}. */
    public void progress(String text) {
        shell.err().print("\r\u001B[K" + text);
        shell.err().flush();
    }

    /** An ANSI text style. */
    enum Paint {
        GOOD("32"),
        BAD("31"),
        DIM("2"),
        BOLD("1");

        private final String code;

        Paint(String code) {
            this.code = code;
        }

        /** The text in this colour, if colour is wanted. */
        String on(String text, boolean wanted) {
            return wanted ? "\u001B[" + code + "m" + text + "\u001B[0m" : text;
        }
    }
}
