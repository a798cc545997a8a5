package dev.likewise.node;

import dev.likewise.node.api.Audits;
import dev.likewise.node.api.Backups;
import dev.likewise.node.api.Divisions;
import dev.likewise.node.api.Erasures;
import dev.likewise.node.api.Faults;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Retirements;
import dev.likewise.node.api.Taps;
import dev.likewise.node.cell.LocalCell;
import dev.likewise.node.config.HostPort.ListenException;
import dev.likewise.node.config.MemoryShares;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.http.Neighbours;
import dev.likewise.node.http.NodeHttp;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.peer.Addresses;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.store.StoreException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node, from {@link #start} to {@link #close}. Safe for all threads.
 *
 * <p>When its replica must not continue, because its disk is in doubt or it is retired, the node replaces its
 * {@link NodeInstance} and keeps its addresses. All getters return parts of the current instance, so do not keep the
 * results.
 */
public final class Node implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final String DIRECT_MEMORY = "io.netty.maxDirectMemory";

    static {
        // Netty reads this property once. Its default is the size of the heap, in addition to the heap.
        if (System.getProperty(DIRECT_MEMORY) == null) {
            System.setProperty(DIRECT_MEMORY, "" + MemoryShares.here().direct());
        }
    }

    private final NodeConfig config;
    private final Optional<LocalRegions> regions;
    private final ReentrantLock replacing = new ReentrantLock();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile NodeInstance instance;

    private Node(NodeConfig config, Optional<LocalRegions> regions) {
        this.regions = regions;
        replacing.lock();
        try {
            NodeInstance first = NodeInstance.start(config, regions, this::ended);
            // The next instance listens on the same ports, also where the system chose them.
            this.config = config.with("http", Addresses.advertised(first.httpAddress()))
                    .with("admin", Addresses.advertised(first.adminAddress()))
                    .with(
                            "redis",
                            first.redisAddress().stream()
                                    .map(Addresses::advertised)
                                    .toArray(String[]::new))
                    .with("gossip", Addresses.advertised(first.gossipAddress()));
            this.instance = first;
        } finally {
            replacing.unlock();
        }
    }

    /**
     * Starts a node and returns when it takes requests. A node that still fetches its cluster's data refuses taps, see
     * {@link NodeView#notReady}. Blocks for the disk.
     *
     * @throws StartException if the settings do not fit: an address is in use, or the directory belongs to another node
     * @throws StoreException if the disk fails
     */
    public static Node start(NodeConfig config) {
        return new Node(config, Optional.empty());
    }

    /**
     * Starts a node as {@link #start(NodeConfig)}; its public port also serves the console and all nodes of this
     * process.
     *
     * @param regions the nodes of this process; nodes may be added later, this one too
     */
    public static Node start(NodeConfig config, LocalRegions regions) {
        return new Node(config, Optional.of(regions));
    }

    /**
     * An instance must not continue. A new thread replaces it, because the caller is one of the instance's own threads.
     */
    private void ended(NodeInstance doubted, String why) {
        LOG.error("starting over: {}", why);
        Worker worker = doubted.supervisor().worker("start-over");
        worker.retry(() -> {
            startOver(doubted, why);
            worker.cancel();
        });
    }

    private void startOver(NodeInstance doubted, String why) throws InterruptedException {
        replacing.lock();
        try {
            // The old instance serves reads until the disk has taken the note and has room for the next one.
            if (untilDone(() -> doubted.giveUp(why)) && closed.getCount() > 0) {
                doubted.end();
                untilDone(() -> instance = NodeInstance.start(config, regions, this::ended));
            }
        } finally {
            replacing.unlock();
        }
    }

    /** Repeats a step until it succeeds; false if this node is closed before. */
    private boolean untilDone(Runnable step) throws InterruptedException {
        long retryMillis = config.settings().engine().storeRetryMillis();
        String last = "";
        do {
            try {
                step.run();
                return true;
            } catch (StartException | StoreException | UncheckedIOException e) {
                String reason = String.valueOf(e.getMessage());
                if (!reason.equals(last)) {
                    LOG.error("cannot start over, tries again every {} ms", retryMillis, e);
                    last = reason;
                }
            }
        } while (!closed.await(retryMillis, TimeUnit.MILLISECONDS));
        return false;
    }

    /** Both HTTP servers; empty while the node starts over. */
    Optional<NodeHttp> servers() {
        return instance.servers();
    }

    /** The public port. */
    public InetSocketAddress httpAddress() {
        return instance.httpAddress();
    }

    /** The admin port. */
    public InetSocketAddress adminAddress() {
        return instance.adminAddress();
    }

    /** The port of the Redis protocol; empty if it is off. */
    public Optional<InetSocketAddress> redisAddress() {
        return instance.redisAddress();
    }

    /** The port for other nodes. */
    public InetSocketAddress gossipAddress() {
        return instance.gossipAddress();
    }

    /** What the ports have counted. */
    public HttpCounters counters() {
        return instance.backend().observed().counters();
    }

    public Taps taps() {
        return instance.backend().taps();
    }

    public Reads reads() {
        return instance.backend().reads();
    }

    public NodeView view() {
        return instance.backend().view();
    }

    public Audits audits() {
        return instance.backend().audits();
    }

    public Retirements retirements() {
        return instance.backend().retirements();
    }

    public Backups backups() {
        return instance.backend().backups();
    }

    public Erasures erasures() {
        return instance.backend().erasures();
    }

    public Divisions divisions() {
        return instance.backend().divisions();
    }

    public LocalCell cell() {
        return instance.cell();
    }

    /** Faults that tests put on this node; empty unless the setting {@code chaos} is on. */
    public Optional<Faults> faults() {
        return instance.backend().faults();
    }

    /**
     * Stops the node: lets its users move to its siblings, refuses new taps, answers the taps under way, sends its
     * records to its siblings or to a peer if one is up, and closes.
     * Blocks within the limits of the settings. A second call does nothing.
     */
    @Override
    public void close() {
        closed.countDown();
        replacing.lock();
        try {
            instance.close();
        } finally {
            replacing.unlock();
        }
    }

    /**
     * The nodes of one process, for development. One of them serves the console, and all the others
     * under {@code /_dev/}. Safe for all threads.
     */
    public static final class LocalRegions implements Neighbours {
        private final Map<String, Node> nodes = new LinkedHashMap<>();
        private final Map<String, NodeHttp> gateways = new LinkedHashMap<>();
        private final Map<String, String> regionsByNode = new LinkedHashMap<>();

        /** Adds a node, or replaces the node of that name. */
        public synchronized void add(NodeConfig config, Node node) {
            nodes.put(config.name(), node);
            regionsByNode.put(config.name(), config.region());
        }

        /** Adds a gateway. The name of its region then means the gateway. */
        public synchronized void addGateway(String region, String name, NodeHttp servers) {
            gateways.put(name, servers);
            regionsByNode.put(name, region);
        }

        @Override
        public synchronized Map<String, List<String>> regions() {
            return Stream.concat(gateways.keySet().stream(), nodes.keySet().stream())
                    .collect(Collectors.groupingBy(regionsByNode::get, LinkedHashMap::new, Collectors.toList()));
        }

        @Override
        public Optional<NodeHttp> servers(String name) {
            Node node;
            synchronized (this) {
                if (gateways.containsKey(name)) {
                    return Optional.of(gateways.get(name));
                }
                node = nodes.get(name);
            }
            return node == null ? Optional.empty() : node.servers();
        }
    }

    /**
     * A node cannot start with these settings. The message is one sentence that says what to do; nothing is left
     * running.
     */
    public static final class StartException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        StartException(String message, Throwable cause) {
            super(message, cause);
        }

        /** Whether another process listens on one of the node's addresses. */
        public boolean isAddressInUse() {
            return getCause() instanceof ListenException listen && listen.isInUse();
        }
    }
}
