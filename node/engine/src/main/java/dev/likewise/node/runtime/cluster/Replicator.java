package dev.likewise.node.runtime.cluster;

import dev.likewise.common.HostPort;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.ServerView;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.runtime.disk.ActiveStore;
import dev.likewise.node.runtime.disk.DataFiles;
import dev.likewise.node.runtime.disk.FileVerifier;
import dev.likewise.node.runtime.disk.SiblingIdempotencyRecords;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.EngineListener;
import dev.likewise.node.runtime.engine.Lifecycle;
import dev.likewise.node.runtime.engine.Lifecycle.Phase;
import dev.likewise.node.runtime.engine.SystemClock;
import dev.likewise.node.runtime.peer.PeerLinks;
import dev.likewise.node.runtime.peer.PeerLinks.LocalNode;
import dev.likewise.node.runtime.peer.PeerSettings;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.driver.Effects.ShardSend;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.link.LinkDriver;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.wire.Build;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the data of an engine: sends its output over the links to the peers, and delivers theirs through an {@link
 * EngineInbox}. It also leads the node through the phases that depend on other nodes. Thread-safe.
 */
public final class Replicator implements EngineListener, AutoCloseable {
    static final String DAMAGED = "the store is damaged: ";

    private static final Logger LOG = LoggerFactory.getLogger(Replicator.class);
    private static final long LINKS_STOP_MILLIS = 1_000;
    /** How long startup waits for the clock comparison with peers that neither respond nor refuse the connection. */
    private static final long CLOCK_COMPARISON_MILLIS = 2_000;

    /** How long startup blocks for the catch-up with siblings. If it takes longer, the node becomes ready later. */
    private static final long CATCH_UP_MILLIS = 5_000;

    private final NodeConfig config;
    private final Engine engine;
    private final Lifecycle lifecycle;
    private final ActiveStore store;
    private final PeerLinks links;
    private final SiblingLinks siblings;
    private final SiblingIdempotencyRecords idempotencyRecords;
    private final CompletableFuture<Successor> retirement = new CompletableFuture<>();

    /** Opens no socket yet. The engine must not have started, and must then have this object as a listener. */
    public Replicator(
            NodeConfig config, Engine engine, ActiveStore store, FileVerifier verifier, Supervisor supervisor) {
        this.config = config;
        this.engine = engine;
        this.store = store;
        DataFiles files = store.home().files();
        links = new PeerLinks(
                PeerSettings.of(config),
                new LocalNode(engine.self(), engine::members, engine::views),
                engine.clock()::now,
                new EngineInbox(config.peers(), engine, store, verifier, retirement::complete),
                supervisor);
        idempotencyRecords = new SiblingIdempotencyRecords(files, engine, engine.clock(), links::onLoop, supervisor);

        siblings = new SiblingLinks(config.siblings(), config.placement().shards(), links, idempotencyRecords, engine);
        lifecycle = engine.lifecycle();
        store.whyJoining().ifPresent(reason -> lifecycle.require(Phase.JOINING, reason));
        lifecycle.require(Phase.CATCHING_UP, "catching up with the other nodes of this region");
    }

    /**
     * Opens the links, and blocks briefly to compare clocks with the peers.
     *
     * @param http the address of this node's public port
     * @param health see {@link PeerLinks#start}
     * @return the address of the gossip port
     * @throws IOException if that address or a TLS file cannot be used
     */
    public InetSocketAddress start(InetSocketAddress http, Supplier<String> health) throws IOException {
        if (lifecycle.isPending(Phase.JOINING) && store.damage().isEmpty()) {
            LOG.info(
                    "joining: waiting for a peer to provide a snapshot; dialing {}",
                    config.peers().isEmpty() ? "the known members" : String.join(", ", config.peers()));
        }
        Optional<String> url = config.publicUrl(http);
        InetSocketAddress address = links.start((bound, driver) -> gossip(bound, url, driver), health);
        store.onDamage(found -> links.storeDamaged(DAMAGED + found));
        lifecycle.after(Phase.JOINING, links::announceSynced);
        // Compare clocks before the first write, because bad timestamps distort conflict resolution for a long time.
        if (store.damage().isEmpty()
                && !links.awaitClockCompared(CLOCK_COMPARISON_MILLIS)
                && !lifecycle.isPending(Phase.JOINING)) {
            LOG.warn("Accepting writes although not all peers have responded, so the clock is unverified");
        }
        return address;
    }

    /** Starts to catch up with the siblings, and blocks for a few seconds if the node can then serve. */
    public void catchUp() {
        boolean canServe = !lifecycle.isPending(Phase.JOINING) && store.damage().isEmpty();
        siblings.catchUp(() -> lifecycle.complete(Phase.CATCHING_UP), canServe ? CATCH_UP_MILLIS : 0);
    }

    private Gossip gossip(InetSocketAddress bound, Optional<String> url, LinkDriver driver) {
        String link = config.settings()
                .node()
                .advertiseGossip()
                .map(Object::toString)
                .orElseGet(() -> HostPort.advertised(bound));
        Gossip gossip = new Gossip(
                config.gossip(Build.current(ServerView.version())),
                engine.self(),
                new ClusterMember(
                        0,
                        List.of(link),
                        url.stream().toList(),
                        false,
                        config.settings().node().cell()),
                MemberTable.merge(engine.members(), store.membersAtStart()),
                engine::views,
                new SplittableRandom(),
                driver,
                siblings.region());
        store.damage().ifPresent(found -> gossip.storeDamaged(engine.clock().now(), DAMAGED + found));
        return gossip;
    }

    public PeerLinks links() {
        return links;
    }

    public SiblingLinks siblings() {
        return siblings;
    }

    /** Completes if this replica is retired and must be replaced. Dependent actions must not block. */
    public CompletionStage<Successor> retirement() {
        return retirement;
    }

    @Override
    public void stepDurable(StepOutcome outcome) {
        if (outcome.view().pending()) {
            idempotencyRecords.beginRound();
        }
    }

    @Override
    public boolean holdResponses(List<StepOutcome> outcomes) {
        return siblings.hold(outcomes);
    }

    @Override
    public void send(List<ShardSend> messages) {
        links.send(messages);
    }

    @Override
    public void forked(ReplicaId origin) {
        links.retireForked(origin);
    }

    @Override
    public void quarantined(String reason) {
        links.retireSelf(reason);
    }

    /** Blocks, up to a timeout, until the siblings and at least one connected peer have all of this node's deltas. */
    public void drain() {
        SystemClock clock = engine.clock();
        boolean anyPeer = !links.linked().isEmpty();
        long syncDeadline = clock.ticks() + config.api().serving().shutdownSyncMillis();
        if (!engine.await(siblings::haveAllDeltas, syncDeadline - clock.ticks())) {
            LOG.warn("Stopping with unreplicated deltas that a sibling does not have");
        }
        if (anyPeer && !engine.awaitSent(syncDeadline - clock.ticks())) {
            LOG.warn("Stopping with unreplicated deltas that no peer has; they will be sent after the next start");
        }
    }

    @Override
    public void close() {
        links.stop(LINKS_STOP_MILLIS);
        idempotencyRecords.close();
    }
}
