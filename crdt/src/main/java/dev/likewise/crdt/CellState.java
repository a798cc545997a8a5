package dev.likewise.crdt;

import dev.likewise.crdt.CellMap.CellAssignment;
import dev.likewise.crdt.CellMap.CellStage;
import java.util.Comparator;
import java.util.Optional;

/**
 * The cell map that a cluster knows, and the cluster's own place in it. It is part of the {@link MemberTable}, so it is
 * stored, gossiped and backed up together with the members (ADR 0050). Immutable.
 *
 * <p>Each of the three ranges encloses the next: {@code initial}, {@code counted} and {@code held}. The last two
 * only shrink, so they also serve as the epoch of the cluster's data.
 *
 * @param name the cell whose data the cluster holds; empty if it is not a cell
 * @param initial the users that the cluster had when it became a cell, or was recovered by an import
 * @param counted the users that its counter entries may still include. It shrinks when a split ends.
 * @param held the users whose registers it keeps. It shrinks at the cutover of a split.
 */
public record CellState(CellMap map, String name, UserRange initial, UserRange counted, UserRange held) {
    /** The state of a cluster that is not a cell, and therefore owns all users. */
    public static final CellState NONE = new CellState(CellMap.EMPTY, "", UserRange.ALL, UserRange.ALL, UserRange.ALL);

    private static final Comparator<UserRange> NARROWEST_FIRST = Comparator.comparingLong(
                    (UserRange range) -> range.to() - range.from())
            .thenComparingLong(UserRange::from);
    private static final Comparator<CellState> LATEST_FIRST = Comparator.comparing(CellState::isNone)
            .thenComparing(CellState::held, NARROWEST_FIRST)
            // A recovery by import starts with all users, and is later than the state of the nodes that it replaces.
            .thenComparing(CellState::initial, NARROWEST_FIRST.reversed())
            .thenComparing(CellState::counted, NARROWEST_FIRST)
            .thenComparing(CellState::name);

    public CellState {
        boolean isPlaced = name.isEmpty()
                ? map.equals(CellMap.EMPTY) && held.isAll()
                : map.isComplete() && map.entry(name).isPresent();
        if (!isPlaced || !initial.encloses(counted) || !counted.encloses(held)) {
            throw new IllegalArgumentException("cell '" + name + "' holds " + held + " of " + counted + " of " + initial
                    + " in the map " + map + " (expected: nested ranges, and a cell of a complete map)");
        }
    }

    /** Merges the maps, and keeps the later epoch. The handshake ensures that both states are of the same cell. */
    public static CellState merge(CellState a, CellState b) {
        return LATEST_FIRST.compare(a, b) <= 0 ? a.with(b.map) : b.with(a.map);
    }

    public boolean isNone() {
        return name.isEmpty();
    }

    /** Returns the name under which the map lists the cell of a member; see {@link CellMap#nameOf}. */
    public String nameOf(String setting) {
        return map.nameOf(setting, held);
    }

    /** Returns the cluster to which the map assigns this cell. Any other one is a restored copy, or was replaced. */
    public ClusterId owner() {
        return map.clusterOf(nameOf(name));
    }

    /** Returns a copy with a map merged in. The cluster must be a cell, unless the map is empty. */
    public CellState with(CellMap more) {
        return new CellState(CellMap.merge(map, more), name, initial, counted, held);
    }

    /** Returns a copy that is another cell, or the same one, and keeps only some of the held users. */
    public CellState narrowedTo(String cell, UserRange range) {
        return new CellState(map, cell, initial, counted, range);
    }

    /** Returns a copy for when the counter entries of all members include only the held users. */
    public CellState withSplitEnded() {
        return new CellState(map, name, initial, held, held);
    }

    /**
     * Returns the users that a node of this cluster serves. A node whose cell owns no users is a <i>guest</i>, which has
     * joined in order to become a new cell, and serves the same users as its host. While the host is splitting into
     * another cell, a guest belongs to neither half and serves nobody.
     *
     * @param cell the node's {@code cell} setting
     */
    public UserRange rangeOf(String cell) {
        UserRange named = map.rangeOf(nameOf(cell));
        if (hasMissedCutover() || isElsewhere(cell)) {
            return UserRange.NONE;
        }
        if (held.encloses(named)) {
            return named;
        }
        return map.rangeOf(nameOf(name)).equals(held) ? held : UserRange.NONE;
    }

    /** Returns the cell that is receiving the upper half of the held users, until the cutover. */
    public Optional<CellAssignment> receiver() {
        if (isNone() || hasMissedCutover()) {
            return Optional.empty();
        }
        return map.entry(map.cellOf(held.middle()).name()).filter(entry -> !entry.isCommitted());
    }

    /** Returns whether the counter entries may include users that the map assigns to another cell. */
    public boolean isSplitting() {
        return !map.rangeOf(nameOf(name)).equals(counted);
    }

    /** Returns whether a split has begun, and has neither cut over nor been asked to abort. */
    public boolean isHandingOver() {
        return !isDropping()
                && receiver()
                        .filter(entry -> entry.stage() == CellStage.PROPOSED)
                        .isPresent();
    }

    /** Returns whether the cutover is over, but some member may still have registers of the other half. */
    public boolean isDropping() {
        return !counted.equals(held);
    }

    /**
     * Returns whether some of the held users are committed to another cell, through a cutover in which this cluster
     * took no part. That happens after a restore. The other cell may lack writes that only this cluster has, so only an
     * operator may decide to drop them.
     */
    public boolean hasMissedCutover() {
        return !map.committed().rangeOf(nameOf(name)).equals(held);
    }

    /** Returns whether a cell has users of its own that this cluster does not hold, so its nodes cannot be members. */
    public boolean isElsewhere(String cell) {
        return map.entry(nameOf(cell))
                .filter(entry -> entry.isCommitted() && !held.contains(entry.from()))
                .isPresent();
    }

    /**
     * Returns whether a split has moved a register to another cell. One that was never in this cell's range has not
     * moved, because no other cell has received it.
     */
    public boolean hasMoved(RegisterKey key) {
        return !held.equals(initial) && !held.contains(key) && initial.contains(key);
    }

    void writeTo(Canonical.Output out) {
        map.writeTo(out);
        out.text(name);
        out.range(initial);
        out.range(counted);
        out.range(held);
    }

    static CellState readFrom(Canonical.Input in) {
        return new CellState(CellMap.readFrom(in), in.text(), in.range(), in.range(), in.range());
    }

    @Override
    public String toString() {
        return isNone() ? "no cell" : "cell " + name + " (" + held + ")";
    }
}
