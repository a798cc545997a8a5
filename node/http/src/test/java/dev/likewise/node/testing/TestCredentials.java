package dev.likewise.node.testing;

import dev.likewise.node.http.auth.AdminCredentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes credentials files for tokens that a test has chosen. */
public final class TestCredentials {
    /** A token that has the role admin in every file from {@link #of}. */
    public static final String ADMIN = "the-token-of-the-test-itself";

    private TestCredentials() {}

    /** Returns a line of a credentials file. */
    public static String line(String name, String role, String token) {
        return name + " " + role + " " + AdminCredentials.digestOf(token.strip()) + "\n";
    }

    /** Gives a role to the token in a file, and returns the path of the credentials file, which is next to it. */
    public static String of(Path tokenFile, String role) {
        try {
            String lines = line(role, role, Files.readString(tokenFile)) + line("test", "admin", ADMIN);
            return Files.writeString(Path.of(tokenFile + ".credentials"), lines).toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
