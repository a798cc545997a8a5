package dev.likewise.node.api;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.UserRange;
import java.util.Optional;

/** What gateways ask a node about its cell. Safe for all threads. */
public interface OwnCell {
    /** The setting {@code cell}. */
    String name();

    /** The newest map that this node has; {@link CellMap#EMPTY} if its cluster is no cell yet. Never blocks. */
    CellMap map();

    /** The users whose writes this node takes. Never blocks. */
    UserRange range();

    /** Whether this node also has registers of other users, because its cell divides. Its columns count those too. */
    boolean isDividing();

    /** Whether this node has any register beside those of the map. Blocks. */
    boolean hasData();

    /**
     * Merges a map that a gateway has heard of into the own one, durably. Blocks.
     *
     * @throws IllegalArgumentException if this node must not take the map, and says why. For example, the first map of
     *     a cluster that has likes must give it all users.
     */
    void learn(CellMap heard);

    /**
     * Reads that count and list only the registers of a range. A gateway names the range that it expects. So its sum
     * is right, also if it asks nodes that have different maps. Never blocks.
     *
     * @return empty if this node cannot answer for exactly this range
     */
    Optional<Reads> reads(UserRange range);
}
