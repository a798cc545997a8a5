package dev.likewise.node;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.Node.LocalRegions;
import dev.likewise.node.Node.StartException;
import dev.likewise.node.api.Faults;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.api.Health;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.cells.local.LocalCell;
import dev.likewise.node.cells.local.LocalSplit;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.feature.erasure.Eraser;
import dev.likewise.node.feature.erasure.ErasureRecoveryFilter;
import dev.likewise.node.feature.transfer.WithheldWrites;
import dev.likewise.node.feature.trending.TrendCounter;
import dev.likewise.node.host.FeatureHost;
import dev.likewise.node.host.Observability;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.ops.console.LocalServers;
import dev.likewise.node.ops.health.HealthMonitor;
import dev.likewise.node.ops.metrics.NodeMetrics;
import dev.likewise.node.ops.metrics.NodeMetrics.MetricSources;
import dev.likewise.node.redis.RedisServer;
import dev.likewise.node.runtime.audit.AuditedNode;
import dev.likewise.node.runtime.audit.Auditor;
import dev.likewise.node.runtime.disk.DataHome;
import dev.likewise.node.runtime.disk.DataWatch;
import dev.likewise.node.runtime.disk.DiskException;
import dev.likewise.node.runtime.disk.DroppedWrites;
import dev.likewise.node.runtime.disk.FileVerifier;
import dev.likewise.node.runtime.disk.SiblingIdempotencyRecords;
import dev.likewise.node.runtime.disk.StoreBackups;
import dev.likewise.node.runtime.disk.WriteRecovery;
import dev.likewise.node.runtime.engine.Availability;
import dev.likewise.node.runtime.engine.Availability.Cause;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.EngineListener;
import dev.likewise.node.runtime.engine.NodeReads;
import dev.likewise.node.runtime.engine.SystemClock;
import dev.likewise.node.runtime.peer.Addresses;
import dev.likewise.node.runtime.peer.LinkLog;
import dev.likewise.node.runtime.peer.PeerLinks;
import dev.likewise.node.runtime.peer.PeerLinks.LocalNode;
import dev.likewise.node.runtime.peer.PeerSettings;
import dev.likewise.node.runtime.peer.ShardInbox;
import dev.likewise.node.runtime.peer.SiblingLinks;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.runtime.store.StoreDamagedException;
import dev.likewise.node.security.TlsKeyPair.CertificateValidity;
import dev.likewise.node.security.WatchedFiles.FileIssue;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.driver.Effects.ShardSend;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.link.LinkDriver;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.link.Standing;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.replica.Stepper;
import dev.likewise.replication.stability.Stability;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The running components of one replica: the store, the engine, the peer links and the HTTP servers. Thread-safe.
 *
 * <p>They start bottom up: the store, the writers, HTTP (listening, but not ready) and the links. Only then are writes
 * accepted. Shutdown runs in reverse, so that every acknowledged write is durable and, if a peer is connected,
 * replicated.
 */
final class NodeInstance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeInstance.class);
    private static final long LINKS_STOP_MILLIS = 1_000;
    /** How long startup waits for the clock comparison with peers that neither respond nor refuse the connection. */
    private static final long CLOCK_COMPARISON_MILLIS = 2_000;

    /** How long startup blocks for the catch-up with siblings. If it takes longer, the node becomes ready later. */
    private static final long CATCH_UP_MILLIS = 5_000;

    private static final Optional<String> SHUTTING_DOWN = Optional.of("the node is shutting down");

    private static final String DAMAGED = "the store is damaged: ";

    private final NodeConfig config;
    private final Optional<LocalRegions> regions;
    private final Supervisor supervisor = new Supervisor();
    private final DataHome home;
    private final SystemClock clock = new SystemClock();
    private final Engine engine;
    private final Availability availability;
    private final TrendCounter trending = new TrendCounter(clock::ticks, clock::wallMicros);
    private final LocalCell cell;
    private final LocalSplit split;
    private final PeerLinks links;
    private final SiblingLinks siblings;
    private final SiblingIdempotencyRecords idempotencyRecords;
    private final Auditor auditor;
    private final WriteRecovery writeRecovery;
    private final StoreBackups backups;
    private final Eraser eraser;
    private final DataWatch dataWatch;
    private final FileVerifier verifier;
    private final HealthMonitor health;

    private final NodeMetrics metrics;
    private final NodeBackend backend;
    private final AtomicBoolean closing = new AtomicBoolean();
    /** Completes with the first damage that is found in the store. */
    private final CompletableFuture<String> damage = new CompletableFuture<>();

    private volatile boolean joining;

    private volatile boolean catchingUp = true;
    private volatile boolean retiringPreviousIncarnations;
    private volatile boolean serving = true;
    private volatile FeatureHost http;

    /** {@code null} until the links have started. */
    private volatile InetSocketAddress gossipAddress;

    private NodeInstance(
            NodeConfig config,
            Optional<LocalRegions> regions,
            DataHome home,
            RocksNodeStore store,
            BiConsumer<NodeInstance, Successor> onRetired) {
        this.config = config;
        this.regions = regions;

        this.home = home;
        ReplicaId self = store.identity().replica();
        engine = new Engine(
                config.settings().engine(),
                config.api().serving().pauseThresholdMillis(),
                config.placement(),
                self,
                clock,
                Stepper.Factory.replicas(
                        config.replica(), self, () -> joining ? home.startMode() : StartMode.INITIALIZED),
                supervise(store),
                this::reopen,
                new Listener(),
                supervisor);
        availability = engine.availability();

        backups = new StoreBackups(
                home.files(),
                config.settings().node().backupDir(),
                engine::store,
                this::isIncomplete,
                Clock.systemUTC(),
                supervisor);
        dataWatch = new DataWatch(
                home.files().dir(),
                () -> (RocksNodeStore) engine.store(),
                reason -> availability.refuse(Cause.DISK_GONE, reason),
                supervisor);

        verifier = new FileVerifier(
                () -> (RocksNodeStore) engine.store(),
                config.settings().audit().intervalMillis(),
                clock::ticks,
                supervisor);
        StartMode startMode = home.startMode();
        if (startMode != StartMode.INITIALIZED) {
            joining = true;
            availability.refuse(Cause.JOINING, home.isOnStandIn() ? "the store is damaged" : joiningReason(startMode));
        }
        LocalNode local = new LocalNode(self, engine::members, engine::views);
        links = new PeerLinks(
                PeerSettings.of(config),
                local,
                clock::now,
                this::gossip,
                new Inbox(onRetired),
                this::healthSummary,
                supervisor);
        cell = new LocalCell(config.settings().node().cell(), config.placement(), engine, links, supervisor);
        eraser = new Eraser(config, engine, links::stability, cell, home.files(), clock, supervisor);

        writeRecovery = new WriteRecovery(
                home,
                engine,
                old -> new ErasureRecoveryFilter(engine.reads(), old),
                WithheldWrites::importLine,
                supervisor);
        DroppedWrites dropped =
                new DroppedWrites(home.files(), engine, WithheldWrites::lastWriteLine, writeRecovery::start);
        split = new LocalSplit(cell, links, this::isRecoveringWrites, dropped, supervisor);
        idempotencyRecords = new SiblingIdempotencyRecords(
                home.files(),
                engine,
                clock,
                config.settings().store().idempotencyTtlMillis(),
                links::onLoop,
                supervisor);
        siblings = new SiblingLinks(
                config.siblings(),
                config.placement().shards(),
                links,
                local,
                clock::now,
                idempotencyRecords,
                new SiblingLinks.EngineHooks(() -> notReady().isEmpty(), engine::respond));

        availability.refuse(Cause.CATCHING_UP, "catching up with the other nodes of this region");
        auditor = new Auditor(
                config.settings().audit(),
                new AuditedNode(
                        self,
                        config.placement(),
                        engine::store,
                        engine::members,
                        shard -> engine.views().get(shard).peers(),
                        () -> ((RocksNodeStore) engine.store()).load().auditSample(),
                        pace -> ((RocksNodeStore) engine.store()).files().verify(pace),
                        engine::deliver),
                home.files(),
                Clock.systemUTC(),
                System::nanoTime,
                new SplittableRandom(),
                supervisor);
        retiringPreviousIncarnations = home.files().mayHavePreviousIncarnations();
        View view = new View();
        HttpCounters counters = new HttpCounters();
        metrics = new NodeMetrics(sources(view, counters));

        health = new HealthMonitor(
                config,
                new HealthMonitor.HealthSources(
                        view,
                        () -> healthState(view),
                        metrics::samples,
                        links::healthOfPeers,
                        clock::ticks,
                        Clock.systemUTC()),
                supervisor);
        backend = new NodeBackend(
                engine.writes(),
                cell.ownReads(),
                engine.reads(),
                siblings,
                engine.reads(),
                view,
                auditor,
                links,
                backups,
                eraser,
                cell,
                split,
                trending,
                config.settings().node().chaos() ? Optional.of(new LocalFaults()) : Optional.empty(),
                config.effective(),
                new Observability(counters, metrics.requests(), metrics, supervisor),
                Clock.systemUTC());
    }

    private RocksNodeStore supervise(RocksNodeStore store) {
        store.damage().thenAccept(damage::complete);
        return store.supervisedBy(supervisor);
    }

    private RocksNodeStore reopen() {
        try {
            return supervise(home.reopen());
        } catch (StoreDamagedException e) {
            damage.complete(e.getMessage());
            throw e;
        }
    }

    /** Takes the node out of service until it is rebuilt (ADR 0056). Runs on the thread that has found the damage. */
    private void onDamage(String found) {
        LOG.error(
                "The store is damaged; rejecting writes, and looking for an intact member to rebuild from: {}", found);
        // Clients see this reason, so it names no files.
        engine.halt("the store is damaged");
        dataWatch.execute(() -> home.markDamaged(found));
    }

    private boolean isIncomplete() {
        return joining || writeRecovery.isRestoring();
    }

    private String healthSummary() {
        return health.report();
    }

    private boolean isRecoveringWrites() {
        return writeRecovery.isPending();
    }

    private MetricSources sources(NodeView view, HttpCounters counters) {
        return new MetricSources(
                view,
                config.settings().node().cell(),
                engine,
                siblings,
                counters,
                out -> Optional.ofNullable(http).ifPresent(host -> host.writeMetrics(out)),
                auditor,
                split,
                config.settings().audit().intervalMillis(),
                config.replica().digestMillis(),
                () -> (RocksNodeStore) engine.store(),
                home.files().dir(),
                config.settings().node().diskFreePercentMin(),
                this::logBytesMax,
                this::certificates,
                () -> fileIssues().size(),
                backups::newest,
                () -> backups.failure().isPresent(),
                supervisor,
                verifier,
                () -> writeRecovery.incomplete().size(),
                () -> clock.now().wallMicros(),
                Clock.systemUTC());
    }

    private HealthMonitor.NodeState healthState(NodeView view) {
        return new HealthMonitor.NodeState(
                view.self(),
                view.members(),
                view.peers(),
                view.region(),
                damage.isDone() ? Optional.of(DAMAGED + damage.join()) : notReady(availability.forOperators()),
                closing.get() ? Cause.STOPPING : availability.cause().orElse(Cause.BROKEN),
                replicasWithSameName(),
                certificates(),
                fileIssues(),
                servers().flatMap(host -> host.services().rates().hint()),
                backups.failure(),
                eraser.scrubFailure(),
                cell.mismatch(),
                cell.lacksCellData(),
                home.files().damagedStores(),
                writeRecovery.incomplete(),
                view.standing());
    }

    private List<CertificateValidity> certificates() {
        return Stream.concat(
                        servers().stream().flatMap(host -> host.certificates().stream()), links.certificate().stream())
                .toList();
    }

    private List<FileIssue> fileIssues() {
        return Stream.concat(servers().stream().flatMap(host -> host.fileIssues().stream()), links.fileIssue().stream())
                .toList();
    }

    /** Returns the size limit of all members' delta logs. The local log is also retained for the change feed. */
    private long logBytesMax() {
        long forPeers = config.settings().replication().logRetentionBytes();
        long own = Math.max(forPeers, config.settings().replication().eventsRetentionBytes());
        return own + forPeers * Math.max(0, engine.members().active().size() - 1);
    }

    /**
     * Starts an instance; see {@link Node#start(NodeConfig)}.
     *
     * @param regions all nodes of this process, if the public port serves them too
     * @param onRetired called once, on any thread, if this replica is retired and must be replaced
     */
    static NodeInstance start(
            NodeConfig config, Optional<LocalRegions> regions, BiConsumer<NodeInstance, Successor> onRetired) {
        Preflight.requireKeys(config);
        try {
            return start(assemble(config, regions, onRetired, Optional.empty()));
        } catch (StoreDamagedException e) {
            return start(assemble(config, regions, onRetired, Optional.of(e.getMessage())));
        }
    }

    private static NodeInstance start(NodeInstance node) {
        try {
            node.startComponents();
            return node;
        } catch (IOException e) {
            node.stopNow();
            throw new StartException(e.getMessage(), e);
        } catch (RuntimeException e) {
            node.stopNow();
            throw node.damage.isDone() ? new StoreDamagedException(node.damage.join(), e) : e;
        }
    }

    private static NodeInstance assemble(
            NodeConfig config,
            Optional<LocalRegions> regions,
            BiConsumer<NodeInstance, Successor> onRetired,
            Optional<String> unusable) {
        DataHome home = new DataHome(config);
        RocksNodeStore store;
        try {
            store = home.open(unusable);
        } catch (DiskException e) {
            throw new StartException(e.getMessage(), e);
        }
        try {
            return new NodeInstance(config, regions, home, store, onRetired);
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    private void startComponents() throws IOException {
        // A fast initial sync can complete during this method, in which case it starts write recovery itself.
        boolean needsInitialSync = joining;
        engine.start();
        cell.load();
        var unused = damage.thenAccept(this::onDamage);
        http = backend.serve(config.api(), regions.map(LocalServers.class::cast), System::nanoTime);
        if (joining && !damage.isDone()) {
            LOG.info(
                    home.startMode() == StartMode.BOOTSTRAP
                            ? "bootstrapping: waiting for a peer with data, or until all peers are known to be empty;"
                                    + " dialling {}"
                            : "joining: waiting for a peer to provide a snapshot; dialling {}",
                    config.peers().isEmpty() ? "the known members" : String.join(", ", config.peers()));
        }
        gossipAddress = links.start();
        unused = damage.thenAccept(found -> links.storeDamaged(DAMAGED + found));
        if (!joining) {
            links.announceSynced();
        }

        // Compare clocks before the first write, because bad timestamps distort conflict resolution for a long time.
        if (!damage.isDone() && !links.awaitClockCompared(CLOCK_COMPARISON_MILLIS) && !joining) {
            LOG.warn("Accepting writes although not all peers have responded, so the clock is unverified");
        }
        engine.open();
        siblings.catchUp(this::caughtUpWithSiblings, joining || damage.isDone() ? 0 : CATCH_UP_MILLIS);
        if (!damage.isDone()) {
            auditor.start();
            split.start();
            dataWatch.start();
            verifier.start();
        }
        health.start(Addresses.advertised(adminAddress()));
        if (!needsInitialSync && !damage.isDone()) {
            writeRecovery.start();
        }
        LOG.info(
                "{} is listening: http {}, admin {}, gossip {}",
                engine.self(),
                Addresses.advertised(httpAddress()),
                Addresses.advertised(adminAddress()),
                Addresses.advertised(gossipAddress));
        redisAddress()
                .ifPresent(
                        address -> LOG.info("Listening for the Redis protocol on {}", Addresses.advertised(address)));
        if (config.api().ports().insecure()) {
            LOG.warn("insecure: any client that can reach this node has full access");
        }
    }

    private static String joiningReason(StartMode startMode) {
        return startMode == StartMode.BOOTSTRAP
                ? "joining: this node is empty and has not reached a peer with data; a new cluster starts once its nodes"
                        + " have met all their peers, so start those that 'likewise cluster peers' shows as down,"
                        + " or remove them from --peer"
                : "joining: the initial sync is in progress";
    }

    private void onInitialSyncComplete() {
        home.files().markJoined();
        joining = false;
        LOG.info("Initial sync complete");
        links.announceSynced();
        cell.precount();
        writeRecovery.start();
    }

    private void caughtUpWithSiblings() {
        catchingUp = false;
        availability.allow(Cause.CATCHING_UP);
    }

    /**
     * Returns why this node must not be a home node or receive traffic from load balancers. A node that is shutting
     * down still serves the requests that reach it.
     */
    private Optional<String> notReady() {
        return notReady(availability.forWrites());
    }

    private Optional<String> notReady(Optional<String> refusal) {
        return closing.get() ? SHUTTING_DOWN : refusal.or(supervisor::stopReason);
    }

    private boolean isDialled(String address) {
        MemberTable members = engine.members();
        return config.peers().contains(address)
                || members.active().stream()
                        .anyMatch(member -> members.get(member).gossip().contains(address));
    }

    private Gossip gossip(InetSocketAddress bound, LinkDriver driver) {
        String link = config.settings()
                .node()
                .advertiseGossip()
                .map(Object::toString)
                .orElseGet(() -> Addresses.advertised(bound));
        String scheme = config.api().tls().certFile().isPresent() ? "https" : "http";
        String url = config.api()
                .ports()
                .advertiseHttp()
                .orElseGet(() -> scheme + "://" + Addresses.advertised(httpAddress()));
        Gossip gossip = new Gossip(
                config.gossip(),
                engine.self(),
                new ClusterMember(0, List.of(link), List.of(url), false, cell.name()),
                engine.members(),
                engine::views,
                new SplittableRandom(),
                driver,
                siblings.region());
        if (home.startMode() == StartMode.BOOTSTRAP) {
            gossip.allowFounding(config.replica().relayGraceMillis());
        }
        if (retiringPreviousIncarnations) {
            gossip.retirePreviousIncarnations(this::previousIncarnationsRetired);
        }
        if (damage.isDone()) {
            gossip.storeDamaged(clock.now(), DAMAGED + damage.join());
        }
        return gossip;
    }

    private void previousIncarnationsRetired() {
        retiringPreviousIncarnations = false;
        try {
            home.files().markPreviousIncarnationsRetired();
        } catch (UncheckedIOException e) {
            LOG.warn("Disk error; previous incarnations will be checked again at the next start", e);
        }
    }

    /** The other members with this node's name, unless this node may still retire them. */
    private List<ReplicaId> replicasWithSameName() {
        return retiringPreviousIncarnations ? List.of() : engine.members().otherIncarnations(engine.self());
    }

    /** Returns the host of both HTTP servers, or empty before they have started and after they have stopped. */
    Optional<FeatureHost> servers() {
        return serving ? Optional.ofNullable(http) : Optional.empty();
    }

    InetSocketAddress httpAddress() {
        return http.httpAddress();
    }

    InetSocketAddress adminAddress() {
        return http.adminAddress();
    }

    Optional<InetSocketAddress> redisAddress() {
        return http.feature(RedisServer.class).address();
    }

    InetSocketAddress gossipAddress() {
        return gossipAddress;
    }

    Supervisor supervisor() {
        return supervisor;
    }

    NodeReads reads() {
        return engine.reads();
    }

    LocalCell cell() {
        return cell;
    }

    /** Returns the interfaces that features and embedding code use. */
    NodeBackend backend() {
        return backend;
    }

    /** Shuts down gracefully; see {@link Node#close}. */
    @Override
    public void close() {
        if (closing.compareAndSet(false, true)) {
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

    /**
     * Durably marks this replica for replacement at the next start. Reads are served until {@link #stopNow}. Blocks on
     * disk I/O, and may be repeated.
     *
     * @throws UncheckedIOException if the marker cannot be written
     * @throws StoreException if the disk has no room for a new store
     */
    void requestRebootstrap(Successor successor) {
        writeRecovery.close();
        if (damage.isDone()) {
            // The disk may have refused the first attempt.
            home.markDamaged(damage.join());
        }
        home.requestRebootstrap(engine.self(), successor);
    }

    private void drain() throws InterruptedException {
        long noticeMillis = config.api().serving().drainNoticeMillis();
        if (siblings.areLinked() && noticeMillis > 0) {
            // The node already reports that it is not ready. Give its users time to move to the siblings.
            http.announceShutdown(noticeMillis);
        }
        http.drainFeatures();
        if (!engine.drain(config.api().serving().drainMillis())) {
            LOG.warn("Some writes are left without a response");
        }
        http.drain();
        boolean anyPeer = links.status().stream().anyMatch(PeerStatus::isUp);
        long syncDeadline = clock.ticks() + config.settings().replication().shutdownSyncMillis();
        if (!engine.await(siblings::haveAllDeltas, syncDeadline - clock.ticks())) {
            LOG.warn("Stopping with unreplicated deltas that a sibling does not have");
        }
        if (anyPeer && !engine.awaitSent(syncDeadline - clock.ticks())) {
            LOG.warn("Stopping with unreplicated deltas that no peer has; they will be sent after the next start");
        }
    }

    /**
     * Stops immediately: completes the pending writes, notifies the peers and closes all components. Deltas that no
     * peer has yet remain on disk.
     */
    void stopNow() {
        serving = false;
        dataWatch.close();
        verifier.close();
        health.close();
        writeRecovery.close();
        backups.close();

        split.close();
        auditor.close();
        links.stop(LINKS_STOP_MILLIS);
        idempotencyRecords.close();

        if (http != null) {
            http.close();
        }
        cell.close();
        engine.stop();
        metrics.close();
    }

    /** Receives messages and events from the links, on their event loop. */
    private final class Inbox implements ShardInbox {
        private final LinkLog log = new LinkLog(NodeInstance.this::isDialled, clock::ticks);
        private final BiConsumer<NodeInstance, Successor> onRetired;

        Inbox(BiConsumer<NodeInstance, Successor> onRetired) {
            this.onRetired = onRetired;
        }

        @Override
        public void deliver(int shard, Input input) {
            engine.deliver(shard, input);
        }

        @Override
        public void membersChanged(MemberTable members) {
            engine.membersChanged(members);
        }

        @Override
        public void linkEvent(LinkEvent event) {
            log.logEvent(event);
        }

        @Override
        public boolean isIntactSince(long ticks) {
            return !damage.isDone() && verifier.isIntactSince(ticks);
        }

        @Override
        public void replaceWith(Successor successor) {
            onRetired.accept(NodeInstance.this, successor);
        }

        @Override
        public void dialFailed(String address, String reason) {
            log.dialFailed(address, reason);
        }

        @Override
        public void clockVerdictChanged(Optional<String> wrong) {
            wrong.ifPresentOrElse(
                    reason -> availability.refuse(Cause.CLOCK_WRONG, reason),
                    () -> availability.allow(Cause.CLOCK_WRONG));
        }

        @Override
        public long pendingBytes() {
            return engine.waitingDeltaBytes();
        }
    }

    private final class View implements NodeView {
        @Override
        public String cluster() {
            return config.cluster();
        }

        @Override
        public ReplicaId self() {
            return engine.self();
        }

        @Override
        public Stability stability() {
            return links.stability();
        }

        @Override
        public Standing standing() {
            return links.standing();
        }

        @Override
        public ShardPlacement placement() {
            return config.placement();
        }

        @Override
        public Optional<String> notReady() {
            return NodeInstance.this.notReady();
        }

        @Override
        public Optional<String> notReadable() {
            return closing.get() ? SHUTTING_DOWN : engine.readRefusal();
        }

        @Override
        public List<String> warnings() {
            return health.warnings();
        }

        @Override
        public Health health() {
            return health.health();
        }

        @Override
        public boolean isJoining() {
            return isIncomplete() || (catchingUp && engine.members().hasSiblingOf(engine.self()));
        }

        @Override
        public long tapAgeLimitMillis() {
            return config.settings().replication().tapAgeLimitMillis();
        }

        @Override
        public Freshness freshness() {
            Freshness freshness = engine.freshness();
            // During its initial sync, a node may not know the other regions yet and would claim to be up to date.
            return joining ? new Freshness(Instant.EPOCH, freshness.behind(), freshness.lagMillis()) : freshness;
        }

        @Override
        public MemberTable members() {
            return engine.members();
        }

        @Override
        public List<PeerStatus> peers() {
            return links.status();
        }

        @Override
        public RegionStatus region() {
            return new RegionStatus(config.settings().replication().acks(), siblings.status());
        }

        @Override
        public List<ShardView> shards() {
            return engine.views();
        }

        @Override
        public List<ShardDigest> digests() {
            return engine.digests();
        }
    }

    private final class LocalFaults implements Faults {
        @Override
        public void putLinkFault(String peer, LinkFault fault) {
            links.faults().put(peer, fault);
        }

        @Override
        public void healLink(String peer) {
            links.faults().heal(peer);
        }

        @Override
        public Map<String, List<LinkFault>> linkFaults() {
            return links.faults().active();
        }

        @Override
        public void setClockOffsetMillis(long offset) {
            clock.setOffsetMillis(offset);
        }

        @Override
        public long clockOffsetMillis() {
            return clock.offsetMillis();
        }

        @Override
        public void putDiskFault(DiskFault fault) {
            home.faults().put(fault);
        }

        @Override
        public DiskFault diskFault() {
            return home.faults().fault();
        }
    }

    /** Connects the engine to the other components, all of which exist by the time it starts. */
    private final class Listener implements EngineListener {
        @Override
        public void commitDurable(long number, Commit commit, CountWatch counts) {
            cell.commitDurable(number, commit, counts);
        }

        @Override
        public void stepDurable(StepOutcome outcome) {
            if (outcome.view().pending()) {
                idempotencyRecords.beginRound();
            }
            trending.stepDurable(outcome, cell.range());
        }

        @Override
        public boolean holdResponses(List<StepOutcome> outcomes) {
            return siblings.hold(outcomes);
        }

        @Override
        public void send(List<ShardSend> messages) {
            // There are no peers before the links have started. The protocol retransmits dropped messages.
            if (gossipAddress != null) {
                links.send(messages);
            }
        }

        @Override
        public void onInitialSyncComplete() {
            NodeInstance.this.onInitialSyncComplete();
        }

        @Override
        public void forked(ReplicaId origin) {
            links.retireForked(origin);
        }

        @Override
        public void quarantined(String reason) {
            links.retireSelf(reason);
        }

        @Override
        public void membersSaved(MemberTable members, CountWatch counts) {
            cell.membersSaved(members, counts);
        }

        @Override
        public void reopened() {
            cell.reopened();
        }

        @Override
        public void committed(long nanos, int taps) {
            metrics.steps().committed(nanos, taps);
        }

        @Override
        public void synced(long nanos) {
            metrics.steps().synced(nanos);
        }
    }
}
