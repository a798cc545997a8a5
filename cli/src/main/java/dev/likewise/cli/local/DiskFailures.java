package dev.likewise.cli.local;

import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.node.runtime.disk.DiskException;
import java.util.Optional;

/** Translates the errors of commands that open a data directory. */
public final class DiskFailures {
    private DiskFailures() {}

    /** Returns the failure for a problem with a data directory, or empty for any other exception. */
    public static Optional<Failure> of(Throwable e) {
        return e instanceof DiskException disk
                ? Optional.of(new Failure(disk.isDiskFailure() ? ExitCode.BUG : ExitCode.USAGE, disk.getMessage(), e))
                : Optional.empty();
    }
}
