package dev.likewise.node.gateway;

import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.Reads.Watched;
import java.util.Comparator;

/** A topic that a gateway subscribes to at its cells. Comparable, so that colliding ids do not make a map slow. */
record Interest(Watched topic, String id) implements Comparable<Interest> {
    private static final Comparator<Interest> ORDER =
            Comparator.comparing(Interest::id).thenComparing(Interest::topic);

    /** Whether the cell of this range has data on the topic. */
    boolean concerns(UserRange range) {
        return topic != Watched.USER || range.has(UserRange.positionOf(id));
    }

    @Override
    public int compareTo(Interest other) {
        return ORDER.compare(this, other);
    }
}
