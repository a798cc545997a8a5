package dev.likewise.node.runtime.store;

import dev.likewise.crdt.ByteWriter;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;

/** Checks and writes RocksDB's manifest. Source: {@code db/version_edit.cc} and {@code db/log_format.h} in RocksDB. */
final class Manifest {

    static final String NAME = "MANIFEST-000001";

    private static final int LOG_NUMBER = 2;
    private static final int NEXT_FILE_NUMBER = 3;
    private static final int LAST_SEQUENCE = 4;
    private static final int NEW_FILE = 100;
    /** Above all file and sequence numbers. */
    private static final long NUMBER_MAX = 1L << 55;

    private static final int HEADER_BYTES = 7;
    private static final int BLOCK_BYTES = 32 << 10;
    private static final int FRAGMENT_BYTES = BLOCK_BYTES - HEADER_BYTES;
    private static final byte FULL_FRAGMENT = 1;
    private static final byte FIRST_FRAGMENT = 2;
    private static final byte MIDDLE_FRAGMENT = 3;
    private static final byte LAST_FRAGMENT = 4;

    private Manifest() {}

    /**
     * Checks the checksums of a database's current manifest, because RocksDB loops forever on some corrupt record types. It
     * reports a missing or unreadable manifest itself.
     *
     * @throws StoreDamagedException if a record is corrupt
     */
    static void verify(Path dir) {
        Path file;
        byte[] content;
        try {
            file = dir.resolve(Files.readString(dir.resolve("CURRENT")).strip());
            content = Files.readAllBytes(file);
        } catch (IOException | InvalidPathException e) {
            return;
        }
        for (int at = 0; at < content.length; at += BLOCK_BYTES) {
            ByteBuffer block = ByteBuffer.wrap(content, at, Math.min(BLOCK_BYTES, content.length - at))
                    .order(ByteOrder.LITTLE_ENDIAN);
            // A manifest is synced before it becomes current and is never extended, so it cannot be torn.
            while (block.remaining() >= HEADER_BYTES) {
                int checksum = block.getInt();
                int length = Short.toUnsignedInt(block.getShort());
                byte type = block.get();
                if (length > block.remaining() || checksum != checksum(type, content, block.position(), length)) {
                    throw new StoreDamagedException(file + " does not match its checksums", null);
                }
                block.position(block.position() + length);
            }
        }
    }

    private static int checksum(byte type, byte[] bytes, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(type);
        crc.update(bytes, from, length);
        return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
    }

    /** Encodes a manifest with these table files in level 0. Their keys must sort before {@code beyond}. */
    static byte[] of(List<File> tables, byte[] beyond) {
        ByteWriter edit = Keys.buffer().varint(LOG_NUMBER).varint(0);
        edit.varint(NEXT_FILE_NUMBER).varint(NUMBER_MAX).varint(LAST_SEQUENCE).varint(NUMBER_MAX);
        for (File table : tables) {
            long number = Long.parseLong(table.getName().replace(".sst", ""));
            edit.varint(NEW_FILE).varint(0).varint(number).varint(table.length());
            // The widest ranges of keys and of sequence numbers.
            edit.varint(Long.BYTES)
                    .u64(0)
                    .varint((long) beyond.length + Long.BYTES)
                    .raw(beyond)
                    .u64(0);
            edit.varint(0).varint(NUMBER_MAX);
        }
        return fragments(edit.toBytes());
    }

    private static byte[] fragments(byte[] edit) {
        ByteWriter out = Keys.buffer();
        for (int at = 0; at < edit.length; at += FRAGMENT_BYTES) {
            int length = Math.min(FRAGMENT_BYTES, edit.length - at);
            boolean isLast = at + length == edit.length;
            byte type =
                    at == 0 ? (isLast ? FULL_FRAGMENT : FIRST_FRAGMENT) : (isLast ? LAST_FRAGMENT : MIDDLE_FRAGMENT);
            ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
            out.raw(header.putInt(checksum(type, edit, at, length))
                            .putShort((short) length)
                            .put(type)
                            .array())
                    .raw(edit, at, length);
        }
        return out.toBytes();
    }
}
