package dev.likewise.node.http;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The nodes of this process. Development only. Safe for all threads; never blocks. */
public interface Neighbours {
    /** The names of the nodes, by region. Both are in the order in which they were started. */
    Map<String, List<String>> regions();

    /** Both servers of a node; empty if it is not running. */
    Optional<NodeHttp> servers(String node);
}
