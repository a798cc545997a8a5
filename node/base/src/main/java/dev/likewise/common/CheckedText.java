package dev.likewise.common;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Small text files whose last line is a comment with the CRC-32C of the other lines. */
public final class CheckedText {
    private CheckedText() {}

    /** Returns the content of a file. Without lines it is empty, so that it fits on a full disk. */
    public static byte[] encode(List<String> lines) {
        String text = String.join("\n", lines) + "\n";
        return lines.isEmpty()
                ? new byte[0]
                : (text + "# crc32c " + checksum(text) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the lines in the content of a file, or empty if it is empty or corrupt. */
    public static Optional<List<String>> decode(byte[] content) {
        List<String> all = List.of(new String(content, StandardCharsets.UTF_8).split("\n", -1));
        return Optional.of(all.subList(0, Math.max(0, all.size() - 2)))
                .filter(lines -> !lines.isEmpty() && Arrays.equals(encode(lines), content));
    }

    /** Returns the lines of a file, or empty if it is missing, empty, corrupt or on a bad block. Blocks. */
    public static Optional<List<String>> read(Path file) throws FileSystemException {
        try {
            return decode(Files.readAllBytes(file));
        } catch (FileSystemException e) {
            // A file that cannot be opened, for lack of permission or descriptors, may well be intact.
            if (e instanceof NoSuchFileException) {
                return Optional.empty();
            }
            throw e;
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns the CRC-32C of a text, in hexadecimal. */
    public static String checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
