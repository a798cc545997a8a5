package dev.likewise.node.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;

/**
 * A table file as RocksDB's manifest describes it.
 *
 * @param checksum the CRC-32C of the whole file, computed while it was written
 */
record TableFile(Path path, long bytes, int checksum) {

    /** Part of the description of a read error. */
    static final String UNREADABLE = " cannot be read";

    /** Small enough not to delay a sync of the log noticeably. */
    private static final int READ_BYTES = 256 << 10;

    private static final ThreadLocal<ByteBuffer> BUFFER = ThreadLocal.withInitial(
            () -> ByteBuffer.allocateDirect(2 * READ_BYTES).alignedSlice(READ_BYTES));

    /** Describes the damage that the directory shows, if any. */
    Optional<String> checkSize() throws IOException {
        try {
            long found = Files.size(path);
            return found == bytes
                    ? Optional.empty()
                    : Optional.of(path + " has " + found + " bytes instead of " + bytes);
        } catch (NoSuchFileException e) {
            return missing();
        }
    }

    private Optional<String> missing() {
        return Optional.of(path + " is missing");
    }

    /**
     * Reads the whole file, and describes its damage, if any.
     *
     * @param pace receives the size of each read in bytes; it may sleep, or throw to cancel
     * @throws IOException if the file cannot be opened for a reason that says nothing about its content
     */
    Optional<String> verify(IntConsumer pace) throws IOException {
        try (FileChannel channel = openUncached()) {
            return channel.size() == bytes ? compareChecksum(channel, pace) : checkSize();
        } catch (NoSuchFileException e) {
            return missing();
        }
    }

    private Optional<String> compareChecksum(FileChannel channel, IntConsumer pace) throws ClosedByInterruptException {
        CRC32C crc = new CRC32C();
        ByteBuffer buffer = BUFFER.get();
        try {
            while (channel.position() < bytes && channel.read(buffer.clear()) > 0) {
                pace.accept(buffer.position());
                crc.update(buffer.flip());
            }
        } catch (ClosedByInterruptException e) {
            throw e;
        } catch (IOException e) {
            return Optional.of(path + UNREADABLE + " (" + e.getMessage() + ")");
        }
        return (int) crc.getValue() == checksum ? Optional.empty() : Optional.of(path + " does not match its checksum");
    }

    /** The page cache would hide damage to the disk, and lose the pages that requests need. */
    private FileChannel openUncached() throws IOException {
        FileChannel direct = null;
        try {
            direct = FileChannel.open(path, StandardOpenOption.READ, directOption());
            // Some file systems reject direct I/O only at the first read, which must not pass for damage.
            direct.read(BUFFER.get().clear(), 0);
            return direct;
        } catch (IOException | ReflectiveOperationException | UnsupportedOperationException unsupported) {
            if (direct != null) {
                direct.close();
            }
            return FileChannel.open(path, StandardOpenOption.READ);
        }
    }

    /** The option is in the module {@code jdk.unsupported}, which a Java runtime may lack. */
    private static OpenOption directOption() throws ReflectiveOperationException {
        return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                .getField("DIRECT")
                .get(null);
    }
}
