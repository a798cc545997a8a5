package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridTimestamp;

/**
 * Bounds the stamp of a forwarded tap. A home that does not answer in time may still take the tap, but only with a
 * stamp up to the end of that time. The next node stamps the tap after that time. So the first copy can never undo what
 * the user does after the answer, however late that copy appears.
 *
 * @param after the stamp is later than this: the {@code until} of the homes that did not answer
 * @param until the stamp is at most this, or the tap is not taken
 */
public record Fence(HybridTimestamp after, HybridTimestamp until) {
    /** No bounds. */
    public static final Fence NONE = above(HybridTimestamp.ZERO);

    /** The fence for the last node that gets a tap. No node follows it, so it has no upper bound. */
    public static Fence above(HybridTimestamp after) {
        return new Fence(after, new HybridTimestamp(Long.MAX_VALUE));
    }

    /** Whether another node may have taken the tap too. */
    public boolean isFailover() {
        return !after.equals(HybridTimestamp.ZERO);
    }

    /** Whether the sender may have stopped waiting. */
    public boolean isOver(Now now) {
        return now.wallMicros() > until.micros();
    }
}
