package dev.likewise.node.runtime.store;

import dev.likewise.crdt.ByteWriter;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The write-ahead log: one consecutively numbered record for each {@link Batch}, in segment files that are named after
 * their first record. Thread-safe. A record has this form:
 *
 * <pre>
 * magic (4 bytes) | CRC-32C (4) | length of the changes (4) | number (8) | last synced record (8) | changes
 * </pre>
 *
 * <p>The checksum covers the rest of the record and a seed, which is the sum of the store's salt and the segment's
 * number, so a record is valid nowhere else. {@link WalReader} reads the log.
 *
 * <p>A segment is extended with zeros ahead of its records. Most syncs therefore change no file system metadata, which
 * makes them about twice as fast, and a full disk is detected before any part of a record is written. Segments are
 * never reused, because erased user ids could survive in a reused file.
 *
 * <p>All I/O avoids {@code FileChannel}, which an interrupt of any calling thread would close.
 */
final class WriteAheadLog implements AutoCloseable {

    static final String SUFFIX = ".wal";
    static final int HEADER_BYTES = 28;

    /** Marks a record for a reader that has lost its place. UTF-8 has none of these bytes, so users cannot forge one. */
    static final int MAGIC = 0xfaf8fdf9;

    private static final byte[] ZEROS = new byte[256 << 10];

    /** Receives the records that {@link #replay} finds. */
    interface Replay {
        void apply(long record, byte[] changes) throws IOException;
    }

    private final Path dir;
    private final long salt;
    private final long segmentBytes;

    /** The size of each segment, by the number of its first record. */
    private final NavigableMap<Long, Long> segments;

    /** Keeps a segment open while it is being synced. Acquired after the log's own lock. */
    private final Object syncLock = new Object();

    /** Keeps {@link #files} from listing a segment that is being deleted, which would look like a lost file. */
    private final Object deletionLock = new Object();

    /** Null until the next append creates a segment. Replaced under both locks. */
    private Segment current;

    /** Null until {@link #deleteAll}. */
    private SyncMark mark;

    private volatile long lastRecord;
    private boolean closed;

    /** The first failure of a sync. Guarded by {@link #syncLock}. */
    private IOException syncFailure;

    /**
     * Opens the log in a directory. Call {@link #replay} and {@link #deleteAll} before the first append.
     *
     * @param segmentBytes the size at which a new segment begins
     */
    WriteAheadLog(Path dir, long salt, long segmentBytes) throws IOException {
        this.dir = dir;
        this.salt = salt;
        this.segmentBytes = segmentBytes;
        this.segments = segmentsIn(dir);
    }

    /** Returns the size of each segment in a directory, by the number of its first record. */
    static NavigableMap<Long, Long> segmentsIn(Path dir) throws IOException {
        NavigableMap<Long, Long> segments = new ConcurrentSkipListMap<>();
        try (Stream<Path> files = Files.list(dir)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                if (name.matches("[0-9]{1,18}\\" + SUFFIX)) {
                    segments.put(Long.parseLong(name.replace(SUFFIX, "")), Files.size(file));
                }
            }
        }
        return segments;
    }

    static Path path(Path dir, long firstRecord) {
        return dir.resolve(String.format(Locale.ROOT, "%015d%s", firstRecord, SUFFIX));
    }

    /**
     * Reads the records that follow a checkpoint, up to a torn tail. What remains after a crash is therefore always a
     * prefix of what was written.
     *
     * @param checkpoint the number of the last record that is not needed
     * @throws StoreDamagedException if a synced record is lost
     */
    synchronized void replay(long checkpoint, Replay replay) throws IOException {
        lastRecord = checkpoint;
        DataDirectory.requireNone(WalReader.read(dir, salt, checkpoint, (record, changes, afterGap) -> {
            if (!afterGap) {
                replay.apply(record, changes);
                lastRecord = record;
            }
        }));
    }

    /** Returns the checksum of the record in {@code bytes[from, to)}. */
    static int checksum(long seed, byte[] bytes, int from, int to) {
        int covered = from + 2 * Integer.BYTES;
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(seed).array());
        crc.update(bytes, covered, to - covered);
        return (int) crc.getValue();
    }

    /**
     * Appends a record with one system call, and returns its number. It then survives the end of the process, but not a
     * power failure.
     *
     * @param changes not empty
     * @throws DiskFullException if nothing was written
     * @throws IOException if the log is in an unknown state, and must not be used any more
     */
    synchronized long append(ByteWriter changes) throws IOException {
        if (closed) {
            throw new IllegalStateException("the store is closed");
        }
        long record = lastRecord + 1;
        byte[] bytes = new byte[HEADER_BYTES + changes.size()];
        if (current != null && current.end >= segmentBytes) {
            endSegment();
        }
        reserve(record, bytes.length);
        ByteBuffer.wrap(bytes)
                .putInt(MAGIC)
                .putInt(0)
                .putInt(changes.size())
                .putLong(record)
                .putLong(mark.record())
                .put(changes.array(), 0, changes.size())
                .putInt(Integer.BYTES, checksum(salt + current.firstRecord, bytes, 0, bytes.length));
        current.file.write(bytes);
        current.end += bytes.length;
        lastRecord = record;
        return record;
    }

    private void reserve(long record, int length) throws IOException {
        try {
            if (current == null) {
                Segment created = new Segment(record);
                synchronized (syncLock) {
                    current = created;
                }
            }
            current.extendTo(current.end + length);
        } catch (IOException e) {
            boolean full = String.valueOf(e.getMessage()).contains("No space left")
                    || (Files.isDirectory(dir) && dir.toFile().getUsableSpace() < ZEROS.length);
            throw full ? new DiskFullException(e) : e;
        }
    }

    /**
     * Makes all earlier records durable. Does not block {@link #append}, except at the end of a segment.
     *
     * @return false if the segment has been deleted or truncated, so that a restart would not find them
     */
    boolean sync() throws IOException {
        synchronized (syncLock) {
            if (current == null) {
                return true;
            }
            force();
            return current.isInPlace();
        }
    }

    /** See {@link SyncMark#persist}. */
    void persistMark() throws IOException {
        mark.persist();
    }

    /** See {@link SyncMark#rewrite}. */
    void rewriteMark() throws IOException {
        mark.rewrite();
    }

    /** The kernel reports a failed write only once, so a second attempt could declare lost records durable. */
    private void force() throws IOException {
        if (syncFailure != null) {
            throw new IOException(syncFailure.getMessage(), syncFailure);
        }
        try {
            long written = lastRecord;
            current.force();
            mark.advance(written);
        } catch (IOException e) {
            syncFailure = e;
            throw e;
        }
    }

    /** Syncs and closes the current segment, so that {@link #deleteUpTo} can delete all existing records. */
    synchronized void endSegment() throws IOException {
        synchronized (syncLock) {
            // A full disk can leave a segment empty. Its successor would have the same name, and be deleted with it.
            if (current != null && current.end > 0) {
                force();
                closeSegment();
            }
        }
    }

    /** Deletes the closed segments that contain no record after a checkpoint. */
    void deleteUpTo(long checkpoint) throws IOException {
        List<Long> obsolete;
        synchronized (this) {
            Long kept = current == null && lastRecord <= checkpoint
                    ? Long.valueOf(Long.MAX_VALUE)
                    : segments.floorKey(checkpoint + 1);
            obsolete = kept == null
                    ? List.of()
                    : List.copyOf(segments.headMap(kept).keySet());
        }
        for (long segment : obsolete) {
            synchronized (deletionLock) {
                Files.deleteIfExists(path(dir, segment));
                segments.remove(segment);
            }
        }
    }

    /** Durably deletes all segments, with any torn tail or failed write. All records must be in a checkpoint. */
    synchronized void deleteAll() throws IOException {
        synchronized (syncLock) {
            closeSegment();
            syncFailure = null;
        }
        if (mark == null) {
            mark = new SyncMark(dir, lastRecord);
        } else {
            mark.advance(lastRecord);
            mark.rewrite();
        }
        if (!segments.isEmpty()) {
            deleteUpTo(lastRecord);
            DataDirectory.sync(dir);
        }
    }

    /** Returns the name and size of each file. */
    Map<String, Long> files() {
        Map<String, Long> files = new TreeMap<>(Map.of(SyncMark.FILE, SyncMark.FILE_BYTES));
        synchronized (deletionLock) {
            segments.forEach(
                    (first, size) -> files.put(path(dir, first).getFileName().toString(), size));
        }
        return files;
    }

    /** Returns the size of all segments. */
    long bytes() {
        return segments.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Closes the current segment without syncing it. */
    @Override
    public synchronized void close() throws IOException {
        closed = true;
        try {
            closeSegment();
        } finally {
            if (mark != null) {
                mark.close();
            }
        }
    }

    private void closeSegment() throws IOException {
        synchronized (syncLock) {
            if (current != null) {
                Segment closing = current;
                current = null;
                closing.close();
            }
        }
    }

    /** The segment that is being written. */
    private final class Segment {

        private final long firstRecord;
        private final File name;
        private final RandomAccessFile file;
        /** Provides {@code fdatasync}, which {@link RandomAccessFile} lacks. */
        private final AsynchronousFileChannel channel;

        private boolean directorySynced;
        /** The offset after the last record, at which {@link #file} is positioned. */
        private long end;

        private volatile long size;

        Segment(long firstRecord) throws IOException {
            this.firstRecord = firstRecord;
            this.name = path(dir, firstRecord).toFile();
            this.file = new RandomAccessFile(name, "rw");
            try {
                this.channel = AsynchronousFileChannel.open(name.toPath(), StandardOpenOption.WRITE);
            } catch (IOException e) {
                file.close();
                throw e;
            }
            segments.put(firstRecord, 0L);
        }

        void extendTo(long wanted) throws IOException {
            if (wanted > size) {
                file.seek(size);
                try {
                    for (long at = size; at < wanted; at += ZEROS.length) {
                        file.write(ZEROS);
                        size = at + ZEROS.length;
                    }
                } finally {
                    file.seek(end);
                }
                segments.put(firstRecord, size);
            }
        }

        boolean isInPlace() {
            // The size is read first, because an append may extend the file meanwhile.
            return size <= name.length();
        }

        void force() throws IOException {
            channel.force(false);
            if (!directorySynced) {
                DataDirectory.sync(dir);
                directorySynced = true;
            }
        }

        void close() throws IOException {
            try (file) {
                channel.close();
            }
        }
    }
}
