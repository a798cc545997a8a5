package dev.likewise.node.runtime.store;

import dev.likewise.crdt.ByteWriter;
import dev.likewise.node.runtime.store.Keys.Family;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code METADATA}, a spare copy of the rows of {@code meta}: encoded {@link Change}s and their CRC-32C.
 * Without these rows, a damaged store could neither find its cluster nor decode its registers.
 */
final class MetadataCopy {

    static final String FILE = "METADATA";

    private static final Logger LOG = LoggerFactory.getLogger(MetadataCopy.class);

    private MetadataCopy() {}

    /**
     * Replaces the copy atomically. An intact store does not need it, so a failure only removes the outdated copy.
     *
     * @param rows puts to {@link Family#META}
     */
    static void write(Path dir, Batch rows) {
        byte[] changes = rows.changes().toBytes();
        Path unfinished = dir.resolve(FILE + ".new");
        try (FileOutputStream out = new FileOutputStream(unfinished.toFile())) {
            out.write(new ByteWriter(0)
                    .raw(changes)
                    .u32(checksum(changes, changes.length))
                    .toBytes());
            out.getFD().sync();
            Files.move(unfinished, dir.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
            DataDirectory.sync(dir);
        } catch (IOException e) {
            if (dir.resolve(FILE).toFile().delete()) {
                LOG.warn("Cannot write {}; the next checkpoint tries again: {}", unfinished, e.getMessage());
            }
        }
    }

    /** Returns the rows, or empty if the file is missing, unreadable or corrupt. */
    static Optional<SortedMap<byte[], byte[]>> read(Path dir) {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(dir.resolve(FILE));
        } catch (IOException e) {
            return Optional.empty();
        }
        int length = bytes.length - Integer.BYTES;
        if (length <= 0 || ByteBuffer.wrap(bytes).getInt(length) != checksum(bytes, length)) {
            return Optional.empty();
        }
        SortedMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
        for (int at = 0; at < length; at = Change.end(bytes, at)) {
            rows.put(Change.key(bytes, at), Change.value(bytes, at));
        }
        return Optional.of(rows);
    }

    /**
     * Applies the readable records of the write-ahead log to the rows of a store that is not open.
     *
     * @param rows as of the checkpoint that they name
     */
    static void rollForward(Path dir, SortedMap<byte[], byte[]> rows) throws IOException {
        long salt = Values.number(rows.get(Keys.SALT));
        WalReader.read(dir, salt, Values.number(rows.get(Keys.CHECKPOINT)), (record, changes, afterGap) -> {
            for (int at = 0; at < changes.length && !afterGap; at = Change.end(changes, at)) {
                if (Change.family(changes, at) == Family.META && Change.operation(changes, at) == Change.PUT) {
                    rows.put(Change.key(changes, at), Change.value(changes, at));
                }
            }
        });
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
