package dev.likewise.cli.shell;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;

/** An error that ends a command. The message is one sentence for the user and names a remedy. */
public class Failure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int exitCode;

    public Failure(int exitCode, String message, Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
    }

    public Failure(int exitCode, String message) {
        this(exitCode, message, null);
    }

    /** Returns a failure for invalid options, settings or files. */
    public static Failure usage(String message) {
        return new Failure(ExitCode.USAGE, message);
    }

    public static Failure usage(String message, Throwable cause) {
        return new Failure(ExitCode.USAGE, message, cause);
    }

    /** Returns a failure for an unreadable file that an option or an environment variable names. */
    public static Failure unreadable(String option, Path file, IOException e) {
        return usage(option + ": cannot read " + file + " (" + fileReason(e) + "): check its name", e);
    }

    public static Failure rejected(String message) {
        return new Failure(ExitCode.REJECTED, message);
    }

    /** Describes a file error in a few words, because the exception's own message is often only the file's name. */
    public static String fileReason(IOException e) {
        if (e instanceof NoSuchFileException) {
            return "no such file";
        }
        if (e instanceof AccessDeniedException) {
            return "no permission";
        }
        String reason = e instanceof FileSystemException file ? file.getReason() : e.getMessage();
        return reason == null
                ? e.getClass().getSimpleName()
                : reason.substring(0, 1).toLowerCase(Locale.ROOT) + reason.substring(1);
    }

    /** One of {@link ExitCode}. */
    public int exitCode() {
        return exitCode;
    }

    /** Returns whether the same request may succeed later, for example after a restart, or on another node. */
    public boolean isTemporary() {
        return false;
    }
}
