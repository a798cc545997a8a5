package dev.likewise.node;

import dev.likewise.common.HostPort;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.Node.StartException;
import dev.likewise.node.api.Faults;
import dev.likewise.node.api.WriteSubmitter;
import dev.likewise.node.cells.local.LocalCell;
import dev.likewise.node.cells.local.LocalSplit;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.config.Settings;
import dev.likewise.node.feature.transfer.WithheldWrites;
import dev.likewise.node.host.Backend;
import dev.likewise.node.host.FeatureHost;
import dev.likewise.node.ops.console.LocalServers;
import dev.likewise.node.ops.health.HealthMonitor;
import dev.likewise.node.ops.metrics.ProcessMetrics;
import dev.likewise.node.runtime.audit.AuditedNode;
import dev.likewise.node.runtime.audit.Auditor;
import dev.likewise.node.runtime.cluster.LinkMonitor;
import dev.likewise.node.runtime.cluster.MembershipMonitor;
import dev.likewise.node.runtime.cluster.Replicator;
import dev.likewise.node.runtime.cluster.SiblingMonitor;
import dev.likewise.node.runtime.disk.ActiveStore;
import dev.likewise.node.runtime.disk.DataFiles;
import dev.likewise.node.runtime.disk.DataWatch;
import dev.likewise.node.runtime.disk.DiskException;
import dev.likewise.node.runtime.disk.DroppedWrites;
import dev.likewise.node.runtime.disk.FileVerifier;
import dev.likewise.node.runtime.disk.StoreBackups;
import dev.likewise.node.runtime.disk.WriteRecovery;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.Lifecycle.Phase;
import dev.likewise.node.runtime.engine.SystemClock;
import dev.likewise.node.runtime.peer.PeerLinks;
import dev.likewise.node.runtime.store.StoreDamagedException;
import dev.likewise.node.telemetry.Components;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.replica.Stepper;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.util.Optional;
import java.util.SplittableRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The composition root of a node: the components of one replica, and the order in which they start and stop.
 * Thread-safe.
 *
 * <p>Each component is built only from those before it, and receives later ones when it starts. They start bottom up:
 * the writers, HTTP (listening, but not ready) and the links. The {@link Lifecycle} then decides when the node serves.
 * Shutdown runs in reverse, so that every acknowledged write is durable and, if a peer is connected, replicated.
 */
final class NodeInstance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeInstance.class);

    final NodeConfig config;
    final Supervisor supervisor;

    // Storage.
    final ActiveStore store;
    final Engine engine;
    final DataWatch dataWatch;
    final FileVerifier verifier;
    final StoreBackups backups;
    final Auditor auditor;
    final WriteRecovery writeRecovery;

    // The cluster.
    final Replicator replicator;
    final LocalCell cell;
    final LocalSplit split;

    // Operations.
    final Components monitored = new Components();
    final ProcessMetrics metrics;
    final HealthMonitor health;
    final LocalView view;
    final Optional<Faults> faults;

    // Assigned once, before start() returns.
    FeatureHost http;
    InetSocketAddress gossipAddress;

    private NodeInstance(NodeConfig config, ActiveStore store, Supervisor supervisor) {
        this.config = config;
        this.supervisor = supervisor;
        this.store = store;
        Settings settings = config.settings();
        DataFiles files = store.home().files();
        SystemClock clock = new SystemClock();

        engine = createEngine(config, store, clock, supervisor);
        dataWatch = new DataWatch(engine, store, supervisor);
        verifier = new FileVerifier(store::current, settings.audit().intervalMillis(), clock::ticks, supervisor);
        backups = new StoreBackups(
                files,
                settings.node().backupAgeLimitMillis(),
                engine::store,
                engine.lifecycle()::lacksData,
                Clock.systemUTC(),
                clock::ticks,
                supervisor);
        auditor = new Auditor(
                settings.audit(),
                AuditedNode.of(config.placement(), engine, store),
                files,
                Clock.systemUTC(),
                System::nanoTime,
                new SplittableRandom(),
                supervisor);
        writeRecovery = new WriteRecovery(
                store.home(),
                engine,
                old -> Features.recoveryFilter(engine.reads(), old),
                WithheldWrites::importLine,
                supervisor);

        replicator = new Replicator(config, engine, store, verifier, supervisor);
        PeerLinks links = replicator.links();
        cell = new LocalCell(settings.node().cell(), config.placement(), engine, links, supervisor);
        DroppedWrites dropped = new DroppedWrites(files, engine, WithheldWrites::lastWriteLine, writeRecovery::start);
        split = new LocalSplit(
                cell, links, replicator.siblings().acks(), writeRecovery::isPending, dropped, supervisor);

        metrics = new ProcessMetrics(monitored, replicator.siblings().acks()::isStrict, Clock.systemUTC());
        health = new HealthMonitor(config, engine, links, monitored, metrics::samples, Clock.systemUTC(), supervisor);
        view = new LocalView(config, engine, links, replicator.siblings(), writeRecovery, health);
        faults = settings.node().chaos()
                ? Optional.of(
                        new LocalFaults(links.faults(), clock, store.home().faults()))
                : Optional.empty();

        monitored.add(view, supervisor, new MembershipMonitor(engine, store, replicator));
        monitored.add(store, auditor, engine, supervisor.unreadableRows(), writeRecovery, verifier, backups);
        monitored.add(split, replicator.siblings(), new SiblingMonitor(view), new LinkMonitor(config, engine, links));
        monitored.add(links, metrics.errorBudgets(), cell);
    }

    private static Engine createEngine(NodeConfig config, ActiveStore store, SystemClock clock, Supervisor supervisor) {
        ReplicaId self = store.current().identity().replica();
        return new Engine(
                config.settings().engine(),
                config.api().serving().pauseThresholdMillis(),
                config.placement(),
                self,
                clock,
                Stepper.Factory.replicas(config.replica(), self, store::startMode),
                store,
                supervisor);
    }

    /**
     * Starts an instance; see {@link Node#start(NodeConfig)}.
     *
     * @param localServers all servers of this process, if the public port serves them too
     */
    static NodeInstance start(NodeConfig config, Optional<LocalServers> localServers) {
        Preflight.requireKeys(config);
        try {
            return assemble(config, Optional.empty()).startOrStop(localServers);
        } catch (StoreDamagedException e) {
            return assemble(config, Optional.of(e.getMessage())).startOrStop(localServers);
        }
    }

    private static NodeInstance assemble(NodeConfig config, Optional<String> unusable) {
        Supervisor supervisor = new Supervisor();
        ActiveStore store;
        try {
            store = ActiveStore.open(config, unusable, supervisor);
        } catch (DiskException e) {
            throw new StartException(e.getMessage(), e);
        }
        try {
            return new NodeInstance(config, store, supervisor);
        } catch (RuntimeException e) {
            store.current().close();
            throw e;
        }
    }

    private NodeInstance startOrStop(Optional<LocalServers> localServers) {
        try {
            startComponents(localServers);
            logAddresses();
            return this;
        } catch (IOException e) {
            stopNow();
            throw new StartException(e.getMessage(), e);
        } catch (RuntimeException e) {
            stopNow();
            throw store.damage().isPresent()
                    ? new StoreDamagedException(store.damage().get(), e)
                    : e;
        }
    }

    private void startComponents(Optional<LocalServers> localServers) throws IOException {
        engine.start(store, cell, replicator, metrics.timeSteps());
        cell.load();
        store.onDamage(dataWatch::onDamage);
        http = serve(localServers);
        monitored.add(http);
        gossipAddress = replicator.start(http.httpAddress(), health::report);
        if (store.damage().isEmpty()) {
            store.home().saveReactions(store.current());
        }
        engine.lifecycle().complete(Phase.STARTING);
        replicator.catchUp();
        if (store.damage().isEmpty()) {
            auditor.start();
            split.start();
            dataWatch.start();
            verifier.start();
            engine.lifecycle().after(Phase.JOINING, writeRecovery::start);
        }
        monitored.add(health);
        health.start(HostPort.advertised(http.adminAddress()));
    }

    private FeatureHost serve(Optional<LocalServers> localServers) throws IOException {
        Backend backend = new Backend(
                view,
                cell.ownReads(),
                WriteSubmitter.inCell(engine.writes(), cell),
                supervisor,
                metrics.counters(),
                metrics.requests(),
                Clock.systemUTC(),
                System::nanoTime);
        return FeatureHost.start(config.api(), backend, services -> Features.ofNode(services, this, localServers));
    }

    private void logAddresses() {
        LOG.info(
                "{} is listening: http {}, admin {}, gossip {}",
                engine.self(),
                HostPort.advertised(http.httpAddress()),
                HostPort.advertised(http.adminAddress()),
                HostPort.advertised(gossipAddress));
        if (config.api().ports().insecure()) {
            LOG.warn("insecure: any client that can reach this node has full access");
        }
    }

    /**
     * Durably marks this replica for replacement at the next start. Reads are served until {@link #stopNow}. Blocks on
     * disk I/O, and may be repeated.
     *
     * @throws UncheckedIOException if the marker cannot be written
     * @throws StoreException if the disk has no room for a new store
     */
    void requestRebootstrap(Successor successor) {
        writeRecovery.close();
        // The first attempt to record the damage may have failed.
        store.damage().ifPresent(store.home()::markDamaged);
        store.home().requestRebootstrap(engine.self(), successor);
    }

    /** Shuts down gracefully; see {@link Node#close}. */
    @Override
    public void close() {
        if (engine.lifecycle().shutDownTo(Phase.LEAVING)) {
            LOG.info("{} is shutting down", engine.self());
            try {
                drain();
            } catch (InterruptedException e) {
                // An interrupt skips the rest of the drain, but everything is still closed.
                Thread.currentThread().interrupt();
            } finally {
                stopNow();
            }
            LOG.info("{} has stopped", engine.self());
        }
    }

    private void drain() throws InterruptedException {
        long noticeMillis = config.api().serving().drainNoticeMillis();
        if (replicator.siblings().areLinked() && noticeMillis > 0) {
            // The node already reports that it is not ready. Give its users time to move to the siblings.
            http.announceShutdown(noticeMillis);
        }
        http.drainFeatures();
        if (!engine.drain(config.api().serving().drainMillis())) {
            LOG.warn("Some writes are left without a response");
        }
        http.drain();
        replicator.drain();
    }

    /**
     * Stops immediately: completes the pending writes, notifies the peers and closes all components. Deltas that no
     * peer has yet remain on disk.
     */
    void stopNow() {
        engine.lifecycle().shutDownTo(Phase.STOPPED);
        dataWatch.close();
        verifier.close();
        health.close();
        writeRecovery.close();
        backups.close();

        split.close();
        auditor.close();
        replicator.close();

        if (http != null) {
            http.close();
        }
        cell.close();
        engine.stop();
        metrics.close();
    }
}
