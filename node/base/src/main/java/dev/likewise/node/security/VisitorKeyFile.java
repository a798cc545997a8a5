package dev.likewise.node.security;

import dev.likewise.common.CheckedText;
import dev.likewise.common.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects a generated file of visitor keys against damage. Like a marker file it has a spare copy, but operators edit
 * it, so the checksum is part of the generated key. The instance methods block.
 */
public record VisitorKeyFile(Path path) {
    private static final int KEY_CHARS_MIN = 32;
    private static final String PREFIX = "lwkey.";
    private static final int CHECKSUM_CHARS = 8;
    private static final Logger LOG = LoggerFactory.getLogger(VisitorKeyFile.class);

    private static String key(String secret) {
        return PREFIX + secret + CheckedText.checksum(secret);
    }

    /** Whether a key is truncated or zeroed, or has only one of the prefix and the checksum of a generated key. */
    public static boolean isDamaged(String key) {
        if (key.length() < KEY_CHARS_MIN || key.contains("\0")) {
            return true;
        }
        String secret = key.substring(PREFIX.length(), key.length() - CHECKSUM_CHARS);
        return key.startsWith(PREFIX) != key.endsWith(CheckedText.checksum(secret));
    }

    private Path spare() {
        return path.resolveSibling(path.getFileName() + ".copy");
    }

    /**
     * Returns the content of an intact copy, or empty if no key has been generated.
     *
     * @throws IOException if no copy is intact
     */
    public Optional<byte[]> read() throws IOException {
        for (Path copy : List.of(path, spare())) {
            if (intactKeys(copy).isPresent()) {
                return Optional.of(Files.readAllBytes(copy));
            }
        }
        if (Files.exists(path) || Files.exists(spare())) {
            throw new IOException("no copy of " + path + " is readable and intact: take it from a backup, or delete "
                    + path + "* and restart the node, which makes every browser a new visitor");
        }
        return Optional.empty();
    }

    /** A file of another user is a new key rather than a damaged one. */
    public boolean isMissingOrDamaged() {
        return intactKeys(path).isEmpty() && (Files.isReadable(path) || !Files.exists(path));
    }

    /** Replaces a missing or damaged file with its spare copy. If neither exists, it gets a key with this secret. */
    public void repairOrCreate(String secret) throws IOException {
        if (isMissingOrDamaged()) {
            Optional<byte[]> saved = read();
            PrivateFiles.replace(path, saved.orElseGet(() -> encode(List.of(key(secret)))));
            saved.ifPresent(any -> LOG.warn(
                    "{} was missing or damaged, and is restored from {}. For a new key, delete both.", path, spare()));
        }
    }

    /** Updates the spare copy, so that a repair never brings back a key that an operator has removed. */
    public void saveSpare(List<String> keys) throws IOException {
        if (!intactKeys(spare()).equals(Optional.of(keys))) {
            PrivateFiles.replace(spare(), encode(keys));
        }
    }

    private static byte[] encode(List<String> keys) {
        return (String.join("\n", keys) + "\n").getBytes(StandardCharsets.ISO_8859_1);
    }

    private static Optional<List<String>> intactKeys(Path file) {
        try {
            return Optional.of(Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                            .map(String::strip)
                            .filter(line -> !line.isEmpty())
                            .toList())
                    .filter(keys -> !keys.isEmpty() && keys.stream().noneMatch(VisitorKeyFile::isDamaged));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
