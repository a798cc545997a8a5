package dev.likewise.cli.consumer;

import java.util.List;
import java.util.Optional;

/**
 * Receives a cluster's changes from a {@link Follower}, on one thread. A consumer stores each cursor atomically with
 * the results of its changes, so it may be killed at any point.
 */
public interface FeedConsumer {
    /** Returns the last cursor that the consumer received; empty initially and while an export is in progress. */
    Optional<String> cursor();

    /**
     * Like {@link #cursor}, but retained during an export, even across restarts. It ties the consumer to its cluster,
     * and keeps the export from being older than the consumer's state.
     */
    Optional<String> notBefore();

    /** @param changes may be empty, if only the cursor has moved */
    void changes(List<FeedLine> changes, String cursor);

    /** Called before an export, which replaces all of the consumer's state. An interrupted export starts again. */
    void exportBegins();

    /** Receives one page of the export, including tombstones. Each key appears once, shard by shard. */
    void exported(List<FeedLine> registers);

    /**
     * @param cursor where the change feed resumes; some of its changes may already be in the export
     */
    void exportEnds(String cursor);

    /** Called about five times per second while there are no changes, including while no node responds. */
    void idle();
}
