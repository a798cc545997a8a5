package dev.likewise.node.http.auth;

import dev.likewise.common.ProtectedFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A file that contains a secret or keys.
 *
 * @param setting the setting that names the file, for messages
 * @param expected the expected content, for messages
 */
record SecretFile(String setting, Path path, String expected) {
    /** Larger than any realistic key set. */
    static final int BYTES_MAX = 1 << 20;

    /** Returns the content without trailing whitespace, because editors and {@code echo} add a newline. Blocks. */
    byte[] read() throws KeyFileException {
        requireProtected(setting, path);
        return readUnprotected();
    }

    /** @throws KeyFileException if every user can modify the file */
    static void requireProtected(String setting, Path path) throws KeyFileException {
        Optional<String> violation = ProtectedFiles.violation(path);
        if (violation.isPresent()) {
            throw new KeyFileException(setting, path, violation.get());
        }
    }

    /** Like {@link #read}, whoever can modify the file. */
    byte[] readUnprotected() throws KeyFileException {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw invalid("is larger than " + BYTES_MAX + " bytes", null);
            }
            return stripTrailingWhitespace(bytes);
        } catch (KeyFileException e) {
            throw e;
        } catch (IOException e) {
            throw invalid("cannot be read: " + reason(e), e);
        }
    }

    /** Returns the non-blank lines without surrounding whitespace, decoded as one char per byte. Blocks. */
    List<String> lines() throws KeyFileException {
        return new String(read(), StandardCharsets.ISO_8859_1)
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
    }

    KeyFileException invalid(String issue, Throwable cause) {
        return new KeyFileException(setting, path, issue, expected, cause);
    }

    private static byte[] stripTrailingWhitespace(byte[] bytes) {
        int end = bytes.length;
        while (end > 0 && isSpace(bytes[end - 1])) {
            end--;
        }
        return Arrays.copyOf(bytes, end);
    }

    private static boolean isSpace(byte b) {
        return b == ' ' || b == '\t' || b == '\r' || b == '\n';
    }

    /** Describes a failure, because the message of a file system exception is often only the file name. */
    private static String reason(IOException e) {
        if (e instanceof NoSuchFileException) {
            return "no such file";
        }
        return e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
    }
}
