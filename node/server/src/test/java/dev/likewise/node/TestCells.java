package dev.likewise.node;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.testkit.LenientSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Cells and gateways in this process, on free ports and real disks. */
public final class TestCells implements AutoCloseable {
    public static final List<String> DEAD_URLS = List.of("http://127.0.0.1:1");

    private final Path dir;
    private final Map<String, TestCluster> cells = new TreeMap<>();
    private final List<String> cellUrls = new ArrayList<>();
    private final List<Gateway> gateways = new ArrayList<>();

    public TestCells(Path dir) {
        this.dir = dir;
    }

    /** Founds a cell with one node in each region. */
    public TestCluster cell(String name, String... regions) {
        return cell(name, UnaryOperator.identity(), regions);
    }

    /** As {@link #cell(String, String...)}, with other settings. */
    public TestCluster cell(String name, UnaryOperator<NodeConfig> settings, String... regions) {
        TestCluster cluster = new TestCluster(dir.resolve(name));
        cells.put(name, cluster);
        for (String region : regions) {
            Node node = cluster.bootstrap(settings.apply(cluster.config(region).with("cell", name)));
            cellUrls.add(name + "=" + adminUrl(node));
        }
        return cluster;
    }

    public TestCluster get(String cell) {
        return cells.get(cell);
    }

    public static Stream<RouteSpec> adminRoutes(Node node) {
        return node.servers().orElseThrow().routes(Feature::adminRoutes);
    }

    public static String adminUrl(Node node) {
        return "http://127.0.0.1:" + node.adminAddress().getPort();
    }

    /** Returns the settings of a gateway: free ports, and all cells that were founded. */
    public GatewayConfig config(String region) {
        return GatewayConfig.of(region)
                .with("http", "127.0.0.1:0")
                .with("admin", "127.0.0.1:0")
                .with("drain-notice", "0ms")
                .with(LenientSettings.GATEWAY)
                .with("cell-url", cellUrls.toArray(String[]::new));
    }

    public Gateway gateway(String region) {
        return gateway(config(region));
    }

    /** Starts a gateway, and waits until it is linked to all nodes and each cell reads its own range. */
    public Gateway gateway(GatewayConfig config) {
        Gateway gateway = start(config);
        Awaitility.await()
                .pollInterval(Duration.ofMillis(10))
                .until(() -> gateway.view().notReady().isEmpty()
                        && gateway.view().peers().stream().allMatch(peer -> peer.isUp())
                        && gateway.client().isMapConverged());
        return gateway;
    }

    /** Starts a gateway, and does not wait. */
    public Gateway start(GatewayConfig config) {
        try {
            Gateway gateway = Gateway.start(config);
            gateways.add(gateway);
            return gateway;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a first map in which one node's cluster has all cells, none of which a gateway can reach. */
    public static CellMap firstMap(ReplicaId founder, String... cells) {
        return CellMap.even(
                Stream.of(cells).collect(Collectors.toMap(cell -> cell, cell -> DEAD_URLS)),
                cell -> ClusterId.foundedBy(founder));
    }

    /** Starts a split without the checks of an operator's request. A cluster that has no map becomes the only cell. */
    public static void proposeSplit(Node node, String into) {
        if (node.cell().map().equals(CellMap.EMPTY)) {
            node.cell().mergeMap(firstMap(node.view().self(), node.cell().name()));
        }
        long middle = node.view().members().cell().held().middle();
        node.cell().mergeMap(node.cell().map().propose(into, middle, DEAD_URLS));
    }

    /** Returns an infinite stream of the users {@code u0}, {@code u1} and so on that belong to one cell. */
    public static Stream<String> usersOf(CellMap map, String cell) {
        UserRange range = map.rangeOf(cell);
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "u" + i)
                .filter(user -> range.contains(UserRange.positionOf(user)));
    }

    @Override
    public void close() {
        gateways.forEach(Gateway::close);
        cells.values().forEach(TestCluster::close);
    }
}
