package dev.likewise.node.ops.console;

import dev.likewise.node.host.FeatureHost;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The nodes that run in this process, in development mode. Thread-safe; never blocks. */
public interface LocalServers {
    /** Returns the node names by region. Both regions and nodes are in start order. */
    Map<String, List<String>> regions();

    /** Returns a node's servers, or empty if it is not running. */
    Optional<FeatureHost> servers(String node);
}
