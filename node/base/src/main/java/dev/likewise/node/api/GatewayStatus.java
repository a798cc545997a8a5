package dev.likewise.node.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * A summary of a gateway's state: the response of its {@code /v1/admin/status}.
 *
 * @param gateway the gateway's name; this field distinguishes the response from that of a node
 * @param reasons why the gateway is not ready
 * @param workerFailures the name and the cause of each worker that is failing or has stopped
 * @param budgetWarnings one for each budget that has rejected a client within the last minute
 * @param settingMismatches one for each setting that a linked node must share with the gateway, but does not,
 *     one for each linked node that does not have the data of its cell, and one for each cell that has no URL in the
 *     region of its idempotency records
 * @param mapVersion the version of the cell map, or 0 if there is none
 * @param cells the cells of the map in the order of their ranges, followed by those that appear only in the settings
 */
public record GatewayStatus(
        String gateway,
        String region,
        boolean ready,
        List<String> reasons,
        List<String> workerFailures,
        List<String> budgetWarnings,
        List<String> settingMismatches,
        long mapVersion,
        List<CellLinks> cells) {

    /**
     * A cell and the links to its nodes.
     *
     * @param clusterId the cluster that holds the cell's data according to the map; empty if the cell owns no users
     * @param share the fraction of all users that the cell owns, from 0 to 1
     */
    public record CellLinks(String name, String clusterId, double share, List<Link> links) {
        public long linksUp() {
            return links.stream().filter(Link::up).count();
        }
    }

    /**
     * The gateway's connection to one node.
     *
     * @param url the URL of the node's admin port
     * @param region empty if there is no connection, as is {@code node}
     * @param up whether the node is connected and serves reads for this cell
     * @param issue why the link is down or the node rejects writes; otherwise empty
     */
    public record Link(String url, String region, String node, boolean up, String issue) {}

    /** Returns whether the gateway can serve all users. */
    public boolean reachesAllCells() {
        return ready && cellsNotReached().isEmpty();
    }

    /**
     * Returns whether the gateway can serve all users, none of its workers is failing, and its nodes share its
     * settings.
     */
    @JsonProperty("healthy")
    public boolean isHealthy() {
        return reachesAllCells()
                && readOnlyCells().isEmpty()
                && workerFailures.isEmpty()
                && settingMismatches.isEmpty();
    }

    /** Returns the names of the cells that serve reads, but in which no linked node accepts writes. */
    @JsonProperty("read_only_cells")
    public List<String> readOnlyCells() {
        return cells.stream()
                .filter(cell -> cell.share() > 0 && cell.linksUp() > 0)
                .filter(cell ->
                        cell.links().stream().noneMatch(link -> link.issue().isEmpty()))
                .map(CellLinks::name)
                .toList();
    }

    /** Returns the names of the cells that own users but have no working link. */
    @JsonProperty("cells_not_reached")
    public List<String> cellsNotReached() {
        return cells.stream()
                .filter(cell -> cell.share() > 0 && cell.linksUp() == 0)
                .map(CellLinks::name)
                .toList();
    }
}
