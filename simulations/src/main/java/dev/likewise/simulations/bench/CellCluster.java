package dev.likewise.simulations.bench;

import dev.likewise.client.NodeClient;
import dev.likewise.simulations.process.NodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Cells behind one gateway. */
final class CellCluster {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** The gateway caches counts briefly, so a count is considered wrong only after this time. */
    private static final Duration CACHE_TIMEOUT = Duration.ofSeconds(10);

    private CellCluster() {}

    /**
     * Starts a gateway of the same checkout as the cells, and waits until it reads from all of them.
     *
     * @param cells by name
     */
    static Server start(Testbed testbed, String name, Map<String, Nodes> cells) throws IOException {
        Nodes first = cells.values().iterator().next();
        NodeProcess gateway =
                new NodeProcess(testbed.directory(name), testbed.data(name), "r1", "gateway", Server.HOST);
        gateway.launchedBy(first.launcher()).with("--drain-notice=0ms");
        Map<String, Long> pids = new TreeMap<>();
        cells.forEach((cell, nodes) -> {
            pids.put("node_" + cell, nodes.pids().values().iterator().next());
            gateway.with("--cell-url=" + cell + "=" + nodes.adminUrl());
        });
        testbed.own(() -> {
            gateway.startGateway();
            return gateway;
        });
        pids.put("gateway", gateway.pid());
        NodeClient client =
                testbed.own(() -> Nodes.CONNECTOR.node(gateway.url()).build());
        Awaitility.await()
                .atMost(TIMEOUT)
                .failFast(gateway::requireAlive)
                .ignoreExceptions()
                .untilAsserted(() -> client.lookup("any"));
        String description = "a gateway over " + cells.size() + " cell(s); the first: " + first.description();
        int port = client.url().getPort();
        return new Server.SinglePort(
                name, description, Protocol.HTTP, port, pids, traffic -> hasCorrectCounts(client, traffic));
    }

    private static boolean hasCorrectCounts(NodeClient client, Traffic traffic) {
        try {
            Awaitility.await()
                    .atMost(CACHE_TIMEOUT)
                    .until(() -> traffic.matches(Nodes.counts(client, traffic.posts())));
            return true;
        } catch (ConditionTimeoutException wrong) {
            return false;
        }
    }
}
