package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.UserRange;

/**
 * The users whose writes this node accepts. {@link LocalWrites} rejects other writes on submission, and the replica
 * rejects those that were queued when the range changed. Thread-safe.
 */
final class OwnedRange {
    private volatile UserRange range = UserRange.ALL;
    private volatile boolean splitting;

    UserRange current() {
        return range;
    }

    boolean isSplitting() {
        return splitting;
    }

    void moveTo(UserRange next, boolean isSplit) {
        splitting = isSplit;
        range = next;
    }
}
