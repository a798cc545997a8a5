package dev.likewise.node.api;

import dev.likewise.replication.cells.SplitProgress;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Splits this node's cell (docs/how-to/operate/split-a-cell.md). Thread-safe, and never blocks.
 *
 * <p>A request fails with an {@link IllegalStateException} if it conflicts with the current state of the cell, and with
 * a {@link BackdatedWrites.NotWrittenException} if this node cannot write at present. The message includes the remedy.
 */
public interface Splits {
    /**
     * Starts to move the upper half of the users to a new cell, and completes once the new map is durable on this node.
     * Idempotent.
     *
     * @param into the new cell, whose nodes must have joined this cluster
     * @param urls the admin URLs of those nodes; an invalid name or URL causes an {@link IllegalArgumentException}
     */
    CompletionStage<SplitProgress> split(String into, List<String> urls);

    /** Asks all members to abort the split, which succeeds unless one of them has already cut over. */
    CompletionStage<SplitProgress> abort();

    /**
     * Makes this cluster the cell that its settings name, after that cell was lost, and starts to delete the data of all
     * other users (docs/how-to/operate/recover-a-cell.md).
     *
     * @param allowEmpty whether to proceed if the node has no data
     */
    CompletionStage<SplitProgress> recover(boolean allowEmpty);

    /** Returns this node's progress as of its last poll. */
    SplitProgress progress();
}
