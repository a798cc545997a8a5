package dev.likewise.node.gateway;

import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.Reads.Watched;
import java.util.Comparator;

/** A topic that a gateway subscribes to at its cells. Comparable, so that hash collisions do not slow down a map. */
record Interest(Watched topic, String id) implements Comparable<Interest> {
    private static final Comparator<Interest> ORDER =
            Comparator.comparing(Interest::id).thenComparing(Interest::topic);

    /** Returns whether the cell that owns this range has data for the topic. */
    boolean concerns(UserRange range) {
        return topic != Watched.USER || range.contains(UserRange.positionOf(id));
    }

    @Override
    public int compareTo(Interest other) {
        return ORDER.compare(this, other);
    }
}
