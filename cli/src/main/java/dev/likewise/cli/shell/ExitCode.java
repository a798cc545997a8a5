package dev.likewise.cli.shell;

/** The exit codes of all commands. After a signal the JVM itself ends with 130 or 143. */
public final class ExitCode {
    public static final int OK = 0;
    /** The answer is no: not liked, regions differ, not converged. */
    public static final int NO = 1;
    /** Wrong use: options, settings, files. */
    public static final int USAGE = 2;
    /** No node answers. */
    public static final int UNREACHABLE = 3;
    /** A node has refused the request. */
    public static final int REFUSED = 4;
    /** A bug in this program. */
    public static final int BUG = 70;

    private ExitCode() {}
}
