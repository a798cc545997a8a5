package dev.likewise.simulations.bench;

import dev.likewise.client.NodeClient;
import dev.likewise.simulations.process.ChildProcess;
import dev.likewise.simulations.process.NodeProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Cells behind one gateway. */
final class CellCluster implements Server {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** The gateway caches counts briefly, so a count is considered wrong only after this time. */
    private static final Duration CACHE_TIMEOUT = Duration.ofSeconds(10);

    private final String name;
    private final Map<String, Long> pids = new TreeMap<>();
    private final List<Nodes> cells;
    private final InetSocketAddress address = Server.address(NodeProcess.freePort(HOST));
    private final NodeClient client;

    /**
     * Starts a gateway of the same checkout as the cells, and waits until it reads from all of them.
     *
     * @param cells by name
     */
    CellCluster(Testbed testbed, String name, Map<String, Nodes> cells) throws IOException {
        this.name = name;
        this.cells = List.copyOf(cells.values());
        String http = HOST + ":" + address.getPort();
        List<String> command = new ArrayList<>(List.of(
                "env",
                "LIKEWISE_NO_BUILD=1",
                this.cells.get(0).launcher().toString(),
                "gateway",
                "--region=r1",
                "--http=" + http,
                "--admin=" + HOST + ":" + NodeProcess.freePort(HOST),
                "--drain-notice=0ms"));
        cells.forEach((cell, nodes) -> {
            pids.put("node_" + cell, nodes.pids().values().iterator().next());
            command.add("--cell-url=" + cell + "=" + nodes.adminUrl());
        });
        ChildProcess gateway =
                testbed.own(() -> ChildProcess.start(testbed.directory(name).resolve("gateway.log"), command));
        pids.put("gateway", gateway.pid());
        client = testbed.own(() -> Nodes.CONNECTOR.node("http://" + http).build());
        Awaitility.await()
                .atMost(TIMEOUT)
                .failFast(gateway::requireAlive)
                .ignoreExceptions()
                .untilAsserted(() -> client.lookup("any"));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String description() {
        return "a gateway over " + cells.size() + " cell(s); the first: "
                + cells.get(0).description();
    }

    @Override
    public Protocol taps() {
        return Protocol.HTTP;
    }

    @Override
    public List<InetSocketAddress> addresses(Protocol protocol) {
        return List.of(address);
    }

    @Override
    public Map<String, Long> pids() {
        return pids;
    }

    @Override
    public boolean hasCorrectCounts(Traffic traffic) {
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
