package dev.likewise.node.api;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.UserRange;
import java.util.List;

/**
 * A node's place among the cells: the answer of {@code /v1/admin/cells}.
 *
 * @param cell the node's setting
 * @param range the users whose writes the node takes
 * @param dividing whether the node still has the registers of the other half
 * @param version of the map; 0 if the cluster is no cell
 * @param cells the entries of the map, by name
 */
public record CellStatus(String cell, UserRange range, boolean dividing, long version, List<CellMap.Entry> cells) {
    public static CellStatus of(OwnCell own) {
        CellMap map = own.map();
        return new CellStatus(own.name(), own.range(), own.isDividing(), map.version(), map.entries());
    }

    public CellMap map() {
        return CellMap.of(cells);
    }
}
