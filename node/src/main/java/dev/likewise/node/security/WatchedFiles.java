package dev.likewise.node.security;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value made from files, and made again when a file changes. While new content is unusable the old value stays: a
 * half-written key file must not lock out all users.
 *
 * @param <T> the value
 */
public final class WatchedFiles<T> {
    private static final Logger LOG = LoggerFactory.getLogger(WatchedFiles.class);

    /** Makes a value from the files as they are now. Blocks. */
    @FunctionalInterface
    public interface Maker<T> {
        /** @throws IOException if the files are unusable; its message is one sentence with the file and the reason */
        T make() throws IOException;
    }

    /** Content after this many bytes is not compared: no key or certificate chain is that long. */
    private static final int BYTES_MAX = 1 << 20;

    private static final ByteBuffer MISSING = ByteBuffer.allocate(0);

    private final List<Path> files;
    private final Maker<T> maker;
    /**
     * What the current value was made from. Compared whole, because tools can replace a file and keep its time and
     * size.
     */
    private List<ByteBuffer> contents;
    /** Why the files are unusable now; empty if they are usable. */
    private volatile String trouble = "";

    private volatile T current;

    /**
     * Makes the first value. Blocks.
     *
     * @throws IOException if the files are unusable
     */
    public WatchedFiles(List<Path> files, Maker<T> maker) throws IOException {
        this.files = List.copyOf(files);
        this.maker = maker;
        this.contents = contents();
        this.current = maker.make();
    }

    /** The value from the last usable content. Any thread; never blocks. */
    public T current() {
        return current;
    }

    /** Why the files are unusable now, as a sentence; empty if they are usable. Any thread; never blocks. */
    public Optional<String> trouble() {
        return Optional.of(trouble).filter(why -> !why.isEmpty());
    }

    /** Reads the files, and makes the value again if one has changed. Blocks. */
    public synchronized void look() {
        // Read before the value is made: a later change is then found by the next look.
        List<ByteBuffer> now = contents();
        if (now.equals(contents)) {
            trouble = "";
            return;
        }
        try {
            current = maker.make();
            contents = now;
            trouble = "";
            LOG.info("read again: {}", files);
        } catch (IOException e) {
            // Every look tries again, but the log has each reason once.
            if (!Objects.equals(e.getMessage(), trouble)) {
                LOG.error("{}; what was read before still holds", e.getMessage());
            }
            trouble = String.valueOf(e.getMessage());
        }
    }

    private List<ByteBuffer> contents() {
        return files.stream().map(WatchedFiles::content).toList();
    }

    private static ByteBuffer content(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return ByteBuffer.wrap(in.readNBytes(BYTES_MAX));
        } catch (IOException e) {
            return MISSING;
        }
    }
}
