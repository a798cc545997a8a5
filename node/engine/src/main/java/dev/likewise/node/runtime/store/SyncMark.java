package dev.likewise.node.runtime.store;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * The file {@code SYNCED}, which holds the number of a durable record of the {@link WriteAheadLog}. It proves the loss
 * of a log's end or of whole segments, which the log itself cannot show. Thread-safe.
 *
 * <p>It is written after each sync of the log but rarely synced itself, so after a power failure it may be behind,
 * though never ahead. Writes alternate between two blocks, each with the number and its complement, so that a torn
 * write or a corrupt block leaves the other.
 */
final class SyncMark implements AutoCloseable {

    static final String FILE = "SYNCED";

    private static final int BLOCK_BYTES = 4096;
    private static final int ENTRY_BYTES = 2 * Long.BYTES;
    static final long FILE_BYTES = BLOCK_BYTES + ENTRY_BYTES;

    private final Path path;
    private RandomAccessFile file;
    private int offset;
    private volatile long record;
    private volatile long persisted;

    /** Creates or overwrites the file. Durable on return. */
    SyncMark(Path dir, long record) throws IOException {
        this.path = dir.resolve(FILE);
        this.record = record;
        try {
            rewrite();
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Returns the record in a directory's file, or empty if that is missing, unreadable or corrupt. */
    static OptionalLong read(Path dir) throws IOException {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(dir.resolve(FILE)));
            return IntStream.of(0, BLOCK_BYTES)
                    .filter(at ->
                            at + ENTRY_BYTES <= bytes.limit() && bytes.getLong(at) == ~bytes.getLong(at + Long.BYTES))
                    .mapToLong(bytes::getLong)
                    .max();
        } catch (IOException e) {
            // A file that cannot be opened, for lack of permission or descriptors, may well be intact.
            if (e instanceof FileSystemException && !(e instanceof NoSuchFileException)) {
                throw e;
            }
            return OptionalLong.empty();
        }
    }

    long record() {
        return record;
    }

    /** Records that the log is durable up to here. That survives the end of the process, but not a power failure. */
    synchronized void advance(long synced) throws IOException {
        if (synced > record) {
            record = synced;
            write();
        }
    }

    private void write() throws IOException {
        offset = BLOCK_BYTES - offset;
        file.seek(offset);
        file.write(ByteBuffer.allocate(ENTRY_BYTES)
                .putLong(record)
                .putLong(~record)
                .array());
    }

    /** Makes the mark durable. Does not block {@link #advance}. */
    void persist() throws IOException {
        long written = record;
        if (written > persisted && Files.exists(path)) {
            DataDirectory.sync(path);
            persisted = written;
        }
    }

    /** Durably writes the whole file again, which repairs any damage to it. */
    void rewrite() throws IOException {
        boolean existed = Files.exists(path);
        synchronized (this) {
            RandomAccessFile reopened = new RandomAccessFile(path.toFile(), "rw");
            close();
            file = reopened;
            write();
            write();
        }
        DataDirectory.sync(path);
        if (!existed) {
            DataDirectory.sync(path.getParent());
        }
    }

    @Override
    public synchronized void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
