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
     * @param allowEmpty whether to proceed if the node has no data of the cell. That makes the hidden counts of its
     *     posts public, and lifts the blocks and bans of its users.
     */
    CompletionStage<SavedWrites> recover(boolean allowEmpty);

    /**
     * The writes for other cells' users that a recovery has saved, because those cells may lack them.
     *
     * @param importable the number of lines in {@code file}
     * @param other the number of writes that no import can express, such as an unfollow, which {@code report} lists
     * @param imported the number of rows that were deleted unsaved, because they came from an import
     * @param file a path on the node; empty if nothing was saved, as are {@code report} and {@code asOf}
     * @param asOf the time of the oldest write, with which an import can tell whether it might revive a removed like
     */
    record SavedWrites(long importable, long other, long imported, String file, String report, String asOf) {
        public static final SavedWrites NONE = new SavedWrites(0, 0, 0, "", "", "");
    }

    /** Returns this node's progress as of its last poll. */
    SplitProgress progress();
}
