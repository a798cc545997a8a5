package dev.likewise.node.http.auth;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown if a secret or key file cannot be used. The message names the setting, the file and what was expected. */
public final class KeyFileException extends IOException {
    private static final long serialVersionUID = 1L;

    KeyFileException(String setting, Path file, String issue, String expected, Throwable cause) {
        super(setting + ": '" + file + "' " + issue + " (expected: " + expected + ")", cause);
    }

    /** @param issue includes its remedy */
    KeyFileException(String setting, Path file, String issue) {
        super(setting + ": '" + file + "' " + issue);
    }
}
