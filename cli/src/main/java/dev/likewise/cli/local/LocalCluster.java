package dev.likewise.cli.local;

import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Time;
import dev.likewise.node.Node;
import dev.likewise.node.Node.LocalRegions;
import dev.likewise.node.Node.StartException;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.config.Settings.VisitorSettings;
import dev.likewise.node.disk.Trees;
import dev.likewise.node.http.auth.VisitorTokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The nodes of several regions, all in this process, with real sockets and disks. Any thread may close it. */
final class LocalCluster implements AutoCloseable {
    private static final Duration MEETING_TIME = Duration.ofSeconds(20);
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final Path given;
    private final List<LocalNode> nodes = new ArrayList<>();
    private final LocalRegions regions = new LocalRegions();
    private Path temporary;
    private boolean closed;

    /** @param data where nodes keep their data; null for a temporary directory, removed on close */
    LocalCluster(Path data) {
        this.given = data;
    }

    /**
     * Starts the nodes, each with the earlier ones as peers. Waits until all are ready and connected.
     *
     * <p>The first nodes of all regions start first. So they keep their ports when the regions grow.
     *
     * @param hosts where clients and operators are served; gossip ports always use loopback
     * @throws Failure if a node cannot start; {@link #close} then stops the others
     */
    void start(List<String> regions, int nodesPerRegion, Hosts hosts, Ports ports, Time time) {
        for (int number = 1; number <= nodesPerRegion; number++) {
            for (String region : regions) {
                start(config(region, number, hosts, ports));
            }
            nodes().forEach(node -> NodeCommand.awaitReady(node.node(), time));
        }
        awaitMeeting(time);
    }

    private synchronized void start(NodeConfig config) {
        if (!closed) {
            Node node = startOrSayWhy(config, nodes.isEmpty() ? Optional.of(regions) : Optional.empty());
            regions.add(config, node);
            nodes.add(new LocalNode(
                    config.region(),
                    config.name(),
                    node,
                    NodeCommand.url(node.httpAddress()),
                    NodeCommand.url(node.adminAddress()),
                    NodeCommand.text(node.gossipAddress())));
        }
    }

    private static Node startOrSayWhy(NodeConfig config, Optional<LocalRegions> console) {
        try {
            return NodeCommand.start(config, console);
        } catch (Failure e) {
            if (e.getCause() instanceof StartException why && why.isAddressInUse()) {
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

    private synchronized NodeConfig config(String region, int number, Hosts hosts, Ports ports) {
        int k = nodes.size();
        String data = directoryName(region, number);
        String[] peers = nodes.stream().map(LocalNode::gossip).toArray(String[]::new);
        try {
            NodeConfig config = NodeConfig.of(
                            "dev", region, nodeName(region, number), directory().resolve(data))
                    .with("found", "" + (number == 1))
                    .with("chaos", "true")
                    .with("auth", "none,visitor")
                    .with("visitor-key-file", visitorKey().toString())
                    .with("insecure", "" + hosts.insecure())
                    // A page under development is served from another port.
                    .with("cors-origins", "localhost")
                    .with("http", hosts.clients() + ":" + ports.http(k))
                    .with("admin", hosts.operators() + ":" + ports.admin(k))
                    .with("gossip", "127.0.0.1:" + ports.gossip(k))
                    .with("backup-dir", directory().resolve(data + ".backups").toString())
                    .with("peer", peers);
            return small(
                    ports.redisBase() == null ? config : config.with("redis", hosts.clients() + ":" + ports.redis(k)));
        } catch (IllegalArgumentException e) {
            throw Failure.usage(e.getMessage(), e);
        }
    }

    /** One key for all nodes, so that a visitor is the same in each region. */
    private Path visitorKey() {
        Path file = directory().resolve(VisitorSettings.OWN_KEY);
        try {
            VisitorTokens.makeKeyFile(file);
        } catch (IOException e) {
            throw Failure.usage(
                    "--data: '" + directory() + "' cannot be written (expected: a directory of this user's): "
                            + e.getCause(),
                    e);
        }
        return file;
    }

    /** Several nodes share a laptop's memory. */
    private static NodeConfig small(NodeConfig config) {
        return config.with("count-cache-bytes", "16MiB")
                .with("register-filter-bytes", "4MiB")
                .with("block-cache-bytes", "32MiB")
                .with("write-buffer-bytes", "32MiB")
                .with("wal-bytes", "64MiB")
                .with("drain-notice", "0ms")
                .with("stop-ship-timeout", "1s");
    }

    private Path directory() {
        if (given != null) {
            return given;
        }
        if (temporary == null) {
            try {
                temporary = Files.createTempDirectory("likewise-");
            } catch (IOException e) {
                throw Failure.usage("cannot make a temporary directory (" + e + "): give one with --data", e);
            }
        }
        return temporary;
    }

    private void awaitMeeting(Time time) {
        long start = time.nanos();
        while (!haveMet()) {
            if (time.nanos() - start > MEETING_TIME.toNanos()) {
                throw new Failure(ExitCode.BUG, "the nodes do not find each other: run again with -v to see why");
            }
            time.pause(PAUSE);
        }
    }

    private boolean haveMet() {
        List<LocalNode> all = nodes();
        return all.stream()
                .allMatch(node -> node.node().view().peers().stream()
                                        .filter(PeerStatus::isUp)
                                        .count()
                                >= all.size() - 1
                        && hasItsSiblings(node.node()));
    }

    /** Until then the first taps would be on one disk only. */
    private static boolean hasItsSiblings(Node node) {
        return node.view().region().siblings().stream().allMatch(sibling -> sibling.serving() && sibling.inSync());
    }

    /** In the order of their ports. */
    synchronized List<LocalNode> nodes() {
        return List.copyOf(nodes);
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            nodes.forEach(node -> node.node().close());
            if (temporary != null) {
                try {
                    Trees.remove(temporary);
                } catch (IOException e) {
                    // The rest stays in the temporary directory of the system.
                }
            }
        }
    }

    /**
     * A node in this process.
     *
     * @param http its URL for clients
     * @param admin its URL for operators
     */
    record LocalNode(String region, String name, Node node, String http, String admin, String gossip) {
        Optional<String> redis() {
            return node.redisAddress().map(NodeCommand::text);
        }
    }

    /** The hosts on which the nodes listen. A node refuses a host other than loopback unless {@code insecure} is set. */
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
