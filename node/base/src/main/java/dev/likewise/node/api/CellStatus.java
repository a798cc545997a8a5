package dev.likewise.node.api;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.UserRange;
import java.util.List;

/**
 * A node's cell and its copy of the cell map: the response of {@code /v1/admin/cells}.
 *
 * @param cell the node's {@code cell} setting
 * @param range the users whose writes the node accepts
 * @param splitting whether the node still holds the registers of the other half of a split
 * @param version the version of the map, or 0 if the cluster is not a cell
 * @param cells the entries of the map, ordered by name
 * @param outdated why gateways do not use the node's copy of the cell's data; empty if they do
 */
public record CellStatus(
        String cell,
        UserRange range,
        boolean splitting,
        long version,
        List<CellMap.CellAssignment> cells,
        String outdated) {
    public static CellStatus of(OwnCell own) {
        CellMap map = own.map();
        return new CellStatus(
                own.name(),
                own.range(),
                own.isSplitting(),
                map.version(),
                map.entries(),
                own.whyOutdated().orElse(""));
    }
}
