package dev.likewise.cli.client;

import dev.likewise.cli.shell.Failure;
import dev.likewise.client.NodeClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/**
 * Fails over between nodes. Calls go to the nearest node that responds, and to the next one if that node is unreachable
 * or overloaded. Unlike an application, a command tries each given node only once, and reports all that have failed.
 */
public final class Nearest {
    private final List<NodeClient> nodes;
    private List<NodeClient> byDistance;

    /** @param nodes at least one */
    public Nearest(List<NodeClient> nodes) {
        this.nodes = List.copyOf(nodes);
    }

    /**
     * Calls the nodes in turn until one accepts.
     *
     * @throws Unreachable if no node was reached
     * @throws Rejected if a node was reached, but none accepted
     */
    public <T> T call(Function<NodeClient, T> call) {
        List<Failure> failures = new ArrayList<>();
        for (NodeClient node : byDistance()) {
            try {
                return call.apply(node);
            } catch (Failure e) {
                if (!e.isTemporary()) {
                    throw e;
                }
                failures.add(e);
            }
        }
        throw Unreachable.all(failures);
    }

    /** Returns the node that responds to a ping first, followed by the others. */
    private List<NodeClient> byDistance() {
        if (byDistance == null) {
            byDistance = nodes.size() == 1 ? nodes : race();
        }
        return byDistance;
    }

    private List<NodeClient> race() {
        List<NodeClient> order = new ArrayList<>(nodes);
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            NodeClient first = threads.invokeAny(nodes.stream()
                    .map(node -> Executors.callable(node::ping, node))
                    .toList());
            order.remove(first);
            order.add(0, first);
        } catch (ExecutionException e) {
            // No node has responded, and the call will report why.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            threads.shutdown();
        }
        return order;
    }
}
