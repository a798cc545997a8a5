package dev.likewise.node;

import dev.likewise.crdt.Member;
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
import dev.likewise.node.audit.AuditedNode;
import dev.likewise.node.audit.Auditor;
import dev.likewise.node.cell.Division;
import dev.likewise.node.cell.LocalCell;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.disk.DataHome;
import dev.likewise.node.disk.DataWatch;
import dev.likewise.node.disk.DiskException;
import dev.likewise.node.disk.SiblingReceipts;
import dev.likewise.node.disk.StoreBackups;
import dev.likewise.node.disk.TapRecovery;
import dev.likewise.node.engine.Engine;
import dev.likewise.node.engine.SystemClock;
import dev.likewise.node.erasure.Eraser;
import dev.likewise.node.health.HealthWatch;
import dev.likewise.node.http.HttpBackend;
import dev.likewise.node.http.HttpSettings;
import dev.likewise.node.http.Neighbours;
import dev.likewise.node.http.NodeHttp;
import dev.likewise.node.http.Observed;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.metrics.NodeMetrics;
import dev.likewise.node.metrics.NodeMetrics.Sources;
import dev.likewise.node.peer.Addresses;
import dev.likewise.node.peer.LinkLog;
import dev.likewise.node.peer.PeerLinks;
import dev.likewise.node.peer.PeerLinks.LocalNode;
import dev.likewise.node.peer.PeerSettings;
import dev.likewise.node.peer.ShardInbox;
import dev.likewise.node.peer.SiblingLinks;
import dev.likewise.node.redis.RedisServer;
import dev.likewise.node.store.RocksNodeStore;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.link.LinkDriver;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Replica.Beginning;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.Stepper;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The running parts of one replica: the store, the engine, the links and the HTTP servers, from {@link #start} to
 * {@link #close}. Safe for all threads.
 *
 * <p>The start goes from the bottom up: store, writers, HTTP (its port is known, but it is not ready), links, taps. The
 * stop goes the other way, so that every acknowledged tap is durable and, if a peer is up, sent.
 */
final class NodeInstance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeInstance.class);
    private static final long LINKS_STOP_MILLIS = 1_000;
    /** How long taps wait for peers that neither answer nor refuse. */
    private static final long CLOCKS_MILLIS = 2_000;

    /** How long a start blocks while the node catches up with its siblings. The node becomes ready later then. */
    private static final long ARRIVAL_MILLIS = 5_000;

    /** How often a node that began alone looks whether it has caught up with its cluster. */
    private static final long BEHIND_LOOK_MILLIS = 50;

    private static final Optional<String> LEAVING = Optional.of("the node stops");

    private final NodeConfig config;
    private final Optional<LocalRegions> regions;
    private final Supervisor supervisor = new Supervisor();
    private final DataHome home;
    private final SystemClock clock = new SystemClock();
    private final Engine engine;
    private final LocalCell cell;
    private final Division division;
    private final PeerLinks links;
    private final SiblingLinks siblings;
    private final SiblingReceipts receipts;
    private final Auditor auditor;
    private final TapRecovery tapRecovery;
    private final StoreBackups backups;
    private final Eraser eraser;
    private final DataWatch watch;
    private final Warnings warnings;
    private final HealthWatch health;
    private final LoneFounder founder;
    private final NodeMetrics metrics;
    private final HttpBackend backend;
    private final AtomicBoolean closing = new AtomicBoolean();
    private volatile boolean joining;
    private volatile boolean behind;
    private volatile boolean arriving = true;
    private volatile boolean seeksFormerLives;
    private volatile boolean serving = true;
    private volatile NodeHttp http;
    private volatile Optional<RedisServer> redis = Optional.empty();
    private InetSocketAddress gossipAddress;

    private NodeInstance(
            NodeConfig config,
            Optional<LocalRegions> regions,
            DataHome home,
            RocksNodeStore store,
            BiConsumer<NodeInstance, String> ended) {
        this.config = config;
        this.regions = regions;

        this.home = home;
        ReplicaId self = store.identity().replica();
        engine = new Engine(
                config.settings().engine(),
                config.placement(),
                self,
                clock,
                Stepper.Factory.replicas(
                        config.replica(), self, () -> joining ? home.files().beginning() : Beginning.SETTLED),
                store.supervisedBy(supervisor),
                () -> home.reopen().supervisedBy(supervisor),
                supervisor);
        cell = new LocalCell(config.settings().node().cell(), config.placement(), engine, supervisor);
        engine.watchCommits(cell);
        backups = new StoreBackups(
                home.files(),
                config.settings().node().backupDir(),
                engine::store,
                () -> joining,
                Clock.systemUTC(),
                supervisor);
        eraser = new Eraser(config, engine, cell, home.files(), clock, supervisor);
        watch = new DataWatch(home.files().dir(), () -> (RocksNodeStore) engine.store(), engine::diskGone, supervisor);
        engine.whenDoubted(why -> ended.accept(this, why));
        Beginning beginning = home.files().beginning();
        if (beginning != Beginning.SETTLED) {
            joining = true;
            engine.joinFirst(whyJoining(beginning), this::joined);
        }
        founder = new LoneFounder(self, engine.members(), !joining, engine::views);
        LocalNode local = new LocalNode(self, engine::members, engine::views);
        links = new PeerLinks(PeerSettings.of(config), local, clock::now, this::gossip, new Inbox(), supervisor);
        division = new Division(
                cell,
                engine,
                links,
                clock,
                config.settings().engine().divisionPercent(),
                this::recoversTaps,
                supervisor);
        tapRecovery = new TapRecovery(home, engine, division::handsOver, supervisor);
        siblings = new SiblingLinks(
                config.siblings(),
                config.placement().shards(),
                links,
                local,
                clock::now,
                new SiblingLinks.Taking(() -> notReady().isEmpty(), engine::answer));
        engine.holdAnswersIn(siblings::hold);
        receipts = new SiblingReceipts(
                home.files(), engine, clock, config.settings().store().receiptTtlMillis(), links::onLoop, supervisor);
        siblings.region().exchangeReceipts(receipts);
        engine.whenPending(receipts::beginRound);
        engine.arriving(true);
        engine.whenForked(links::retireForked);
        auditor = new Auditor(
                config.settings().audit(),
                new AuditedNode(
                        self,
                        config.placement(),
                        engine::store,
                        engine::members,
                        shard -> engine.views().get(shard).peers(),
                        engine::deliver),
                Clock.systemUTC(),
                System::nanoTime,
                new SplittableRandom(),
                supervisor);
        seeksFormerLives = home.files().mayHaveFormerLives();
        warnings = new Warnings(this::servers, links, this::namesakes, Clock.systemUTC(), supervisor);
        View view = new View();
        HttpCounters counters = new HttpCounters();
        metrics = new NodeMetrics(sources(view, counters));
        engine.observe(metrics.steps());
        health = new HealthWatch(
                config,
                new HealthWatch.Sources(
                        view,
                        () -> facts(view),
                        metrics::readings,
                        links::healthOfPeers,
                        clock::ticks,
                        Clock.systemUTC()),
                supervisor);
        links.tellHealth(health::note);
        backend = new HttpBackend(
                engine,
                cell.ownReads(),
                engine.receipts(),
                siblings,
                engine.events(),
                view,
                auditor,
                links,
                backups,
                eraser,
                cell,
                division,
                config.settings().access().chaos() ? Optional.of(new LocalFaults()) : Optional.empty(),
                config.effective(),
                new Observed(counters, metrics.requests(), metrics, engine.hotPosts(), supervisor),
                Clock.systemUTC());
    }

    private boolean recoversTaps() {
        return tapRecovery.isDue();
    }

    private Sources sources(NodeView view, HttpCounters counters) {
        return new Sources(
                view,
                config.settings().node().cell(),
                engine,
                siblings,
                counters,
                () -> servers().map(http -> http.budgets().usage()).orElse(List.of()),
                auditor,
                division,
                config.settings().audit().everyMillis(),
                () -> (RocksNodeStore) engine.store(),
                home.files().dir(),
                this::logBytesMax,
                warnings::certificates,
                () -> warnings.fileTroubles().size(),
                backups::newest,
                () -> backups.failure().isPresent(),
                supervisor,
                () -> watch.damagedFiles().size(),
                () -> tapRecovery.incomplete().size(),
                () -> clock.now().wallMicros(),
                Clock.systemUTC());
    }

    private HealthWatch.Facts facts(NodeView view) {
        return new HealthWatch.Facts(
                view.self(),
                view.members(),
                view.peers(),
                view.region(),
                view.notReady(),
                warnings.certificates(),
                warnings.fileTroubles(),
                servers().flatMap(NodeHttp::limitsHint),
                backups.failure(),
                eraser.scrubFailure(),
                watch.damagedFiles(),
                tapRecovery.incomplete());
    }

    /** The limit for all members' logs. The own log is kept for peers and for consumers of events. */
    private long logBytesMax() {
        long forPeers = config.settings().replication().logRetentionBytes();
        long own = Math.max(forPeers, config.settings().replication().eventsRetentionBytes());
        return own + forPeers * Math.max(0, engine.members().active().size() - 1);
    }

    /**
     * Starts an instance, see {@link Node#start(NodeConfig)}.
     *
     * @param regions all nodes of this process, if the public port serves them too
     * @param ended called once, on any thread, with the reason, if this replica must not continue. It refuses taps then
     */
    static NodeInstance start(
            NodeConfig config, Optional<LocalRegions> regions, BiConsumer<NodeInstance, String> ended) {
        requireKeys(config);
        NodeInstance node = assemble(config, regions, ended);
        try {
            node.begin();
            return node;
        } catch (IOException e) {
            node.end();
            throw new StartException(e.getMessage(), e);
        } catch (RuntimeException e) {
            node.end();
            throw e;
        }
    }

    /** Checks key files first, so that a wrong file name does not found a cluster. */
    private static void requireKeys(NodeConfig config) {
        try {
            NodeHttp.requireKeys(HttpSettings.of(config));
            PeerLinks.requireKeys(PeerSettings.of(config));
        } catch (IOException e) {
            throw new StartException(e.getMessage(), e);
        }
    }

    private static NodeInstance assemble(
            NodeConfig config, Optional<LocalRegions> regions, BiConsumer<NodeInstance, String> ended) {
        DataHome home = new DataHome(config);
        RocksNodeStore store;
        try {
            store = home.open();
        } catch (DiskException e) {
            throw new StartException(e.getMessage(), e);
        }
        try {
            return new NodeInstance(config, regions, home, store, ended);
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    private void begin() throws IOException {
        // A quick join ends within this method, and then starts the recovery of taps itself.
        boolean joins = joining;
        engine.start();
        cell.load();
        division.requireOwnHalf();
        http = NodeHttp.start(HttpSettings.of(config), backend, regions.map(each -> (Neighbours) each));
        Optional<InetSocketAddress> redisPort = config.settings().node().redis();
        if (redisPort.isPresent()) {
            redis = Optional.of(new RedisServer(redisPort.get(), backend.taps(), backend.reads(), http));
        }
        if (joining) {
            LOG.info(
                    home.files().beginning() == Beginning.FOUNDING
                            ? "founding: waits for a peer, because the cluster may already have data; dialling {}"
                            : "joining: waits for a peer that seeds it; dialling {}",
                    config.peers().isEmpty() ? "the members it knows" : String.join(", ", config.peers()));
        }
        gossipAddress = links.start();
        engine.sendTo(links::send);
        // Compare clocks before the first tap, because stamps of a wrong clock win or lose wrongly for a long time.
        if (!links.awaitClockCompared(CLOCKS_MILLIS)) {
            LOG.warn("this node takes taps though not all peers have answered, so its clock may be wrong");
        }
        engine.open();
        siblings.arrive(this::arrived, joining ? 0 : ARRIVAL_MILLIS);
        auditor.start();
        eraser.start();
        division.start();
        watch.start();
        warnings.start();
        health.start(Addresses.advertised(adminAddress()));
        if (!joins) {
            tapRecovery.start();
        }
        LOG.info(
                "{} serves {}, admin {}, gossip {}",
                engine.self(),
                Addresses.advertised(httpAddress()),
                Addresses.advertised(adminAddress()),
                Addresses.advertised(gossipAddress));
        redisAddress().ifPresent(address -> LOG.info("the Redis protocol is on {}", Addresses.advertised(address)));
        if (config.settings().access().insecure()) {
            LOG.warn("insecure: every client that reaches this node's addresses can do everything");
        }
    }

    private static String whyJoining(Beginning beginning) {
        return beginning == Beginning.FOUNDING
                ? "joining: this node is empty and has met no peer yet that could have what it lacks; start one of its"
                        + " peers, or this node without --peer if it is to be the only one"
                : "joining: this node fetches what its cluster has";
    }

    private void joined() {
        home.files().noteJoined();
        joining = false;
        LOG.info("joined: this node has what its cluster had");
        tapRecovery.start();
    }

    /** Runs on the links' event loop, before the shard hears of the peer. */
    private void foundItsCluster(ReplicaId peer) {
        behind = true;
        engine.behindItsCluster(true);
        LOG.warn(
                "{} has a living cluster, but this node began a new one. It serves nothing until it has the data."
                        + " Remove --found from its command, and give it a --peer",
                peer);
        links.onLoopAfter(BEHIND_LOOK_MILLIS, this::serveIfCaughtUp);
    }

    private void serveIfCaughtUp() {
        if (founder.hasCaughtUp()) {
            engine.behindItsCluster(false);
            behind = false;
            LOG.info("joined: this node has what its cluster had");
        } else {
            links.onLoopAfter(BEHIND_LOOK_MILLIS, this::serveIfCaughtUp);
        }
    }

    private void arrived() {
        arriving = false;
        engine.arriving(false);
    }

    /** Why this node is no home, and why balancers should avoid it. A node that leaves still takes what comes. */
    private Optional<String> notReady() {
        return closing.get() ? LEAVING : engine.refusal().or(supervisor::whyStopped);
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
        String scheme = config.settings().tls().certFile().isPresent() ? "https" : "http";
        String url = config.settings()
                .node()
                .advertiseHttp()
                .orElseGet(() -> scheme + "://" + Addresses.advertised(httpAddress()));
        Gossip gossip = new Gossip(
                config.gossip(),
                engine.self(),
                new Member(0, List.of(link), List.of(url), false, cell.name(), false),
                engine.members(),
                engine::views,
                new SplittableRandom(),
                driver,
                siblings.region());
        if (seeksFormerLives) {
            gossip.retireFormerLives(this::formerLivesRetired);
        }
        return gossip;
    }

    private void formerLivesRetired() {
        seeksFormerLives = false;
        try {
            home.files().noteFormerLivesRetired();
        } catch (UncheckedIOException e) {
            LOG.warn("The disk fails, so this node looks for its former lives again at its next start", e);
        }
    }

    /** The other members with this node's name, unless this node may still retire them. */
    private List<ReplicaId> namesakes() {
        return seeksFormerLives ? List.of() : engine.members().namesakes(engine.self());
    }

    /** Both servers; empty before their start and once the node stops. */
    Optional<NodeHttp> servers() {
        return serving ? Optional.ofNullable(http) : Optional.empty();
    }

    InetSocketAddress httpAddress() {
        return http.httpAddress();
    }

    InetSocketAddress adminAddress() {
        return http.adminAddress();
    }

    Optional<InetSocketAddress> redisAddress() {
        return redis.map(RedisServer::address);
    }

    InetSocketAddress gossipAddress() {
        return gossipAddress;
    }

    Supervisor supervisor() {
        return supervisor;
    }

    LocalCell cell() {
        return cell;
    }

    /** The parts of this instance that HTTP and embedding code use. */
    HttpBackend backend() {
        return backend;
    }

    /** Stops as {@link Node#close} says. */
    @Override
    public void close() {
        if (closing.compareAndSet(false, true)) {
            LOG.info("{} stops", engine.self());
            try {
                drain();
            } catch (InterruptedException e) {
                // An interrupt makes the stop faster, but it still closes everything.
                Thread.currentThread().interrupt();
            } finally {
                end();
            }
            LOG.info("{} has stopped", engine.self());
        }
    }

    /**
     * Notes durably that this replica must not continue, so that the next start replaces it. Reads go on until
     * {@link #end}. Blocks for the disk; may be repeated.
     *
     * @throws UncheckedIOException if the note cannot be written
     * @throws StoreException if the disk has no room for another start
     */
    void giveUp(String why) {
        tapRecovery.close();
        home.giveUp(engine.self(), why);
    }

    private void drain() throws InterruptedException {
        long noticeMillis = config.settings().serving().drainNoticeMillis();
        if (siblings.areLinked() && noticeMillis > 0) {
            // The node has said that it is not ready. Homes, balancers and clients now move to the siblings.
            http.giveNotice(noticeMillis);
        }
        if (redis.isPresent()) {
            redis.get().drain(config.settings().serving().drainMillis());
        }
        http.finishViews();
        if (!engine.drain(config.settings().serving().drainMillis())) {
            LOG.warn("Some taps are left without an answer");
        }
        http.drain();
        boolean anyPeer = links.status().stream().anyMatch(PeerStatus::isUp);
        long shipUntil = clock.ticks() + config.settings().serving().stopShipMillis();
        if (!engine.await(siblings::haveAllRecords, shipUntil - clock.ticks())) {
            LOG.warn("Stopping with own records that another node of this region lacks");
        }
        if (anyPeer && !engine.awaitSent(shipUntil - clock.ticks())) {
            LOG.warn("Stopping with own records that no peer has; they are sent after the next start");
        }
    }

    /**
     * Stops at once: answers the taps under way, tells the peers, closes. Records that no peer has stay on the disk.
     */
    void end() {
        serving = false;
        watch.close();
        warnings.close();
        health.close();
        tapRecovery.close();
        backups.close();
        eraser.close();
        division.close();
        auditor.close();
        links.stop(LINKS_STOP_MILLIS);
        receipts.close();
        redis.ifPresent(RedisServer::close);
        if (http != null) {
            http.close();
        }
        cell.close();
        engine.stop();
        metrics.close();
    }

    /** Takes messages and events from the links. Runs on the links' event loop. */
    private final class Inbox implements ShardInbox {
        private final LinkLog log = new LinkLog(NodeInstance.this::isDialled, clock::ticks);

        @Override
        public void deliver(int shard, Input input) {
            if (input instanceof Input.PeerUp up && founder.met(shard, up.view().applied())) {
                foundItsCluster(up.peer());
            }
            engine.deliver(shard, input);
        }

        @Override
        public void membersChanged(MemberTable members) {
            founder.membersChanged(members);
            engine.membersChanged(members);
        }

        @Override
        public void note(LinkEvent event) {
            log.note(event);
        }

        @Override
        public void copied(String why) {
            engine.doubt(why);
        }

        @Override
        public void dialFailed(String address, String reason) {
            log.dialFailed(address, reason);
        }

        @Override
        public void clockJudged(Optional<String> wrong) {
            engine.clockJudged(wrong);
        }

        @Override
        public long pendingBytes() {
            return engine.waitingRecordBytes();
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
        public ShardPlacement placement() {
            return config.placement();
        }

        @Override
        public Optional<String> notReady() {
            return NodeInstance.this.notReady();
        }

        @Override
        public Optional<String> notReadable() {
            return closing.get() ? LEAVING : engine.refusalOfReads();
        }

        @Override
        public List<String> warnings() {
            return warnings.all();
        }

        @Override
        public Health health() {
            return health.health();
        }

        @Override
        public boolean isJoining() {
            return joining || behind || (arriving && engine.members().hasSiblingOf(engine.self()));
        }

        @Override
        public long tapAgeLimitMillis() {
            return config.settings().replication().tapAgeLimitMillis();
        }

        @Override
        public Freshness freshness() {
            Freshness freshness = engine.freshness();
            // A joining node may not know the other regions yet, and would claim to be up to date.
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
            return links.faults().inForce();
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
}
