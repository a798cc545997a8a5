package dev.likewise.node.runtime.engine;

import dev.likewise.node.runtime.engine.Lifecycle.Fault;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects writes while the disk hangs. Such a disk reports no error, so the node would otherwise stay ready and keep its
 * clients waiting, although a sibling or another region could serve them. Confined to one thread, which must not use the
 * disk.
 */
final class StallWatch {
    static final Duration INTERVAL = Duration.ofSeconds(1);
    static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);
    private static final String REASON = "the disk has not responded for more than " + WAIT_MAX.toSeconds() + " s";

    private final Supplier<Duration> longestWait;
    private final Lifecycle lifecycle;

    /** After a pause of the process, any wait seems long at first. A stall must therefore be seen twice in a row. */
    private boolean seenBefore;

    /** @param longestWait the age of the oldest read, write or sync that has not returned; must not block */
    StallWatch(Supplier<Duration> longestWait, Lifecycle lifecycle) {
        this.longestWait = longestWait;
        this.lifecycle = lifecycle;
    }

    /** Call this once per {@link #INTERVAL}. */
    void check() {
        boolean stalled = longestWait.get().compareTo(WAIT_MAX) > 0;
        boolean reported = lifecycle.has(Fault.DISK_STALLED);
        if (stalled && seenBefore && !reported) {
            lifecycle.raise(Fault.DISK_STALLED, REASON);
            LOG.error("Rejecting writes: {}", REASON);
        } else if (!stalled && reported) {
            lifecycle.clear(Fault.DISK_STALLED);
            LOG.info("The disk responds again; accepting writes unless another issue prevents it");
        }
        seenBefore = stalled;
    }
}
