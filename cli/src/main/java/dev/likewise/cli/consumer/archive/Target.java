package dev.likewise.cli.consumer.archive;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The place of an archive's files. A file never changes. Names are relative, with slashes. All methods block. Several
 * processes may use one target.
 */
public interface Target extends AutoCloseable {
    /**
     * Writes a file, unless the name is taken. The file appears whole or not at all, and is durable on return. After an
     * exception it may exist.
     *
     * @return false if the name is taken
     */
    boolean create(String name, byte[] bytes) throws IOException;

    /** Empty if there is no such file. */
    Optional<byte[]> read(String name) throws IOException;

    /** The names of all files below a folder, in any order. */
    List<String> list(String folder) throws IOException;

    /** The names of the files and folders at the top level, in any order. Of more than 1,000, any 1,000. */
    List<String> topLevel() throws IOException;

    /** Deletes those of the files that exist, and what an interrupted {@link #create} of them has left. */
    void delete(List<String> names) throws IOException;

    @Override
    void close();
}
