package dev.likewise.cli.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The copy of the data from which a node has responded.
 *
 * @param clusterId empty for a gateway, and for a node that has not met its cluster
 * @param joining whether the copy is incomplete
 */
public record DataCopy(Optional<String> clusterId, boolean joining) {

    /**
     * Returns why equal responses would not show that nodes have converged. For example, two empty nodes are equal, and
     * so are a cluster and its restored backup.
     *
     * @param copies one for each node
     */
    public static List<String> objections(List<String> nodes, List<DataCopy> copies) {
        List<String> objections = new ArrayList<>();
        List<String> clusters = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            if (copies.get(i).joining) {
                objections.add(nodes.get(i) + " is still joining");
            }
            if (copies.get(i).clusterId.isPresent()) {
                clusters.add(nodes.get(i) + " in " + copies.get(i).clusterId.get());
            }
        }
        if (copies.stream().flatMap(copy -> copy.clusterId.stream()).distinct().count() > 1) {
            objections.add("the nodes are in different clusters, which exchange no data (" + String.join(", ", clusters)
                    + "): check their addresses, or see 'likewise cluster join --help'");
        }
        return objections;
    }
}
