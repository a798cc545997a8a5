package dev.likewise.node.runtime.store;

import static dev.likewise.node.runtime.store.WriteAheadLog.HEADER_BYTES;

import dev.likewise.node.runtime.store.Keys.Family;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;

/**
 * Reads the records that follow a checkpoint in a {@link WriteAheadLog}, and tells a torn tail from corruption (ADR
 * 0056). Changes no file.
 *
 * <p>A crash can destroy only records that were never synced. An unreadable record is therefore damage if anything
 * proves that it was synced: the {@link SyncMark}, a later record, or a later segment.
 *
 * <p>Source: Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018.
 */
final class WalReader {

    /** How much an unreadable sector costs. */
    private static final int READ_BYTES = 16 << 10;

    /** Receives the intact records, in order. */
    interface RecordVisitor {
        /** @param afterGap whether an earlier record is unreadable */
        void visit(long record, byte[] changes, boolean afterGap) throws IOException;
    }

    private final Path dir;
    private final long salt;
    private final RecordVisitor visitor;
    private final List<String> damage = new ArrayList<>();

    /** The last record before the first gap. */
    private long end;

    private long lastRead;
    private long synced;

    private WalReader(Path dir, long salt, long checkpoint, RecordVisitor visitor) {
        this.dir = dir;
        this.salt = salt;
        this.visitor = visitor;
        this.end = checkpoint;
        this.lastRead = checkpoint;
    }

    /** Visits the records after a checkpoint, and describes the damage. The list is empty if no synced record is lost. */
    static List<String> read(Path dir, long salt, long checkpoint, RecordVisitor visitor) throws IOException {
        return new WalReader(dir, salt, checkpoint, visitor).readAll();
    }

    /** The same for the records that these tables lack. */
    static List<String> read(Path dir, Tables tables, RecordVisitor visitor) throws IOException {
        long salt = Values.number(tables.get(Family.META, Keys.SALT));
        return read(dir, salt, Values.number(tables.get(Family.META, Keys.CHECKPOINT)), visitor);
    }

    private List<String> readAll() throws IOException {
        OptionalLong mark = SyncMark.read(dir);
        if (mark.isEmpty()) {
            damage.add(dir.resolve(SyncMark.FILE) + " is missing or corrupt, so the write-ahead log may be incomplete");
        }
        synced = mark.orElse(0);
        NavigableMap<Long, Long> segments = WriteAheadLog.segmentsIn(dir);
        Long first = segments.floorKey(end + 1);
        for (long segment : segments.tailMap(first == null ? 0 : first, true).keySet()) {
            synced = Math.max(synced, segment - 1);
            scan(segment, content(WriteAheadLog.path(dir, segment)));
        }
        if (synced > end) {
            Long segment = segments.floorKey(end + 1);
            damage.add("record " + (end + 1) + " of the write-ahead log is "
                    + (segment == null
                            ? "in none of the files in " + dir
                            : "missing or corrupt in or after " + WriteAheadLog.path(dir, segment))
                    + ", although the log was synced up to record " + synced);
        }
        return damage;
    }

    private byte[] content(Path segment) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "r")) {
            byte[] bytes = new byte[Math.toIntExact(file.length())];
            IOException failure = null;
            for (int at = 0; at < bytes.length; at += READ_BYTES) {
                try {
                    file.seek(at);
                    file.readFully(bytes, at, Math.min(READ_BYTES, bytes.length - at));
                } catch (IOException e) {
                    failure = e;
                }
            }
            if (failure != null) {
                damage.add(segment + " cannot be read (" + failure.getMessage() + ")");
            }
            return bytes;
        }
    }

    private void scan(long segment, byte[] content) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(content);
        int at = 0;
        while (at + HEADER_BYTES <= bytes.limit()) {
            if (bytes.getInt(at) == WriteAheadLog.MAGIC) {
                at = readRecord(segment, content, at);
            } else {
                at += bytes.getLong(at) == 0 ? Long.BYTES : 1;
            }
        }
    }

    /** Returns the offset at which the search continues. */
    private int readRecord(long segment, byte[] content, int at) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(content).position(at + Integer.BYTES);
        int checksum = bytes.getInt();
        int length = bytes.getInt();
        long record = bytes.getLong();
        long syncedBefore = bytes.getLong();
        int next = bytes.position() + length;
        if (length <= 0
                || length > bytes.remaining()
                || checksum != WriteAheadLog.checksum(salt + segment, content, at, next)) {
            return at + 1;
        }
        synced = Math.max(synced, syncedBefore);
        if (record > lastRead) {
            lastRead = record;
            end = record == end + 1 ? record : end;
            visitor.visit(record, Arrays.copyOfRange(content, bytes.position(), next), record > end);
        }
        return next;
    }
}
