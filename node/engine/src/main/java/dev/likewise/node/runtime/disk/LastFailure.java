package dev.likewise.node.runtime.disk;

import dev.likewise.common.Trees;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Why a recurring job, such as a backup, last failed. The failure is remembered across restarts until the job succeeds.
 *
 * <p>The marker file {@code JOB-failed} is created before an attempt and deleted after a success, so an attempt also
 * counts as failed if the process is killed or the attempt fills the disk. The file starts empty, which needs no data
 * block, and receives the reason if there is room. All methods except {@link #reason} block on disk I/O. They log disk
 * errors instead of throwing them, because the job's own outcome matters more. Thread-safe.
 */
public final class LastFailure {
    private static final Logger LOG = LoggerFactory.getLogger(LastFailure.class);

    private final DataFiles files;
    private final String marker;
    private volatile Optional<String> reason;

    public LastFailure(DataFiles files, String job) {
        this.files = files;
        this.marker = job + "-failed";
        String unknown = "The last " + job + " was interrupted, or the disk could not record why it failed.";
        try {
            reason = files.read(marker).map(lines -> lines.isEmpty() ? unknown : String.join(" ", lines));
        } catch (UncheckedIOException e) {
            reason = Optional.of(unknown);
        }
    }

    /** Returns why the last attempt failed, or empty if there was none or it succeeded. Ignores a running attempt. */
    public Optional<String> reason() {
        return reason;
    }

    /** Call before each attempt. */
    public synchronized void begin() {
        save(() -> files.write(marker, reason.stream().toList()));
    }

    public synchronized void fail(String why) {
        reason = Optional.of(why);
        save(() -> files.write(marker, List.of(why)));
    }

    public synchronized void succeed() {
        save(() -> files.delete(marker));
        reason = Optional.empty();
    }

    private void save(Runnable change) {
        try {
            change.run();
        } catch (UncheckedIOException e) {
            LOG.warn("Cannot update {}: {}", files.dir().resolve(marker), Trees.reason(e.getCause()));
        }
    }
}
