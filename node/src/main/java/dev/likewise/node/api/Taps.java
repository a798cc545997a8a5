package dev.likewise.node.api;

import java.util.Optional;

/** Takes taps. Never blocks; safe for all threads. */
public interface Taps {
    /**
     * Gives a tap to the writer of its shard.
     *
     * @return {@link Accepted#TAKEN} if the node will answer the tap; otherwise nothing happened and no answer comes
     */
    Accepted submit(PendingTap tap);

    /** Whether a mailbox is more than half full. Clients with many taps should come later then. */
    boolean isBusy();

    /** Why this node takes no taps now, in a sentence; empty if it takes them. */
    Optional<String> refusal();

    /** Whether a tap was taken. */
    enum Accepted {
        /** The answer comes. */
        TAKEN,
        /** The shard's mailbox is full: 503 with {@code Retry-After}. */
        OVERLOADED,
        /** {@link #refusal} says why: 503. */
        NOT_WRITABLE
    }
}
