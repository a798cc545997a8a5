package dev.likewise.cli.consumer.archive;

import dev.likewise.replication.wire.Chain;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The storage for the files of an archive or of backups, which are immutable. Names are relative and separated by slashes. All methods
 * block. Several processes may use the same storage.
 */
public interface ArchiveStorage extends AutoCloseable {
    /** What to tell the operator if {@link #hasKeptVersions}. */
    String VERSIONS_KEPT =
            "the bucket keeps deleted files, and the erased users in them, as noncurrent versions: give it a"
                    + " lifecycle rule that expires these";

    /**
     * Writes a file unless the name is taken. The file appears atomically and is durable on return. After an exception
     * it may or may not exist.
     *
     * @return false if the name is taken
     */
    default boolean create(String name, byte[] bytes) throws IOException {
        return create(
                name,
                () -> new ByteArrayInputStream(bytes),
                bytes.length,
                HexFormat.of().formatHex(Chain.sha256().digest(bytes)));
    }

    /**
     * Like {@link #create(String, byte[])}, for a file that need not fit into memory.
     *
     * @param content is called again for each attempt
     * @param sha256 of the content, in hexadecimal; a bucket rejects content that does not match
     */
    boolean create(String name, Supplier<InputStream> content, long bytes, String sha256) throws IOException;

    /** Like {@link #read}, for a file that need not fit into memory. */
    Optional<InputStream> open(String name) throws IOException;

    /** Empty if there is no such file. */
    Optional<byte[]> read(String name) throws IOException;

    /** The names of all files below a folder, in any order. The empty name is that of the top level. */
    default List<String> list(String folder) throws IOException {
        return List.copyOf(sizes(folder).keySet());
    }

    /** Like {@link #list}, with the size of each file in bytes. */
    Map<String, Long> sizes(String folder) throws IOException;

    /** Returns the time by the clock of the bucket's server or the file server. Needs permission to write. */
    Instant now() throws IOException;

    /** Returns the names of the top-level files and folders, in any order. May be truncated to any 1,000 of them. */
    List<String> topLevel() throws IOException;

    /** Deletes those of the files that exist, and any leftovers from an interrupted {@link #create} of them. */
    void delete(List<String> names) throws IOException;

    /** Whether a deletion has only hidden a file so far, as it does in a bucket with versioning or Object Lock. */
    default boolean hasKeptVersions() {
        return false;
    }

    /** Whether a folder is a symbolic link, whose content is elsewhere. */
    default boolean isLink(String folder) {
        return false;
    }

    @Override
    void close();
}
