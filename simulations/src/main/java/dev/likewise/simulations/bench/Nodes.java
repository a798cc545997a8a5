package dev.likewise.simulations.bench;

import dev.likewise.cli.client.Connector;
import dev.likewise.cli.client.Trust;
import dev.likewise.client.Admin.LinkFault;
import dev.likewise.client.Admin.Peer;
import dev.likewise.client.AdminClient;
import dev.likewise.client.NodeClient;
import dev.likewise.simulations.bench.Generator.Load;
import dev.likewise.simulations.process.Command;
import dev.likewise.simulations.process.NodeProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A cluster of one checkout, started by that checkout's launcher. Usually, only the first region is measured.
 */
final class Nodes implements Server {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Duration POLL = Duration.ofMillis(50);
    /**
     * The status of a link may be slightly stale, so the last deltas get this long before a count is considered wrong.
     */
    private static final Duration REPLICATION_TIMEOUT = Duration.ofSeconds(10);

    static final Connector CONNECTOR = Connector.local(TIMEOUT, trace -> {});

    private record Node(NodeProcess process, NodeClient client, AdminClient admin) {}

    private final Testbed testbed;
    private final String name;
    private final String description;
    private final Path launcher;
    private final Path data;
    private final int otherRegions;
    private final List<Node> all = new ArrayList<>();
    private final List<Node> measured;
    private final List<InetSocketAddress> redis = new ArrayList<>();

    /**
     * The layout of a cluster.
     *
     * @param siblings the number of nodes in the first region; each other region has one
     * @param measuresAll whether the other regions also get load and have their CPU time measured
     * @param settings each as {@code name=value}
     * @param wrapper the command prefix of the nodes in the first region
     * @param remoteWrapper that of the nodes in the other regions
     */
    record Topology(
            int siblings,
            int otherRegions,
            boolean measuresAll,
            List<String> settings,
            List<String> wrapper,
            List<String> remoteWrapper) {
        Topology(int siblings, int otherRegions, boolean measuresAll, List<String> settings) {
            this(siblings, otherRegions, measuresAll, settings, List.of(), List.of());
        }

        /** Returns a copy with more settings, and with these wrappers. */
        Topology with(List<String> more, List<String> first, List<String> others) {
            List<String> all = Stream.concat(settings.stream(), more.stream()).toList();
            return new Topology(siblings, otherRegions, measuresAll, all, first, others);
        }

        static Topology region(int siblings, List<String> settings) {
            return new Topology(siblings, 0, false, settings);
        }
    }

    /**
     * Starts the nodes, and waits until all are linked.
     *
     * @param data holds one data directory for each node
     */
    Nodes(Testbed testbed, String name, Path checkout, Topology topology, Path data) throws IOException {
        this.testbed = testbed;
        this.name = name;
        this.launcher = checkout.resolve("likewise").toAbsolutePath();
        this.data = data;
        this.otherRegions = topology.otherRegions();
        for (int i = 1; i <= topology.siblings(); i++) {
            int port = NodeProcess.freePort(HOST);
            redis.add(Server.address(port));
            add("r1", i, topology.settings(), topology.wrapper()).with("--redis=" + HOST + ":" + port);
        }
        for (int region = 2; region <= 1 + topology.otherRegions(); region++) {
            add("r" + region, 1, topology.settings(), topology.remoteWrapper());
        }
        measured = List.copyOf(topology.measuresAll() ? all : all.subList(0, topology.siblings()));
        start(all);
        description = all.get(0).admin().status().value().version() + commit(checkout) + ", " + all.size()
                + " node(s), " + String.join(" ", flags(all.get(0).process(), topology));
    }

    private NodeProcess add(String region, int number, List<String> settings, List<String> wrapper) throws IOException {
        String node = region + "-" + number;
        NodeProcess process = new NodeProcess(testbed.directory(name), data.resolve(node), region, node, HOST);
        process.launchedBy(launcher).wrappedIn(wrapper.toArray(String[]::new)).with("--drain-notice=0ms");
        settings.forEach(setting -> process.with("--" + setting));
        all.add(new Node(
                process,
                testbed.own(() -> client(process, settings)),
                testbed.own(() -> CONNECTOR.admin(process.adminUrl()).build())));
        return process;
    }

    private static NodeClient client(NodeProcess process, List<String> settings) throws IOException {
        for (String setting : settings) {
            if (setting.startsWith("tls-cert-file=")) {
                try {
                    Trust trust = Trust.in(Path.of(setting.split("=", 2)[1]));
                    Connector connector = new Connector("--url", false, trust, TIMEOUT, trace -> {});
                    return connector
                            .node(process.url().replace("http:", "https:"))
                            .build();
                } catch (CertificateException e) {
                    throw new IOException(setting + ": " + e.getMessage(), e);
                }
            }
        }
        return CONNECTOR.node(process.url()).build();
    }

    boolean haveOtherRegions() {
        return otherRegions > 0;
    }

    /** Adds a round-trip time between the first region and the others, which inject it. Needs the setting chaos. */
    void delayLinks(Duration roundTrip) {
        LinkFault delay =
                new LinkFault("both", false, Optional.of(roundTrip.dividedBy(2)), Optional.empty(), Optional.empty());
        all.subList(all.size() - otherRegions, all.size())
                .forEach(node -> node.admin().setLinkFault("r1", delay));
    }

    Path launcher() {
        return launcher;
    }

    private void start(List<Node> nodes) throws IOException {
        List<NodeProcess> processes = all.stream().map(Node::process).toList();
        for (Node node : nodes) {
            testbed.own(() -> {
                node.process().start(processes);
                return node.process();
            });
        }
        nodes.forEach(node -> node.process().awaitReady());
        awaitReplication();
        polling().until(() -> {
            for (Node node : nodes) {
                if (metric(node, "likewise_writable") == 0) {
                    return false;
                }
            }
            return true;
        });
    }

    /** Runs a task while all nodes are stopped by SIGSTOP, so that their background work does not disturb it. */
    <T> T whileFrozen(Testbed.Task<T> task) throws IOException {
        try {
            for (Node node : all) {
                node.process().freeze();
            }
            return task.run();
        } finally {
            for (Node node : all) {
                node.process().thaw();
            }
        }
    }

    /** Returns a metric of the first node, summed over its labels. */
    double metric(String metric) throws IOException {
        return metric(all.get(0), metric);
    }

    private static double metric(Node node, String metric) throws IOException {
        try (InputStream in =
                URI.create(node.process().adminUrl() + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(metric + " ") || line.startsWith(metric + "{"))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        }
    }

    /** Stops the measured nodes gracefully, until {@link #startAgain}. */
    void stopMeasured() throws IOException {
        try {
            for (Node node : measured) {
                node.process().stop();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the benchmark was stopped", e);
        }
    }

    /** Starts the measured nodes, and waits until they accept writes. */
    void startAgain() throws IOException {
        start(measured);
    }

    /** Stops all nodes gracefully, and permanently. */
    void stop() {
        all.forEach(node -> node.process().close());
    }

    private static String commit(Path checkout) {
        try {
            return " at "
                    + Command.run("git", "-C", checkout.toString(), "describe", "--always", "--dirty")
                            .strip();
        } catch (IOException noRepository) {
            return "";
        }
    }

    /** Returns the actual options of the JVM, and the settings. */
    private static List<String> flags(NodeProcess node, Topology topology) {
        Stream<String> jvm = ProcessHandle.of(node.pid())
                .flatMap(process -> process.info().arguments())
                .stream()
                .flatMap(Arrays::stream)
                .filter(argument -> argument.startsWith("-X") || argument.startsWith("-agent"));
        return Stream.concat(jvm, topology.settings().stream()).toList();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String description() {
        return description;
    }

    @Override
    public Protocol taps() {
        return Protocol.HTTP;
    }

    @Override
    public List<InetSocketAddress> addresses(Protocol protocol) {
        return protocol.wire() == Wire.RESP ? redis : http(measured);
    }

    /** Returns the admin URL of the first node. */
    String adminUrl() {
        return all.get(0).process().adminUrl();
    }

    /** As {@link #load}, but for the other regions. Each of them gets at least one connection. */
    Load remoteLoad(Protocol protocol, Traffic traffic, int connections) {
        List<InetSocketAddress> others = http(all.subList(measured.size(), all.size()));
        return new Load(others, protocol, traffic, Math.max(connections, others.size()), 1, 0);
    }

    private static List<InetSocketAddress> http(List<Node> nodes) {
        return nodes.stream()
                .map(node -> Server.address(node.client().url().getPort()))
                .toList();
    }

    @Override
    public Map<String, Long> pids() {
        Map<String, Long> pids = new TreeMap<>();
        measured.forEach(node -> pids.put(node.process().name(), node.process().pid()));
        return pids;
    }

    @Override
    public void awaitReplication() {
        polling().until(() -> {
            Stream<Peer> links = all.stream().flatMap(node -> node.admin().peers().value().stream());
            return links.filter(Peer::isUp)
                            .filter(peer -> peer.lagDeltas() == 0)
                            .count()
                    == all.size() * (all.size() - 1L);
        });
    }

    @Override
    public boolean hasCorrectCounts(Traffic traffic) {
        awaitReplication();
        try {
            polling().atMost(REPLICATION_TIMEOUT).until(() -> countsMatch(traffic));
            return true;
        } catch (ConditionTimeoutException late) {
            return countsMatch(traffic);
        }
    }

    /** Returns whether all nodes currently have the counts of this traffic. */
    private boolean countsMatch(Traffic traffic) {
        List<String> posts = traffic.posts();
        return all.stream().allMatch(node -> traffic.matches(counts(node.client(), posts)));
    }

    static List<Long> counts(NodeClient client, List<String> posts) {
        if (posts.isEmpty()) {
            return List.of();
        }
        var counts = client.lookup(posts, List.of()).value();
        return posts.stream()
                .map(counts::get)
                .map(one -> one.count().orElseThrow())
                .toList();
    }

    private static ConditionFactory polling() {
        return Awaitility.await()
                .atMost(TIMEOUT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL);
    }
}
