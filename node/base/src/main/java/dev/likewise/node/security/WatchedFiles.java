package dev.likewise.node.security;

import dev.likewise.common.ProtectedFiles;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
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
 * A value loaded from files and reloaded when one of them changes. The old value is kept while the new content is
 * unusable, because a half-written key file must not lock out all users.
 *
 * @param <T> the value
 */
public final class WatchedFiles<T> implements Monitored {
    private static final Logger LOG = LoggerFactory.getLogger(WatchedFiles.class);

    /** Loads the value from the current files. Blocks. */
    @FunctionalInterface
    public interface Loader<T> {
        /**
         * @throws IOException if the files are unusable; the message names the file and the reason
         */
        T load() throws IOException;
    }

    /** Content after this many bytes is not compared: no key or certificate chain is that long. */
    private static final int BYTES_MAX = 1 << 20;

    private static final ByteBuffer MISSING = ByteBuffer.allocate(0);

    private final List<Path> files;
    private final Loader<T> loader;
    /**
     * The content behind the current value. Compared in full, because tools can replace a file but keep its time and
     * size.
     */
    private List<ByteBuffer> contents;
    /** Why the files are unusable now; empty if they are usable. */
    private volatile String issue = "";

    private volatile T current;

    /**
     * Loads the initial value. Blocks.
     *
     * @throws IOException if the files are unusable
     */
    public WatchedFiles(List<Path> files, Loader<T> loader) throws IOException {
        this.files = List.copyOf(files);
        this.loader = loader;
        this.contents = contents();
        this.current = loader.load();
    }

    /** The value from the last usable content. Any thread; never blocks. */
    public T current() {
        return current;
    }

    /** Returns why the files are currently unusable, or empty if they are usable. Thread-safe; never blocks. */
    public Optional<String> issue() {
        return Optional.of(issue).filter(why -> !why.isEmpty());
    }

    /** Returns the metric that counts the unusable sets of files. */
    public static MetricWriter.Metric unusable(MetricWriter out) {
        return out.gauge(
                "likewise_unusable_files",
                "Changed sets of key or certificate files that cannot be loaded. The old ones stay in use.");
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        unusable(out).is(issue.isEmpty() ? 0 : 1);
    }

    @Override
    public void checkHealth(HealthCheck check) {
        issue().ifPresent(reason -> {
            check.raise(Alert.KEY_FILES_UNUSABLE, reason, check.keyFileSteps(files.stream()), check.node());
            check.warn(reason + "; the previous version remains in use until this node restarts");
        });
    }

    /** Reads the files and reloads the value if any has changed. Blocks. */
    public synchronized void poll() {
        // Read before loading, so that a concurrent change is detected by the next poll.
        List<ByteBuffer> now = contents();
        if (now.equals(contents)) {
            issue = "";
            return;
        }
        try {
            current = loader.load();
            contents = now;
            issue = "";
            LOG.info("reloaded {}", files);
        } catch (IOException e) {
            // A loader may have applied a part, so even the previous content must be loaded again.
            contents = List.of();
            // Every poll retries, but each reason is logged only once.
            if (!Objects.equals(e.getMessage(), issue)) {
                LOG.error("{}; the previous version remains in use", e.getMessage());
            }
            issue = String.valueOf(e.getMessage());
        }
    }

    private List<ByteBuffer> contents() {
        return files.stream().map(WatchedFiles::content).toList();
    }

    /** A file that every user can modify counts as missing, so that a change of its mode runs the loader too. */
    private static ByteBuffer content(Path file) {
        if (ProtectedFiles.violation(file).isPresent()) {
            return MISSING;
        }
        try (InputStream in = Files.newInputStream(file)) {
            return ByteBuffer.wrap(in.readNBytes(BYTES_MAX));
        } catch (IOException e) {
            return MISSING;
        }
    }
}
