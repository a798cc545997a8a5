package dev.likewise.node.runtime.peer;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.api.Retirements;
import dev.likewise.node.api.Retirements.Retired;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.runtime.peer.LinkFaults.Directory;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.driver.Effects;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.link.LinkDriver;
import dev.likewise.replication.link.LinkStatus;
import dev.likewise.replication.link.MembershipStatus;
import dev.likewise.replication.link.Refusal;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.stability.Stability;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All links of one node. Thread-safe; {@link #start}, {@link #awaitClockCompared} and {@link #stop} block.
 *
 * <p>{@link Gossip} and all connections run on one event loop. Memory is bounded in both directions. Frames that a peer
 * does not read are dropped ({@link PeerSettings#writeBytesMax}). Reading pauses while the writers are behind ({@link
 * PeerSettings#inboxBytesMax}). Each shard limits its unacknowledged bytes per peer, which bounds the loop's task
 * queue.
 */
public final class PeerLinks implements Retirements, Monitored {
    private static final int STATUS_EVERY_TICKS = 4;

    /** The longest pause between ticks on a node without peers, whose status cannot change. */
    private static final long ALONE_TICK_MILLIS = 1_000;

    private static final long RETIREMENT_WAIT_MILLIS = 5_000;
    private static final String WORKER = "gossip";

    private static final Logger log = LoggerFactory.getLogger(PeerLinks.class);

    private final PeerSettings settings;
    private final Supplier<Now> clock;

    private final EventLoop loop;
    private final Sockets sockets;
    private final LinkFaults faults;
    private final LinkTable table;
    private final StatusBoard board;
    private final LocalNode node;
    private final ClockWatch clockWatch;
    private final ShardInbox inbox;
    private final Supervisor supervisor;

    private volatile List<PeerStatus> status = List.of();

    private volatile Map<ReplicaId, String> healthOfPeers = Map.of();
    private volatile Stability stability;
    private volatile MembershipStatus membership = MembershipStatus.GOOD;
    private volatile long droppedFrames;
    /** Released once this node's clock has been compared with those of all reachable peers. */
    private final CountDownLatch clockCompared = new CountDownLatch(1);

    private volatile Optional<GossipTls> tls = Optional.empty();
    // Event loop only, after the start.
    private final List<PendingRetirement> retirements = new ArrayList<>();
    private Gossip gossip;
    private Supplier<String> health;
    private Channel server;
    private ScheduledFuture<?> nextTick;
    private long statusTicks;

    private ClockWatch.Verdict clockVerdict = ClockWatch.Verdict.RIGHT;

    /**
     * Opens no socket yet. The caller must call {@link #stop}, unless {@link #start} fails.
     *
     * @param clock the time; called on any thread
     * @param inbox receives what peers send
     */
    public PeerLinks(
            PeerSettings settings, LocalNode node, Supplier<Now> clock, ShardInbox inbox, Supervisor supervisor) {

        this.supervisor = supervisor;
        this.settings = settings;
        this.clock = clock;
        Directory directory = new Directory(node.self(), node.members().get());
        this.faults = new LinkFaults(directory, () -> clock.get().ticks(), this::faultsChanged);
        this.sockets = new Sockets(settings, supervisor);
        this.loop = sockets.loop();
        this.table = new LinkTable(settings, clock, sockets, faults, inbox);
        this.board = new StatusBoard(node, table);
        this.clockWatch = new ClockWatch(node.self().region(), settings.maxClockDriftMicros());
        this.inbox = inbox;
        this.node = node;
        this.stability = new Stability(node.self(), MemberTable.EMPTY, List.of(), Set.of(), Map.of());
    }

    /**
     * Binds the address, creates the protocol and begins to accept and dial. Call once. A failure stops everything.
     *
     * @param factory creates the protocol
     * @param healthReport supplies the health summary for peers; called on every tick, so it must not block
     * @return the bound address, with the real port
     * @throws IOException if the address cannot be bound or a TLS file is unusable
     */
    public InetSocketAddress start(GossipFactory factory, Supplier<String> healthReport) throws IOException {
        health = healthReport;
        boolean started = false;
        try {
            if (settings.tls().isPresent()) {
                tls = Optional.of(new GossipTls(settings.tls().get(), supervisor));
                table.enableTls(tls.get());
            }
            server = sockets.listen(channel -> table.newConnection("").install(channel));
            InetSocketAddress bound = (InetSocketAddress) server.localAddress();
            loop.submit(() -> open(factory, bound)).syncUninterruptibly();
            started = true;
            return bound;
        } finally {
            if (!started) {
                end(0);
            }
        }
    }

    /**
     * Checks the TLS files before the node starts. Blocks.
     *
     * @throws IOException if a file is unusable
     */
    public static void requireUsableTlsFiles(PeerSettings settings) throws IOException {
        if (settings.tls().isPresent()) {
            GossipTls.requireUsable(settings.tls().get());
        }
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        tls.ifPresent(keys -> keys.writeMetrics(out));
    }

    @Override
    public void checkHealth(HealthCheck check) {
        tls.ifPresent(keys -> keys.checkHealth(check));
    }

    private void open(GossipFactory factory, InetSocketAddress bound) {
        gossip = factory.create(bound, table);
        table.attach(gossip, this::resumeTicks);
        scheduleTick(0);
        server.config().setAutoRead(true);
    }

    private void scheduleTick(long millis) {
        if (nextTick != null) {
            nextTick.cancel(false);
        }
        nextTick = loop.schedule(() -> supervisor.runGuarded(WORKER, this::tick), millis, TimeUnit.MILLISECONDS);
    }

    /** Ends a pause between ticks, because the reason for it may no longer hold. */
    private void resumeTicks() {
        if (nextTick.getDelay(TimeUnit.MILLISECONDS) > settings.tickMillis()) {
            scheduleTick(settings.tickMillis());
        }
    }

    /** Runs the periodic work, and skips the following ticks for as long as they would have nothing to do. */
    private void tick() {
        // Scheduled first, so that the ticks continue after a failure.
        scheduleTick(settings.tickMillis());
        faults.expire();
        Now now = clock.get();
        gossip.setHealth(health.get());
        gossip.tick(now);
        completeRetirements(now.ticks());
        boolean comparing = clockCompared.getCount() > 0;
        long idleMillis = comparing || !retirements.isEmpty() ? 0 : gossip.idleMillis(now);
        long statusMillis = (long) STATUS_EVERY_TICKS * settings.tickMillis();
        long pauseMillis = Math.max(settings.tickMillis(), Math.min(idleMillis, statusMillis));
        if (comparing || now.ticks() + pauseMillis - statusTicks > statusMillis) {
            updateStatus(now);
        }
        if (pauseMillis > settings.tickMillis()) {
            scheduleTick(isAlone() ? ALONE_TICK_MILLIS : pauseMillis);
        }
    }

    private boolean isAlone() {
        return status.isEmpty() && table.openConnections() == 0;
    }

    private void updateStatus(Now now) {
        statusTicks = now.ticks();
        status = board.map(gossip.status(), now.ticks());
        healthOfPeers = gossip.healthOfPeers();
        stability = gossip.stability();
        updateMembershipStatus();
        checkClock();
        droppedFrames = table.droppedFrames();
        if (status.stream().allMatch(PeerLinks::isCompared)) {
            clockCompared.countDown();
        }
    }

    private void updateMembershipStatus() {
        MembershipStatus before = membership;
        membership = gossip.membershipStatus();
        if (membership.obstacle() != before.obstacle()) {
            inbox.obstacleChanged(membership.obstacle());
        }
    }

    /** An unreachable peer counts as compared. */
    private static boolean isCompared(PeerStatus peer) {
        return peer.state().equals("up")
                ? peer.roundTripMicros() >= 0
                : !peer.reason().equals(LinkStatus.NOT_DIALED);
    }

    /**
     * Waits until this node's clock has been compared with those of all reachable peers, by which time a wrong clock
     * has been reported to {@link ShardInbox#clockVerdictChanged}. Returns immediately if there are no peers.
     *
     * @param limitMillis how long to wait for peers that neither respond nor refuse the connection
     * @return whether the comparison completed in time
     */
    public boolean awaitClockCompared(long limitMillis) {
        try {
            return clockCompared.await(limitMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Reports and logs the verdict when it changes. */
    private void checkClock() {
        ClockWatch.Assessment assessment = clockWatch.evaluate(status, clockVerdict);
        if (assessment.verdict() == clockVerdict) {
            return;
        }
        clockVerdict = assessment.verdict();
        boolean wrong = clockVerdict == ClockWatch.Verdict.WRONG;
        inbox.clockVerdictChanged(wrong ? Optional.of(assessment.message()) : Optional.empty());
        switch (clockVerdict) {
            case RIGHT -> log.info("clocks agree again");
            case SUSPECT -> log.warn("{}", assessment.message());
            case WRONG -> log.error("rejecting writes: {}", assessment.message());
        }
    }

    /** Sends shard messages in order. Never blocks or fails, because shards retransmit lost messages. */
    public void send(List<Effects.ShardSend> sends) {
        onLoop(() -> {
            Now now = clock.get();
            sends.forEach(one ->
                    gossip.send(now, one.send().to(), one.shard(), one.send().message()));
        });
    }

    @Override
    public CompletableFuture<Retired> retire(ReplicaId replica) {
        return command(response -> {
            Now now = clock.get();
            gossip.requestRetirement(now, replica);
            retirements.add(new PendingRetirement(replica, response, now.ticks() + RETIREMENT_WAIT_MILLIS));
            completeRetirements(now.ticks());
        });
    }

    @Override
    public CompletableFuture<ReplicaId> join(ClusterId cluster, boolean force, boolean dryRun) {
        return command(response -> response.complete(gossip.join(clock.get(), cluster, force, dryRun)));
    }

    /** Runs an operator's command on the event loop. */
    private <T> CompletableFuture<T> command(Consumer<CompletableFuture<T>> command) {
        CompletableFuture<T> response = new CompletableFuture<>();
        boolean taken = onLoop(() -> {
            try {
                command.accept(response);
            } catch (Refusal refusal) {
                String message =
                        Refusals.explain(refusal, node.self(), gossip.members().cluster(), gossip.membershipStatus());
                response.completeExceptionally(new ServiceException(ErrorCode.CONFLICT, message));
            }
        });
        if (!taken) {
            response.completeExceptionally(new IllegalStateException("the node is shutting down"));
        }
        return response;
    }

    /** Completes each retirement that is durable locally and known to a second member, or that has timed out. */
    private void completeRetirements(long nowTicks) {
        for (Iterator<PendingRetirement> all = retirements.iterator(); all.hasNext(); ) {
            PendingRetirement one = all.next();
            Set<ReplicaId> know = gossip.peersAwareOfRetirement(one.replica());
            boolean durableHere = node.members().get().isRetired(one.replica());
            boolean alone = node.members().get().active().stream().allMatch(node.self()::equals);
            if (durableHere && (alone || !know.isEmpty() || nowTicks >= one.untilTicks())) {
                one.response().complete(new Retired(one.replica(), know, alone || !know.isEmpty()));
                all.remove();
            } else if (nowTicks >= one.untilTicks()) {
                one.fail("it could not be written to disk");
                all.remove();
            }
        }
    }

    /** See {@link Gossip#retireSelf}. Does not wait for the result. */
    public void retireSelf(String reason) {
        onLoop(() -> gossip.retireSelf(clock.get(), reason));
    }

    /** See {@link Gossip#storeDamaged}. Does not wait for the result, and does nothing before the links have started. */
    public void storeDamaged(String reason) {
        onLoop(() -> {
            gossip.storeDamaged(clock.get(), reason);
            updateMembershipStatus();
        });
    }

    /** Retires a replica whose log has forked. Does not wait for the result. */
    public void retireForked(ReplicaId replica) {
        onLoop(() -> gossip.retire(clock.get(), replica));
    }

    /**
     * Runs a function on the event loop, and waits for its result or exception. Must not be called on that loop.
     *
     * @return empty if the links have not started, or have stopped
     */
    public <T> Optional<T> call(BiFunction<Gossip, Now, T> function) {
        try {
            return loop.submit(() -> Optional.ofNullable(gossip).map(started -> function.apply(started, clock.get())))
                    .syncUninterruptibly()
                    .getNow();
        } catch (RejectedExecutionException e) {
            return Optional.empty();
        }
    }

    /** All peers and configured addresses, as of at most four ticks ago. */
    public List<PeerStatus> status() {
        return status;
    }

    /** Returns the ids of the replicas whose link is up. */
    public List<String> linked() {
        return status.stream().filter(PeerStatus::isUp).map(PeerStatus::replica).toList();
    }

    /** Returns the last health summary from each connected peer, as of at most four ticks ago. */
    public Map<ReplicaId, String> healthOfPeers() {
        return healthOfPeers;
    }

    /** Returns the current state of this node, with the reports of its peers as of at most four ticks ago. */
    public Stability stability() {
        return stability.with(node.members().get(), node.views().get());
    }

    /** See {@link Gossip#membershipStatus}; as of at most four ticks ago. */
    public MembershipStatus membershipStatus() {
        return membership;
    }

    /** Frames dropped since the start because peers did not read; not those that faults dropped. */
    public long droppedFrames() {
        return droppedFrames;
    }

    /** Dials all unconnected peers at once, ignoring their backoff. */
    public void redialNow() {
        onLoop(() -> gossip.redialNow(clock.get()));
    }

    /** Counts the connections with an open socket. Blocks until the event loop has responded. */
    int openConnections() {
        return sockets.loop()
                .submit(table::openConnections)
                .syncUninterruptibly()
                .getNow();
    }

    /** Returns the fault injector for links; for the development and chaos modes only. */
    public LinkFaults faults() {
        return faults;
    }

    private void faultsChanged() {
        onLoop(table::faultsChanged);
    }

    /** Event loop only. */
    public void onLoopAfter(long millis, Runnable work) {
        loop.schedule(() -> guarded(work), millis, TimeUnit.MILLISECONDS);
    }

    /** Tells all members that this node has completed its initial sync. Does nothing before the links have started. */
    public void announceSynced() {
        onLoop(() -> {
            if (gossip != null) {
                gossip.merge(clock.get(), gossip.members().withSynced(node.self()));
            }
        });
    }

    /** Runs work on the event loop; false if the loop has stopped. */
    public boolean onLoop(Runnable work) {
        try {
            loop.execute(() -> guarded(work));
            return true;
        } catch (RejectedExecutionException e) {
            log.trace("stopped", e);
            return false;
        }
    }

    private void guarded(Runnable work) {
        if (gossip != null) {
            supervisor.runGuarded(WORKER, work);
            if (isAlone()) {
                // The work may have started something that ticks must complete, such as a retirement.
                resumeTicks();
            }
        }
    }

    /**
     * Notifies all peers, flushes the remaining output, closes all connections and stops the threads. May be called
     * twice, or without {@link #start}.
     *
     * @param timeoutMillis how long peers have to read that output; the threads need a few milliseconds more
     */
    public void stop(long timeoutMillis) {
        CompletableFuture<Void> empty = new CompletableFuture<>();
        try {
            loop.execute(() -> close(timeoutMillis, empty));
            empty.get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            log.trace("stopped before", e);
        } catch (TimeoutException e) {
            log.warn("peers did not read the remaining output within {} ms", timeoutMillis);
        } catch (ExecutionException e) {
            log.error("closing links", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        end(timeoutMillis);
    }

    private void end(long timeoutMillis) {
        sockets.stop(timeoutMillis);
        tls.ifPresent(GossipTls::close);
    }

    private void close(long timeoutMillis, CompletableFuture<Void> empty) {
        if (gossip == null) {
            empty.complete(null);
            return;
        }
        server.close();
        retirements.forEach(pending -> pending.fail("the node is shutting down"));
        retirements.clear();
        guarded(() -> table.stop(timeoutMillis, () -> empty.complete(null)));
    }

    private record PendingRetirement(ReplicaId replica, CompletableFuture<Retired> response, long untilTicks) {
        void fail(String reason) {
            response.completeExceptionally(new IllegalStateException(reason));
        }
    }

    /**
     * The state of the local node that its links need. The suppliers may be called at any time and must not block.
     *
     * @param self its replica id
     * @param members supplies the durable member table
     * @param views supplies the durable views of all shards, indexed by shard
     */
    public record LocalNode(ReplicaId self, Supplier<MemberTable> members, Supplier<List<ShardView>> views) {}

    /**
     * Creates the node's {@link Gossip}. Runs once on the event loop, after the bind and before the first connection.
     */
    @FunctionalInterface
    public interface GossipFactory {
        /**
         * @param bound where connections are accepted, with the port that the system chose if none was given
         * @param driver the sockets
         */
        Gossip create(InetSocketAddress bound, LinkDriver driver);
    }
}
