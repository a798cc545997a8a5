package dev.likewise.node.peer;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.api.Retirements;
import dev.likewise.node.api.Retirements.Retired;
import dev.likewise.node.peer.LinkFaults.Directory;
import dev.likewise.node.security.TlsKeyPair.CertificateTerm;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.driver.Effects;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.link.Gossip.LinkStatus;
import dev.likewise.replication.link.LinkDriver;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.ShardView;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All links of one node. Thread-safe; {@link #start}, {@link #awaitClockCompared} and {@link #stop} block.
 *
 * <p>{@link Gossip} and all connections run on one event loop. Memory is bounded in both directions. Frames that a peer
 * does not read are dropped ({@link PeerSettings#writeBytesMax}). Reading pauses while the writers are behind ({@link
 * PeerSettings#inboxBytesMax}). The windows of the shards bound the loop's task queue.
 */
public final class PeerLinks implements Retirements {
    private static final int STATUS_EVERY_TICKS = 4;
    private static final long RETIREMENT_WAIT_MILLIS = 5_000;
    private static final String WORKER = "gossip";

    private static final Logger log = LoggerFactory.getLogger(PeerLinks.class);

    private final PeerSettings settings;
    private final Supplier<Now> clock;
    private final GossipFactory factory;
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
    private volatile Supplier<String> health = () -> "";
    private volatile Map<ReplicaId, String> healthOfPeers = Map.of();
    private volatile long droppedFrames;
    private volatile int openConnections;
    /** Opens when this node's clock has been compared with the clocks of all peers that answer. */
    private final CountDownLatch clockCompared = new CountDownLatch(1);

    private volatile Optional<GossipTls> tls = Optional.empty();
    // Event loop only, after the start.
    private final List<PendingRetirement> retirements = new ArrayList<>();
    private Gossip gossip;
    private Channel server;
    private int tick;

    private ClockWatch.Verdict clockVerdict = ClockWatch.Verdict.RIGHT;

    /**
     * Opens no socket yet. The caller must call {@link #stop}, unless {@link #start} fails.
     *
     * @param clock the time; called on any thread
     * @param factory creates the protocol
     * @param inbox receives what peers send
     */
    public PeerLinks(
            PeerSettings settings,
            LocalNode node,
            Supplier<Now> clock,
            GossipFactory factory,
            ShardInbox inbox,
            Supervisor supervisor) {
        this.supervisor = supervisor;
        this.settings = settings;
        this.clock = clock;
        this.factory = factory;
        Directory directory = new Directory(node.self(), node.members().get());
        this.faults = new LinkFaults(directory, () -> clock.get().ticks(), this::faultsChanged);
        this.sockets = new Sockets(settings, supervisor);
        this.loop = sockets.loop();
        this.table = new LinkTable(settings, clock, sockets, faults, inbox);
        this.board = new StatusBoard(node, table);
        this.clockWatch = new ClockWatch(node.self().region(), settings.maxClockDriftMicros());
        this.inbox = inbox;
        this.node = node;
    }

    /**
     * Binds the address, creates the protocol and begins to accept and dial. Call once. A failure stops everything.
     *
     * @return the bound address, with the real port
     * @throws IOException if the address cannot be bound or a TLS file is unusable
     */
    public InetSocketAddress start() throws IOException {
        boolean started = false;
        try {
            if (settings.tls().isPresent()) {
                tls = Optional.of(new GossipTls(settings.tls().get(), supervisor));
                table.secure(tls.get());
            }
            server = sockets.listen(channel -> table.newConnection("").install(channel));
            InetSocketAddress bound = (InetSocketAddress) server.localAddress();
            loop.submit(() -> open(bound)).syncUninterruptibly();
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
    public static void requireKeys(PeerSettings settings) throws IOException {
        if (settings.tls().isPresent()) {
            GossipTls.requireUsable(settings.tls().get());
        }
    }

    /** The validity of this node's gossip certificate; empty without TLS. */
    public Optional<CertificateTerm> certificate() {
        return tls.map(GossipTls::term);
    }

    /** Why the TLS files are unusable now; empty if they are usable. */
    public Optional<String> fileTrouble() {
        return tls.flatMap(GossipTls::trouble);
    }

    private void open(InetSocketAddress bound) {
        gossip = factory.create(bound, table);
        table.attach(gossip);
        server.config().setAutoRead(true);
        onLoop(this::tick);
        supervisor.repeatOn(loop, WORKER, settings.tickMillis(), this::tick);
    }

    private void tick() {
        faults.expire();
        Now now = clock.get();
        gossip.tellHealth(health.get());
        gossip.tick(now);
        answerRetirements(now.ticks());
        if (clockCompared.getCount() > 0 || tick++ % STATUS_EVERY_TICKS == 0) {
            status = board.map(gossip.status(), now.ticks());
            healthOfPeers = gossip.healthOfPeers();
            judgeClock();
            droppedFrames = table.droppedFrames();
            openConnections = table.openConnections();
            if (status.stream().allMatch(PeerLinks::isCompared)) {
                clockCompared.countDown();
            }
        }
    }

    /** A peer that was dialled in vain counts as compared. */
    private static boolean isCompared(PeerStatus peer) {
        return peer.state().equals("up")
                ? peer.roundTripMicros() >= 0
                : !peer.reason().equals(LinkStatus.NOT_DIALLED);
    }

    /**
     * Waits until this node's clock has been compared with the clocks of all peers that answer. By then {@link
     * ShardInbox#clockJudged} knows of a wrong clock. Returns at once without peers.
     *
     * @param limitMillis how long to wait for peers that neither answer nor refuse
     * @return whether the comparison ended in time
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
    private void judgeClock() {
        ClockWatch.Judgement judgement = clockWatch.judge(status, clockVerdict);
        if (judgement.verdict() == clockVerdict) {
            return;
        }
        clockVerdict = judgement.verdict();
        boolean wrong = clockVerdict == ClockWatch.Verdict.WRONG;
        inbox.clockJudged(wrong ? Optional.of(judgement.sentence()) : Optional.empty());
        switch (clockVerdict) {
            case RIGHT -> log.info("clocks agree again");
            case DOUBTED -> log.warn("{}", judgement.sentence());
            case WRONG -> log.error("no more taps: {}", judgement.sentence());
        }
    }

    /** Sends messages of shards, in order. Never blocks and never fails: a shard repeats what does not arrive. */
    public void send(List<Effects.ShardSend> sends) {
        onLoop(() -> {
            Now now = clock.get();
            sends.forEach(one ->
                    gossip.send(now, one.send().to(), one.shard(), one.send().message()));
        });
    }

    @Override
    public CompletableFuture<Retired> retire(ReplicaId replica) {
        CompletableFuture<Retired> answer = new CompletableFuture<>();
        boolean taken = onLoop(() -> {
            Now now = clock.get();
            gossip.retire(now, replica);
            retirements.add(new PendingRetirement(replica, answer, now.ticks() + RETIREMENT_WAIT_MILLIS));
            answerRetirements(now.ticks());
        });
        if (!taken) {
            answer.completeExceptionally(new IllegalStateException("the node stops"));
        }
        return answer;
    }

    /** Answers each retirement that is durable here and known to a second member, or whose wait is over. */
    private void answerRetirements(long nowTicks) {
        for (Iterator<PendingRetirement> all = retirements.iterator(); all.hasNext(); ) {
            PendingRetirement one = all.next();
            Set<ReplicaId> know = gossip.whoKnowsRetired(one.replica());
            boolean durableHere = node.members().get().isRetired(one.replica());
            boolean alone = node.members().get().active().stream().allMatch(node.self()::equals);
            if (durableHere && (alone || !know.isEmpty() || nowTicks >= one.untilTicks())) {
                one.answer().complete(new Retired(one.replica(), know, alone || !know.isEmpty()));
                all.remove();
            } else if (nowTicks >= one.untilTicks()) {
                one.fail("the disk does not take it");
                all.remove();
            }
        }
    }

    /** Retires a replica whose log has forked. Does not wait for the result. */
    public void retireForked(ReplicaId replica) {
        onLoop(() -> gossip.retire(clock.get(), replica));
    }

    /** Cuts the links to another cell for ever, see {@link Gossip#part}. Does not wait for the result. */
    public void part(String cell) {
        onLoop(() -> gossip.part(clock.get(), cell));
    }

    /** All peers and configured addresses, as of at most four ticks ago. */
    public List<PeerStatus> status() {
        return status;
    }

    /** Sets the source of the health note for the peers. Each tick calls it, so it must not block. */
    public void tellHealth(Supplier<String> note) {
        health = note;
    }

    /** What each linked peer said last of its health, as of at most four ticks ago. */
    public Map<ReplicaId, String> healthOfPeers() {
        return healthOfPeers;
    }

    /** Frames dropped since the start because peers did not read; not those that faults dropped. */
    public long droppedFrames() {
        return droppedFrames;
    }

    /** Dials all unconnected peers at once, ignoring their backoff. */
    public void redialNow() {
        onLoop(() -> gossip.redialNow(clock.get()));
    }

    /** Connections with an open socket, as of at most four ticks ago. */
    int openConnections() {
        return openConnections;
    }

    /** Faults to put on links on purpose; for development and chaos modes only. */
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
        }
    }

    /**
     * Says goodbye to all peers, sends the remaining output, closes all connections and ends the threads. May be called
     * twice, or without {@link #start}.
     *
     * @param timeoutMillis how long peers may take to read that output; the threads need a few milliseconds more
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
        retirements.forEach(pending -> pending.fail("the node stops"));
        retirements.clear();
        guarded(() -> table.stop(timeoutMillis, () -> empty.complete(null)));
    }

    private record PendingRetirement(ReplicaId replica, CompletableFuture<Retired> answer, long untilTicks) {
        void fail(String why) {
            answer.completeExceptionally(new IllegalStateException(why));
        }
    }

    /**
     * What links need to know of the node they belong to.
     *
     * @param self its replica id
     * @param members gives the durable member table, at any time, without blocking
     * @param views gives the durable views of all shards, by number, at any time, without blocking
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
