package dev.likewise.cli.shell;

/** The exit statuses of all commands. After a signal, the JVM itself exits with status 130 or 143. */
public final class ExitCode {
    public static final int OK = 0;
    /** A negative result, for example: not liked, regions differ, or not converged. */
    public static final int NO = 1;
    /** Invalid options, settings or files. */
    public static final int USAGE = 2;
    /** No node is reachable. */
    public static final int UNREACHABLE = 3;
    /** A node has rejected the request. */
    public static final int REJECTED = 4;
    /** A bug in this program. */
    public static final int BUG = 70;
    /** A service cannot use a port, a file or a directory now, so its supervisor should start it again. */
    public static final int TEMPORARY = 75;

    private ExitCode() {}
}
