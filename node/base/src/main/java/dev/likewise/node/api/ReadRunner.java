package dev.likewise.node.api;

import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs reads so that an event loop never waits for the disk or for the cells. A read is a function of {@link Reads}.
 * It may be abandoned at a missing value and run again from the start, so it must finish reading before it responds.
 * Thread-safe. Only {@link #runBlocking} blocks.
 */
public interface ReadRunner {
    /**
     * Starts a read on the calling thread, where it completes if all its values are in memory. If a later run fails,
     * the requester is rejected.
     *
     * @throws ServiceException if too many reads are waiting, or if the first run throws it
     */
    void run(Requester requester, Consumer<Reads> read);

    /** Like {@link #run}, for a read that is unlikely to be served from memory, so that attempt may be skipped. */
    void runCold(Requester requester, Consumer<Reads> read);

    /** Like {@link #runCold}, but returns {@code false} if too many reads are waiting. */
    boolean offer(Requester requester, Consumer<Reads> read);

    /** Runs a read to completion on the calling thread, and leaves its counts in the cache. */
    <T> T runBlocking(Function<Reads, T> read);
}
