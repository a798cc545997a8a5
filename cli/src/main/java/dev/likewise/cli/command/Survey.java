package dev.likewise.cli.command;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.likewise.cli.client.Unreachable;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.client.NodeClient;
import dev.likewise.client.NodeClient.Region;
import dev.likewise.client.NodeResponse;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The responses of several nodes to one request. A command prints those that arrived, and then calls
 * {@link #failIfIncomplete}.
 *
 * @param responses at least one, in the order of the nodes
 * @param missing nodes that failed temporarily
 */
record Survey<T>(List<NodeResponse<T>> responses, List<Missing> missing) {
    /** A node that did not respond. It is named by its region if it is that region's only node, otherwise by URL. */
    @JsonIgnoreProperties("why")
    record Missing(URI url, String name, Failure why) {
        @JsonProperty
        String reason() {
            return why instanceof Unreachable unreachable ? unreachable.reason() : why.getMessage();
        }

        /** {@code us unreachable (connection refused)}. */
        String sentence() {
            return name + (why instanceof Unreachable ? " unreachable (" + reason() + ")" : " is unavailable");
        }
    }

    /**
     * Sends the request to all nodes.
     *
     * @throws Failure if no node responds, or if one fails permanently
     */
    static <T> Survey<T> of(List<NodeClient> nodes, Function<NodeClient, NodeResponse<T>> request) {
        List<NodeResponse<T>> responses = new ArrayList<>();
        Map<NodeClient, Failure> failures = new LinkedHashMap<>();
        NodeClient responsive = null;
        for (NodeClient node : nodes) {
            try {
                responses.add(request.apply(node));
                responsive = node;
            } catch (Failure e) {
                if (!e.isTemporary()) {
                    throw e;
                }
                failures.put(node, e);
            }
        }
        if (responses.isEmpty()) {
            throw Unreachable.all(List.copyOf(failures.values()));
        }
        List<Region> regions = failures.isEmpty() ? List.of() : regions(responsive);
        List<Missing> missing = new ArrayList<>();
        failures.forEach((node, why) -> missing.add(new Missing(node.url(), name(node.url(), regions), why)));
        return new Survey<>(responses, missing);
    }

    private static List<Region> regions(NodeClient node) {
        try {
            return node.regions().value();
        } catch (Failure e) {
            // Without names, the output shows URLs.
            return List.of();
        }
    }

    private static String name(URI url, List<Region> regions) {
        return regions.stream()
                .filter(region -> region.http().contains(url.toString()))
                .map(region -> region.http().size() == 1 ? region.region() : url + " in " + region.region())
                .findFirst()
                .orElse(url.toString());
    }

    boolean isComplete() {
        return missing.isEmpty();
    }

    void printMissing(Output output) {
        missing.forEach(one -> output.line(one.sentence()));
    }

    void failIfIncomplete() {
        if (!missing.isEmpty()) {
            throw Unreachable.all(missing.stream().map(Missing::why).toList());
        }
    }
}
