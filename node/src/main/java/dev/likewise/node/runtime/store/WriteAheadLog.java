package dev.likewise.node.runtime.store;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.FileInputStream;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The write-ahead log: one consecutively numbered record for each {@link Batch}, in segment files that are named after
 * their first record. Thread-safe. A record has this form:
 *
 * <pre>
 * length of the changes (4 bytes) | CRC-32C of the record's number and the changes (4 bytes) | changes
 * </pre>
 *
 * <p>A segment is extended with zeros ahead of its records. Most syncs therefore change no file system metadata, which
 * makes them about twice as fast, and a full disk is detected before any part of a record is written. Segments are
 * never reused, because erased user ids could survive in a reused file.
 *
 * <p>All I/O avoids {@code FileChannel}, which an interrupt of any calling thread would close.
 */
final class WriteAheadLog implements AutoCloseable {

    static final String SUFFIX = ".wal";
    static final int HEADER_BYTES = 8;

    private static final Logger LOG = LoggerFactory.getLogger(WriteAheadLog.class);
    private static final byte[] ZEROS = new byte[256 << 10];

    /** Receives the records that {@link #replay} finds. */
    interface Replay {
        void apply(long record, byte[] changes) throws IOException;
    }

    private final Path dir;
    private final long segmentBytes;

    /** The size of each segment, by the number of its first record. */
    private final NavigableMap<Long, Long> segments = new ConcurrentSkipListMap<>();

    /** Keeps a segment open while it is being synced. Acquired after the log's own lock. */
    private final Object syncLock = new Object();

    /** Keeps {@link #files} from listing a segment that is being deleted, which would look like a lost file. */
    private final Object deletionLock = new Object();

    /** Null until the next append creates a segment. Replaced under both locks. */
    private Segment current;

    private long lastRecord;
    private boolean closed;

    /** The first failure of a sync. Guarded by {@link #syncLock}. */
    private IOException syncFailure;

    /**
     * Opens the log in a directory. Call {@link #replay} and {@link #deleteAll} before the first append.
     *
     * @param segmentBytes the size at which a new segment begins
     */
    WriteAheadLog(Path dir, long segmentBytes) throws IOException {
        this.dir = dir;
        this.segmentBytes = segmentBytes;
        try (Stream<Path> files = Files.list(dir)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                if (name.matches("[0-9]{1,18}\\" + SUFFIX)) {
                    segments.put(Long.parseLong(name.replace(SUFFIX, "")), Files.size(file));
                }
            }
        }
    }

    private Path path(long firstRecord) {
        return dir.resolve(String.format(Locale.ROOT, "%015d%s", firstRecord, SUFFIX));
    }

    /**
     * Reads the records that follow a checkpoint, up to the first one that is missing or damaged. What remains after a
     * crash is therefore always a prefix of what was written.
     *
     * @param checkpoint the number of the last record that is not needed
     */
    synchronized void replay(long checkpoint, Replay replay) throws IOException {
        lastRecord = checkpoint;
        Long first = segments.floorKey(checkpoint + 1);
        for (long segment : segments.tailMap(first == null ? 0 : first, true).keySet()) {
            if (segment > lastRecord + 1) {
                LOG.warn(
                        "Records {} to {} of the write-ahead log in {} are missing or damaged; discarding all later ones",
                        lastRecord + 1,
                        segment - 1,
                        dir);
                return;
            }
            replay(segment, segments.get(segment), replay);
        }
    }

    private void replay(long firstRecord, long size, Replay replay) throws IOException {
        try (DataInputStream in = new DataInputStream(
                new BufferedInputStream(new FileInputStream(path(firstRecord).toFile()), ZEROS.length))) {
            for (long record = firstRecord; ; record++) {
                int length = in.readInt();
                int checksum = in.readInt();
                if (length == 0 && checksum == 0) {
                    return;
                }
                byte[] changes = in.readNBytes(length < 0 || length > size ? 0 : length);
                boolean isNeeded = record > lastRecord;
                if (length <= 0
                        || changes.length != length
                        || (isNeeded && checksum != checksum(record, changes, length))) {
                    LOG.warn(
                            "Record {} in {} is incomplete or damaged, so the log ends there. This is expected after a"
                                    + " power failure; otherwise, check the disk",
                            record,
                            path(firstRecord));
                    return;
                }
                if (isNeeded) {
                    replay.apply(record, changes);
                    lastRecord = record;
                }
            }
        } catch (EOFException end) {
            LOG.trace("Reached the end of {}", path(firstRecord), end);
        }
    }

    private static int checksum(long record, byte[] changes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(record).array());
        crc.update(changes, 0, length);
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
        byte[] bytes = ByteBuffer.allocate(HEADER_BYTES + changes.size())
                .putInt(changes.size())
                .putInt(checksum(record, changes.array(), changes.size()))
                .put(changes.array(), 0, changes.size())
                .array();
        if (current != null && current.end >= segmentBytes) {
            endSegment();
        }
        reserve(record, bytes.length);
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

    /** Makes all earlier records durable. Does not block {@link #append}, except at the end of a segment. */
    void sync() throws IOException {
        synchronized (syncLock) {
            if (current != null) {
                force();
            }
        }
    }

    /** The kernel reports a failed write only once, so a second attempt could declare lost records durable. */
    private void force() throws IOException {
        if (syncFailure != null) {
            throw new IOException(syncFailure.getMessage(), syncFailure);
        }
        try {
            current.force();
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
                Files.deleteIfExists(path(segment));
                segments.remove(segment);
            }
        }
    }

    /** Durably deletes all segments, including any that {@link #replay} has discarded. None may be open. */
    synchronized void deleteAll() throws IOException {
        if (!segments.isEmpty()) {
            deleteUpTo(lastRecord);
            DataDirectory.syncDirectory(dir);
        }
    }

    /** Returns the name and size of each segment. */
    Map<String, Long> files() {
        Map<String, Long> files = new TreeMap<>();
        synchronized (deletionLock) {
            segments.forEach(
                    (first, size) -> files.put(path(first).getFileName().toString(), size));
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
        closeSegment();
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
        private final RandomAccessFile file;
        /** Provides {@code fdatasync}, which {@link RandomAccessFile} lacks. */
        private final AsynchronousFileChannel channel;

        private boolean directorySynced;
        /** The offset after the last record, at which {@link #file} is positioned. */
        private long end;

        private long size;

        Segment(long firstRecord) throws IOException {
            this.firstRecord = firstRecord;
            this.file = new RandomAccessFile(path(firstRecord).toFile(), "rw");
            try {
                this.channel = AsynchronousFileChannel.open(path(firstRecord), StandardOpenOption.WRITE);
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
                    while (wanted > size) {
                        file.write(ZEROS);
                        size += ZEROS.length;
                    }
                } finally {
                    file.seek(end);
                }
                segments.put(firstRecord, size);
            }
        }

        void force() throws IOException {
            channel.force(false);
            if (!directorySynced) {
                DataDirectory.syncDirectory(dir);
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
