package dev.likewise.cli.local;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Time;
import dev.likewise.common.HostPort.ListenException;
import dev.likewise.common.Trees;
import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.Node.LocalRegions;
import dev.likewise.node.Node.StartException;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.config.AuthSettings.VisitorSettings;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.http.auth.VisitorTokens;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.replication.region.Durability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The nodes of several regions, all in this process, with real sockets and disks. With cells, also a gateway for each
 * region. Any thread may close it.
 */
final class LocalCluster implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration PAUSE = Duration.ofMillis(20);

    /** Used as the cell name of a cluster without cells. */
    private static final String NO_CELL = "";

    private final Path given;
    private final Map<String, String> settings;
    private final List<LocalGateway> gateways = new ArrayList<>();
    private final List<LocalNode> nodes = new ArrayList<>();
    private final LocalRegions regions = new LocalRegions();
    private Path temporary;
    private boolean closed;

    /**
     * @param data where nodes keep their data; null for a temporary directory, removed on close
     * @param settings settings of a node by name, which override those chosen here, also in gateways that have them
     */
    LocalCluster(Path data, Map<String, String> settings) {
        this.settings = settings;
        this.given = data;
    }

    /**
     * Starts the nodes, each with the earlier ones as peers, and waits until all are ready and connected.
     *
     * <p>The first nodes of all regions start first, so that they keep their ports when the regions grow.
     *
     * @param hosts where clients and operators are served; gossip ports always use loopback
     * @throws Failure if a node cannot start; {@link #close} then stops the others
     */
    void start(List<String> regions, int nodesPerRegion, Hosts hosts, Ports ports, Time time) {
        startNodes(List.of(NO_CELL), regions, nodesPerRegion, hosts, ports, time);
    }

    /** As {@link #start}, for each cell. The gateways get the first ports and the Redis ports, and the nodes follow. */
    void startCells(List<String> cells, List<String> regions, int nodesPerRegion, Hosts hosts, Ports ports, Time time) {
        Hosts behind = new Hosts(Hosts.LOOPBACK.clients(), hosts.operators(), hosts.insecure());
        startNodes(cells, regions, nodesPerRegion, behind, ports.after(regions.size()), time);
        for (String region : regions) {
            startGateway(region, hosts, ports);
            // The first gateway creates the cell map, and the others read it.
            await(this::gatewaysAreLinked, "the gateways cannot reach the nodes", time);
        }
    }

    private void startNodes(
            List<String> cells, List<String> regions, int nodesPerRegion, Hosts hosts, Ports ports, Time time) {
        requireSecondCopy(regions.size(), nodesPerRegion);
        for (int number = 1; number <= nodesPerRegion; number++) {
            for (String cell : cells) {
                for (String region : regions) {
                    start(cell, config(cell, region, number, hosts, ports));
                }
            }
            // A node may accept no writes until a later one holds their second copy.
            nodes().forEach(node -> NodeCommand.awaitReady(node.server().view()::notReadable, time));
        }
        nodes().forEach(node -> NodeCommand.awaitReady(node.server().view()::notReady, time));
        await(this::areConnected, "the nodes cannot connect to each other", time);
    }

    private void requireSecondCopy(int regions, int nodesPerRegion) {
        Durability acks = Durability.ofLabel(settings.get("acks"));
        if (regions == 1 && (acks == Durability.TWO_REGIONS || (acks.isStrict() && nodesPerRegion == 1))) {
            throw Failure.usage(
                    "acks: " + acks.label() + " without a peer for the second copy (expected: at least two --regions)");
        }
    }

    private synchronized void start(String cell, NodeConfig config) {
        if (!closed) {
            if (config.peers().isEmpty() && !RocksNodeStore.exists(config.data())) {
                NodeCommand.found(config);
            }
            Optional<LocalRegions> console =
                    Optional.of(regions).filter(all -> nodes.isEmpty() && cell.equals(NO_CELL));
            Node node = startOrExplain(() -> NodeCommand.start(config, console));
            regions.add(config, node);
            nodes.add(new LocalNode(
                    cell,
                    config.region(),
                    config.name(),
                    node,
                    NodeCommand.url(node.httpAddress(), false),
                    NodeCommand.url(node.adminAddress(), false),
                    NodeCommand.text(node.gossipAddress())));
        }
    }

    private synchronized void startGateway(String region, Hosts hosts, Ports ports) {
        if (!closed) {
            GatewayConfig config = gatewayConfig(region, hosts, ports);
            Optional<LocalRegions> console = Optional.of(regions).filter(all -> gateways.isEmpty());
            Gateway gateway = startOrExplain(() -> GatewayCommand.start(config, console));
            regions.addGateway(region, config.name(), gateway.http());
            gateways.add(new LocalGateway(
                    region,
                    gateway,
                    NodeCommand.url(gateway.httpAddress(), false),
                    NodeCommand.url(gateway.adminAddress(), false)));
        }
    }

    private GatewayConfig gatewayConfig(String region, Hosts hosts, Ports ports) {
        int k = gateways.size();
        String[] urls =
                nodes.stream().map(node -> node.cell() + "=" + node.admin()).toArray(String[]::new);
        try {
            GatewayConfig config = GatewayConfig.parse(Map.of("region", List.of(region)), Map.of())
                    .with("name", "gw-" + region)
                    .with("cell-url", urls)
                    .with("insecure", "" + hosts.insecure())
                    .with("cors-origins", "localhost")
                    .with("http", hosts.clients() + ":" + ports.http(k))
                    .with("admin", hosts.operators() + ":" + ports.admin(k))
                    .with("drain-notice", "0ms");
            Map<String, String> shared = settingsWithDefaults();
            shared.keySet().retainAll(config.effective().keySet());
            config = config.with(shared);
            return ports.redisBase() == null ? config : config.with("redis", hosts.clients() + ":" + ports.redis(k));
        } catch (IllegalArgumentException e) {
            throw Failure.usage(e.getMessage(), e);
        }
    }

    private static <T> T startOrExplain(Supplier<T> start) {
        try {
            return start.get();
        } catch (Failure e) {
            if ((e.getCause() instanceof StartException why && why.isAddressInUse())
                    || (e.getCause() instanceof ListenException ofGateway && ofGateway.isInUse())) {
                // Replace the node's advice: here all addresses follow from --port.
                String what = e.getMessage().replaceFirst(" \\(expected: .*", "");
                if (what.startsWith("redis:")) {
                    throw Failure.usage(what + ": choose another --redis, or 0 for free ports", e);
                }
                throw Failure.usage(
                        what + ": is another dev or node running? Choose another --port (HTTP has PORT and up, admin"
                                + " PORT-1000, gossip PORT+1000), or 0 for free ones",
                        e);
            }
            throw e;
        }
    }

    /** @param number of the node in its region, from 1 */
    static String nodeName(String region, int number) {
        return region + "-" + number;
    }

    /** {@code us}, {@code us.2} and so on. The name of a region has no dot, so two nodes never share a directory. */
    static String directoryName(String region, int number) {
        return number == 1 ? region : region + "." + number;
    }

    /** Gives each cell its own cluster name, so that its nodes never peer with those of another cell. */
    static String clusterName(String cell) {
        return cell.equals(NO_CELL) ? "dev" : "dev-" + cell;
    }

    private synchronized NodeConfig config(String cell, String region, int number, Hosts hosts, Ports ports) {
        int k = nodes.size();
        String prefix = cell.equals(NO_CELL) ? "" : cell + "-";
        String data = prefix + directoryName(region, number);
        String[] peers = nodes(cell).stream().map(LocalNode::gossip).toArray(String[]::new);
        try {
            NodeConfig config = NodeConfig.of(
                            clusterName(cell),
                            region,
                            prefix + nodeName(region, number),
                            directory().resolve(data))
                    .with("chaos", "true")
                    .with("insecure", "" + hosts.insecure())
                    // A page under development is served from another port.
                    .with("cors-origins", "localhost")
                    .with("http", hosts.clients() + ":" + ports.http(k))
                    .with("admin", hosts.operators() + ":" + ports.admin(k))
                    .with("gossip", "127.0.0.1:" + ports.gossip(k))
                    .with("peer", peers);
            if (!cell.equals(NO_CELL)) {
                config = config.with("cell", cell);
            }
            return small(
                            ports.redisBase() == null
                                    ? config
                                    : config.with("redis", hosts.clients() + ":" + ports.redis(k)))
                    .with(settingsWithDefaults());
        } catch (IllegalArgumentException e) {
            throw Failure.usage(e.getMessage(), e);
        }
    }

    /** Enables all features and visitors by default. An {@code auth} without visitors would reject their key. */
    private Map<String, String> settingsWithDefaults() {
        Map<String, String> all = new TreeMap<>(settings);
        all.putIfAbsent("features", "all");
        all.putIfAbsent("auth", defaultAuth(settings));
        if (all.get("auth").contains("visitor")) {
            all.computeIfAbsent("visitor-key-file", name -> visitorKey().toString());
        }
        return all;
    }

    static String defaultAuth(Map<String, String> settings) {
        return settings.keySet().stream().anyMatch(name -> name.startsWith("jwt-")) ? "jwt" : "none,visitor";
    }

    /** One key for all nodes, so that a visitor is the same in each region. */
    private Path visitorKey() {
        Path file = directory().resolve(VisitorSettings.OWN_KEY);
        try {
            VisitorTokens.generateKeyFile(file);
        } catch (IOException e) {
            throw Failure.usage(
                    "--data: '" + directory() + "' cannot be written (expected: a writable directory): " + e.getCause(),
                    e);
        }
        return file;
    }

    /** Reduces the caches and buffers, because several nodes share a laptop's memory. */
    private static NodeConfig small(NodeConfig config) {
        return config.with("memory-budget", "256MiB")
                .with("drain-notice", "0ms")
                .with("drain-timeout", "2s");
    }

    /** Where the nodes keep their data. */
    synchronized Path directory() {
        if (given != null) {
            return given;
        }
        if (temporary == null) {
            try {
                temporary = Files.createTempDirectory("likewise-");
            } catch (IOException e) {
                throw Failure.usage("cannot create a temporary directory (" + e + "): specify one with --data", e);
            }
        }
        return temporary;
    }

    private static void await(BooleanSupplier done, String otherwise, Time time) {
        long start = time.nanos();
        while (!done.getAsBoolean()) {
            if (time.nanos() - start > CONNECT_TIMEOUT.toNanos()) {
                throw new Failure(ExitCode.BUG, otherwise + ": run again with -v to see why");
            }
            time.pause(PAUSE);
        }
    }

    private boolean areConnected() {
        return nodes().stream()
                .allMatch(node -> node.server().view().peers().stream()
                                        .filter(PeerStatus::isUp)
                                        .count()
                                >= nodes(node.cell()).size() - 1
                        && hasItsSiblings(node.server()));
    }

    /** Checks only the nodes of this process, because the map may also list nodes that were started by hand. */
    private boolean gatewaysAreLinked() {
        List<String> urls = nodes().stream().map(LocalNode::admin).toList();
        return gateways().stream()
                .map(local -> local.gateway().status())
                .allMatch(status -> status.ready()
                        && status.cells().stream()
                                .flatMap(cell -> cell.links().stream())
                                .allMatch(link -> link.up() || !urls.contains(link.url())));
    }

    /** Until the siblings are in sync, taps would be stored on one disk only. */
    private static boolean hasItsSiblings(Node node) {
        return node.view().region().siblings().stream().allMatch(sibling -> sibling.serving() && sibling.inSync());
    }

    /** In the order of their ports. */
    synchronized List<LocalNode> nodes() {
        return List.copyOf(nodes);
    }

    /** The nodes of one cell, in the order of their ports. */
    synchronized List<LocalNode> nodes(String cell) {
        return nodes.stream().filter(node -> node.cell().equals(cell)).toList();
    }

    /** In the order of their ports; empty without cells. */
    synchronized List<LocalGateway> gateways() {
        return List.copyOf(gateways);
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            gateways.forEach(local -> local.gateway().close());
            nodes.forEach(node -> node.server().close());
            if (temporary != null) {
                try {
                    Trees.remove(temporary);
                } catch (IOException e) {
                    // Whatever remains is in the system's temporary directory.
                }
            }
        }
    }

    /**
     * A node in this process, as {@code dev --json} lists it.
     *
     * @param cell empty without cells
     * @param http its URL for clients
     * @param admin its URL for operators
     */
    @JsonInclude(NON_EMPTY)
    @JsonIgnoreProperties("server")
    record LocalNode(
            String cell,
            String region,
            @JsonProperty("node") String name,
            Node server,
            String http,
            String admin,
            String gossip) {
        @JsonProperty
        Optional<String> redis() {
            return server.redisAddress().map(NodeCommand::text);
        }
    }

    /** A gateway in this process, and its URLs for clients and for operators. */
    @JsonInclude(NON_EMPTY)
    @JsonIgnoreProperties("gateway")
    record LocalGateway(String region, Gateway gateway, String http, String admin) {
        @JsonProperty
        Optional<String> redis() {
            return gateway.redisAddress().map(NodeCommand::text);
        }
    }

    /** The hosts on which the nodes listen. A node rejects a host other than loopback unless {@code insecure} is set. */
    record Hosts(String clients, String operators, boolean insecure) {
        static final Hosts LOOPBACK = new Hosts("127.0.0.1", "127.0.0.1", false);
    }

    /**
     * The ports of the nodes. Node k has HTTP {@code base + k}, admin {@code base − 1000 + k} and gossip {@code base +
     * 1000 + k}. A base of 0 means free ports.
     *
     * @param redisBase the same for the Redis protocol; {@code null} if that is off
     */
    record Ports(int base, Integer redisBase) {
        private static final int APART = 1000;
        private static final int PORT_MAX = 65_535;

        /** @throws Failure if a port of any node would be out of range */
        static Ports of(int base, int nodes) {
            int least = APART + 1;
            int most = PORT_MAX - APART - nodes + 1;
            if (base != 0 && (base < least || base > most)) {
                throw Failure.usage(
                        "--port: " + base + " (expected: " + least + " to " + most + ", or 0 for free ports)");
            }
            return new Ports(base, null);
        }

        /** Returns the ports that follow the first {@code taken} ones, without Redis. */
        Ports after(int taken) {
            return new Ports(http(taken), null);
        }

        Ports withRedis(Integer first) {
            return new Ports(base, first);
        }

        int redis(int node) {
            return redisBase == 0 ? 0 : redisBase + node;
        }

        int http(int node) {
            return base == 0 ? 0 : base + node;
        }

        int admin(int node) {
            return base == 0 ? 0 : base - APART + node;
        }

        int gossip(int node) {
            return base == 0 ? 0 : base + APART + node;
        }
    }
}
