package dev.likewise.replication.region;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.proto.Forward;
import dev.likewise.replication.proto.ForwardAnswer;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.Standing;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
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
import java.util.stream.Stream;

/**
 * This node among its siblings, the other nodes of its region. It forwards requests to their users' {@link Homes}, and
 * holds answers for the siblings' {@link Acks}.
 *
 * <p>There is no election. Each node decides from its own links which siblings live. If two nodes disagree, a user has
 * two homes for a moment. That can cost a correction, but never a wrong count.
 *
 * <p>A state machine without I/O. Not thread-safe: it runs on the thread of {@code Gossip}, which gives it the links.
 */
public final class Region {
    /** The most requests that wait for a home. This node takes further ones itself. */
    static final int FORWARDS_MAX = 8_192;

    /**
     * @param acks the durability that answers wait for
     * @param acksTimeoutMillis the longest wait for siblings' disks
     * @param forwardTimeoutMillis the longest wait for one home
     * @param heartbeatMillis the time between two {@link Standing}s
     */
    public record Settings(Durability acks, long acksTimeoutMillis, long forwardTimeoutMillis, long heartbeatMillis) {
        /** The settings in production. */
        public static final Settings STANDARD = new Settings(Durability.REGION, 250, 150, 1_000);
    }

    /** The node around the state machine. No method may block. */
    public interface Host {
        /** Whether this node takes taps now. */
        boolean isServing();

        /** The durable views of all shards, by number. */
        List<ShardView> views();

        /** Answers taps. */
        void answer(List<Outcome.Reply> replies, Durability durability);

        /** Takes a request as its user's home. The host does not forward it again. */
        void serve(Visit visit);

        /** The homes or the siblings have changed. */
        void changed(Homes homes, List<SiblingStatus> siblings);

        /** Counts one try to forward a request. */
        void count(Forwarded outcome);
    }

    /** A user's request at its entry node. The region calls either {@link #answered} or {@link #takeHere}, once. */
    public interface Errand {
        String user();

        /** Sets the request in a frame. Called for each home that is tried. */
        void describe(Forward.Builder forward);

        /** A home has answered. */
        void answered(ForwardAnswer answer);

        /** This node is the user's home, or no other node has answered. */
        void takeHere(Fence fence);
    }

    /**
     * A user's request at its home.
     *
     * @param transitMicros about how long the request was on its way
     * @param reply sends the answer, or declines with an empty one; to be called once, on the region's thread
     */
    public record Visit(Forward request, Fence fence, long transitMicros, Consumer<ForwardAnswer.Builder> reply) {}

    /**
     * A sibling whose link is up.
     *
     * @param serving whether it takes taps
     * @param inSync whether it has all records of this node that are older than {@code acks-timeout}
     */
    public record SiblingStatus(String replica, boolean serving, boolean inSync) {}

    /** How a try to forward a request has ended. */
    public enum Forwarded {
        ANSWERED,
        DECLINED,
        TIMEOUT,
        FULL
    }

    /** A sibling, for as long as one link to it is up. */
    static final class Sibling {
        final ReplicaId id;
        /**
         * A node of another cell refuses this cell's users, and drops their taps after the division. So it is no home,
         * and its disk does not count. It only exchanges receipts.
         */
        final boolean ofOwnCell;

        final Consumer<Frame> link;
        long clockOffsetMicros;
        Standing heard = Standing.getDefaultInstance();
        Standing said = Standing.getDefaultInstance();
        long saidAt;
        long lastVisitId;
        List<PeerView> views = List.of();
        Optional<ReceiptExchange> receipts = Optional.empty();
        boolean inSync;

        /** It has written a record since the tries up to this id were sent. */
        long wroteAfterTry;

        /** It has let a request wait too long, and has sent no {@link Standing} since. */
        boolean silent;

        Sibling(ReplicaId id, boolean ofOwnCell, Consumer<Frame> link) {
            this.id = id;
            this.ofOwnCell = ofOwnCell;
            this.link = link;
        }

        /** A silent sibling is still the better home if this node lags or does not serve. */
        boolean canBeHome(boolean selfServes) {
            return heard.getServing() && inSync && (!silent || !selfServes || heard.getYouLag());
        }
    }

    /** A request that waits for a home. {@code tried} includes that home. */
    private record Try(Errand errand, Sibling home, List<ReplicaId> tried, Fence fence, long sentAt) {}

    private final Settings settings;
    private final ReplicaId self;
    private final Host host;
    private final List<Acks> shards;
    private final NavigableMap<ReplicaId, Sibling> siblings = new TreeMap<>();

    /** By id, oldest first. */
    private final NavigableMap<Long, Try> tries = new TreeMap<>();

    private Optional<ReceiptExchange.Disk> receipts = Optional.empty();
    private Optional<Arrival> arrival = Optional.empty();
    private long lastTryId;
    private boolean serving;
    private Homes homes = new Homes(List.of());
    private List<SiblingStatus> status = List.of();

    public Region(Settings settings, ReplicaId self, int shards, Host host) {
        this.settings = settings;
        this.self = self;
        this.host = host;
        this.shards = Stream.generate(
                        () -> new Acks(settings.acksTimeoutMillis(), peer -> siblings.get(peer).inSync, host::answer))
                .limit(shards)
                .toList();
    }

    // Calls from the node.

    /** Lets this node and its siblings fetch each other's receipts. Call this before the first link is up. */
    public void exchangeReceipts(ReceiptExchange.Disk disk) {
        receipts = Optional.of(disk);
    }

    /**
     * Begins to wait until this node has what its siblings have, see {@link Arrival}. The host does not serve
     * meanwhile.
     *
     * @param whenOver called once, with the siblings for which the node has waited in vain
     */
    public void arrive(Now now, Supplier<MemberTable> members, Consumer<List<ReplicaId>> whenOver) {
        arrival = Optional.of(new Arrival(now, self, members, whenOver));
        tick(now);
    }

    private void catchUp(Now now) {
        for (Sibling sibling : siblings.values()) {
            sibling.receipts.ifPresent(exchange -> exchange.tick(now, sibling.views));
        }
        if (arrival.isPresent() && arrival.get().tick(now, host.views(), siblings)) {
            arrival = Optional.empty();
        }
    }

    /** Takes a durable step of one shard, before its messages are sent. {@link Host#answer} follows for its taps. */
    public void durable(Now now, Outcome outcome) {
        Acks acks = shards.get(outcome.view().shard());
        LogPosition end = outcome.view().applied().of(self);
        if (!siblings.isEmpty()) {
            acks.ended(end, now.ticks());
        }
        for (Sibling sibling : siblings.values()) {
            sibling.receipts.ifPresent(exchange -> exchange.storeIfApplied(now));
        }
        if (outcome.replies().isEmpty()) {
            return;
        }
        if (settings.acks() == Durability.REGION) {
            acks.hold(outcome.replies(), end.seq(), now.ticks());
        } else {
            host.answer(outcome.replies(), Durability.NODE);
        }
    }

    /** Brings a request to its user's home. */
    public void forward(Now now, Errand errand) {
        if (serving != host.isServing()) {
            review(now);
        }
        tryNext(now, errand, List.of(), HybridTimestamp.ZERO);
    }

    private void tryNext(Now now, Errand errand, List<ReplicaId> tried, HybridTimestamp after) {
        Sibling home = homes.of(errand.user(), tried).map(siblings::get).orElse(null);
        if (home == null) {
            errand.takeHere(Fence.above(after));
            return;
        }
        if (tries.size() >= FORWARDS_MAX) {
            host.count(Forwarded.FULL);
            errand.takeHere(Fence.above(after));
            return;
        }
        // The home stamps the tap, so the fence is set by the home's clock.
        long sentMicros = now.wallMicros() + home.clockOffsetMicros;
        long untilMicros = sentMicros + 1_000 * settings.forwardTimeoutMillis();
        Fence fence = new Fence(
                after, HybridTimestamp.ofMicros(Math.max(0, Math.min(untilMicros, HybridTimestamp.MAX_MICROS))));
        Forward.Builder forward = Forward.newBuilder()
                .setId(++lastTryId)
                .setUser(errand.user())
                .setSentMicros(sentMicros)
                .setAfter(after.packed())
                .setUntil(fence.until().packed());
        errand.describe(forward);
        List<ReplicaId> withHome = new ArrayList<>(tried);
        withHome.add(home.id);
        tries.put(lastTryId, new Try(errand, home, withHome, fence, now.ticks()));
        home.link.accept(Frame.newBuilder().setForward(forward).build());
    }

    /** Whether a request or an answer waits for a sibling. The driver then calls {@link #tick} more often. */
    public boolean isWaiting() {
        return !tries.isEmpty() || shards.stream().anyMatch(Acks::isWaiting);
    }

    /** Ends the waits whose time is over, and tells the siblings what has changed. */
    public void tick(Now now) {
        catchUp(now);
        shards.forEach(acks -> acks.release(now.ticks()));
        List<Try> late = takeLate(now);
        late.forEach(one -> one.home().silent = true);
        review(now);
        late.forEach(one -> failOver(now, one));
    }

    /**
     * Removes the tries whose time is over. A home that writes records works, and may wait for this node's own disk. It
     * gets the time for that. So does every home while this node could only refuse the request.
     */
    private List<Try> takeLate(Now now) {
        List<Try> late = new ArrayList<>();
        for (Iterator<Map.Entry<Long, Try>> all = tries.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Long, Try> entry = all.next();
            Try one = entry.getValue();
            long overdue = now.ticks() - one.sentAt() - settings.forwardTimeoutMillis();
            if (overdue < 0) {
                break;
            }
            boolean patient = siblings.containsValue(one.home())
                    && (one.home().wroteAfterTry >= entry.getKey() || !host.isServing());
            if (!patient || overdue >= settings.acksTimeoutMillis()) {
                late.add(one);
                all.remove();
            }
        }
        return late;
    }

    private void failOver(Now now, Try late) {
        host.count(Forwarded.TIMEOUT);
        tryNext(
                now,
                late.errand(),
                late.tried(),
                HybridTimestamp.max(late.fence().after(), late.fence().until()));
    }

    /** Decides which nodes are homes, and sends each sibling its {@link Standing} if one is due. */
    private void review(Now now) {
        serving = host.isServing();
        boolean lags = false;
        List<ReplicaId> nodes = new ArrayList<>();
        List<SiblingStatus> current = new ArrayList<>();
        for (Sibling sibling : siblings.values()) {
            sibling.inSync = shards.stream().allMatch(acks -> acks.isInSync(sibling.id));
            tell(now, sibling);
            if (sibling.ofOwnCell) {
                current.add(new SiblingStatus(sibling.id.toString(), sibling.heard.getServing(), sibling.inSync));
            }
            if (sibling.canBeHome(serving)) {
                nodes.add(sibling.id);
                lags |= sibling.heard.getYouLag();
            }
        }
        // A node that lacks a sibling's taps would tell their users an old state.
        if (serving && !lags) {
            nodes.add(self);
        }
        Collections.sort(nodes);
        if (!nodes.equals(homes.nodes()) || !current.equals(status)) {
            homes = new Homes(nodes);
            status = List.copyOf(current);
            host.changed(homes, status);
        }
    }

    private void tell(Now now, Sibling sibling) {
        Standing said = sibling.said;
        boolean lags = sibling.ofOwnCell && !sibling.inSync;
        boolean news = said.getNumber() == 0 || said.getServing() != serving || said.getYouLag() != lags;
        if (news || now.ticks() - sibling.saidAt >= settings.heartbeatMillis()) {
            sibling.said = Standing.newBuilder()
                    .setNumber(said.getNumber() + 1)
                    .setServing(serving)
                    .setYouLag(lags)
                    .build();
            sibling.saidAt = now.ticks();
            sibling.link.accept(Frame.newBuilder().setStanding(sibling.said).build());
        }
    }

    // Calls from Gossip. Each one ignores a peer that is no sibling.

    /** A link is up. {@code views} are the peer's shards, by number. */
    public void up(Now now, ReplicaId peer, boolean ofOwnCell, Consumer<Frame> link, List<PeerView> views) {
        if (peer.isSiblingOf(self)) {
            Sibling sibling = new Sibling(peer, ofOwnCell, link);
            sibling.receipts = receipts.map(disk -> new ReceiptExchange(self, peer, link, host::views, disk));
            siblings.put(peer, sibling);
            reported(now, peer, views, 0);
        }
    }

    /** A report has come. The offset is the peer's wall clock minus the own. */
    public void reported(Now now, ReplicaId peer, List<PeerView> views, long clockOffsetMicros) {
        Sibling sibling = siblings.get(peer);
        if (sibling == null) {
            return;
        }
        sibling.clockOffsetMicros = clockOffsetMicros;
        sibling.views = views;
        for (ShardView own : host.views()) {
            shards.get(own.shard()).ended(own.applied().of(self), now.ticks());
            PeerView view = views.get(own.shard());
            if (!view.takesNothing()) {
                acknowledged(now, peer, own.shard(), view.applied());
            }
        }
        review(now);
    }

    /** A peer has sent records of its own log. */
    public void wrote(ReplicaId peer) {
        Sibling sibling = siblings.get(peer);
        if (sibling != null) {
            sibling.wroteAfterTry = lastTryId;
        }
    }

    /** A peer has these positions of a shard on its disk. */
    public void acknowledged(Now now, ReplicaId peer, int shard, VersionVector applied) {
        Sibling sibling = siblings.get(peer);
        if (sibling != null && sibling.ofOwnCell) {
            shards.get(shard).acknowledged(peer, applied.of(self), now.ticks());
        }
    }

    /**
     * A link is down. Requests that wait for this peer wait until their time is over. If they went on at once, their
     * fence would push their stamps into the future.
     */
    public void down(Now now, ReplicaId peer) {
        if (siblings.remove(peer) != null) {
            shards.forEach(acks -> acks.forget(peer, now.ticks()));
            if (siblings.isEmpty()) {
                shards.forEach(Acks::reset);
            }
            review(now);
        }
    }

    /** All links are down, and no tick will come. */
    public void stop(Now now) {
        while (!tries.isEmpty()) {
            failOver(now, tries.pollFirstEntry().getValue());
        }
    }

    /**
     * Takes a frame that is not for a shard.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public void received(Now now, ReplicaId peer, Frame frame) {
        Sibling sibling = siblings.get(peer);
        if (sibling == null) {
            return;
        }
        if (frame.hasForward()) {
            visit(now, sibling, frame.getForward());
        } else if (frame.hasReceiptsPull()) {
            sibling.receipts.ifPresent(exchange -> exchange.serve(frame.getReceiptsPull()));
        } else if (frame.hasReceiptsPage()) {
            sibling.receipts.ifPresent(exchange -> exchange.received(now, frame.getReceiptsPage()));
        } else if (frame.hasForwardAnswer()) {
            answered(now, sibling, frame.getForwardAnswer());
        } else if (frame.getStanding().getNumber() > sibling.heard.getNumber()) {
            sibling.heard = frame.getStanding();
            sibling.silent = false;
            review(now);
        }
    }

    private void visit(Now now, Sibling from, Forward request) {
        // A frame that comes twice must not repeat its tap: the user may have tapped again since.
        if (request.getId() <= from.lastVisitId) {
            return;
        }
        from.lastVisitId = request.getId();
        Fence fence = new Fence(new HybridTimestamp(request.getAfter()), new HybridTimestamp(request.getUntil()));
        Consumer<ForwardAnswer.Builder> reply = answer -> {
            // Only on the same link: a sibling that has restarted uses the same ids for other requests.
            if (siblings.get(from.id) == from) {
                from.link.accept(Frame.newBuilder()
                        .setForwardAnswer(answer.setId(request.getId()))
                        .build());
            }
        };
        if (fence.isOver(now) || !host.isServing() || !homes.nodes().contains(self)) {
            reply.accept(ForwardAnswer.newBuilder());
        } else {
            host.serve(new Visit(request, fence, Math.max(0, now.wallMicros() - request.getSentMicros()), reply));
        }
    }

    private void answered(Now now, Sibling from, ForwardAnswer answer) {
        Try waiting = tries.get(answer.getId());
        if (waiting == null || waiting.home() != from) {
            return;
        }
        tries.remove(answer.getId());
        if (answer.getAnswerCase() == ForwardAnswer.AnswerCase.ANSWER_NOT_SET) {
            host.count(Forwarded.DECLINED);
            tryNext(now, waiting.errand(), waiting.tried(), waiting.fence().after());
        } else {
            host.count(Forwarded.ANSWERED);
            waiting.errand().answered(answer);
        }
    }
}
