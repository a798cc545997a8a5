package dev.likewise.replication.region;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.proto.ForwardFrame;
import dev.likewise.replication.proto.ForwardResponseFrame;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.HeartbeatFrame;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.wire.Frames;
import dev.likewise.replication.wire.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Coordinates this node with its siblings, the other nodes of its region. It forwards requests to their users'
 * {@link Homes}, and delays responses until the siblings' {@link Acks} arrive. With a {@linkplain Durability#isStrict
 * strict} level, responses also wait for a second copy, and the node stops serving while no peer can provide one.
 *
 * <p>There is no leader election; each node infers from its own links which siblings are alive. If two nodes disagree,
 * a user briefly has two home nodes, which can cause a correction but never a wrong count.
 *
 * <p>This is a state machine without I/O. Not thread-safe: it runs on the thread of {@code Gossip}, which supplies the
 * links.
 */
public final class Region {
    /** The maximum number of forwarded requests in flight. This node handles further requests itself. */
    static final int FORWARDS_MAX = 8_192;

    /** The time that a connection and its handshake may take. */
    private static final long HELLO_SLACK_MILLIS = 1_000;

    /**
     * @param acks the durability that responses wait for
     * @param acksTimeoutMillis the maximum wait for the disks of other nodes
     * @param forwardTimeoutMillis the maximum wait for one home node
     * @param heartbeatMillis the interval between {@link HeartbeatFrame}s
     */
    public record Settings(Durability acks, long acksTimeoutMillis, long forwardTimeoutMillis, long heartbeatMillis) {
        /** The production defaults. */
        public static final Settings STANDARD = new Settings(Durability.REGION, 250, 150, 1_000);
    }

    /** The node that hosts the state machine. No method may block. */
    public interface Host {
        /** Whether this node is accepting writes, or would be without a {@link CopyShortage}. */
        boolean isOperational();

        /** The durable views of all shards, by number. */
        List<ShardView> views();

        /** Responds to writes. */
        void respond(List<StepOutcome.WriteReply> replies, Durability durability);

        /** Fails writes that are durable here, but whose second copy has not been confirmed. */
        void fail(List<StepOutcome.WriteReply> replies);

        /** Called when {@link Region#shortage} has changed. The node must reject writes while there is one. */
        void shortageChanged(Optional<CopyShortage> shortage);

        /** Handles a request as its user's home node, without forwarding it again. */
        void serve(IncomingForward request);

        /** Called when the home nodes or the siblings have changed. */
        void changed(Homes homes, List<SiblingStatus> siblings);

        /**
         * Called when the first sibling starts to accept writes, and when the last one stops. In between, a node that
         * rejects writes should leave its load balancer.
         */
        void siblingServes(boolean any);

        /** Counts one forwarding attempt. */
        void count(Forwarded outcome);
    }

    /**
     * A request at the node that received it. The region calls either {@link #responded} or {@link #handleLocally}, once.
     */
    public interface OutgoingForward {
        String user();

        /** Writes the request into a frame. Called for each home node that is tried. */
        void describe(ForwardFrame.Builder forward);

        /** Called when a home node has responded. */
        void responded(ForwardResponseFrame response);

        /** Called if this node is the user's home node, or if no other node has responded. */
        void handleLocally(Fence fence);
    }

    /**
     * A forwarded request at its user's home node.
     *
     * @param transitMicros the approximate time that the request spent in transit
     * @param reply sends the response, or declines with an empty one; to be called once, on the region's thread
     */
    public record IncomingForward(
            ForwardFrame request, Fence fence, long transitMicros, Consumer<ForwardResponseFrame.Builder> reply) {}

    /**
     * A sibling whose link is up.
     *
     * @param serving whether it is accepting writes
     * @param inSync whether it has all deltas of this node that are older than {@code acks-timeout}
     */
    public record SiblingStatus(String replica, boolean serving, boolean inSync) {}

    /** Why a write would not get the second copy that a strict level requires. */
    public enum CopyShortage {
        /** No peer that could hold it is connected. */
        NO_PEER,
        /** In some shard, none of those peers is in sync. */
        PEERS_BEHIND
    }

    /** The outcome of a forwarding attempt. */
    public enum Forwarded {
        RESPONDED,
        DECLINED,
        TIMEOUT,
        FULL
    }

    /** The state of a sibling for the lifetime of one link. */
    static final class Sibling {
        final ReplicaId id;
        /**
         * A node of another cell rejects this cell's users and drops their registers after the split. It is therefore
         * never a home node and does not count toward durability; it only exchanges idempotency records.
         */
        final boolean ofOwnCell;

        final Consumer<Frame> link;
        long clockOffsetMicros;
        HeartbeatFrame lastReceived = HeartbeatFrame.getDefaultInstance();
        HeartbeatFrame lastSent = HeartbeatFrame.getDefaultInstance();
        long lastSentAt;
        long lastForwardId;
        List<PeerView> views = List.of();
        Optional<IdempotencyExchange> idempotencyRecords = Optional.empty();
        boolean inSync;

        /** The sibling has sent a delta of its own since the attempts up to this id were sent. */
        long wroteAfterAttempt;

        /** Whether a request to the sibling has timed out, and it has sent no {@link HeartbeatFrame} since. */
        boolean unresponsive;

        Sibling(ReplicaId id, boolean ofOwnCell, Consumer<Frame> link) {
            this.id = id;
            this.ofOwnCell = ofOwnCell;
            this.link = link;
        }

        /** An unresponsive sibling is still the better home node if this node lags or is not serving. */
        boolean canBeHome(boolean selfServes) {
            return lastReceived.getServing()
                    && inSync
                    && (!unresponsive || !selfServes || lastReceived.getReceiverLags());
        }
    }

    /** A forwarded request in flight. {@code tried} includes the current home node. */
    private record Attempt(OutgoingForward outgoing, Sibling home, List<ReplicaId> tried, Fence fence, long sentAt) {}

    private final Settings settings;
    private final ReplicaId self;
    private final Host host;
    private final List<Acks> shards;
    private final NavigableMap<ReplicaId, Sibling> siblings = new TreeMap<>();

    /** The links to the peers that can hold the second copy of a strict level. */
    private final NavigableMap<ReplicaId, Consumer<Frame>> copyHolders = new TreeMap<>();

    /** The siblings without a link that accept writes according to their last Hello, and when that expires. */
    private final Map<ReplicaId, Long> servingUntil = new TreeMap<>();

    /** By id, oldest first. */
    private final NavigableMap<Long, Attempt> attempts = new TreeMap<>();

    private final Optional<IdempotencyExchange.Disk> idempotencyRecords;

    private Optional<CatchUp> catchUp = Optional.empty();
    private Optional<CopyShortage> shortage;
    private boolean stopped;
    private long lastAttemptId;
    private boolean serving;
    private boolean siblingServes;
    private Homes homes = new Homes(List.of());
    private List<SiblingStatus> status = List.of();

    /** Creates a region that exchanges no idempotency records. */
    public Region(Settings settings, ReplicaId self, int shards, Host host) {
        this(settings, self, shards, host, Optional.empty());
    }

    /** @param idempotencyRecords the store of the idempotency records that are exchanged with siblings */
    public Region(
            Settings settings,
            ReplicaId self,
            int shards,
            Host host,
            Optional<IdempotencyExchange.Disk> idempotencyRecords) {
        this.idempotencyRecords = idempotencyRecords;
        this.settings = settings;
        this.self = self;
        this.host = host;
        this.shards = IntStream.range(0, shards)
                .mapToObj(shard -> new Acks(self, settings, new AcksOwner(shard)))
                .toList();
        this.shortage = currentShortage();
    }

    private final class AcksOwner implements Acks.Owner {
        private final int shard;

        private AcksOwner(int shard) {
            this.shard = shard;
        }

        @Override
        public boolean isAwaited(ReplicaId peer) {
            return siblings.containsKey(peer) && siblings.get(peer).inSync;
        }

        @Override
        public void respond(List<StepOutcome.WriteReply> replies, Durability durability) {
            host.respond(replies, durability);
        }

        /** The shortage comes first, so that a retry is rejected until the copy exists, whatever it writes. */
        @Override
        public void fail(List<StepOutcome.WriteReply> replies) {
            refreshShortage();
            host.fail(replies);
        }

        @Override
        public void holdInAllShards(Acks.Responses responses, long ticks) {
            host.views().forEach(view -> shards.get(view.shard()).holdForAllLogs(responses, view, ticks));
            shards.forEach(acks -> acks.release(ticks));
        }

        @Override
        public void requestAcks(ReplicaId origin) {
            Frame request = Frames.of(shard, new Message.Deltas(origin, 1, List.of()));
            copyHolders.values().forEach(link -> link.accept(request));
        }
    }

    /** Whether this node is accepting writes. */
    public boolean isServing() {
        return host.isOperational() && shortage.isEmpty();
    }

    /** Whether this node can be a donor. It may lack a second copy precisely because the receiver needs a snapshot. */
    public boolean isOperational() {
        return host.isOperational();
    }

    /** Returns why writes cannot get the second copy that they require, or empty if they can or require none. */
    public Optional<CopyShortage> shortage() {
        return shortage;
    }

    private Optional<CopyShortage> currentShortage() {
        if (!settings.acks().isStrict()
                || shards.stream()
                        .allMatch(acks -> copyHolders.keySet().stream().anyMatch(acks::isInSync))) {
            return Optional.empty();
        }
        return Optional.of(copyHolders.isEmpty() ? CopyShortage.NO_PEER : CopyShortage.PEERS_BEHIND);
    }

    private void refreshShortage() {
        Optional<CopyShortage> current = currentShortage();
        if (!current.equals(shortage)) {
            shortage = current;
            host.shortageChanged(current);
        }
    }

    // Calls from the node.

    /**
     * Starts waiting until this node has caught up with its siblings; see {@link CatchUp}. The host does not serve in
     * the meantime.
     *
     * @param onComplete called once, with the siblings for which the wait timed out
     */
    public void startCatchUp(Now now, Supplier<MemberTable> members, Consumer<List<ReplicaId>> onComplete) {
        catchUp = Optional.of(new CatchUp(now, self, members, onComplete));
        tick(now);
    }

    private void catchUp(Now now) {
        for (Sibling sibling : siblings.values()) {
            sibling.idempotencyRecords.ifPresent(exchange -> exchange.tick(now, sibling.views));
        }
        if (catchUp.isPresent() && catchUp.get().tick(now, host.views(), siblings)) {
            catchUp = Optional.empty();
        }
    }

    /**
     * Handles a durable step of one shard before its messages are sent. {@link Host#respond} or {@link Host#fail}
     * follows for its writes.
     */
    public void durable(Now now, StepOutcome outcome) {
        Acks acks = shards.get(outcome.view().shard());
        if (tracksLog()) {
            acks.durableUpTo(outcome.view().applied().of(self), now.ticks());
        }
        for (Sibling sibling : siblings.values()) {
            sibling.idempotencyRecords.ifPresent(exchange -> exchange.storeIfApplied(now));
        }
        if (outcome.replies().isEmpty()) {
            return;
        }
        if (settings.acks() == Durability.NODE) {
            host.respond(outcome.replies(), Durability.NODE);
        } else {
            acks.hold(outcome.replies(), outcome.view(), now.ticks());
        }
        if (stopped) {
            shards.forEach(Acks::abandon);
        }
    }

    private boolean tracksLog() {
        return !siblings.isEmpty() || settings.acks().isStrict();
    }

    /** Forwards a request to its user's home node. */
    public void forward(Now now, OutgoingForward outgoing) {
        if (serving != isServing()) {
            refreshHomes(now);
        }
        tryNext(now, outgoing, List.of(), HybridTimestamp.ZERO);
    }

    private void tryNext(Now now, OutgoingForward outgoing, List<ReplicaId> tried, HybridTimestamp after) {
        Sibling home = homes.of(outgoing.user(), tried).map(siblings::get).orElse(null);
        if (home == null) {
            outgoing.handleLocally(Fence.above(after));
            return;
        }
        if (attempts.size() >= FORWARDS_MAX) {
            host.count(Forwarded.FULL);
            outgoing.handleLocally(Fence.above(after));
            return;
        }
        // The home node stamps the write, so the fence is expressed in its clock.
        long sentMicros = now.wallMicros() + home.clockOffsetMicros;
        long untilMicros = sentMicros + 1_000 * settings.forwardTimeoutMillis();
        Fence fence = new Fence(
                after, HybridTimestamp.ofMicros(Math.max(0, Math.min(untilMicros, HybridTimestamp.MAX_MICROS))));
        ForwardFrame.Builder forward = ForwardFrame.newBuilder()
                .setId(++lastAttemptId)
                .setUser(outgoing.user())
                .setSentMicros(sentMicros)
                .setAfter(after.packed())
                .setUntil(fence.until().packed());
        outgoing.describe(forward);
        List<ReplicaId> withHome = new ArrayList<>(tried);
        withHome.add(home.id);
        attempts.put(lastAttemptId, new Attempt(outgoing, home, withHome, fence, now.ticks()));
        home.link.accept(Frame.newBuilder().setForward(forward).build());
    }

    /** Whether a request or response is waiting for a peer. The driver then calls {@link #tick} more often. */
    public boolean isWaiting() {
        return !attempts.isEmpty() || shards.stream().anyMatch(Acks::isWaiting);
    }

    /** Returns whether {@link #tick} has nothing to do until a sibling connects or a catch-up starts. */
    public boolean isIdle() {
        return siblings.isEmpty() && servingUntil.isEmpty() && catchUp.isEmpty() && !isWaiting();
    }

    /** Processes timeouts, and notifies the siblings of changes. */
    public void tick(Now now) {
        catchUp(now);
        shards.forEach(acks -> acks.release(now.ticks()));
        List<Attempt> late = removeTimedOut(now);
        late.forEach(attempt -> attempt.home().unresponsive = true);
        refreshHomes(now);
        late.forEach(attempt -> failOver(now, attempt));
    }

    /**
     * Removes the attempts that have timed out. A home node that is still sending deltas is alive and may be waiting
     * for this node's disk, so it is given extra time. So is every home node while this node could only reject the
     * request.
     */
    private List<Attempt> removeTimedOut(Now now) {
        List<Attempt> late = new ArrayList<>();
        for (Iterator<Map.Entry<Long, Attempt>> all = attempts.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Long, Attempt> entry = all.next();
            Attempt attempt = entry.getValue();
            long overdue = now.ticks() - attempt.sentAt() - settings.forwardTimeoutMillis();
            if (overdue < 0) {
                break;
            }
            boolean extended = siblings.containsValue(attempt.home())
                    && (attempt.home().wroteAfterAttempt >= entry.getKey() || !isServing());
            if (!extended || overdue >= settings.acksTimeoutMillis()) {
                late.add(attempt);
                all.remove();
            }
        }
        return late;
    }

    private void failOver(Now now, Attempt late) {
        host.count(Forwarded.TIMEOUT);
        tryNext(
                now,
                late.outgoing(),
                late.tried(),
                HybridTimestamp.max(late.fence().after(), late.fence().until()));
    }

    /** Recomputes the home nodes, and sends each sibling its {@link HeartbeatFrame} if one is due. */
    private void refreshHomes(Now now) {
        refreshShortage();
        serving = isServing();
        boolean lags = false;
        List<ReplicaId> nodes = new ArrayList<>();
        List<SiblingStatus> current = new ArrayList<>();
        for (Sibling sibling : siblings.values()) {
            sibling.inSync = shards.stream().allMatch(acks -> acks.isInSync(sibling.id));
            sendHeartbeatIfDue(now, sibling);
            if (sibling.ofOwnCell) {
                current.add(
                        new SiblingStatus(sibling.id.toString(), sibling.lastReceived.getServing(), sibling.inSync));
            }
            if (sibling.canBeHome(serving) && hasSufficientAcks(sibling)) {
                nodes.add(sibling.id);
                lags |= sibling.lastReceived.getReceiverLags();
            }
        }
        // A node that lacks a sibling's writes would serve stale state to their users.
        if (serving && !lags) {
            nodes.add(self);
        }
        Collections.sort(nodes);
        if (!nodes.equals(homes.nodes()) || !current.equals(status)) {
            homes = new Homes(nodes);
            status = List.copyOf(current);
            host.changed(homes, status);
        }
        servingUntil.values().removeIf(until -> now.ticks() >= until);
        boolean any = !servingUntil.isEmpty() || status.stream().anyMatch(SiblingStatus::serving);
        if (any != siblingServes) {
            siblingServes = any;
            host.siblingServes(any);
        }
    }

    /** During a rolling restart, a sibling may acknowledge forwarded writes at a weaker level than this node. */
    private boolean hasSufficientAcks(Sibling sibling) {
        return !settings.acks().isStrict()
                || !Durability.of(sibling.lastReceived.getAcks()).isWeakerThan(settings.acks());
    }

    private void sendHeartbeatIfDue(Now now, Sibling sibling) {
        HeartbeatFrame lastSent = sibling.lastSent;
        boolean lags = sibling.ofOwnCell && !sibling.inSync;
        boolean changed =
                lastSent.getNumber() == 0 || lastSent.getServing() != serving || lastSent.getReceiverLags() != lags;
        if (changed || now.ticks() - sibling.lastSentAt >= settings.heartbeatMillis()) {
            sibling.lastSent = HeartbeatFrame.newBuilder()
                    .setNumber(lastSent.getNumber() + 1)
                    .setServing(serving)
                    .setReceiverLags(lags)
                    .setAcks(settings.acks().toWire())
                    .build();
            sibling.lastSentAt = now.ticks();
            sibling.link.accept(
                    Frame.newBuilder().setHeartbeat(sibling.lastSent).build());
        }
    }

    // Calls from Gossip. Each one ignores peers that are neither siblings nor hold second copies.

    /**
     * Handles a Hello from this node's cell, even one that leads to no link. A node with a damaged store has no links,
     * but redials once per heartbeat.
     */
    public void helloReceived(Now now, ReplicaId peer, boolean peerServes) {
        if (peerServes && peer.isSiblingOf(self) && !siblings.containsKey(peer)) {
            servingUntil.put(peer, now.ticks() + 2 * settings.heartbeatMillis() + HELLO_SLACK_MILLIS);
        } else {
            servingUntil.remove(peer);
        }
        refreshHomes(now);
    }

    /** Handles a new link. {@code views} are the peer's shards, by number. */
    public void up(Now now, ReplicaId peer, boolean ofOwnCell, Consumer<Frame> link, List<PeerView> views) {
        if (peer.isSiblingOf(self)) {
            Sibling sibling = new Sibling(peer, ofOwnCell, link);
            sibling.idempotencyRecords =
                    idempotencyRecords.map(disk -> new IdempotencyExchange(self, peer, link, host::views, disk));
            siblings.put(peer, sibling);
            servingUntil.remove(peer);
        }
        if (ofOwnCell && settings.acks().acceptsCopyAt(peer, self)) {
            copyHolders.put(peer, link);
        }
        reported(now, peer, views, 0);
    }

    /** Handles a report. The offset is the peer's wall clock minus the local one. */
    public void reported(Now now, ReplicaId peer, List<PeerView> views, long clockOffsetMicros) {
        Sibling sibling = siblings.get(peer);
        if (sibling != null) {
            sibling.clockOffsetMicros = clockOffsetMicros;
            sibling.views = views;
        } else if (!copyHolders.containsKey(peer)) {
            return;
        }
        for (ShardView own : host.views()) {
            shards.get(own.shard()).durableUpTo(own.applied().of(self), now.ticks());
            PeerView view = views.get(own.shard());
            if (!view.awaitsFirstSnapshot()) {
                acknowledged(now, peer, own.shard(), view.applied());
            }
        }
        refreshHomes(now);
    }

    /** Records that a peer has sent deltas from its own log. */
    public void wrote(ReplicaId peer) {
        Sibling sibling = siblings.get(peer);
        if (sibling != null) {
            sibling.wroteAfterAttempt = lastAttemptId;
        }
    }

    /** Records that a peer has durably applied these positions of a shard. */
    public void acknowledged(Now now, ReplicaId peer, int shard, VersionVector applied) {
        Sibling sibling = siblings.get(peer);
        if ((sibling != null && sibling.ofOwnCell) || copyHolders.containsKey(peer)) {
            shards.get(shard).acknowledged(peer, applied, now.ticks());
            if (shortage.isPresent()) {
                refreshShortage();
            }
        }
    }

    /**
     * Handles a closed link. Requests in flight to this peer still wait for their timeout, because their fence would
     * push their stamps into the future if they failed over immediately.
     */
    public void down(Now now, ReplicaId peer) {
        boolean heldCopies = copyHolders.remove(peer) != null;
        if (siblings.remove(peer) != null || heldCopies) {
            shards.forEach(acks -> acks.removePeer(peer, now.ticks()));
            if (!tracksLog()) {
                shards.forEach(Acks::reset);
            }
            refreshHomes(now);
        }
    }

    /** Ends all waits, because all links are down and no further tick will come. */
    public void stop(Now now) {
        stopped = true;
        shards.forEach(Acks::abandon);
        while (!attempts.isEmpty()) {
            failOver(now, attempts.pollFirstEntry().getValue());
        }
    }

    /**
     * Handles a frame that is not addressed to a shard.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public void received(Now now, ReplicaId peer, Frame frame) {
        Sibling sibling = siblings.get(peer);
        if (sibling == null) {
            return;
        }
        if (frame.hasForward()) {
            serveForward(now, sibling, frame.getForward());
        } else if (frame.hasIdempotencyPull()) {
            sibling.idempotencyRecords.ifPresent(exchange -> exchange.serve(frame.getIdempotencyPull()));
        } else if (frame.hasIdempotencyPage()) {
            sibling.idempotencyRecords.ifPresent(exchange -> exchange.received(now, frame.getIdempotencyPage()));
        } else if (frame.hasForwardResponse()) {
            responded(now, sibling, frame.getForwardResponse());
        } else if (frame.getHeartbeat().getNumber() > sibling.lastReceived.getNumber()) {
            sibling.lastReceived = frame.getHeartbeat();
            sibling.unresponsive = false;
            refreshHomes(now);
        }
    }

    private void serveForward(Now now, Sibling from, ForwardFrame request) {
        // A duplicate frame must not repeat its write, because the user may have tapped again since.
        if (request.getId() <= from.lastForwardId) {
            return;
        }
        from.lastForwardId = request.getId();
        Fence fence = new Fence(new HybridTimestamp(request.getAfter()), new HybridTimestamp(request.getUntil()));
        Consumer<ForwardResponseFrame.Builder> reply = response -> {
            // Responds only on the same link, because a restarted sibling reuses the ids for other requests.
            if (siblings.get(from.id) == from) {
                from.link.accept(Frame.newBuilder()
                        .setForwardResponse(response.setId(request.getId()))
                        .build());
            }
        };
        if (fence.isExpired(now) || !isServing() || !homes.nodes().contains(self)) {
            reply.accept(ForwardResponseFrame.newBuilder());
        } else {
            host.serve(new IncomingForward(
                    request, fence, Math.max(0, now.wallMicros() - request.getSentMicros()), reply));
        }
    }

    private void responded(Now now, Sibling from, ForwardResponseFrame response) {
        Attempt waiting = attempts.get(response.getId());
        if (waiting == null || waiting.home() != from) {
            return;
        }
        attempts.remove(response.getId());
        if (response.getResponseCase() == ForwardResponseFrame.ResponseCase.RESPONSE_NOT_SET) {
            host.count(Forwarded.DECLINED);
            tryNext(now, waiting.outgoing(), waiting.tried(), waiting.fence().after());
        } else {
            host.count(Forwarded.RESPONDED);
            waiting.outgoing().responded(response);
        }
    }
}
