package dev.likewise.node.http.auth;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * A file with a secret or with keys.
 *
 * @param setting the setting that names the file, for messages
 * @param expected the expected content, for messages
 */
record SecretFile(String setting, Path path, String expected) {
    /** Larger than any set of keys. */
    static final int BYTES_MAX = 1 << 20;

    /** The content without trailing white space, because editors and {@code echo} add a line end. Blocks. */
    byte[] read() throws KeyFileException {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw wrong("is larger than " + BYTES_MAX + " bytes", null);
            }
            return withoutEnd(bytes);
        } catch (KeyFileException e) {
            throw e;
        } catch (IOException e) {
            throw wrong("cannot be read, " + reason(e), e);
        }
    }

    /** The lines that are not blank, without surrounding white space, one char per byte. Blocks. */
    List<String> lines() throws KeyFileException {
        return new String(read(), StandardCharsets.ISO_8859_1)
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
    }

    KeyFileException wrong(String trouble, Throwable cause) {
        return new KeyFileException(setting, path, trouble, expected, cause);
    }

    private static byte[] withoutEnd(byte[] bytes) {
        int end = bytes.length;
        while (end > 0 && isSpace(bytes[end - 1])) {
            end--;
        }
        return Arrays.copyOf(bytes, end);
    }

    private static boolean isSpace(byte b) {
        return b == ' ' || b == '\t' || b == '\r' || b == '\n';
    }

    /** The exceptions' own messages are often the file's name alone. */
    private static String reason(IOException e) {
        if (e instanceof NoSuchFileException) {
            return "as there is no such file";
        }
        return e instanceof AccessDeniedException ? "as permission is denied" : e.getMessage();
    }
}
