package dev.likewise.node.api;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.UserRange;
import dev.likewise.replication.cells.CellIdentity.Offer;
import dev.likewise.replication.cells.CellIdentity.OtherCells;
import java.util.Optional;

/** The cell that this node belongs to, as gateway links and features see it. Thread-safe. */
public interface OwnCell {
    /** Returns the value of the {@code cell} setting. */
    String name();

    /** Returns this node's latest cell map, or {@link CellMap#EMPTY} if its cluster is not a cell yet. Never blocks. */
    CellMap map();

    /** Returns the users whose writes this node accepts. Never blocks. */
    UserRange range();

    /**
     * Returns whether the cell is splitting, in which case this node also holds the registers of the other half, and
     * its counter entries include them.
     */
    boolean isSplitting();

    /**
     * Returns why this node is not the cell that a gateway takes it for, if its cluster is not a cell at all. Its
     * {@link #range} then includes all users, although their data is elsewhere. Never blocks.
     */
    Optional<String> outsideInstallation();

    /** Returns why gateways do not use this copy of a cell's data, such as a restored one, if so. Never blocks. */
    Optional<String> whyOutdated();

    /** Returns whether this node has any registers. Blocks. */
    boolean hasData();

    /**
     * Durably merges a cell map from a gateway into this node's map. Blocks.
     *
     * @throws IllegalStateException if this node must not accept the map. For example, the first map of a cluster
     *     that already has likes must assign all users to it.
     */
    void mergeMap(Offer offer);

    /** Merges a map from a source that does not claim that the cell is lost. */
    default void mergeMap(CellMap received) {
        mergeMap(new Offer(received, true, OtherCells.UNKNOWN));
    }

    /**
     * Returns reads that count and list only the registers of a range. Each request from a gateway carries the range
     * that it expects the cell to own, so its totals are correct even if the nodes have different maps. Never blocks.
     *
     * @return empty if this node cannot serve exactly this range
     */
    Optional<Reads> reads(UserRange range);

    /** Returns the error for a request that belongs to another cell. It includes the version of the cell map. */
    default ServiceException misdirected(String detail) {
        return new ServiceException(ErrorCode.MISDIRECTED, detail)
                .withDetail("map_version", (int) Math.min(Integer.MAX_VALUE, map().version()));
    }
}
