package dev.likewise.cli.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.client.Admin;
import dev.likewise.client.AdminClient;
import dev.likewise.client.NodeResponse;
import java.net.URI;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Names nodes in the output of commands. */
public final class NodeNames {
    private NodeNames() {}

    /** Asks a node for its identity, such as {@code cluster prod, cell a, node us/us-1 at http://us-1:7080}. */
    public static String describe(AdminClient node) {
        NodeResponse<Admin.NodeStatus> status = node.status();
        return "cluster " + status.value().cluster()
                + status.value().cell().map(cell -> ", cell " + cell).orElse("") + ", node " + status.label() + " at "
                + node.url();
    }

    /** Returns the body of a response, with the region and the name of its node. */
    public static ObjectNode withOrigin(NodeResponse<?> response) {
        return response.body().deepCopy().put("region", response.region()).put("node", response.node());
    }

    /** Returns the shortest names that distinguish the nodes: their regions, otherwise their labels or URLs. */
    public static List<String> labels(List<? extends NodeResponse<?>> responses) {
        List<String> regions = responses.stream().map(NodeResponse::region).toList();
        if (areDistinct(regions) && !regions.contains("")) {
            return regions;
        }
        List<String> labels = responses.stream().map(NodeResponse::label).toList();
        return areDistinct(labels)
                ? labels
                : responses.stream().map(response -> response.url().toString()).toList();
    }

    private static boolean areDistinct(List<String> names) {
        return new HashSet<>(names).size() == names.size();
    }

    /**
     * @throws Failure if two responses come from the same node, which would always agree with itself
     */
    public static <T> void requireDistinct(List<NodeResponse<T>> responses, Function<NodeResponse<T>, String> nameOf) {
        Map<String, URI> urls = new HashMap<>();
        for (NodeResponse<T> response : responses) {
            String name = nameOf.apply(response);
            URI before = urls.put(name, response.url());
            if (before != null) {
                throw Failure.usage(
                        before.equals(response.url())
                                ? before + " is given twice: these are the same node"
                                : before + " and " + response.url() + ": these are the same node, " + name);
            }
        }
    }
}
