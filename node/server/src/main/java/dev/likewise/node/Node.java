package dev.likewise.node;

import dev.likewise.common.HostPort;
import dev.likewise.common.HostPort.ListenException;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.Audits;
import dev.likewise.node.api.Backups;
import dev.likewise.node.api.Faults;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Retirements;
import dev.likewise.node.api.Splits;
import dev.likewise.node.api.Writes;
import dev.likewise.node.cells.local.LocalCell;
import dev.likewise.node.config.MemoryShares;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.feature.erasure.ErasureFeature;
import dev.likewise.node.feature.erasure.Erasures;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.FeatureHost;
import dev.likewise.node.ops.console.LocalServers;
import dev.likewise.node.redis.RedisServer;
import dev.likewise.node.runtime.disk.DataHome;
import dev.likewise.node.runtime.disk.DiskException;
import dev.likewise.node.runtime.engine.Lifecycle.Phase;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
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
 * A running node, from {@link #start} to {@link #close}. Thread-safe.
 *
 * <p>If its replica is retired, the node re-bootstraps: it replaces its {@link NodeInstance} and keeps
 * its addresses. The getters return components of the current instance, so callers must not cache the results.
 */
public final class Node implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final String DIRECT_MEMORY = "io.netty.maxDirectMemory";

    static {
        // Netty reads this property once. By default it allows as much direct memory as there is heap.
        if (System.getProperty(DIRECT_MEMORY) == null) {
            System.setProperty(DIRECT_MEMORY, "" + MemoryShares.ofProcess().direct());
        }
    }

    private final NodeConfig config;
    private final Optional<LocalServers> regions;
    private final ReentrantLock replacing = new ReentrantLock();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile NodeInstance instance;

    private Node(NodeInstance first, Optional<LocalServers> regions) {
        this.regions = regions;
        // A later instance must listen on the same ports, even if the operating system chose them.
        this.config = first.config
                .with("http", HostPort.numeric(first.http.httpAddress()))
                .with("admin", HostPort.numeric(first.http.adminAddress()))
                .with(
                        "redis",
                        redisAddress(first).stream().map(HostPort::numeric).toArray(String[]::new))
                .with("gossip", HostPort.numeric(first.gossipAddress));
    }

    /**
     * Starts a node and blocks until its ports are open. The node rejects writes until its initial sync is complete;
     * see {@link NodeView#notReady}.
     *
     * @throws StartException if the settings cannot be used, for example because an address is in use or the data
     *     directory belongs to another node
     * @throws StoreException if the disk fails
     */
    public static Node start(NodeConfig config) {
        return launch(config, Optional.empty());
    }

    /**
     * Like {@link #start(NodeConfig)}, but the public port also serves the console and all nodes of this process.
     *
     * @param regions the nodes of this process, to which nodes (including this one) may be added later
     */
    public static Node start(NodeConfig config, LocalRegions regions) {
        return launch(config, Optional.of(regions));
    }

    /**
     * Founds a cluster, by creating the data directory of its first node. That node serves as soon as it is started,
     * whatever its peers, and all other nodes join it. Blocks; durable on return.
     *
     * @throws StartException if the directory belongs to a cluster, or is in use or not writable
     * @throws StoreException if the disk fails
     */
    public static void initialize(NodeConfig config) {
        try {
            new DataHome(config).found();
        } catch (DiskException e) {
            // With a cause, the failure counts as temporary.
            throw new StartException(e.getMessage(), e.isDiskFailure() ? e : null);
        }
    }

    private static Node launch(NodeConfig config, Optional<LocalServers> regions) {
        NodeInstance first = NodeInstance.start(config, regions);
        Node node = new Node(first, regions);
        node.adopt(first);
        return node;
    }

    private void adopt(NodeInstance started) {
        instance = started;
        started.replicator.retirement().thenAccept(successor -> onRetired(started, successor));
    }

    /**
     * Replaces a retired instance. This needs a new thread, because the caller is one of that instance's threads.
     */
    private void onRetired(NodeInstance retired, Successor successor) {
        LOG.error("re-bootstrapping: {}", successor.reason());
        Worker worker = retired.supervisor.worker("rebootstrap");
        worker.retry(() -> {
            rebootstrap(retired, successor);
            worker.cancel();
        });
    }

    private void rebootstrap(NodeInstance retired, Successor successor) throws InterruptedException {
        replacing.lock();
        try {
            // The old instance keeps serving reads until the marker is durable and the disk has room for a new store.
            if (retryUntilClosed(() -> retired.requestRebootstrap(successor)) && closed.getCount() > 0) {
                retired.stopNow();
                retryUntilClosed(() -> adopt(NodeInstance.start(config, regions)));
            }
        } finally {
            replacing.unlock();
        }
    }

    /** Retries a step until it succeeds. Returns false if this node is closed first. */
    private boolean retryUntilClosed(Runnable step) throws InterruptedException {
        long retryMillis = config.settings().engine().storeRetryMillis();
        String last = "";
        do {
            try {
                step.run();
                return true;
            } catch (StartException | StoreException | UncheckedIOException e) {
                String reason = String.valueOf(e.getMessage());
                if (!reason.equals(last)) {
                    LOG.error("Cannot re-bootstrap; retrying every {} ms", retryMillis, e);
                    last = reason;
                }
            }
        } while (!closed.await(retryMillis, TimeUnit.MILLISECONDS));
        return false;
    }

    /** Returns the host of both HTTP servers, or empty while the node re-bootstraps. */
    Optional<FeatureHost> servers() {
        NodeInstance current = instance;
        return current.engine.lifecycle().status().phase() == Phase.STOPPED
                ? Optional.empty()
                : Optional.of(current.http);
    }

    /** Returns the address of the public port. */
    public InetSocketAddress httpAddress() {
        return instance.http.httpAddress();
    }

    /** Returns the address of the admin port. */
    public InetSocketAddress adminAddress() {
        return instance.http.adminAddress();
    }

    /** Returns the address of the Redis port, or empty if it is disabled. */
    public Optional<InetSocketAddress> redisAddress() {
        return redisAddress(instance);
    }

    private static Optional<InetSocketAddress> redisAddress(NodeInstance of) {
        return of.http.feature(RedisServer.class).address();
    }

    /** Returns the address of the gossip port. */
    public InetSocketAddress gossipAddress() {
        return instance.gossipAddress;
    }

    /** Returns why clients should not use this node, or empty if they may. */
    public Optional<String> notReady() {
        return instance.http.services().notReady();
    }

    /** Returns one of the features that this node runs. */
    public <F extends Feature> F feature(Class<F> type) {
        return servers().orElseThrow().feature(type);
    }

    public Writes writes() {
        return instance.engine.writes();
    }

    public Reads reads() {
        return instance.http.services().reads();
    }

    public NodeView view() {
        return instance.view;
    }

    public Audits audits() {
        return instance.auditor;
    }

    public Retirements retirements() {
        return instance.replicator.links();
    }

    public Backups backups() {
        return instance.backups;
    }

    public Erasures erasures() {
        return instance.http.feature(ErasureFeature.class).erasures();
    }

    public Splits splits() {
        return instance.split;
    }

    public LocalCell cell() {
        return instance.cell;
    }

    /** Returns the fault injector, or empty unless the setting {@code chaos} is enabled. */
    public Optional<Faults> faults() {
        return instance.faults;
    }

    /**
     * Shuts down gracefully: lets users move to the siblings, rejects new writes, completes the pending ones, and sends
     * the remaining deltas to the siblings or to any connected peer. Blocks up to the configured timeouts; a second
     * call does nothing.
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
     * The nodes of one process, for development. One of them serves the console, and all the others under
     * {@code /_dev/}. Thread-safe.
     */
    public static final class LocalRegions implements LocalServers {
        private final Map<String, Node> nodes = new LinkedHashMap<>();
        private final Map<String, FeatureHost> gateways = new LinkedHashMap<>();
        private final Map<String, String> regionsByNode = new LinkedHashMap<>();

        /** Adds a node, or replaces the node of that name. */
        public synchronized void add(NodeConfig config, Node node) {
            nodes.put(config.name(), node);
            regionsByNode.put(config.name(), config.region());
        }

        /** Adds a gateway, to which the name of its region then refers. */
        public synchronized void addGateway(String region, String name, FeatureHost servers) {
            gateways.put(name, servers);
            regionsByNode.put(name, region);
        }

        @Override
        public synchronized Map<String, List<String>> regions() {
            return Stream.concat(gateways.keySet().stream(), nodes.keySet().stream())
                    .collect(Collectors.groupingBy(regionsByNode::get, LinkedHashMap::new, Collectors.toList()));
        }

        @Override
        public Optional<FeatureHost> servers(String name) {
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

    /** Thrown if a node cannot start with its settings. The message names the remedy, and nothing is left running. */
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

    /** Returns stored registers, including those outside the cell's range. See {@code NodeReads.registersOf}. */
    public List<KeyedRegister> registersOf(int shard, Optional<RegisterKey> after, int max) {
        return instance.engine.reads().registersOf(shard, after, max);
    }
}
