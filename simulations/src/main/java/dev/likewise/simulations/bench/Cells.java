package dev.likewise.simulations.bench;

import dev.likewise.cli.client.NodeClient;
import dev.likewise.cli.client.Who;
import dev.likewise.simulations.process.Child;
import dev.likewise.simulations.process.NodeProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Cells of one node each, behind one gateway. */
final class Cells implements Server {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    /** The gateway keeps counts for a moment. So it gets this time before a count is wrong. */
    private static final Duration CACHED = Duration.ofSeconds(10);

    private final String name;
    private final Map<String, Long> pids = new TreeMap<>();
    private final List<Nodes> cells = new ArrayList<>();
    private final InetSocketAddress address = Server.address(NodeProcess.freePort(HOST));
    private final NodeClient client;

    /** Starts the nodes and the gateway, and waits until the gateway reads from all cells. */
    Cells(Lab lab, String name, Path checkout, int number, Plan plan) throws IOException {
        this.name = name;
        String http = HOST + ":" + address.getPort();
        List<String> command = new ArrayList<>(List.of(
                "env",
                "LIKEWISE_NO_BUILD=1",
                checkout.resolve("likewise").toString(),
                "gateway",
                "--region=r1",
                "--http=" + http,
                "--admin=" + HOST + ":" + NodeProcess.freePort(HOST),
                "--drain-notice=0ms"));
        for (char cell = 'a'; cell < 'a' + number; cell++) {
            Nodes.Shape shape = new Nodes.Shape(1, 0, lab.home(), plan.settingsAnd("cell=" + cell));
            Nodes nodes = new Nodes(lab, name + "-" + cell, checkout, shape);
            cells.add(nodes);
            pids.put("node_" + cell, nodes.pids().values().iterator().next());
            command.add("--cell-url=" + cell + "=" + nodes.adminUrl());
        }
        Child gateway = lab.own(() -> Child.start(lab.directory(name).resolve("gateway.log"), command));
        pids.put("gateway", gateway.pid());
        client = lab.own(() -> new NodeClient(URI.create("http://" + http), PATIENCE, trace -> {}));
        Awaitility.await()
                .atMost(PATIENCE)
                .failFast(gateway::requireAlive)
                .ignoreExceptions()
                .untilAsserted(() -> client.counts(Who.ANONYMOUS, List.of("any")));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String about() {
        return "a gateway over " + cells.size() + " cell(s); the first: "
                + cells.get(0).about();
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
    public boolean hasCounted(Traffic traffic) {
        try {
            Awaitility.await()
                    .atMost(CACHED)
                    .until(() -> traffic.explains(0, Nodes.counts(client, traffic, traffic.posts())));
            return true;
        } catch (ConditionTimeoutException wrong) {
            return false;
        }
    }
}
