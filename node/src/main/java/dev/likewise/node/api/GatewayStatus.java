package dev.likewise.node.api;

import java.util.List;

/**
 * A gateway on one screen: the answer of its {@code /v1/admin/status}.
 *
 * @param gateway its name. A node's answer has no such member
 * @param reasons why the gateway is not ready
 * @param workerFailures the name and the cause of each worker that is failing or has stopped
 * @param budgetWarnings one for each budget that has rejected a client within the last minute
 * @param settingMismatches one for each setting that a linked node must share with the gateway, but does not
 * @param mapVersion 0 without a map
 * @param cells those of the map in the order of their users, then those that only the settings name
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
        List<Cell> cells) {

    /** @param share the cell's part of all users, from 0 to 1 */
    public record Cell(String name, double share, List<Link> links) {
        public long linksUp() {
            return links.stream().filter(Link::up).count();
        }
    }

    /**
     * The gateway's connection to one node.
     *
     * @param url the node's admin port
     * @param region empty without a connection, as is {@code node}
     * @param up whether the node is connected, and serves reads for this cell
     * @param trouble why the link is down; empty if it is up
     */
    public record Link(String url, String region, String node, boolean up, String trouble) {}

    /** Whether the gateway can serve all users. */
    public boolean reachesAllCells() {
        return ready && cellsNotReached().isEmpty();
    }

    /** Whether the gateway can serve all users, none of its workers fails, and its nodes share its settings. */
    public boolean isHealthy() {
        return reachesAllCells() && workerFailures.isEmpty() && settingMismatches.isEmpty();
    }

    /** The names of the cells that have users, and no link that is up. */
    public List<String> cellsNotReached() {
        return cells.stream()
                .filter(cell -> cell.share() > 0 && cell.linksUp() == 0)
                .map(Cell::name)
                .toList();
    }
}
